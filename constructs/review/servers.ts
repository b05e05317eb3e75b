import type { ResolvedClusterConfig } from "../config/cluster";
import { CONTROL_PLANE } from "../config/names";
import { getTriggers, listChangedKeys, type PlannedChange, toMapping, toText } from "./changes";
import type { Plan } from "./plan";
import { type MadeServer, readServerSettings } from "./server-settings";

/** Planned change of a server. */
export type ServerFate = "stays" | "new" | "changed" | "replaced" | "rebuilt" | "resized" | "stopped" | "destroyed";

/** Server in a plan, with its change; its settings are those after the apply. */
export interface PlannedServer extends MadeServer {
  readonly name: string;
  /** Pool of a node, including `control-plane`; undefined for load balancers and other servers. */
  readonly pool: string | undefined;
  readonly fate: ServerFate;
  /** True if it existed after the last apply, even if it has been deleted since. */
  readonly existed: boolean;
  /** True if the cluster file asks for the change: the node was removed, or its number in `replace` changed. */
  readonly asked: boolean;
  /** Reason as text; empty without a change. */
  readonly why: string;
}

/** Attributes that the provider changes in place, with an effect on the running server. */
const IN_PLACE: readonly (readonly [fate: ServerFate, keys: readonly string[], why: string])[] = [
  ["rebuilt", ["image_id", "image_name"], "another image, with which Nova overwrites its disk"],
  ["resized", ["flavor_id", "flavor_name"], "another flavor, for which Nova stops it"],
  ["stopped", ["power_state"], "changed power_state"],
];

/** Changes that delete a server, or its disk. */
export const LOST: readonly ServerFate[] = ["replaced", "rebuilt", "destroyed"];

/** The servers of a plan. */
export function listPlannedServers(
  plan: Plan,
  changes: readonly PlannedChange[],
  { name: cluster }: ResolvedClusterConfig,
): readonly PlannedServer[] {
  const drift = (plan.resource_drift ?? []).filter(({ change }) => change.actions.includes("delete"));
  const gone = new Set(drift.map(({ address }) => address));
  return changes
    .filter(({ type, action }) => type === "openstack_compute_instance_v2" && action !== "forget")
    .map((change) => {
      const { before, after, left } = change;
      const now = Object.keys(after).length > 0 ? after : before;
      const metadata = toMapping(now["metadata"]);
      const name = toText(now["name"]);
      const pool = metadata["cluster"] === cluster ? toText(metadata["pool"]) || undefined : undefined;
      const config = pool === undefined ? undefined : findNodeConfig(changes, pool, name);
      const number = config && describeNewGeneration(config);
      const isGone = gone.has(change.address);
      const [fate, why] = classifyChange(change, number, isGone);
      return {
        ...readServerSettings(now),
        name,
        pool,
        fate,
        existed: Object.keys(before).length > 0 || isGone,
        asked: left || (fate === "replaced" && number !== undefined),
        why,
      };
    });
}

/** Whether a server is a control plane. */
export const isControlPlane = ({ pool }: Pick<PlannedServer, "pool">): boolean => pool === CONTROL_PLANE;

function classifyChange(
  change: PlannedChange,
  number: string | undefined,
  isGone: boolean,
): readonly [fate: ServerFate, why: string] {
  switch (change.action) {
    case "create":
      return ["new", isGone ? "its server no longer exists in OpenStack" : "new in the file"];
    case "replace":
      return ["replaced", number ?? change.why];
    case "destroy":
      return ["destroyed", change.left ? "removed from the file" : "destroyed, although the file has it"];
    case "update": {
      const changed = listChangedKeys(change);
      // `all_metadata` and the like follow from others.
      const own = changed.filter((key) => !key.startsWith("all_"));
      const keys = own.length > 0 ? own : changed;
      const found = IN_PLACE.find(([, of]) => of.some((key) => keys.includes(key)));
      return found === undefined ? ["changed", `changed ${keys.join(", ")}`] : [found[0], found[2]];
    }
    default:
      return ["stays", ""];
  }
}

/** New number of a node in the file's `replace`: it is among the triggers of the machine config. */
function describeNewGeneration(config: PlannedChange): string | undefined {
  const { before, after } = getTriggers(config);
  const key = Object.keys(after).find((key) => key.startsWith("replace_") && after[key] !== before[key]);
  return key === undefined
    ? undefined
    : `replace in the file: ${toText(before[key]) || "none"} -> ${toText(after[key])}`;
}

/** Machine configs, by `<pool>_<index>`. Addresses are a contract: `__tests__/addresses.test.ts`. */
const CONFIG = /^null_resource\.(?:.*_)?configs_([a-z0-9-]+_\d+)_[0-9A-F]{8}$/;

/** The change of a node's machine config, if the plan has it. */
export const findNodeConfig = (changes: readonly PlannedChange[], pool: string, node: string) =>
  changes.find(({ address }) => CONFIG.exec(address)?.[1] === `${pool}_${node.split("-").pop() ?? ""}`);
