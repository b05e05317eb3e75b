#!/usr/bin/env bash
# For a pull or merge request: validates the cluster file, runs preflight, plans, reviews, and saves the encrypted plan for apply.sh.
# Writes review.md for reviewers, even on failure. Needs AGE_RECIPIENT and cloud credentials with read access.
# shellcheck source=lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# If the script fails before the review, its errors go into review.md instead.
errors=$(mktemp)
exec 3>&2 2>"$errors"
finish() {
  local status=$?
  cat "$errors" >&3
  [ "$status" -eq 0 ] || [ -s review.md ] ||
    { printf '**There is no plan for this change.**\n' && quoted <"$errors"; } >review.md
  rm "$errors"
}
: >review.md
trap finish EXIT

[ -n "${AGE_RECIPIENT:-}" ] || fail "AGE_RECIPIENT is not set: the public key that the plan is encrypted for"
name=$(plan_name)
prepare
tofu -chdir="$stack" validate -no-color

# Preflight is advisory: a running cluster may fail a check that does not matter for this change.
preflight_status=0
npm run --silent preflight >"$stack/preflight" || preflight_status=$?
cat "$stack/preflight"

run_tofu plan -no-color -lock-timeout=10m -out=plan
review_status=0
review plan >review.md || review_status=$?
if [ "$preflight_status" -ne 0 ] && [ -s review.md ]; then
  { printf '\n**Preflight**, before you merge:\n' && quoted <"$stack/preflight"; } >>review.md
fi
cat review.md
[ "$review_status" -eq 0 ] || fail "the plan was not saved, since the review refused it" "$review_status"

age --encrypt --armor --recipient "$AGE_RECIPIENT" --output "$stack/$name" "$stack/plan"
npm run --silent bucket -- put "$stack/$name"
