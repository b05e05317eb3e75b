import { join } from "node:path";
import { shellQuote } from "../../../runtime/common/text";
import type { Diagnostic, TofuResult } from "./session";

/** What messages need to know of a command. */
export interface FailedCommand {
  readonly name: "plan" | "apply" | "destroy";
  /** The stack's directory. */
  readonly directory: string;
  /** True if OpenTofu had begun to change things. */
  readonly isApplying: boolean;
}

const LAST_LINES = 15;
const INVALID_CONFIG = /^error: the machine config of \S+ is not valid/;
const USED_PORT = /Port ([\w-]+) is still in use/;
/** Answers of Designate, Neutron, Nova and Octavia to a request that has succeeded before. */
const CONFLICTS = [
  /Duplicate RecordSet/,
  /already exists|already has a (floating IP|port on subnet)|already allocated in subnet/,
  USED_PORT,
  /volume \S+ (is )?already attached/,
  /is already using protocol|already has a (default pool|health monitor)/,
];
const PROTECTED = /\.protected_unless_var_protect_is_false\["(.*?)"\]/;

const listDiagnostics = ({ events }: TofuResult, severity: string): readonly Diagnostic[] =>
  events.flatMap(({ diagnostic }) => (diagnostic?.severity === severity ? diagnostic : []));

const formatDiagnostic = ({ summary, detail }: Diagnostic): string =>
  [summary, detail.trim()].filter(Boolean).join(": ");

/** OpenTofu's warnings, each once. */
export const listWarnings = (result: TofuResult): readonly string[] => [
  ...new Set(listDiagnostics(result, "warning").map((one) => `warning: ${formatDiagnostic(one).replace(/\s+/g, " ")}`)),
];

/** True if OpenTofu has failed because its directory has to be initialized. */
export const needsInit = (result: TofuResult): boolean => result.status === 1 && result.output.includes("tofu init");

/** The causes of a failure, each once, with their remedies. */
export function explainTofuFailure(result: TofuResult, command: FailedCommand): string {
  const stepErrors = listStepErrors(result);
  // OpenTofu repeats the whole output of a step that has failed.
  const errors = listDiagnostics(result, "error").filter(
    ({ summary, address = "" }) => !(summary.includes("provisioner error") && stepErrors.has(address)),
  );
  const protectedNames = errors.flatMap(({ detail }) => PROTECTED.exec(detail)?.[1] ?? []);
  const others = errors.filter(({ detail }) => !PROTECTED.test(detail));
  const causes = [
    ...selectStepErrors(stepErrors),
    ...groupDiagnostics(others).map((text) => addDirectory(text, command.directory)),
    ...(protectedNames.length === 0 ? [] : [explainProtection(protectedNames, command)]),
  ];
  if (causes.length === 0) {
    const last = result.output.trim().split("\n").slice(-LAST_LINES).join("\n");
    return `error: OpenTofu has ended with status ${result.status}${last === "" ? "" : `:\n${last}`}`;
  }
  return [...new Set(causes), ...(others.length === 0 ? [] : findRemedy(others, command))].join("\n");
}

/** The error of each step that has failed, by address, after the line that sets up the tools which it names. */
function listStepErrors({ events }: TofuResult): ReadonlyMap<string, string> {
  const [errors, previous] = [new Map<string, string>(), new Map<string, string>()];
  for (const { type, hook } of events) {
    if (type !== "provision_progress" || hook?.output === undefined) continue;
    const { output, resource } = hook;
    if (output.startsWith("Next: export ")) previous.set(resource.addr, `${output}\n`);
    if (output.startsWith("error: ")) errors.set(resource.addr, `${previous.get(resource.addr) ?? ""}${output}`);
  }
  return errors;
}

/** A bad patch also fails the machine config of each node that gets it, but only the check of patches knows the line and the remedy. */
function selectStepErrors(errors: ReadonlyMap<string, string>): readonly string[] {
  const hasBadPatch = [...errors.keys()].some((address) => address.includes(".cluster_patches_"));
  return [...errors.values()].filter((text) => !(hasBadPatch && INVALID_CONFIG.test(text)));
}

/** One message for all resources that have failed for the same reason. */
function groupDiagnostics(diagnostics: readonly Diagnostic[]): readonly string[] {
  return [...new Set(diagnostics.map(formatDiagnostic))].map((text) => {
    const addresses = diagnostics.flatMap((one) => (formatDiagnostic(one) === text ? (one.address ?? []) : []));
    const more = addresses.length > 1 ? ` and ${addresses.length - 1} more` : "";
    return `error: ${text}${addresses.length === 0 ? "" : `\n  in ${addresses[0] ?? ""}${more}`}`;
  });
}

/** OpenTofu's advice assumes that the operator stands in the stack's directory. */
const addDirectory = (text: string, directory: string): string =>
  text
    .replace(/\btofu (?=init|state|apply|plan|force-unlock|providers)/g, () => `tofu -chdir=${shellQuote(directory)} `)
    .replace('"errored.tfstate" in the current working directory', () => join(directory, "errored.tfstate"));

function explainProtection(names: readonly string[], { name }: FailedCommand): string {
  const confirm = `npm run ${name} -- -var protect=false`;
  return (
    `error: the cluster is protected, and this plan would remove ${names.join(", ")}. To confirm it: ${confirm}. ` +
    "If that is refused too, your credentials are for another project than the cluster's"
  );
}

function findRemedy(errors: readonly Diagnostic[], { name, directory, isApplying }: FailedCommand): readonly string[] {
  const text = errors.map(formatDiagnostic).join("\n");
  const [, lock] = /Lock Info:\s+ID:\s+([\w-]+)/.exec(text) ?? [];
  if (lock !== undefined)
    return [`If no other apply is running: tofu -chdir=${shellQuote(directory)} force-unlock ${lock}`];
  // Another apply would fork the state; OpenTofu has said what to do.
  if (!isApplying || text.includes("errored.tfstate")) return [];
  if (name === "apply" && CONFLICTS.some((conflict) => conflict.test(text))) return explainConflict(text);
  return [`Correct this, and run the ${name} again: it continues where it stopped.`];
}

function explainConflict(text: string): readonly string[] {
  const adopt =
    "If an earlier apply was interrupted, run npm run adopt. Otherwise remove what is in the way. Then apply again.";
  const [, port] = USED_PORT.exec(text) ?? [];
  if (port === undefined) return [adopt];
  return [
    adopt,
    `'openstack port show ${port} -c device_id' prints the ID of the port's server. If that server is SOFT_DELETED, your cloud keeps deleted servers: ` +
      "run 'openstack server delete --force ID', and set openstack.forceDelete: true for later replacements.",
  ];
}
