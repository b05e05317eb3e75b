import { gzipSync } from "node:zlib";
import {
  FakeCluster,
  type FakeNode,
  createFakeNode,
  type Host,
  UNHEALTHY_SERVICE,
  UNCONFIGURED,
  HEALTHY_SERVICE,
} from "../support/fake-cluster";
import {
  type ClusterFile,
  renderMachineConfig,
  createInitialFile,
  findHarm,
  listNodeNames,
  renderPatch,
  getPoolName,
  TALOS,
  getMachineType,
} from "./cluster-file";
import type { Random } from "./random";
import type { Condition, Edit, Scenario } from "./scenario";

export const APPLIED = "talos-openstack/applied";
const WORKER = "node-role.kubernetes.io/worker";
export const LOST_MEMBER = "10.0.0.199";
export const FOREIGN = "w-00";
/** A service that a node has only while it holds up the boot. */
export const EXTENSION = "ext-tailscale";

/** Addresses that begin like each other. */
const ADDRESSES = [1, 10, 11, 12, 100, 101, 110, 2, 20, 21, 200, 3, 30].map((last) => `10.0.0.${last}`);

const PREPARING = ["Preparing", "?", "Running pre state"] as const;

const buildManifest = (value = "") => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "app", namespace: "shop" },
  data: { value },
});

/** What the first rollout has stored: steps/rollout/applied-manifests.ts. */
const RECORD = {
  kind: "Secret",
  metadata: { name: "talos-openstack-manifests" },
  data: {
    applied: gzipSync(
      JSON.stringify({ names: ["app"], objects: { "ConfigMap/shop/app": JSON.stringify(buildManifest("1")) } }),
    ).toString("base64"),
  },
};

/** The hash that a plan shows for a node. */
export const computeMark = (file: ClusterFile, name: string): string =>
  `${file.talos}-${renderPatch(file, name).replace(/\D/g, "")}-${file.generations[name] ?? 0}`;

/** Servers in a cloud, and what their nodes do by themselves. How they answer calls is in `FakeCluster`. */
export class World {
  public readonly cluster: FakeCluster<Host>;
  /** The `replace` number of each server that exists. */
  public readonly servers = new Map<string, number>();
  /** Failures that no step has caused, by node. */
  public readonly failures = new Map<
    string,
    { readonly is: "dead kubelet" | "shut off"; readonly isRepairable: boolean }
  >();
  /** Since when Kubernetes has known that a node is not Ready. */
  public readonly missedSince = new Map<FakeNode, number>();
  /** The CAs in secrets.yaml of the Talos API and of Kubernetes. */
  public authorities = "b3Mx azhzMQ==";
  readonly #random: Random;
  readonly #edits: readonly Edit[];
  readonly #addresses = new Map<string, string>();
  readonly #free: string[];
  readonly #boots = new Map<FakeNode, number>();

