#!/usr/bin/env bash
# Waits until the OpenTofu of a canceled plan.sh or apply.sh has saved and unlocked the state.
# shellcheck source=lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# A lock also works from another container, where the PID is meaningless.
flock . true 2>/dev/null && exit
for file in "${CDKTF_OUTDIR:-cdktf.out}"/stacks/*/tofu.pid; do
  while [ -e "$file" ] && kill -0 "$(cat "$file")" 2>/dev/null; do sleep 1; done
done
