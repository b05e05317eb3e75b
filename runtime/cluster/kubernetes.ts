import { existsSync } from "node:fs";
import { type Command, exec, programs } from "../exec";
import { err, OK, ok, type Result, type Status } from "../result";
import { clock, retryQuery } from "../wait";

/** Fields of a Kubernetes object that an apply reads. */
export interface KubernetesObject {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly resourceVersion?: string;
    readonly generation?: number;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly { readonly kind: string; readonly name?: string }[];
    /** Only with `--show-managed-fields`. */
    readonly managedFields?: readonly FieldManager[];
  };
}

/** Entry of `metadata.managedFields`: who has set which fields. */
export interface FieldManager {
  readonly manager?: string;
  readonly operation?: string;
  readonly apiVersion?: string;
  readonly subresource?: string;
  readonly time?: string;
  readonly fieldsV1?: unknown;
}

/** Namespace and name of an object, as `default/web`. */
export const getObjectId = ({ metadata }: KubernetesObject): string => `${metadata.namespace ?? ""}/${metadata.name}`;

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
}

/** A taint of a Node. */
export interface Taint {
  readonly key: string;
  readonly effect: string;
}

/** Fields of a Node that an apply reads. */
export interface KubernetesNode extends KubernetesObject {
  readonly spec: {
    readonly unschedulable?: boolean;
    readonly taints?: readonly Taint[];
  };
  readonly status: {
    readonly conditions?: readonly Condition[];
    readonly addresses?: readonly { readonly type: string; readonly address: string }[];
    readonly nodeInfo: { readonly kubeletVersion: string; readonly osImage: string; readonly machineID?: string };
    readonly volumesAttached?: readonly { readonly name: string }[];
    readonly volumesInUse?: readonly string[];
  };
}

interface Container {
  readonly name: string;
  readonly image: string;
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
}

/** Fields of a Pod that an apply reads. */
export interface Pod extends KubernetesObject {
  readonly spec: {
    readonly nodeName?: string;
    readonly affinity?: {
      readonly nodeAffinity?: {
        readonly requiredDuringSchedulingIgnoredDuringExecution?: {
          readonly nodeSelectorTerms: readonly {
            readonly matchFields?: readonly { readonly values: readonly string[] }[];
          }[];
        };
      };
    };
    readonly hostNetwork?: boolean;
    readonly priorityClassName?: string;
    readonly containers: readonly Container[];
  };
  readonly status: {
    readonly phase?: string;
    readonly startTime?: string;
    readonly conditions?: readonly Condition[];
    readonly initContainerStatuses?: readonly ContainerStatus[];
    readonly containerStatuses?: readonly ContainerStatus[];
  };
}

interface ContainerStatus {
  readonly state: {
    readonly waiting?: { readonly reason?: string };
    readonly terminated?: { readonly message?: string };
  };
  readonly lastState?: { readonly terminated?: { readonly message?: string } };
}

/** Fields of a Job that an apply reads. */
export interface Job extends KubernetesObject {
  readonly spec: { readonly template: Pick<Pod, "spec"> };
  readonly status?: { readonly active?: number; readonly conditions?: readonly Condition[] };
}

/** Fields of an Event that an apply reads. */
export interface KubernetesEvent extends KubernetesObject {
  readonly involvedObject: KubernetesObject["metadata"];
}

/** Finds a condition of a node, a pod or a job by type. */
export const findCondition = (
  { conditions = [] }: { readonly conditions?: readonly Condition[] },
  type: string,
): Condition | undefined => conditions.find((condition) => condition.type === type);

/** True if a node or a pod reports that it is Ready. */
export const reportsReady = ({ status }: { readonly status: Parameters<typeof findCondition>[0] }): boolean =>
  findCondition(status, "Ready")?.status === "True";

/**
 * Node of a DaemonSet's pod. Until the scheduler finds room for the pod there, only its affinity names the node.
 *
 * https://kubernetes.io/docs/concepts/workloads/controllers/daemonset/#how-daemon-pods-are-scheduled
 */
