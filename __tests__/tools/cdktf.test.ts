import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../support/root";
import { Shell } from "../support/shell";

let shell: Shell;
beforeEach(() => {
  shell = new Shell();
  shell.stub("npx", "");
  // npx puts a link to the program first into the PATH.
  mkdirSync(shell.path("linked"));
  symlinkSync(join(ROOT, "tools", "cdktf", "cdktf.mjs"), shell.path("linked", "cdktf"));
});
afterEach(() => {
  shell.remove();
});
const runCdktf = () => shell.runText(`PATH=$PWD/linked:$PATH ${process.execPath} linked/cdktf diff --no-color`, {});

test("npx cdktf runs the CLI that the user has installed, and exits with its status", () => {
  shell.stub("cdktf", "exit 3");
  expect([runCdktf().status, shell.calls]).toEqual([3, ["cdktf diff --no-color"]]);
});

test("npx cdktf fetches the CLI if the user has none", () => {
  expect([runCdktf().status, shell.calls]).toEqual([0, ["npx --yes cdktf-cli@0.21.0 diff --no-color"]]);
});
