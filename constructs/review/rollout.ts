import { DEFAULT_VERSIONS, listUpgradeNotes } from "../config/releases";
import { getTriggers, hasUnknown, listChangedKeys, type PlannedChange, toMapping, toText } from "./changes";
import type { Values } from "./plan";
import type { ReviewedPlan } from "./policy";

/** Change as text. */
export interface ChangeDescription {
  readonly what: string;
  readonly why: string;
}

/** Updates of running nodes in an apply. */
export interface PlannedRollout {
  /** Triggers that differ: names of nodes, and `kubernetes`. */
  readonly changed: readonly string[];
  /** Reason why the other nodes are checked as well; empty if they are not. */
  readonly recheckReason: string;
  /** Kubernetes version of the cluster in the file, before and after the apply; empty without one. */
  readonly kubernetes: readonly [before: string, after: string];
  /** Texts of the output `rollout` by node; none in your own stack. */
  readonly summary: readonly [before: Values, after: Values];
}

/**
 * Address of the rollout, which has a short name in the stack of a single cluster. Addresses are a contract:
 * `__tests__/addresses.test.ts`.
 */
const ROLLOUT = /^null_resource\.(?:rollout|.+_rollout_[0-9A-F]{8})$/;

/** The rollout of the cluster that has these nodes; undefined if the apply does not run it. */
export function findRollout({ plan, changes }: ReviewedPlan, nodes: readonly string[]): PlannedRollout | undefined {
  const found = changes.find(
    (change) =>
      ROLLOUT.test(change.address) &&
      Object.values(getTriggers(change)).some((triggers) => nodes.some((node) => node in triggers)),
  );
  if (found?.action !== "replace" && found?.action !== "create") return undefined;
  const triggers = getTriggers(found);
  const { before, after } = plan.output_changes?.["rollout"] ?? {};
  const summary = [toMapping(before), toMapping(after)] as const;
  const reason = plan.resource_changes?.find(({ address }) => address === found.address)?.action_reason;
  const why = found.action === "create" ? "no rollout has checked it yet" : found.why;
  // Older releases had a separate resource for Kubernetes.
  const previous =
    toText(triggers.before["kubernetes"]) || parseNodeSummary(Object.values(summary[0])[0]).get("Kubernetes");
  return {
    changed: listChangedKeys(triggers),
    recheckReason: reason === "replace_because_cannot_update" ? "" : why,
    kubernetes: [previous ?? "", toText(triggers.after["kubernetes"])],
    summary,
  };
}

/** Update of a running node; `config` is the change of its machine config. Undefined if there is none. */
export function describeNodeRollout(
  { changed, recheckReason, summary }: PlannedRollout,
  node: string,
  config: PlannedChange | undefined,
): ChangeDescription | undefined {
  const isChanged = changed.includes(node);
  const [before, after] = summary.map((by) => parseNodeSummary(by[node])) as [Parts, Parts];
  const details = isChanged ? [...describeDifferences(before, after), ...(config ? describeUnmounts(config) : [])] : [];
  if (details.length > 0) {
    const isUpgrade = details.some((text) => /^(Talos|schematic) /.test(text));
    return { what: isUpgrade ? UPGRADED : CONFIGURED, why: details.join(", ") };
  }
  const inputs =
    isChanged && config ? listChangedKeys(getTriggers(config)).filter((key) => !NEW_SERVER_TRIGGERS.test(key)) : [];
  if (inputs.length > 0) return { what: CONFIGURED, why: `changed ${inputs.join(", ")}` };
  if (recheckReason !== "") return { what: "updated if necessary", why: recheckReason };
  return isChanged ? { what: UPGRADED, why: "another version or schematic of Talos" } : undefined;
}

/** Texts for the data volumes that a node no longer mounts; none while the IDs of its volumes are unknown. */
function describeUnmounts(config: PlannedChange): readonly string[] {
  const { before, after, unknown } = getTriggers(config);
  const listNames = ({ volumes }: Values) => Array.from(toText(volumes).matchAll(/^\S+/gm), ([name]) => name);
  const gone = hasUnknown(unknown["volumes"])
    ? []
    : listNames(before).filter((name) => !listNames(after).includes(name));
  return gone.map((name) => `unmounts ${name}, which needs a reboot`);
}

/** Update of the complete cluster after its nodes; undefined if there is none. */
export function describeKubernetesRollout({
  recheckReason,
  kubernetes: [before, after],
}: PlannedRollout): ChangeDescription | undefined {
  if (after === "") return undefined;
  if (before !== after) return { what: "Kubernetes upgraded", why: `${before || "as it is"} -> ${after}` };
  return recheckReason === "" ? undefined : { what: "Kubernetes upgraded if necessary", why: recheckReason };
}

const UPGRADED = "upgraded, with a reboot";
const CONFIGURED = "gets its machine config";

/** Notes about the versions that the rollout brings. */
export function listRolloutNotes({ kubernetes: [from, to], summary: [before, after] }: PlannedRollout): string[] {
  const { talos, kubernetes } = DEFAULT_VERSIONS;
  const talosNotes = Object.keys(after).flatMap((node) => {
    const desired = parseNodeSummary(after[node]).get("Talos");
    return desired === undefined
      ? []
      : listUpgradeNotes("Talos", parseNodeSummary(before[node]).get("Talos") ?? talos, desired);
  });
  return [...new Set([...talosNotes, ...(to === "" ? [] : listUpgradeNotes("Kubernetes", from || kubernetes, to))])];
}

/** Triggers of a machine config that do not affect running nodes. */
const NEW_SERVER_TRIGGERS = /^(kubernetes$|replace_)/;

type Parts = ReadonlyMap<string, string>;

/** Values of a node in the output `rollout`, by their names: `Talos v1.13.9, machine config 0c1f7a52`. */
export const parseNodeSummary = (summary: unknown): Parts =>
  new Map(
    toText(summary)
      .split(", ")
      .map((part) => {
        const end = part.lastIndexOf(" ");
        return [part.slice(0, end), part.slice(end + 1)];
      }),
  );

/** Kubernetes and new servers have their own steps. */
const REPORTED_SEPARATELY = ["Kubernetes", "server"];

/** Texts for values that are hashes, which differ between nodes and explain nothing. */
const HASHED: Readonly<Record<string, string>> = { "machine config": "changed patches, labels or similar settings" };

const BOOT = "boot settings";

function describeDifferences(before: Parts, after: Parts): readonly string[] {
  const hasChanged = (what: string) => before.get(what) !== after.get(what);
  const details = [...after]
    .filter(([what, value]) => ![...REPORTED_SEPARATELY, BOOT].includes(what) && value !== "" && hasChanged(what))
    .map(([what, value]) => HASHED[what] ?? `${what} ${before.get(what) ?? "as it is"} -> ${value}`);
  // This includes the first and the last setting of this kind. An older release has none in the output, which is not a
  // change of the config.
  return hasChanged(BOOT) && hasChanged("machine config") ? [...details, "which needs a reboot"] : details;
}