export function getDaemonNode({ spec }: Pick<Pod, "spec">): string | undefined {
  const required = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return spec.nodeName ?? required?.nodeSelectorTerms[0]?.matchFields?.[0]?.values[0];
}

/** True if a Job has ended in one of these ways; by default in any. */
export const hasEnded = (job: Job | undefined, ways = ["Complete", "Failed"]): boolean =>
  ways.some((type) => findCondition(job?.status ?? {}, type) !== undefined);

/** Minimum request timeout of kubectl in seconds. */
const MIN_REQUEST_TIMEOUT = 5;

/** Number of nodes that one call labels. */
const LABEL_BATCH_SIZE = 5;

/** Largest number of nodes that are asked for by name; for more, all are listed. */
const MAX_NODES_BY_NAME = 100;

/** Seconds after which the kubeconfig is fetched again, since a patch may give it a short life. */
const KUBECONFIG_MAX_AGE = 1800;

/** Client of the Kubernetes API that runs kubectl. */
export class Kubernetes {
  readonly #kubeconfig: string;
  readonly #fetch: () => Promise<Status>;
  readonly #timeoutSeconds: number;
  #fetching: Promise<Status> | undefined;
  #fetchedAt = clock.now();

  /** @param fetch - writes the kubeconfig, called if the file does not exist */
  public constructor(kubeconfig: string, fetch: () => Promise<Status>, timeoutSeconds = 30) {
    this.#timeoutSeconds = timeoutSeconds;
    this.#kubeconfig = kubeconfig;
    this.#fetch = fetch;
  }

