import { hasBooted } from "../../runtime/cluster/boot";
import { Cluster, type ClusterInput } from "../../runtime/cluster/cluster";
import { CORDONED, isForced } from "../../runtime/cluster/drain";
import {
  type HealthExpectations,
  isHealthy,
  isReady,
  isUp,
  runsApiServer,
  watchHeartbeats,
} from "../../runtime/cluster/health";
import type { KubernetesNode } from "../../runtime/cluster/kubernetes";
import { listChangedNodes } from "../../runtime/cluster/lease";
import { Lock } from "../../runtime/cluster/lock";
import { type ClusterNode, isControlPlane } from "../../runtime/cluster/nodes";
import { log } from "../../runtime/log";
import type { NodeSpec } from "../../runtime/node/spec";
import { Failure, getMessage, isNo, ok, type Result, unwrap } from "../../runtime/result";
import { waitFor } from "../../runtime/wait";
import { requireAddons } from "./addons";
import { diffNode } from "./compare";
import type { Rollout, RolloutSettings } from "./context";
import { checkKubernetes, upgradeKubernetes } from "./kubernetes";
import { recordInitialManifests, requireManifestRecord, syncManifests } from "./manifests";
import { APPLIED, changeNode, CHANGING, checkUnchanged, repairControlPlane } from "./node";
import { Pool } from "./pool";

/** Settings of one node, without those of its role. */
type NodeOverrides = Partial<NodeSpec> &
  Pick<NodeSpec, "node" | "machineType"> &
  Pick<NodeTask, "mark"> & {
    /** Indexes of its patches in the input's list. */
    readonly patches?: readonly number[];
  };

export interface RolloutInput extends ClusterInput, RolloutSettings {
  /** Settings shared by the nodes of a role. */
  readonly roles: Readonly<Partial<Record<NodeSpec["machineType"], Partial<NodeSpec>>>>;
  /** Patches of all nodes, each only once. */
  readonly patches?: readonly string[];
  readonly changes: readonly NodeOverrides[];
  /** Number of nodes of a pool that may be changed or unhealthy at once, by pool; 1 by default. */
  readonly maxUnavailable: Readonly<Record<string, number>>;
  /** Version of Kubernetes to upgrade to; empty to keep the current one. */
  readonly kubernetes: string;
  /** Options of `talosctl upgrade-k8s` for images from other registries. */
  readonly kubernetesImages: readonly string[];
}

/** Annotation beside the mark: the ID that Talos creates at its first boot. A node with another one is back at its first config. */
const MACHINE_ID = "talos-openstack/machine-id";

/** Annotation by which Talos reports the schematic of its image. */
const SCHEMATIC = "extensions.talos.dev/schematic";

/** Seconds to wait for the Kubernetes API before it counts as down: a running one answers soon. */
const API_TIMEOUT = 120;

/** Number of nodes compared in parallel. */
const CONCURRENCY = 8;

interface NodeTask {
  readonly node: ClusterNode;
  readonly desired: NodeSpec;
  /** Value of the node's annotation after a successful change; empty if the node is always compared. */
  readonly mark: string;
}

/**
 * Applies the cluster file to running nodes. Compares all nodes first, and fails before any change if one of them cannot get its
 * settings. Then changes control planes one at a time, workers pool by pool, then Kubernetes, and
 * manifests last. In the end, the pod network and the add-ons must run, and no node may have lost the API.
 */
