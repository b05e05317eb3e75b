#!/usr/bin/env bash
# Compiles Talos, Kubernetes and what belongs to them. Cilium comes later, by cilium.sh; releases.sh adds other releases.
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
