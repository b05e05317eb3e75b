import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import packageJson from "../../package.json";
import { runCommand } from "../support/program";
import { ROOT } from "../support/root";

/** Every command of package.json that is a program of this repository, and how Node is called for it; npm runs prepare by itself. */
const COMMANDS = Object.entries(packageJson.scripts).flatMap(([name, line]) => {
  const [program, ...args] = line.split(" ");
  return program === "node" && name !== "prepare" ? [[name, args] as const] : [];
});

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "command-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

/** Runs a command as npm does, but from an empty directory. */
function run(args: readonly string[], option: string) {
  const absolute = args.map((arg) => {
    if (arg === "tsx") return require.resolve("tsx");
    return args[0]?.endsWith("run.mjs") && arg !== args[0]
      ? arg
      : arg.replace(/^[\w-]+\/.*/, (path) => join(ROOT, path));
  });
  return spawnSync(process.execPath, [...absolute, option], {
    cwd: directory,
    encoding: "utf8",
    env: { PATH: directory },
  });
}

describe.each(COMMANDS)("npm run %s", (name, args) => {
  test("a script's --help prints its usage, a description and an example, and writes no files", async () => {
    const [runner, program = ""] = args;
    // talos-openstack.test.ts starts each of these.
    const isBundled = runner === "bin/run.mjs";
    const { status, stdout, stderr } = isBundled
      ? await runCommand(directory, program, ["--help"])
      : run(args, "--help");
    expect([status, stderr]).toEqual([0, ""]);
    expect(stdout).toMatch(
      new RegExp(`^usage: npm run ${name}\\b.*\\n\\n[A-Z][^]*\\n\\nExample:\\n  .*npm run ${name}`),
    );
    expect(readdirSync(directory)).toEqual([]);
  });
});

// All commands share this through `command`, so one operator command and one developer command are enough.
test.each(COMMANDS.filter(([name]) => ["status", "schema"].includes(name)))(
  "npm run %s exits with 2 and prints its usage on an unknown option",
  (name, args) => {
    const { status, stdout, stderr } = run(args, "--no-such-option");
    expect([status, stdout]).toEqual([2, ""]);
    expect(stderr).toMatch(
      new RegExp(
        `^error: there is no option --no-such-option\\nusage: npm run ${name}.*; for details: npm run ${name} -- --help\n$`,
      ),
    );
    expect(readdirSync(directory)).toEqual([]);
  },
);
