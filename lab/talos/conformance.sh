#!/usr/bin/env bash
# Builds Kubernetes' own end-to-end suite for the operator's tools, and adds the images of its tests to the lab's registry.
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

exec 8>"$LAB_DIR/conformance.lock"
flock 8
alive talos-registry || die "the lab is not up: npm run lab"

kubernetes=k8s.io/kubernetes
version=v$(module_version conformance $kubernetes)
[ "$version" = "$KUBERNETES_VERSION" ] || die "go/conformance has Kubernetes $version, and clusters run $KUBERNETES_VERSION"

# The tests themselves only wait for the cluster, and compile much faster without optimization.
AS_TEST=yes build e2e.test conformance $kubernetes/test/e2e "-gcflags=$kubernetes/test/...=-dwarf=false -N -l" \
  -ldflags "$strip -X k8s.io/component-base/version.gitVersion=$version"
build ginkgo conformance github.com/onsi/ginkgo/v2/ginkgo -ldflags "$strip"
build agnhost conformance $kubernetes/test/images/agnhost -ldflags "$strip"
build sample-apiserver conformance k8s.io/sample-apiserver -ldflags "$strip"
for tool in e2e.test ginkgo; do ln -sfn "../bin/$tool" "$CACHE/tools/$tool"; done

packages=bind9-dnsutils,busybox,curl,iproute2,netcat-openbsd,nginx,socat
debian=$CACHE/roots/conformance-$(printf '%s\n' "$packages" | sha256sum | cut -c 1-12)
make_debian "$debian" "$packages"

python3 "$here/conformance.py" "$debian" "$BIN" "$CACHE/registry" "$(module_folder conformance $kubernetes)" \
  "$(minor_of "$TALOS_VERSION")"
python3 "$here/images.py" push "http://127.0.0.1:$P_REGISTRY" "$CACHE/registry"
say "clusters find the images of Kubernetes' tests"
