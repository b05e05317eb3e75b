import { ask, type Call, programs } from "../../runtime/exec";

const call = (script: string, changes: Partial<Call> = {}): Call => ({
  ...{ program: "sh", args: ["-c", script], seconds: 60 },
  ...changes,
});
const run = (script: string, changes: Partial<Call> = {}) => programs.run(call(script, changes));

test("a program gets its input, variables and directory, and says how it ended", async () => {
  process.env["FOREIGN"] = "foreign";
  const environment = { OWN: "own", FOREIGN: undefined };
  expect(
    await run('cat; echo "$OWN-$FOREIGN-$PWD"; echo why >&2; exit 3', { input: "in\n", environment, directory: "/" }),
  ).toEqual({ status: 3, stdout: "in\nown--/\n", stderr: "why\n" });
  delete process.env["FOREIGN"];
});

test("a program need not read what it gets", async () => {
  expect(await run("exec 0<&-; exit 0", { input: "x".repeat(2 ** 20) })).toMatchObject({ status: 0 });
});

test("a program that something kills has not ended well", async () => {
  expect(await run("kill -9 $$")).toMatchObject({ status: 1 });
});

test("one that is not there is missing", async () => {
  expect(await programs.run({ program: "no-such-program", args: [], seconds: 60 })).toMatchObject({
    status: "missing",
  });
});

test("lines are told while it runs, of both outputs", async () => {
  const lines: string[] = [];
  await run("echo one; echo two >&2", { onLine: (line) => lines.push(line) });
  expect(lines.sort()).toEqual(["one", "two"]);
});

describe("at its bound", () => {
  beforeEach(() => {
    jest.useFakeTimers({ doNotFake: ["nextTick", "setImmediate", "queueMicrotask", "performance"] });
  });
  afterEach(() => {
    jest.useRealTimers();
  });

  /** Runs a script that says when it is ready; then so many seconds pass at once. */
  const runFor = (seconds: number, script: string) =>
    run(script, {
      onLine: () => {
        jest.advanceTimersByTime(seconds * 1000);
      },
    });

  test("a program is terminated, and its output so far is kept", async () => {
    expect(await runFor(60, "echo ready; exec sleep 60")).toEqual({ status: "late", stdout: "ready\n", stderr: "" });
  });

  test("one that ends well by then is late all the same", async () => {
    expect(await runFor(60, "trap 'exit 0' TERM; echo ready; while :; do sleep 0.1; done")).toMatchObject({
      status: "late",
    });
  });

  test("one that is deaf to that is killed five seconds later", async () => {
    expect(await runFor(65, "trap '' TERM; echo $$; exec sleep 60")).toMatchObject({ status: "late" });
  });

  test("child processes that it has left are not waited for", async () => {
    expect(await runFor(65, "sleep 5 & echo ready; wait")).toMatchObject({ status: "late" });
  });
});

describe("the reason of a failure", () => {
  test.each([
    ["is the last line of its errors", "echo no; echo usage >&2; echo '  * denied' >&2; exit 1", {}, "denied"],
    ["is the last line of its output, if it has no errors", "echo first; echo denied; exit 1", {}, "denied"],
    ["is all of it, where that is wanted", "echo one >&2; echo '  two' >&2; exit 1", { wholeReason: true }, "one two"],
    ["is that it failed, if it says nothing", "exit 1", {}, "sh failed"],
    ["is that it gave no answer, if its time is over", "exec sleep 60", { seconds: 0.1 }, "sh gave no answer in 0.1s"],
  ])("%s", async (_name, script, changes, reason) => {
    expect(await ask(call(script, changes))).toEqual({ known: false, reason });
  });

  test("names the purpose of a missing program", async () => {
    const environment = { PATH: "/nowhere" };
    await expect(ask({ program: "talosctl", args: [], seconds: 1, environment })).rejects.toThrow(
      "talosctl is not installed on this machine; it is needed to talk to the Talos API",
    );
  });
});

test("the answer is its output, without warnings", async () => {
  expect(await ask(call("echo answer; echo warning >&2"))).toEqual({ known: true, value: "answer\n" });
});
