#!/usr/bin/env bash
# Runs after the merge: applies the plan that plan.sh saved for exactly these files. OpenTofu refuses it if the state has changed.
# Needs SOPS_AGE_KEY and cloud credentials with write access; also SSH_PRIVATE_KEY if the load balancer is HAProxy.
# shellcheck source=lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
name=$(plan_name)

prepare
npm run --silent bucket -- get "$name" >"$stack/$name" ||
  fail "there is no saved plan for these files, or it was refused: run plan.sh on this commit, read the review, and retry"
decrypt "$stack/$name" "$stack/plan"
# Review it again: anyone with write access to the bucket could have replaced the plan.
review plan || fail "the review refused this plan" "$?"

bring_secrets
if [ -n "${SSH_PRIVATE_KEY:-}" ]; then
  eval "$(ssh-agent -s)" >/dev/null
  trap 'ssh-agent -k >/dev/null' EXIT
  printf '%s\n' "$SSH_PRIVATE_KEY" | ssh-add -q -
fi

run_tofu apply -no-color -lock-timeout=10m plan && exit
status=$?
if [ -e "$stack/errored.tfstate" ]; then
  rescue_state || fail "the state is not stored: run npm run adopt before the next plan"
fi
fail "the apply failed: fix the error above, run plan.sh on this commit again, and retry" "$status"
