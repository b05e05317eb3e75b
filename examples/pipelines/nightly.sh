#!/usr/bin/env bash
# Nightly check for drift from the cluster file (in the cloud and on the nodes), expiring certificates and failed backups.
# Changes nothing. Writes report.md; exits with 0 if there is no problem, 1 if a check could not run, 2 if something needs attention.
# Needs SOPS_AGE_KEY and cloud credentials with read access.
# shellcheck source=lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
printf 'This report is incomplete: see the log.\n' >report.md
prepare
bring_secrets

status=0
npm run --silent status >"$stack/status" || status=$?
# Unlike `npm run status`, a plan refreshes every resource from the cloud.
drift=0
tofu -chdir="$stack" plan -no-color -lock=false -detailed-exitcode >"$stack/drift" 2>&1 || drift=$?

{
  printf '## Status\n' && quoted <"$stack/status"
  case $drift in
  0) printf '## The cloud matches the file\n' ;;
  2) printf '## The cloud differs from the file\n' && quoted <"$stack/drift" ;;
  *) printf '## The drift check failed\n' && quoted <"$stack/drift" ;;
  esac
} >report.md
cat report.md

case "$status $drift" in
"0 0") exit 0 ;;
*2*) exit 2 ;;
*) exit 1 ;;
esac
