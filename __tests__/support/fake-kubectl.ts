import type { ExecResult } from "../../runtime/exec";
import type { AnyCluster, FakeNode, FakeObject } from "./fake-cluster";
import { refusal } from "./refusal";

/** An object as programs print it. */
export const toJsonLine = (value: unknown): string => `${JSON.stringify(value)}\n`;

const remembered = new Map<string, string>();

/** Computes a text once for each key. The simulation asks for the same ones millions of times. */
export function memoizeText(key: string, compute: () => string): string {
  let text = remembered.get(key);
  if (text === undefined) {
    if (remembered.size > 20_000) remembered.clear();
    remembered.set(key, (text = compute()));
  }
  return text;
}

/** Names of kinds as they are typed, in singular. */
export const normalizeKind = (typed: string): string =>
  memoizeText(typed, () => (typed.split(".")[0] ?? "").toLowerCase().replace(/s$/, ""));

/** Answers a call of kubectl, as 1.36.3 does. */
export function runKubectl(cluster: AnyCluster, args: readonly string[], input = ""): string | Partial<ExecResult> {
  const [verb = "", kind = "", name = "", ...more] = args.slice(3);
  const named = ["drain", "cordon", "uncordon"].includes(verb) ? kind : kind === "node" ? name : "";
  const node = cluster.nodes.find((one) => one.name === named);
  switch (verb) {
    case "get":
      return get(cluster, args.slice(4), kind, name);
    case "annotate":
      for (const change of more.filter((word) => !word.startsWith("--"))) {
        const [key = "", ...value] = change.split("=");
        const annotated = node ?? cluster.object(kind, name)?.metadata;
        if (annotated === undefined) return refusal(`${kind} "${name}" not found`);
        const annotations = { ...annotated.annotations, [key]: value.join("=") };
        if (value.length === 0) {
          for (const gone of [key, key.replace(/-$/, "")]) Reflect.deleteProperty(annotations, gone);
        }
        Object.assign(annotated, { annotations });
      }
      return "";
    case "label":
      for (const { labels } of cluster.nodes.filter((one) => args.includes(one.name))) {
        const [key = "", value] = args.find((one, at) => at > 4 && /=|-$/.test(one))?.split("=") ?? [];
        if (value === undefined) Reflect.deleteProperty(labels, key.slice(0, -1));
        else labels[key] = value;
      }
      return "";
    case "drain":
      return node === undefined ? refusal(`nodes "${kind}" not found`) : drain(cluster, node, args);
    case "cordon":
    case "uncordon":
      if (node !== undefined) node.unschedulable = verb === "cordon";
      cluster.workloads.schedule();
      return "";
    case "delete": {
      if (kind === "node" && node !== undefined) node.ready = undefined;
      cluster.workloads.schedule();
      const object = cluster.object(kind, name);
      if (object !== undefined) cluster.objects.splice(cluster.objects.indexOf(object), 1);
      return "";
    }
    case "create":
      if (kind !== "-f") {
        cluster.objects.push({ kind, metadata: { name } });
        return "";
      }
      return put(cluster, JSON.parse(input) as FakeObject, "create");
    case "replace":
      return put(cluster, JSON.parse(input) as FakeObject, "replace");
    case "patch": {
      const patched: (FakeObject & { data?: Readonly<Record<string, string>> }) | undefined = cluster.object(
        kind,
        name,
      );
      if (patched === undefined) return refusal(`${kind} "${name}" not found`);
      if (args.includes("json")) return patchJson(patched, args.at(-1) ?? "");
      const { data } = JSON.parse(args.at(-1) ?? "") as { readonly data: Readonly<Record<string, null>> };
      patched.data = Object.fromEntries(Object.entries(patched.data ?? {}).filter(([key]) => !(key in data)));
      return "";
    }
    case "apply": {
      if (args.includes("--dry-run=server")) return "";
      const object = JSON.parse(input) as FakeObject & { readonly items?: readonly FakeObject[] };
      const isForced = args.includes("--force-conflicts");
      const refusals = (object.items ?? [object]).flatMap((one) => {
        const refused = cluster.refusals[one.metadata.name]?.(one, isForced);
        if (refused === undefined) put(cluster, one, "apply");
        return refused ?? [];
      });
      return refusals.length === 0 ? "" : refusal(refusals.join("\n"));
    }
    default:
      return "";
  }
}

