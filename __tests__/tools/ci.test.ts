import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { ROOT } from "../support/root";

const TOOLS = "npm npx git shellcheck ssh ssh-keygen python3 unshare setsid curl getent".split(" ");
const SCRIPTS = [".ci/release.sh", ".ci/keeps-other-clusters.sh", "lab/lab.sh", "node_modules/.bin/jest"];
/** Logs its call when it ends. The call that a variable names is slow, hangs, leaves a process behind, or fails. */
const STUB = `#!/bin/sh
call="\${0##*/} $*"
[ "$call" != "$SLOW" ] || sleep 0.3
[ "$call" != "$HANGING" ] || sleep 600
[ "$call" != "$LEAKING" ] || sleep 600 &
echo "$call" >>calls
[ "$call" != "$FAILING" ]
`;
let root: string;

function write(file: string, text: string) {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), text, { mode: 0o700 });
}

function runWithOutput(command: string, variables = {}) {
  const env = { PATH: `${root}/bin:${process.env["PATH"] ?? ""}`, ...variables };
  const options = { cwd: root, env, encoding: "utf8", timeout: 60_000 } as const;
  const { status, stdout, error } = spawnSync("bash", command.split(" "), options);
  if (error !== undefined) throw error;
  const calls = readFileSync(join(root, "calls"), "utf8").split("\n");
  return { status, summary: stdout.trim().split("\n").at(-1), calls, stdout };
}

function run(command: string, variables = {}) {
  const { status, summary, calls } = runWithOutput(command, variables);
  return { status, summary, calls };
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "ci-"));
  for (const file of [".ci/run", "e2e/run.sh"]) write(file, readFileSync(join(ROOT, file), "utf8"));
  for (const file of [...SCRIPTS, ...TOOLS.map((tool) => `bin/${tool}`)]) write(file, STUB);
  write("lab/lib/settings.sh", "CACHE=.");
  mkdirSync(join(root, "registry"));
});
afterEach(() => {
  rmSync(root, { recursive: true });
});

test.each(["release.sh --dry-run", "npm run build", "npm run e2e -- patches hostile-text", "npm run e2e -- hcl"])(
  "CI waits for the background step %s before it starts the cloud, and fails with it",
  (call) => {
    const { calls, ...result } = run(".ci/run", { SLOW: call, FAILING: call });
    expect(result).toEqual({ status: 1, summary: "16 passed, 1 failed, 0 skipped" });
    expect(calls.indexOf(call)).toBeLessThan(calls.indexOf("npm run e2e -- foundation"));
  },
);

test("CI leaves the start of a lab that is built to the first scenario, after the checks", () => {
  const { calls, ...result } = run(".ci/run", { SLOW: "npm run e2e -- hcl" });
  expect(result).toEqual({ status: 0, summary: "17 passed, 0 failed, 0 skipped" });
  expect(calls).not.toContain("lab.sh up");
  const expected = ["npm run e2e -- hcl", "npm run e2e -- foundation"];
  expect(calls.filter((call) => expected.includes(call))).toEqual(expected);
  expect(calls.indexOf("npm run test:install")).toBeLessThan(calls.indexOf("npm run e2e -- foundation"));
});

test.each(["npm test", "npm run e2e -- hcl"])("CI fails %s if it hangs, lists its processes, and goes on", (call) => {
  const { status, summary, stdout } = runWithOutput(".ci/run", { HANGING: call, STEP_TIMEOUT: "3" });
  expect({ status, summary }).toEqual({ status: 1, summary: "16 passed, 1 failed, 0 skipped" });
  const failure = stdout.slice(stdout.lastIndexOf("==> FAILED"));
  expect(failure).toContain(`: ${call}\nerror: timed out after 3s`);
  expect(failure).toMatch(/ sleep 600$/m);
});

test("CI does not wait for a process that a step has left behind", () => {
  expect(run(".ci/run", { LEAKING: "npm test" })).toMatchObject({
    status: 0,
    summary: "17 passed, 0 failed, 0 skipped",
  });
});

test("CI counts the steps that it skips while it builds the lab", () => {
  rmSync(join(root, "registry"), { recursive: true });
  expect(run(".ci/run")).toMatchObject({ status: 0, summary: "12 passed, 0 failed, 5 skipped" });
});

test("CI's checks alone do not touch the lab", () => {
  const { calls, ...result } = run(".ci/run checks");
  expect(result).toEqual({ status: 0, summary: "12 passed, 0 failed, 0 skipped" });
  expect(calls.filter((call) => /lab|e2e/.test(call))).toEqual([]);
});

test.each([
  ["e2e/run.sh hcl", "tools"],
  ["e2e/run.sh patches hostile-text", "tools"],
  ["e2e/run.sh", "up"],
  ["e2e/run.sh hcl foundation", "up"],
  ["e2e/run.sh -t patches", "up"],
])("%s begins with lab.sh %s", (command, expected) => {
  const { status, calls } = run(command);
  expect([status, calls[0]]).toEqual([0, `lab.sh ${expected}`]);
});
