import {
  conditionOf,
  type KubernetesNode,
  type KubernetesObject,
  reportsReady,
} from "../../../runtime/cluster/kubernetes";
import { known, unknown } from "../../../runtime/result";
import { some } from "../cli/format";
import { attention, type CheckResult, told } from "../cluster/checks";
import type { Trouble } from "../cluster/trouble";
import { type TestNamespace, until } from "./namespace";

/** Fields of a Pod that a check reads. */
export interface TestPod extends KubernetesObject {
  readonly spec: { readonly nodeName?: string; readonly affinity?: object };
  readonly status: Parameters<typeof conditionOf>[0] & {
    readonly phase?: string;
    readonly podIP?: string;
    readonly containerStatuses?: readonly {
      readonly state: Readonly<Partial<Record<"waiting" | "terminated", { readonly message?: string }>>>;
    }[];
  };
}

/** Spec of a pod with a volume at /data, which Pod Security allows at its strictest level, "restricted". */
export const podSpec = ({ name }: TestNamespace, image: string, script: string, volume: object) => ({
  serviceAccountName: "check",
  automountServiceAccountToken: false,
  // The first process of a container ignores SIGTERM.
  terminationGracePeriodSeconds: 1,
  securityContext: {
    ...{ runAsNonRoot: true, runAsUser: 65534, runAsGroup: 65534, fsGroup: 65534 },
    seccompProfile: { type: "RuntimeDefault" },
  },
  containers: [
    {
      ...{ name: "check", image, command: ["busybox", "sh", "-c", script], env: [{ name: "ANSWER", value: name }] },
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
      terminationMessagePolicy: "FallbackToLogsOnError",
      volumeMounts: [{ name: "data", mountPath: "/data" }],
    },
  ],
  volumes: [{ name: "data", ...volume }],
});

/** Port of the pods on the nodes, and their labels. */
export const PORT = 8080;
export const LABELS = { app: "check" };

/** Serves a page of several packets, since a wrong MTU loses only large ones. Its last line is the answer. */
const SERVE = `busybox seq 3000 >/data/index.html && echo "$ANSWER" >>/data/index.html && echo "$ANSWER" &&
exec busybox httpd -f -p ${PORT} -h /data`;

/** A pod for each node, control planes included, and a Service for these pods. */
export function nodeObjects(namespace: TestNamespace, image: string): readonly object[] {
  const metadata = { name: "check" };
  const spec = { ...podSpec(namespace, image, SERVE, { emptyDir: {} }), tolerations: [{ operator: "Exists" }] };
  const template = { metadata: { labels: LABELS }, spec };
  return [
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    { apiVersion: "apps/v1", kind: "DaemonSet", metadata, spec: { selector: { matchLabels: LABELS }, template } },
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: LABELS, ports: [{ port: PORT }] } },
  ];
}

const isReady = (one: KubernetesNode | TestPod | undefined): boolean => one !== undefined && reportsReady(one);

/** Waits until a pod runs on each node that is Ready; returns these pods, and what is wrong with the other nodes. */
export async function podsOnNodes(
  namespace: TestNamespace,
  nodes: readonly KubernetesNode[],
  end: number,
): Promise<{ readonly running: readonly TestPod[]; readonly result: CheckResult }> {
  let pods: readonly TestPod[] = [];
  // Before a pod is scheduled, only its affinity names the node.
  const podOn = ({ metadata: { name } }: KubernetesNode) =>
    pods.find(({ spec }) => JSON.stringify([spec.nodeName ?? spec.affinity]).includes(`"${name}"`));
  const answer = await until(end, async () => {
    const found = await namespace.list<TestPod>("pods");
    if (!found.known) return found;
    pods = found.value.filter(({ metadata }) => metadata.labels?.["app"] === LABELS.app);
    return nodes.every((node) => !isReady(node) || isReady(podOn(node))) ? known(true) : unknown("");
  });
  const running = pods.filter(isReady);
  if (!answer.known && answer.reason !== "") return { running, result: told("pods", "unknown", answer.reason) };
  const failed = nodes.filter((node) => !isReady(node) || !isReady(podOn(node)));
  const reasons = await Promise.all(
    failed.map(async (node) => [node.metadata.name, await nodeReason(namespace, node, podOn(node))] as const),
  );
  const troubles = troublesOf(reasons, (names, reason) => `no pod runs on ${names}: ${reason}`, remedyOf);
  return {
    running,
    result: failed.length === 0 ? told("pods", "well", `run on ${onNodes(running)}`) : attention("pods", troubles),
  };
}

async function nodeReason(namespace: TestNamespace, node: KubernetesNode, pod: TestPod | undefined): Promise<string> {
  if (!isReady(node))
    return `the node is not Ready: ${conditionOf(node.status, "Ready")?.message ?? "it says nothing"}`;
  if (pod !== undefined) return await podReason(namespace, pod);
  return (await namespace.warning("daemonset/check")) ?? "Kubernetes has created no pod for it";
}

/** Why a pod does not run or has failed: what the scheduler or the kubelet says, or the last warning about it. */
export async function podReason(namespace: TestNamespace, { metadata, status }: TestPod): Promise<string> {
  const scheduled = conditionOf(status, "PodScheduled");
  const { waiting, terminated } = status.containerStatuses?.[0]?.state ?? {};
  const said = scheduled?.status === "False" ? scheduled.message : (terminated ?? waiting)?.message;
  return oneLine(said ?? (await namespace.warning(`pod/${metadata.name}`)) ?? `it is ${status.phase ?? "new"}`);
}

const remedyOf = (reason: string): string =>
  /pull|image/i.test(reason)
    ? "let the nodes reach the registry, name a mirror in registries of the cluster file, or another image with --image"
    : "see npm run status, and the pods of the system: kubectl -n kube-system get pods -o wide";

/** Number of nodes with one of these pods. */
export const onNodes = ({ length }: readonly TestPod[]): string => (length === 1 ? "1 node" : `${length} nodes`);

/** Problems of nodes, one for each reason; reasons that differ only in addresses and quoted names are the same. */
export function troublesOf(
  reasons: readonly (readonly [node: string, reason: string])[],
  text: (nodes: string, reason: string) => string,
  remedy: string | ((reason: string) => string),
): readonly Trouble[] {
  const kindOf = (reason: string) => reason.replace(/"[^"]*"|[\d.]+/g, "");
  const kinds = new Map(reasons.map(([, reason]) => [kindOf(reason), reason]));
  return [...kinds].map(([kind, reason]) => ({
    text: text(some(reasons.flatMap(([node, one]) => (kindOf(one) === kind ? [node] : [])).sort()), oneLine(reason)),
    remedy: typeof remedy === "string" ? remedy : remedy(reason),
  }));
}

/** A reason on one line. Errors of kubectl exec have the whole command in their URL. */
const oneLine = (reason: string): string =>
  reason
    .replace(/\?command=[^"\s]*/g, "")
    .trim()
    .replace(/\s+/g, " ");
