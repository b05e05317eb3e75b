import { Cluster, type ClusterInput } from "../runtime/cluster/cluster";
import { BROKEN_AFTER, drain, isForced, LEAVING, uncordon } from "../runtime/cluster/drain";
import { findEtcdMember, listEtcdMembers } from "../runtime/cluster/etcd";
import { areOthersHealthy, areReady, isReady, listNotReady } from "../runtime/cluster/health";
import type { KubernetesNode } from "../runtime/cluster/kubernetes";
import { listVolumesOnRootDisk } from "../runtime/cluster/local-volumes";
import { Lock } from "../runtime/cluster/lock";
import { labelReturned } from "../runtime/cluster/node-labels";
import { type ClusterNode, isControlPlane } from "../runtime/cluster/nodes";
import { isOnlyVoter, mayStop } from "../runtime/cluster/quorum";
import { log } from "../runtime/log";
import { type Check, checkAll, err, Failure, isNo, no, OK, type Status, unwrap } from "../runtime/result";
import { requireOpentofu } from "../runtime/supervisor";
import { clock, listOrFail, waitFor } from "../runtime/wait";
import { isBeingDestroyed } from "./destroy-marker";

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

export interface LeaveInput extends Pick<ClusterInput, "cluster" | "endpoint" | "secrets" | "podNetwork"> {
  readonly node: string;
  readonly address: string;
  readonly machineType: string;
  /** True if a new server replaces the node. */
  readonly isReplaced: boolean;
  /** Nodes of the cluster file, without addresses, which a step in a destroy cannot get. */
  readonly nodes: readonly NodeRange[];
  /** Number of other nodes that may be missing or unhealthy at the same time. */
  readonly maxOthersDown: number;
  /** Names of the data volumes that its new server takes over. */
  readonly volumes?: readonly string[];
  /** State address of a resource that is missing only if the cluster itself is being destroyed. */
  readonly clusterMarker: string;
  readonly timeoutSeconds: number;
  readonly drainSeconds: number;
  readonly kubernetesApiSeconds: number;
}

/** Seconds to wait for an API before a node keeps its server: a running one answers soon. Less if the operator says that it is lost. */
const API_TIMEOUT = 120;
const LOST_API_TIMEOUT = 30;