export async function rollOut(input: RolloutInput): Promise<void> {
  const { timeoutSeconds, maxUnavailable, kubernetes } = input;
  const cluster = await Cluster.open(input);
  const rollout: Rollout = { ...input, cluster, lock: new Lock(cluster, timeoutSeconds) };
  const all = buildTasks(input, cluster);
  const found = await findNodes(rollout, all);
  const { unfinished, objects } = found;
  const due = selectDueNodes(all, found);
  const rebooting = new Set<NodeTask>();
  const differing = new Set<NodeTask>();
  await runConcurrently(due, CONCURRENCY, async (task) => {
    const diff = await diffNode(rollout, task.node, task.desired);
    if (diff.installer !== undefined || diff.config?.reboots === true) rebooting.add(task);
    if (Object.keys(diff).length > 0) differing.add(task);
  });
  const changes = due.filter((task) => differing.has(task) || unfinished.has(task.node.name));
  if (kubernetes !== "" && changes.length > 0) {
    await checkKubernetes(rollout, kubernetes, all.find(({ node }) => isControlPlane(node))?.desired.version);
  }
  await recordInitialManifests(rollout);
  await requireManifestRecord(cluster);
  const urgencies = new Map<NodeTask, number>();
  for (const task of changes) urgencies.set(task, await computeUrgency(cluster, task.node, found));
  const getUrgency = (task: NodeTask) => urgencies.get(task) ?? 0;
  const order = [...changes].sort((a, b) => getUrgency(b) - getUrgency(a));
  const changed: (readonly [ClusterNode, HealthExpectations])[] = [];
  for (const tasks of groupByPool(order)) {
    const name = tasks[0]?.node.pool ?? "";
    const pool = new Pool(cluster, name, maxUnavailable[name] ?? 1);
    // A node that was unhealthy says little about what the change does to a healthy one.
    const canaries = tasks.filter((task) => getUrgency(task) > 0).length + pool.maxUnavailable;
    await runConcurrently(tasks, pool.maxUnavailable, async (task) => {
      const { node, desired } = task;
      log.info(`${node.name} is changed now (node ${order.indexOf(task) + 1} of ${order.length})`);
      const placement = { pool, isCanary: tasks.indexOf(task) < canaries, reboots: rebooting.has(task) };
      changed.push([node, await changeNode(rollout, node, desired, placement)]);
      await annotateApplied(cluster, task, objects);
      log.info(`${node.name} has what the cluster file says`);
    });
  }
  // After the changes, which may be what these nodes need to be healthy.
  const unchanged = due.filter((task) => !changes.includes(task));
  await runConcurrently(unchanged, CONCURRENCY, async (task) => {
    await checkUnchanged(rollout, task.node, task.desired);
    await annotateApplied(cluster, task, objects);
  });
  await runConcurrently(changed, CONCURRENCY, ([node, expected]) => requireStillHealthy(rollout, node, expected));
  if (kubernetes !== "") await upgradeKubernetes(rollout, kubernetes, input.kubernetesImages);
  const manifests = await syncManifests(rollout);
  // Any of these changes may have cut off any node. One that was down before, and needed no change, is not this rollout's concern.
  const dueNames = new Set(due.map(({ node }) => node.name));
  const watched = cluster.nodes.filter(
    ({ name }) => dueNames.has(name) || isReady(objects.get(name), cluster.podNetwork),
  );
  // Begins here, so that the heartbeats arrive during the wait for the add-ons.
  const areStillReady = await watchHeartbeats(cluster, watched);
  if (cluster.podNetwork) await requireAddons(rollout, manifests);
  unwrap(
    await waitFor(timeoutSeconds, "a heartbeat of every node", areStillReady),
    (reason) =>
      `not every node is still Ready after ${timeoutSeconds}s: ${reason}. See 'kubectl describe node'. Repair that, or revert the change, then apply again`,
  );
}

const buildTasks = ({ roles, patches = [], changes }: RolloutInput, { nodes }: Cluster): readonly NodeTask[] =>
  changes.flatMap(({ mark, patches: indexes, ...own }) => {
    const node = nodes.find(({ name }) => name === own.node);
    if (node === undefined) return [];
    const nodePatches = indexes === undefined ? {} : { nodePatches: indexes.flatMap((index) => patches[index] ?? []) };
    // The parts add up to a complete `NodeSpec`: see `Rollout` in constructs/talos/lifecycle.
    return [{ node, mark, desired: { ...roles[own.machineType], ...nodePatches, ...own } as NodeSpec }];
  });

