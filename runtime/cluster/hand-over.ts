import { type Answer, known } from "../result";
import type { Cluster } from "./cluster";
import { isOfTalos, type ManagedObject, reassigned } from "./field-managers";

/** Annotation with which Talos marks the objects that it applies. */
export const OWNER = "config.k8s.io/owning-inventory";

/**
 * Leaves an object to other tools: its fields are then recorded as set by kubectl instead of Talos. Flux takes such fields over, and
 * removes those that its own manifest lacks; from an unknown manager, or from none, it would leave them forever.
 *
 * https://github.com/fluxcd/kustomize-controller/blob/main/internal/controller/kustomization_controller.go
 *
 * @returns whether the object exists
 */
export async function handOver(
  { kubernetes }: Cluster,
  kind: string,
  name: string,
  namespace: string,
): Promise<Answer<boolean>> {
  const where = [kind, name, "--namespace", namespace];
  const found = await kubernetes.find<ManagedObject>([...where, "--show-managed-fields"]);
  if (!found.known) return found;
  if (found.value === undefined) return known(false);
  const { resourceVersion, annotations = {}, managedFields = [] } = found.value.metadata;
  const changes = [
    ...(managedFields.some(isOfTalos)
      ? [{ op: "replace", path: "/metadata/managedFields", value: reassigned(managedFields, { manager: "kubectl" }) }]
      : []),
    ...(OWNER in annotations ? [{ op: "remove", path: `/metadata/annotations/${OWNER.replace("/", "~1")}` }] : []),
  ];
  if (changes.length === 0) return known(true);
  // Another client may change the object in between.
  const patch = JSON.stringify([{ op: "test", path: "/metadata/resourceVersion", value: resourceVersion }, ...changes]);
  const patched = await kubernetes.do(["patch", ...where, "--type", "json", "--patch", patch]);
  return patched.known ? known(true) : patched;
}