/** A node that is leaving the cluster. */
class NodeRemoval {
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
    this.#lock = new Lock(cluster, input.timeoutSeconds);
  }

  public async leave(): Promise<void> {
    const { node: name, isReplaced } = this.#input;
    const node = this.#node;
    if (!(await this.#findNodes())) return;
    if (isControlPlane(node) && (await this.#isOnlyControlPlane())) return;
    await this.#protectData();
    if (this.#object === undefined && !isControlPlane(node)) {
      // A worker that is still booting would register before its server is deleted.
      if (!(await this.#isDown())) await this.#stop();
      await this.#lock.drop(node);
      log.info(`${name} is not in the cluster`);
      return;
    }
    if (await this.#isDown()) {
      await this.#forget();
      await this.#lock.drop(node);
      log.info(`${name} was down, and has left the cluster`);
      return;
    }
    // A broken worker takes nothing away, so it waits for no other node, which may be broken too.
    if (!isControlPlane(node) && (await this.#staysNotReady())) {
      log.info(`${name} is not Ready, so its pods are not waited for`);
      await this.#stop();
      await this.#lock.drop(node);
    } else await this.#leaveWithLock();
    log.info(`${name} has left the cluster${isReplaced ? ", and gets a new server" : ""}`);
  }

  async #leaveWithLock(): Promise<void> {
    const { node: name, timeoutSeconds, drainSeconds } = this.#input;
    const [cluster, node, lock] = [this.#cluster, this.#node, this.#lock];
    // A broken worker may be behind this one in OpenTofu's order.
    const alternative = this.#input.isReplaced && !isControlPlane(node) ? ", or raise maxUnavailable of its pool" : "";
    const formatRefusal = (reason: string) =>
      `${name} keeps its server, since the cluster is not healthy without it: ${reason}. Repair that${alternative}, then apply again`;
    await lock.acquire(node, { conditions: [{ holds: (_, isBroken) => this.#canRemove(isBroken), formatRefusal }] });
    try {
      if (this.#object !== undefined) await drain(cluster, node, drainSeconds, lock);
      // A pod may have got a volume here, or a member may have failed, during the waits.
      await this.#protectData();
      if (isControlPlane(node)) {
        unwrap(
          await waitFor(timeoutSeconds, `etcd to do without ${name}`, () => mayStop(cluster, node, "leave")),
          formatRefusal,
        );
      }
    } catch (error) {
      // The node is unchanged, so other nodes need not wait for it.
      await lock.check(node);
      const isBack = this.#object === undefined || (await waitFor(60, name, () => uncordon(cluster, node))).ok;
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

  get #forceCommand(): string {
    return `FORCE_NODES=${this.#input.node} tofu apply`;
  }

  /** Reads the addresses of the nodes, which a destroy step does not get. False if the node has gone without Kubernetes. */
  async #findNodes(): Promise<boolean> {
    const { node: name, kubernetesApiSeconds, isReplaced } = this.#input;
    const node = this.#node;
    // During a restore, all control planes are lost and no API can answer.
    const isRestored = isControlPlane(node) && (process.env["RESTORE_FROM"] ?? "") !== "";
    const limit = Math.min(kubernetesApiSeconds, isRestored ? LOST_API_TIMEOUT : API_TIMEOUT);
    const found = await waitFor(limit, "the Kubernetes API", () => this.#readNodes());
    if (found.ok) return true;
    if (!isRestored && !isForced(node)) {
      // Releases up to c3bdb107 shut a member down before they removed it.
      const lost = isControlPlane(node)
        ? ` If its server is shut off, etcd may need it: openstack server start ${name}. If all control planes are lost: npm run restore -- SNAPSHOT.`
        : "";
      throw new Failure(
        `${name} keeps its server, the Kubernetes API does not answer: ${found.reason}. Repair the cluster, then apply again.${lost} To remove the node without draining: ${this.#forceCommand}`,
      );
    }
    // FORCE_NODES skips the drain, but not the check of etcd's majority.
    if (isControlPlane(node) && !isRestored && !(await this.#isOnlyControlPlane())) await this.#leaveEtcd(true);
    const object = isReplaced ? "" : `. Its Node object stays; later: kubectl delete node ${name}`;
    log.info(`${name} is removed without draining; the Kubernetes API does not answer: ${found.reason}${object}`);
    return false;
  }

  /** Reads the nodes of the cluster file; any others in Kubernetes neither count nor block. */
  async #readNodes(): Promise<Check> {
    const { isReplaced } = this.#input;
    const [cluster, node] = [this.#cluster, this.#node];
    const seen = await cluster.kubernetes.getNodes([node, ...this.#others].map(({ name }) => name));
    if (!seen.ok) return seen;
    this.#seen = seen.value;
    const registered = this.#others.flatMap((other) => {
      const addresses = seen.value.get(other.name)?.status.addresses ?? [];
      const address = addresses.find(({ type }) => type === "InternalIP")?.address;
      return address === undefined ? [] : [{ ...other, address }];
    });
    cluster.nodes = [...registered, node];
    // A control plane waits for no worker: it goes first, and a broken worker may be next.
    const counted = this.#others.filter((other) => isReplaced && (isControlPlane(other) || !isControlPlane(node)));
    this.#awaited = counted.flatMap(({ name }) => (isReady(seen.value.get(name), cluster.podNetwork) ? [] : [name]));
    return OK;
  }

  /** True if the cluster ends with this server and the operator has agreed; fails without that. */
  async #isOnlyControlPlane(): Promise<boolean> {
    const { node: name, timeoutSeconds } = this.#input;
    const only = await waitFor(Math.min(timeoutSeconds, API_TIMEOUT), "the members of etcd", () =>
      isOnlyVoter(this.#cluster, this.#node),
    );
    const resetCommand = `To lose the cluster: RESTORE_FROM=nothing ${this.#forceCommand}`;
    if (only.ok && !only.value) return false;
    // In a cluster with one control plane, its name is enough: the bootstrap still refuses an empty etcd.
    const isConfirmed = (process.env["RESTORE_FROM"] ?? "") !== "" || !this.#others.some(isControlPlane);
    if (isForced(this.#node) && isConfirmed) return true;
    throw new Failure(
      only.ok
        ? `${name} is the only control plane, and the cluster would be lost with its server. ${resetCommand}`
        : `${name} keeps its server, since the members of etcd cannot be listed: ${only.reason}. ${NO_MAJORITY}. ${resetCommand}`,
    );
  }

  /** Fails if the server has data of PersistentVolumes, unless the operator gives it up. */
  async #protectData(): Promise<void> {
    const { node: name, volumes } = this.#input;
    if (isForced(this.#node)) return;
    const found = await waitFor(60, "the PersistentVolumes", () =>
      listVolumesOnRootDisk(this.#cluster, this.#node, volumes),
    );
    const lost = unwrap(
      found,
      (reason) =>
        `${name} keeps its server, since its PersistentVolumes cannot be checked: ${reason}. Apply again. To delete whatever its root disk has: ${this.#forceCommand}`,
    );
    if (lost.length === 0) return;
    throw new Failure(
      `${name} keeps its server, whose root disk has the data of these PersistentVolumes: ${lost.join(", ")}. Move the data and delete them, then apply again. To delete the data: ${this.#forceCommand}`,
    );
  }

  /** True if the node is down and may be removed without draining. Being unreachable is not enough: it must also be not Ready. */
  async #isDown(): Promise<boolean> {
    const { node: name, address, isReplaced, timeoutSeconds } = this.#input;
    const { talos } = this.#cluster;
    const isShutDown = this.#object?.metadata.annotations?.[LEAVING] !== undefined;
    const limit = Math.min(timeoutSeconds, isShutDown ? 10 : 60);
    if ((await waitFor(limit, `the Talos API of ${name}`, () => talos.ping(address))).ok) return false;
    if (isForced(this.#node) || isShutDown || this.#object === undefined) return true;
    // Replacing a broken node is allowed: that is the purpose of a replacement.
    if (isReplaced && (await listOrFail(`the Node ${name}`, () => listNotReady(this.#cluster, [name]))).length > 0)
      return true;
    throw new Failure(
      `${name} does not answer, so its pods cannot be moved: repair it, then apply again. To remove it without draining: ${this.#forceCommand}`,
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
  async #canRemove(isBroken: () => Promise<boolean>): Promise<Check> {
    const [cluster, node] = [this.#cluster, this.#node];
    const returned = await this.#haveReturned();
    if (!isControlPlane(node)) return returned;
    const healthy = returned.ok ? await areOthersHealthy(cluster, node) : returned;
    // Two broken control planes must not wait for each other, but each waits for those that are getting a new server.
    const isMissing = this.#awaited.some((name) => !cluster.nodes.some((other) => other.name === name));
    const mayGo = healthy.ok || (isNo(healthy) && !isMissing && (await isBroken()));
    // etcd's own reason comes first: a member that is gone keeps new control planes from joining.
    const may = await mayStop(cluster, node, "leave");
    return may.ok && !mayGo ? healthy : may;
  }

  async #haveReturned(): Promise<Check> {
    const { isReplaced, maxOthersDown } = this.#input;
    const cluster = this.#cluster;
    const checkMissingCount = (names: readonly string[]): Check => {
      const isAwaited = (other: ClusterNode) => isControlPlane(other) && names.includes(other.name);
      const maxMissing = this.#others.some(isAwaited) ? 0 : maxOthersDown;
      return names.length <= maxMissing ? OK : no(`missing or not Ready: ${names.slice(0, 5).join(", ")}`);
    };
    if (!isReplaced) return isControlPlane(this.#node) ? await this.#readNodes() : OK;
    return await checkAll(
      // All nodes are read again only when those that were in the way have returned.
      async () => {
        if (isControlPlane(this.#node)) return OK;
        const stillMissing = await listNotReady(cluster, this.#awaited);
        return stillMissing.ok ? checkMissingCount(stillMissing.value) : stillMissing;
      },
      () => this.#readNodes(),
      () => labelReturned(cluster, this.#seen, this.#node),
      () => Promise.resolve(checkMissingCount(this.#awaited)),
    );
  }

  /** Stops a node that is running. Its member leaves etcd first: once it is down, the others may be no majority. */
  async #stop(): Promise<void> {
    const { name } = this.#node;
    if (this.#object !== undefined) {
      unwrap(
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
    await requireOpentofu(name);
    let requested: Status = err("it has not been asked");
    const down = await waitFor(180, `${name} to shut down`, async () => {
      if (!requested.ok) {
        // Without --force, Talos would drain the node again.
        const result = await talos.call(address, ["shutdown", "--force", "--wait=false"]);
        requested = result.ok ? OK : result;
      }
      if ((await talos.ping(address)).ok) return requested.ok ? no("it still answers") : requested;
      return requested.ok || isNo(await areReady(this.#cluster, [this.#node])) ? OK : requested;
    });
    if (down.ok) return;
    if (!isNo(down) && !isForced(this.#node)) {
      throw new Failure(
        `${name} cannot be shut down: ${down.reason}. Apply again. To delete its server while it runs: ${this.#forceCommand}`,
      );
    }
    log.info(`${name} has not shut down, and deleting its server stops it: ${down.reason}`);
  }

  async #forget(): Promise<void> {
    const { name } = this.#node;
    // Also after it has left etcd: a control plane that has rebooted since has joined again.
    if (isControlPlane(this.#node)) await this.#leaveEtcd(true);
    const deleteNode = () => this.#cluster.kubernetes.do(["delete", "node", name, "--ignore-not-found"]);
    unwrap(
      await waitFor(API_TIMEOUT, `the Node object of ${name} to be deleted`, deleteNode),
      (reason) => `the Node object of ${name} cannot be deleted: ${reason}. Apply again`,
    );
  }

  async #leaveEtcd(isDown: boolean): Promise<void> {
    const { name } = this.#node;
    unwrap(
      await waitFor(180, `${name} to leave etcd`, () => this.#removeMember(isDown)),
      (reason) => `${name} is still a member of etcd, so its server is kept: ${reason}. ${NO_MAJORITY}`,
    );
  }

  /** One attempt to remove the node's member from etcd; succeeds when none is left. */
  async #removeMember(isDown: boolean): Promise<Check> {
    const [cluster, node] = [this.#cluster, this.#node];
    const members = await listEtcdMembers(cluster, node);
    if (!members.ok) return members;
    const member = findEtcdMember(node, members.value);
    if (member === undefined) return OK;
    const may = await mayStop(cluster, node, "leave", isDown);
    if (!may.ok) return may;
    await requireOpentofu(node.name);
    const runs = isDown ? no("it is down") : await cluster.talos.isHealthy(node.address, "etcd");
    if (!runs.ok && !isNo(runs)) return runs;
    let removed = runs.ok ? await cluster.talos.call(node.address, ["etcd", "leave"], 60) : runs;
    // A member that is down or broken cannot leave by itself.
    for (const { name, address } of runs.ok ? [] : cluster.controlPlanes) {
      if (name === node.name || removed.ok) continue;
      removed = await cluster.talos.call(address, ["etcd", "remove-member", member.id]);
    }
    return removed.ok ? no(`its member ${member.id} is being removed`) : removed;
  }
}

const NO_MAJORITY =
  "etcd needs a majority of its members for this: start the servers of control planes that are shut off (openstack server start NAME), then apply again. If most of them are lost: npm run restore -- SNAPSHOT";

/**
 * Removes a node from the cluster before its server is deleted: drains it, takes it out of etcd, and shuts it down. Safe to interrupt
 * at any point and to run again.
 */
export async function leave(input: LeaveInput): Promise<void> {
  const isDestroying = await waitFor(10, "the state", () => isBeingDestroyed(input.cluster, input.clusterMarker));
  if (isDestroying.ok && isDestroying.value) return;
  // Placeholder until the Kubernetes API has listed the nodes: the load balancer picks a control plane, which answers for itself
  // at 127.0.0.1.
  const nodes = [{ name: "any", machineType: "controlplane", pool: "any", address: "127.0.0.1" } as const];
  const cluster = await Cluster.open({ ...input, nodes, sharedAddress: false });
  await new NodeRemoval(input, cluster).leave();
}
