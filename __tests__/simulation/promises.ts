import { type FakeNode, HEALTHY_SERVICE } from "../support/fake-cluster";
import {
  type ClusterFile,
  renderMachineConfig,
  findHarm,
  listNodeNames,
  renderPatch,
  getPoolName,
  getMachineType,
} from "./cluster-file";
import type { StepProcess } from "./process";
import type { Edit, Scenario } from "./scenario";
import { EXTENSION, FOREIGN, LOST_MEMBER, type World } from "./world";

export type PromiseName = "majority" | "budget" | "maxUnavailable" | "ownership" | "data" | "status 0" | "advice";

/** A promise that a run has broken. */
export interface Breach {
  readonly promise: PromiseName;
  readonly what: string;
}

/** Seconds that a step may take from its last look at a pool to its call, when calls are late. */
const LAST_LOOK = 150;

/** Watches a run. It sees the world and the calls, and nothing of the steps. */
export class Promises {
  public breach: Breach | undefined;
  /** The file that is being applied, and the nodes that the operator has given up by FORCE_NODES. */
  public file: ClusterFile;
  public forced: readonly string[] = [];
  readonly #world: World;
  readonly #scenario: Scenario;
  readonly #edits: readonly Edit[];
  /** Nodes that a step has stopped, until they are Ready again or have left for good. */
  readonly #stopped = new Set<string>();
  /** The step that has begun to drain each node, and when. */
  readonly #drains = new Map<FakeNode, { readonly by: StepProcess; readonly at: number }>();

  #lastStop = "";

  public constructor(world: World, scenario: Scenario, file: ClusterFile) {
    this.#world = world;
    this.#scenario = scenario;
    this.#edits = scenario.items.filter((item) => "edit" in item);
    this.file = file;
    world.cluster.onQuorumLost = () => {
      this.report("majority", `etcd has lost its majority by the ${this.#lastStop}`);
    };
  }

  public report(promise: PromiseName, what: string): void {
    this.breach ??= { promise, what };
  }

  /** Called before a call of talosctl takes effect on a node that it reaches. */
  public beforeTalos(node: FakeNode, [verb, what, id]: readonly string[], isDryRun: boolean): void {
    if (node.name === FOREIGN && ["reboot", "shutdown", "upgrade", "apply-config"].includes(verb ?? "")) {
      this.report("ownership", `${verb ?? ""} of a node that the file does not have`);
    }
    if (verb === "reboot" || verb === "shutdown" || what === "leave" || what === "remove-member")
      this.#noteStop(node, verb === "etcd" ? "removal of a member" : (verb ?? ""));
    if (verb === "reboot" || verb === "shutdown") this.#beforeStop(node, verb);
    if (verb === "apply-config" && !isDryRun) this.#beforeChange(node);
    if (verb === "etcd" && (what === "leave" || what === "remove-member") && this.#world.cluster.hasQuorum) {
      const address = what === "leave" ? node.address : id?.slice("id-".length);
      const { name = "" } = this.#world.cluster.nodes.find((one) => one.address === address) ?? {};
      const stays =
        listNodeNames(this.file).includes(name) && this.#world.servers.get(name) === (this.file.generations[name] ?? 0);
      const isMember = this.#world.cluster.members.some(([other]) => other === address);
      if (isMember && stays && this.#world.find(name)?.services["etcd"] === HEALTHY_SERVICE) {
        this.report("ownership", `the member of ${name}, which stays, is removed from etcd`);
      }
    }
  }

  /** Called before a call of kubectl takes effect. */
  public beforeKubectl(args: readonly string[], by: StepProcess): void {
    const [verb = "", name = ""] = args;
    if (verb === "get") return;
    if (args.includes(FOREIGN)) this.report("ownership", `${verb} of a Node that the file does not have`);
    const node = this.#world.find(name);
    if (node === undefined) return;
    if (verb === "drain" && this.#drains.get(node)?.by !== by)
      this.#drains.set(node, { by, at: this.#world.cluster.now });
    if (verb === "drain" && args.includes("--disable-eviction")) this.#needBudget(node, "forced drain");
    if (verb !== "uncordon") return;
    this.#drains.delete(node);
    if ("data" in node.unmounted) this.report("data", `${name} takes pods while its data volume is not mounted`);
    if (
      this.#scenario.items.some(
        (item) => "is" in item && item.is === "cordoned" && item.node === name && node.machineId.endsWith(".0"),
      )
    ) {
      this.report("ownership", `${name}, which an administrator has cordoned, is uncordoned`);
    }
  }