  public async call(args: readonly string[], input?: string): Promise<Result<string>> {
    const fetched = await this.#fetchOnce();
    return fetched.ok ? await exec(this.#buildCall(args, this.#timeoutSeconds, input)) : fetched;
  }

  /** Complete error output of kubectl; undefined if it succeeds. */
  public async runForError(
    args: readonly string[],
    input?: string,
    timeoutSeconds = this.#timeoutSeconds,
  ): Promise<string | undefined> {
    const fetched = await this.#fetchOnce();
    if (!fetched.ok) return fetched.reason;
    const { status, stderr, stdout } = await programs.run(this.#buildCall(args, timeoutSeconds, input));
    return status === 0 ? undefined : stderr.trim() || stdout.trim() || `kubectl gave no answer in ${timeoutSeconds}s`;
  }

  #buildCall(args: readonly string[], timeoutSeconds: number, input?: string): Command {
    const requestTimeout = Math.max(MIN_REQUEST_TIMEOUT, timeoutSeconds - 10);
    const options = ["--kubeconfig", this.#kubeconfig, `--request-timeout=${requestTimeout}s`];
    // kubectl remembers the kinds of a host for six hours, also those of a cluster that had this name before.
    const environment = { KUBECACHEDIR: `${this.#kubeconfig}.cache` };
    return { program: "kubectl", args: [...options, ...args], timeoutSeconds, input, environment };
  }

  async #fetchOnce(): Promise<Status> {
    const exists = existsSync(this.#kubeconfig);
    if (exists && clock.now() - this.#fetchedAt < KUBECONFIG_MAX_AGE) return OK;
    this.#fetching ??= this.#fetch();
    const fetched = await this.#fetching;
    this.#fetching = undefined;
    if (fetched.ok) this.#fetchedAt = clock.now();
    return exists ? OK : fetched;
  }

  /** Reads an object; undefined if it does not exist. */
  public async find<T extends KubernetesObject>(args: readonly string[]): Promise<Result<T | undefined>> {
    const result = await this.call(["get", ...args, "--ignore-not-found", "-o", "json"]);
    if (!result.ok) return result;
    return ok(result.value.trim() === "" ? undefined : (JSON.parse(result.value) as T));
  }

  public async list<T extends KubernetesObject>(args: readonly string[]): Promise<Result<readonly T[]>> {
    const result = await this.call(["get", ...args, "-o", "json"]);
    return result.ok ? ok((JSON.parse(result.value) as { readonly items: readonly T[] }).items) : result;
  }

  /** Pods of kube-system, by a selector of labels. */
  public listSystemPods(selector: string): Promise<Result<readonly Pod[]>> {
    return this.list<Pod>(["pods", "--namespace", "kube-system", "--selector", selector]);
  }

  /** Pods that DaemonSets have for a node, with those that still wait for room on it, each with the name of its DaemonSet. */
  public async listDaemonPods(node: string): Promise<Result<readonly (Pod & { readonly daemonSet: string })[]>> {
    // The label keeps the list short where many pods are pending.
    const listOn = (name: string) =>
      this.list<Pod>([
        ...["pods", "--all-namespaces", "--field-selector", `spec.nodeName=${name}`],
        ...["--selector", "controller-revision-hash"],
      ]);
    // First, so that a pod that is scheduled in between is not missed.
    const pending = await listOn("");
    if (!pending.ok) return pending;
    const scheduled = await listOn(node);
    if (!scheduled.ok) return scheduled;
    const pods = [...pending.value.filter((pod) => getDaemonNode(pod) === node), ...scheduled.value];
    return ok(
      pods.flatMap((pod) => {
        const owner = pod.metadata.ownerReferences?.find(({ kind }) => kind === "DaemonSet");
        return owner === undefined ? [] : { ...pod, daemonSet: owner.name ?? "" };
      }),
    );
  }

  public async getNode(name: string): Promise<Result<KubernetesNode>> {
    const result = await this.find<KubernetesNode>(["node", name]);
    if (!result.ok) return result;
    return result.value === undefined ? err(`Kubernetes does not know ${name}`) : ok(result.value);
  }

  /** The Nodes of these names that exist. A few are asked for by name: a list of all for each node would make a rollout quadratic. */
  public async getNodes(names: readonly string[]): Promise<Result<ReadonlyMap<string, KubernetesNode>>> {
    if (names.length === 0) return ok(new Map());
    const isFew = names.length <= MAX_NODES_BY_NAME;
    const selector = isFew ? ["--selector", `kubernetes.io/hostname in (${names.join(",")})`] : [];
    const listed = await this.list<KubernetesNode>(["nodes", ...selector]);
    if (!listed.ok) return listed;
    const all = new Map(listed.value.map((node) => [node.metadata.name, node]));
    const found = new Map<string, KubernetesNode>();
    for (const name of names) {
      // The label of a node can be changed.
      const node = all.has(name) || !isFew ? ok(all.get(name)) : await this.find<KubernetesNode>(["node", name]);
      if (!node.ok) return node;
      if (node.value !== undefined) found.set(name, node.value);
    }
    return ok(found);
  }

  /** Sets annotations of a node; undefined removes one. */
  public async annotate(node: string, annotations: Readonly<Record<string, string | undefined>>): Promise<Status> {
    const change = Object.entries(annotations).flatMap(([key, value]) =>
      value === undefined ? [`${key}-`] : ["--overwrite", `${key}=${value}`],
    );
    return await retryQuery(() => this.do(["annotate", "node", node, ...change]));
  }

  /** Labels the nodes that lack a label, a few in each call: kubectl sends a request for each of them. */
  public async label(nodes: readonly { readonly name: string }[], key: string, value: string): Promise<Status> {
    const names = nodes.map(({ name }) => name);
    const seen = await this.getNodes(names);
    if (!seen.ok) return seen;
    const missing = names.filter((name) => seen.value.get(name)?.metadata.labels?.[key] !== value);
    for (let first = 0; first < missing.length; first += LABEL_BATCH_SIZE) {
      const batch = missing.slice(first, first + LABEL_BATCH_SIZE);
      const labelled = await this.do(["label", "nodes", ...batch, `${key}=${value}`, "--overwrite"]);
      if (!labelled.ok) return labelled;
    }
    return OK;
  }

  /** Runs a command whose output does not matter. */
  public async do(args: readonly string[], input?: string): Promise<Status> {
    const result = await this.call(args, input);
    return result.ok ? OK : result;
  }
}
