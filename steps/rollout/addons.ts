import type { Cluster } from "../../runtime/cluster/cluster";
import { listNotReady } from "../../runtime/cluster/health";
import {
  getDaemonNode,
  type KubernetesNode,
  type Pod,
  reportsReady,
  type Taint,
} from "../../runtime/cluster/kubernetes";
import { CONTROL_PLANE } from "../../runtime/cluster/node-labels";
import { formatSelector, type RollingWorkload } from "../../runtime/cluster/rolled-out";
import { findPodProblems } from "../../runtime/cluster/workloads";
import { log } from "../../runtime/log";
import { type Check, no, OK, unwrap } from "../../runtime/result";
import { checkTwice, waitFor } from "../../runtime/wait";
import type { Rollout } from "./context";

const APPROVER = "kubelet-serving-cert-approver";
const METRICS = "metrics-server";

/** Selector of the pods that Flannel, Cilium and kube-proxy have on each node. */
const AGENTS = "k8s-app in (flannel,cilium,kube-proxy)";

/**
 * Waits for the pod network, CoreDNS and the Deployments that this program ships. A node is Ready before these work, and even if they
 * never do.
 *
 * @param manifests - names of the manifests in the machine config
 */
export async function requireAddons({ cluster, timeoutSeconds }: Rollout, manifests: readonly string[]): Promise<void> {
  const requireRunning = async (what: string, namespace: string, check: () => Promise<Check>) => {
    unwrap(
      await waitFor(timeoutSeconds, what, check),
      (reason) =>
        `${what} does not run after ${timeoutSeconds}s: ${reason}. See 'kubectl -n ${namespace} describe pods'. Repair that, or revert the change, then apply again`,
    );
  };
  const requireDeployment = (name: string, namespace = "kube-system") =>
    requireRunning(name, namespace, () => runsDeployment(cluster, namespace, name));
  await requireRunning("the pod network", "kube-system", () => checkTwice(5, () => runsAgents(cluster)));
  await requireDeployment("coredns");
  // metrics-server is ready only with the kubelets' certificates, and a larger stack may install its own approver later.
  if (!manifests.includes(APPROVER)) return;
  await requireDeployment(APPROVER, APPROVER);
  if (manifests.includes(METRICS)) await requireDeployment(METRICS);
}

/** Check of the pod network on the Ready nodes of the cluster file. */
async function runsAgents(cluster: Cluster): Promise<Check> {
  const pods = await cluster.kubernetes.listSystemPods(AGENTS);
  if (!pods.ok) return pods;
  const unready = new Map(pods.value.filter((pod) => !reportsReady(pod)).map((pod) => [getDaemonNode(pod), pod]));
  const names = cluster.nodes.flatMap(({ name }) => (unready.has(name) ? name : []));
  if (names.length === 0) return OK;
  const down = await listNotReady(cluster, names);
  if (!down.ok) return down;
  const node = names.find((name) => !down.value.includes(name)) ?? "";
  const pod = unready.get(node);
  if (pod === undefined) return OK;
  return no(`on ${node}, ${findPodProblems(pod).at(0) ?? `${pod.metadata.name} is not Ready`}`);
}

/** Taints that go by themselves. A cordon does not. */
const TRANSIENT_TAINTS = /^node\.(kubernetes|cilium)\.io\/(?!unschedulable)/;
/** Taints that CoreDNS and the approver tolerate, and metrics-server does not. */
const TOLERATED = [CONTROL_PLANE, "node.cloudprovider.kubernetes.io/uninitialized"];

/** Check that a Deployment has a ready pod and no outdated one, if the cluster has it and a node can take its pods. */
async function runsDeployment({ kubernetes }: Cluster, namespace: string, name: string): Promise<Check> {
  const found = await kubernetes.find<RollingWorkload>(["deployment", name, "--namespace", namespace]);
  if (!found.ok) return found;
  if (found.value === undefined || found.value.spec?.replicas === 0) return OK;
  const { availableReplicas = 0, replicas = 0, updatedReplicas = 0, observedGeneration = 0 } = found.value.status ?? {};
  const isSeen = observedGeneration >= (found.value.metadata.generation ?? 0);
  if (isSeen && availableReplicas > 0 && replicas <= updatedReplicas) return OK;
  const nodes = await kubernetes.list<KubernetesNode>(["nodes"]);
  if (!nodes.ok) return nodes;
  const repels = ({ key, effect }: Taint) =>
    effect !== "PreferNoSchedule" && !TRANSIENT_TAINTS.test(key) && (name === METRICS || !TOLERATED.includes(key));
  // A larger stack may add tolerations, nodes or a cloud controller after this step.
  if (nodes.value.every(({ spec }) => spec.taints?.some(repels))) {
    log.info(`warning: no pod of ${name} can start, since every node has a taint that it does not tolerate`);
    return OK;
  }
  const selector = formatSelector(found.value);
  const pods = await kubernetes.list<Pod>(["pods", "--selector", selector, "--namespace", namespace]);
  return pods.ok ? no(pods.value.flatMap(findPodProblems).at(0) ?? "no new pod is ready") : pods;
}
