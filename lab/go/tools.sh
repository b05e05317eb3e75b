#!/usr/bin/env bash
# Builds what an operator runs, OpenTofu, talosctl, kubectl and rclone, and lays out the providers as a filesystem mirror for
# OpenTofu. The provider openstack is the newest that Go's module proxy has; the provider null is conda-forge's.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=../lib/settings.sh
. "$here/../lib/settings.sh"
# shellcheck source=../lib/daemons.sh
. "$here/../lib/daemons.sh"
# shellcheck source=build.sh
. "$here/build.sh"
# shellcheck source=../talos/build.sh
. "$here/../talos/build.sh"

rm -rf "$EDITED"
trap 'rm -rf "$EDITED"' EXIT
kubernetes=k8s.io/component-base/version
minor=$(minor_of "$KUBERNETES_VERSION")
build tofu tofu github.com/opentofu/opentofu/cmd/tofu -ldflags "-s -w -X github.com/opentofu/opentofu/version.dev=no"
build_talosctl "$TALOS_VERSION"
build kubectl "kubernetes-$minor" k8s.io/kubernetes/cmd/kubectl \
  -ldflags "-s -w -X $kubernetes.gitVersion=$KUBERNETES_VERSION -X $kubernetes.gitMajor=1 -X $kubernetes.gitMinor=${minor#1.}"
build rclone rclone . -ldflags "-s -w -X github.com/rclone/rclone/fs.Version=v1.76.0"
build provider-openstack provider-openstack github.com/terraform-provider-openstack/terraform-provider-openstack/v3 \
  -ldflags "-s -w"

# Go's module proxy does not serve it.
prefix=$CACHE/provider-null-$NULL_PROVIDER_VERSION
null=$prefix/plugins/registry.terraform.io/hashicorp/null/$NULL_PROVIDER_VERSION/linux_amd64/terraform-provider-null_v$NULL_PROVIDER_VERSION
if ! cmp -s "$null" "$BIN/provider-null"; then
  rm -rf "$prefix"
  micromamba create --yes --quiet --no-deps --override-channels --channel conda-forge --prefix "$prefix" \
    "terraform-provider-null=$NULL_PROVIDER_VERSION"
  install "$null" "$BIN/provider-null"
fi

# Only these on an operator's PATH, not the nodes' programs beside them.
mkdir -p "$CACHE/tools"
for tool in tofu kubectl rclone; do ln -sfn "../bin/$tool" "$CACHE/tools/$tool"; done

mirror=$CACHE/providers
place() { # PROGRAM NAMESPACE NAME VERSION
  local host folder
  for host in registry.opentofu.org registry.terraform.io; do
    folder=$mirror/$host/$2/$3/$4/linux_$(go env GOARCH)
    mkdir -p "$folder"
    # A link would show a provider that is being built again.
    cmp -s "$BIN/$1" "$folder/terraform-provider-$3_v$4" || install "$BIN/$1" "$folder/terraform-provider-$3_v$4"
  done
}
place provider-openstack terraform-provider-openstack openstack "$OPENSTACK_PROVIDER_VERSION"
place provider-null hashicorp null "$NULL_PROVIDER_VERSION"
printf 'provider_installation {\n  filesystem_mirror { path = "%s" }\n}\n' "$mirror" >"$CACHE/tofurc"
