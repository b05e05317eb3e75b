import { existsSync } from "node:fs";
import { ask, type Call, programs } from "../exec";
import { type Answer, known, unknown, YES, type Yes } from "../result";
import { clock, insist } from "../wait";

/** Fields of a Kubernetes object that an apply reads. */
export interface KubernetesObject {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly resourceVersion?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly { readonly kind: string; readonly name?: string }[];
  };
}

/** Namespace and name of an object, as `default/web`. */
export const idOf = ({ metadata }: KubernetesObject): string => `${metadata.namespace ?? ""}/${metadata.name}`;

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
    readonly hostNetwork?: boolean;
    readonly priorityClassName?: string;
    readonly containers: readonly Container[];
  };
  readonly status: {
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

/** Finds a condition of a node, a pod or a job by type. */
export const conditionOf = (
  { conditions = [] }: { readonly conditions?: readonly Condition[] },
  type: string,
): Condition | undefined => conditions.find((condition) => condition.type === type);

/** True if a node or a pod reports that it is Ready. */
export const reportsReady = ({ status }: { readonly status: Parameters<typeof conditionOf>[0] }): boolean =>
  conditionOf(status, "Ready")?.status === "True";

/** Minimum request timeout of kubectl in seconds. */
const SHORTEST = 5;

/** Number of nodes that one call labels. */
const AT_ONCE = 5;

/** Largest number of nodes that are asked for by name; for more, all are listed. */
const BY_NAME = 100;

/** Seconds after which the kubeconfig is fetched again, since a patch may give it a short life. */
const KUBECONFIG_AGE = 1800;

/** Client of the Kubernetes API that runs kubectl. */
export class Kubernetes {
  readonly #kubeconfig: string;
  readonly #fetch: () => Promise<Yes>;
  readonly #seconds: number;
  #fetching: Promise<Yes> | undefined;
  #fetchedAt = clock.now();

  /** @param fetch - writes the kubeconfig, called if the file does not exist */
  public constructor(kubeconfig: string, fetch: () => Promise<Yes>, seconds = 30) {
    this.#seconds = seconds;
    this.#kubeconfig = kubeconfig;
    this.#fetch = fetch;
  }

  public async call(args: readonly string[], input?: string): Promise<Answer<string>> {
    const fetched = await this.#fetchOnce();
    return fetched.known ? await ask(this.#call(args, this.#seconds, input)) : fetched;
  }

  /** Complete error output of kubectl; undefined if it succeeds. */
  public async refusal(args: readonly string[], input?: string, seconds = this.#seconds): Promise<string | undefined> {
    const fetched = await this.#fetchOnce();
    if (!fetched.known) return fetched.reason;
    const { status, stderr, stdout } = await programs.run(this.#call(args, seconds, input));
    return status === 0 ? undefined : stderr.trim() || stdout.trim() || `kubectl gave no answer in ${seconds}s`;
  }

  #call(args: readonly string[], seconds: number, input?: string): Call {
    const options = ["--kubeconfig", this.#kubeconfig, `--request-timeout=${Math.max(SHORTEST, seconds - 10)}s`];
    return { program: "kubectl", args: [...options, ...args], seconds, ...(input === undefined ? {} : { input }) };
  }

  async #fetchOnce(): Promise<Yes> {
    const exists = existsSync(this.#kubeconfig);
    if (exists && clock.now() - this.#fetchedAt < KUBECONFIG_AGE) return YES;
    this.#fetching ??= this.#fetch();
    const fetched = await this.#fetching;
    this.#fetching = undefined;
    if (fetched.known) this.#fetchedAt = clock.now();
    return exists ? YES : fetched;
  }

  /** Reads an object; undefined if it does not exist. */
  public async find<T extends KubernetesObject>(args: readonly string[]): Promise<Answer<T | undefined>> {
    const answer = await this.call(["get", ...args, "--ignore-not-found", "-o", "json"]);
    if (!answer.known) return answer;
    return known(answer.value.trim() === "" ? undefined : (JSON.parse(answer.value) as T));
  }

  public async list<T extends KubernetesObject>(args: readonly string[]): Promise<Answer<readonly T[]>> {
    const answer = await this.call(["get", ...args, "-o", "json"]);
    return answer.known ? known((JSON.parse(answer.value) as { readonly items: readonly T[] }).items) : answer;
  }

  public async node(name: string): Promise<Answer<KubernetesNode>> {
    const answer = await this.find<KubernetesNode>(["node", name]);
    if (!answer.known) return answer;
    return answer.value === undefined ? unknown(`Kubernetes does not know ${name}`) : known(answer.value);
  }

  /** The Nodes of these names that exist. A few are asked for by name: a list of all for each node would make a rollout quadratic. */
  public async nodes(names: readonly string[]): Promise<Answer<ReadonlyMap<string, KubernetesNode>>> {
    if (names.length === 0) return known(new Map());
    const isFew = names.length <= BY_NAME;
    const selector = isFew ? ["--selector", `kubernetes.io/hostname in (${names.join(",")})`] : [];
    const listed = await this.list<KubernetesNode>(["nodes", ...selector]);
    if (!listed.known) return listed;
    const all = new Map(listed.value.map((node) => [node.metadata.name, node]));
    const found = new Map<string, KubernetesNode>();
    for (const name of names) {
      // The label of a node can be changed.
      const node = all.has(name) || !isFew ? known(all.get(name)) : await this.find<KubernetesNode>(["node", name]);
      if (!node.known) return node;
      if (node.value !== undefined) found.set(name, node.value);
    }
    return known(found);
  }

  /** Sets annotations of a node; undefined removes one. */
  public async annotate(node: string, annotations: Readonly<Record<string, string | undefined>>): Promise<Yes> {
    const change = Object.entries(annotations).flatMap(([key, value]) =>
      value === undefined ? [`${key}-`] : ["--overwrite", `${key}=${value}`],
    );
    return await insist(() => this.do(["annotate", "node", node, ...change]));
  }

  /** Labels the nodes that lack a label, a few in each call: kubectl sends a request for each of them. */
  public async label(nodes: readonly { readonly name: string }[], key: string, value: string): Promise<Yes> {
    const names = nodes.map(({ name }) => name);
    const seen = await this.nodes(names);
    if (!seen.known) return seen;
    const missing = names.filter((name) => seen.value.get(name)?.metadata.labels?.[key] !== value);
    for (let first = 0; first < missing.length; first += AT_ONCE) {
      const some = missing.slice(first, first + AT_ONCE);
      const labelled = await this.do(["label", "nodes", ...some, `${key}=${value}`, "--overwrite"]);
      if (!labelled.known) return labelled;
    }
    return YES;
  }

  /** Runs a command whose output does not matter. */
  public async do(args: readonly string[], input?: string): Promise<Yes> {
    return yes(await this.call(args, input));
  }
}

const yes = (answer: Answer<string>): Yes => (answer.known ? YES : answer);
