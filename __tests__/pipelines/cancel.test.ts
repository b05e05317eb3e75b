import { rmSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../support/root";
import type { Shell } from "../support/shell";
import { createShellWithClone, runStep, TOFU, TREE } from "./support";

const KEYS = { AGE_RECIPIENT: "age1x", SOPS_AGE_KEY: "a-key" };
let shell: Shell;
beforeEach(() => {
  shell = createShellWithClone();
  shell.write(`kept/plan-${TREE}.age`, "for age1x: a plan\n");
  shell.write("talosconfig/demo/secrets.yaml.sops", "the keys\n");
});
afterEach(() => {
  shell.remove();
});
const getScriptPath = (name: string) => join(ROOT, "examples", "pipelines", `${name}.sh`);

/** Signals of a canceled job. The script leads a group of processes, as on a runner. */
const FORGES = {
  GitHub: ['kill -INT "$PPID"', 'kill -TERM "$PPID"'],
  GitLab: ['kill -TERM -- "-$PPID"', ""],
};

/** An OpenTofu that has the job canceled in the middle of its work, and needs a moment to end. */
const buildCanceledTofu = ([first = "", second = ""]: readonly string[]) => `
case "$*" in *" plan "* | *" apply "*)
  told=
  trap 'told=yes; echo "told to end" >&2' TERM
  ${first}
  for try in {1..50}; do [ -n "$told" ] || sleep 1; done
  ${second}
  sleep 1 && sleep 1
  echo "the state is unlocked" >&2
  exit 1 ;;
esac`;

const KILLED = `case "$*" in *" plan "*) kill -KILL "$PPID"; sleep 1; sleep 1; echo "the state is unlocked" >end; exit ;; esac${TOFU}`;

describe.each([
  ["with util-linux", []],
  ["without setsid and flock", ["setsid", "flock"]],
])("on a machine %s", (_, missing) => {
  beforeEach(() => {
    for (const tool of missing) rmSync(shell.path("bin", tool), { force: true });
  });

  test.each(["plan", "apply"])("%s.sh succeeds with nothing on stderr", (name) => {
    expect(runStep(shell, name, KEYS)).toMatchObject({ status: 0, stderr: "" });
  });

  describe.each(Object.entries(FORGES))("a job that is canceled on %s", (_, signals) => {
    test.each([
      ["plan", ""],
      ["apply", "error: the apply failed: .*\n"],
    ])("a canceled %s job signals OpenTofu once, and waits until it has unlocked the state", (name, last) => {
      shell.stub("tofu", buildCanceledTofu(signals) + TOFU);
      const { status, stderr } = shell.runText(`set -m; bash ${getScriptPath(name)} & set +m; wait "$!"`, KEYS);
      expect([status, stderr]).toEqual([
        1,
        expect.stringMatching(new RegExp(`^told to end\nthe state is unlocked\n${last}$`)),
      ]);
    });
  });

  test("wait.sh waits for OpenTofu, even if the script was killed", () => {
    shell.stub("tofu", KILLED);
    const { stdout } = shell.runText(
      `bash ${getScriptPath("plan")} >log 2>&1; bash ${getScriptPath("wait")} && cat end`,
      KEYS,
    );
    expect(stdout).toBe("the state is unlocked\n");
  });

  test("wait.sh exits at once in a clone where OpenTofu has not run", () => {
    expect(runStep(shell, "wait")).toMatchObject({ status: 0, stderr: "" });
  });
});

test("a workflow that uses flock waits for OpenTofu, even if the script was killed", () => {
  shell.stub("tofu", KILLED);
  const { stdout } = shell.runText(`bash ${getScriptPath("plan")} >log 2>&1 || true; flock . cat end`, KEYS);
  expect(stdout).toBe("the state is unlocked\n");
});
