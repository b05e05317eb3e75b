import type { ResolvedFile } from "../../constructs/config/cluster";
import type { Plan, ResourceChange, Values } from "../../constructs/review/plan";
import { type Body, type StackJson, synthCluster, getTriggers } from "./synth";

/** Changes outside the cluster file, keyed by a part of the resource's address. */
export interface OutsideChanges {
  /** OpenTofu's word for why it is replaced, for example by -replace. */
  readonly replaced?: Readonly<Record<string, string>>;
  /** Attributes that differ from the file, as they are in the cloud. */
  readonly found?: Readonly<Record<string, Values>>;
  /** A resource that was deleted outside OpenTofu. */
  readonly gone?: string;
}

interface Instance {
  readonly address: string;
  readonly type: string;
  readonly block: string;
  readonly values: Values;
  readonly lifecycle: Values;
}

/** Keys of a block that are no attributes. */
const META = ["depends_on", "lifecycle", "provisioner", "for_each", "connection"];

/** Sets: one of them is unknown as a whole if one of its values is. */
const SETS = ["security_group_ids"];

/** Types that no update changes. */
const FIXED = ["null_resource", "openstack_networking_secgroup_rule_v2"];

/**
 * What `tofu show -json` prints of a plan, made from the JSON of the stack: the cluster was applied as `before`, and the file
 * is `after`. Its shape is that of real plans: docs/tested.md.
 */
export function buildPlan(
  before: ResolvedFile | undefined,
  after: ResolvedFile | undefined,
  outside: OutsideChanges = {},
): Plan {
  const [was, is] = [synthCached(before), synthCached(after)];
  const [old, now] = [listInstances(was), listInstances(is)];
  const fresh = new Set<string>();
  const differs = (reference: string) => {
    const [type, name, attribute = "", key = ""] = reference.split(/\.|\["|"\]/);
    const [a, b] = [old, now].map((all) => all.get(`${type}.${name}`)?.values[attribute] as Values | undefined);
    return attribute === "id" ? fresh.has(`${type}.${name}`) : !isEqual(a?.[key], b?.[key]);
  };
  let changes: ResourceChange[] = [];
  // A replacement gives a new ID, by which others are replaced in turn.
  for (let size = -1; size !== fresh.size;) {
    size = fresh.size;
    changes = [...new Set([...old.keys(), ...now.keys()])].map((address) =>
      planChange(old.get(address), now.get(address), fresh, outside, differs),
    );
    for (const { address, change } of changes)
      if (change.actions.includes("create")) fresh.add(address.replace(/\[.*/, ""));
  }
  const output = (name: string) => {
    const [old, now] = [was, is].map((json) => json.output?.[name]?.["value"]);
    return { [name]: { actions: ["update"], before: old, after: now } };
  };
  const drift = changes.filter(({ address }) => outside.gone !== undefined && address.includes(outside.gone));
  return {
    format_version: "1.2",
    errored: false,
    resource_changes: changes,
    resource_drift: drift.map((change) => ({ ...change, change: { actions: ["delete"] } })),
    output_changes: { ...output("rollout"), ...output("manifests") },
    configuration: {
      root_module: {
        variables: is.variable ?? {},
        resources: [...now.values()].map(({ block, values }) => ({
          address: block,
          expressions: buildExpressions(values),
        })),
      },
    },
  };
}

const stacks = new Map<string, StackJson>();

/** The stack of a file, synthesized once for all tests of a suite. */
function synthCached(file: ResolvedFile | undefined): StackJson {
  if (file === undefined) return {};
  const key = JSON.stringify(file);
  const known = stacks.get(key) ?? synthCluster(file);
  stacks.set(key, known);
  return known;
}

function listInstances(json: StackJson): Map<string, Instance> {
  const { resource = {} } = json;
  const all = Object.entries(resource).flatMap(([type, bodies]) =>
    Object.entries(bodies).flatMap(([name, body]) => {
      const block = `${type}.${name}`;
      const lifecycle = (body["lifecycle"] ?? {}) as Values;
      const triggers = "triggers" in body ? { triggers: getTriggers(json, body) } : {};
      const attributes = Object.fromEntries(
        Object.entries({ ...body, ...triggers }).filter(([key]) => !META.includes(key)),
      );
      const one = (address: string, values: Values): Instance => ({ address, type, block, values, lifecycle });
      const each = expandForEach(body);
      if (each === undefined) return [one(block, attributes)];
      return Object.entries(each).map(([key, value]) =>
        one(`${block}[${JSON.stringify(key)}]`, "input" in attributes ? { ...attributes, input: value } : attributes),
      );
    }),
  );
  return new Map(all.map((instance) => [instance.address, instance]));
}

function expandForEach({ for_each: each }: Body): Readonly<Record<string, unknown>> | undefined {
  if (typeof each !== "string") return each as Readonly<Record<string, unknown>> | undefined;
  const keys = JSON.parse(each.replace(/^\$\{toset\(([^]*)\)\}$/, "$1")) as string[];
  return Object.fromEntries(keys.map((key) => [key, key]));
}

function planChange(
  old: Instance | undefined,
  now: Instance | undefined,
  fresh: ReadonlySet<string>,
  outside: OutsideChanges,
  differs: (reference: string) => boolean,
) {
  const { address, type, lifecycle } = (now ?? old) as Instance;
  const isIn = (part: string | undefined) => part !== undefined && address.includes(part);
  const found = Object.entries(outside.found ?? {}).find(([part]) => isIn(part))?.[1] ?? {};
  const before =
    old && !isIn(outside.gone)
      ? { ...splitKnownValues(old, new Set()).values, id: createId(old.address), ...found }
      : null;
  const resource = { address, mode: "managed", type };
  const kept = lifecycle["destroy"] === false ? "forget" : "delete";
  if (now === undefined) {
    const action_reason = address.endsWith("]") ? "delete_because_each_key" : "delete_because_no_resource_config";
    return { ...resource, change: { actions: [kept], before, after: null }, action_reason };
  }
  const { values, unknown } = splitKnownValues(now, fresh);
  if (before === null)
    return {
      ...resource,
      change: { actions: ["create"], before, after: values, after_unknown: { ...unknown, id: true } },
    };
  const ignored = (lifecycle["ignore_changes"] ?? []) as readonly string[];
  const keys = Object.keys({ ...values, ...unknown, ...found }).filter((key) => !ignored.includes(key));
  const changed = keys.filter((key) => unknown[key] !== undefined || !isEqual(values[key], (before as Values)[key]));
  const after = { ...before, ...Object.fromEntries(keys.map((key) => [key, values[key]])) };
  const triggered = ((lifecycle["replace_triggered_by"] ?? []) as readonly string[]).some((by) =>
    by.split(".").length > 2 ? differs(by) : fresh.has(by),
  );
  const requestedReason = Object.entries(outside.replaced ?? {}).find(([part]) => isIn(part))?.[1];
  const isFixed = FIXED.includes(type) || changed.includes("triggers_replace");
  const action_reason =
    requestedReason ??
    (changed.length > 0 && isFixed ? "replace_because_cannot_update" : triggered ? "replace_by_triggers" : undefined);
  if (action_reason !== undefined) {
    const change = {
      actions: [kept, "create"],
      before,
      after: { ...after, id: undefined },
      after_unknown: { ...unknown, id: true },
    };
    return { ...resource, change: { ...change, replace_paths: changed.map((key) => [key]) }, action_reason };
  }
  return {
    ...resource,
    change: { actions: [changed.length > 0 ? "update" : "no-op"], before, after, after_unknown: unknown },
  };
}

const isEqual = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);
const createId = (address: string) => `id of ${address}`;

