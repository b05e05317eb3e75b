#!/usr/bin/env bash
# Installs the pipeline's dependencies on a fresh Debian or Ubuntu with Node: the npm packages, and binaries in DIRECTORY,
# each verified against its published checksum. Usage: tools.sh DIRECTORY
set -euo pipefail
TOFU=1.12.6
TALOS=v1.14.1
KUBERNETES=v1.37.3
SOPS=v3.13.3

directory=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$directory"
case $(uname -m) in
x86_64) machine=amd64 ;;
aarch64) machine=arm64 ;;
*)
  printf 'error: there are no binaries for %s\n' "$(uname -m)" >&2
  exit 1
  ;;
esac

get() { # URL
  curl --fail --silent --show-error --location --retry 3 --max-time 300 "$1"
}

# A checksum file has either lines of checksum and file name, or a single checksum.
fetch() { # URL SUMS_URL FILE
  local sum
  get "$1" >"$3"
  sum=$(get "$2" | awk -v name="${1##*/}" 'NF == 1 || $2 == name || $2 == "*" name { print $1 }')
  printf '%s  %s\n' "${sum:-none}" "$3" | sha256sum --check --quiet || {
    printf 'error: %s does not match its published checksum\n' "$1" >&2
    exit 1
  }
}

github=https://github.com
tofu=$github/opentofu/opentofu/releases/download/v$TOFU/tofu_${TOFU}
talos=$github/siderolabs/talos/releases/download/$TALOS
kubernetes=https://dl.k8s.io/release/$KUBERNETES/bin/linux/$machine/kubectl
sops=$github/getsops/sops/releases/download/$SOPS/sops-$SOPS
fetch "${tofu}_linux_$machine.tar.gz" "${tofu}_SHA256SUMS" "$work/tofu.tar.gz"
tar -xzf "$work/tofu.tar.gz" -C "$directory" tofu
fetch "$talos/talosctl-linux-$machine" "$talos/sha256sum.txt" "$directory/talosctl"
fetch "$kubernetes" "$kubernetes.sha256" "$directory/kubectl"
fetch "$sops.linux.$machine" "$sops.checksums.txt" "$directory/sops"
chmod +x "$directory"/*

root=()
[ "$(id -u)" = 0 ] || root=(sudo)
${root[@]+"${root[@]}"} apt-get update -qq
${root[@]+"${root[@]}"} apt-get install -y -qq --no-install-recommends age openssh-client >/dev/null

bash "$(dirname "${BASH_SOURCE[0]}")/install.sh"
