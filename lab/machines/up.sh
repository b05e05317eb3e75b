#!/usr/bin/env bash
# Gives Nova's servers machines and Neutron's networks a data plane. Needs the OpenStack of openstack/up.sh.
#
#   STATIC_NAMES=FILE    names in the format of hosts(5) that machines resolve beside the lab's zones
#   EXPOSED_PORTS="..."  ports on this machine's loopback that machines reach at the operator's address
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=../lib/settings.sh
. "$here/../lib/settings.sh"
# shellcheck source=../lib/daemons.sh
. "$here/../lib/daemons.sh"

mkdir -p "$MACHINES" "$MACHINE_LOGS"
MACHINE_ROOT=$("$here/debian.sh")
export MACHINE_ROOT
answers_ok "http://127.0.0.1:$P_NEUTRON/" || die "Neutron does not answer: run openstack/up.sh first"

export OS_CLIENT_CONFIG_FILE=$CLOUDS
/usr/bin/python3 "$here/hypervisor.py" fabric

# The machines' resolver: Designate's zones and static names. BIND refuses all other questions, so those for other records of a
# static name, such as its IPv6 addresses, stay here.
names=${STATIC_NAMES:-$MACHINES/hosts}
touch "$names"
# What the cloud's machines ask of these, past Talos' mirrors of registries, is answered by the lab's: talos/authority.sh. Pods of
# npm run check connect to ghcr.io.
for name in quay.io ghcr.io; do
  grep -qsF "$OPERATOR_ADDRESS $name" "$names" && continue
  printf '%s %s\n' "$OPERATOR_ADDRESS" "$name" >>"$names"
  ! alive hv-dns || kill -HUP "$(cut -d ' ' -f 1 "$RUN/hv-dns.pid")"
done
start hv-dns dnsmasq --keep-in-foreground --conf-file=/dev/null --no-resolv --no-hosts --addn-hosts="$names" \
  --server="127.0.0.1#$P_DNS" --local=/quay.io/ghcr.io/ --listen-address="$OPERATOR_ADDRESS" --bind-interfaces --except-interface=lo \
  --cache-size=0 --user=root --pid-file= --log-facility=-
# A port for the interfaces that may reach it. This machine's side of the APIs is share_address of openstack/infrastructure.sh.
listen() { # PORT INTERFACE...
  local port=$1 interface
  shift
  printf 'listen p%s\n server s 127.0.0.1:%s\n' "$port" "$port"
  for interface in "$@"; do printf ' bind %s:%s interface %s\n' "$OPERATOR_ADDRESS" "$port" "$interface"; done
}
uplink=$LAB_PREFIX-up
{
  printf 'defaults\n mode tcp\n timeout connect 5s\n timeout client 1h\n timeout server 1h\n'
  for port in $API_PORTS; do listen "$port" "$uplink"; done
  for port in ${EXPOSED_PORTS:-$P_REGISTRY}; do
    [[ " $API_PORTS " == *" $port "* ]] || listen "$port" lo "$uplink"
  done
  printf 'listen names\n server s 127.0.0.1:%s\n' "$P_REGISTRY"
  # Loopback is for a proxy on this machine, which connects in the place of a server.
  for interface in lo "$uplink"; do
    printf ' bind %s:443 interface %s ssl crt %s\n' "$OPERATOR_ADDRESS" "$interface" "$AUTHORITY/names.pem"
  done
} >"$MACHINES/expose.new"
if ! cmp -s "$MACHINES/expose.new" "$MACHINES/expose.cfg"; then
  stop hv-expose
  mv "$MACHINES/expose.new" "$MACHINES/expose.cfg"
fi
start hv-expose haproxy -db -f "$MACHINES/expose.cfg"

# Machines go on without the hypervisor, so one of other sources takes over from it.
sources=$(cat "$here"/*.py "$here"/talos-node* | sha256sum)
if [ "$(cat "$MACHINES/sources" 2>/dev/null)" != "$sources" ]; then stop hypervisor; fi
printf '%s\n' "$sources" >"$MACHINES/sources"
alive hypervisor || rm -f "$MACHINES/ready"
start hypervisor /usr/bin/python3 "$here/hypervisor.py"
wait_for hypervisor 60 test -e "$MACHINES/ready"
expect_all_alive
