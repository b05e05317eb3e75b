import { lastLine } from "../exec";
import { type Answer, known, unknown, YES, type Yes } from "../result";
import { isReady } from "./health";
import type { Kubernetes, KubernetesNode, Pod } from "./kubernetes";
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

/** Reason why a pod does not run: the end of its log, or what it waits for. */
export const troubleOf = ({ metadata, status }: Pod): readonly string[] => [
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