/** Attributes as they will be; those that name something new are not known yet. */
function splitKnownValues({ values }: Pick<Instance, "values">, fresh: ReadonlySet<string>) {
  const unknown: Record<string, unknown> = {};
  const look = (value: unknown): { readonly value?: unknown; readonly unknown?: unknown } => {
    if (typeof value === "string") {
      const names = findReferences(value);
      if (names.some((name) => fresh.has(name))) return { unknown: true };
      const [name] = names;
      return { value: name !== undefined && value === `\${${name}.id}` ? createId(name) : value };
    }
    if (Array.isArray(value) && value.every((one) => typeof one === "string")) {
      const all = value.map(look);
      const missing = all.map((one) => one.unknown === true);
      return { value: all.map((one) => one.value ?? null), ...(missing.includes(true) ? { unknown: missing } : {}) };
    }
    if (typeof value !== "object" || value === null || Array.isArray(value)) return { value };
    const inner = Object.entries(value).map(([key, one]) => [key, look(one)] as const);
    const missing = inner
      .filter(([, one]) => one.unknown !== undefined)
      .map(([key, one]) => [key, one.unknown] as const);
    return {
      value: Object.fromEntries(inner.filter(([, one]) => "value" in one).map(([key, one]) => [key, one.value])),
      ...(missing.length > 0 ? { unknown: Object.fromEntries(missing) } : {}),
    };
  };
  const entries = Object.entries(values).flatMap(([key, value]) => {
    const seen = look(value);
    if (seen.unknown !== undefined) unknown[key] = SETS.includes(key) || seen.unknown;
    return "value" in seen && unknown[key] !== true ? [[key, seen.value] as const] : [];
  });
  return { values: Object.fromEntries(entries) as Values, unknown };
}

const findReferences = (text: string): string[] =>
  text.includes("${") ? (text.match(/\b(?:openstack_\w+|null_resource|terraform_data)\.[\w-]+/g) ?? []) : [];

const buildExpressions = (values: Values) =>
  Object.fromEntries(
    Object.entries(values).map(([key, value]) => [
      key,
      { references: typeof value === "string" ? findReferences(value).flatMap((name) => [`${name}.id`, name]) : [] },
    ]),
  );
