import { type Answer, type Check, known, no, unknown, type Yes, YES } from "../answer";
import { say } from "../operator";
import { lastLine } from "../program";
import { isReady } from "./health";
import type { Kubernetes, KubernetesNode, Pod, Taint } from "./kubernetes";
import { isRolledOut, type RollingWorkload } from "./rolled-out";

/** Fields of a Deployment or DaemonSet that an apply reads. */
interface Workload extends RollingWorkload {
  readonly kind?: string;
  readonly spec: { readonly replicas?: number; readonly template: { readonly spec: Pick<Pod["spec"], "containers"> } };
}

/** Deployments and DaemonSets of all namespaces that run an image, by a part of its name. */
export async function workloadsWith(kubernetes: Kubernetes, image: string): Promise<Answer<readonly Workload[]>> {
  const all = await kubernetes.list<Workload>(["deployments,daemonsets", "--all-namespaces"]);
  if (!all.known) return all;
  return known(all.value.filter(({ spec }) => spec.template.spec.containers.some((one) => one.image.includes(image))));
}

/**
 * Check that every pod of a namespace's Deployments and DaemonSets is the newest one, and available. Nodes that are down get theirs
 * when they return.
 */
export async function areRolledOut(kubernetes: Kubernetes, namespace: string): Promise<Yes> {
  const all = await kubernetes.list<Workload>(["deployments,daemonsets", "--namespace", namespace]);
  if (!all.known) return all;
  const nodes = await kubernetes.list<KubernetesNode>(["nodes"]);
  if (!nodes.known) return nodes;
  const down = nodes.value.filter((node) => !isReady(node, true)).length;
  const late = all.value.find((one) => !isRolledOut(one, down).known);
  if (late === undefined) return YES;
  const pods = await kubernetes.list<Pod>(["pods", "--namespace", namespace]);
  const said = pods.known ? pods.value.flatMap(troubleOf).at(0) : pods.reason;
  return unknown(`${late.metadata.name} is not ready${said === undefined ? "" : `: ${said}`}`);
}

/** True for a taint that keeps CoreDNS away for good: it tolerates that of control planes, and those of a new node go by themselves. */
const repelsDns = ({ key, effect }: Taint): boolean =>
  effect !== "PreferNoSchedule" &&
  key !== "node-role.kubernetes.io/control-plane" &&
  !/^node\.(cloudprovider\.kubernetes|kubernetes|cilium)\.io\//.test(key);

/** Check that a pod of CoreDNS is ready, if the cluster has it. A node is Ready before its pod network works, and even if it never does. */
export async function runsDns(kubernetes: Kubernetes): Promise<Check> {
  const inSystem = ["--namespace", "kube-system"];
  const dns = await kubernetes.find<Workload>(["deployment", "coredns", ...inSystem]);
  if (!dns.known) return dns;
  if (dns.value === undefined || dns.value.spec.replicas === 0 || dns.value.status?.availableReplicas) return YES;
  const nodes = await kubernetes.list<KubernetesNode>(["nodes"]);
  if (!nodes.known) return nodes;
  // A larger stack may add the tolerations after this step.
  if (nodes.value.every(({ spec }) => spec.taints?.some(repelsDns))) {
    say("warning: CoreDNS does not run, and every node has a taint; pods have no cluster DNS until it tolerates one");
    return YES;
  }
  const pods = await kubernetes.list<Pod>(["pods", "--selector", "k8s-app=kube-dns", ...inSystem]);
  return pods.known ? no(pods.value.flatMap(troubleOf).at(0) ?? "no pod of CoreDNS is ready") : pods;
}

/** Reason why a pod does not run: the end of its log, or what it waits for. */
const troubleOf = ({ metadata, status }: Pod): readonly string[] => [
  ...(status.conditions ?? []).flatMap(({ reason, message }) =>
    reason === "Unschedulable" && message !== undefined ? [message] : [],
  ),
  ...(status.containerStatuses ?? []).flatMap(({ state, lastState }) => {
    const said = state.terminated?.message ?? lastState?.terminated?.message;
    const waits = state.waiting?.reason;
    if (waits === undefined && state.terminated === undefined) return [];
    if (said !== undefined && said.trim() !== "") return [`${metadata.name}: ${lastLine(said)}`];
    return waits === undefined || waits === "ContainerCreating" ? [] : [`${metadata.name}: ${waits}`];
  }),
];
