#!/usr/bin/env bash
# Brings up OpenStack (Debian 12 has Zed) on this machine: Keystone, Glance, Placement, Nova, Neutron, Designate with BIND, Cinder,
# Octavia, and Ceph RGW for S3. Starts what is down and leaves alone what is up. About 200 s the first time, 80 s after a stop.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=../lib/settings.sh
. "$here/../lib/settings.sh"
# shellcheck source=../lib/daemons.sh
. "$here/../lib/daemons.sh"
for part in "$here"/config/*.sh "$here/infrastructure.sh" "$here/databases.sh" "$here/services.sh" "$here/ceph.sh"; do
  # shellcheck disable=SC1090 # shellcheck reads each of them by itself
  . "$part"
done

mkdir -p "$ETC" "$LOG" "$RUN" "$DATA" "$CACHE"
phase() { # COMMAND...
  local began=$SECONDS
  "$@"
  say "${1//_/ }: $((SECONDS - began))s"
}

configure() {
  mkdir -p "$DATA"/{mysql,rabbitmq,bind,keystone,placement} "$DATA"/glance/{images,staging,tasks,cache,work} \
    "$DATA"/nova/{instances,lock} "$DATA"/{neutron,designate}/lock "$DATA"/ceph/{mon,osd,rgw}
  chmod 700 "$DATA/mysql"
  configure_rabbitmq
  configure_bind
  configure_keystone
  configure_glance
  configure_placement
  configure_nova
  configure_neutron
  configure_cinder
}

write_clouds() {
  umask 077
  local name
  printf 'clouds:\n' >"$CLOUDS.new"
  for name in admin demo; do
    cat >>"$CLOUDS.new" <<CLOUD
  lab-$name:
    region_name: $REGION
    identity_api_version: 3
    auth:
      auth_url: $PUBLIC_AUTH_URL
      username: $name
      password: $PASSWORD
      project_name: $name
      user_domain_name: Default
      project_domain_name: Default
CLOUD
  done
  mv "$CLOUDS.new" "$CLOUDS"
  umask 022
}

offer() { OS_CLIENT_CONFIG_FILE=$CLOUDS /usr/bin/python3 "$here/offer.py" "$@"; }

phase configure
# RGW needs Keystone only when a request comes.
phase start_ceph &
ceph=$!
phase start_infrastructure
phase create_databases
share_address
phase start_keystone
configure_designate "$(cat "$RUN/service_project_id")"
phase start_services
write_clouds
phase offer
configure_octavia "$(cat "$RUN/lb_mgmt_net")" "$(cat "$RUN/lb_mgmt_sg")"
phase start_octavia
wait "$ceph"
STARTED+=(ceph-mon ceph-osd radosgw)
expect_all_alive
