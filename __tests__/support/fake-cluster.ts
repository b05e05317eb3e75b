import type { ExecResult } from "../../runtime/exec";
import { normalizeKind, runKubectl } from "./fake-kubectl";
import { runTalosctl } from "./fake-talosctl";
import { Workloads } from "./fake-workloads";
import { Operator, type Program } from "./operator";
import { refusal } from "./refusal";
import { type FakeService, TALOSCTL_1_13 } from "./talosctl";

export const HEALTHY_SERVICE: FakeService = ["Running", "OK", "Health check successful"];
export const UNHEALTHY_SERVICE: FakeService = ["Running", "Fail", "Started task"];
/** The service of an extension that lacks its `ExtensionServiceConfig`, and so holds up the boot. */
export const UNCONFIGURED: FakeService = ["Waiting", "?", "Waiting for extension service config"];

/** A node, with what Talos and Kubernetes know of it. */
export interface FakeNode {
  readonly name: string;
  readonly machineType: "controlplane" | "worker";
  readonly address: string;
  /** Whether its Talos API is unreachable. */
  isDown: boolean;
  readonly services: Record<string, FakeService>;
  /** Its machine config, and one that counts from its next boot on. */
  config: string;
  staged: string | undefined;
  kubelet: string;
  apiServer: string;
  /** What Talos it runs, and what is installed for its next boot: version and schematic. */
  release: readonly [version: string, schematic: string];
  installed: readonly [version: string, schematic: string] | undefined;
  boots: number;
  /** Version of its static pods' settings, that of the running ones, and whether its kubelet is too busy to replace them. */
  settings: number;
  started: number;
  isBusy: boolean;
  /** Names in its directories. */
  readonly files: Record<string, readonly string[]>;
  /** Why a data volume is not mounted; every other one is. */
  readonly unmounted: Record<string, string>;
  /** Condition Ready of Kubernetes, with its message; undefined if the node is not registered. */
  ready: readonly [status: string, message?: string] | undefined;
  /** Time in its Lease, if it has stopped renewing that. */
  lastHeartbeat?: string | undefined;
  unschedulable: boolean;
  readonly taints: readonly string[];
  readonly labels: Record<string, string>;
  readonly annotations: Record<string, string>;
  /** Labels in its machine config. */
  readonly configuredLabels: readonly string[];
  /** Availability zone of its server. */
  readonly zone: string;
  /** The pod of its pod network; undefined if Kubernetes lists none. */
  agent: "runs" | "crashes" | undefined;
  /** Whether its API server fails to start. */
  isApiBroken: boolean;
  /** Whether its etcd still runs, although the Talos API has stopped. */
  isEtcdLingering: boolean;
  /** True for a Node without Talos, such as a virtual kubelet. */
  readonly isForeign: boolean;
  /** The ID that Talos has made at its first boot, and what machined has logged since the last one. */
  machineId: string;
  log: readonly string[];
}

/** The machine that runs the steps. */
export interface Host {
  readonly seconds: number;
  readonly calls: readonly string[];
  install: (name: string, program: Program) => void;
  read: (path: string) => string;
  write: (path: string, content: string) => unknown;
}

/** Seconds that things take. In most tests they take none. */
export interface Delays {
  /** From the end of a node's Talos API to that of its etcd: seven, as seen with Talos 1.14.1. */
  readonly etcdStop: () => number;
  readonly boot: () => number;
  /** Until Kubernetes misses a kubelet: --node-monitor-grace-period of the controller manager is 50. */
  readonly notReady: () => number;
  readonly podStart: () => number;
}

type Member = readonly [address: string, isLearner?: boolean];

/** Any other object of Kubernetes. */
export interface FakeObject {
  readonly apiVersion?: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    resourceVersion?: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [key: string]: unknown;
}

/** Answers a call, or leaves it to the cluster. */
type Responder = (args: readonly string[]) => string | Partial<ExecResult> | undefined;

