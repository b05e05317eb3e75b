import type { Cluster } from "../../runtime/cluster/cluster";
import type { HealthExpectations } from "../../runtime/cluster/health";
import type { Lock } from "../../runtime/cluster/lock";
import type { ClusterNode } from "../../runtime/cluster/nodes";
import type { NodeSpec } from "../../runtime/node/spec";
import { type Result, unwrap } from "../../runtime/result";
import { waitFor } from "../../runtime/wait";

/** What the cluster file allows a change of a running node. */
export interface RolloutSettings {
  /** False to fail before a change that needs a reboot. */
  readonly allowReboots: boolean;
  /** Time limits for a node to become healthy, and for its pods to move. */
  readonly timeoutSeconds: number;
  readonly drainSeconds: number;
}

/** Settings and lock shared by all changes of a rollout. */
export interface Rollout extends RolloutSettings {
  readonly cluster: Cluster;
  readonly lock: Lock;
}

/** The change of one node. */
export interface NodeChange {
  readonly node: ClusterNode;
  readonly desired: NodeSpec;
  readonly expected: HealthExpectations;
  /** Called right before the node stops: waits until the cluster can do without it, and fails if the lock is lost. */
  readonly requireSafeToStop: () => Promise<void>;
}

/** What messages say of a node whose release cannot be read. */
export const NO_VERSION = "does not report its version of Talos";

/** Waits for an answer of a node's Talos API, and fails without one. */
export async function queryTalos<T>(
  { timeoutSeconds }: Rollout,
  { name }: ClusterNode,
  query: () => Promise<Result<T>>,
  problem = "does not answer",
): Promise<T> {
  const answer = await waitFor(timeoutSeconds, `the Talos API of ${name}`, query);
  return unwrap(answer, (reason) => `${name} ${problem}: ${reason}. Apply again`);
}
