#!/usr/bin/env bash
# Makes the nodes' root file system and the container images from the programs of compile.sh, and serves the images on loopback.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=../lib/settings.sh
. "$here/../lib/settings.sh"
# shellcheck source=../lib/daemons.sh
. "$here/../lib/daemons.sh"
# shellcheck source=../go/build.sh
. "$here/../go/build.sh"
# shellcheck source=build.sh
. "$here/build.sh"

"$here/authority.sh"
root=$("$here/root.sh" "$TALOS_VERSION")
build_images "$root" "$TALOS_VERSION" "$KUBERNETES_VERSION"

start talos-registry "$BIN/crane" registry serve --address "127.0.0.1:$P_REGISTRY" --disk "$CACHE/registry/blobs"
wait_for talos-registry 20 answers_ok "http://127.0.0.1:$P_REGISTRY/v2/"
# It keeps manifests in memory, so they are given to it again each time.
python3 "$here/images.py" push "http://127.0.0.1:$P_REGISTRY" "$CACHE/registry"