/** What Kubernetes knows of the nodes when a rollout begins. */
interface ObservedNodes {
  readonly objects: ReadonlyMap<string, KubernetesNode>;
  /** Nodes whose change an earlier apply has not finished. */
  readonly unfinished: ReadonlySet<string>;
  /** What the health of those in the Lease is measured against. */
  readonly expected: ReadonlyMap<string, HealthExpectations>;
}

async function readNodes(cluster: Cluster): Promise<Result<ObservedNodes>> {
  const changed = await listChangedNodes(cluster);
  if (!changed.ok) return changed;
  const objects = await cluster.kubernetes.getNodes(cluster.nodes.map(({ name }) => name));
  if (!objects.ok) return objects;
  // The Lease may have been deleted, or another step may have found the node healthy.
  const begun = [...objects.value].filter(
    ([, { metadata }]) =>
      metadata.annotations?.[CORDONED] !== undefined || metadata.annotations?.[APPLIED] === CHANGING,
  );
  const unfinished = new Set([...changed.value.map(({ node }) => node), ...begun.map(([name]) => name)]);
  return ok({
    objects: objects.value,
    unfinished,
    expected: new Map(changed.value.map((entry) => [entry.node, entry])),
  });
}

/** Unhealthy nodes come first, since they block the others; then those whose boot waits, and those that an earlier apply has begun. */
const URGENCY = { unhealthy: 3, booting: 2, begun: 1, none: 0 } as const;

async function computeUrgency(
  cluster: Cluster,
  node: ClusterNode,
  { objects, expected, unfinished }: ObservedNodes,
): Promise<number> {
  if (!isReady(objects.get(node.name), cluster.podNetwork)) return URGENCY.unhealthy;
  // A node can be Ready without its API server, its pod network, its volumes or the end of its boot.
  if (expected.has(node.name)) {
    if (isNo(await isHealthy(cluster, node, expected.get(node.name)))) return URGENCY.unhealthy;
    if (isNo(await hasBooted(cluster, node))) return URGENCY.booting;
  } else if (isControlPlane(node) && isNo(await isUp(cluster, node))) return URGENCY.unhealthy;
  return unfinished.has(node.name) ? URGENCY.begun : URGENCY.none;
}

/** Waits for Kubernetes. If it is down, the only control plane, or those of FORCE_NODES, get their configs first: that may repair it. */
async function findNodes(rollout: Rollout, all: readonly NodeTask[]): Promise<ObservedNodes> {
  const { cluster, timeoutSeconds } = rollout;
  const { controlPlanes } = cluster;
  const wait = (limit: number) => waitFor(limit, "the Kubernetes API", () => readNodes(cluster));
  let found = await wait(Math.min(timeoutSeconds, API_TIMEOUT));
  if (found.ok) return found.value;
  const repaired: string[] = [];
  for (const { node, desired } of all.filter((task) => isControlPlane(task.node))) {
    // An unreachable API may only mean a network problem.
    if (!isForced(node) && !(controlPlanes.length === 1 && isNo(await runsApiServer(cluster, node)))) continue;
    await recordInitialManifests(rollout);
    await repairControlPlane(rollout, node, desired);
    repaired.push(node.name);
    found = await wait(timeoutSeconds);
    if (found.ok) return { ...found.value, unfinished: new Set([...found.value.unfinished, ...repaired]) };
  }
  const names = controlPlanes.map(({ name }) => name).join(" ");
  const remedy =
    repaired.length > 0
      ? `See 'talosctl service' on the control planes, repair them or revert the change, then apply again. If an upgrade of Talos is the cause: 'talosctl -n ${controlPlanes[0]?.address ?? ""} rollback'`
      : `If a machine config is the cause, correct the file, and give it to the control planes without Kubernetes, and without regard to disruption budgets of their pods: FORCE_NODES="${names}" tofu apply`;
  return unwrap(
    found,
    (reason) => `the Kubernetes API does not answer, so the rollout cannot begin: ${reason}. ${remedy}`,
  );
}

