import { isMapping, type Json } from "../../runtime/common/json";
import { sha256 } from "../../runtime/common/text";
import type { ResolvedClusterConfig } from "../config/cluster";
import { countNodes } from "../config/nodes";
import { findLastSetter, getMergedValue, listDocumentsByNode } from "../config/rules/patch-order";
import { KUBE_PRISM } from "../config/rules/patch-values";
import { readShippedDocuments } from "./shipped";
import { buildProxyVariables, type SystemSections } from "./system-patches";

/** Sections that determine how Cilium is installed. */
export type CiliumSections = SystemSections &
  Pick<ResolvedClusterConfig, "controlPlane" | "workers" | "cni" | "cloudProvider" | "patches">;

interface InstallJob {
  kind: string;
  metadata: { name: string };
  spec: {
    selector: { matchLabels: Record<string, string> };
    template: {
      metadata: { labels: Record<string, string> };
      spec: { containers: { image: string; env: { name: string; value: string }[] }[] };
    };
  };
}

/** Label with which the Job selects its pods (`manualSelector`, see the manifest). */
const INSTANCE = "app.kubernetes.io/instance";

/**
 * Version in the hash of the Job if the cluster file has none. It never changes: otherwise a new default would be a new
 * Job, with which a new control plane would upgrade Cilium in a running cluster.
 */
const HASH_FALLBACK_VERSION = "1.20.2";

/**
 * Values with which the agents answer for addresses of Services. For each Service, every agent sends a request to Kubernetes each two
 * seconds, which the default limit of 10 in a second does not allow for all addresses of a cluster.
 * https://docs.cilium.io/en/v1.20/network/l2-announcements/#sizing-client-rate-limit
 */
const ANNOUNCEMENTS = { l2announcements: { enabled: true }, k8sClientRateLimit: { qps: 20, burst: 40 } };

/**
 * Manifest that installs Cilium, with the version and values of the cluster file. Without a version in the file it has
 * the default for new clusters, which a running cluster replaces by its own: `preserveCiliumVersion` in runtime/cluster/cilium.ts.
 *
 * A Job cannot be changed, so its name contains a hash of its content: another version or value creates a new Job.
 * https://github.com/siderolabs/talos/issues/11603
 */
export function buildCiliumInstall(config: CiliumSections): Json[] {
  const documents = structuredClone([...readShippedDocuments("manifests/cilium-install.yaml")]);
  const job = documents.find((document) => (document as { kind?: string }).kind === "Job") as unknown as InstallJob;
  const { version, chart, helmImage, values } = config.cni.cilium;
  const { proxy } = config.talos;
  for (const container of job.spec.template.spec.containers) {
    container.image = helmImage ?? container.image;
    for (const variable of container.env) {
      if (variable.name === "CILIUM_VERSION" && version !== undefined) variable.value = version.replace(/^v/, "");
      if (variable.name === "CILIUM_CHART" && chart !== undefined) variable.value = chart;
      // The Job runs on a control plane, so it can do without KubePrism.
      if (variable.name === "KUBERNETES_SERVICE_PORT" && movesKubePrism(config)) variable.value = "6443";
      if (variable.name === "CILIUM_VALUES") {
        // The operator's two replicas must be on different nodes, so with one node the second would never run.
        const small: Json = countNodes(config) === 1 ? { operator: { replicas: 1 } } : {};
        const announced: Json = config.cloudProvider.serviceAddresses === undefined ? {} : ANNOUNCEMENTS;
        const layers = [JSON.parse(variable.value) as Json, small, announced, values];
        variable.value = JSON.stringify(layers.reduce(merge));
      }
    }
    // Helm fetches the chart in a pod, which does not get the environment of its node.
    for (const [name, value] of Object.entries(proxy === undefined ? {} : buildProxyVariables(config, proxy))) {
      container.env.push({ name, value });
    }
  }
  const spec = JSON.stringify(job.spec);
  const hashedSpec =
    version === undefined ? spec.replace(/("CILIUM_VERSION","value":")[^"]*/, `$1${HASH_FALLBACK_VERSION}`) : spec;
  const name = `cilium-install-${sha256(hashedSpec).slice(0, 8)}`;
  job.metadata.name = name;
  job.spec.selector.matchLabels[INSTANCE] = name;
  job.spec.template.metadata.labels[INSTANCE] = name;
  return documents;
}

/** True if patches leave a control plane without KubePrism on its default port. */
const movesKubePrism = (config: CiliumSections): boolean =>
  listDocumentsByNode(config, "controlplane").some((documents) =>
    Object.entries({ enabled: true, port: KUBE_PRISM }).some(([key, defaultValue]) => {
      const path = ["machine", "features", "kubePrism", key];
      // Without `enabled`, KubePrism is off.
      return (
        findLastSetter(documents, path) !== undefined &&
        (getMergedValue(documents, path) ?? KUBE_PRISM) !== defaultValue
      );
    }),
  );

/** Merges values as Helm does: maps are merged, everything else is replaced. */
function merge(base: Json, override: Json): Json {
  if (!isMapping(base) || !isMapping(override)) return override;
  return Object.fromEntries(
    [...new Set([...Object.keys(base), ...Object.keys(override)])].map((key) => {
      const [old, added] = [base[key], override[key]];
      return [key, added === undefined ? (old ?? null) : old === undefined ? added : merge(old, added)];
    }),
  );
}
