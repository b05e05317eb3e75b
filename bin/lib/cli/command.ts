import { existsSync, readdirSync } from "node:fs";
import { basename, dirname } from "node:path";
import { ConfigError } from "../../../constructs/config/reader/errors";
import { didYouMean } from "../../../runtime/common/nearest";
import { Failure, framesOf, messageOf, UsageError } from "../../../runtime/result";
import { type Arguments, parseArguments } from "./arguments";
import { asCalled } from "./as-called";
import { ignoreBrokenPipe } from "./broken-pipe";
import { chooseClusterFile, chosenClusterFile, clusterFile } from "./cluster-file";
import { type CommandHelp, helpText } from "./help";
import { PACKAGE } from "./package";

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
    const { positionals, option } = argumentsFor(help);
    if (option("help").length > 0) console.log(asCalled(helpText(help)));
    else {
      if (help.clusterFile !== undefined) requireClusterFile(help);
      await run(positionals, option);
    }
  } catch (error) {
    console.error(explained(error, help));
    process.exitCode = error instanceof UsageError ? 2 : 1;
  }
}

/** A command's usage without its arguments. */
const callOf = ({ usage }: CommandHelp): string => /^(np[mx] )?\S+ [\w:-]+/.exec(usage)?.[0] ?? usage;

/** Parses the arguments, and sets the cluster file that they name. */
function argumentsFor(help: CommandHelp): Arguments {
  const { takes = [0, 0], options = {}, flags = {}, clusterFile: from } = help;
  const given = parseArguments(
    [...Object.keys(options), ...(from === undefined ? [] : ["file"])],
    [...Object.keys(flags), "help"],
  );
  if (given.option("help").length > 0) return given;
  const [files, positionals] = from === "argument" ? [given.positionals, []] : [[], given.positionals];
  const [least, most] = from === "argument" ? [0, 1] : takes;
  if (given.positionals.length > most) {
    const allowed = most === 0 ? "no argument" : `at most ${most} argument${most > 1 ? "s" : ""}`;
    throw new UsageError(`takes ${allowed}; got ${given.positionals.join(" ")}`);
  }
  if (positionals.length < least) throw new UsageError(`needs ${help.usage.split(" ").at(-1) ?? ""}`);
  const [file, ...others] = new Set([...files, ...given.option("file")]);
  if (others.length > 0) throw new UsageError(`takes one cluster file; got ${[file, ...others].join(" and ")}`);
  if (file === "") throw new UsageError("the name of the cluster file is empty");
  chooseClusterFile(file);
  return { ...given, positionals };
}

/** Fails if the cluster file does not exist, and says how to create or name one. */
function requireClusterFile(help: CommandHelp): void {
  // npm takes options before "--" for its own settings, and passes them on as variables.
  const { npm_config_file: kept = "" } = process.env;
  if (!["", "true"].includes(kept)) {
    throw new Failure(`npm has taken --file=${kept} for its own option; write: ${callOf(help)} -- --file=${kept}`);
  }
  const file = clusterFile();
  if (existsSync(file)) return;
  const directory = dirname(file);
  const near = existsSync(directory) ? didYouMean(basename(file), readdirSync(directory)) : "";
  if (near !== "" || chosenClusterFile() !== undefined) throw new Failure(`${file} does not exist${near}`);
  const argument = help.clusterFile === "argument" ? "FILE" : "-f FILE";
  throw new Failure(
    `${file} does not exist; create a cluster file: npx ${PACKAGE} init; or name yours: ${callOf(help)} -- ${argument}`,
  );
}

/** Message of an error, for the operator. */
function explained(error: unknown, help: CommandHelp): string {
  if (error instanceof ConfigError) return error.message;
  if (error instanceof UsageError) {
    // npm takes options before "--" for its own.
    const more = `${callOf(help)}${help.usage.startsWith("npm ") ? " --" : ""} --help`;
    return asCalled(`error: ${error.message}\nusage: ${help.usage}; for details: ${more}`);
  }
  if (error instanceof Failure) return asCalled(`error: ${error.message}`);
  if (error instanceof Error && error.constructor === Error) return asCalled(`error: ${systemMessageOf(error)}`);
  return mistakeOfThisProgram(error);
}

/** Message of a system error; replaces Node's own text for a missing file. */
function systemMessageOf({ code, path, syscall = "", message }: NodeJS.ErrnoException): string {
  // If a program is missing, `path` is its name.
  if (path === undefined || code !== "ENOENT" || syscall.startsWith("spawn")) return message;
  return existsSync(dirname(path)) ? `${path} does not exist` : `directory ${dirname(path)} does not exist`;
}

/** Message for a bug in this program, with the stack trace only on request. */
function mistakeOfThisProgram(error: unknown): string {
  const name = error instanceof Error ? error.name : "something";
  const said = `error: a bug in this program, ${name}: ${messageOf(error).split("\n")[0] ?? ""}`;
  if (process.env["TRACE"] === "1") return `${said}\n${framesOf(error)}`;
  return `${said}; please report it with the cluster file, without its secrets; TRACE=1 prints the stack trace`;
}