  public constructor(scenario: Scenario, host: Host, random: Random) {
    const cluster = (this.cluster = new FakeCluster(host));
    this.#random = random;
    this.#edits = scenario.items.filter((item) => "edit" in item);
    this.#free = random.shuffle(ADDRESSES);
    cluster.delays = {
      etcdStop: () => 7,
      boot: () => random.between(15, 70),
      notReady: () => random.between(40, 50),
      podStart: () => random.between(1, 12),
    };
    cluster.nodes.length = 0;
    const file = createInitialFile(scenario);
    for (const name of listNodeNames(file)) {
      const node = this.#machine(name, file);
      node.annotations[APPLIED] = computeMark(file, name);
      if (node.machineType === "worker") node.labels[WORKER] = "";
      else node.files["/var/lib/etcd"] = ["member"];
      cluster.nodes.push(node);
      this.servers.set(name, 0);
    }
    cluster.members = [...cluster.members];
    const reboots = this.#edits.some((one) => one.edit === "patch" && one.reboots);
    cluster.dryRun = `Applied configuration ${reboots ? "with" : "without"} a reboot\n`;
    cluster.after = (node) => {
      this.#react(node);
    };
    this.#loadManifest();
    cluster.objects.push(...(cluster.manifests["99-app"] ?? []));
    // A cluster of 60e8eaa lacks the record, and takes its manifests from the first control plane, which must not be new.
    if (this.#edits.some(({ edit }) => edit === "replace") || random.chance(0.8)) cluster.objects.push(RECORD);
    for (const item of scenario.items) if ("is" in item) this.#arrange(item);
  }

  /** A node keeps its port, and with it its address. */
  public addressOf(name: string): string {
    const { size } = this.#addresses;
    if (!this.#addresses.has(name)) this.#addresses.set(name, this.#free.pop() ?? `10.1.${size >> 8}.${size & 255}`);
    return this.#addresses.get(name) ?? "";
  }

  public find(name: string): FakeNode | undefined {
    return this.cluster.nodes.find((node) => node.name === name);
  }

  #machine(name: string, file: ClusterFile): FakeNode {
    const node = createFakeNode(name, getMachineType(name), this.addressOf(name));
    node.config = renderMachineConfig(renderPatch(file, name), this.authorities);
    node.release = [file.talos, "old"];
    node.agent = "runs";
    node.machineId = `${name}.${this.cluster.now}`;
    return node;
  }

  #arrange(condition: Condition): void {
    const { cluster } = this;
    const workers = cluster.nodes.filter(
      ({ machineType, isForeign, name }) => machineType === "worker" && !isForeign && name !== FOREIGN,
    );
    const node = "node" in condition ? this.find(condition.node) : undefined;
    switch (condition.is) {
      case "budget": {
        const hosts = Array.from({ length: condition.replicas }, (_, i) => workers[i % workers.length] as FakeNode);
        cluster.workloads.deploy(condition.minAvailable, hosts);
        return;
      }
      case "tainted pools":
        for (const worker of workers) Object.assign(worker, { taints: ["NoSchedule"] });
        return;
      case "lost member":
        cluster.members = [...cluster.members, [LOST_MEMBER]];
        return;
      case "foreign Node":
        cluster.nodes.push({ ...createFakeNode(FOREIGN, "worker", "10.0.0.19"), isForeign: !condition.hasTalos });
        if (condition.hasTalos) cluster.node(FOREIGN).labels[WORKER] = "";
        return;
      case "local volume": {
        const here = { key: "kubernetes.io/hostname", operator: "In", values: [condition.node] };
        const spec = {
          local: { path: condition.onDataVolume ? "/var/mnt/data/db" : "/var/local-path-provisioner/db" },
          claimRef: { namespace: "shop", name: "db" },
          nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [here] }] } },
        };
        cluster.objects.push({ kind: "PersistentVolume", metadata: { name: "db" }, spec, status: { phase: "Bound" } });
        return;
      }
      case "cordoned":
        if (node !== undefined) node.unschedulable = true;
        return;
      case "sent back":
        // After an evacuation a server has its first image, and its Node has stayed: doc/source/admin/evacuate.rst of Nova.
        if (node !== undefined) node.release = [TALOS.first, "old"];
        return;
      default:
        if (node !== undefined) this.fail(node, condition.is, true);
    }
  }

  /** Lets a node fail by itself. */
  public fail(node: FakeNode, is: "dead kubelet" | "shut off", isNoticed = false): void {
    // A node with a dead kubelet that the file replaces will not be repaired.
    const isReplaced = this.#edits.some(
      (one) => one.edit === "replace" && [node.name, getPoolName(node.name)].includes(one.nodes),
    );
    const isRepairable = !isNoticed || is === "shut off" || !isReplaced;
    this.failures.set(node.name, { is, isRepairable });
    if (is === "shut off") Object.assign(node, { isDown: true, isEtcdLingering: false });
    else node.services["kubelet"] = UNHEALTHY_SERVICE;
    this.cluster.later(isNoticed ? undefined : this.cluster.delays?.notReady(), () => {
      if (!this.failures.has(node.name) || !this.cluster.nodes.includes(node)) return;
      this.cluster.miss(node);
      this.missedSince.set(node, isNoticed ? -Infinity : this.cluster.now);
    });
  }

  /** Ends a node's own failure, or starts its server. */
  public repair(node: FakeNode): void {
    this.failures.delete(node.name);
    this.missedSince.delete(node);
    if (node.isDown && this.servers.has(node.name)) this.cluster.boot(node);
    else if (!node.isDown) this.#startKubelet(node);
  }

  /** Nova deletes a server at once. Its Node and its member of etcd stay. */
  public deleteServer(name: string): void {
    const { cluster } = this;
    const node = this.find(name);
    this.servers.delete(name);
    this.failures.delete(name);
    if (node === undefined) return;
    cluster.guardQuorum(() => Object.assign(node, { isDown: true, isEtcdLingering: false }));
    // Another object, so that nothing happens that the old machine had begun.
    const remains = { ...node, boots: -1 };
    cluster.nodes.splice(cluster.nodes.indexOf(node), 1, ...(node.ready === undefined ? [] : [remains]));
    cluster.later(cluster.delays?.notReady(), () => {
      cluster.miss(remains);
    });
    cluster.workloads.schedule();
  }

  /** A new server boots with the image and the user data of the file. */
  public createServer(name: string, file: ClusterFile): void {
    const { cluster } = this;
    const before = this.find(name);
    const node = this.#machine(name, file);
    const { apiServer = node.apiServer } = cluster.nodes[0] ?? {};
    Object.assign(node, { isDown: true, ready: undefined, kubelet: apiServer, apiServer });
    if (node.machineType === "controlplane") node.services["etcd"] = PREPARING;
    if (before?.ready !== undefined) {
      const { annotations, labels, unschedulable } = before;
      Object.assign(node, { annotations, labels, unschedulable, ready: ["Unknown"] });
    }
    cluster.nodes.splice(before ? cluster.nodes.indexOf(before) : Infinity, 1, node);
    this.servers.set(name, file.generations[name] ?? 0);
    cluster.later(cluster.delays?.boot(), () => {
      if (cluster.nodes.includes(node)) cluster.boot(node);
    });
  }

  /** Starts a new etcd on a node: `Bootstrap` in v1alpha1_server.go of Talos. */
  public bootstrap(node: FakeNode): void {
    this.cluster.members = [[node.address]];
    node.services["etcd"] = HEALTHY_SERVICE;
    node.files["/var/lib/etcd"] = ["member"];
  }

  /** What a node does after a boot, or with another config. */
  #react(node: FakeNode): void {
    const { cluster } = this;
    const hasBooted = (this.#boots.get(node) ?? 0) !== node.boots;
    this.#boots.set(node, node.boots);
    if (this.failures.get(node.name)?.is === "shut off") {
      node.isDown = true;
      return;
    }
    if (hasBooted && node.machineType === "controlplane" && node.services["etcd"]?.[1] !== "OK") this.#join(node);
    if (node.machineType === "controlplane") this.#loadManifest();
    const harm = () => findHarm(this.#edits, node.release[0], node.config);
    const now = harm();
    if (now?.breaks !== "pod network") node.agent = "runs";
    if (now?.breaks !== "API server") node.isApiBroken = false;
    // Volumes are mounted at a boot, and then stay.
    if (now?.breaks !== "data volume") Reflect.deleteProperty(node.unmounted, "data");
    else if (hasBooted && node.machineType === "worker")
      node.unmounted["data"] = "no disks matched selector for volume";
    // A boot that has ended stays so; one that waits ends as soon as the config allows it.
    const lacksConfig =
      this.#edits.some(({ edit }) => edit === "extension") &&
      node.release[0] === TALOS.after &&
      !node.config.includes('"patch":2');
    if (now?.breaks !== "boot" && !lacksConfig) Reflect.deleteProperty(node.services, EXTENSION);
    else if (hasBooted) node.services[EXTENSION] = UNCONFIGURED;
    const isReconnected = now?.breaks !== "heartbeat" && node.lastHeartbeat !== undefined;
    if (isReconnected) node.lastHeartbeat = undefined;
    if (now?.breaks !== "kubelet" && (hasBooted || isReconnected || node.services["kubelet"] === UNHEALTHY_SERVICE))
      this.#startKubelet(node);
    if (now === undefined) return;
    if (now.breaks === "kubelet" && hasBooted) this.#startKubelet(node);
    cluster.later(now.after, () => {
      if (harm() !== now) return;
      if (now.breaks === "pod network") node.agent = "crashes";
      if (now.breaks === "API server") node.isApiBroken = node.machineType === "controlplane";
      if (now.breaks === "heartbeat" && node.machineType === "worker") cluster.cutOff(node);
      if (now.breaks !== "kubelet") return;
      node.services["kubelet"] = UNHEALTHY_SERVICE;
      cluster.later(cluster.delays?.notReady(), () => {
        if (node.services["kubelet"] === UNHEALTHY_SERVICE) cluster.miss(node);
      });
    });
  }

  /** A kubelet registers its Node only when it starts, and tries until the API answers: `registerWithAPIServer` of Kubernetes. */
  #startKubelet(node: FakeNode): void {
    if (this.failures.has(node.name)) return;
    node.services["kubelet"] = HEALTHY_SERVICE;
    this.#retry(node, () => {
      if (node.services["kubelet"] !== HEALTHY_SERVICE || node.lastHeartbeat !== undefined) return true;
      if (this.cluster.servesApi) node.ready = ["True"];
      return this.cluster.servesApi;
    });
  }

  /**
   * A control plane without data joins as a learner, and is promoted: `addMember` and `promoteMember` in services/etcd.go of Talos.
   * etcd adds one learner at a time, none with the address of a member, and none while a member is unreachable: `mayAddMember`.
   */
  #join(node: FakeNode): void {
    const { cluster } = this;
    node.services["etcd"] = PREPARING;
    node.files["/var/lib/etcd"] = [];
    this.#retry(node, () => {
      if (node.services["etcd"] === HEALTHY_SERVICE) return true;
      const { members } = cluster;
      if (!cluster.hasQuorum) return false;
      if (members.some(([address, isLearner]) => address === node.address && isLearner === true)) {
        cluster.members = members.map((member) => (member[0] === node.address ? [node.address] : member));
        node.services["etcd"] = HEALTHY_SERVICE;
        node.files["/var/lib/etcd"] = ["member"];
        return true;
      }
      const runs = ([address]: (typeof members)[number]) =>
        cluster.nodes.some((one) => one.address === address && !one.isDown && one.services["etcd"] === HEALTHY_SERVICE);
      if (members.every(runs)) cluster.members = [...members, [node.address, true]];
      return false;
    });
  }

  /** Tries something every few seconds, until it is done or the node has stopped. */
  #retry(node: FakeNode, attempt: () => boolean): void {
    const { boots } = node;
    this.cluster.later(this.#random.between(2, 10), () => {
      if (node.isDown || node.boots !== boots || attempt()) return;
      this.#retry(node, attempt);
    });
  }

  /** Control planes list the manifests of their configs, and never change an object: controllers/k8s/manifest_apply.go of Talos. */
  #loadManifest(): void {
    const value = /"manifest":(\d)/.exec(this.find("cp-0")?.config ?? "")?.[1];
    this.cluster.manifests["99-app"] = [buildManifest(value)];
  }
}
