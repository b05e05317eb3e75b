import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { StackJson } from "../../__tests__/support/synth";
import { findStackJson } from "../../bin/lib/tofu/stack-directory";

/** Runs tofu in a directory, and returns its standard output. */
export type Tofu = (directory: string, ...args: readonly string[]) => Promise<string>;

/** OpenTofu with these variables, and of the environment only the lab's tools and their settings. */
export const createTofu =
  (variables: () => Readonly<Record<string, string>>): Tofu =>
  async (cwd, ...args) => {
    const { PATH, GOGC, TF_CLI_CONFIG_FILE } = process.env;
    const env = { PATH, GOGC, TF_CLI_CONFIG_FILE, TF_INPUT: "0", TF_CLI_ARGS: "-no-color", ...variables() };
    return (await promisify(execFile)("tofu", args, { cwd, env, maxBuffer: 2 ** 28 })).stdout;
  };

/** The JSON of a stack of either form. */
export const readStack = (directory: string): StackJson =>
  JSON.parse(readFileSync(findStackJson(directory), "utf8")) as StackJson;

/** Points a stack of either form at the test's cloud and at local states. */
export function redirectStack(directory: string): void {
  const states = Object.keys(readStack(directory).data?.["terraform_remote_state"] ?? {}).map(
    (name) => `data "terraform_remote_state" "${name}" {
  backend  = "local"
  config   = { path = "other.tfstate" }
  defaults = { network_id = "networks-id", subnet_id = "6f0f0000-0000-4000-8000-000000000000" }
}
`,
  );
  writeFileSync(join(directory, "other.tfstate"), JSON.stringify({ version: 4, serial: 1, lineage: "a", outputs: {} }));
  writeFileSync(
    join(directory, "test_override.tf"),
    `terraform {
  backend "local" {}
}
provider "openstack" {
  cloud              = null
  region             = "north"
  endpoint_overrides = {}
}
${states.join("")}`,
  );
}

/** Plans a stack, with its locals as outputs. Returns the plan without what differs between two runs or says how it was written. */
export async function planStack(tofu: Tofu, directory: string): Promise<Readonly<Record<string, unknown>>> {
  const locals = Object.keys(readStack(directory).locals ?? {});
  const outputs = locals.map((name) => `output "local-${name}" {\n  value = local.${name}\n}\n`);
  writeFileSync(join(directory, "locals.tf"), outputs.join(""));
  await tofu(directory, "plan", "-lock=false", "-out=plan");
  return JSON.parse(await tofu(directory, "show", "-json", "plan"), (key, value: unknown) => {
    // For JSON, `constant_value` is the text of an expression, not its value.
    if (key === "timestamp" || key === "constant_value") return undefined;
    if (key.endsWith("_expression") && JSON.stringify(value) === "{}") return undefined;
    if (typeof value === "string") return value.replace(/\d{4}-\d\d-\d\dT[\d:]{8}Z/g, "a time");
    const isSet = ["references", "relevant_attributes", "checks"].includes(key) && Array.isArray(value);
    return isSet ? [...new Set(value.map((item) => JSON.stringify(item)))].sort() : value;
  }) as Readonly<Record<string, unknown>>;
}

/**
 * Arguments of all provisioners as source text, by resource and in their order.
 *
 * A plan does not evaluate them. Each is a plain text or one expression, which the same parser reads in both forms.
 */
export function listJsonProvisioners({ resource = {} }: StackJson): Record<string, string[]> {
  const toSource = (value: unknown) => /^\$\{(.*)\}$/s.exec(String(value))?.[1] ?? JSON.stringify(value);
  const listArguments = (body: object): string[] =>
    Object.entries(body).flatMap(([key, value]: [string, unknown]) => {
      if (Array.isArray(value)) return `${key} = [${value.map(toSource).join(", ")}]`;
      if (typeof value === "object" && value !== null) return listArguments(value);
      return `${key} = ${key === "when" || key === "on_failure" ? String(value) : toSource(value)}`;
    });
  const entries = Object.entries(resource).flatMap(([type, bodies]) =>
    Object.entries(bodies).flatMap(([name, { provisioner }]) =>
      provisioner === undefined ? [] : [[`${type}.${name}`, (provisioner as object[]).flatMap(listArguments)] as const],
    ),
  );
  return Object.fromEntries(entries);
}

/** The same from a file of HCL. */
export function listHclProvisioners(hcl: string): Record<string, string[]> {
  const entries = [...hcl.matchAll(/^resource "(\w+)" "([\w-]+)" \{\n(.*?)^\}/gms)].flatMap(
    ([, type = "", name = "", body = ""]) => {
      const lines = [...body.matchAll(/^ {2}provisioner "local-exec" \{\n(.*?)^ {2}\}/gms)]
        .flatMap(([, block = ""]) => block.split("\n"))
        .map((line) => line.replace(/^ *(\w+) +=/, "$1 ="))
        .filter((line) => !/^(environment = \{| *\}|)$/.test(line));
      return lines.length === 0 ? [] : [[`${type}.${name}`, lines] as const];
    },
  );
  return Object.fromEntries(entries);
}
