/** Objects of others that the forced apply of a program's objects would change. */
import { Failure, ok } from "../result";
import { listOrFail } from "../wait";
import type { Cluster } from "./cluster";
import type { KubernetesObject } from "./kubernetes";

/** Any object, with its kind. */
export interface TypedObject extends KubernetesObject {
  readonly kind: string;
}

/** Objects of a kind that a CustomResourceDefinition adds; none if the cluster lacks it. */
export const listCustomObjects = <T extends KubernetesObject>(
  { kubernetes }: Cluster,
  what: string,
  resource: string,
): Promise<readonly T[]> =>
  listOrFail(what, async () => {
    const all = await kubernetes.list<T>([resource]);
    return !all.ok && all.reason.includes("the server doesn't have a resource type") ? ok([]) : all;
  });

/**
 * Refuses a first installation that would change an existing object. An identical one is harmless, and is what an apply that was
 * killed, or a deleted namespace, leaves. Definitions of resources are meant to be updated, and cannot be deleted without their objects.
 */
export async function refuseOverwriting({ kubernetes }: Cluster, objects: readonly TypedObject[]): Promise<void> {
  for (const desired of objects.filter(({ kind }) => kind !== "CustomResourceDefinition")) {
    const { name, namespace } = desired.metadata;
    const args = [desired.kind.toLowerCase(), name, ...(namespace === undefined ? [] : ["--namespace", namespace])];
    const present = await listOrFail(`the ${desired.kind} ${name}`, () => kubernetes.find(args));
    if (present === undefined || !conflicts(desired, present)) continue;
    const remedy =
      desired.kind === "Namespace"
        ? `give it the labels ${JSON.stringify(desired.metadata.labels)}`
        : `if nothing needs it, run 'kubectl delete ${args.join(" ")}'`;
    throw new Failure(
      `the cluster already has another ${desired.kind} ${name}, which cloudProvider would overwrite: ${remedy}; then apply again`,
    );
  }
}

/** True if both have a field, with different values. The API server adds defaults, so fields that only one has do not count. */
function conflicts(desired: unknown, present: unknown): boolean {
  if (present === undefined) return false;
  if (typeof desired !== "object" || typeof present !== "object" || desired === null || present === null) {
    return desired !== present;
  }
  if (Array.isArray(desired) && Array.isArray(present) && desired.length !== present.length) return true;
  return Object.entries(desired).some(([key, value]) => conflicts(value, (present as Record<string, unknown>)[key]));
}
