import { readFileSync } from "node:fs";
import { formatCheckTable } from "../cluster/checks";
import { editClusterText } from "../cluster/edited-file";
import type { Preflight } from "./preflight";

const STATUS_LABELS = {
  well: "an apply can work",
  unknown: "unknown whether an apply can work",
  attention: "needs attention",
} as const;

const WRITE_HINT = "npm run preflight -- --write --dry-run shows what it can write into the cluster file by itself";

/** Formats a preflight for the screen: problems with their remedies, unknown results, notes, then the rest. */
export function formatPreflight({ cluster, status, checks }: Preflight): string {
  const isWritable = checks.some(({ troubles }) => troubles.some(({ changes = [] }) => changes.length > 0));
  const hint = isWritable ? `\n\n${WRITE_HINT}` : "";
  const limit = status === "well" && checks.some((check) => check.status === "note") ? ", but read the notes" : "";
  return `${cluster}  ${STATUS_LABELS[status]}${limit}\n\n${formatCheckTable(checks)}${hint}`;
}

/** A cluster file with the changes that a preflight proposes. */
export interface Correction {
  /** New text; undefined if nothing changes. */
  readonly text: string | undefined;
  /** Changed lines, and changes that the operator has to make by hand. */
  readonly report: string;
}

/** Applies the changes of a preflight to the text of the cluster file, without writing it. */
export function buildCorrection(file: string, { checks }: Preflight): Correction {
  const changes = checks.flatMap(({ troubles }) => troubles).flatMap((problem) => problem.changes ?? []);
  const { text, difference, refused } = editClusterText(readFileSync(file, "utf8"), file, changes);
  const lines = [...difference, ...refused.map((one) => `not changed: ${one}`)];
  return difference.length === 0
    ? { text: undefined, report: [...lines, `${file}: nothing to write`].join("\n") }
    : { text, report: lines.join("\n") };
}
