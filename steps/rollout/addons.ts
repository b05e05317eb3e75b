import type { Cluster } from "../../runtime/cluster/cluster";
import { notReady } from "../../runtime/cluster/health";
import {
  type Kubernetes,
  type KubernetesNode,
  type Pod,
  reportsReady,
  type Taint,
} from "../../runtime/cluster/kubernetes";
import { type RollingWorkload, selectorOf } from "../../runtime/cluster/rolled-out";
import { troubleOf } from "../../runtime/cluster/workloads";
import { say } from "../../runtime/log";
import { all, type Check, no, orFail, YES } from "../../runtime/result";
import { clock, waitFor } from "../../runtime/wait";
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
export async function needAddons({ cluster, seconds }: Rollout, manifests: readonly string[]): Promise<void> {
  const need = async (what: string, namespace: string, check: () => Promise<Check>) => {
    orFail(
      await waitFor(seconds, what, check),
      (reason) =>
        `${what} does not run after ${seconds}s: ${reason}. See 'kubectl -n ${namespace} describe pods'. Repair that, or revert the change, then apply again`,
    );
  };
  const deployment = (name: string, namespace = "kube-system") =>
    need(name, namespace, () => runsDeployment(cluster.kubernetes, namespace, name));
  const agents = () => runsAgents(cluster);
  // A crashing pod is Ready for a moment after each start.
  await need("the pod network", "kube-system", () => all(agents, () => clock.sleep(5).then(agents)));
  await deployment("coredns");
  // metrics-server is ready only with the kubelets' certificates, and a larger stack may install its own approver later.
  if (!manifests.includes(APPROVER)) return;
  await deployment(APPROVER, APPROVER);
  if (manifests.includes(METRICS)) await deployment(METRICS);
}

/** Check of the pod network on the Ready nodes of the cluster file. */
async function runsAgents(cluster: Cluster): Promise<Check> {
  const pods = await cluster.kubernetes.list<Pod>(["pods", "--namespace", "kube-system", "--selector", AGENTS]);
  if (!pods.known) return pods;
  const unready = new Map(pods.value.filter((pod) => !reportsReady(pod)).map((pod) => [pod.spec.nodeName, pod]));
  const names = cluster.nodes.flatMap(({ name }) => (unready.has(name) ? name : []));
  if (names.length === 0) return YES;
  const down = await notReady(cluster, names);
  if (!down.known) return down;
  const pod = unready.get(names.find((name) => !down.value.includes(name)) ?? "");
  if (pod === undefined) return YES;
  return no(`on ${pod.spec.nodeName ?? ""}, ${troubleOf(pod).at(0) ?? `${pod.metadata.name} is not Ready`}`);
}

/** Taints that go by themselves. A cordon does not. */
const PASSING = /^node\.(kubernetes|cilium)\.io\/(?!unschedulable)/;
/** Taints that CoreDNS and the approver tolerate, and metrics-server does not. */
const TOLERATED = ["node-role.kubernetes.io/control-plane", "node.cloudprovider.kubernetes.io/uninitialized"];

/** Check that a Deployment has a ready pod and no outdated one, if the cluster has it and a node can take its pods. */
async function runsDeployment(kubernetes: Kubernetes, namespace: string, name: string): Promise<Check> {
  const found = await kubernetes.find<RollingWorkload>(["deployment", name, "--namespace", namespace]);
  if (!found.known) return found;
  if (found.value === undefined || found.value.spec?.replicas === 0) return YES;
  const { availableReplicas = 0, replicas = 0, updatedReplicas = 0, observedGeneration = 0 } = found.value.status ?? {};
  const isSeen = observedGeneration >= (found.value.metadata.generation ?? 0);
  if (isSeen && availableReplicas > 0 && replicas <= updatedReplicas) return YES;
  const nodes = await kubernetes.list<KubernetesNode>(["nodes"]);
  if (!nodes.known) return nodes;
  const repels = ({ key, effect }: Taint) =>
    effect !== "PreferNoSchedule" && !PASSING.test(key) && (name === METRICS || !TOLERATED.includes(key));
  // A larger stack may add tolerations, nodes or a cloud controller after this step.
  if (nodes.value.every(({ spec }) => spec.taints?.some(repels))) {
    say(`warning: no pod of ${name} can start, since every node has a taint that it does not tolerate`);
    return YES;
  }
  const pods = await kubernetes.list<Pod>(["pods", "--selector", selectorOf(found.value), "--namespace", namespace]);
  return pods.known ? no(pods.value.flatMap(troubleOf).at(0) ?? "no new pod is ready") : pods;
}
