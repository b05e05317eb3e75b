import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import type { Kubernetes, KubernetesNode } from "../../../runtime/cluster/kubernetes";
import { messageOf } from "../../../runtime/result";
import { clock, insist } from "../../../runtime/wait";
import { some } from "../cli/format";
import { attention, type CheckResult, checkTable, told, worst } from "../cluster/checks";
import { checkLoadBalancers } from "./load-balancers";
import { beforeSignals, TestNamespace, until } from "./namespace";
import { checkNetwork } from "./network";
import { nodeObjects, podsOnNodes } from "./pods";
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
  readonly seconds: number;
  /** Names of the nodes that the cluster must have. */
  readonly nodes?: readonly string[];
  /** True if the cluster must have metrics-server. */
  readonly metrics?: boolean;
}

/** Seconds until everything has to be removed. */
const REMOVAL = 90;

/** Uses a running cluster as people do, and removes everything that this creates. */
export async function checkCluster(
  config: ResolvedClusterConfig,
  kubernetes: Kubernetes,
  options: CheckOptions,
): Promise<ClusterCheck> {
  const nodes = await insist(() => kubernetes.list<KubernetesNode>(["nodes"]));
  const checks = nodes.known ? await useCluster(config, kubernetes, nodes.value, options) : [broken(nodes.reason)];
  return { format: 1, cluster: config.name, status: worst(checks), checks };
}

const broken = (text: string): CheckResult =>
  attention("Kubernetes API", [{ text, remedy: "npm run status shows whether its nodes are healthy" }]);

async function useCluster(
  config: ResolvedClusterConfig,
  kubernetes: Kubernetes,
  nodes: readonly KubernetesNode[],
  { targets, image, seconds, nodes: wanted = [], metrics = false }: CheckOptions,
): Promise<readonly CheckResult[]> {
  const end = clock.now() + seconds;
  const namespace = new TestNamespace(kubernetes);
  const ignoreSignals = beforeSignals(() => namespace.remove(0));
  const checkNodes = async () => {
    // The last third of the time is for the checks from these pods.
    const { running, result } = await podsOnNodes(namespace, nodes, end - seconds / 3);
    return [...missingNodes(wanted, nodes), result, ...(await checkNetwork(namespace, running, targets, end))];
  };
  const created = await namespace.create(nodeObjects(namespace, image));
  const checks = created.known
    ? await Promise.all([
        guarded("pods", checkNodes),
        guarded("volumes", async () => [await checkVolumes(namespace, config, image, end)]),
        guarded("load balancers", async () => [await checkLoadBalancers(namespace, config, end)]),
        guarded("metrics", async () => (metrics ? [await checkMetrics(namespace, end)] : [])),
        guarded("removal", () => namespace.removeLeft().then(() => [])),
      ])
    : [[broken(created.reason)]];
  const removed = await namespace.remove(REMOVAL);
  ignoreSignals();
  const remedy = `kubectl describe namespace ${namespace.name}; a later check tries to remove it again`;
  return [...checks.flat(), ...(removed.known ? [] : [attention("removal", [{ text: removed.reason, remedy }])])];
}

function missingNodes(wanted: readonly string[], nodes: readonly KubernetesNode[]): readonly CheckResult[] {
  const present = new Set(nodes.map(({ metadata }) => metadata.name));
  const missing = wanted.filter((name) => !present.has(name));
  const text = `Kubernetes does not know ${some(missing)} of the cluster file`;
  const remedy = "apply the cluster file, or see npm run status for nodes that have not joined";
  return missing.length === 0 ? [] : [attention("nodes", [{ text, remedy }])];
}

async function checkMetrics(namespace: TestNamespace, end: number): Promise<CheckResult> {
  const shown = await until(end, () => namespace.call(["top", "nodes"]));
  if (shown.known) return told("metrics", "well", "kubectl top shows nodes");
  const remedy =
    "see whether metrics-server runs, and read its log: kubectl -n kube-system logs -l k8s-app=metrics-server";
  return attention("metrics", [{ text: `kubectl top fails: ${shown.reason}`, remedy }]);
}

/** An error makes a check unknown, so that the others and the removal go on. */
async function guarded(name: string, check: () => Promise<readonly CheckResult[]>): Promise<readonly CheckResult[]> {
  try {
    return await check();
  } catch (error) {
    return [told(name, "unknown", messageOf(error))];
  }
}

const WORDS = { well: "works", unknown: "unknown whether everything works", attention: "needs attention" } as const;

/** Formats the results for the screen. */
export const screen = ({ cluster, status, checks }: ClusterCheck): string =>
  `${cluster}  ${WORDS[status]}\n\n${checkTable(checks)}`;
