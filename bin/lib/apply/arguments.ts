import { resolve } from "node:path";
import { UsageError } from "../../../runtime/result";

/** Arguments for OpenTofu, divided between the plan and the apply of that plan. */
export interface TofuArguments {
  readonly plan: readonly string[];
  readonly apply: readonly string[];
  /** Value of `-out`, as an absolute path. */
  readonly planFile: string | undefined;
  readonly isApproved: boolean;
  readonly isDestroy: boolean;
  readonly hasDetailedExitCode: boolean;
}

/** Options that both calls need; a saved plan does not store them. */
const SHARED = ["lock", "lock-timeout", "parallelism", "state", "deprecation"];
const APPLY_ONLY = ["backup", "state-out", "suppress-forget-errors"];
/** OpenTofu runs in the stack's directory, but the operator's paths are relative to the current one. */
const PATHS = ["var-file", "target-file", "exclude-file", "generate-config-out", "out", "state", "state-out", "backup"];
/** Options whose value may be the next argument. */
const WITH_VALUE = [...PATHS, "var", "replace", "target", "exclude", "lock-timeout", "parallelism", "deprecation"];
/** Options that these commands act on themselves. */
const OWN = ["out", "auto-approve", "destroy", "detailed-exitcode"];
/** With these, OpenTofu would not make a plan that can be read. */
const UNSUPPORTED = ["json", "json-into", "chdir", "help", "h", "version", "v"];

/** Divides the arguments; unknown options go to the plan, where OpenTofu checks them. */
export function parseTofuArguments(args: readonly string[]): TofuArguments {
  const options: { readonly name: string; readonly value: string | undefined }[] = [];
  for (const rest = [...args]; rest.length > 0;) {
    const arg = rest.shift() ?? "";
    const [, name, inline] = /^--?([a-z][\w-]*)(?:=([^]*))?$/.exec(arg) ?? [];
    if (name === undefined) throw new UsageError(`${arg} is not an option of OpenTofu; the cluster file comes first`);
    if (UNSUPPORTED.includes(name)) throw new UsageError(`${arg} works only with tofu itself`);
    const value = inline ?? (WITH_VALUE.includes(name) ? rest.shift() : undefined);
    if (value === undefined && WITH_VALUE.includes(name)) throw new UsageError(`${arg} needs a value`);
    const isPath = value !== undefined && value !== "-" && PATHS.includes(name);
    options.push({ name, value: isPath ? resolve(value) : value });
  }
  const select = (isSelected: (name: string) => boolean) =>
    options.flatMap(({ name, value }) => (isSelected(name) ? `-${name}${value === undefined ? "" : `=${value}`}` : []));
  const findLast = (name: string) => options.filter((option) => option.name === name).at(-1);
  const isSet = (name: string) => {
    const option = findLast(name);
    if (option?.value === undefined) return option !== undefined;
    if (!["true", "false"].includes(option.value))
      throw new UsageError(`-${name} takes true or false; got ${option.value}`);
    return option.value === "true";
  };
  return {
    plan: select((name) => !APPLY_ONLY.includes(name) && !OWN.includes(name)),
    apply: select((name) => APPLY_ONLY.includes(name) || SHARED.includes(name)),
    planFile: findLast("out")?.value,
    isApproved: isSet("auto-approve"),
    isDestroy: isSet("destroy"),
    hasDetailedExitCode: isSet("detailed-exitcode"),
  };
}
