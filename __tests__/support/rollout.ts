import type { NodeSpec } from "../../runtime/node/spec";
import { rollOut, type RolloutInput } from "../../steps/rollout/rollout";
import { DESIRED_NODE } from "./desired-node";
import { type FakeCluster, type FakeNode, HEALTHY_SERVICE, UNHEALTHY_SERVICE } from "./fake-cluster";
import type { StepRun } from "./operator";

export interface RolloutChanges extends Partial<RolloutInput> {
  /** What these nodes are to have besides. */
  readonly desired?: Partial<NodeSpec>;
  /** Names of the nodes that get it; by default all. */
  readonly only?: readonly string[];
}

/** The name of what a node is to have. */
export const MARK = "88aa";

/** Runs the rollout of an apply. */
export const runRollout = (cluster: FakeCluster, changes?: RolloutChanges): Promise<StepRun> =>
  cluster.operator.run(() => rollOut(buildRolloutInput(cluster, changes)));

export function buildRolloutInput(
  cluster: FakeCluster,
  { desired, only, ...input }: RolloutChanges = {},
): RolloutInput {
  const common = { ...DESIRED_NODE, ...desired };
  return {
    ...cluster.input,
    roles: { controlplane: common, worker: common },
    changes: cluster.nodes
      .filter(({ name }) => only?.includes(name) ?? true)
      .map(({ name, machineType }) => ({ node: name, machineType, mark: MARK })),
    maxUnavailable: {},
    allowReboots: false,
    timeoutSeconds: 60,
    drainSeconds: 60,
    kubernetes: "",
    kubernetesImages: [],
    ...input,
  };
}

/** Names of the nodes that the Lease lists as changed or unhealthy, and whether their change has failed. */
export function readChangedNodes(cluster: FakeCluster): readonly (readonly [name: string, hasFailed: boolean])[] {
  const text = cluster.object("lease", "talos-openstack-turn")?.metadata.annotations?.["talos-openstack/nodes"] ?? "[]";
  const nodes = JSON.parse(text) as readonly { readonly node: string; readonly hasFailed: boolean }[];
  return nodes.map(({ node, hasFailed }) => [node, hasFailed]);
}

/** Records nodes in the Lease as failed by another apply. */
export function recordFailedNodes(cluster: FakeCluster, ...names: readonly string[]): void {
  const nodes = names.map((node) => ({ node, apply: "another-apply", hasFailed: true }));
  putLease(cluster, { "talos-openstack/nodes": JSON.stringify(nodes) }, names.join(","));
}

/** Puts a Lease into the cluster, in the place of the one that it may have. */
export function putLease(
  { objects }: FakeCluster,
  annotations: Readonly<Record<string, string>>,
  holderIdentity?: string,
): void {
  const name = "talos-openstack-turn";
  const present = objects.findIndex(({ metadata }) => metadata.name === name);
  if (present >= 0) objects.splice(present, 1);
  const metadata = { name, namespace: "kube-system", resourceVersion: "7", annotations };
  objects.push({ apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec: { holderIdentity } });
}

/** Notes the nodes that get another config or boot, in order. */
export function trackTouchedNodes(
  cluster: FakeCluster,
  then: (node: FakeNode) => void = () => undefined,
): readonly string[] {
  const touched: string[] = [];
  cluster.after = (node) => {
    if (touched.at(-1) !== node.name) touched.push(node.name);
    then(node);
  };
  return touched;
}

/** Makes a node unhealthy for this many seconds. */
export function makeUnhealthyFor({ operator }: FakeCluster, { services }: FakeNode, seconds: number): void {
  const end = operator.seconds + seconds;
  Object.defineProperty(services, "kubelet", {
    configurable: true,
    enumerable: true,
    get: () => (operator.seconds < end ? UNHEALTHY_SERVICE : HEALTHY_SERVICE),
  });
}

/** Names of the nodes that pods cannot run on. */
export const listUnavailableNodes = ({ nodes }: FakeCluster): readonly string[] =>
  nodes
    .filter(({ services, unschedulable }) => services.kubelet === UNHEALTHY_SERVICE || unschedulable)
    .map(({ name }) => name);

/** Has the cluster back itself up, at once. */
export function enableBackup({ objects, answers }: FakeCluster): void {
  objects.push({ kind: "CronJob", metadata: { name: "etcd-backup" }, spec: { jobTemplate: { spec: {} } } });
  const conditions = [{ type: "Complete", status: "True" }];
  answers.push(["get job now-", JSON.stringify({ metadata: { name: "now-1" }, status: { conditions } })]);
}
