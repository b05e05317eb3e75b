import { hasBooted } from "../../runtime/cluster/boot";
import { Cluster, type ClusterInput } from "../../runtime/cluster/cluster";
import { CORDONED, isForced } from "../../runtime/cluster/drain";
import { type Expected, isHealthy, isReady, isUp, runsApiServer } from "../../runtime/cluster/health";
import type { KubernetesNode } from "../../runtime/cluster/kubernetes";
import { changedNodes } from "../../runtime/cluster/lease";
import { Lock } from "../../runtime/cluster/lock";
import { type ClusterNode, isControlPlane } from "../../runtime/cluster/nodes";
import { complain, say } from "../../runtime/log";
import type { WantedNode } from "../../runtime/node/spec";
import { type Answer, Failure, isNo, known, messageOf, orFail } from "../../runtime/result";
import { waitFor } from "../../runtime/wait";
import { needAddons } from "./addons";
import { missingOf } from "./compare";
import type { Rollout } from "./context";
import { checkKubernetes, upgradeKubernetes } from "./kubernetes";
import { followManifests, needRecord, rememberManifests } from "./manifests";
import { APPLIED, changeNode, CHANGING, checkUnchanged, repairControlPlane } from "./node";
import { Pool } from "./pool";

/** Settings of one node, without those of its role. */
type OwnPart = Partial<WantedNode> &
  Pick<WantedNode, "node" | "machineType"> &
  NodeMark & {
    /** Indexes of its patches in the input's list. */
    readonly patches?: readonly number[];
  };

interface NodeMark {
  /** Value of the node's annotation after a successful change; empty if the node is always compared. */
  readonly mark: string;
}