/**
 * Nodes to compare: those whose annotation differs from their mark, so that only nodes named in the plan are changed. If all
 * annotations match, the resource was replaced by hand to have every node compared.
 */
function selectDueNodes(all: readonly NodeTask[], { objects, unfinished }: ObservedNodes): readonly NodeTask[] {
  const isMarked = ({ node: { name }, mark }: NodeTask) =>
    mark !== "" && objects.get(name)?.metadata.annotations?.[APPLIED] === mark && !unfinished.has(name);
  if (all.every(isMarked)) return all;
  return all.filter((task) => {
    const object = objects.get(task.node.name);
    if (!isMarked(task) || object === undefined) return true;
    if (!isReverted(object, task.desired)) return false;
    log.info(
      `${task.node.name} is not as the last apply left it, as after an evacuation or a rebuild, so it is compared too`,
    );
    return true;
  });
}

/** True if a node's own report contradicts its annotation, which outlives the node's disk. */
function isReverted({ metadata: { annotations = {} }, status }: KubernetesNode, desired: NodeSpec): boolean {
  const { osImage, machineID } = status.nodeInfo;
  return (
    (desired.version !== "" && !osImage.includes(`(${desired.version})`)) ||
    (desired.schematic !== "" && (annotations[SCHEMATIC] ?? desired.schematic) !== desired.schematic) ||
    (annotations[MACHINE_ID] ?? machineID) !== machineID
  );
}

async function annotateApplied(
  { kubernetes }: Cluster,
  { node: { name }, mark }: NodeTask,
  objects: ObservedNodes["objects"],
): Promise<void> {
  if (mark === "") return;
  const id = objects.get(name)?.status.nodeInfo.machineID;
  const annotated = await kubernetes.annotate(name, { [APPLIED]: mark, [MACHINE_ID]: id });
  if (!annotated.ok) log.info(`${name} cannot be annotated, so the next apply compares it again: ${annotated.reason}`);
}

/** Fails for a node that has become unhealthy since its change, and records it, so that the next apply begins with it. */
async function requireStillHealthy(
  { cluster, lock, timeoutSeconds }: Rollout,
  node: ClusterNode,
  expected: HealthExpectations,
): Promise<void> {
  const healthy = await waitFor(timeoutSeconds, `${node.name} to be healthy`, () => isHealthy(cluster, node, expected));
  if (healthy.ok) return;
  await lock.fail(node, expected);
  throw new Failure(
    `${node.name} has become unhealthy since its change: ${healthy.reason}. Repair it, or revert the change, then apply again`,
  );
}

/** Control planes first, then the pools of workers in their order. */
function groupByPool(changes: readonly NodeTask[]): readonly (readonly NodeTask[])[] {
  const names = new Set(changes.map(({ node }) => node.pool));
  const pools = [...names].map((name) => changes.filter(({ node }) => node.pool === name));
  const isFirst = (pool: readonly NodeTask[]) => pool.some(({ node }) => isControlPlane(node));
  return [...pools.filter(isFirst), ...pools.filter((pool) => !isFirst(pool))];
}

/** Processes items in parallel. A failed item keeps its slot: after `concurrency` failures, no further item is started. */
async function runConcurrently<T>(
  items: readonly T[],
  concurrency: number,
  task: (item: T) => Promise<void>,
): Promise<void> {
  const errors: Error[] = [];
  let next = 0;
  const runWorker = async () => {
    for (let at = next++; at < items.length; at = next++) await task(items[at] as T);
  };
  await Promise.all(
    Array.from({ length: concurrency }, () =>
      runWorker().catch((error: unknown) => {
        errors.push(error instanceof Error ? error : new Failure(getMessage(error)));
      }),
    ),
  );
  const [first, ...others] = errors;
  if (first === undefined) return;
  if (others.length === 0) throw first;
  for (const error of errors) log.error(getMessage(error));
  throw new Failure(
    `${errors.length} nodes have failed, see above. Resolve that, or revert the change, then apply again`,
  );
}
