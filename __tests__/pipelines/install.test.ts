import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../support/root";
import type { Shell } from "../support/shell";
import { createShellWithClone, listCalls, runStep } from "./support";

const PACKAGE = "node_modules/talos-openstack";
const INSTALL = "npm ci --ignore-scripts --no-audit --no-fund";

let shell: Shell;
beforeEach(() => {
  shell = createShellWithClone();
  shell.stub("npm", '[ "$*" != "run --silent dist" ] || { mkdir dist && echo compiled >dist/program; }');
  shell.stub("git", 'case "$*" in *ssh://*) exit 128 ;; esac');
  shell.write(`${PACKAGE}/package.json`, "{}");
});
afterEach(() => {
  shell.remove();
});

test("install.sh compiles nothing if the package is compiled", () => {
  shell.write(`${PACKAGE}/dist/program`, "");
  expect([runStep(shell, "install").status, listCalls(shell, "npm", "git")]).toEqual([0, [INSTALL]]);
});

test.each(["git+https://github.com/o/r.git#c0ffee", "git+ssh://git@github.com/o/r.git#c0ffee"])(
  "install.sh compiles the locked commit of %s, and runs no install script",
  (resolved) => {
    shell.write("package-lock.json", JSON.stringify({ packages: { [PACKAGE]: { resolved } } }));
    expect(runStep(shell, "install")).toMatchObject({ status: 0, stderr: "" });
    expect(listCalls(shell, "git").slice(-2)).toEqual([
      expect.stringContaining(" https://github.com/o/r.git "),
      "git checkout --quiet c0ffee",
    ]);
    expect(listCalls(shell, "npm")).toEqual([INSTALL, INSTALL, "npm run --silent dist"]);
    expect(shell.read(`${PACKAGE}/dist/program`)).toBe("compiled\n");
  },
);

test.each(["github.yaml", "gitlab.yaml"])("the jobs of %s use the Node of .nvmrc", (file) => {
  const text = readFileSync(join(ROOT, "examples", "pipelines", file), "utf8");
  const versions = new Set(text.match(/(?<=node-version: |image: node:)\d+/g));
  expect([...versions]).toEqual([readFileSync(join(ROOT, ".nvmrc"), "utf8").trim()]);
});
