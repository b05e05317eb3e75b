#!/usr/bin/env bash
# A project with a user of the same name: create NAME writes clouds.d/NAME.yaml; delete NAME removes all that is in it, its
# buckets too.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=../lib/settings.sh
. "$here/../lib/settings.sh"
# shellcheck source=../lib/daemons.sh
. "$here/../lib/daemons.sh"

[ $# = 2 ] || {
  printf 'usage: %s create|delete NAME\n' "$0" >&2
  exit 2
}
has_address || die "the lab is down; start it with: npm run lab"
OS_CLIENT_CONFIG_FILE=$CLOUDS exec /usr/bin/python3 "$here/project.py" "$@"
