import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import packageJson from "../../package.json";
import { COMMANDS } from "../../bin/lib/cli/commands";
import { runProgram } from "../support/program";
import { ROOT } from "../support/root";
import { Shell } from "../support/shell";

let shell: Shell;
beforeEach(() => {
  shell = new Shell();
});
afterEach(() => {
  shell.remove();
});

const runCli = (...args: readonly string[]) => runProgram(shell, "bin/talos-openstack.ts", args);

test("talos-openstack --help describes each command and the exit statuses", async () => {
  const { status, stdout, stderr } = await runCli("--help");
  expect([status, stderr]).toEqual([0, ""]);
  for (const [name, does] of Object.entries(COMMANDS)) expect(stdout).toMatch(new RegExp(`^  ${name} +${does}$`, "m"));
  expect(stdout).toContain("Exit status:\n  0  success");
});

test.each(["talos-openstack.ts", "status.ts"])(
  "%s exits with 0 and prints no error if its stdout is closed",
  (program) => {
    const run = `{ sleep 0.2; ${process.execPath} ${join(ROOT, "bin", "run.mjs")} bin/${program} --help; echo "$?" >&2; } | true`;
    expect(spawnSync("bash", ["-c", run], { encoding: "utf8" }).stderr).toBe("0\n");
  },
);

// Loading what a synth needs takes longer than a third of a second.
test("the talos-openstack entry point imports no third-party package at startup", () => {
  const packages = new Set<string>();
  const seen = new Set<string>();
  const visit = (file: string) => {
    if (seen.has(file)) return;
    seen.add(file);
    for (const [, from = ""] of readFileSync(join(ROOT, file), "utf8").matchAll(
      /^(?:import|export) .*from "(.+)";/gm,
    )) {
      if (from.startsWith(".")) visit(`${relative(ROOT, join(ROOT, dirname(file), from))}.ts`);
      else if (!from.startsWith("node:")) packages.add(from);
    }
  };
  visit("bin/talos-openstack.ts");
  expect(seen.size).toBeGreaterThan(5);
  expect([...packages]).toEqual([]);
});

test("an unknown command exits with 2, and suggests the closest match", async () => {
  expect(await runCli("acess")).toEqual({
    status: 2,
    stdout: "",
    stderr: 'error: there is no command acess; did you mean "access"?\nnpx talos-openstack --help lists them\n',
  });
  expect((await runCli("toString")).status).toBe(2);
  expect((await runCli()).status).toBe(2);
});

test("help COMMAND prints the same as COMMAND --help", async () => {
  expect(await runCli("help", "review")).toEqual(await runCli("review", "--help"));
});

test("talos-openstack has a command for every npm script that uses run.mjs", () => {
  const scripts = Object.entries(packageJson.scripts).filter(([, line]) => line.startsWith("node bin/run.mjs "));
  const others = ["init", "completion"];
  expect(Object.keys(COMMANDS).sort()).toEqual([...scripts.map(([name]) => name), ...others].sort());
});

test.each(Object.keys(COMMANDS))(
  "talos-openstack %s --help shows its usage as talos-openstack, not npm run",
  async (name) => {
    const { status, stdout } = await runCli(name, "--help");
    expect(status).toBe(0);
    expect(stdout).toMatch(new RegExp(`^usage: (npx )?talos-openstack ${name}\\b`));
    expect(stdout).not.toContain("npm run");
  },
);

test("bash completion offers commands and their options", async () => {
  const { stdout } = await runCli("completion", "bash");
  const run = `exec ${process.execPath} ${join(ROOT, "bin", "run.mjs")} bin/talos-openstack.ts "$@"`;
  shell.stub("talos-openstack", run);
  const complete = (...words: readonly string[]) =>
    shell.runText(
      `${stdout}\nCOMP_WORDS=(talos-openstack ${words.join(" ")}); COMP_CWORD=${words.length}; _talos_openstack; echo "\${COMPREPLY[*]}"`,
      {},
      "",
      60_000,
    ).stdout;
  expect(complete("s")).toBe("synth status\n");
  expect(complete("preflight", "--w")).toBe("--write\n");
});
