import { EXIT_MEANINGS } from "./exit-status";
import { formatTable } from "./format";

/** Declaration of a command: its help, and the arguments that it takes. */
export interface CommandHelp {
  /** Call with its arguments, for example `npm run access [-- FILE]`. */
  readonly usage: string;
  /** Description: sentences, each line at most 100 characters. */
  readonly does: string;
  /** A typical call. */
  readonly example: string;
  /**
   * Environment variables and their meaning.
   *
   * @default - it reads none
   */
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * Ways to name the cluster file besides `CLUSTER_FILE`: its argument or `--file`, or only `--file` if arguments mean something
   * else.
   *
   * @default - it reads none
   */
  readonly clusterFile?: "argument" | "option";
  /**
   * Number of arguments, without the cluster file.
   *
   * @default [0, 0]
   */
  readonly takes?: readonly [least: number, most: number];
  /**
   * Options with a value, which may be repeated, and their help texts.
   *
   * @default - it has none
   */
  readonly options?: Readonly<Record<string, string>>;
  /**
   * Options without a value, and their help texts.
   *
   * @default - it has none
   */
  readonly flags?: Readonly<Record<string, string>>;
  /**
   * True if its arguments are options for OpenTofu: those after `--`, or from the first long option with one dash.
   *
   * @default false
   */
  readonly takesTofuOptions?: boolean;
  /**
   * Exit statuses and their meaning.
   *
   * @default EXIT_MEANINGS
   */
  readonly exitStatuses?: Readonly<Record<string, string>>;
}

/** The text of `--help`, with commands as npm scripts: see `adaptCommands`. */
export function formatHelp(help: CommandHelp): string {
  const { usage, does, example, clusterFile, options, flags, environment, exitStatuses = EXIT_MEANINGS } = help;
  const file = clusterFile && { file: "the cluster file, also as -f (default: what CLUSTER_FILE names)" };
  const all = { ...file, ...options, ...flags, help: "prints this help" };
  return [
    `usage: ${usage}`,
    "",
    does,
    "",
    "Example:",
    `  ${example}`,
    ...formatHelpTable("Options", Object.fromEntries(Object.entries(all).map(([name, text]) => [`--${name}`, text]))),
    ...formatHelpTable("Environment", environment),
    ...formatHelpTable("Exit status", exitStatuses),
  ].join("\n");
}

/** Lines of a table in a help text, with its title; none for an empty table. */
export function formatHelpTable(title: string, texts: Readonly<Record<string, string>> = {}): string[] {
  const rows = Object.entries(texts).map((row) => ["", ...row]);
  return rows.length === 0 ? [] : ["", `${title}:`, formatTable(rows)];
}
