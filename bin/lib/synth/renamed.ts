import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { readIfExists, stacksDirectory } from "../../../runtime/files";
import { Failure } from "../../../runtime/result";
import { isEncrypted } from "../tofu/stack";

/** File with the path of the stack's cluster file, relative to the stack. */
const NOTE = "cluster-file";

/**
 * Fails if the cluster's name was changed after an apply: a synth would start a second cluster, and leave the first one running.
 *
 * Only checks directories on this machine; a pipeline without them lacks secrets.yaml too, and fails for that reason.
 */
export function refuseRename(file: string, name: string): void {
  if (!existsSync(stacksDirectory())) return;
  for (const before of readdirSync(stacksDirectory())) {
    const directory = join(stacksDirectory(), before);
    if (before === name || !isOf(directory, file) || !hasCluster(directory)) continue;
    throw new Failure(
      `${file} belongs to cluster ${before}, which still exists in its state, but its name is now ${name}: set name to ${before} again. For another cluster, write another file. If ${before} is not managed from here any more, remove ${directory}`,
    );
  }
}

/** Records the cluster file of a stack. */
export function noteFile(file: string, name: string): void {
  const directory = join(stacksDirectory(), name);
  writeFileSync(join(directory, NOTE), `${relative(directory, resolve(file))}\n`);
}

function isOf(directory: string, file: string): boolean {
  const note = readIfExists(join(directory, NOTE));
  return note !== undefined && resolve(directory, note.trim()) === resolve(file);
}

interface Backend {
  readonly terraform?: { readonly backend?: { readonly local?: { readonly path: string } } };
}

/** True if the stack has resources; for a remote state, if it was ever initialized. */
function hasCluster(directory: string): boolean {
  const json = readIfExists(join(directory, "cdk.tf.json"));
  if (json === undefined) return false;
  const local = (JSON.parse(json) as Backend).terraform?.backend?.local;
  if (local === undefined) return existsSync(join(directory, ".terraform"));
  const state = readIfExists(resolve(directory, local.path));
  if (state === undefined) return false;
  const stored = JSON.parse(state) as { readonly resources?: readonly unknown[] };
  // An encrypted state may have resources.
  return isEncrypted(stored) || (stored.resources ?? []).length > 0;
}
