import { type Check, checkAll, no, OK, ok, type Result } from "../result";
import { clock, pollUntil } from "../wait";
import type { Cluster } from "./cluster";
import { findCondition, type KubernetesNode, type KubernetesObject, type Pod, reportsReady } from "./kubernetes";
import { type ClusterNode, isControlPlane } from "./nodes";
import { areMounted } from "./volumes";

/** Versions of a static pod's settings, which Talos writes into its annotations. */
const getConfigVersions = ({ metadata: { annotations = {} } }: KubernetesObject): string =>
  Object.keys(annotations)
    .filter((key) => /^talos\.dev\/.*-version$/.test(key))
    .sort()
    .map((key) => annotations[key])
    .join(" ");

/**
 * Check that API server, controller manager and scheduler are Ready on each of these control planes, with their current settings.
 * A busy kubelet replaces static pods late, and until then the old ones are healthy.
 */
export async function servesApi({ kubernetes, talos }: Cluster, nodes: readonly ClusterNode[]): Promise<Check> {
  const pods = await kubernetes.listSystemPods("tier=control-plane");
  if (!pods.ok) return pods;
  for (const { name, address } of nodes) {
    const own = pods.value.filter(({ spec }) => spec.nodeName === name);
    const ready = own.filter(reportsReady).length;
    if (ready < 3 || ready < own.length) return no(`${ready} of the control plane's pods on ${name} are Ready`);
    const desired = await talos.list<KubernetesObject>(address, "staticpods");
    if (!desired.ok) return desired;
    const outdated = [...desired.value.values()]
      .filter(({ metadata }) => metadata.labels?.["tier"] === "control-plane")
      .find((pod) => {
        const running = own.find(({ metadata }) => metadata.name === `${pod.metadata.name}-${name}`);
        return running === undefined || getConfigVersions(running) !== getConfigVersions(pod);
      });
    if (outdated !== undefined)
      return no(`${outdated.metadata.name} on ${name} has not started with its new settings yet`);
  }
  return OK;
}

/** Check that a control plane runs an API server, by Talos alone: for when Kubernetes does not answer. */
export const runsApiServer = ({ talos }: Cluster, { name, address }: ClusterNode): Promise<Check> =>
  checkAll(
    () => talos.isHealthy(address, "etcd"),
    () => talos.isHealthy(address, "kubelet"),
    async () => {
      const pods = await talos.list<Pod["status"]>(address, "staticpodstatus");
      if (!pods.ok) return pods;
      const status = pods.value.get(`kube-system/kube-apiserver-${name}`) ?? {};
      return reportsReady({ status }) ? OK : no(`the API server on ${name} is not Ready`);
    },
  );

/** True if a node exists and is Ready, or would be if it had a pod network and none is expected. */
export function isReady(node: KubernetesNode | undefined, podNetwork: boolean): boolean {
  const ready = findCondition(node?.status ?? {}, "Ready");
  if (ready?.status === "True") return true;
  return !podNetwork && ready?.status === "False" && ready.message?.includes("NetworkPluginNotReady") === true;
}

/** Those of these nodes that are not Ready, or that Kubernetes does not know. */
export async function listNotReady(
  { kubernetes, podNetwork }: Cluster,
  names: readonly string[],
): Promise<Result<readonly string[]>> {
  const seen = await kubernetes.getNodes(names);
  return seen.ok ? ok(names.filter((name) => !isReady(seen.value.get(name), podNetwork))) : seen;
}

/** Check that these nodes are Ready. */
export async function areReady(cluster: Cluster, nodes: readonly ClusterNode[]): Promise<Check> {
  const names = nodes.map(({ name }) => name);
  const missing = await listNotReady(cluster, names);
  if (!missing.ok) return missing;
  const last = missing.value.at(-1);
  return last === undefined ? OK : no(`${missing.value.length} of ${nodes.length} not Ready, among them ${last}`);
}

interface NodeLease extends KubernetesObject {
  readonly spec: { readonly renewTime?: string };
}

/**
 * Returns a check that these nodes are Ready, and have renewed their Lease since this call. A node that has lost the API stays Ready
 * for 50 seconds, and a restored one is as Ready as in the snapshot. Times are only compared for equality, since clocks differ.
 *
 * https://kubernetes.io/docs/reference/node/node-status/#heartbeats
 */
export async function watchHeartbeats(cluster: Cluster, nodes: readonly ClusterNode[]): Promise<() => Promise<Check>> {
  // A list of all Leases for each node would make a rollout quadratic.
  const selector = nodes.length === 1 ? nodes.flatMap(({ name }) => ["--field-selector", `metadata.name=${name}`]) : [];
  const readRenewals = async (): Promise<Result<ReadonlyMap<string, string | undefined>>> => {
    const leases = await cluster.kubernetes.list<NodeLease>(["leases", "--namespace", "kube-node-lease", ...selector]);
    return leases.ok ? ok(new Map(leases.value.map(({ metadata, spec }) => [metadata.name, spec.renewTime]))) : leases;
  };
  const first = await readRenewals();
  let before = first.ok ? first.value : undefined;
  return async () => {
    // First, since a node may turn NotReady just before it renews its Lease.
    const renewals = await readRenewals();
    const ready = await areReady(cluster, nodes);
    if (!renewals.ok) return ready.ok ? renewals : ready;
    before ??= renewals.value;
    if (!ready.ok) return ready;
    const waiting = nodes.filter(({ name }) => renewals.value.get(name) === before?.get(name));
    const last = waiting.at(-1);
    return last === undefined
      ? OK
      : no(`${waiting.length} of ${nodes.length} have sent no new heartbeat, among them ${last.name}`);
  };
}

