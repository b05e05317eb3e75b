import {
  closeSync,
  fchmodSync,
  fsyncSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { ConfigError } from "../../../constructs/config/reader/errors";
import { readYaml } from "../../../constructs/config/reader/yaml";
import { loadText } from "../../../constructs/load";
import { formatPath } from "../../../runtime/common/json";
import { Failure } from "../../../runtime/result";
import { applyChange, type Change } from "./change";
import { applyChangeToText } from "./edited-text";

/** A cluster file with some changes. */
export interface EditResult {
  readonly text: string;
  /** Changed lines, for display. */
  readonly difference: readonly string[];
  /** Changes that were not made, with the reason. */
  readonly refused: readonly string[];
}

/** Changes the text of a cluster file. A change is refused if the result would not be valid, or not as intended. */
export function editClusterText(text: string, path: string, changes: readonly Change[]): EditResult {
  // Several problems may have the same remedy.
  const distinct = new Map(changes.map((change) => [formatPath(change.path), change]));
  let edited = text;
  const difference: string[] = [];
  const refused: string[] = [];
  for (const [key, change] of distinct) {
    const after = applyChangeToText(edited, change);
    const reasons = after === undefined ? [NOT_EDITABLE] : validateEdit(edited, after, path, change);
    if (after === undefined || reasons.length > 0) refused.push(`${key}: ${reasons.join("; ")}`);
    else {
      difference.push(...diffLines(edited, after, path));
      edited = after;
    }
  }
  return { text: edited, difference, refused };
}

const NOT_EDITABLE = "is written in a way that cannot be changed automatically; change it by hand";

/** Reasons against the changed text. */
function validateEdit(before: string, after: string, path: string, change: Change): readonly string[] {
  const [then, now] = [before, after].map((text) => readYaml(text, path).documents[0]);
  if (!isDeepStrictEqual(now, applyChange(then, change))) return [NOT_EDITABLE];
  return findFileProblems(after, path).map(({ message }) => message);
}

/** Problems of a cluster file that a synth would refuse. */
export function findFileProblems(text: string, path: string): ConfigError["problems"] {
  try {
    loadText(text, path);
    return [];
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return error.problems;
  }
}

/** Removed and added lines, below the position of the first one. */
function diffLines(before: string, after: string, path: string): readonly string[] {
  const [old, now] = [before, after].map((text) => text.split(/\r?\n/)) as [string[], string[]];
  const first = now.findIndex((line, i) => line !== old[i]);
  let same = 0;
  while (same < Math.min(old.length, now.length) - first && old.at(-1 - same) === now.at(-1 - same)) same += 1;
  const formatLines = (of: readonly string[], sign: string) =>
    of.slice(first, of.length - same).map((line) => `${sign} ${line}`);
  return [`${path}:${first + 1}`, ...formatLines(old, "-"), ...formatLines(now, "+")];
}

/** Replaces a file atomically; symbolic links to it, and its permissions, stay. */
export function replaceFile(path: string, text: string): void {
  const realPath = realpathSync(path);
  const tempFile = `${realPath}.${process.pid}.new`;
  try {
    const descriptor = openSync(tempFile, "wx", 0o600);
    writeFileSync(descriptor, text);
    fchmodSync(descriptor, statSync(realPath).mode);
    fsyncSync(descriptor);
    closeSync(descriptor);
    renameSync(tempFile, realPath);
  } catch (error) {
    rmSync(tempFile, { force: true });
    throw new Failure(`${path} cannot be written, and is as it was: ${(error as Error).message}`);
  }
}
