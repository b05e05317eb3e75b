import { execFileSync } from "node:child_process";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { command } from "../bin/lib/cli/command";
import { PREPARSED_FILE, parseShipped } from "../constructs/machine/shipped";
import { syncPins, PINS, repin } from "./pins";

const ROOT = join(__dirname, "..");

function write(target = PREPARSED_FILE): void {
  const files = ["patches", "manifests"].flatMap((folder) =>
    readdirSync(join(ROOT, folder))
      .sort()
      .map((file) => `${folder}/${file}`),
  );
  const documents = Object.fromEntries(files.map((file) => [file, parseShipped(file)]));
  writeFileSync(target, `${JSON.stringify(documents, null, 1)}\n`);
}

/** Writes the versions that the options name, and those that were edited in one place, into all others. */
function setPins(getOption: (name: string) => readonly string[]): void {
  const requested = Object.keys(PINS).flatMap((name) => getOption(name).map((version) => [name, version] as const));
  for (const [name, version] of requested) repin(name, version);
  if (syncPins().length + requested.length === 0) return;
  // In a process of its own, which reads the new defaults.
  for (const tool of ["tools/schema.ts", "tools/pictures.ts"]) {
    execFileSync(process.execPath, ["--import", "tsx", tool], { cwd: ROOT, stdio: "inherit" });
  }
  console.log(`Next: the same versions in lab/go, see "A release of Talos or Kubernetes" in CONTRIBUTING.md; then npm run e2e -- cluster,
which applies them and writes what ran. Until then npm test fails.`);
}

void command(
  {
    usage: "npm run shipped [-- [--PIN VERSION]... [FILE]]",
    does: `Parses the shipped patches and manifests ahead, into constructs/machine/shipped.json or another FILE. A synth takes the
documents from there while the file they came from is unchanged; parsing them was a seventh of its time.
Run it after a change of patches/ or manifests/. A new version it first writes into every place that has it, and all that
npm run schema and npm run pictures write from it: one of an option, or one that stands in constructs/config/releases.ts, manifests/ or
constructs/machine/etcd-backup.ts already.`,
    example: "npm run shipped -- --talos v1.13.9 --cilium 1.20.2",
    takes: [0, 1],
    options: Object.fromEntries(
      Object.entries(PINS).map(([name, { example }]) => [name, `version to ship, like ${example}`]),
    ),
  },
  ([target], getOption) => {
    setPins(getOption);
    write(target);
  },
);
