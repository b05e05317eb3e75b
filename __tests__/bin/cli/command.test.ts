import { spawnSync } from "node:child_process";
import { ROOT } from "../../support/root";

/** Exit status and output of a command that throws this expression. */
function readOutput(error: string, environment: Readonly<Record<string, string>> = {}) {
  const program = `
    const { command } = require("./bin/lib/cli/command");
    void command({ usage: "npm run synth", does: "Checks.", example: "npm run synth" }, () => { throw ${error}; });`;
  const { status, stdout, stderr } = spawnSync(process.execPath, ["--import", "tsx", "-e", program], {
    cwd: ROOT,
    encoding: "utf8",
    env: { PATH: process.env["PATH"], ...environment },
  });
  return [status, stdout, stderr];
}

test("a command reports an internal error in one line with advice, without a stack trace", () => {
  expect(readOutput('new TypeError("cannot read what is not there\\nmore")')).toEqual([
    1,
    "",
    "error: a bug in this program, TypeError: cannot read what is not there; please report it with the cluster file, without its secrets; TRACE=1 prints the stack trace\n",
  ]);
});

test("TRACE=1 prints the stack trace of an internal error", () => {
  expect(readOutput('new TypeError("broken")', { TRACE: "1" })).toEqual([
    1,
    "",
    expect.stringMatching(/\n +at .*command/),
  ]);
});

test("a command prints the message of an ordinary error unchanged", () => {
  expect(readOutput('new Error("no such cluster")')).toEqual([1, "", "error: no such cluster\n"]);
});
