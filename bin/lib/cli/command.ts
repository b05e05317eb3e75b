import { existsSync, readdirSync } from "node:fs";
import { basename, dirname } from "node:path";
import { parseArgs } from "node:util";
import { ConfigError } from "../../../constructs/config/reader/errors";
import { formatSuggestion } from "../../../runtime/common/nearest";
import { Failure, getMessage, getStackFrames, UsageError } from "../../../runtime/result";
import { adaptCommands } from "./adapt-commands";
import { chooseClusterFile, getChosenClusterFile, getClusterFile } from "./cluster-file";
import { PACKAGE } from "./commands";
import { type CommandHelp, formatHelp } from "./help";

/** Ignores EPIPE, which `head` causes when it exits early: the command still completes, with its own exit status. */
export function ignoreBrokenPipe(): void {
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
  });
}

interface Arguments {
  readonly positionals: readonly string[];
  readonly tofuOptions: readonly string[];
  /** Values of an option, in order; none if it was not given. A flag has the value "true". */
  readonly option: (name: string) => readonly string[];
}

/** Options with a short form. */
const SHORT: Readonly<Record<string, { short: string }>> = { file: { short: "f" }, help: { short: "h" } };

/** Divides the command line into the command's own arguments and those for OpenTofu; its own flags may stand anywhere. */
function splitArguments({ takesTofuOptions = false, flags = {} }: CommandHelp): readonly [string[], string[]] {
  const args = process.argv.slice(2);
  // -fFILE is the cluster file.
  const start = takesTofuOptions ? args.findIndex((arg) => /^(--$|-[a-eg-z][a-z])/.test(arg)) : -1;
  const isOwn = (arg: string, i: number) =>
    start === -1 || i < start || arg === "--help" || (arg.startsWith("--") && Object.hasOwn(flags, arg.slice(2)));
  return [args.filter(isOwn), args.filter((arg, i) => !isOwn(arg, i) && arg !== "--")];
}

function parseArguments(help: CommandHelp): Arguments {
  const values = [...Object.keys(help.options ?? {}), ...(help.clusterFile === undefined ? [] : ["file"])];
  const flags = [...Object.keys(help.flags ?? {}), "help"];
  const names = [...values, ...flags];
  const options = Object.fromEntries(
    names.map((name) => [name, { type: flags.includes(name) ? "boolean" : "string", ...SHORT[name] }] as const),
  );
  const [args, tofuOptions] = splitArguments(help);
  const { tokens } = parseArgs({ args, strict: false, tokens: true, options });
  const optionTokens = tokens.filter((token) => token.kind === "option");
  for (const { name, rawName, value, inlineValue } of optionTokens) {
    if (!names.includes(name)) {
      const known = names.map((one) => `--${one}`);
      throw new UsageError(`there is no option ${rawName}${formatSuggestion(rawName, known)}`);
    }
    // An argument that begins with a dash is the next option, not a value.
    const hasValue = value !== undefined && (inlineValue || !/^-./.test(value));
    if (flags.includes(name) && value !== undefined) throw new UsageError(`${rawName} takes no value; got ${value}`);
    if (values.includes(name) && !hasValue) throw new UsageError(`${rawName} needs a value`);
  }
  return {
    positionals: tokens.flatMap((token) => (token.kind === "positional" ? [token.value] : [])),
    tofuOptions,
    option: (name) => optionTokens.flatMap((token) => (token.name === name ? [token.value ?? "true"] : [])),
  };
}

/**
 * Runs a command: `--help` only prints its help, wrong usage exits with 2, an error with 1.
 *
 * Errors are thrown, and their messages are printed here, without a stack trace.
 */
export async function command(
  help: CommandHelp,
  run: (args: readonly string[], option: Arguments["option"]) => void | Promise<void>,
): Promise<void> {
  ignoreBrokenPipe();
  try {
    const parsed = parseArguments(help);
    if (parsed.option("help").length > 0) console.log(adaptCommands(formatHelp(help)));
    else await run(acceptArguments(help, parsed), parsed.option);
  } catch (error) {
    console.error(formatError(error, help));
    process.exitCode = error instanceof UsageError ? 2 : 1;
  }
}

