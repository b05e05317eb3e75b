#!/usr/bin/env bash
# Waits until the OpenTofu of a canceled plan.sh or apply.sh has stored the state and unlocked it.
# shellcheck source=lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# A lock also works from another container, where the ID of a process means nothing.
flock . true 2>/dev/null && exit
for file in "${CDKTF_OUTDIR:-cdktf.out}"/stacks/*/tofu.pid; do
  while [ -e "$file" ] && kill -0 "$(cat "$file")" 2>/dev/null; do sleep 1; done
done
