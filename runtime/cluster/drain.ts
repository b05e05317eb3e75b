import { getLastLine } from "../exec";
import { log } from "../log";
import { checkAll, err, isNo, OK, ok, type Result, type Status, unwrap } from "../result";
import { clock, listOrFail, waitFor } from "../wait";
import type { Cluster } from "./cluster";
import { areReady } from "./health";
import type { Taint } from "./kubernetes";
import { CONTROL_PLANE } from "./node-labels";
import type { ClusterNode } from "./nodes";
import { leaveBalancers, rejoinBalancers } from "./service-balancers";

/** Annotation of a node that an apply has cordoned; nodes cordoned by an administrator stay so. */
export const CORDONED = "talos-openstack/cordoned";

/** Annotation of a drained node that is being shut down, so that a later apply knows why it is down. */
export const LEAVING = "talos-openstack/leaving";

/** Seconds for which a node must stay not Ready to count as broken. */
export const BROKEN_AFTER = 30;

/** Seconds in which a kubelet reports the volumes that it has unmounted: it does so every ten. */
const UNMOUNT_SECONDS = 20;

/** True if FORCE_NODES allows this apply to delete the node's pods. */
export const isForced = ({ name }: ClusterNode): boolean =>
  (process.env["FORCE_NODES"] ?? "").split(/\s+/).includes(name);

/** The lock that a drain checks, since it can take minutes. */
interface LockHolder {
  check: (node: ClusterNode) => Promise<void>;
}

async function cordon({ kubernetes }: Cluster, { name }: ClusterNode): Promise<Status> {
  const node = await kubernetes.getNode(name);
  if (!node.ok) return node;
  if (node.value.spec.unschedulable === true) return OK;
  return await checkAll(
    () => kubernetes.annotate(name, { [CORDONED]: "yes" }),
    () => kubernetes.do(["cordon", name]),
  );
}

/** Uncordons a node, and lets it into the load balancers of Services; it undoes only what an apply has done. */
export async function uncordon({ kubernetes }: Cluster, { name }: ClusterNode): Promise<Status> {
  const node = await kubernetes.getNode(name);
  if (!node.ok) return node;
  const { annotations = {} } = node.value.metadata;
  const unmarked = annotations[LEAVING] === undefined ? OK : await kubernetes.annotate(name, { [LEAVING]: undefined });
  const rejoined = unmarked.ok ? await rejoinBalancers(kubernetes, node.value) : unmarked;
  if (!rejoined.ok || annotations[CORDONED] === undefined) return rejoined;
  return await checkAll(
    () => kubernetes.do(["uncordon", name]),
    () => kubernetes.annotate(name, { [CORDONED]: undefined }),
  );
}

