#!/usr/bin/env bash
# The cloud on one machine: real OpenStack APIs, servers that boot, real Talos nodes. Usage: npm run lab [-- COMMAND]
#
#   up          brings it up, or what of it is down, and prints how to use it (the default)
#   tools       builds only tofu, its providers, talosctl, kubectl and rclone, and starts nothing
#   down        stops it; machines keep their disks, the cloud what it knows
#   purge       stops it and deletes all that ran in it; what was built stays
#   sweep       deletes the projects and files of test runs that were killed or have failed
#   env         prints the environment to use it, for: eval "$(npm run --silent lab -- env)"
#   exec CMD... runs a command in that environment, with the names of the lab's zones resolved
#   status      says what runs, and how much memory it takes
#   cilium      waits until clusters with Cilium find all that they pull, which is built after the lab is up
#   cloud-provider
#               builds OpenStack's cloud controller and Cinder CSI, for clusters that run them
#   velero      builds Velero, for clusters that back up their volumes
#   conformance builds Kubernetes' own end-to-end suite, and the images of its tests
#   releases    builds the other releases of Talos and Kubernetes, to upgrade to or from
#   vm-image disk|installer SCHEMATIC
#               makes, as Image Factory does, what a server with lab_machine: talosvm boots or is upgraded with
#
# It is built, and lives, in LAB_DIR (~/.cache/talos-openstack/lab), from a copy of these sources; several checkouts may share
# it, and the newest sources win. lab/README.md says the rest.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=lib/settings.sh
. "$here/lib/settings.sh"
# shellcheck source=lib/daemons.sh
. "$here/lib/daemons.sh"
# shellcheck source=lib/runs.sh
. "$here/lib/runs.sh"
# shellcheck source=lib/sources.sh
. "$here/lib/sources.sh"
# shellcheck source=lib/use.sh
. "$here/lib/use.sh"

usage() { sed -n '2,/^set/{/^set/d; s/^# \{0,1\}//; p}' "$0"; }

# One at a time.
take_turn() {
  mkdir -p "$LAB_DIR"
  exec 9>"$LAB_DIR/up.lock"
  flock -n 9 || {
    say "waiting for another one who starts or stops the lab"
    flock 9
  }
}

check_machine() {
  [ "$(uname -sm)" = "Linux x86_64" ] || die "the lab runs on Linux on x86-64 only, this is $(uname -sm)"
  [ "$(id -u)" = 0 ] || die "the lab makes network namespaces and machines: run this as root"
  command -v apt-get >/dev/null || die "the lab installs packages of Debian 12: apt-get is missing"
  command -v go >/dev/null || die "the lab's programs are built from source: install Go (https://go.dev/dl) first"
}

step() { # NAME SCRIPT
  local log=$LAB_DIR/up-$1.log began=$SECONDS
  "$LAB_DIR/sources/$2" >"$log" 2>&1 || {
    tail -n 20 "$log" >&2
    die "the lab's step \"$1\" failed; the whole log is $log"
  }
  printf 'lab: %s ready after %ss\n' "$1" "$((SECONDS - began))"
}

prepare() {
  check_machine
  command -v micromamba >/dev/null ||
    die "the lab takes the provider null from conda-forge: install micromamba (https://mamba.readthedocs.io) first"
  take_turn
  install_sources
  mkdir -p "$LOG"
}

up() {
  prepare
  forget_previous_boot
  if runs_already; then
    describe
    return
  fi
  rm -f "$RUN/sources"
  # On an empty machine, programs are compiled while packages are unpacked.
  step tools go/tools.sh &
  step packages install.sh
  wait "$!" || exit 1
  step programs talos/compile.sh
  # OpenStack starts after the build, which it would slow down even when it is idle.
  step talos talos/up.sh &
  step openstack openstack/up.sh
  wait "$!" || exit 1
  step machines machines/up.sh
  sum_of_sources >"$RUN/sources"
  # When nobody else has anything to do; its record goes when it is done.
  [ "$LAB_CILIUM" = on-demand ] || start talos-cilium nice -n 19 "$LAB_DIR/sources/talos/cilium.sh"
  describe
}

add() { # SCRIPT
  local log=$LAB_DIR/up-$1-now.log
  "$LAB_DIR/sources/talos/$1.sh" >"$log" 2>&1 || {
    tail -n 20 "$log" >&2
    die "the lab's $1 cannot be built; the whole log is $log"
  }
}

# Whether it came up from these very sources, and every daemon still lives.
runs_already() {
  local record
  [ "$(sum_of_sources)" = "$(cat "$RUN/sources" 2>/dev/null)" ] || return 1
  for record in "$RUN"/*.pid; do
    record=${record##*/}
    alive "${record%.pid}" || return 1
  done
}

down() { # [--purge]
  check_machine
  nobody_tests
  take_turn
  [ -d "$STATE" ] || {
    printf 'lab: nothing runs\n'
    return
  }
  "$here/machines/down.sh" "$@"
  "$here/talos/down.sh"
  "$here/openstack/down.sh"
  if [ "${1:-}" = --purge ]; then rm -rf "$STATE" "$CLOUDS" "$LAB_DIR/clouds.d" "$LAB_DIR/demo"; fi
  printf 'lab: down%s\n' "${1:+, and empty}"
}

case ${1:-up} in
  up) up ;;
  tools)
    prepare
    step tools go/tools.sh
    ;;
  down) down ;;
  purge) down --purge ;;
  sweep)
    take_turn
    sweep
    ;;
  env) print_environment ;;
  exec)
    shift
    in_environment "$@"
    ;;
  status) status ;;
  cilium | conformance | velero | releases) add "$1" ;;
  cloud-provider)
    # The manifests of this checkout say which images it needs. The others are built without its programs.
    export CLOUD_PROVIDER_MANIFESTS=${CLOUD_PROVIDER_MANIFESTS:-$(dirname "$here")/manifests}
    add "$1"
    ;;
  vm-image)
    shift
    "$here/talosvm/image.sh" "$@"
    ;;
  -h | --help | help) usage ;;
  *)
    usage >&2
    exit 2
    ;;
esac
