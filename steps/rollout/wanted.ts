import type { Cluster } from "../cluster/cluster";
import type { Expected } from "../cluster/health";
import type { Lock } from "../cluster/lock";
import type { ClusterNode } from "../cluster/nodes";
import type { MachineConfigInput } from "../machine-config";
import type { WantedRelease } from "./release";

/** Settings of the cluster file for a running node. */
export interface WantedNode extends MachineConfigInput, WantedRelease {
  /** Setting of the metadata service; empty if the file has none. */
  readonly metadataService: string;
  /** True if the file sets no version of Kubernetes, so that a new node takes the cluster's older one. */
  readonly followsCluster: boolean;
  /** Version of Cilium without "v"; empty if the file sets none, undefined for configs without Cilium. */
  readonly ciliumVersion?: string;
}

/** Settings and lock shared by all changes of a rollout. */
export interface Rollout {
  readonly cluster: Cluster;
  readonly lock: Lock;
  /** False to fail before a change that needs a reboot. */
  readonly allowReboots: boolean;
  /** Time limits for a node to become healthy, and for its pods to move. */
  readonly seconds: number;
  readonly drainSeconds: number;
}

/** The change of one node. */
export interface NodeChange {
  readonly node: ClusterNode;
  readonly wanted: WantedNode;
  readonly expected: Expected;
  /** Called right before the node stops: waits until the cluster can do without it, and fails if the lock is lost. */
  readonly needConsent: () => Promise<void>;
}
