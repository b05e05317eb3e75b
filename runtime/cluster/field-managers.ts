import { isMapping } from "../common/json";
import type { KubernetesObject } from "./kubernetes";

/** Entry of `metadata.managedFields`: who has set which fields. */
interface FieldManager {
  readonly manager?: string;
  readonly operation?: string;
  readonly apiVersion?: string;
  readonly subresource?: string;
  readonly fieldsV1?: unknown;
}

/** An object as `--show-managed-fields` prints it. */
export interface ManagedObject extends KubernetesObject {
  readonly metadata: KubernetesObject["metadata"] & { readonly managedFields?: readonly FieldManager[] };
}

/** Names of Talos as a field manager; before 1.13, an upgrade of Kubernetes used that of the program, such as talosctl-linux-amd64. */
export const isTalos = (manager: string): boolean => /^talos(ctl.*)?$/.test(manager);

/** Whether an entry has fields that Talos has set from a manifest. */
export const isManagedByTalos = ({ manager = "", subresource }: FieldManager): boolean =>
  isTalos(manager) && subresource === undefined;

/** Changes the entries of Talos. There must be only one for each manager, operation and version, so those that become equal are joined. */
export function reassignManagers(entries: readonly FieldManager[], change: FieldManager): readonly FieldManager[] {
  const getKey = ({ manager, operation, apiVersion, subresource }: FieldManager) =>
    // For an apply, Kubernetes does not tell versions apart.
    [manager, operation, operation === "Apply" ? "" : apiVersion, subresource].join(" ");
  const kept = new Map(entries.filter((entry) => !isManagedByTalos(entry)).map((entry) => [getKey(entry), entry]));
  for (const entry of entries.filter(isManagedByTalos).map((one) => ({ ...one, ...change }))) {
    const same = kept.get(getKey(entry));
    kept.set(
      getKey(entry),
      same === undefined ? entry : { ...same, fieldsV1: mergeFields(same.fieldsV1, entry.fieldsV1) },
    );
  }
  return [...kept.values()];
}

/** Joins two sets of fields. A member of a set is `{}`, or has the key "." if it has children there, too. */
function mergeFields(a: unknown, b: unknown): unknown {
  if (!isMapping(a) || !isMapping(b)) return a ?? b;
  const keys = [...new Set([...Object.keys(a), ...Object.keys(b)])];
  const isMember = keys.length > 0 && [a, b].some((set) => Object.keys(set).length === 0);
  return {
    ...(isMember ? { ".": {} } : {}),
    ...Object.fromEntries(keys.map((key) => [key, mergeFields(a[key], b[key])])),
  };
}