/** What the health of a changed node is measured against. */
export interface HealthExpectations {
  /** Critical DaemonSets whose pod on the node was failing before the change, as `kube-system/cilium`. */
  readonly excused?: readonly string[];
  /** Data volumes that must be mounted. */
  readonly volumes?: readonly string[];
}

const CRITICAL = ["system-node-critical", "system-cluster-critical"];

/** Critical DaemonSets whose pod on a node is not Ready. The node is Ready without them, since the CNI's config stays on its disk. */
async function listUnreadyDaemonSets(cluster: Cluster, { name }: ClusterNode): Promise<Result<readonly string[]>> {
  const pods = await cluster.kubernetes.listDaemonPods(name);
  if (!pods.ok) return pods;
  return ok(
    pods.value.flatMap((pod) => {
      const { hostNetwork = false, priorityClassName = "" } = pod.spec;
      const counts = CRITICAL.includes(priorityClassName) && (hostNetwork || cluster.podNetwork);
      return !counts || reportsReady(pod) ? [] : [`${pod.metadata.namespace ?? ""}/${pod.daemonSet}`];
    }),
  );
}

/** Seconds that pods get to start on a node that has just become Ready. */
const POD_START_SECONDS = 30;

/** Critical DaemonSets that fail on a node by themselves. On a node that is not Ready, or has just returned, all pods do. */
export async function listFailingDaemonSets(cluster: Cluster, node: ClusterNode): Promise<Result<readonly string[]>> {
  const unready = await listUnreadyDaemonSets(cluster, node);
  if (!unready.ok || unready.value.length === 0) return unready;
  const missing = await listNotReady(cluster, [node.name]);
  if (!missing.ok) return missing;
  if (missing.value.length > 0) return ok([]);
  await clock.sleep(POD_START_SECONDS);
  const later = await listUnreadyDaemonSets(cluster, node);
  return later.ok ? ok(later.value.filter((name) => unready.value.includes(name))) : later;
}

async function runsDaemonSets(cluster: Cluster, node: ClusterNode, excused: readonly string[]): Promise<Check> {
  const unready = await listUnreadyDaemonSets(cluster, node);
  if (!unready.ok) return unready;
  const failing = unready.value.find((name) => !excused.includes(name));
  return failing === undefined ? OK : no(`the pod of the DaemonSet ${failing} on ${node.name} is not Ready`);
}

/** Check of a node's services, and that it is Ready. */
export const isUp = (cluster: Cluster, node: ClusterNode): Promise<Check> =>
  checkAll(
    () => cluster.talos.isHealthy(node.address, "kubelet"),
    ...(isControlPlane(node)
      ? [() => cluster.talos.isHealthy(node.address, "etcd"), () => servesApi(cluster, [node])]
      : []),
    () => areReady(cluster, [node]),
  );

/**
 * Definition of a healthy node, for all steps. A change also needs `hasBooted`, which is no part of this: a node whose boot has not
 * ended serves all the same, so it must not be taken for one that is lost already.
 */
export const isHealthy = (cluster: Cluster, node: ClusterNode, expected: HealthExpectations = {}): Promise<Check> =>
  checkAll(
    () => isUp(cluster, node),
    () => runsDaemonSets(cluster, node, expected.excused ?? []),
    () => areMounted(cluster, node, expected.volumes ?? []),
  );

/** Seconds between two checks of a node that has to stay healthy. */
const CHECK_INTERVAL = 10;

/** Seconds to wait for a heartbeat. A kubelet sends one every 10 seconds. */
const HEARTBEAT_TIMEOUT = 20;

/**
 * Checks again and again for so many seconds, since a crashing pod is Ready for a moment after each start. A heartbeat must follow:
 * Kubernetes keeps the last report of a node that is cut off, and of its pods.
 */
export async function staysHealthy(
  cluster: Cluster,
  node: ClusterNode,
  expected: HealthExpectations = {},
  seconds = CHECK_INTERVAL,
): Promise<Check> {
  for (let passed = 0; ; passed += CHECK_INTERVAL) {
    const healthy = await isHealthy(cluster, node, expected);
    if (!healthy.ok) return healthy;
    if (passed >= seconds) break;
    await clock.sleep(CHECK_INTERVAL);
  }
  const hasHeartbeat = await watchHeartbeats(cluster, [node]);
  // Silent, since every node of a rollout has this wait.
  return await pollUntil(clock.now() + HEARTBEAT_TIMEOUT, hasHeartbeat);
}

/**
 * Check that every other control plane of the cluster file is healthy. The node's own health is ignored, since it may be the one to
 * repair. Whether etcd can lose the node is a question for `mayStop`.
 */
export async function areOthersHealthy(cluster: Cluster, node: ClusterNode): Promise<Check> {
  const others = cluster.controlPlanes.filter(({ name }) => name !== node.name);
  if (others.length === 0) return OK;
  for (const { address } of others) {
    const etcd = await cluster.talos.isHealthy(address, "etcd");
    if (!etcd.ok) return etcd;
  }
  return await checkAll(
    () => areReady(cluster, others),
    () => servesApi(cluster, others),
  );
}
