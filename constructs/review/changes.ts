import { isMapping } from "../../runtime/common/json";
import type { Plan, ResourceChange, Values } from "./plan";

/** Planned action for a resource; `forget` removes it from the state, but not from the cloud. */
export type Action = "none" | "create" | "update" | "replace" | "destroy" | "forget";

/** Planned change of one resource. */
export interface PlannedChange {
  /** Address in the state. */
  readonly address: string;
  readonly type: string;
  readonly action: Action;
  /** Empty for a new resource. */
  readonly before: Values;
  /** Empty for a destroyed resource; without values that only the apply will know. */
  readonly after: Values;
  /** Attributes that only the apply will know, each with a value that is not false. */
  readonly unknown: Values;
  /** True if OpenTofu removes it because its block, or its instance of the block, is no longer in the configuration. */
  readonly left: boolean;
  /** True if a destroyed or replaced resource stays in the cloud, and is only removed from the state. */
  readonly isKept: boolean;
  /** Reason for a replacement, as text; empty without one. */
  readonly why: string;
}

/** Resources of a plan, without the remains of an earlier replacement, which was approved then. */
export const listPlannedChanges = ({ resource_changes = [] }: Plan): readonly PlannedChange[] =>
  resource_changes.filter(({ mode, deposed }) => mode === "managed" && deposed === undefined).map(toPlannedChange);

/** Attributes whose values differ, including those that only the apply will know. */
export const listChangedKeys = ({ before, after, unknown }: Pick<PlannedChange, "before" | "after" | "unknown">) =>
  [...new Set([...Object.keys(before), ...Object.keys(after), ...Object.keys(unknown)])]
    .filter((key) => hasUnknown(unknown[key]) || JSON.stringify(before[key]) !== JSON.stringify(after[key]))
    .sort();

/** True for an attribute that OpenTofu does not know yet, at least in part. */
export const hasUnknown = (unknown: unknown): boolean =>
  unknown === true || (typeof unknown === "object" && unknown !== null && Object.values(unknown).some(hasUnknown));

/** Value if it is a text, otherwise empty. */
export const toText = (value: unknown): string => (typeof value === "string" ? value : "");

/** Value if it is a mapping, otherwise empty. */
export const toMapping = (value: unknown): Values => (isMapping(value) ? value : {});

/** Text of an attribute after the apply, or else before it. */
export const getText = ({ before, after }: PlannedChange, key: string): string =>
  toText(after[key]) || toText(before[key]);

/** Triggers of a `null_resource`. */
export const getTriggers = ({ before, after, unknown }: PlannedChange) => ({
  before: toMapping(before["triggers"]),
  after: toMapping(after["triggers"]),
  unknown: toMapping(unknown["triggers"]),
});

/** Addresses that an attribute refers to. They identify new resources, which have no ID yet. */
export function listReferences({ configuration }: Plan, change: PlannedChange, attribute: string): readonly string[] {
  const block = configuration?.root_module?.resources?.find(({ address }) => address === change.address);
  return block?.expressions?.[attribute]?.references ?? [];
}

function toPlannedChange(resource: ResourceChange): PlannedChange {
  const { address, type, change, action_reason: reason = "" } = resource;
  return {
    address,
    type,
    action: toAction(change.actions),
    before: toMapping(change.before),
    after: toMapping(change.after),
    unknown: toMapping(change.after_unknown),
    left: reason.startsWith("delete_because_"),
    isKept: change.actions.includes("forget"),
    why: describeReplacement(resource),
  };
}

/** The replacement of a data volume with `keep` is `["forget", "create"]`. */
function toAction(actions: readonly string[]): Action {
  if (actions.length > 1) return "replace";
  const [action = ""] = actions;
  const known: Readonly<Record<string, Action>> = { delete: "destroy", read: "none", "no-op": "none" };
  return known[action] ?? (action as Action);
}

function describeReplacement({ change, action_reason: reason = "" }: ResourceChange): string {
  const paths = (change.replace_paths ?? []).map((path) => path.join("."));
  const reasons: Readonly<Record<string, string>> = {
    replace_because_tainted: "an earlier apply did not finish it",
    replace_by_request: "requested with -replace",
    replace_by_triggers: "a resource that it depends on is replaced",
    replace_because_cannot_update: `${paths.join(", ")} cannot change in place`,
  };
  return reasons[reason] ?? "";
}
