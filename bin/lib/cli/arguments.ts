import { parseArgs } from "node:util";
import { didYouMean } from "../../../runtime/common/nearest";
import { UsageError } from "../../../runtime/result";

/** Arguments of a call. */
export interface Arguments {
  readonly positionals: readonly string[];
  /** Values of an option, in order; none if it was not given. A flag has the value "true". */
  readonly option: (name: string) => readonly string[];
}

/** Options with a short form. */
const SHORT: Readonly<Record<string, { short: string }>> = { file: { short: "f" }, help: { short: "h" } };

/** Parses the command line; `values` are the names of options that take a value, `flags` of those that take none. */
export function parseArguments(values: readonly string[], flags: readonly string[]): Arguments {
  const names = [...values, ...flags];
  const typeOf = (name: string) => (flags.includes(name) ? "boolean" : "string");
  const options = Object.fromEntries(names.map((name) => [name, { type: typeOf(name), ...SHORT[name] }] as const));
  const { tokens } = parseArgs({ args: process.argv.slice(2), strict: false, tokens: true, options });
  const given = tokens.filter((token) => token.kind === "option");
  for (const { name, rawName, value, inlineValue } of given) {
    if (!names.includes(name)) {
      const near = didYouMean(
        rawName,
        names.map((one) => `--${one}`),
      );
      throw new UsageError(`there is no option ${rawName}${near}`);
    }
    // An argument that begins with a dash is the next option, not a value.
    const hasValue = value !== undefined && (inlineValue || !/^-./.test(value));
    if (flags.includes(name) && value !== undefined) throw new UsageError(`${rawName} takes no value; got ${value}`);
    if (values.includes(name) && !hasValue) throw new UsageError(`${rawName} needs a value`);
  }
  return {
    positionals: tokens.flatMap((token) => (token.kind === "positional" ? [token.value] : [])),
    option: (name) => given.flatMap((token) => (token.name === name ? [token.value ?? "true"] : [])),
  };
}
