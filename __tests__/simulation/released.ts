/** What the simulation needs to run the steps of commits without `runtime/`, such as c3bdb107. */

/** Their files and functions, by the names of `ENTRIES`. */
export const RELEASED_ENTRIES: Readonly<Record<string, readonly [file: string, name: string]>> = {
  leave: ["steps/leave", "leave"],
  bootstrap: ["steps/bootstrap", "bootstrap"],
  "nodes-ready": ["steps/nodes-ready", "nodesReady"],
  rollout: ["steps/rollout/rollout", "rollOut"],
  rotate: ["steps/rotate", "rotateAuthorities"],
  "note-destroying": ["steps/destroying", "noteDestroying"],
  "made-by-kubernetes": ["steps/made-by-kubernetes", "removeMadeByKubernetes"],
};

export const RELEASED_IMPORTS = `import { guarded as supervise } from "./steps/guard";
  import { programs } from "./steps/program";
  import { removeWork } from "./steps/files";`;

/** Their names for today's keys. */
const KEYS: Readonly<Record<string, string>> = {
  timeoutSeconds: "seconds",
  clusterMarker: "whole",
  isReplaced: "returns",
  maxOthersDown: "besides",
  ownAddresses: "ownAddress",
};

/** Keys of lists that they take as tables. */
const TABLES =
  /^(nodes|zones|sans|endpointAddresses|ownAddresses|interfaces|images|registryCredentials|.*(Patches|Manifests))$/;

/** A step's input in their form. */
export function toReleasedInput(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toReleasedInput);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, item]: [string, unknown]) => {
    const isTable = Array.isArray(item) && (TABLES.test(key) || (key === "volumes" && "contract" in value));
    const toRow = (row: unknown) => (typeof row === "string" ? row : Object.values(row as object).join(" "));
    return [KEYS[key] ?? key, isTable ? item.map(toRow).join("\n") : toReleasedInput(item)] as const;
  });
  // The step that removes a node had the number of nodes in place of their list.
  const count = "nodes" in value && Array.isArray(value.nodes) ? { wanted: value.nodes.length } : {};
  return { ...("contract" in value ? { etcdVolume: "" } : {}), ...count, ...Object.fromEntries(entries) };
}
