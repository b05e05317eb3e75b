#!/usr/bin/env bash
# What Talos nodes are made of: builds Talos, Kubernetes and what belongs to them, the nodes' root file system and the
# container images, and serves the images on loopback. Cilium comes later, by cilium.sh; releases.sh adds other releases.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=../lib/settings.sh
. "$here/../lib/settings.sh"
# shellcheck source=../lib/daemons.sh
. "$here/../lib/daemons.sh"
# shellcheck source=../lib/packages.sh
. "$here/../lib/packages.sh"
# shellcheck source=../go/build.sh
. "$here/../go/build.sh"
# shellcheck source=build.sh
. "$here/build.sh"

install_packages debootstrap gcc libc6-dev libseccomp-dev pkg-config iproute2 util-linux procps curl python3 openssl zstd

rm -rf "$EDITED"
trap 'rm -rf "$EDITED"' EXIT

build_needed() {
  build_talos "$TALOS_VERSION"
  build runc-wrapper runc-wrapper . -ldflags "$strip"
  build cni-flannel cni-flannel . -ldflags "$strip"
  build crane crane github.com/google/go-containerregistry/cmd/crane -ldflags "$strip"
  if [ ! "$BIN/pause" -nt "$GO_MODULES/shims/pause.c" ]; then
    gcc -O2 -static -s -o "$BIN/pause" "$GO_MODULES/shims/pause.c"
  fi
}

build_pulled() {
  build_kubernetes "$KUBERNETES_VERSION"
  build_images_of_talos "$TALOS_VERSION"
  build flanneld flannel github.com/flannel-io/flannel -ldflags "$strip"
  build metrics-server metrics-server sigs.k8s.io/metrics-server/cmd/metrics-server \
    -ldflags "$strip -X k8s.io/client-go/pkg/version.gitVersion=v0.9.1"
  build kubelet-serving-cert-approver kubelet-serving-cert-approver . -ldflags "$strip"
}

# Side by side: one links, which takes one processor, while the other compiles.
build_needed &
needed=$!
build_pulled
wait "$needed"

"$here/authority.sh"
root=$("$here/root.sh" "$TALOS_VERSION")
build_images "$root" "$TALOS_VERSION" "$KUBERNETES_VERSION"

start talos-registry "$BIN/crane" registry serve --address "127.0.0.1:$P_REGISTRY" --disk "$CACHE/registry/blobs"
wait_for talos-registry 20 answers_ok "http://127.0.0.1:$P_REGISTRY/v2/"
# It keeps manifests in memory, so they are given to it again each time.
python3 "$here/images.py" push "http://127.0.0.1:$P_REGISTRY" "$CACHE/registry"
