import { all, orFail, unknown, type Yes, YES } from "../answer";
import { say } from "../operator";
import { lastLine } from "../program";
import { waitFor } from "../wait";
import type { Cluster } from "./cluster";
import { conditionOf, type KubernetesNode, reportsReady } from "./kubernetes";
import { type ClusterNode, isControlPlane } from "./nodes";
import { leaveBalancers, rejoinBalancers } from "./service-balancers";

/** Annotation of a node that an apply has cordoned; nodes cordoned by an administrator stay so. */
const CORDONED = "talos-openstack/cordoned";

/** True if FORCE_NODES allows this apply to delete the node's pods. */
export const isForced = ({ name }: ClusterNode): boolean =>
  (process.env["FORCE_NODES"] ?? "").split(/\s+/).includes(name);

async function cordon({ kubernetes }: Cluster, { name }: ClusterNode): Promise<Yes> {
  const node = await kubernetes.node(name);
  if (!node.known) return node;
  if (node.value.spec.unschedulable === true) return YES;
  return await all(
    () => kubernetes.annotate(name, CORDONED, "yes"),
    () => kubernetes.do(["cordon", name]),
  );
}

/** Uncordons a node, and lets it into the load balancers of Services; it undoes only what an apply has done. */
export async function uncordon({ kubernetes }: Cluster, { name }: ClusterNode): Promise<Yes> {
  const node = await kubernetes.node(name);
  if (!node.known) return node;
  const rejoined = await rejoinBalancers(kubernetes, node.value);
  if (!rejoined.known || node.value.metadata.annotations?.[CORDONED] === undefined) return rejoined;
  return await all(
    () => kubernetes.do(["uncordon", name]),
    () => kubernetes.annotate(name, CORDONED, undefined),
  );
}

/** True if another node is Ready, schedulable and has no taint that keeps pods away. */
async function othersTakePods({ kubernetes }: Cluster, { name }: ClusterNode): Promise<boolean> {
  const nodes = await kubernetes.list<KubernetesNode>(["nodes"]);
  return (
    nodes.known &&
    nodes.value.some(
      (other) =>
        other.metadata.name !== name &&
        other.spec.unschedulable !== true &&
        (other.spec.taints ?? []).every(({ effect }) => effect === "PreferNoSchedule") &&
        reportsReady(other),
    )
  );
}

/** One attempt to drain a node. Pods of DaemonSets stay; data in emptyDir volumes is lost. */
async function drained({ kubernetes }: Cluster, node: ClusterNode): Promise<Yes> {
  const force = isForced(node) ? ["--force", "--disable-eviction"] : [];
  const args = ["drain", node.name, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=20s", ...force];
  const answer = await kubernetes.refusal(args);
  if (answer === undefined) return YES;
  const seen = await kubernetes.node(node.name);
  const isSilent = seen.known && conditionOf(seen.value.status, "Ready")?.status === "Unknown";
  return unknown(
    isSilent ? `${node.name} does not answer, and its kubelet must confirm that pods have ended` : whatStays(answer),
  );
}

/** Reason of a failed `kubectl drain`, parsed from its messages, since it has no structured output. */
function whatStays(output: string): string {
  // error when evicting pods/"web-0" -n "shop" (will retry after 5s): Cannot evict pod as it would violate the pod's disruption budget.
  const kept = [...output.matchAll(/evicting pods\/"([^"]*)" -n "([^"]*)".*disruption budget/g)];
  if (kept.length > 0) {
    const pods = new Set(kept.map(([, pod = "", namespace = ""]) => `${namespace}/${pod}`));
    return `a disruption budget keeps ${[...pods].sort().join(",")}`;
  }
  // cannot delete Pods that declare no controller (use --force to override): shop/once, shop/twice, continuing command...
  const alone = /declare no controller[^:]*: (\S+\/[^\s,]+(?:, \S+\/[^\s,]+)*)/.exec(output)?.[1];
  return alone === undefined ? lastLine(output) : `no controller would recreate ${alone}`;
}

/** Cordons and drains a node, and takes it out of the load balancers of Services. If pods remain, uncordons it and fails. */
export async function drain(cluster: Cluster, node: ClusterNode, seconds: number): Promise<void> {
  const { name } = node;
  orFail(
    await waitFor(60, `${name} to be cordoned`, () => cordon(cluster, node)),
    (reason) => `${name} cannot be cordoned: ${reason}. Apply again`,
  );
  say(`${name} is cordoned, its pods move to other nodes`);
  const moved = await waitFor(seconds, `the pods of ${name} to move to other nodes`, () => drained(cluster, node));
  if (!moved.known) await uncordon(cluster, node);
  orFail(
    moved,
    (reason) =>
      `${name} is not touched, its pods have not moved after ${seconds}s: ${reason}. Resolve that, then apply again; timeouts.drain is the bound. To delete these pods: FORCE_NODES=${name} tofu apply`,
  );
  // Not before the drain: with `externalTrafficPolicy: Local`, a pod that a budget keeps is reached through its own node only.
  await leaveBalancers(cluster.kubernetes, name);
}

/** Drains a node, unless no other node could take its pods. */
export async function movePods(cluster: Cluster, node: ClusterNode, seconds: number): Promise<void> {
  const isAlone = isControlPlane(node) && cluster.controlPlanes.length === 1;
  if (!isAlone && (await othersTakePods(cluster, node))) await drain(cluster, node, seconds);
  else say(`the pods of ${node.name} stay there: no other node can take them`);
}
