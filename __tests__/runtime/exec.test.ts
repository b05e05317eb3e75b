import { exec, type Command, programs } from "../../runtime/exec";

const buildCall = (script: string, changes: Partial<Command> = {}): Command => ({
  program: "sh",
  args: ["-c", script],
  timeoutSeconds: 60,
  ...changes,
});
const run = (script: string, changes: Partial<Command> = {}) => programs.run(buildCall(script, changes));

test("a program gets its stdin, environment and directory, and its status and output are returned", async () => {
  process.env["FOREIGN"] = "foreign";
  const environment = { OWN: "own", FOREIGN: undefined };
  expect(
    await run('cat; echo "$OWN-$FOREIGN-$PWD"; echo why >&2; exit 3', { input: "in\n", environment, directory: "/" }),
  ).toEqual({ status: 3, stdout: "in\nown--/\n", stderr: "why\n" });
  delete process.env["FOREIGN"];
});

test("a program that does not read its stdin still succeeds", async () => {
  expect(await run("exec 0<&-; exit 0", { input: "x".repeat(2 ** 20) })).toMatchObject({ status: 0 });
});

test("a program killed by a signal has status 1", async () => {
  expect(await run("kill -9 $$")).toMatchObject({ status: 1 });
});

test("a program that is not installed has the status 'missing'", async () => {
  expect(await programs.run({ program: "no-such-program", args: [], timeoutSeconds: 60 })).toMatchObject({
    status: "missing",
  });
});

test("onLine receives the lines of both stdout and stderr", async () => {
  const lines: string[] = [];
  await run("echo one; echo two >&2", { onLine: (line) => lines.push(line) });
  expect(lines.sort()).toEqual(["one", "two"]);
});

describe("at the timeout", () => {
  beforeEach(() => {
    jest.useFakeTimers({ doNotFake: ["nextTick", "setImmediate", "queueMicrotask", "performance"] });
  });
  afterEach(() => {
    jest.useRealTimers();
  });

  /** Runs a script, and advances the clock by the given seconds when it prints a line. */
  const runFor = (seconds: number, script: string) =>
    run(script, {
      onLine: () => {
        jest.advanceTimersByTime(seconds * 1000);
      },
    });

  test("a program that times out is terminated, and its output so far is kept", async () => {
    expect(await runFor(60, "echo ready; exec sleep 60")).toEqual({ status: "late", stdout: "ready\n", stderr: "" });
  });

  test("a program that exits with 0 on SIGTERM still counts as timed out", async () => {
    expect(await runFor(60, "trap 'exit 0' TERM; echo ready; while :; do sleep 0.1; done")).toMatchObject({
      status: "late",
    });
  });

  test("a program that ignores SIGTERM at its timeout is killed five seconds later", async () => {
    expect(await runFor(65, "trap '' TERM; echo $$; exec sleep 60")).toMatchObject({ status: "late" });
  });

  test("the child processes of a program that timed out are not waited for", async () => {
    expect(await runFor(65, "sleep 5 & echo ready; wait")).toMatchObject({ status: "late" });
  });
});

describe("the reason for a failure", () => {
  test.each([
    ["the last line of stderr", "echo no; echo usage >&2; echo '  * denied' >&2; exit 1", {}, "denied"],
    ["the last line of stdout if stderr is empty", "echo first; echo denied; exit 1", {}, "denied"],
    ["all of stderr on request", "echo one >&2; echo '  two' >&2; exit 1", { hasFullReason: true }, "one two"],
    ["a generic message if it prints nothing", "exit 1", {}, "sh failed"],
    ["the timeout if it runs too long", "exec sleep 60", { timeoutSeconds: 0.1 }, "sh gave no answer in 0.1s"],
  ])("the failure reason of a program is %s", async (_name, script, changes, reason) => {
    expect(await exec(buildCall(script, changes))).toEqual({ ok: false, reason });
  });

  test("the error for a missing program says what it is needed for", async () => {
    const environment = { PATH: "/nowhere" };
    await expect(exec({ program: "talosctl", args: [], timeoutSeconds: 1, environment })).rejects.toThrow(
      "talosctl is not installed on this machine; it is needed to talk to the Talos API",
    );
  });
});

test("the result of a successful program is its stdout, without stderr", async () => {
  expect(await exec(buildCall("echo answer; echo warning >&2"))).toEqual({ ok: true, value: "answer\n" });
});
