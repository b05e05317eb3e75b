import { Cluster } from "../runtime/cluster/cluster";
import { BROKEN_AFTER, drain, isForced, LEAVING, uncordon } from "../runtime/cluster/drain";
import { etcdMembers, memberOn } from "../runtime/cluster/etcd";
import { areReady, isReady, notReady, othersHealthy } from "../runtime/cluster/health";
import type { KubernetesNode } from "../runtime/cluster/kubernetes";
import { volumesOnRootDisk } from "../runtime/cluster/local-volumes";
import { Lock } from "../runtime/cluster/lock";
import { labelReturned } from "../runtime/cluster/node-labels";
import { type ClusterNode, isControlPlane } from "../runtime/cluster/nodes";
import { isOnlyVoter, mayStop } from "../runtime/cluster/quorum";
import { say } from "../runtime/log";
import { all, type Check, Failure, isNo, no, orFail, unknown, YES, type Yes } from "../runtime/result";
import { needOpentofu } from "../runtime/supervisor";
import { clock, listed, waitFor } from "../runtime/wait";
import { isBeingDestroyed } from "./destroying";

/** Nodes of a pool whose names differ only in a final index. Every node has the list of all, which ranges keep short. */
export interface NodeRange extends Pick<ClusterNode, "machineType" | "pool"> {
  readonly prefix: string;
  /** First and last index; none if the prefix is the complete name. */
  readonly indexes?: readonly [number, number];
}

/** The nodes of ranges, without addresses. */
export const expandRanges = (ranges: readonly NodeRange[]): readonly ClusterNode[] =>
  ranges.flatMap(({ prefix, indexes, ...node }) => {
    const [first, last] = indexes ?? [0, 0];
    const names = Array.from({ length: last - first + 1 }, (_, i) => (indexes ? `${prefix}${first + i}` : prefix));
    return names.map((name) => ({ ...node, name, address: "" }));
  });

export interface LeaveInput {
  readonly node: string;
  readonly address: string;
  readonly machineType: string;
  /** Name of the cluster, API host, and path of secrets.yaml. */
  readonly cluster: string;
  readonly endpoint: string;
  readonly secrets: string;
  readonly podNetwork: boolean;
  /** True if a new server replaces the node. */
  readonly returns: boolean;
  /** Nodes of the cluster file, without addresses, which a step in a destroy cannot get. */
  readonly nodes: readonly NodeRange[];
  /** Number of other nodes that may be missing or unhealthy at the same time. */
  readonly besides: number;
  /** Names of the data volumes that its new server takes over. */
  readonly volumes?: readonly string[];
  /** State address of a resource that is missing only if the cluster itself is being destroyed. */
  readonly whole: string;
  readonly seconds: number;
  readonly drainSeconds: number;
  readonly kubernetesApiSeconds: number;
}

/** Seconds to wait for an API before a node keeps its server: a running one answers soon. Less if the operator says that it is lost. */
const API_TIMEOUT = 120;
const LOST_API_TIMEOUT = 30;

/** A node that is leaving the cluster. */
class Leaving {
  readonly #input: LeaveInput;
  readonly #cluster: Cluster;
  readonly #node: ClusterNode;
  /** The other nodes of the cluster file. */
  readonly #others: readonly ClusterNode[];
  readonly #lock: Lock;
  /** The nodes of the cluster file that Kubernetes knows, and this one. */
  #seen: ReadonlyMap<string, KubernetesNode> = new Map();
  /** Nodes that were missing or not Ready at the last check. */
  #awaited: readonly string[] = [];

  public constructor(input: LeaveInput, cluster: Cluster) {
    this.#input = input;
    this.#cluster = cluster;
    const machineType = input.machineType === "controlplane" ? "controlplane" : "worker";
    this.#node = { name: input.node, address: input.address, pool: "", machineType };
    this.#others = expandRanges(input.nodes).filter(({ name }) => name !== input.node);
    this.#lock = new Lock(cluster, input.seconds);
  }

