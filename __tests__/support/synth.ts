import { mkdirSync } from "node:fs";
import { join, relative } from "node:path";
import { type App, DefaultTokenResolver, StringConcat, TerraformStack, Testing, Tokenization } from "cdktf";
import { ClusterStack } from "../../constructs/cluster-stack";
import type { ClusterFile, ResolvedClusterConfig, ResolvedFile } from "../../constructs/config/cluster";
import { loadConfig, parseFile } from "../../constructs/load";
import type { StepInput, StepName } from "../../steps";
import { good } from "../config/good";
import { readNative } from "./native-value";
import { ROOT } from "./root";

/** The attributes of one block, as they stand in the JSON. */
export type Body = Readonly<Record<string, unknown>>;
type Bodies = Readonly<Record<string, Body>>;

/** A synthesized stack, without cdktf's comments. */
export interface StackJson {
  readonly terraform?: Body;
  readonly provider?: Readonly<Record<string, readonly Body[]>>;
  readonly variable?: Bodies;
  readonly locals?: Readonly<Record<string, string>>;
  readonly resource?: Readonly<Record<string, Bodies>>;
  readonly data?: Readonly<Record<string, Bodies>>;
  readonly output?: Bodies;
  readonly moved?: readonly { readonly from: string; readonly to: string }[];
  readonly removed?: readonly { readonly from: string; readonly lifecycle: Body }[];
}

/** An app that writes where a real one would, so that paths are the same; `Testing.synth` itself writes nothing. */
export function createApp(): App {
  const outdir = join(ROOT, "cdktf.out");
  mkdirSync(outdir, { recursive: true });
  return Testing.app({ outdir });
}

/** What a stack becomes; twice in a row if asked, since real synths resolve twice as well. */
export const synthJson = (stack: TerraformStack, runValidations = false): StackJson =>
  JSON.parse(Testing.synth(stack, runValidations)) as StackJson;

/** A stack called `test` with what is put into it; without provider, so validations are off. */
export function synth(build: (stack: TerraformStack) => void): StackJson {
  const stack = new TerraformStack(createApp(), "test");
  build(stack);
  return synthJson(stack);
}

/** The repository as a program that runs in it sees it, so that paths stay relative. */
const HERE = relative(process.cwd(), ROOT);

/** What a token becomes in the JSON. */
export const resolve = (scope: TerraformStack, value: unknown): unknown =>
  Tokenization.resolve(value, { scope, resolver: new DefaultTokenResolver(new StringConcat()), preparing: false });

/** A cluster file that is shipped or a fixture, by path from the repository. */
export const loadFileAt = (path: string): ResolvedFile => loadConfig(join(HERE, path));

/** The cluster of such a file. */
export const loadConfigAt = (path: string): ResolvedClusterConfig => loadFileAt(path).config;

/** The minimal cluster file, with these keys changed. */
export const buildFile = (changes: Partial<ClusterFile> = {}): ResolvedFile =>
  parseFile({ ...good, ...changes }, { directory: HERE });

/** The minimal cluster, with these keys of the file changed. */
export const resolveTestConfig = (changes: Partial<ClusterFile> = {}): ResolvedClusterConfig =>
  buildFile(changes).config;

/** The stack of a cluster file, not synthesized yet. */
export const createClusterStack = (file: ResolvedFile): ClusterStack =>
  new ClusterStack(createApp(), file.config.name, file);

/** The stack of a cluster file, synthesized, validations passed. */
export const synthCluster = (file: ResolvedFile): StackJson => synthJson(createClusterStack(file), true);

/** Everything of a type, by name: `all(json, "data.openstack_dns_zone_v2")` or `all(json, "null_resource")`. */
export function findAll(json: StackJson, type: string): Bodies {
  const bodies = type.startsWith("data.") ? json.data?.[type.slice("data.".length)] : json.resource?.[type];
  return bodies ?? {};
}

/** The only one of a type whose name contains a text. */
export function findOnly(json: StackJson, type: string, name = ""): Body {
  const found = Object.entries(findAll(json, type)).filter(([id]) => id.includes(name));
  const [first] = found;
  if (first === undefined || found.length > 1) {
    throw new Error(`${found.length} of ${type} with "${name}": ${Object.keys(findAll(json, type)).join(", ")}`);
  }
  return first[1];
}