/**
 * A cluster behind `talosctl` and `kubectl`, which answer as 1.13.9 and 1.36.3 do: three control planes, three workers. Tests change its
 * nodes and objects, and look at them afterwards.
 */
export class FakeCluster<Machine extends Host = Operator> {
  public readonly operator: Machine;
  public readonly nodes: FakeNode[] = [
    ...[0, 1, 2].map((n) => createFakeNode(`cp-${n}`, "controlplane", `10.0.0.1${n}`)),
    ...[0, 1, 2].map((n) => createFakeNode(`w-${n}`, "worker", `10.0.0.2${n}`)),
  ];
  /** Machines with the same keys that are not part of the cluster. */
  public readonly elsewhere: FakeNode[] = [];
  /** Objects of Kubernetes that are neither nodes nor pods of the control plane. */
  public readonly objects: FakeObject[] = [];
  /** Pods of DaemonSets that the scheduler has not placed. */
  public readonly pendingPods: object[] = [];
  public readonly workloads: Workloads = new Workloads(this);
  public delays: Delays | undefined;
  /** Whether an etcd that runs votes although Talos, which looks every 20 seconds, does not report it as healthy yet. */
  public healthLags = false;
  /** Number of Node objects that kubectl has been sent. */
  public nodesRead = 0;
  public alarm = "";
  /** The address of etcd's leader, and the databases of the members, by theirs. */
  public leader = "10.0.0.10";
  public readonly databases: Record<string, { size: string; inUse: string }> = {};
  /** How the talosctl that is installed prints its answers. */
  public output = TALOSCTL_1_13;
  /** Whether the Kubernetes API is unreachable. */
  public isApiDown = false;
  /** What `talosctl gen config` makes; by default the config that every node has. */
  public rendered = CONFIG;
  /** The patches that the last machine config was made with, a line each. */
  public patches = "";
  /** What `talosctl apply-config --dry-run` says. */
  public dryRun = "Config diff:\n+ token: 8rqsnr.i6vqzvx9kuww2dnc\nApplied configuration without a reboot\n";
  /** What control planes apply to Kubernetes, by the name of each manifest; and URLs that they have or have not fetched yet. */
  public readonly manifests: Record<string, readonly FakeObject[]> = {};
  public urls: readonly string[] = [];
  /** Why Kubernetes refuses to apply an object of this name; undefined if it takes it. */
  public readonly refusals: Record<string, (object: FakeObject, isForced: boolean) => string | undefined> = {};
  /** Called after a node has booted, or has got another config. */
  public after: (node: FakeNode) => void = () => undefined;
  /** Answers that take the place of all others: the first whose words are in the call. */
  public readonly answers: [words: string, answer: string | Partial<ExecResult> | Responder][] = [];
  /** Called when a call, or what it has set off, takes the majority of etcd away. In a test, that call fails. */
  public onQuorumLost: () => void = () => {
    throw new Error("this call has ended the majority of etcd");
  };
  /** Number of calls that the load balancer has spread. */
  public connections = 0;
  /** The last resource version of an object. */
  public version = 100;
  #members: readonly Member[] | undefined;
  #events: { readonly at: number; readonly happen: () => void }[] = [];
  #eventTime: number | undefined;

  public constructor(operator?: Machine) {
    this.operator = operator ?? (new Operator() as Host as Machine);
    this.operator.write("talos/secrets.yaml", "certs: { os: { crt: Y3J0, key: a2V5 } }\n");
    this.operator.install("talosctl", (args) => this.special("talosctl", args) ?? runTalosctl(this, args));
    this.operator.install("kubectl", (args, { input }) => {
      return (
        this.special("kubectl", args) ??
        (this.servesApi ? runKubectl(this, args, input) : refusal("connection refused"))
      );
    });
  }

  /** Members of etcd: address, and whether it is a learner. At first, those of all control planes. */
  public get members(): readonly Member[] {
    return (
      this.#members ?? this.nodes.flatMap((node) => (node.machineType === "worker" ? [] : [[node.address] as const]))
    );
  }

