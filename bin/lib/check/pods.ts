import {
  findCondition,
  getDaemonNode,
  type KubernetesNode,
  type KubernetesObject,
  type Pod,
  reportsReady,
} from "../../../runtime/cluster/kubernetes";
import { err, ok } from "../../../runtime/result";
import { pollUntil } from "../../../runtime/wait";
import { formatList } from "../cli/format";
import { type CheckResult, createAttentionResult, createResult, type Problem } from "../cluster/checks";
import type { TestNamespace } from "./namespace";

/** Fields of a Pod that a check reads. */
export interface TestPod extends KubernetesObject {
  readonly spec: Pod["spec"];
  readonly status: Parameters<typeof findCondition>[0] & {
    readonly phase?: string;
    readonly podIP?: string;
    readonly containerStatuses?: readonly {
      readonly state: Readonly<Partial<Record<"waiting" | "terminated", { readonly message?: string }>>>;
    }[];
  };
}

/** Spec of a pod with a volume at /data, which Pod Security allows at its strictest level, "restricted". */
export const buildPodSpec = ({ name, image }: TestNamespace, script: string, volume: object) => ({
  serviceAccountName: "check",
  automountServiceAccountToken: false,
  // The first process of a container ignores SIGTERM.
  terminationGracePeriodSeconds: 1,
  securityContext: {
    runAsNonRoot: true,
    runAsUser: 65534,
    runAsGroup: 65534,
    fsGroup: 65534,
    seccompProfile: { type: "RuntimeDefault" },
  },
  containers: [
    {
      name: "check",
      image,
      command: ["busybox", "sh", "-c", script],
      env: [{ name: "ANSWER", value: name }],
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
export function buildNodeObjects(namespace: TestNamespace): readonly object[] {
  const metadata = { name: "check" };
  const spec = { ...buildPodSpec(namespace, SERVE, { emptyDir: {} }), tolerations: [{ operator: "Exists" }] };
  const template = { metadata: { labels: LABELS }, spec };
  return [
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    { apiVersion: "apps/v1", kind: "DaemonSet", metadata, spec: { selector: { matchLabels: LABELS }, template } },
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: LABELS, ports: [{ port: PORT }] } },
  ];
}

const isReady = (one: KubernetesNode | TestPod | undefined): boolean => one !== undefined && reportsReady(one);

/** Waits until a pod runs on each node that is Ready; returns these pods, and what is wrong with the other nodes. */
export async function waitForNodePods(
  namespace: TestNamespace,
  nodes: readonly KubernetesNode[],
  end: number,
): Promise<{ readonly running: readonly TestPod[]; readonly result: CheckResult }> {
  let pods: readonly TestPod[] = [];
  const findPod = ({ metadata }: KubernetesNode) => pods.find((pod) => getDaemonNode(pod) === metadata.name);
  const waited = await pollUntil(end, async () => {
    const found = await namespace.list<TestPod>("pods");
    if (!found.ok) return found;
    pods = found.value.filter(({ metadata }) => metadata.labels?.["app"] === LABELS.app);
    return nodes.every((node) => !isReady(node) || isReady(findPod(node))) ? ok(true) : err("");
  });
  const running = pods.filter(isReady);
  if (!waited.ok && waited.reason !== "") return { running, result: createResult("pods", "unknown", waited.reason) };
  const failed = nodes.filter((node) => !isReady(node) || !isReady(findPod(node)));
  if (failed.length === 0)
    return { running, result: createResult("pods", "well", `run on ${formatNodeCount(running)}`) };
  const explain = async (node: KubernetesNode): Promise<string> => {
    if (!isReady(node))
      return `the node is not Ready: ${findCondition(node.status, "Ready")?.message ?? "it says nothing"}`;
    const pod = findPod(node);
    if (pod !== undefined) return await explainPodFailure(namespace, pod);
    return (await namespace.findLastWarning("daemonset/check")) ?? "Kubernetes has created no pod for it";
  };
  const reasons = await Promise.all(failed.map(async (node) => [node.metadata.name, await explain(node)] as const));
  const problems = groupProblems(reasons, (names, reason) => `no pod runs on ${names}: ${reason}`, suggestRemedy);
  return { running, result: createAttentionResult("pods", problems) };
}

/** Why a pod does not run or has failed: what the scheduler or the kubelet says, or the last warning about it. */
export async function explainPodFailure(namespace: TestNamespace, { metadata, status }: TestPod): Promise<string> {
  const scheduled = findCondition(status, "PodScheduled");
  const { waiting, terminated } = status.containerStatuses?.[0]?.state ?? {};
  const reported = scheduled?.status === "False" ? scheduled.message : (terminated ?? waiting)?.message;
  return toOneLine(
    reported ?? (await namespace.findLastWarning(`pod/${metadata.name}`)) ?? `it is ${status.phase ?? "new"}`,
  );
}

const suggestRemedy = (reason: string): string =>
  /pull|image/i.test(reason)
    ? "let the nodes reach the registry, name a mirror in registries of the cluster file, or another image with --image"
    : "see npm run status, and the pods of the system: kubectl -n kube-system get pods -o wide";

/** Number of nodes with one of these pods. */
export const formatNodeCount = ({ length }: readonly TestPod[]): string =>
  length === 1 ? "1 node" : `${length} nodes`;

/** Problems of nodes, one for each reason; reasons that differ only in addresses and quoted names are the same. */
export function groupProblems(
  reasons: readonly (readonly [node: string, reason: string])[],
  text: (nodes: string, reason: string) => string,
  remedy: string | ((reason: string) => string),
): readonly Problem[] {
  const normalizeReason = (reason: string) => reason.replace(/"[^"]*"|[\d.]+/g, "");
  const kinds = new Map(reasons.map(([, reason]) => [normalizeReason(reason), reason]));
  return [...kinds].map(([kind, reason]) => ({
    text: text(
      formatList(reasons.flatMap(([node, one]) => (normalizeReason(one) === kind ? [node] : [])).sort()),
      toOneLine(reason),
    ),
    remedy: typeof remedy === "string" ? remedy : remedy(reason),
  }));
}

/** A reason on one line. Errors of kubectl exec have the whole command in their URL. */
const toOneLine = (reason: string): string =>
  reason
    .replace(/\?command=[^"\s]*/g, "")
    .trim()
    .replace(/\s+/g, " ");
