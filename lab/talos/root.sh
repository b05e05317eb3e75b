#!/usr/bin/env bash
# root.sh VERSION builds the root file system of nodes of a Talos and prints its folder: small programs of Debian, Talos's own
# init, and the files that Talos's image has. Each build has a folder of its own, since nodes run on top of the older ones.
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

version=$1
minor=$(minor_of "$version")
packages=ca-certificates,containernetworking-plugins,dmsetup,e2fsprogs,iproute2,iptables,nftables,kmod,procps,libseccomp2,xfsprogs,busybox-static
keys=()
for program in {machined,containerd,containerd-shim-runc-v2,runc}-"$minor" runc-wrapper cni-flannel; do keys+=("$BIN/.$program.key"); done
mirror=$(debian_mirror)

short_hash() { sha256sum | cut -c 1-12; }
debian=$CACHE/roots/debian-$(printf '%s\n' "$packages" "$mirror" | short_hash)
root=$CACHE/roots/talos-$({ cat "$0" "${keys[@]}" && printf '%s\n' "$version"; } | short_hash)

make_root() {
  make_debian "$debian" "$packages"
  rm -rf "$root"
  cp -a "$debian" "$root"

  program() { install -m 755 "$BIN/$1" "$root/$2"; } # PROGRAM PATH
  program "machined-$minor" usr/bin/init
  ln -sf ../bin/init "$root/usr/sbin/init"
  ln -f "$root/usr/bin/init" "$root/usr/sbin/poweroff"
  ln -f "$root/usr/bin/init" "$root/usr/bin/dashboard"
  program "containerd-$minor" usr/bin/containerd
  program "containerd-shim-runc-v2-$minor" usr/bin/containerd-shim-runc-v2
  program "runc-$minor" usr/sbin/runc
  program runc-wrapper usr/bin/runc

  for folder in usr/lib/modules usr/share/spdx boot/EFI etc/iscsi etc/nvme etc/cri/conf.d/hosts usr/lib/firmware usr/etc \
    usr/local/share mnt system opt/cni/bin opt/containerd/bin opt/containerd/lib .extra etc/kubernetes/manifests \
    etc/cni/net.d etc/ssl/certs usr/libexec/kubernetes usr/local/lib/kubelet/credentialproviders \
    etc/selinux/targeted/contexts/files etc/containerd; do
    mkdir -p "$root/$folder"
  done
  cp -a "$root"/usr/lib/cni/* "$root/opt/cni/bin/"
  program cni-flannel opt/cni/bin/flannel

  # As in Talos's image. Plugins of the pod network, such as portmap, find iptables only here.
  for name in {iptables,ip6tables}{,-save,-restore}; do ln -sf ../sbin/xtables-nft-multi "$root/usr/bin/$name"; done
  talos=$(module_folder "talos-$minor/machined" github.com/siderolabs/talos)
  install -m 644 "$talos/hack/containerd.toml" "$root/etc/containerd/config.toml"
  install -m 644 "$talos/hack/cri-containerd.toml" "$root/etc/cri/containerd.toml"
  install -m 644 "$talos/hack/cri-plugin.part" "$root/etc/cri/conf.d/00-base.part"
  [ ! -e "$talos/hack/lvm.conf" ] || install -m 644 "$talos/hack/lvm.conf" "$root/etc/lvm.conf"

  # Files that Talos mounts over.
  rm -f "$root"/etc/{resolv.conf,hosts,machine-id,os-release}
  for file in extensions.yaml resolv.conf hosts machine-id cri/conf.d/cri.toml cri/conf.d/01-registries.part \
    cri/conf.d/20-customization.part cri/conf.d/base-spec.json selinux/targeted/contexts/files/file_contexts \
    iscsi/initiatorname.iscsi nvme/hostid nvme/hostnqn; do
    : >"$root/etc/$file"
  done
  [ -s "$root/etc/ssl/certs/ca-certificates.crt" ] || : >"$root/etc/ssl/certs/ca-certificates.crt"
  ln -sf ca-certificates.crt "$root/etc/ssl/certs/ca-certificates"
  printf '[ NFSMount_Global_Options ]\n    nolock=true\n' >"$root/etc/nfsmount.conf"
  printf 'true\n' >"$root/usr/etc/in-container"
  printf 'NAME="Talos"\nID=talos\nVERSION_ID=%s\nPRETTY_NAME="Talos (%s)"\n' "$version" "$version" \
    >"$root/etc/os-release"
  : >"$root.done"
}

# Those that are the newest of no release go when no node runs on them.
remove_old_roots() {
  local old
  for old in "$CACHE"/roots/talos-*.done; do
    old=${old%.done}
    readlink "$CACHE"/roots/talos-[0-9].[0-9]* | grep -qxF "$old" || grep -qsxF "$old" "$MACHINES"/servers/*/node/lower ||
      rm -rf "$old" "$old.done"
  done
}

[ -e "$root.done" ] || make_root >&2
ln -sfn "$root" "$CACHE/roots/talos-$minor"
remove_old_roots
printf '%s\n' "$root"
