import { type Check, no, OK } from "../result";
import type { KubernetesObject } from "./kubernetes";

/** Fields of a Deployment or DaemonSet that tell how far it has replaced its pods. */
export interface RollingWorkload extends KubernetesObject {
  readonly spec?: {
    readonly replicas?: number;
    readonly selector?: { readonly matchLabels?: Readonly<Record<string, string>> };
  };
  readonly status?: {
    readonly observedGeneration?: number;
    readonly replicas?: number;
    readonly updatedReplicas?: number;
    readonly availableReplicas?: number;
    readonly desiredNumberScheduled?: number;
    readonly updatedNumberScheduled?: number;
    readonly numberAvailable?: number;
  };
}

/** Check that all pods of a Deployment or DaemonSet are the newest ones, and available, but for those of nodes that are `down`. */
export function isRolledOut({ metadata, spec, status = {} }: RollingWorkload, down = 0): Check {
  if ((status.observedGeneration ?? 0) < (metadata.generation ?? 0)) return no("Kubernetes has not seen the change");
  const desired =
    status.desiredNumberScheduled === undefined ? (spec?.replicas ?? 1) : status.desiredNumberScheduled - down;
  const updated = status.updatedNumberScheduled ?? status.updatedReplicas ?? 0;
  const available = status.numberAvailable ?? status.availableReplicas ?? 0;
  if (updated < desired) return no(`${updated} of ${desired} pods are new`);
  // An old pod counts as available, and stays until a new one is.
  if ((status.replicas ?? 0) > updated) return no("a new pod is not ready");
  return available < desired ? no(`${available} of ${desired} pods are ready`) : OK;
}

/** Label selector of a workload's pods. */
export const formatSelector = ({ spec }: RollingWorkload): string =>
  Object.entries(spec?.selector?.matchLabels ?? {})
    .map(([key, value]) => `${key}=${value}`)
    .join(",");