  public async leave(): Promise<void> {
    const { node: name, returns } = this.#input;
    const node = this.#node;
    if (!(await this.#findNodes())) return;
    if (isControlPlane(node) && (await this.#isOnlyControlPlane())) return;
    await this.#protectData();
    if (this.#object === undefined && !isControlPlane(node)) {
      await this.#lock.drop(node);
      say(`${name} is not in the cluster`);
      return;
    }
    if (await this.#isDown()) {
      await this.#forget();
      await this.#lock.drop(node);
      say(`${name} was down, and has left the cluster`);
      return;
    }
    // A broken worker takes nothing away, so it waits for no other node, which may be broken too.
    if (!isControlPlane(node) && (await this.#staysNotReady())) {
      say(`${name} is not Ready, so its pods are not waited for`);
      await this.#stop();
      await this.#lock.drop(node);
    } else await this.#leaveInTurn();
    say(`${name} has left the cluster${returns ? ", and gets a new server" : ""}`);
  }

  async #leaveInTurn(): Promise<void> {
    const { node: name, seconds, drainSeconds } = this.#input;
    const [cluster, node, lock] = [this.#cluster, this.#node, this.#lock];
    // A broken worker may be behind this one in OpenTofu's order.
    const otherwise = this.#input.returns && !isControlPlane(node) ? ", or raise maxUnavailable of its pool" : "";
    const refusal = (reason: string) =>
      `${name} keeps its server, since the cluster is not healthy without it: ${reason}. Repair that${otherwise}, then apply again`;
    await lock.take(node, { conditions: [{ holds: (_, isBroken) => this.#canDoWithout(isBroken), refusal }] });
    try {
      if (this.#object !== undefined) await drain(cluster, node, drainSeconds, lock);
      // A pod may have got a volume here, or a member may have failed, during the waits.
      await this.#protectData();
      if (isControlPlane(node)) {
        orFail(await waitFor(seconds, `etcd to do without ${name}`, () => mayStop(cluster, node, "leave")), refusal);
      }
    } catch (error) {
      // The node is unchanged, so other nodes need not wait for it.
      await lock.check(node);
      const isBack = this.#object === undefined || (await waitFor(60, name, () => uncordon(cluster, node))).known;
      await (isBack ? lock.release(node) : lock.fail(node));
      throw error;
    }
    try {
      await lock.check(node);
      await this.#stop();
      await lock.release(node);
    } catch (error) {
      await lock.fail(node);
      throw error;
    }
  }

  get #object(): KubernetesNode | undefined {
    return this.#seen.get(this.#input.node);
  }

  get #forced(): string {
    return `FORCE_NODES=${this.#input.node} tofu apply`;
  }

  /** Reads the addresses of the nodes, which a destroy step does not get. False if the node has gone without Kubernetes. */
  async #findNodes(): Promise<boolean> {
    const { node: name, kubernetesApiSeconds, returns } = this.#input;
    const node = this.#node;
    // During a restore, all control planes are lost and no API can answer.
    const isRestored = isControlPlane(node) && (process.env["RESTORE_FROM"] ?? "") !== "";
    const limit = Math.min(kubernetesApiSeconds, isRestored ? LOST_API_TIMEOUT : API_TIMEOUT);
    const found = await waitFor(limit, "the Kubernetes API", () => this.#readNodes());
    if (found.known) return true;
    if (!isRestored && !isForced(node)) {
      // Releases up to c3bdb107 shut a member down before they removed it.
      const lost = isControlPlane(node)
        ? ` If its server is shut off, etcd may need it: openstack server start ${name}. If all control planes are lost: npm run restore -- SNAPSHOT.`
        : "";
      throw new Failure(
        `${name} keeps its server, the Kubernetes API does not answer: ${found.reason}. Repair the cluster, then apply again.${lost} To remove the node without draining: ${this.#forced}`,
      );
    }
    // FORCE_NODES skips the drain, but not the check of etcd's majority.
    if (isControlPlane(node) && !isRestored && !(await this.#isOnlyControlPlane())) await this.#leaveEtcd(true);
    const object = returns ? "" : `. Its Node object stays; later: kubectl delete node ${name}`;
    say(`${name} is removed without draining; the Kubernetes API does not answer: ${found.reason}${object}`);
    return false;
  }

  /** Reads the nodes of the cluster file; any others in Kubernetes neither count nor block. */
  async #readNodes(): Promise<Check> {
    const { returns } = this.#input;
    const [cluster, node] = [this.#cluster, this.#node];
    const seen = await cluster.kubernetes.nodes([node, ...this.#others].map(({ name }) => name));
    if (!seen.known) return seen;
    this.#seen = seen.value;
    const registered = this.#others.flatMap((other) => {
      const addresses = seen.value.get(other.name)?.status.addresses ?? [];
      const address = addresses.find(({ type }) => type === "InternalIP")?.address;
      return address === undefined ? [] : [{ ...other, address }];
    });
    cluster.nodes = [...registered, node];
    const isAway = (one: KubernetesNode | undefined) => one === undefined || !isReady(one, cluster.podNetwork);
    // A control plane waits for no worker: it goes first, and a broken worker may be next.
    const counted = this.#others.filter((other) => returns && (isControlPlane(other) || !isControlPlane(node)));
    this.#awaited = counted.flatMap(({ name }) => (isAway(seen.value.get(name)) ? [name] : []));
    return YES;
  }

  /** True if the cluster ends with this server and the operator has agreed; fails without that. */
  async #isOnlyControlPlane(): Promise<boolean> {
    const { node: name, seconds } = this.#input;
    const only = await waitFor(Math.min(seconds, API_TIMEOUT), "the members of etcd", () =>
      isOnlyVoter(this.#cluster, this.#node),
    );
    const anew = `To lose the cluster: RESTORE_FROM=nothing ${this.#forced}`;
    if (only.known && !only.value) return false;
    // In a cluster with one control plane, its name is enough: the bootstrap still refuses an empty etcd.
    const isMeant = (process.env["RESTORE_FROM"] ?? "") !== "" || !this.#others.some(isControlPlane);
    if (isForced(this.#node) && isMeant) return true;
    throw new Failure(
      only.known
        ? `${name} is the only control plane, and the cluster would be lost with its server. ${anew}`
        : `${name} keeps its server, since the members of etcd cannot be listed: ${only.reason}. ${NO_MAJORITY}. ${anew}`,
    );
  }

  /** Fails if the server has data of PersistentVolumes, unless the operator gives it up. */
  async #protectData(): Promise<void> {
    const { node: name, volumes } = this.#input;
    if (isForced(this.#node)) return;
    const found = await waitFor(60, "the PersistentVolumes", () =>
      volumesOnRootDisk(this.#cluster, this.#node, volumes),
    );
    const lost = orFail(
      found,
      (reason) =>
        `${name} keeps its server, since its PersistentVolumes cannot be checked: ${reason}. Apply again. To delete whatever its root disk has: ${this.#forced}`,
    );
    if (lost.length === 0) return;
    throw new Failure(
      `${name} keeps its server, whose root disk has the data of these PersistentVolumes: ${lost.join(", ")}. Move the data and delete them, then apply again. To delete the data: ${this.#forced}`,
    );
  }

  /** True if the node is down and may be removed without draining. Being unreachable is not enough: it must also be not Ready. */
  async #isDown(): Promise<boolean> {
    const { node: name, address, returns, seconds } = this.#input;
    const { talos } = this.#cluster;
    const isShutDown = this.#object?.metadata.annotations?.[LEAVING] !== undefined;
    const limit = Math.min(seconds, isShutDown ? 10 : 60);
    if ((await waitFor(limit, `the Talos API of ${name}`, () => talos.answers(address))).known) return false;
    if (isForced(this.#node) || isShutDown || this.#object === undefined) return true;
    // Replacing a broken node is allowed: that is the purpose of a replacement.
    if (returns && (await listed(`the Node ${name}`, () => notReady(this.#cluster, [name]))).length > 0) return true;
    throw new Failure(
      `${name} does not answer, so its pods cannot be moved: repair it, then apply again. To remove it without draining: ${this.#forced}`,
    );
  }

  /** True if Kubernetes says for a while that the node is not Ready; one that is just rebooting is drained. */
  async #staysNotReady(): Promise<boolean> {
    for (const start = clock.now(); isNo(await areReady(this.#cluster, [this.#node]));) {
      if (clock.now() - start >= BROKEN_AFTER) return true;
      await clock.sleep(5);
    }
    return false;
  }

  /** Check that the cluster stays healthy without the node, and that the nodes that were replaced before it have returned. */
  async #canDoWithout(isBroken: () => Promise<boolean>): Promise<Check> {
    const [cluster, node] = [this.#cluster, this.#node];
    if (!isControlPlane(node)) return await this.#haveReturned();
    const returned = await this.#haveReturned();
    const healthy = returned.known ? await othersHealthy(cluster, node) : returned;
    // Two broken control planes must not wait for each other, but each waits for those that are getting a new server.
    const isMissing = this.#awaited.some((name) => !cluster.nodes.some((other) => other.name === name));
    const mayGo = healthy.known || (isNo(healthy) && !isMissing && (await isBroken()));
    // etcd's own reason comes first: a member that is gone keeps new control planes from joining.
    const may = await mayStop(cluster, node, "leave");
    return may.known && !mayGo ? healthy : may;
  }

  async #haveReturned(): Promise<Check> {
    const { returns, besides } = this.#input;
    const cluster = this.#cluster;
    const fewEnough = (names: readonly string[]): Check => {
      const isAwaited = (other: ClusterNode) => isControlPlane(other) && names.includes(other.name);
      const mayLack = this.#others.some(isAwaited) ? 0 : besides;
      return names.length <= mayLack ? YES : no(`missing or not Ready: ${names.slice(0, 5).join(", ")}`);
    };
    if (!returns) return isControlPlane(this.#node) ? await this.#readNodes() : YES;
    return await all(
      // All nodes are read again only when those that were in the way have returned.
      async () => {
        if (isControlPlane(this.#node)) return YES;
        const still = await notReady(cluster, this.#awaited);
        return still.known ? fewEnough(still.value) : still;
      },
      () => this.#readNodes(),
      () => labelReturned(cluster, this.#seen, this.#node),
      () => Promise.resolve(fewEnough(this.#awaited)),
    );
  }

  /** Stops a node that is running. Its member leaves etcd first: once it is down, the others may be no majority. */
  async #stop(): Promise<void> {
    const { name } = this.#node;
    if (this.#object !== undefined) {
      orFail(
        await this.#cluster.kubernetes.annotate(name, { [LEAVING]: "yes" }),
        (reason) => `${name} cannot be annotated as leaving: ${reason}. Apply again`,
      );
    }
    if (isControlPlane(this.#node)) await this.#leaveEtcd(false);
    await this.#shutDown();
    await this.#forget();
  }

  async #shutDown(): Promise<void> {
    const { talos } = this.#cluster;
    const { name, address } = this.#node;
    await needOpentofu(name);
    let told: Yes = unknown("it has not been asked");
    const down = await waitFor(180, `${name} to shut down`, async () => {
      if (!told.known) {
        // Without --force, Talos would drain the node again.
        const answer = await talos.call(address, ["shutdown", "--force", "--wait=false"]);
        told = answer.known ? YES : answer;
      }
      if ((await talos.answers(address)).known) return told.known ? no("it still answers") : told;
      return told.known || isNo(await areReady(this.#cluster, [this.#node])) ? YES : told;
    });
    if (down.known) return;
    if (!isNo(down) && !isForced(this.#node)) {
      throw new Failure(
        `${name} cannot be shut down: ${down.reason}. Apply again. To delete its server while it runs: ${this.#forced}`,
      );
    }
    say(`${name} has not shut down, and deleting its server stops it: ${down.reason}`);
  }

  async #forget(): Promise<void> {
    const { name } = this.#node;
    // Also after it has left etcd: a control plane that has rebooted since has joined again.
    if (isControlPlane(this.#node)) await this.#leaveEtcd(true);
    const forgotten = () => this.#cluster.kubernetes.do(["delete", "node", name, "--ignore-not-found"]);
    orFail(
      await waitFor(API_TIMEOUT, `the Node object of ${name} to be deleted`, forgotten),
      (reason) => `the Node object of ${name} cannot be deleted: ${reason}. Apply again`,
    );
  }

  async #leaveEtcd(isDown: boolean): Promise<void> {
    const { name } = this.#node;
    orFail(
      await waitFor(180, `${name} to leave etcd`, () => this.#removeMember(isDown)),
      (reason) => `${name} is still a member of etcd, so its server is kept: ${reason}. ${NO_MAJORITY}`,
    );
  }

  /** One attempt to remove the node's member from etcd; succeeds when none is left. */
  async #removeMember(isDown: boolean): Promise<Check> {
    const [cluster, node] = [this.#cluster, this.#node];
    const members = await etcdMembers(cluster, node);
    if (!members.known) return members;
    const member = memberOn(node, members.value);
    if (member === undefined) return YES;
    const may = await mayStop(cluster, node, "leave", isDown);
    if (!may.known) return may;
    await needOpentofu(node.name);
    const runs = isDown ? no("it is down") : await cluster.talos.isHealthy(node.address, "etcd");
    if (!runs.known && !isNo(runs)) return runs;
    let removed = runs.known ? await cluster.talos.call(node.address, ["etcd", "leave"], 60) : runs;
    // A member that is down or broken cannot leave by itself.
    for (const { name, address } of runs.known ? [] : cluster.controlPlanes) {
      if (name === node.name || removed.known) continue;
      removed = await cluster.talos.call(address, ["etcd", "remove-member", member.id]);
    }
    return removed.known ? no(`its member ${member.id} is being removed`) : removed;
  }
}

const NO_MAJORITY =
  "etcd needs a majority of its members for this: start the servers of control planes that are shut off (openstack server start NAME), then apply again. If most of them are lost: npm run restore -- SNAPSHOT";

/**
 * Removes a node from the cluster before its server is deleted: drains it, takes it out of etcd, and shuts it down. Safe to interrupt
 * at any point and to run again.
 */
export async function leave(input: LeaveInput): Promise<void> {
  const isWhole = await waitFor(10, "the state", () => isBeingDestroyed(input.cluster, input.whole));
  if (isWhole.known && isWhole.value) return;
  // Placeholder until the Kubernetes API has listed the nodes: the load balancer picks a control plane, which answers for itself
  // at 127.0.0.1.
  const nodes = [{ name: "any", machineType: "controlplane", pool: "any", address: "127.0.0.1" } as const];
  const cluster = await Cluster.open({ ...input, nodes, sharedAddress: false });
  await new Leaving(input, cluster).leave();
}
