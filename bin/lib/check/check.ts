import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import type { Kubernetes, KubernetesNode } from "../../../runtime/cluster/kubernetes";
import { getMessage } from "../../../runtime/result";
import { pollUntil, retryQuery } from "../../../runtime/wait";
import { formatList } from "../cli/format";
import {
  type CheckResult,
  createAttentionResult,
  createResult,
  findWorstStatus,
  formatCheckTable,
} from "../cluster/checks";
import { checkLoadBalancers } from "./load-balancers";
import { cleanUpOnSignal, TestNamespace } from "./namespace";
import { checkNetwork } from "./network";
import { buildNodeObjects, waitForNodePods } from "./pods";
import type { Targets } from "./targets";
import { checkVolumes } from "./volumes";

/** Output of `npm run check -- --json`. */
export interface ClusterCheck {
  /** Incremented when a key is removed or changes its meaning, but not for new keys. */
  readonly format: 1;
  readonly cluster: string;
  /** Worst status of the checks, without notes. */
  readonly status: "well" | "unknown" | "attention";
  readonly checks: readonly CheckResult[];
}

/** Settings of a check. */
export interface CheckOptions {
  readonly targets: Targets;
  /** Image with busybox. */
  readonly image: string;
  /** Time limit, without the removal. */
  readonly timeoutSeconds: number;
  /** Names of the nodes that the cluster must have. */
  readonly nodes?: readonly string[];
  /** True if the cluster must have metrics-server. */
  readonly metrics?: boolean;
}

/** Seconds until everything has to be removed. */
const REMOVAL_TIMEOUT = 90;

/** Uses a running cluster as people do, and removes everything that this creates. */
export async function checkCluster(
  config: ResolvedClusterConfig,
  kubernetes: Kubernetes,
  options: CheckOptions,
): Promise<ClusterCheck> {
  const nodes = await retryQuery(() => kubernetes.list<KubernetesNode>(["nodes"]));
  const checks = nodes.ok ? await runChecks(config, kubernetes, nodes.value, options) : [toApiFailure(nodes.reason)];
  return { format: 1, cluster: config.name, status: findWorstStatus(checks), checks };
}

const toApiFailure = (text: string): CheckResult =>
  createAttentionResult("Kubernetes API", [{ text, remedy: "npm run status shows whether its nodes are healthy" }]);

async function runChecks(
  config: ResolvedClusterConfig,
  kubernetes: Kubernetes,
  nodes: readonly KubernetesNode[],
  { targets, image, timeoutSeconds, nodes: desired = [], metrics = false }: CheckOptions,
): Promise<readonly CheckResult[]> {
  const namespace = new TestNamespace(kubernetes, image, timeoutSeconds);
  const ignoreSignals = cleanUpOnSignal(() => namespace.remove(0));
  const checkNodes = async () => {
    // The last third of the time is for the checks from these pods.
    const { running, result } = await waitForNodePods(namespace, nodes, namespace.end - timeoutSeconds / 3);
    return [...checkMissingNodes(desired, nodes), result, ...(await checkNetwork(namespace, running, targets))];
  };
  const created = await namespace.create(buildNodeObjects(namespace));
  const checks = created.ok
    ? await Promise.all([
        runGuarded("pods", checkNodes),
        runGuarded("volumes", async () => [await checkVolumes(namespace, config)]),
        runGuarded("load balancers", async () => [await checkLoadBalancers(namespace, config)]),
        runGuarded("metrics", async () => (metrics ? [await checkMetrics(namespace)] : [])),
        runGuarded("removal", () => namespace.removeStale().then(() => [])),
      ])
    : [[toApiFailure(created.reason)]];
  const removed = await namespace.remove(REMOVAL_TIMEOUT);
  ignoreSignals();
  const remedy = `kubectl describe namespace ${namespace.name}; a later check tries to remove it again`;
  return [
    ...checks.flat(),
    ...(removed.ok ? [] : [createAttentionResult("removal", [{ text: removed.reason, remedy }])]),
  ];
}

function checkMissingNodes(desired: readonly string[], nodes: readonly KubernetesNode[]): readonly CheckResult[] {
  const present = new Set(nodes.map(({ metadata }) => metadata.name));
  const missing = desired.filter((name) => !present.has(name));
  const text = `Kubernetes does not know ${formatList(missing)} of the cluster file`;
  const remedy = "apply the cluster file, or see npm run status for nodes that have not joined";
  return missing.length === 0 ? [] : [createAttentionResult("nodes", [{ text, remedy }])];
}

async function checkMetrics(namespace: TestNamespace): Promise<CheckResult> {
  const shown = await pollUntil(namespace.end, () => namespace.call(["top", "nodes"]));
  if (shown.ok) return createResult("metrics", "well", "kubectl top shows nodes");
  const remedy =
    "see whether metrics-server runs, and read its log: kubectl -n kube-system logs -l k8s-app=metrics-server";
  return createAttentionResult("metrics", [{ text: `kubectl top fails: ${shown.reason}`, remedy }]);
}

/** An error makes a check unknown, so that the others and the removal go on. */
const runGuarded = (name: string, check: () => Promise<readonly CheckResult[]>): Promise<readonly CheckResult[]> =>
  check().catch((error: unknown) => [createResult(name, "unknown", getMessage(error))]);

const STATUS_LABELS = {
  well: "works",
  unknown: "unknown whether everything works",
  attention: "needs attention",
} as const;

/** Formats the results for the screen. */
export const formatClusterCheck = ({ cluster, status, checks }: ClusterCheck): string =>
  `${cluster}  ${STATUS_LABELS[status]}\n\n${formatCheckTable(checks)}`;
