import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { command } from "../../bin/lib/cli/command";
import { renderApiReference } from "./reference";

const ROOT = join(__dirname, "..", "..");
const EXTRACTOR = join(__dirname, "extractor");
const REFERENCE = join(ROOT, "docs", "reference");

function run(cwd: string, program: string, ...args: readonly string[]): void {
  const { status, error } = spawnSync(program, args, { cwd, stdio: "inherit" });
  if (status !== 0) throw new Error(`${program} ${args[0] ?? ""} failed: ${error?.message ?? "see above"}`);
}

/** Runs a package's program; installs the package on first use. */
function runTool(place: string, program: string, ...args: readonly string[]): void {
  if (!existsSync(join(place, "node_modules"))) run(place, "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund");
  run(place, process.execPath, join(place, "node_modules", program), ...args);
}

/** Writes the reference, one page per topic. */
function writeReference(): void {
  rmSync(REFERENCE, { recursive: true, force: true });
  mkdirSync(REFERENCE);
  for (const [name, text] of renderApiReference()) writeFileSync(join(REFERENCE, name), text);
}

void command(
  {
    usage: "npm run api",
    does: `Writes what the package exports: etc/talos-openstack.api.md, in which a change is a change of the public API, and
docs/reference, which describes the exports that are not deprecated. The first time it installs API Extractor from the npm
registry, below tools/api.`,
    example: "npm run api && git diff etc docs/reference",
  },
  () => {
    run(ROOT, "npm", "run", "dist", "--silent", "--", "--check");
    const config = join(__dirname, "api-extractor.json");
    runTool(EXTRACTOR, "@microsoft/api-extractor/bin/api-extractor", "run", "--local", "--config", config);
    writeReference();
  },
);
