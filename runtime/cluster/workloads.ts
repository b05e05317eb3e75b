import { getLastLine } from "../exec";
import { err, OK, ok, type Result, type Status } from "../result";
import { isReady } from "./health";
import type { Kubernetes, KubernetesNode, Pod } from "./kubernetes";
import { isRolledOut, type RollingWorkload } from "./rolled-out";

/** Fields of a Deployment or DaemonSet that an apply reads. */
interface Workload extends RollingWorkload {
  readonly spec: { readonly replicas?: number; readonly template: { readonly spec: Pick<Pod["spec"], "containers"> } };
}

/** Deployments and DaemonSets of all namespaces that run an image, by a part of its name. */
export async function listWorkloadsByImage(
  kubernetes: Kubernetes,
  image: string,
): Promise<Result<readonly Workload[]>> {
  const all = await kubernetes.list<Workload>(["deployments,daemonsets", "--all-namespaces"]);
  if (!all.ok) return all;
  return ok(all.value.filter(({ spec }) => spec.template.spec.containers.some((one) => one.image.includes(image))));
}

/**
 * Check that every pod of a namespace's Deployments and DaemonSets is the newest one, and available. Nodes that are down get theirs
 * when they return.
 *
 * @param selector - labels that the workloads and their pods have
 */
export async function areRolledOut(kubernetes: Kubernetes, namespace: string, selector?: string): Promise<Status> {
  const scope = ["--namespace", namespace, ...(selector === undefined ? [] : ["--selector", selector])];
  const all = await kubernetes.list<Workload>(["deployments,daemonsets", ...scope]);
  if (!all.ok) return all;
  if (all.value.every((one) => isRolledOut(one).ok)) return OK;
  const nodes = await kubernetes.list<KubernetesNode>(["nodes"]);
  if (!nodes.ok) return nodes;
  const down = nodes.value.filter((node) => !isReady(node, true)).length;
  const pending = all.value.find((one) => !isRolledOut(one, down).ok);
  if (pending === undefined) return OK;
  const pods = await kubernetes.list<Pod>(["pods", ...scope]);
  const detail = pods.ok ? pods.value.flatMap(findPodProblems).at(0) : pods.reason;
  return err(`${pending.metadata.name} is not ready${detail === undefined ? "" : `: ${detail}`}`);
}

/** Reason why a pod does not run: the end of its log, or what it waits for. */
export const findPodProblems = ({ metadata, status }: Pod): readonly string[] => [
  ...(status.conditions ?? []).flatMap(({ reason, message }) =>
    reason === "Unschedulable" && message !== undefined ? [`${metadata.name}: ${message}`] : [],
  ),
  ...(status.containerStatuses ?? []).flatMap(({ state, lastState }) => {
    const detail = state.terminated?.message ?? lastState?.terminated?.message;
    const waitingReason = state.waiting?.reason;
    if (waitingReason === undefined && state.terminated === undefined) return [];
    if (detail !== undefined && detail.trim() !== "") return [`${metadata.name}: ${getLastLine(detail)}`];
    return waitingReason === undefined || waitingReason === "ContainerCreating"
      ? []
      : [`${metadata.name}: ${waitingReason}`];
  }),
];
