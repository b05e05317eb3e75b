import { checkCluster, type CheckOptions, type ClusterCheck } from "../../../bin/lib/check/check";
import { resolveTargets } from "../../../bin/lib/check/targets";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { Kubernetes } from "../../../runtime/cluster/kubernetes";
import type { ExecResult } from "../../../runtime/exec";
import { OK } from "../../../runtime/result";
import { Operator } from "../../support/operator";
import { resolveTestConfig } from "../../support/synth";

interface KubernetesObject {
  readonly kind: string;
  readonly metadata: { readonly name: string };
}

const toJson = (value: unknown): string => JSON.stringify(value);
const buildReadyConditions = (status: string, message = "") => [{ type: "Ready", status, message }];

/** What nslookup of busybox 1.35 and 1.37 prints; the second answer is that for IPv6. */
const formatLookup = (name: string, address: string) => `Server:\t\t10.96.0.10
Address:\t10.96.0.10:53

Non-authoritative answer:
Name:\t${name}
Address: ${address}

Non-authoritative answer:
`;

const prefixLines = (question: string, text: string) => text.replace(/^/gm, `${question} `);

/** A cluster behind `kubectl` in which everything works. Tests change its answers, and see what was created and removed. */
export class KubectlCluster {
  public readonly operator = new Operator();
  /** Overrides: the first one whose text is in the call wins. NAMESPACE stands for the check's namespace. */
  public readonly answers: [words: string, answer: string | Partial<ExecResult>][] = [];
  /** What pods answer to each question of the probe. */
  public readonly probe: Record<string, string> = {
    pod: "NAMESPACE",
    service: "NAMESPACE",
    cluster: formatLookup("kubernetes.default.svc.cluster.local", "10.96.0.1"),
    outside: formatLookup("demo.k8s.example.org", "192.0.2.10"),
    egress: "connected",
  };
  public readonly created: KubernetesObject[] = [];
  public options: Partial<CheckOptions> = {};
  public namespace = "";
  public isRemoved = false;

  public constructor() {
    this.operator.install("kubectl", (args, { input = "" }) => this.kubectl(args.slice(3), input));
  }

  /** Runs a check with these options, and a cluster file with these keys. */
  public check(changes: Partial<ClusterFile> = {}, outside?: string, egress?: string): Promise<ClusterCheck> {
    const resolved = resolveTestConfig(changes);
    return checkCluster(resolved, new Kubernetes("kubeconfig", () => Promise.resolve(OK)), {
      targets: resolveTargets(resolved, outside, egress),
      image: "docker.io/library/busybox:1",
      timeoutSeconds: 180,
      ...this.options,
    });
  }

  private kubectl(args: readonly string[], input: string): string | Partial<ExecResult> {
    const call = args.join(" ");
    if (call.includes("apply --server-side")) {
      const { items } = JSON.parse(input) as { readonly items: readonly KubernetesObject[] };
      this.created.push(...items);
      this.namespace = items.find(({ kind }) => kind === "Namespace")?.metadata.name ?? this.namespace;
    }
    const special = this.answers.find(([words]) => call.includes(words))?.[1];
    const result = special ?? this.answer(args, call);
    return typeof result === "string" ? result.replaceAll("NAMESPACE", this.namespace) : result;
  }

  private answer(args: readonly string[], call: string): string {
    const verb = args[0] === "--namespace" ? args[2] : args[0];
    if (verb === "logs") return "NAMESPACE\n";
    if (verb === "exec")
      return Object.entries(this.probe)
        .flatMap(([question, text]) => prefixLines(question, text))
        .join("\n");
    if (verb === "delete") this.isRemoved = true;
    if (verb !== "get") return "";
    if (args[1] === "nodes")
      return toJson({
        items: NODES.map((name) => ({ metadata: { name }, status: { conditions: buildReadyConditions("True") } })),
      });
    if (args[1] === "pods") return toJson({ items: NODES.map(buildPod) });
    if (args[1] === "pod") {
      const spec = { nodeName: args[2] === "write" ? "w-0" : "w-1" };
      return toJson({ metadata: { name: args[2] }, spec, status: { phase: "Succeeded" } });
    }
    if (args[1] === "service") return formatService({ loadBalancer: { ingress: [{ ip: "192.0.2.20" }] } });
    if (args[1] === "storageclasses") return toJson({ items: [STORAGE] });
    if (call.startsWith("get namespaces")) return toJson({ items: [buildNamespace("NAMESPACE", "12:00")] });
    return call.startsWith("get namespace ") ? "" : toJson({ items: [] });
  }
}

const NODES = ["cp-0", "w-0", "w-1"];

const buildPod = (nodeName: string, i: number) => ({
  metadata: { name: `check-${i}`, labels: { app: "check" } },
  spec: { nodeName },
  status: { podIP: `10.244.${i}.5`, phase: "Running", conditions: buildReadyConditions("True") },
});

const STORAGE = {
  metadata: { name: "cinder", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
};

/** The answer for the Service of type LoadBalancer. */
export const formatService = (status: object, metadata: object = {}): string =>
  toJson({ metadata: { name: "public", ...metadata }, status });

export const buildNamespace = (name: string, time: string) => ({
  metadata: { name, creationTimestamp: `2026-01-01T${time}:00Z` },
});

/** The list of pods, in which the pod on w-0 has this status. */
export const formatPods = (status: object): string =>
  toJson({ items: NODES.map((node, i) => (node === "w-0" ? { ...buildPod(node, i), status } : buildPod(node, i))) });

/** The answer for nodes of which w-0 is not Ready. */
export const NOT_READY = toJson({
  items: NODES.map((name) => ({
    metadata: { name },
    status: {
      conditions:
        name === "w-0"
          ? buildReadyConditions("Unknown", "Kubelet stopped posting node status.")
          : buildReadyConditions("True"),
    },
  })),
});
