import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { command } from "../../bin/lib/cli/command";
import { FORK, type Manifest, migrateManifest, buildNullManifest, PEERS, renamePackages } from "./rename";

const ROOT = join(__dirname, "..", "..");
const INSTALL = ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"] as const;
/** Files with names of packages. Generated files are regenerated, and the migration code needs both names. */
const RENAMED = [
  "*.ts",
  "*.mjs",
  "*.cjs",
  "*.json",
  "*.md",
  "*.sh",
  ".ci/run",
  ":!*package-lock.json",
  ":!tools/fork/move.ts",
  ":!tools/fork/rename.ts",
];

/** Runs a command; a failure throws with its output. */
function run(cwd: string, ...[program, ...args]: readonly [string, ...string[]]): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, { cwd, encoding: "utf8", maxBuffer: 2 ** 28 });
  if (status !== 0) throw new Error(`${program} ${args.join(" ")} failed: ${error?.message ?? ""}\n${stdout}${stderr}`);
  return stdout;
}

function rewrite(file: string, change: (text: string) => string): void {
  const text = readFileSync(file, "utf8");
  const fresh = change(text);
  if (fresh !== text) writeFileSync(file, fresh);
}

const toJson = (value: object): string => `${JSON.stringify(value, null, 2)}\n`;

function rename(copy: string): void {
  const files = run(copy, "git", "ls-files", "-z", "--", ...RENAMED).split("\0");
  for (const file of files.filter((name) => name !== "")) rewrite(join(copy, file), renamePackages);
  const readManifest = (folder: string, change: (manifest: Manifest) => Manifest) => {
    rewrite(join(copy, folder, "package.json"), (text) => toJson(change(JSON.parse(text) as Manifest)));
  };
  readManifest(".", migrateManifest);
  // "npm run get" regenerates it, but needs an installation first.
  readManifest(".gen/providers/openstack", (bindings) => ({ ...bindings, peerDependencies: PEERS }));
  readManifest("tools/cdktf", (cli) => ({ ...cli, version: FORK.cdktn }));
  readManifest("tools/bindings/generator", (generator) => ({
    ...generator,
    dependencies: { "@cdktn/provider-generator": FORK.cdktn, "jsii-pacmak": FORK.pacmak },
  }));
  moveNull(join(copy, ".gen", "providers", "null"));
}

/** The archived bindings of the provider null ask for cdktf; they move like the rest. */
function moveNull(target: string): void {
  const source = dirname(require.resolve("@cdktf/provider-null/package.json"));
  cpSync(join(source, "LICENSE"), join(target, "LICENSE"));
  for (const part of ["provider", "resource"]) {
    mkdirSync(join(target, "lib", part), { recursive: true });
    for (const file of ["index.js", "index.d.ts"].map((name) => join("lib", part, name))) {
      writeFileSync(join(target, file), renamePackages(readFileSync(join(source, file), "utf8")));
    }
  }
  const { version } = JSON.parse(readFileSync(join(source, "package.json"), "utf8")) as { version: string };
  writeFileSync(join(target, "package.json"), toJson(buildNullManifest(version)));
}

/** The JSON of each stack by its name, without the comment in which cdktf writes its version. */
function synthesize(copy: string): Map<string, string> {
  const stacks = join(copy, "cdktf.out", "stacks");
  rmSync(stacks, { recursive: true, force: true });
  run(copy, process.execPath, "--import", "tsx", "tools/fork/synth.ts");
  return new Map(
    readdirSync(stacks).map((name) => {
      const json = JSON.parse(readFileSync(join(stacks, name, "cdk.tf.json"), "utf8")) as object;
      return [name, toJson({ ...json, "//": undefined })];
    }),
  );
}

/** How many resources and data sources all stacks have; fails on the first line that the move has changed. */
function compare(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): number {
  for (const [name, json] of before) {
    const lines = after.get(name)?.split("\n") ?? [];
    const other = json.split("\n").findIndex((line, i) => line !== lines[i]);
    if (other >= 0) {
      throw new Error(`stack ${name} is another one, in line ${other + 1}: ${json.split("\n")[other] ?? ""}
became ${lines[other] ?? "nothing"}`);
    }
  }
  return [...before.values()].join("").match(/"uniqueId": /g)?.length ?? 0;
}

function move(copy: string): void {
  let started = Date.now();
  const step = <T>(what: string, work: () => T): T => {
    const result = work();
    console.log(`${((Date.now() - started) / 1000).toFixed(0).padStart(4)} s  ${what}`);
    started = Date.now();
    return result;
  };
  const modules = join(copy, "node_modules");
  const before = step("copied the last commit, and synthesized every example", () => {
    run(ROOT, "git", "clone", "--quiet", ROOT, copy);
    symlinkSync(join(ROOT, "node_modules"), modules);
    const stacks = synthesize(copy);
    rmSync(modules);
    return stacks;
  });
  step("renamed", () => {
    rename(copy);
  });
  step(`installed cdktn ${FORK.cdktn} and its generator`, () => {
    run(copy, ...INSTALL);
    run(join(copy, "tools", "bindings", "generator"), ...INSTALL);
  });
  step("generated the bindings", () => run(copy, "npm", "run", "get"));
  step("checked the types", () => run(copy, "npm", "run", "build"));
  const resources = step("synthesized every example again", () => compare(before, synthesize(copy)));
  console.log(`${before.size} stacks with ${resources} resources are the same, addresses and arguments.`);
}

void command(
  {
    usage: "npm run test:fork [-- DIRECTORY]",
    does: `Moves a copy of the last commit from cdktf to cdktn, its fork, and fails unless every example synthesizes to the same
JSON as before. With a DIRECTORY the copy stays there, as a clone in which git diff shows the move. Needs the npm registry.`,
    example: "npm run test:fork -- ../moved && git -C ../moved diff --stat",
    takes: [0, 1],
  },
  ([directory]) => {
    const scratch = mkdtempSync(join(tmpdir(), "fork-"));
    try {
      move(directory === undefined ? join(scratch, "moved") : resolve(directory));
    } finally {
      rmSync(scratch, { recursive: true, force: true });
    }
  },
);
