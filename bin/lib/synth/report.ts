import { copyFileSync, existsSync, readdirSync, readFileSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { AnnotationMetadataEntryType, Manifest } from "cdktf";
import type { ResolvedFile } from "../../../constructs/config/cluster";
import { adaptCommands } from "../cli/adapt-commands";
import { formatSummary } from "../cluster/summary";
import { buildTofuExports } from "../openstack/exports";

/** File name of OpenTofu: https://opentofu.org/docs/language/files/dependency-lock/ */
const LOCK_FILE = ".terraform.lock.hcl";

/**
 * Copies the lock file beside the cluster file into the stack, so that all machines use the same providers.
 *
 * That file always takes precedence, since a pipeline runner may have an older one. If the stack had other versions, its lock file is
 * kept under another name. Returns a note for the operator, or undefined.
 */
export function lockProviders(clusterFile: string, stackDirectory: string): string | undefined {
  const committed = join(dirname(clusterFile), LOCK_FILE);
  const own = join(stackDirectory, LOCK_FILE);
  if (!existsSync(committed)) {
    return existsSync(own)
      ? `Other machines may install other versions of the providers. To pin them: ${formatLockCommand(stackDirectory)}, then cp ${own} ${committed}, and commit it.`
      : undefined;
  }
  const backupFile = `${own}.replaced`;
  const isOther = existsSync(own) && readVersions(own) !== readVersions(committed);
  if (isOther) renameSync(own, backupFile);
  copyFileSync(committed, own);
  return isOther
    ? `${committed} has replaced the stack's lock file, which had other providers (${readVersions(backupFile)}). To use those instead: cp ${backupFile} ${committed}, and synthesize again.`
    : undefined;
}

/** Platforms of operators and pipelines. */
const PLATFORMS = ["linux_amd64", "linux_arm64", "darwin_amd64", "darwin_arm64"];

const formatLockCommand = (directory: string): string =>
  `tofu -chdir=${directory} providers lock ${PLATFORMS.map((platform) => `-platform=${platform}`).join(" ")}`;

/** Providers and versions of a lock file. */
function readVersions(file: string): string {
  const blocks = readFileSync(file, "utf8").matchAll(/^provider "(?:.*\/)?([^"/]+)" \{\s*version\s*=\s*"([^"]+)"/gm);
  return Array.from(blocks, ([, name = "", version = ""]) => `${name} ${version}`)
    .sort()
    .join(", ");
}

/**
 * Keeps the directories of other clusters, and returns their names.
 *
 * After a synth, the cdktf CLI deletes every directory below `stacks/` whose stack is not in the manifest. These are the other
 * clusters' directories, which may hold saved plans and an `errored.tfstate`, the only copy of a state that OpenTofu could not store.
 * So they are listed in the manifest too. Without the CLI, nothing is deleted.
 */
function keepOtherStacks(manifest: Manifest): string[] {
  const [own] = Object.values(manifest.stacks);
  if (own === undefined) return [];
  const others = readdirSync(join(manifest.outdir, Manifest.stacksFolder), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !(entry.name in manifest.stacks))
    .map(({ name }) => name)
    .sort();
  for (const name of others) {
    const workingDirectory = join(Manifest.stacksFolder, name);
    const synthesizedStackPath = join(workingDirectory, manifest.stackFileName);
    const stackMetadataPath = join(workingDirectory, Manifest.stackMetadataPath);
    // The CLI reads these files of every stack, and fails if one is missing. With --hcl it also formats the first, even if it is JSON.
    const files = [synthesizedStackPath, ...(manifest.hclOutput ? [stackMetadataPath] : [])];
    const hasSameForm = files.every((file) => existsSync(join(manifest.outdir, file)));
    manifest.stacks[name] = {
      ...own,
      ...(hasSameForm ? { synthesizedStackPath, stackMetadataPath } : {}),
      name,
      constructPath: name,
      workingDirectory,
      annotations: [],
      dependencies: [],
    };
  }
  if (others.length > 0) manifest.writeToFile();
  return others;
}

/** Set by the cdktf CLI, which prints annotations itself. */
const BY_CLI = "CDKTF_CONTINUE_SYNTH_ON_ERROR_ANNOTATIONS";

/**
 * Prints the result of a synth, a summary of the cluster and the next commands. Also keeps the directories of other clusters, and
 * gives the stack its lock file. Returns the stack's directory.
 */
export function reportSynth(file: string, resolved: ResolvedFile, manifest: Manifest, { quiet = false } = {}): string {
  const { name } = resolved.config;
  const stack = manifest.stacks[name];
  if (stack === undefined) throw new TypeError(`the manifest has no stack ${name}`);
  if (process.env[BY_CLI] === undefined) {
    const { WARN } = AnnotationMetadataEntryType;
    const warnings = stack.annotations.filter(({ level }) => level === WARN);
    for (const { message } of warnings) console.error(`warning: ${message}`);
  }
  const others = keepOtherStacks(manifest);
  const directory = join(manifest.outdir, stack.workingDirectory);
  const locked = lockProviders(file, directory);
  if (quiet) {
    // Without a committed lock file, the note is only advice.
    if (locked !== undefined && existsSync(join(dirname(file), LOCK_FILE))) console.log(`${locked}\n`);
    return directory;
  }
  console.log(
    `${join(manifest.outdir, stack.synthesizedStackPath)} is written from ${file}:\n\n${formatSummary(resolved)}\n`,
  );
  if (others.length > 0) {
    const kept = others.map((name) => join(manifest.outdir, "stacks", name)).join(" ");
    console.log(`Other clusters, unchanged: ${kept}\n`);
  }
  if (locked !== undefined) console.log(`${locked}\n`);
  const steps = [
    ...buildTofuExports(resolved.settings),
    `tofu -chdir=${directory} init`,
    `tofu -chdir=${directory} apply`,
  ];
  console.log(`Next: ${steps.join(" && ")}`);
  console.log(adaptCommands("Or, with a review instead of the raw plan: npm run apply"));
  return directory;
}
