import { randomUUID } from "node:crypto";
import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import type { ResolvedState } from "../../../constructs/config/sections/state";
import { getOutputDirectory, getStacksDirectory, readIfExists } from "../../../runtime/files";
import { Failure } from "../../../runtime/result";
import { isEncrypted } from "../tofu/stack";
import { findStackJson } from "../tofu/stack-directory";

/** Writes the files of a stack; removes new directories again if that fails. */
export function writeStack<T>(name: string, write: () => T): T {
  const stacks = getStacksDirectory();
  const created = [getOutputDirectory(), stacks, join(stacks, name)].find((directory) => !existsSync(directory));
  try {
    return write();
  } catch (error) {
    if (created !== undefined) rmSync(created, { recursive: true, force: true });
    throw error;
  }
}

/**
 * Creates an empty local state if there is none.
 *
 * Without an existing file, OpenTofu 1.11 and 1.12 save only the last resource during a first apply, and all of them only at its
 * end. https://github.com/opentofu/opentofu/blob/v1.12.6/internal/states/statemgr/filesystem.go
 */
export function createLocalState(state: ResolvedState): void {
  // With required encryption, OpenTofu refuses a plain state.
  if (state.kind !== "local" || state.encryption === "required") return;
  const empty = { version: 4, serial: 0, lineage: randomUUID(), outputs: {}, resources: [] };
  try {
    writeFileSync(state.path, `${JSON.stringify(empty, undefined, 2)}\n`, { flag: "wx" });
  } catch {
    // The state exists already, or is only written on another machine.
  }
}

/** File with the path of the stack's cluster file, relative to the stack. */
const MARKER_FILE = "cluster-file";

/**
 * Fails if the cluster's name was changed after an apply: a synth would start a second cluster, and leave the first one running.
 *
 * Only checks directories on this machine; a pipeline without them lacks secrets.yaml too, and fails for that reason.
 */
export function refuseRename(file: string, name: string): void {
  if (!existsSync(getStacksDirectory())) return;
  for (const before of readdirSync(getStacksDirectory())) {
    const directory = join(getStacksDirectory(), before);
    if (before === name || !belongsToFile(directory, file) || !hasCluster(directory)) continue;
    throw new Failure(
      `${file} belongs to cluster ${before}, which still exists in its state, but its name is now ${name}: set name to ${before} again. For another cluster, write another file. If ${before} is not managed from here any more, remove ${directory}`,
    );
  }
}

/** Records the cluster file of a stack. */
export function recordClusterFile(file: string, name: string): void {
  const directory = join(getStacksDirectory(), name);
  writeFileSync(join(directory, MARKER_FILE), `${relative(directory, resolve(file))}\n`);
}

function belongsToFile(directory: string, file: string): boolean {
  const marker = readIfExists(join(directory, MARKER_FILE));
  return marker !== undefined && resolve(directory, marker.trim()) === resolve(file);
}

interface Backend {
  readonly terraform?: { readonly backend?: { readonly local?: { readonly path: string } } };
}

/** True if the stack has resources; for a remote state, if it was ever initialized. */
function hasCluster(directory: string): boolean {
  const json = readIfExists(findStackJson(directory));
  if (json === undefined) return false;
  const local = (JSON.parse(json) as Backend).terraform?.backend?.local;
  if (local === undefined) return existsSync(join(directory, ".terraform"));
  const state = readIfExists(resolve(directory, local.path));
  if (state === undefined) return false;
  const stored = JSON.parse(state) as { readonly resources?: readonly unknown[] };
  // An encrypted state may have resources.
  return isEncrypted(stored) || (stored.resources ?? []).length > 0;
}