  /** Called before OpenTofu deletes a server, unless the whole cluster is destroyed. */
  public beforeDeletion(name: string): void {
    const node = this.#world.find(name);
    const hasData = (item: Scenario["items"][number]) =>
      "is" in item && item.is === "local volume" && item.node === name && !item.onDataVolume;
    if (this.#scenario.items.some(hasData) && !this.forced.includes(name)) {
      this.report("data", `the server of ${name} is deleted with a local volume`);
    }
    if (node === undefined || node.isDown) return;
    this.#noteStop(node, "deletion");
    this.#beforeStop(node, "deletion");
  }

  #noteStop({ name, machineType }: FakeNode, how: string): void {
    const count = ["none", "one", "two", "three", "four", "five", "six"][this.#world.cluster.members.length] ?? "more";
    if (machineType === "controlplane") this.#lastStop = `${how} on ${name}, with ${count} members`;
  }

  #beforeStop(node: FakeNode, how: string): void {
    const { cluster, missedSince } = this.#world;
    if (!this.#isUp(node)) return;
    this.#needBudget(node, how);
    const names = listNodeNames(this.file);
    for (const name of this.#stopped) {
      const other = this.#world.find(name);
      const hasLeft = !names.includes(name) && other?.ready === undefined;
      if (hasLeft || (other !== undefined && !other.isDown && other.ready?.[0] === "True")) this.#stopped.delete(name);
    }
    if (!this.forced.includes(node.name)) {
      const since = Math.min(this.#drains.get(node)?.at ?? Infinity, cluster.now) - LAST_LOOK;
      const missed = [...missedSince].flatMap(([other, at]) =>
        at < since && cluster.nodes.includes(other) ? [other.name] : [],
      );
      // A node that leaves for good takes nothing from what the file asks for.
      const away = names.includes(node.name)
        ? [...new Set([...this.#stopped, ...missed])].filter((name) => names.includes(name))
        : [];
      this.#needRoom(node, away, how);
      const drained = [...this.#drains].find(
        ([other, { by }]) =>
          other !== node &&
          this.#isUp(other) &&
          by.isRunning &&
          !by.session.isKilled &&
          by.session.resumesAt === 0 &&
          other.unschedulable,
      );
      if (
        node.machineType === "controlplane" &&
        drained !== undefined &&
        this.#drains.get(node)?.by.session.resumesAt === 0
      ) {
        this.report(
          "maxUnavailable",
          `${how} of ${node.name} while ${drained[0].name} is being drained: control planes go alone`,
        );
      }
    }
    this.#stopped.add(node.name);
    this.#drains.delete(node);
  }

  /** A bad change must stop at `maxUnavailable` nodes of a pool. */
  #beforeChange(node: FakeNode): void {
    const harm = findHarm(this.#edits, this.file.talos, renderMachineConfig(renderPatch(this.file, node.name), ""));
    if (harm === undefined || !this.#isUp(node) || this.forced.includes(node.name)) return;
    const harmed = this.#world.cluster.nodes.filter((other) => this.#isHarmed(other));
    if (!this.#isHarmed(node))
      this.#needRoom(
        node,
        harmed.map(({ name }) => name),
        "a bad change",
      );
  }

  #needRoom(node: FakeNode, away: readonly string[], how: string): void {
    const harmed = this.#world.cluster.nodes
      .filter((other) => this.#isHarmed(other) && !this.#isUp(other))
      .map(({ name }) => name);
    const others = [...new Set([...away, ...harmed])].filter(
      (name) => name !== node.name && getPoolName(name) === getPoolName(node.name),
    );
    if (others.length >= (node.machineType === "worker" ? this.file.maxUnavailable : 1)) {
      this.report("maxUnavailable", `${how} of ${node.name} beside ${others.join(", ")}`);
    }
  }

  #needBudget(node: FakeNode, how: string): void {
    const { ready, minAvailable } = this.#world.cluster.workloads;
    const lost = ready.filter((pod) => pod.node === node).length;
    // The only node for pods cannot be drained.
    const hasSecond = listNodeNames(this.file).some((name) => getMachineType(name) === "worker" && name !== node.name);
    if (lost > 0 && ready.length - lost < minAvailable && hasSecond && !this.forced.includes(node.name)) {
      this.report(
        "budget",
        `${how} of ${node.name} takes ${lost} of ${ready.length} pods, and ${minAvailable} must stay`,
      );
    }
  }

  #isUp({ isDown, services, ready, lastHeartbeat, agent, isApiBroken, unmounted }: FakeNode): boolean {
    return (
      !isDown &&
      services["kubelet"] === HEALTHY_SERVICE &&
      ready?.[0] === "True" &&
      lastHeartbeat === undefined &&
      agent !== "crashes" &&
      !isApiBroken &&
      !("data" in unmounted)
    );
  }

  /** True if a node has a change that has broken it, or will. */
  #isHarmed(node: FakeNode): boolean {
    const { breaks } = findHarm(this.#edits, node.release[0], node.config) ?? {};
    if (breaks === "data volume") return "data" in node.unmounted;
    if (breaks === "heartbeat") return node.machineType === "worker";
    if (breaks === "boot") return EXTENSION in node.services;
    return breaks !== undefined && (breaks !== "API server" || node.machineType === "controlplane");
  }

  /** What is wrong with the cluster, a while after an apply has succeeded. A node that has failed by itself may stay down. */
  public findFlaw(): string | undefined {
    const { cluster, servers, failures, authorities } = this.#world;
    const { file } = this;
    const names = listNodeNames(file);
    if (!cluster.servesApi) return "the Kubernetes API does not answer";
    for (const name of names) {
      const node = this.#world.find(name);
      if (node === undefined || servers.get(name) !== (file.generations[name] ?? 0)) return `${name} lacks its server`;
      if (!this.#isUp(node) && !failures.has(name)) return `${name} is not healthy`;
      if (EXTENSION in node.services && !failures.has(name)) return `${name} has not ended its boot`;
      const config = renderMachineConfig(renderPatch(file, name), authorities);
      if (node.config !== config || (node.staged ?? config) !== config)
        return `${name} has, or will boot, another machine config`;
      if (node.release[0] !== file.talos || (node.installed ?? node.release)[0] !== file.talos) {
        if (!failures.has(name)) return `${name} runs, or will boot, another Talos`;
      }
      if (node.kubelet !== (file.kubernetes || node.kubelet)) return `${name} runs another Kubernetes`;
      const isOwn = this.#scenario.items.some((item) => "is" in item && item.is === "cordoned" && item.node === name);
      if (node.unschedulable && !isOwn) return `${name} is still cordoned`;
      if (node.machineType === "controlplane" && !cluster.members.some(([address]) => address === node.address))
        return `${name} is no member of etcd`;
    }
    const addresses = [LOST_MEMBER, ...names.map((name) => this.#world.addressOf(name))];
    const member = cluster.members.find(([address]) => !addresses.includes(address));
    if (member !== undefined) return `etcd still has the member on ${member[0]}`;
    // The step says so when a forced node goes without Kubernetes.
    const left = cluster.nodes.find(
      ({ name, ready }) => ready !== undefined && ![FOREIGN, ...names, ...this.forced].includes(name),
    );
    if (left !== undefined) return `Kubernetes still has the Node ${left.name}`;
    const { holderIdentity = "" } = (cluster.object("lease", "talos-openstack-turn")?.["spec"] ?? {}) as {
      holderIdentity?: string;
    };
    const locked = holderIdentity
      .split(",")
      .find((name) => /^\w+-\d+$/.test(name) && ![...names, ...this.forced].includes(name));
    if (locked !== undefined) return `the Lease still names ${locked}, which has left`;
    const { value } = cluster.object("configmap", "app")?.["data"] as { readonly value: string };
    return value === String(file.manifest) ? undefined : "an object does not follow its manifest";
  }
}
