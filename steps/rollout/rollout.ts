import { Cluster, type ClusterInput } from "../cluster/cluster";
import type { KubernetesNode } from "../cluster/kubernetes";
import { changedNodes, Lock } from "../cluster/lock";
import { type ClusterNode, isControlPlane } from "../cluster/nodes";
import { complain, Failure, messageOf, say } from "../operator";
import { missingOf } from "./compare";
import { upgradeKubernetes } from "./kubernetes";
import { followManifests, rememberManifests } from "./manifests";
import { changeNode, checkUnchanged } from "./node";
import type { Rollout, WantedNode } from "./wanted";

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
  /** Patches of nodes, one line of JSON each. */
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

/** Annotation of a node that is up to date, with its mark. */
const APPLIED = "talos-openstack/applied";

/** Number of nodes compared in parallel. */
const LOOKS = 8;

interface Work extends NodeMark {
  readonly node: ClusterNode;
  readonly wanted: WantedNode;
}

/**
 * Applies the cluster file to running nodes. Compares all nodes first, and fails before any change if one of them cannot get its
 * settings. Then changes control planes one at a time, workers pool by pool, then Kubernetes, and
 * manifests last.
 */
export async function rollOut(input: RolloutInput): Promise<void> {
  const { seconds, drainSeconds, allowReboots, maxUnavailable, kubernetes } = input;
  const cluster = await Cluster.open(input);
  const lock = new Lock(cluster, seconds);
  const rollout: Rollout = { cluster, lock, seconds, drainSeconds, allowReboots };
  const left = await nodesLeft(cluster);
  const due = await dueNodes(cluster, workOf(input, cluster), left);
  const looked = await inParallel(due, LOOKS, async (work) => {
    const missing = await missingOf(rollout, work.node, work.wanted);
    return { work, isMissing: Object.keys(missing).length > 0 };
  });
  await rememberManifests(rollout);
  const isAlone = cluster.controlPlanes.length === 1;
  const changes = looked
    .filter(({ work: { node }, isMissing }) => isMissing || left.has(node.name) || (isAlone && isControlPlane(node)))
    .map(({ work }) => work);
  const unchanged = due.filter((work) => !changes.includes(work));
  await inParallel(unchanged, LOOKS, async ({ node, wanted, mark }) => {
    await checkUnchanged(rollout, node, wanted);
    await note(cluster, node, mark);
  });
  // Nodes that an earlier apply has left unhealthy come first, since they block all others.
  const order = [...changes].sort((a, b) => Number(left.has(b.node.name)) - Number(left.has(a.node.name)));
  for (const pool of poolsOf(order)) {
    const atOnce = maxUnavailable[pool[0]?.node.pool ?? ""] ?? 1;
    await inParallel(pool, atOnce, async ({ node, wanted, mark }) => {
      say(`${node.name} is changed now (node ${order.findIndex((one) => one.node === node) + 1} of ${order.length})`);
      await changeNode(rollout, node, wanted, atOnce - 1);
      await note(cluster, node, mark);
      say(`${node.name} has what the cluster file says`);
    });
  }
  if (kubernetes !== "") await upgradeKubernetes(rollout, kubernetes, input.kubernetesImages);
  await followManifests(rollout);
}

const workOf = ({ roles, patches = [], changes }: RolloutInput, { nodes }: Cluster): readonly Work[] =>
  changes.flatMap(({ mark, patches: places, ...own }) => {
    const node = nodes.find(({ name }) => name === own.node);
    if (node === undefined) return [];
    const nodePatches = places === undefined ? {} : { nodePatches: places.map((place) => patches[place]).join("\n") };
    // The parts add up to a complete WantedNode: see `Rollout` in constructs/talos/lifecycle.
    return [{ node, mark, wanted: { ...roles[own.machineType], ...nodePatches, ...own } as WantedNode }];
  });

/** Nodes that an earlier apply has left unhealthy. */
async function nodesLeft(cluster: Cluster): Promise<ReadonlySet<string>> {
  const changed = await changedNodes(cluster);
  return new Set(changed.known ? changed.value.map(({ node }) => node) : []);
}

/**
 * Nodes to compare: those whose annotation differs from their mark, so that only nodes named in the plan are changed. If all
 * annotations match, the resource was replaced by hand to have every node compared.
 */
async function dueNodes(
  { kubernetes }: Cluster,
  all: readonly Work[],
  left: ReadonlySet<string>,
): Promise<readonly Work[]> {
  const seen = await kubernetes.list<KubernetesNode>(["nodes"]);
  const marks = new Map(
    (seen.known ? seen.value : []).map(({ metadata }) => [metadata.name, metadata.annotations?.[APPLIED]] as const),
  );
  const due = all.filter(({ node, mark }) => mark === "" || marks.get(node.name) !== mark || left.has(node.name));
  return due.length === 0 ? all : due;
}

async function note({ kubernetes }: Cluster, { name }: ClusterNode, mark: string): Promise<void> {
  if (mark === "") return;
  const noted = await kubernetes.annotate(name, APPLIED, mark);
  if (!noted.known) say(`${name} cannot be annotated, so the next apply compares it again: ${noted.reason}`);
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
