#!/usr/bin/env bash
# Installs what the lab takes from Debian, on this machine and in the file system of its Debian servers.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=lib/settings.sh
. "$here/lib/settings.sh"
# shellcheck source=lib/daemons.sh
. "$here/lib/daemons.sh"
# shellcheck source=lib/packages.sh
. "$here/lib/packages.sh"

# OpenStack
install_packages mariadb-server mariadb-client rabbitmq-server memcached bind9 bind9-utils bind9-dnsutils \
  uwsgi-core uwsgi-plugin-python3 haproxy curl iproute2 procps util-linux openssl \
  python3-keystone python3-glance python3-placement python3-nova python3-neutron python3-designate python3-cinder \
  python3-octavia python3-sqlalchemy-ext python3-pymysql python3-memcache python3-pymemcache \
  python3-openstackclient python3-glanceclient python3-keystoneclient python3-designateclient python3-octaviaclient \
  ceph-mon ceph-osd ceph-common radosgw
# Of the services' own packages only scripts and paste files are needed.
unpack_packages nova-common nova-api nova-conductor nova-scheduler nova-compute neutron-common glance-api glance-common \
  designate-common designate-api designate-central designate-worker designate-mdns designate-producer \
  cinder-common cinder-api cinder-scheduler cinder-volume \
  octavia-common octavia-api octavia-worker octavia-health-manager octavia-housekeeping

# Talos
install_packages debootstrap gcc libc6-dev libseccomp-dev pkg-config iproute2 util-linux procps curl python3 openssl zstd

# Machines
install_packages systemd-container debootstrap nftables dnsmasq-base haproxy iproute2 iputils-ping openssh-client procps \
  bind9-dnsutils fdisk dosfstools mtools qemu-utils xz-utils zstd bird2
"$here/machines/debian.sh"
