import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { transformSync } from "esbuild";
import { command } from "../bin/lib/cli/command";
import { loadStepsProgram } from "../constructs/core/step";

const ROOT = join(__dirname, "..");
const DIST = join(ROOT, "dist");
const BINDINGS = join(ROOT, ".gen", "providers", "openstack");

function runTsc(...args: readonly string[]): string {
  const compiler = require.resolve("typescript/bin/tsc");
  const { status, stdout, stderr } = spawnSync(process.execPath, [compiler, ...args], { cwd: ROOT, encoding: "utf8" });
  if (status !== 0) throw new Error(`tsc ${args.join(" ")} failed:\n${stdout}${stderr}`);
  return stdout;
}

/** Only the declarations that the package's entry point leads to can be imported. */
function removeUnreachableDeclarations(): void {
  const listed = runTsc("--listFilesOnly", "--module", "node16", join(DIST, "constructs", "index.d.ts"));
  const reachable = new Set(listed.split("\n").map((file) => resolve(ROOT, file)));
  for (const file of readdirSync(DIST, { recursive: true, encoding: "utf8" })) {
    const path = join(DIST, file);
    if (file.endsWith(".d.ts") && !reachable.has(path)) rmSync(path);
  }
}

/** The steps run from their bundle; constructs import only their types. */
function removeCompiledSteps(): void {
  for (const file of readdirSync(join(DIST, "steps"), { recursive: true, encoding: "utf8" })) {
    if (file.endsWith(".js")) rmSync(join(DIST, "steps", file));
  }
}

/** Editors take comments from the declarations; in the compiled code they would only make the package larger. */
function stripComments(): void {
  for (const file of readdirSync(DIST, { recursive: true, encoding: "utf8" })) {
    const path = join(DIST, file);
    if (file.endsWith(".js")) writeFileSync(path, transformSync(readFileSync(path, "utf8")).code);
  }
}

/**
 * One module for each type of the bindings, `talos-openstack/openstack/<type>`.
 *
 * The bindings are bundled below the package's own node_modules, where programs of others cannot import them from.
 */
function writeBindings(): void {
  mkdirSync(join(DIST, "openstack"));
  for (const { name } of readdirSync(BINDINGS, { withFileTypes: true }).filter((entry) => entry.isDirectory())) {
    const from = JSON.stringify(`@cdktf/provider-openstack/${name}`);
    const file = join(DIST, "openstack", name);
    // ECMAScript modules learn the names through this very form: https://github.com/nodejs/cjs-module-lexer
    writeFileSync(`${file}.js`, `"use strict";\nmodule.exports = require(${from});\n`);
    writeFileSync(`${file}.d.ts`, `export * from ${from};\n`);
  }
}

void command(
  {
    usage: "npm run dist [-- --check]",
    does: "Compiles what the package exports, and its command, into dist.",
    example: "npm run dist && npm pack --dry-run",
    flags: { check: "also checks the types, as npm pack does; an installation from Git saves that time" },
  },
  (_, option) => {
    rmSync(DIST, { recursive: true, force: true });
    runTsc("-p", "tsconfig.build.json", ...(option("check").length > 0 ? [] : ["--noCheck"]));
    removeUnreachableDeclarations();
    removeCompiledSteps();
    stripComments();
    writeFileSync(join(DIST, "steps.cjs"), loadStepsProgram());
    writeBindings();
  },
);
