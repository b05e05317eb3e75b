/** Objects of others that the forced apply of a program's objects would change. */
import { Failure, known } from "../result";
import { listed } from "../wait";
import type { Cluster } from "./cluster";
import type { KubernetesObject } from "./kubernetes";

/** Any object, with its kind. */
export interface TypedObject extends KubernetesObject {
  readonly kind: string;
}

/** Objects of a kind that a CustomResourceDefinition adds; none if the cluster lacks it. */
export const customObjects = <T extends KubernetesObject>(
  { kubernetes }: Cluster,
  what: string,
  resource: string,
): Promise<readonly T[]> =>
  listed(what, async () => {
    const all = await kubernetes.list<T>([resource]);
    return !all.known && all.reason.includes("the server doesn't have a resource type") ? known([]) : all;
  });

/**
 * Refuses a first installation that would change an existing object. An identical one is harmless, and is what an apply that was
 * killed, or a deleted namespace, leaves. Definitions of resources are meant to be updated, and cannot be deleted without their objects.
 */
export async function refuseOverwriting({ kubernetes }: Cluster, objects: readonly TypedObject[]): Promise<void> {
  for (const wanted of objects.filter(({ kind }) => kind !== "CustomResourceDefinition")) {
    const { name, namespace } = wanted.metadata;
    const args = [wanted.kind.toLowerCase(), name, ...(namespace === undefined ? [] : ["--namespace", namespace])];
    const present = await listed(`the ${wanted.kind} ${name}`, () => kubernetes.find(args));
    if (present === undefined || !conflicts(wanted, present)) continue;
    const remedy =
      wanted.kind === "Namespace"
        ? `give it the labels ${JSON.stringify(wanted.metadata.labels)}`
        : `if nothing needs it, run 'kubectl delete ${args.join(" ")}'`;
    throw new Failure(
      `the cluster already has another ${wanted.kind} ${name}, which cloudProvider would overwrite: ${remedy}; then apply again`,
    );
  }
}

/** True if both have a field, with different values. The API server adds defaults, so fields that only one has do not count. */
function conflicts(wanted: unknown, present: unknown): boolean {
  if (present === undefined) return false;
  if (typeof wanted !== "object" || typeof present !== "object" || wanted === null || present === null) {
    return wanted !== present;
  }
  if (Array.isArray(wanted) && Array.isArray(present) && wanted.length !== present.length) return true;
  return Object.entries(wanted).some(([key, value]) => conflicts(value, (present as Record<string, unknown>)[key]));
}