  public set members(members: readonly Member[]) {
    this.#members = members;
  }

  /** Whether more than half of the voters run: https://etcd.io/docs/v3.6/faq/#what-is-failure-tolerance */
  public get hasQuorum(): boolean {
    const voters = this.members.filter(([, isLearner]) => isLearner !== true);
    const runs = ({ isDown, isEtcdLingering, services }: FakeNode) =>
      (!isDown || isEtcdLingering) &&
      (this.healthLags ? services["etcd"]?.[0] === "Running" : services["etcd"]?.[1] === "OK");
    const running = voters.filter(([address]) => this.nodes.some((node) => node.address === address && runs(node)));
    return running.length > voters.length / 2;
  }

  /** Whether the Kubernetes API answers: it needs a majority of etcd, and one API server behind the load balancer. */
  public get servesApi(): boolean {
    const serves = (node: FakeNode) => node.machineType === "controlplane" && !node.isDown && !node.isApiBroken;
    return !this.isApiDown && this.hasQuorum && this.nodes.some(serves);
  }

  /** The time in the cluster, in seconds. */
  public get now(): number {
    return this.#eventTime ?? this.operator.seconds;
  }

  /** Lets something happen after so many seconds; without them, at once. */
  public later(seconds: number | undefined, happen: () => void): void {
    if (seconds === undefined) happen();
    else this.#events = [...this.#events, { at: this.now + seconds, happen }].sort((a, b) => a.at - b.at);
  }

  /** Lets everything happen whose time has come. */
  public catchUp(): void {
    for (let next = this.#events[0]; next !== undefined && next.at <= this.operator.seconds; next = this.#events[0]) {
      this.#events.shift();
      this.#eventTime = next.at;
      next.happen();
      this.workloads.schedule();
      this.#eventTime = undefined;
    }
  }

  /** Makes a change for which a step is responsible, and reports if etcd has no majority after it. A single member has none to keep. */
  public guardQuorum(change: () => void): void {
    const had = this.members.length > 1 && this.hasQuorum;
    const has = () => this.hasQuorum;
    change();
    if (had && !has()) this.onQuorumLost();
  }

  /** Talos stops its API first and etcd later, and does not leave etcd: `Shutdown` in v1alpha1_sequencer.go. */
  public shutDown(node: FakeNode): void {
    const { boots } = node;
    Object.assign(node, { isDown: true, isEtcdLingering: true });
    this.later(this.delays?.etcdStop(), () => {
      this.guardQuorum(() => (node.isEtcdLingering = false));
    });
    this.later(this.delays?.notReady(), () => {
      if (node.isDown && node.boots === boots) this.miss(node);
    });
  }

  /** The node controller marks a Node whose kubelet is silent, and records an event: `monitorNodeHealth` of node_lifecycle_controller.go. */
  public miss(node: FakeNode): void {
    if (node.ready === undefined) return;
    node.ready = ["Unknown"];
    const metadata = { name: `${node.name}.${this.version}`, resourceVersion: String(this.version++) };
    this.objects.push({ kind: "Event", metadata, reason: "NodeNotReady", involvedObject: { name: node.name } });
  }

  /**
   * A node stops renewing its Lease, for so many seconds or for good, and Kubernetes misses it after 50. Talos still finds its kubelet
   * healthy, since it asks only on localhost: services/kubelet.go.
   */
  public cutOff(node: FakeNode, seconds?: number): void {
    node.lastHeartbeat = "before";
    if (seconds !== undefined) this.later(seconds, () => (node.lastHeartbeat = undefined));
    this.later(this.delays?.notReady() ?? 50, () => {
      if (node.lastHeartbeat !== undefined) this.miss(node);
    });
  }

  public reboot(node: FakeNode): void {
    const { delays } = this;
    if (delays !== undefined) this.shutDown(node);
    else this.guardQuorum(() => (node.isDown = true));
    this.later(delays?.boot(), () => {
      if (this.nodes.includes(node)) this.boot(node);
    });
  }