/** One attempt to drain a node. Pods of DaemonSets stay; data in emptyDir volumes is lost. */
async function tryDrain({ kubernetes }: Cluster, node: ClusterNode): Promise<Status> {
  const force = isForced(node) ? ["--force", "--disable-eviction"] : [];
  const args = ["drain", node.name, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=20s", ...force];
  const errorOutput = await kubernetes.runForError(args);
  return errorOutput === undefined ? OK : err(parseDrainFailure(errorOutput));
}

/** Check that Kubernetes has detached the volumes of the pods that have left. Those of DaemonSets stay in use. */
async function areDetached({ kubernetes }: Cluster, { name }: ClusterNode, drainedAt: number): Promise<Status> {
  const node = await kubernetes.getNode(name);
  if (!node.ok) return node;
  const { volumesAttached = [], volumesInUse = [] } = node.value.status;
  const isReported = clock.now() - drainedAt >= UNMOUNT_SECONDS;
  const left = volumesAttached.find((volume) => !isReported || !volumesInUse.includes(volume.name));
  return left === undefined ? OK : err(`the volume ${left.name} is still attached`);
}

/** Reason of a failed `kubectl drain`, parsed from its messages, since it has no structured output. */
function parseDrainFailure(output: string): string {
  // error when evicting pods/"web-0" -n "shop" (will retry after 5s): Cannot evict pod as it would violate the pod's disruption budget.
  const blocked = [...output.matchAll(/evicting pods\/"([^"]*)" -n "([^"]*)".*disruption budget/g)];
  if (blocked.length > 0) {
    const pods = new Set(blocked.map(([, pod = "", namespace = ""]) => `${namespace}/${pod}`));
    return `a disruption budget keeps ${[...pods].sort().join(",")}`;
  }
  // cannot delete Pods that declare no controller (use --force to override): shop/once, shop/twice, continuing command...
  const unmanaged = /declare no controller[^:]*: (\S+\/[^\s,]+(?:, \S+\/[^\s,]+)*)/.exec(output)?.[1];
  return unmanaged === undefined ? getLastLine(output) : `no controller would recreate ${unmanaged}`;
}

/**
 * Cordons and drains a node, and takes it out of the load balancers of Services. If pods remain, uncordons it and fails. It does not
 * wait for the pods of a node that stays not Ready: they serve no traffic, and no kubelet would confirm that they have ended.
 */
export async function drain(
  cluster: Cluster,
  node: ClusterNode,
  timeoutSeconds: number,
  lock?: LockHolder,
): Promise<void> {
  const { name } = node;
  const before = await listOrFail(`the Node ${name}`, () => cluster.kubernetes.getNode(name));
  unwrap(
    await waitFor(60, `${name} to be cordoned`, async () => {
      // The apply that has taken the lock over would not undo this cordon.
      await lock?.check(node);
      return await cordon(cluster, node);
    }),
    (reason) => `${name} cannot be cordoned: ${reason}. Apply again`,
  );
  log.info(`${name} is cordoned, its pods move to other nodes`);
  let [drainedAt, notReadySince] = [Infinity, Infinity];
  const moved = await waitFor(timeoutSeconds, `the pods of ${name} to move to other nodes`, async () => {
    await lock?.check(node);
    // Before each try: kubectl cordons the node too, but without the annotation by which an apply knows to uncordon it.
    const cordoned = await cordon(cluster, node);
    let empty = cordoned.ok && drainedAt === Infinity ? await tryDrain(cluster, node) : cordoned;
    if (empty.ok) {
      drainedAt = Math.min(drainedAt, clock.now());
      empty = isForced(node) ? OK : await areDetached(cluster, node, drainedAt);
    }
    if (empty.ok) return empty;
    const ready = await areReady(cluster, [node]);
    notReadySince = isNo(ready) ? Math.min(notReadySince, clock.now()) : Infinity;
    if (clock.now() - notReadySince < Math.min(BROKEN_AFTER, timeoutSeconds / 2)) return empty;
    log.info(`${name} is not Ready, so its pods are not waited for`);
    return OK;
  });
  // An earlier apply may have left it cordoned for a reason, such as a volume that is not mounted.
  if (!moved.ok && before.spec.unschedulable !== true) {
    await lock?.check(node);
    await waitFor(60, `${name} to take pods again`, () => uncordon(cluster, node));
  }
  unwrap(
    moved,
    (reason) =>
      `${name} is not touched, its pods have not moved after ${timeoutSeconds}s: ${reason}. Resolve that, then apply again; timeouts.drain sets the timeout. To delete these pods: FORCE_NODES=${name} tofu apply`,
  );
  // Not before the drain: with `externalTrafficPolicy: Local`, a pod that a budget keeps is reached through its own node only.
  await leaveBalancers(cluster, name);
}

/** True if the cluster file has another node for pods, whatever state that is in: disruption budgets decide the rest. */
async function hasSecondNode(cluster: Cluster, node: ClusterNode): Promise<Result<boolean>> {
  const { kubernetes, workers, controlPlanes } = cluster;
  if (workers.some(({ name }) => name !== node.name)) return ok(true);
  if (workers.length === 0) return ok(controlPlanes.length > 1);
  const seen = await kubernetes.getNodes(controlPlanes.map(({ name }) => name));
  if (!seen.ok) return seen;
  const isReserved = ({ key, effect }: Taint) => key === CONTROL_PLANE && effect === "NoSchedule";
  return ok([...seen.value.values()].some(({ spec }) => !(spec.taints ?? []).some(isReserved)));
}

/** Drains a node, unless it is the only one for pods. */
export async function movePods(
  cluster: Cluster,
  node: ClusterNode,
  timeoutSeconds: number,
  lock?: LockHolder,
): Promise<void> {
  if (await listOrFail("the nodes for pods", () => hasSecondNode(cluster, node)))
    await drain(cluster, node, timeoutSeconds, lock);
  else log.info(`the pods of ${node.name} stay there: no other node can take them`);
}
