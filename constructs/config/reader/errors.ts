import { formatPath, type KeyPath } from "../../../runtime/common/json";
import { toPrintable } from "./characters";

/** Position in a text, counted from 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
  /** True at a key without a colon, as in `{ a: b,c }`: it is probably the rest of a value, and may be part of a secret. */
  readonly isRest?: true;
}

/** Message about a place in the cluster file. */
export interface Finding {
  readonly path: KeyPath;
  /** States the mistake, the value got, what is allowed and what to do. */
  readonly message: string;
}

/** Findings with their paths from the top of the file, for findings with paths below a place. */
export const prefixPaths = (place: KeyPath, findings: Iterable<Finding>): Finding[] =>
  Array.from(findings, ({ path, message }) => ({ path: [...place, ...path], message }));

/** Problem in a cluster, with its location. */
export interface Problem {
  /** Path of the cluster file or patch file, as passed to the reader. */
  readonly source: string;
  /** Undefined for a cluster that was composed in TypeScript. */
  readonly line: number | undefined;
  readonly column: number | undefined;
  /** Keys from the top of the file, for example `controlPlane.count`; empty for the file itself. */
  readonly path: string;
  /** States the mistake, the value got, what is allowed and what to do. */
  readonly message: string;
}

/** Problem from its parts; a cluster composed in TypeScript has no positions. */
export const createProblem = (
  source: string,
  position: Position | undefined,
  path: KeyPath,
  message: string,
): Problem => ({
  source,
  line: position?.line,
  column: position?.column,
  path: formatPath(position?.isRest ? path.slice(0, -1) : path),
  message: position?.isRest ? NO_COLON : message,
});

const NO_COLON =
  'this key has no colon; write "key: value", or put the value before it in quotes if the comma belongs to that';

/** Maximum number of problems in the message. */
const MAX_SHOWN = 100;

/** Error with every problem of a cluster, in the order of the file. */
export class ConfigError extends Error {
  public readonly problems: readonly Problem[];

  public constructor(source: string, problems: readonly Problem[]) {
    const sorted = deduplicate(problems).sort(
      (a, b) =>
        Number(a.source !== source) - Number(b.source !== source) ||
        a.source.localeCompare(b.source) ||
        (a.line ?? 0) - (b.line ?? 0) ||
        (a.column ?? 0) - (b.column ?? 0),
    );
    const count = sorted.length === 1 ? "1 problem" : `${sorted.length} problems`;
    const rest = sorted.length > MAX_SHOWN ? [`and ${sorted.length - MAX_SHOWN} more`] : [];
    super([toPrintable(`${source}: ${count}`), ...sorted.slice(0, MAX_SHOWN).map(formatProblem), ...rest].join("\n"));
    this.name = "ConfigError";
    this.problems = sorted;
  }
}

/** One line of the report, for example `cluster.yaml:12:3  controlPlane.count: must be odd …`. */
function formatProblem({ source, line, column, path, message }: Problem): string {
  const place = line === undefined ? source : `${source}:${line}:${column}`;
  return toPrintable(`${place}  ${path === "" ? "" : `${path}: `}${message}`);
}

/** Removes duplicates, which a patch file has if it is used twice. */
const deduplicate = (problems: readonly Problem[]): Problem[] => [
  ...new Map(problems.map((p) => [formatProblem(p), p])).values(),
];

/** Problems that all lists contain. */
export function intersectProblems([first = [], ...others]: readonly (readonly Problem[])[]): readonly Problem[] {
  const texts = others.map((list) => new Set(list.map(formatProblem)));
  return first.filter((p) => texts.every((known) => known.has(formatProblem(p))));
}
