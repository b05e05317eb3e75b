# shellcheck shell=bash
# The test runs that use the lab. Each has a project, and a directory of the same name in LAB_DIR/runs. Sourced after daemons.sh.

# A file that is still empty belongs to a run that has just begun.
is_running() { # PID-FILE
  [ ! -s "$1" ] || grep -qsa node "/proc/$(cat "$1")/cmdline"
}

nobody_tests() {
  local record
  for record in "$LAB_DIR"/runs/*/pid; do
    [ -s "$record" ] || continue
    is_running "$record" || continue
    die "a test run uses the lab: process $(cat "$record") in $(dirname "$record")"
  done
}

delete_project() { # NAME
  has_address && "$LAB_DIR/sources/openstack/project.sh" delete "$1"
}

# The servers of a killed run go on, also after "down" and "up", and slow down everything else on this machine.
sweep() {
  local record name
  for record in "$LAB_DIR"/runs/*/pid; do
    if is_running "$record"; then continue; fi
    name=$(basename "$(dirname "$record")")
    if [ ! -e "$LAB_DIR/clouds.d/$name.yaml" ] || delete_project "$name"; then
      rm -rf "$LAB_DIR/runs/${name:?}"
      printf 'lab: deleted what the test run %s left\n' "$name"
    else
      printf 'warning: the project %s of an earlier test run is still there; the next sweep tries again\n' "$name" >&2
    fi
  done
}
