import { DEFAULT_VERSIONS, upgradeNotes } from "../../../constructs/config/releases";
import { partsOf } from "../../../constructs/review/rollout";
import type { Json } from "../tofu/stack";
import type { Check, CheckContext } from "./check";

/** A version of Talos or Kubernetes that the output `rollout` of the last apply has; that of a file without one by default. */
function versionIn(rollout: Json, what: "Talos" | "Kubernetes"): string {
  const nodes = Object.values(Object(rollout) as Readonly<Record<string, unknown>>);
  const [version] = nodes.flatMap((words) => partsOf(words).get(what) ?? []);
  return version ?? DEFAULT_VERSIONS[what === "Talos" ? "talos" : "kubernetes"];
}

/** The output `rollout` of the last apply; undefined for a cluster without servers. */
function lastRollout(state: CheckContext["state"]): Json | undefined {
  if (state === undefined || "reason" in state) return undefined;
  const runs = state.resources.some(({ type, mode }) => type === "openstack_compute_instance_v2" && mode === "managed");
  return runs ? (state.outputs?.["rollout"]?.value ?? {}) : undefined;
}

/** True if the next apply gives running nodes another version of Talos. */
export function upgradesTalos({ state, config: { talos } }: Pick<CheckContext, "state" | "config">): boolean {
  const rollout = lastRollout(state);
  return rollout !== undefined && talos.upgradeTo !== undefined && talos.upgradeTo !== versionIn(rollout, "Talos");
}

function notesFor({ state, config: { talos, kubernetes } }: Pick<CheckContext, "state" | "config">): readonly string[] {
  const rollout = lastRollout(state);
  if (rollout === undefined) return [];
  const notes = (what: "Talos" | "Kubernetes", { upgradeTo }: { readonly upgradeTo: string | undefined }) =>
    upgradeTo === undefined ? [] : upgradeNotes(what, versionIn(rollout, what), upgradeTo);
  return [...notes("Talos", talos), ...notes("Kubernetes", kubernetes)];
}

/** Lists what an upgrade to another minor version changes, before the apply. */
export const upgradeCheck: Check = {
  name: "upgrade",
  needed: (context) => notesFor(context).length > 0,
  ask: (context) => Promise.resolve(notesFor(context).join("; ")),
};