/** A command's usage without its arguments. */
const getInvocation = ({ usage }: CommandHelp): string => /^(np[mx] )?\S+ [\w:-]+/.exec(usage)?.[0] ?? usage;

/** Checks the number of arguments, and sets the cluster file that they name; returns the others. */
function acceptArguments(help: CommandHelp, parsed: Arguments): readonly string[] {
  const { takes = [0, 0], clusterFile: from } = help;
  const [files, positionals] = from === "argument" ? [parsed.positionals, []] : [[], parsed.positionals];
  const [min, max] = from === "argument" ? [0, 1] : takes;
  if (parsed.positionals.length > max) {
    const allowed = max === 0 ? "no argument" : `at most ${max} argument${max > 1 ? "s" : ""}`;
    throw new UsageError(`takes ${allowed}; got ${parsed.positionals.join(" ")}`);
  }
  if (positionals.length < min) throw new UsageError(`needs ${help.usage.split(" ").at(-1) ?? ""}`);
  const [file, ...others] = new Set([...files, ...parsed.option("file")]);
  if (others.length > 0) throw new UsageError(`takes one cluster file; got ${[file, ...others].join(" and ")}`);
  if (file === "") throw new UsageError("the name of the cluster file is empty");
  chooseClusterFile(file);
  if (from !== undefined) requireClusterFile(help);
  return [...positionals, ...parsed.tofuOptions];
}

/** Fails if the cluster file does not exist, and says how to create or name one. */
function requireClusterFile(help: CommandHelp): void {
  // npm takes options before "--" for its own settings, and passes them on as variables.
  const { npm_config_file: npmFile = "" } = process.env;
  if (!["", "true"].includes(npmFile)) {
    throw new Failure(
      `npm has taken --file=${npmFile} for its own option; write: ${getInvocation(help)} -- --file=${npmFile}`,
    );
  }
  const file = getClusterFile();
  if (existsSync(file)) return;
  const directory = dirname(file);
  const suggestion = existsSync(directory) ? formatSuggestion(basename(file), readdirSync(directory)) : "";
  if (suggestion !== "" || getChosenClusterFile() !== undefined)
    throw new Failure(`${file} does not exist${suggestion}`);
  const argument = help.clusterFile === "argument" ? "FILE" : "-f FILE";
  throw new Failure(
    `${file} does not exist; create a cluster file: npx ${PACKAGE} init; or name yours: ${getInvocation(help)} -- ${argument}`,
  );
}

function formatError(error: unknown, help: CommandHelp): string {
  if (error instanceof ConfigError) return error.message;
  if (error instanceof UsageError) {
    // npm takes options before "--" for its own.
    const more = `${getInvocation(help)}${help.usage.startsWith("npm ") ? " --" : ""} --help`;
    return adaptCommands(`error: ${error.message}\nusage: ${help.usage}; for details: ${more}`);
  }
  if (error instanceof Failure) return adaptCommands(`error: ${error.message}`);
  if (error instanceof Error && error.constructor === Error) return adaptCommands(`error: ${formatSystemError(error)}`);
  return formatInternalError(error);
}

/** Message of a system error; replaces Node's own text for a missing file. */
function formatSystemError({ code, path, syscall = "", message }: NodeJS.ErrnoException): string {
  // If a program is missing, `path` is its name.
  if (path === undefined || code !== "ENOENT" || syscall.startsWith("spawn")) return message;
  return existsSync(dirname(path)) ? `${path} does not exist` : `directory ${dirname(path)} does not exist`;
}

/** Message for a bug in this program, with the stack trace only on request. */
function formatInternalError(error: unknown): string {
  const name = error instanceof Error ? error.name : "something";
  const headline = `error: a bug in this program, ${name}: ${getMessage(error).split("\n")[0] ?? ""}`;
  if (process.env["TRACE"] === "1") return `${headline}\n${getStackFrames(error)}`;
  return `${headline}; please report it with the cluster file, without its secrets; TRACE=1 prints the stack trace`;
}