function put(
  cluster: AnyCluster,
  object: FakeObject,
  how: "create" | "replace" | "apply",
): string | Partial<ExecResult> {
  const present = cluster.object(object.kind, object.metadata.name);
  if (how === "create" && present !== undefined) return refusal("Error from server (AlreadyExists)");
  const { resourceVersion } = object.metadata;
  if (how === "replace" && resourceVersion !== present?.metadata.resourceVersion) {
    return refusal("Error from server (Conflict): the object has been modified");
  }
  if (present !== undefined) cluster.objects.splice(cluster.objects.indexOf(present), 1);
  cluster.objects.push({ ...object, metadata: { ...object.metadata, resourceVersion: String(cluster.version++) } });
  return "";
}

/**
 * Cordons a node, evicts its pods as far as budgets allow, and waits for its kubelet to confirm their end, also with --force:
 * `DeleteOrEvictPods` and `waitForDelete` of k8s.io/kubectl/pkg/drain/drain.go.
 */
function drain(cluster: AnyCluster, node: FakeNode, args: readonly string[]): string | Partial<ExecResult> {
  node.unschedulable = true;
  const { workloads } = cluster;
  const errors = workloads.podsOn(node).flatMap((pod) => {
    if (!args.includes("--disable-eviction") && !workloads.mayEvict(pod)) {
      return `error when evicting pods/"${pod.name}" -n "shop" (will retry after 5s): Cannot evict pod as it would violate the pod's disruption budget.`;
    }
    const hasEnded = workloads.evict(pod) || args.some((word) => word.startsWith("--skip-wait-for-delete-timeout"));
    return hasEnded
      ? []
      : `error when waiting for pod "${pod.name}" in namespace "shop" to terminate: context deadline exceeded`;
  });
  return errors.length === 0 ? "" : refusal(errors.join("\n"));
}

function get(cluster: AnyCluster, args: readonly string[], kind: string, name: string): string {
  const isList = name === "" || name.startsWith("-");
  const desired = normalizeKind(kind);
  const value = (prefix: string) => args.find((word) => word.startsWith(prefix))?.slice(prefix.length);
  if (desired === "node") {
    const only = isList ? (value("metadata.name=") ?? value("kubernetes.io/hostname in (")?.slice(0, -1)) : name;
    const names = only?.split(",");
    const found = cluster.nodes
      .filter((node) => node.ready !== undefined && (names?.includes(node.name) ?? true))
      .map(buildKubernetesNode);
    cluster.nodesRead += found.length;
    return isList ? toJsonLine({ items: found }) : found[0] === undefined ? "" : toJsonLine(found[0]);
  }
  if (args.includes("kube-node-lease")) {
    const registered = cluster.nodes.filter(({ ready }) => ready !== undefined);
    const now = String(cluster.version++);
    return toJsonLine({
      items: registered.map(({ name, lastHeartbeat = now }) => ({
        metadata: { name },
        spec: { renewTime: lastHeartbeat },
      })),
    });
  }
  if (args.some((word) => word.startsWith("k8s-app in (flannel,"))) {
    const hosts = cluster.nodes.filter(({ agent, ready }) => agent !== undefined && ready !== undefined);
    return toJsonLine({ items: [...hosts.map(buildAgentPod), ...cluster.pendingPods] });
  }
  if (value("spec.nodeName=") === "" || (desired === "pod" && args.includes("k8s-app=kube-proxy,tier=node"))) {
    return toJsonLine({ items: cluster.pendingPods });
  }
  if (desired === "pod" && args[args.indexOf("--namespace") + 1] === "kube-system") {
    const hosts = cluster.nodes.filter(({ machineType }) => machineType === "controlplane");
    const isServer = args.includes("k8s-app=kube-apiserver");
    const states = hosts.map((node) => `${node.name} ${node.apiServer} ${node.started} ${canRunPods(node)}`);
    return memoizeText(`pods ${isServer} ${states.join()}`, () => {
      const items = hosts.flatMap(buildControlPlanePods);
      return toJsonLine({
        items: items.filter(({ metadata }) => !isServer || metadata.name.startsWith("kube-apiserver")),
      });
    });
  }
  const reason = /reason=(\w+)/.exec(desired === "event" ? args.join(" ") : "")?.[1];
  const objects = cluster.objects.filter(
    (object) =>
      normalizeKind(object.kind) === desired && (reason === undefined || (object["reason"] ?? reason) === reason),
  );
  const host = desired === "pod" ? cluster.nodes.find((node) => node.name === value("spec.nodeName=")) : undefined;
  if (isList) return toJsonLine({ items: host?.agent === undefined ? objects : [...objects, buildAgentPod(host)] });
  const object = objects.find(({ metadata }) => metadata.name === name);
  return object === undefined ? "" : toJsonLine(object);
}