/** Name of the only one of a type whose name contains a text. */
export const getBlockName = (json: StackJson, type: string, name = ""): string => {
  const body = findOnly(json, type, name);
  return Object.entries(findAll(json, type)).find(([, other]) => other === body)?.[0] ?? "";
};

/** A local-exec provisioner as it stands in the JSON. */
export interface LocalExec {
  readonly command: string;
  readonly interpreter: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly when?: string;
}

/** The provisioners of a resource, in order. */
const getLocalExecs = (body: Body): readonly LocalExec[] =>
  ((body["provisioner"] ?? []) as readonly { readonly "local-exec": LocalExec }[]).map((one) => one["local-exec"]);

/** The only provisioner of a resource. */
export function getLocalExec(body: Body): LocalExec {
  const [only, ...others] = getLocalExecs(body);
  if (only === undefined || others.length > 0) throw new Error(`${getLocalExecs(body).length} provisioners`);
  return only;
}

/** Data that a text of the stack has for a step of the apply; undefined if it has none. */
export function decodeStepInput(text: string): unknown {
  const [, value] = /^\$\{base64gzip\(jsonencode\(([^]*)\)\)\}$/.exec(text) ?? [];
  return value === undefined ? undefined : readNative(value);
}

/** The input that a resource passes to a step. Apply-time values are expressions, as text. Long inputs are in a local. */
export function getStepInput<Name extends StepName>(
  body: Body,
  name: Name,
  { locals = {} }: StackJson = {},
): StepInput<Name> {
  const steps = getLocalExecs(body);
  const text = steps.find(({ command }) => command === name)?.environment["STEP_INPUT"] ?? "";
  const input = decodeStepInput(locals[/^\$\{substr\(local\.([\w-]+)/.exec(text)?.[1] ?? ""] ?? text);
  if (input === undefined) throw new Error(`no ${name} among ${steps.map(({ command }) => command).join(", ")}`);
  return input as StepInput<Name>;
}

/** Value of the local that a part of a step's input refers to. */
export const readLocal = <T>({ locals = {} }: StackJson, reference: T): T =>
  locals[/^\$\{local\.([\w-]+)\}$/.exec(String(reference))?.[1] ?? ""] as T;

/** Triggers of a resource, with what locals stand for. Those of a rollout are locals: in place of a node's hash stands what it is made of. */
export function getTriggers({ locals = {} }: StackJson, { triggers = {} }: Body): Readonly<Record<string, string>> {
  const [, marks = "", others = ""] = /^\$\{merge\(local\.([\w-]+), (.*)\)\}$/.exec(String(triggers)) ?? [];
  const [, states = ""] = /\blocal\.([\w-]+)/.exec(locals[marks] ?? "") ?? [];
  if (states === "") {
    const expandLocal = (text: string) =>
      text.replace(/^\$\{local\.([\w-]+)\}$/, (local, name) => locals[String(name)] ?? local);
    const texts = Object.entries(triggers as Readonly<Record<string, string>>);
    return Object.fromEntries(texts.map(([name, text]) => [name, expandLocal(text)]));
  }
  const parts = Object.entries(locals[states] as unknown as Readonly<Record<string, readonly string[]>>);
  return {
    ...Object.fromEntries(parts.map(([name, state]) => [name, state.join("\n")])),
    ...(readNative(others) as object),
  };
}

/** Address of everything in a stack, sorted: resources, data sources, locals, variables and outputs. */
export function listAddresses({
  resource = {},
  data = {},
  locals = {},
  variable = {},
  output = {},
}: StackJson): string[] {
  const typed = (types: Readonly<Record<string, Bodies>>, prefix: string) =>
    Object.entries(types).flatMap(([type, bodies]) => Object.keys(bodies).map((name) => `${prefix}${type}.${name}`));
  return [
    ...typed(resource, ""),
    ...typed(data, "data."),
    ...typed({ local: toBodies(locals), var: variable, output }, ""),
  ].sort();
}

const toBodies = (names: Readonly<Record<string, unknown>>): Bodies =>
  Object.fromEntries(Object.keys(names).map((name) => [name, {}]));
