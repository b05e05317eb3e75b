import type { Cluster } from "../../runtime/cluster/cluster";
import type { HealthExpectations } from "../../runtime/cluster/health";
import type { Lock } from "../../runtime/cluster/lock";
import type { ClusterNode } from "../../runtime/cluster/nodes";
import type { NodeSpec } from "../../runtime/node/spec";

/** Settings and lock shared by all changes of a rollout. */
export interface Rollout {
  readonly cluster: Cluster;
  readonly lock: Lock;
  /** False to fail before a change that needs a reboot. */
  readonly allowReboots: boolean;
  /** Time limits for a node to become healthy, and for its pods to move. */
  readonly timeoutSeconds: number;
  readonly drainSeconds: number;
}

/** The change of one node. */
export interface NodeChange {
  readonly node: ClusterNode;
  readonly desired: NodeSpec;
  readonly expected: HealthExpectations;
  /** Called right before the node stops: waits until the cluster can do without it, and fails if the lock is lost. */
  readonly requireSafeToStop: () => Promise<void>;
}
