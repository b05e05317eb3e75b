import { all, unknown, type Yes, YES } from "../answer";
import { clock } from "../wait";
import type { Cluster } from "./cluster";
import { conditionOf, type KubernetesNode, type KubernetesObject, type Pod, reportsReady } from "./kubernetes";
import { type ClusterNode, isControlPlane } from "./nodes";

/** Versions of a static pod's settings, which Talos writes into its annotations. */
const settingsOf = ({ metadata: { annotations = {} } }: KubernetesObject): string =>
  Object.keys(annotations)
    .filter((key) => /^talos\.dev\/.*-version$/.test(key))
    .sort()
    .map((key) => annotations[key])
    .join(" ");

/**
 * Check that API server, controller manager and scheduler are Ready on each of these control planes, with their current settings.
 * A busy kubelet replaces static pods late, and until then the old ones are healthy.
 */
export async function servesApi({ kubernetes, talos }: Cluster, nodes: readonly ClusterNode[]): Promise<Yes> {
  const pods = await kubernetes.list<Pod>(["pods", "--namespace", "kube-system", "--selector", "tier=control-plane"]);
  if (!pods.known) return pods;
  for (const { name, address } of nodes) {
    const own = pods.value.filter(({ spec }) => spec.nodeName === name);
    const ready = own.filter(reportsReady).length;
    if (ready < 3 || ready < own.length) return unknown(`${ready} of the control plane's pods on ${name} are Ready`);
    const wanted = await talos.list<KubernetesObject>(address, "staticpods");
    if (!wanted.known) return wanted;
    const late = [...wanted.value.values()]
      .filter(({ metadata }) => metadata.labels?.["tier"] === "control-plane")
      .find((pod) => {
        const running = own.find(({ metadata }) => metadata.name === `${pod.metadata.name}-${name}`);
        return running === undefined || settingsOf(running) !== settingsOf(pod);
      });
    if (late !== undefined)
      return unknown(`${late.metadata.name} on ${name} has not started with its new settings yet`);
  }
  return YES;
}

/** True if a node is Ready, or would be if it had a pod network and none is expected. */
export function isReady({ status }: KubernetesNode, podNetwork: boolean): boolean {
  const ready = conditionOf(status, "Ready");
  if (ready?.status === "True") return true;
  return !podNetwork && ready?.status === "False" && ready.message?.includes("NetworkPluginNotReady") === true;
}

/** Check that all but `butFor` of these nodes are Ready, with a single API call. */
export async function areReady(
  { kubernetes, podNetwork }: Cluster,
  nodes: readonly ClusterNode[],
  butFor = 0,
): Promise<Yes> {
  if (nodes.length === 0) return YES;
  const [first] = nodes;
  const only = nodes.length === 1 && first !== undefined ? ["--field-selector", `metadata.name=${first.name}`] : [];
  const seen = await kubernetes.list<KubernetesNode>(["nodes", ...only]);
  if (!seen.known) return seen;
  const ready = new Set(seen.value.filter((node) => isReady(node, podNetwork)).map(({ metadata }) => metadata.name));
  const missing = nodes.filter(({ name }) => !ready.has(name));
  const last = missing.at(-1);
  return last === undefined || missing.length <= butFor
    ? YES
    : unknown(`${missing.length} of ${nodes.length} not Ready, among them ${last.name}`);
}

/** Definition of a healthy node, for all steps. */
export const isHealthy = (cluster: Cluster, node: ClusterNode): Promise<Yes> =>
  all(
    () => cluster.talos.isHealthy(node.address, "kubelet"),
    ...(isControlPlane(node)
      ? [() => cluster.talos.isHealthy(node.address, "etcd"), () => servesApi(cluster, [node])]
      : []),
    () => areReady(cluster, [node]),
  );

/** Checks twice, since a crashing pod is Ready for a moment after each start. */
export const staysHealthy = (cluster: Cluster, node: ClusterNode): Promise<Yes> =>
  all(
    () => isHealthy(cluster, node),
    async () => {
      await clock.sleep(10);
      return await isHealthy(cluster, node);
    },
  );

/**
 * Check that every other control plane is healthy, so that the cluster can lose this node for a while. The node's own health is
 * ignored, since it may be the one to repair.
 */
export async function othersHealthy(cluster: Cluster, node: ClusterNode): Promise<Yes> {
  const others = cluster.controlPlanes.filter(({ name }) => name !== node.name);
  if (others.length === 0) return YES;
  return await all(
    ...others.map(
      ({ address }) =>
        () =>
          cluster.talos.isHealthy(address, "etcd"),
    ),
    () => areReady(cluster, others),
    () => servesApi(cluster, others),
  );
}