export interface RolloutInput extends ClusterInput {
  /** Settings shared by the nodes of a role. */
  readonly roles: Readonly<Partial<Record<WantedNode["machineType"], Partial<WantedNode>>>>;
  /** Patches of all nodes, each only once. */
  readonly patches?: readonly string[];
  readonly changes: readonly OwnPart[];
  /** Number of nodes of a pool that may be changed or unhealthy at once, by pool; 1 by default. */
  readonly maxUnavailable: Readonly<Record<string, number>>;
  readonly allowReboots: boolean;
  readonly seconds: number;
  readonly drainSeconds: number;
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
const LOOKS = 8;

interface Work extends NodeMark {
  readonly node: ClusterNode;
  readonly wanted: WantedNode;
}

/**
 * Applies the cluster file to running nodes. Compares all nodes first, and fails before any change if one of them cannot get its
 * settings. Then changes control planes one at a time, workers pool by pool, then Kubernetes, and
 * manifests last. In the end, the pod network and the add-ons must run.
 */
export async function rollOut(input: RolloutInput): Promise<void> {
  const { seconds, drainSeconds, allowReboots, maxUnavailable, kubernetes } = input;
  const cluster = await Cluster.open(input);
  const lock = new Lock(cluster, seconds);
  const rollout: Rollout = { cluster, lock, seconds, drainSeconds, allowReboots };
  const all = workOf(input, cluster);
  const found = await findNodes(rollout, all);
  const { left, objects } = found;
  const due = dueNodes(all, found);
  const rebooting = new Set<Work>();
  const looked = await inParallel(due, LOOKS, async (work) => {
    const missing = await missingOf(rollout, work.node, work.wanted);
    if (missing.installer !== undefined || missing.config?.reboots === true) rebooting.add(work);
    return { work, isMissing: Object.keys(missing).length > 0 || left.has(work.node.name) };
  });
  const changes = looked.filter(({ isMissing }) => isMissing).map(({ work }) => work);
  if (kubernetes !== "" && changes.length > 0) {
    await checkKubernetes(rollout, kubernetes, all.find(({ node }) => isControlPlane(node))?.wanted.version);
  }
  await rememberManifests(rollout);
  await needRecord(cluster);
  const urgencies = new Map<Work, number>();
  for (const work of changes) urgencies.set(work, await urgencyOf(cluster, work.node, found));
  const urgency = (work: Work) => urgencies.get(work) ?? 0;
  const order = [...changes].sort((a, b) => urgency(b) - urgency(a));
  const changed: (readonly [ClusterNode, Expected])[] = [];
  for (const works of poolsOf(order)) {
    const name = works[0]?.node.pool ?? "";
    const pool = new Pool(cluster, name, maxUnavailable[name] ?? 1);
    // A node that was unhealthy says little about what the change does to a healthy one.
    const canaries = works.filter((work) => urgency(work) > 0).length + pool.maxUnavailable;
    await inParallel(works, pool.maxUnavailable, async (work) => {
      const { node, wanted } = work;
      say(`${node.name} is changed now (node ${order.indexOf(work) + 1} of ${order.length})`);
      const placement = { pool, isCanary: works.indexOf(work) < canaries, reboots: rebooting.has(work) };
      changed.push([node, await changeNode(rollout, node, wanted, placement)]);
      await note(cluster, work, objects);
      say(`${node.name} has what the cluster file says`);
    });
  }
  // After the changes, which may be what these nodes need to be healthy.
  const unchanged = looked.filter(({ isMissing }) => !isMissing).map(({ work }) => work);
  await inParallel(unchanged, LOOKS, async (work) => {
    await checkUnchanged(rollout, work.node, work.wanted);
    await note(cluster, work, objects);
  });
  await inParallel(changed, LOOKS, ([node, expected]) => needStillHealthy(rollout, node, expected));
  if (kubernetes !== "") await upgradeKubernetes(rollout, kubernetes, input.kubernetesImages);
  const manifests = await followManifests(rollout);
  if (cluster.podNetwork) await needAddons(rollout, manifests);
}

const workOf = ({ roles, patches = [], changes }: RolloutInput, { nodes }: Cluster): readonly Work[] =>
  changes.flatMap(({ mark, patches: places, ...own }) => {
    const node = nodes.find(({ name }) => name === own.node);
    if (node === undefined) return [];
    const nodePatches = places === undefined ? {} : { nodePatches: places.flatMap((place) => patches[place] ?? []) };
    // The parts add up to a complete WantedNode: see `Rollout` in constructs/talos/lifecycle.
    return [{ node, mark, wanted: { ...roles[own.machineType], ...nodePatches, ...own } as WantedNode }];
  });

/** What Kubernetes knows of the nodes when a rollout begins. */
interface Found {
  readonly objects: ReadonlyMap<string, KubernetesNode>;
  /** Nodes whose change an earlier apply has not finished. */
  readonly left: ReadonlySet<string>;
  /** What the health of those in the Lease is measured against. */
  readonly expected: ReadonlyMap<string, Expected>;
}

async function readNodes(cluster: Cluster): Promise<Answer<Found>> {
  const changed = await changedNodes(cluster);
  if (!changed.known) return changed;
  const objects = await cluster.kubernetes.nodes(cluster.nodes.map(({ name }) => name));
  if (!objects.known) return objects;
  // The Lease may have been deleted, or another step may have found the node healthy.
  const begun = [...objects.value].filter(
    ([, { metadata }]) =>
      metadata.annotations?.[CORDONED] !== undefined || metadata.annotations?.[APPLIED] === CHANGING,
  );
  const left = new Set([...changed.value.map(({ node }) => node), ...begun.map(([name]) => name)]);
  return known({ objects: objects.value, left, expected: new Map(changed.value.map((entry) => [entry.node, entry])) });
}

/** Unhealthy nodes come first, since they block the others; then those whose boot waits, and those that an earlier apply has begun. */
const URGENCY = { unhealthy: 3, booting: 2, begun: 1, none: 0 } as const;

async function urgencyOf(cluster: Cluster, node: ClusterNode, { objects, expected, left }: Found): Promise<number> {
  const object = objects.get(node.name);
  if (object === undefined || !isReady(object, cluster.podNetwork)) return URGENCY.unhealthy;
  // A node can be Ready without its API server, its pod network, its volumes or the end of its boot.
  if (expected.has(node.name)) {
    if (isNo(await isHealthy(cluster, node, expected.get(node.name)))) return URGENCY.unhealthy;
    if (isNo(await hasBooted(cluster, node))) return URGENCY.booting;
  } else if (isControlPlane(node) && isNo(await isUp(cluster, node))) return URGENCY.unhealthy;
  return left.has(node.name) ? URGENCY.begun : URGENCY.none;
}

/** Waits for Kubernetes. If it is down, the only control plane, or those of FORCE_NODES, get their configs first: that may repair it. */
async function findNodes(rollout: Rollout, all: readonly Work[]): Promise<Found> {
  const { cluster, seconds } = rollout;
  const { controlPlanes } = cluster;
  const wait = (limit: number) => waitFor(limit, "the Kubernetes API", () => readNodes(cluster));
  let found = await wait(Math.min(seconds, API_TIMEOUT));
  if (found.known) return found.value;
  const repaired: string[] = [];
  for (const { node, wanted } of all.filter((work) => isControlPlane(work.node))) {
    // An unreachable API may only mean a network problem.
    if (!isForced(node) && !(controlPlanes.length === 1 && isNo(await runsApiServer(cluster, node)))) continue;
    await rememberManifests(rollout);
    await repairControlPlane(rollout, node, wanted);
    repaired.push(node.name);
    found = await wait(seconds);
    if (found.known) return { ...found.value, left: new Set([...found.value.left, ...repaired]) };
  }
  const names = controlPlanes.map(({ name }) => name).join(" ");
  const way =
    repaired.length > 0
      ? `See 'talosctl service' on the control planes, repair them or revert the change, then apply again. If an upgrade of Talos is the cause: 'talosctl -n ${controlPlanes[0]?.address ?? ""} rollback'`
      : `If a machine config is the cause, correct the file, and give it to the control planes without Kubernetes, and without regard to disruption budgets of their pods: FORCE_NODES="${names}" tofu apply`;
  return orFail(
    found,
    (reason) => `the Kubernetes API does not answer, so the rollout cannot begin: ${reason}. ${way}`,
  );
}

/**
 * Nodes to compare: those whose annotation differs from their mark, so that only nodes named in the plan are changed. If all
 * annotations match, the resource was replaced by hand to have every node compared.
 */
function dueNodes(all: readonly Work[], { objects, left }: Found): readonly Work[] {
  const isMarked = ({ node: { name }, mark }: Work) =>
    mark !== "" && objects.get(name)?.metadata.annotations?.[APPLIED] === mark && !left.has(name);
  if (all.every(isMarked)) return all;
  return all.filter((work) => {
    const object = objects.get(work.node.name);
    if (!isMarked(work) || object === undefined) return true;
    if (!isSentBack(object, work.wanted)) return false;
    say(
      `${work.node.name} is not as the last apply left it, as after an evacuation or a rebuild, so it is compared too`,
    );
    return true;
  });
}

/** True if a node's own report contradicts its annotation, which outlives the node's disk. */
function isSentBack({ metadata: { annotations = {} }, status }: KubernetesNode, wanted: WantedNode): boolean {
  const { osImage, machineID } = status.nodeInfo;
  return (
    (wanted.version !== "" && !osImage.includes(`(${wanted.version})`)) ||
    (wanted.schematic !== "" && (annotations[SCHEMATIC] ?? wanted.schematic) !== wanted.schematic) ||
    (annotations[MACHINE_ID] ?? machineID) !== machineID
  );
}

async function note({ kubernetes }: Cluster, { node: { name }, mark }: Work, objects: Found["objects"]): Promise<void> {
  if (mark === "") return;
  const id = objects.get(name)?.status.nodeInfo.machineID;
  const noted = await kubernetes.annotate(name, { [APPLIED]: mark, [MACHINE_ID]: id });
  if (!noted.known) say(`${name} cannot be annotated, so the next apply compares it again: ${noted.reason}`);
}

/** Fails for a node that has become unhealthy since its change, and records it, so that the next apply begins with it. */
async function needStillHealthy(
  { cluster, lock, seconds }: Rollout,
  node: ClusterNode,
  expected: Expected,
): Promise<void> {
  const healthy = await waitFor(seconds, `${node.name} to be healthy`, () => isHealthy(cluster, node, expected));
  if (healthy.known) return;
  await lock.fail(node, expected);
  throw new Failure(
    `${node.name} has become unhealthy since its change: ${healthy.reason}. Repair it, or revert the change, then apply again`,
  );
}

/** Control planes first, then the pools of workers in their order. */
function poolsOf(changes: readonly Work[]): readonly (readonly Work[])[] {
  const names = new Set(changes.map(({ node }) => node.pool));
  const pools = [...names].map((name) => changes.filter(({ node }) => node.pool === name));
  const isFirst = (pool: readonly Work[]) => pool.some(({ node }) => isControlPlane(node));
  return [...pools.filter(isFirst), ...pools.filter((pool) => !isFirst(pool))];
}

/** Processes items in parallel. A failed item keeps its slot: after `atOnce` failures, no further item is started. */
async function inParallel<T, R>(
  items: readonly T[],
  atOnce: number,
  work: (item: T) => Promise<R>,
): Promise<readonly R[]> {
  const results: R[] = [];
  const errors: Error[] = [];
  let next = 0;
  const lane = async () => {
    for (let at = next++; at < items.length; at = next++) results[at] = await work(items[at] as T);
  };
  await Promise.all(
    Array.from({ length: atOnce }, () =>
      lane().catch((error: unknown) => {
        errors.push(error instanceof Error ? error : new Failure(messageOf(error)));
      }),
    ),
  );
  const [first, ...others] = errors;
  if (first === undefined) return results;
  if (others.length === 0) throw first;
  for (const error of errors) complain(messageOf(error));
  throw new Failure(
    `${errors.length} nodes have failed, see above. Resolve that, or revert the change, then apply again`,
  );
}
