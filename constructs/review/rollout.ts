import { DEFAULT_VERSIONS, upgradeNotes } from "../config/releases";
import { changedKeys, isSet, mappingOf, type PlannedChange, textOf } from "./changes";
import type { Plan, Values } from "./plan";

/** Change as text. */
interface Told {
  readonly what: string;
  readonly why: string;
}

/** Updates of running nodes in an apply. */
export interface PlannedRollout {
  /** Triggers that differ: names of nodes, and `kubernetes`. */
  readonly changed: readonly string[];
  /** Reason why the other nodes are checked as well; empty if they are not. */
  readonly again: string;
  /** Kubernetes version of the cluster in the file, before and after the apply; empty without one. */
  readonly kubernetes: readonly [before: string, after: string];
  /** Texts of the output `rollout` by node; none in your own stack. */
  readonly words: readonly [before: Values, after: Values];
}

/**
 * Address of the rollout, which has a short name in the stack of a single cluster. Addresses are a contract:
 * `__tests__/addresses.test.ts`.
 */
const ROLLOUT = /^null_resource\.(?:rollout|.+_rollout_[0-9A-F]{8})$/;

/** The rollout of the cluster that has these nodes; undefined if the apply does not run it. */
export function rolloutOf(
  { resource_changes = [], output_changes = {} }: Plan,
  changes: readonly PlannedChange[],
  nodes: readonly string[],
): PlannedRollout | undefined {
  const found = changes.find(
    (change) =>
      ROLLOUT.test(change.address) &&
      Object.values(triggersOf(change)).some((triggers) => nodes.some((node) => node in triggers)),
  );
  if (found?.action !== "replace" && found?.action !== "create") return undefined;
  const triggers = triggersOf(found);
  const { before, after } = output_changes["rollout"] ?? {};
  const words = [mappingOf(before), mappingOf(after)] as const;
  const reason = resource_changes.find(({ address }) => address === found.address)?.action_reason;
  const why = found.action === "create" ? "no rollout has checked it yet" : found.why;
  // Older releases had a separate resource for Kubernetes.
  const had = textOf(triggers.before["kubernetes"]) || partsOf(Object.values(words[0])[0]).get("Kubernetes");
  return {
    changed: changedKeys(triggers),
    again: reason === "replace_because_cannot_update" ? "" : why,
    kubernetes: [had ?? "", textOf(triggers.after["kubernetes"])],
    words,
  };
}

/** Update of a running node; `config` is the change of its machine config. Undefined if there is none. */
export function nodeRollout(
  { changed, again, words }: PlannedRollout,
  node: string,
  config: PlannedChange | undefined,
): Told | undefined {
  const isChanged = changed.includes(node);
  const [before, after] = words.map((by) => partsOf(by[node])) as [Parts, Parts];
  const told = isChanged ? [...differences(before, after), ...(config ? unmounted(config) : [])] : [];
  if (told.length > 0) {
    const isUpgrade = told.some((text) => /^(Talos|schematic) /.test(text));
    return { what: isUpgrade ? UPGRADED : CONFIGURED, why: told.join(", ") };
  }
  const inputs = isChanged && config ? changedKeys(triggersOf(config)).filter((key) => !OF_NEW_SERVERS.test(key)) : [];
  if (inputs.length > 0) return { what: CONFIGURED, why: `changed ${inputs.join(", ")}` };
  if (again !== "") return { what: "updated if necessary", why: again };
  return isChanged ? { what: UPGRADED, why: "another version or schematic of Talos" } : undefined;
}

/** Texts for the data volumes that a node no longer mounts; none while the IDs of its volumes are unknown. */
function unmounted(config: PlannedChange): readonly string[] {
  const { before, after, unknown } = triggersOf(config);
  const namesIn = ({ volumes }: Values) => Array.from(textOf(volumes).matchAll(/^\S+/gm), ([name]) => name);
  const gone = isSet(unknown["volumes"]) ? [] : namesIn(before).filter((name) => !namesIn(after).includes(name));
  return gone.map((name) => `unmounts ${name}, which needs a reboot`);
}

/** Update of the complete cluster after its nodes; undefined if there is none. */
export function kubernetesRollout({ again, kubernetes: [before, after] }: PlannedRollout): Told | undefined {
  if (after === "") return undefined;
  if (before !== after) return { what: "Kubernetes upgraded", why: `${before || "as it is"} -> ${after}` };
  return again === "" ? undefined : { what: "Kubernetes upgraded if necessary", why: again };
}

const UPGRADED = "upgraded, with a reboot";
const CONFIGURED = "gets its machine config";

/** Notes about the versions that the rollout brings. */
export function notesOf({ kubernetes: [from, to], words: [before, after] }: PlannedRollout): readonly string[] {
  const { talos, kubernetes } = DEFAULT_VERSIONS;
  const ofTalos = Object.keys(after).flatMap((node) => {
    const wanted = partsOf(after[node]).get("Talos");
    return wanted === undefined ? [] : upgradeNotes("Talos", partsOf(before[node]).get("Talos") ?? talos, wanted);
  });
  return [...new Set([...ofTalos, ...(to === "" ? [] : upgradeNotes("Kubernetes", from || kubernetes, to))])];
}

/** Triggers of a machine config that do not affect running nodes. */
const OF_NEW_SERVERS = /^(kubernetes$|replace_)/;

const triggersOf = ({ before, after, unknown }: PlannedChange) => ({
  before: mappingOf(before["triggers"]),
  after: mappingOf(after["triggers"]),
  unknown: mappingOf(unknown["triggers"]),
});

type Parts = ReadonlyMap<string, string>;

/** Values of a node in the output `rollout`, by their names: `Talos v1.13.9, machine config 0c1f7a52`. */
export const partsOf = (words: unknown): Parts =>
  new Map(
    textOf(words)
      .split(", ")
      .map((part) => {
        const end = part.lastIndexOf(" ");
        return [part.slice(0, end), part.slice(end + 1)];
      }),
  );

/** Kubernetes and new servers have their own steps. */
const ELSEWHERE = ["Kubernetes", "server"];

/** Texts for values that are hashes, which differ between nodes and explain nothing. */
const HASHED: Readonly<Record<string, string>> = { "machine config": "changed patches, labels or similar settings" };

const BOOT = "boot settings";

function differences(before: Parts, after: Parts): readonly string[] {
  const isOther = (what: string) => before.get(what) !== after.get(what);
  const told = [...after]
    .filter(([what, value]) => ![...ELSEWHERE, BOOT].includes(what) && value !== "" && isOther(what))
    .map(([what, value]) => HASHED[what] ?? `${what} ${before.get(what) ?? "as it is"} -> ${value}`);
  // This includes the first and the last setting of this kind. An older release has none in the output, which is not a
  // change of the config.
  return isOther(BOOT) && isOther("machine config") ? [...told, "which needs a reboot"] : told;
}
