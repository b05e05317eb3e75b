# shellcheck shell=bash
# What the steps of a pipeline share: each runs in a clone of its own, after `npm ci`. docs/pipelines.md has the variables.
set -euo pipefail
umask 077
cd "$(git rev-parse --show-toplevel)"
export CI=true TF_IN_AUTOMATION=1 TF_INPUT=0 CHECKPOINT_DISABLE=1

fail() { # MESSAGE [EXIT_STATUS]
  printf 'error: %s\n' "$1" >&2
  exit "${2:-1}"
}

# Synthesizes the cluster file, and connects the stack with its state. Sets `stack`, where OpenTofu runs.
prepare() {
  local stacks lock=()
  npm run --silent synth
  stacks=("${CDKTF_OUTDIR:-cdktf.out}"/stacks/*/)
  [ "${#stacks[@]}" -eq 1 ] || fail "there are ${#stacks[@]} stacks in this clone: a pipeline starts from a fresh one"
  stack=${stacks[0]%/}
  # With a lock file in git, no provider comes that nobody has seen.
  [ ! -e "$stack/.terraform.lock.hcl" ] || lock=(-lockfile=readonly)
  tofu -chdir="$stack" init -no-color ${lock[@]+"${lock[@]}"}
}

# Runs OpenTofu in the stack. When a job is canceled, the forge signals this script, which passes it on: a killed OpenTofu leaves the
# state locked. It must get only one signal, since after a second one it does not store the state; so `set -m` gives it a process group
# of its own. wait.sh finds it by a lock on the clone, or by its ID where there is no flock, even if this script was killed.
run_tofu() { # ARGUMENTS...
  local process status=0
  set -m
  bash -c 'echo "$$" >"$0/tofu.pid"; flock 9 2>/dev/null; exec tofu -chdir="$0" "$@"' "$stack" "$@" 9<. </dev/null &
  process=$!
  trap 'trap "" INT TERM; kill "$process"' INT TERM
  set +m
  # A signal ends the first wait only.
  wait "$process" || wait "$process" || status=$?
  trap - INT TERM
  rm -f "$stack/tofu.pid"
  return "$status"
}

# The name of a plan is the hash of all files in Git: a merge that changes any of them finds no plan.
plan_name() {
  git diff --quiet HEAD || fail "files of this clone are not as they were committed"
  printf 'plan-%s.age' "$(git rev-parse 'HEAD^{tree}')"
}

# The key comes by standard input, so that no file and no command line holds it.
decrypt() { # ENCRYPTED FILE
  [ -n "${SOPS_AGE_KEY:-}" ] || fail "SOPS_AGE_KEY is not set: it decrypts the plan and secrets.yaml"
  printf '%s\n' "$SOPS_AGE_KEY" | age --decrypt --identity - --output "$2" "$1"
}

# Reviews a plan, and writes what a person should read of it to standard output; fails on one that is refused.
review() { # PLAN, as the stack sees it
  # Who calls this looks at the exit status, and then bash does not end at an error by itself. Standard output has warnings too.
  tofu -chdir="$stack" show -json-into=plan.json "$1" >/dev/null || return
  npm run --silent review -- "$stack/plan.json" --markdown
}

# Decrypts what the apply reads and git may not see: each file X.sops of the repository into X. secrets.yaml may lie beside the
# state instead.
bring_secrets() {
  local file directory
  while IFS= read -r -d '' file; do
    [ -e "${file%.sops}" ] ||
      sops decrypt --input-type binary --output-type binary --output "${file%.sops}" "./$file"
  done < <(git ls-files -z '*.sops')
  directory=$(node -p 'path.resolve(process.argv[1], require(path.resolve(process.argv[1], "cdk.tf.json")).variable.talosconfig_dir.default)' "$stack")
  [ ! -e "$directory/secrets.yaml" ] || return 0
  mkdir -p "$directory"
  npm run --silent bucket -- get secrets.yaml.age >"$stack/secrets.yaml.age" ||
    fail "neither git nor the place of the state has secrets.yaml: docs/pipelines.md says how to put it there"
  decrypt "$stack/secrets.yaml.age" "$directory/secrets.yaml"
}

# Stores the state that an apply could not store: it is nowhere else, and would go with this machine. OpenTofu pushes no encrypted
# file, so a stack beside this one reads it first.
rescue_state() {
  local beside=$stack/errored try
  mkdir "$beside"
  node -p 'const { encryption } = require(path.resolve(process.argv[1], "cdk.tf.json")).terraform;
    JSON.stringify({ terraform: { backend: { local: { path: "../errored.tfstate" } }, encryption } })' "$stack" >"$beside/cdk.tf.json"
  tofu -chdir="$beside" init -no-color >/dev/null && tofu -chdir="$beside" state pull >"$beside/state" || return
  for try in {1..10}; do
    tofu -chdir="$stack" state push -no-color - <"$beside/state" && return
    printf 'try %s of 10: the state is not stored yet\n' "$try" >&2
    sleep 30
  done
  return 1
}

# As Markdown shows it as it is, whatever it holds.
quoted() {
  printf '\n'
  sed 's/^/    /'
  printf '\n'
}