/** Applies a JSON patch with operations on members of `metadata`. */
function patchJson({ metadata }: FakeObject, patch: string): string | Partial<ExecResult> {
  type Change = { readonly op: string; readonly path: string; readonly value?: unknown };
  for (const { op, path, value } of JSON.parse(patch) as readonly Change[]) {
    const [, , ...names] = path.split("/").map((name) => name.replaceAll("~1", "/"));
    const last = names.pop() ?? "";
    const owner = (names[0] === undefined ? metadata : metadata.annotations) as Record<string, unknown>;
    if (op === "test" && owner[last] !== value) return refusal("the server rejected our request due to an error");
    if (op === "replace") owner[last] = value;
    if (op === "remove") Reflect.deleteProperty(owner, last);
  }
  return "";
}

const buildKubernetesNode = (node: FakeNode) => {
  const [status, message] = node.ready ?? ["Unknown"];
  const key = node.machineType === "controlplane" ? "node-role.kubernetes.io/control-plane" : "example.org/dedicated";
  return {
    kind: "Node",
    metadata: {
      name: node.name,
      labels: { "kubernetes.io/hostname": node.name, ...node.labels },
      annotations: node.annotations,
    },
    spec: { unschedulable: node.unschedulable || undefined, taints: node.taints.map((effect) => ({ key, effect })) },
    status: {
      conditions: [{ type: "Ready", status, message }],
      addresses: [{ type: "InternalIP", address: node.address }],
      nodeInfo: { kubeletVersion: node.kubelet, osImage: `Talos (${node.release[0]})`, machineID: node.machineId },
    },
  };
};

/** The pod of the pod network, with the priority that Talos gives Flannel. */
const buildAgentPod = ({ name, agent, ready }: FakeNode) => ({
  metadata: {
    name: `kube-flannel-${name}`,
    namespace: "kube-system",
    ownerReferences: [{ kind: "DaemonSet", name: "kube-flannel" }],
  },
  spec: { nodeName: name, hostNetwork: true, priorityClassName: "system-node-critical", containers: [] },
  status: { conditions: [{ type: "Ready", status: agent === "runs" && ready?.[0] === "True" ? "True" : "False" }] },
});

/** A pod of kube-proxy for which its node has no room, as Kubernetes 1.37 has reported it on the lab. */
export const buildPendingPod = (node: string) => ({
  metadata: {
    name: "kube-proxy-fcxbq",
    namespace: "kube-system",
    ownerReferences: [{ kind: "DaemonSet", name: "kube-proxy" }],
  },
  spec: {
    affinity: {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: {
          nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] }],
        },
      },
    },
    hostNetwork: true,
    priorityClassName: "system-cluster-critical",
  },
  status: {
    conditions: [
      {
        type: "PodScheduled",
        status: "False",
        reason: "Unschedulable",
        message: "0/4 nodes are available: 1 Insufficient cpu, 3 node(s) didn't satisfy plugin(s) [NodeAffinity].",
      },
    ],
  },
});

/** An API server needs the member of etcd on its own node. */
const canRunPods = ({ isApiBroken, services }: FakeNode): boolean =>
  !isApiBroken && services["etcd"]?.[0] !== "Finished";

/** The static pods of a control plane. */
export const buildControlPlanePods = (node: FakeNode) =>
  ["kube-apiserver", "kube-controller-manager", "kube-scheduler"].map((component) => ({
    metadata: {
      name: `${component}-${node.name}`,
      labels: { tier: "control-plane", "k8s-app": component },
      annotations: { "kubernetes.io/config.source": "file", "talos.dev/config-version": String(node.started) },
    },
    spec: {
      nodeName: node.name,
      containers: [{ name: component, image: `registry.k8s.io/${component}:${node.apiServer}@sha256:ab` }],
    },
    status: {
      conditions: [{ type: "Ready", status: canRunPods(node) ? "True" : "False" }],
    },
  }));