  /** Starts a node with what is installed and staged. */
  public boot(node: FakeNode): void {
    node.release = node.installed ?? node.release;
    node.config = node.staged ?? node.config;
    Object.assign(node, { installed: undefined, staged: undefined, isDown: false, log: [], boots: node.boots + 1 });
    this.after(node);
  }

  /** A member that is removed stops, and its data is deleted: `LeaveCluster` in internal/pkg/etcd/etcd.go of Talos. */
  public removeMember(address: string): void {
    this.guardQuorum(() => (this.members = this.members.filter(([other]) => other !== address)));
    const node = this.nodes.find((one) => one.address === address);
    if (node !== undefined) node.services["etcd"] = ["Finished", "?", "Service finished successfully"];
  }

  /** The input that describes this cluster to a step. */
  public get input() {
    return {
      cluster: "demo",
      endpoint: "demo.example.org",
      secrets: "talos/secrets.yaml",
      nodes: this.nodes.map(({ name, machineType, address }) => ({
        name,
        machineType,
        pool: machineType === "worker" ? "w" : "control-plane",
        address,
      })),
      podNetwork: true,
      sharedAddress: false,
    };
  }

  public node(name: string): FakeNode {
    const found = this.nodes.find((node) => node.name === name || node.address === name);
    if (found === undefined) throw new Error(`there is no node ${name}`);
    return found;
  }

  public object(kind: string, name: string): FakeObject | undefined {
    return this.objects.find(
      (object) => normalizeKind(object.kind) === normalizeKind(kind) && object.metadata.name === name,
    );
  }

  /** Calls that change something, without options that all of them have. */
  public get changes(): readonly string[] {
    return this.operator.calls.flatMap((call) => {
      const [, what] = /(?:--nodes \S+|--request-timeout=\S+) (.*)/.exec(call) ?? [];
      const changes =
        /^(apply-config(?!.*--dry-run)|upgrade |upgrade-k8s --to|reboot|shutdown|bootstrap|image pull|etcd (remove-member|leave)|cordon|uncordon|drain|delete|create|patch|label)/;
      return what !== undefined && changes.test(what) && !what.startsWith("create -f -") ? [what] : [];
    });
  }

  private special(program: string, args: readonly string[]) {
    this.catchUp();
    if (this.answers.length === 0) return undefined;
    const call = [program, ...args].join(" ");
    const result = this.answers.find(([words]) => call.includes(words))?.[1];
    return typeof result === "function" ? result(args) : result;
  }
}

/** A cluster whose steps run on any machine. */
export type AnyCluster = FakeCluster<Host>;

/** The machine config of each node. */
export const CONFIG = "version: v1alpha1\nmachine:\n  type: worker\n";

/** A healthy node. */
export const createFakeNode = (name: string, machineType: FakeNode["machineType"], address: string): FakeNode => ({
  name,
  machineType,
  address,
  isDown: false,
  config: CONFIG,
  staged: undefined,
  boots: 0,
  settings: 1,
  started: 1,
  isBusy: false,
  services: { kubelet: HEALTHY_SERVICE, ...(machineType === "controlplane" ? { etcd: HEALTHY_SERVICE } : {}) },
  kubelet: "v1.35.9",
  apiServer: "v1.35.9",
  release: ["v1.13.9", "old"],
  installed: undefined,
  files: { "/var/lib/etcd": [] },
  unmounted: {},
  ready: ["True"],
  unschedulable: false,
  taints: machineType === "controlplane" ? ["NoSchedule"] : [],
  annotations: {},
  labels: machineType === "controlplane" ? { "node-role.kubernetes.io/control-plane": "" } : {},
  configuredLabels: [],
  zone: "az1",
  agent: undefined,
  isApiBroken: false,
  isEtcdLingering: false,
  isForeign: false,
  machineId: `machine-${name}`,
  log: [],
});
