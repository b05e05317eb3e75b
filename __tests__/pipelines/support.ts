import { join } from "node:path";
import { ROOT } from "../support/root";
import { type Run, Shell } from "../support/shell";

/** Stands in for the program: calls are recorded, and their output comes from files. */
const NPM = `
case "$*" in
*synth) mkdir -p cdktf.out/stacks/demo; printf '{"variable":{"talosconfig_dir":{"default":"../../../talosconfig/demo"}},"terraform":{}}' >cdktf.out/stacks/demo/cdk.tf.json ;;
*preflight) cat preflight 2>/dev/null && exit 2 || echo "all is well" ;;
*"review -- cdktf.out/stacks/demo/plan.json --markdown") grep -q {} "\${@: -2:1}" || exit 1; cat verdict 2>/dev/null && exit 2 || echo "| node | what |" ;;
*status) cat status 2>/dev/null && exit 2 || echo "demo  is well" ;;
*"bucket -- put "*) mkdir -p kept; cp "\${@: -1}" kept ;;
*"bucket -- get "*) cat "kept/\${@: -1}" ;;
esac`;

/** OpenTofu, whose answers are files too. */
export const TOFU = `
cd "\${1#-chdir=}"; shift
case "$*" in
plan*-out=plan) [ ! -e ../../../refusal ] || { cat ../../../refusal >&2; exit 1; }; echo "a plan" >plan ;;
plan*-detailed-exitcode) cat ../../../drift 2>/dev/null && exit 2 || exit 0 ;;
"show -json-into=plan.json plan") echo '{}' >plan.json ;;
apply*) [ ! -e ../../../stale ] || { echo "Error: Saved plan is stale" >&2; exit 1; }; cat plan ;;
"state pull") cat ../errored.tfstate ;;
esac`;

/** An age stub that prefixes the file with its recipient. */
const AGE = `
case "$1" in
--encrypt) { printf 'for %s: ' "$4"; cat "$7"; } >"$6" ;;
--decrypt) [ "$(cat)" = a-key ] || exit 1; sed 's/^for [^:]*: //' "$6" >"$5" ;;
esac`;

/** The tree of the clone. */
export const TREE = "4b825dc6";

/** A clone on a runner, with everything that the steps of a pipeline call. */
export function createShellWithClone(): Shell {
  const shell = new Shell();
  shell.stub(
    "git",
    `case "$*" in *show-toplevel) echo ${shell.directory} ;; *{tree}) echo ${TREE} ;; "diff --quiet HEAD") [ ! -e dirty ] ;; ls-files*) find . -name "*.sops" -printf "%P\\0" ;; esac`,
  );
  shell.stub("node", `exec ${process.execPath} "$@"`);
  shell.stub("npm", NPM);
  shell.stub("tofu", TOFU);
  shell.stub("age", AGE);
  shell.stub("sops", 'cat "$8" >"$7"');
  return shell;
}

/** Runs a step. */
export const runStep = (shell: Shell, name: string, environment: Readonly<Record<string, string>> = {}): Run =>
  shell.runText(`exec bash ${join(ROOT, "examples", "pipelines", name)}.sh`, environment);

/** The step's calls of these programs, in order. */
export const listCalls = (shell: Shell, ...programs: readonly string[]): string[] =>
  shell.calls.filter((call) => programs.includes(call.split(" ")[0] ?? ""));
