# shellcheck shell=bash
# Shared functions of the pipeline scripts. Each job runs in its own clone, after `npm ci`. docs/pipelines.md lists the variables.
set -euo pipefail
umask 077
cd "$(git rev-parse --show-toplevel)"
export CI=true TF_IN_AUTOMATION=1 TF_INPUT=0 CHECKPOINT_DISABLE=1

fail() { # MESSAGE [EXIT_STATUS]
  printf 'error: %s\n' "$1" >&2
  exit "${2:-1}"
}

# Synthesizes the cluster file and runs `tofu init`. Sets `stack` to the directory in which OpenTofu runs.
prepare() {
  local stacks lock=()
  npm run --silent synth
  stacks=("${CDKTF_OUTDIR:-cdktf.out}"/stacks/*/)
  [ "${#stacks[@]}" -eq 1 ] || fail "there are ${#stacks[@]} stacks in this clone: a pipeline starts from a fresh one"
  stack=${stacks[0]%/}
  # With a committed lock file, install only the provider versions that it pins.
  [ ! -e "$stack/.terraform.lock.hcl" ] || lock=(-lockfile=readonly)
  tofu -chdir="$stack" init -no-color ${lock[@]+"${lock[@]}"}
}

# Runs OpenTofu in the stack. When a job is canceled, the runner signals this script, which forwards it: a killed OpenTofu leaves the
# state locked. It must get only one signal, since after a second one it does not save the state; so `set -m` gives it its own process
# group. wait.sh finds it by a lock on the clone, or by its PID if flock is missing, even if this script was killed.
run_tofu() { # ARGUMENTS...
  local process status=0
  set -m
  bash -c 'echo "$$" >"$0/tofu.pid"; flock 9 2>/dev/null; exec tofu -chdir="$0" "$@"' "$stack" "$@" 9<. </dev/null &
  process=$!
  trap 'trap "" INT TERM; kill "$process"' INT TERM
  set +m
  # A signal interrupts only the first wait.
  wait "$process" || wait "$process" || status=$?
  trap - INT TERM
  rm -f "$stack/tofu.pid"
  return "$status"
}

# A plan is named after the hash of the Git tree, so a merge that changes any file finds no saved plan.
plan_name() {
  git diff --quiet HEAD || fail "this clone has uncommitted changes"
  printf 'plan-%s.age' "$(git rev-parse 'HEAD^{tree}')"
}

# Passes the key on standard input, to keep it out of files and off the command line.
decrypt() { # ENCRYPTED FILE
  [ -n "${SOPS_AGE_KEY:-}" ] || fail "SOPS_AGE_KEY is not set: it decrypts the plan and secrets.yaml"
  printf '%s\n' "$SOPS_AGE_KEY" | age --decrypt --identity - --output "$2" "$1"
}

# Reviews a plan and prints the result as Markdown; fails if the plan is refused.
review() { # PLAN, relative to the stack
  # Callers test the exit status, which disables `set -e` here. Write the JSON to a file, since standard output also has warnings.
  tofu -chdir="$stack" show -json-into=plan.json "$1" >/dev/null || return
  npm run --silent review -- "$stack/plan.json" --markdown
}

# Decrypts the secrets that the apply reads: each file X.sops in the repository to X. secrets.yaml may be stored next to the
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
    fail "secrets.yaml is neither in Git nor beside the state: docs/pipelines.md says how to store it"
  decrypt "$stack/secrets.yaml.age" "$directory/secrets.yaml"
}

# Pushes a state that the apply failed to save: its only copy is on this runner. OpenTofu cannot push an encrypted
# file, so a temporary stack decrypts it first.
rescue_state() {
  local beside=$stack/errored try
  mkdir "$beside"
  node -p 'const { encryption } = require(path.resolve(process.argv[1], "cdk.tf.json")).terraform;
    JSON.stringify({ terraform: { backend: { local: { path: "../errored.tfstate" } }, encryption } })' "$stack" >"$beside/cdk.tf.json"
  tofu -chdir="$beside" init -no-color >/dev/null && tofu -chdir="$beside" state pull >"$beside/state" || return
  for try in {1..10}; do
    tofu -chdir="$stack" state push -no-color - <"$beside/state" && return
    printf 'attempt %s of 10: the state is not stored yet\n' "$try" >&2
    sleep 30
  done
  return 1
}

# Formats standard input as a Markdown code block, which shows any content verbatim.
quoted() {
  printf '\n'
  sed 's/^/    /'
  printf '\n'
}
