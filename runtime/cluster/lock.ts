import { log } from "../log";
import { type Check, err, Failure, isNo, OK, ok, type Result, type Status, unwrap } from "../result";
import { getApplyName, requireOpentofu } from "../supervisor";
import { clock, waitFor } from "../wait";
import { hasBooted, STILL_BOOTING } from "./boot";
import type { Cluster } from "./cluster";
import { uncordon } from "./drain";
import { getDatabaseStatus } from "./etcd-database";
import { type HealthExpectations, isHealthy, listFailingDaemonSets, staysHealthy } from "./health";
import { type ChangedNode, DELETE_LEASE, type Lease, readLease, writeLease } from "./lease";
import { type ClusterNode, isControlPlane } from "./nodes";

/** Seconds between renewals, and without one after which a holder counts as dead: those of a kubelet's Lease. */
const RENEW_INTERVAL = 10;
const LEASE_DURATION = 40;

/** Longest wait in seconds for an active holder that keeps one node. Its own waits end sooner. */
const HOLDER_TIMEOUT = 86_400;

/** Time limit in seconds for a change of the Lease. */
const WRITE_TIMEOUT = 60;

/** What must be true when a node is locked. It is checked while no other apply can change a node. */
export interface Condition {
  /**
   * @param locked - names of the other nodes in the Lease
   * @param isBroken - asks whether the node is unhealthy already
   */
  readonly holds: (locked: readonly string[], isBroken: () => Promise<boolean>) => Promise<Check>;
  /** Error for a condition that stays false. */
  readonly formatRefusal: (reason: string) => string;
}

/** Options for locking a node. */
export interface LockOptions {
  /**
   * Number of other nodes that may be locked, or left unhealthy, at the same time.
   *
   * @default 0
   */
  readonly maxOthersDown?: number;
  /**
   * Data volumes that the node must have mounted before it takes pods again.
   *
   * @default - none
   */
  readonly volumes?: readonly string[];
  /** @default - none */
  readonly conditions?: readonly Condition[];
}

/** Why a node cannot be locked yet. Without a refusal, an active holder blocks it. */
interface Blocker {
  readonly reason: string;
  readonly formatRefusal?: (reason: string) => string;
}

/** Runs tasks one after the other. */
function createSerialQueue(): <T>(task: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (task) => {
    const result = last.then(task);
    last = result.catch(() => undefined);
    return result;
  };
}

/**
 * Lock for changes of nodes, shared by all applies on all machines. It limits how many nodes are changed at once, and blocks
 * further changes while a node that was changed before is unhealthy.
 *
 * The Lease is updated by compare-and-swap and survives a killed apply. Its holder renews it, and others wait as long as that goes
 * on. It protects against parallel applies, not against administrators, who can delete it.
 */
export class Lock {
  readonly #cluster: Cluster;
  /** Time limit in seconds for a node to become healthy. */
  readonly #timeoutSeconds: number;
  /** Nodes locked by this process, and those whose change has failed in it. */
  readonly #own = new Set<string>();
  readonly #failed = new Set<string>();
  /** When each state of another holder's entry was first seen. */
  readonly #seen = new Map<string, { readonly state: string; readonly at: number }>();
  readonly #enqueueClaim = createSerialQueue();
  readonly #enqueueWrite = createSerialQueue();
  #transitions = 0;
  #stopRenewing: (() => void) | undefined;

  public constructor(cluster: Cluster, timeoutSeconds: number) {
    this.#cluster = cluster;
    this.#timeoutSeconds = timeoutSeconds;
  }

  /** Waits until a node may be changed, and locks it. Returns what its health is measured against afterwards. */
  public async acquire(node: ClusterNode, options: LockOptions = {}): Promise<HealthExpectations> {
    const { name } = node;
    let [transitions, sinceProgress, sinceBusy] = [this.#transitions, clock.now(), clock.now()];
    const acquired = await waitFor(Infinity, `the lock for ${name}`, async () => {
      const claim = await this.#enqueueClaim(() => this.#claim(node, options));
      if (!("reason" in claim)) return ok(claim);
      const { reason, formatRefusal } = claim;
      // Nodes ahead in the queue do not use up this node's time.
      if (transitions !== this.#transitions) [transitions, sinceProgress] = [this.#transitions, clock.now()];
      if (formatRefusal === undefined) sinceBusy = clock.now();
      else if (clock.now() - Math.max(sinceProgress, sinceBusy) >= this.#timeoutSeconds)
        throw new Failure(formatRefusal(reason));
      if (clock.now() - sinceProgress < HOLDER_TIMEOUT) return err(reason);
      throw new Failure(`${name} is not touched, the lock was not free for a day: ${reason}. Apply again`);
    });
    return unwrap(acquired, String);
  }

  async #claim(
    node: ClusterNode,
    { maxOthersDown = 0, volumes, conditions = [] }: LockOptions,
  ): Promise<HealthExpectations | Blocker> {
    const { name } = node;
    const toBlocker = ({ reason }: { readonly reason: string }): Blocker => ({
      reason,
      formatRefusal: () => `${name} is not touched, the lock cannot be taken: ${reason}. Repair that, then apply again`,
    });
    await requireOpentofu(name);
    const read = await this.#read();
    if (!read.ok) return toBlocker(read);
    const lease = read.value;
    this.#transitions = lease.transitions;
    const before = lease.nodes.find((entry) => entry.node === name);
    const others = lease.nodes.filter((entry) => entry !== before);
    // An entry of its own is there if the answer to an earlier try was lost.
    const active = lease.nodes.filter((entry) => !isOwn(node, entry) && this.#isActive(entry));
    if (active[0] !== undefined) return { reason: describeEntry(active[0]) };
    if (lease.nodes.some(({ isRotation }) => isRotation === true)) {
      throw new Failure(
        `${name} is not touched: a rotation of the CAs was interrupted. Finish it with npm run rotate; if it is done: ${DELETE_LEASE}`,
      );
    }
    // An unhealthy worker does not block a control plane, which may be its cause.
    const counted = others.filter((entry) => !isControlPlane(node) || this.#isControlPlane(entry.node));
    const inProgress = counted.filter((entry) => this.#own.has(entry.node));
    if (inProgress[0] !== undefined && inProgress.length > maxOthersDown)
      return { reason: describeEntry(inProgress[0]) };

    const excused =
      before?.excused === undefined ? await listFailingDaemonSets(this.#cluster, node) : ok(before.excused);
    if (!excused.ok) return toBlocker(excused);
    const expected = { excused: excused.value, ...(volumes === undefined ? {} : { volumes }) };
    // Not by the volumes that it is about to get.
    let broken: Promise<boolean> | undefined;
    const isBroken = () =>
      (broken ??= isHealthy(this.#cluster, node, { ...before, excused: excused.value }).then(isNo));

    const unhealthy: { readonly entry: ChangedNode; readonly reason: string }[] = [];
    const serving: ChangedNode[] = [];
    for (const entry of counted.filter((one) => !inProgress.includes(one))) {
      const isFailure = entry.apply === getApplyName() && (entry.hasFailed || this.#failed.has(entry.node));
      const reason = isFailure ? "" : await this.#findUnhealthyReason(entry);
      // It still serves. If it blocked a node that was left as well, neither would get the config that it waits for.
      if (before !== undefined && reason?.startsWith(STILL_BOOTING) === true) serving.push(entry);
      else if (reason !== undefined) unhealthy.push({ entry, reason });
      else {
        const finished = await this.#finish(entry);
        return finished.ok ? await this.#claim(node, { maxOthersDown, conditions, ...expected }) : toBlocker(finished);
      }
    }
    const [first] = unhealthy;
    // Changing a node that is unhealthy already takes no further one away, and may repair it.
    if (first !== undefined && inProgress.length + unhealthy.length > maxOthersDown && !(await isBroken())) {
      if (inProgress[0] !== undefined && unhealthy.length <= maxOthersDown)
        return { reason: describeEntry(inProgress[0]) };
      const failed = unhealthy.find(({ reason }) => reason === "")?.entry.node;
      if (failed !== undefined) {
        throw new Failure(
          `${name} is not touched: ${failed} has failed in this apply, see its message. Resolve that, or revert the change, then apply again`,
        );
      }
      return {
        reason: `another apply has left ${first.entry.node}, which has not been healthy since: ${first.reason}`,
        formatRefusal: (reason) =>
          `${name} is not touched: ${reason}. Repair that node, then apply again; to ignore it: ${DELETE_LEASE}`,
      };
    }
    const locked = others.filter((entry) => !serving.includes(entry)).map((entry) => entry.node);
    for (const { holds, formatRefusal } of conditions) {
      const check = await holds(locked, isBroken);
      if (!check.ok) return { reason: check.reason, ...(inProgress.length > 0 ? {} : { formatRefusal }) };
    }
    const acquired = await this.#put(lease, { node: name, ...expected });
    return acquired.ok ? expected : toBlocker(acquired);
  }

  /** While the Lease cannot be read, its holder may be unable to renew it, so that time does not count against it. */
  async #read(): Promise<Result<Lease>> {
    const read = await readLease(this.#cluster);
    if (!read.ok) this.#seen.clear();
    return read;
  }

  /** True until an entry of another process has failed, or has stayed the same for too long. */
  #isActive(entry: ChangedNode): boolean {
    const { node, apply, hasFailed, renewals = 0 } = entry;
    if (hasFailed || (apply === getApplyName() && (this.#own.has(node) || this.#failed.has(node)))) return false;
    const state = `${apply} ${renewals}`;
    if (this.#seen.get(node)?.state !== state) this.#seen.set(node, { state, at: clock.now() });
    return clock.now() - (this.#seen.get(node)?.at ?? 0) < LEASE_DURATION;
  }

  /** Locks a node, unless another process has locked or renewed one since the Lease was read. */
  async #put(seen: Lease, entry: Omit<ChangedNode, "apply" | "hasFailed">): Promise<Status> {
    const listForeignEntries = (lease: Lease) => lease.nodes.filter(({ apply }) => apply !== getApplyName());
    const state = (lease: Lease) => JSON.stringify([lease.transitions, listForeignEntries(lease)]);
    const put = await this.#change((lease) => {
      if (state(lease) !== state(seen)) return err("another process has changed it meanwhile");
      const others = lease.nodes.filter(({ node }) => node !== entry.node);
      const nodes = [...others, { ...entry, apply: getApplyName(), hasFailed: false }];
      return ok({ ...lease, transitions: lease.transitions + 1, nodes });
    });
    if (!put.ok) return put;
    this.#own.add(entry.node);
    this.#failed.delete(entry.node);
    // The next renewal makes up for one that fails.
    this.#stopRenewing ??= clock.every(RENEW_INTERVAL, () => this.#change((lease) => ok(this.#renew(lease))));
    return put;
  }

  #renew(lease: Lease): Lease {
    const nodes = lease.nodes.map((entry) =>
      entry.apply === getApplyName() && this.#own.has(entry.node)
        ? { ...entry, renewals: (entry.renewals ?? 0) + 1 }
        : entry,
    );
    return { ...lease, nodes };
  }

  /**
   * Locks a node for maintenance or a rotation, soon or not at all. It takes over from killed maintenance, but never from an apply,
   * which may have left a node half changed.
   */
  public async acquireIfIdle(
    { name }: Pick<ClusterNode, "name">,
    purpose: "maintenance" | "rotation" = "maintenance",
  ): Promise<Status> {
    const isRotation = purpose === "rotation";
    const isInherited = (entry: ChangedNode) =>
      entry.isMaintenance === true || (isRotation && entry.isRotation === true);
    return await waitFor(LEASE_DURATION + RENEW_INTERVAL, "the lock", async () => {
      const read = await this.#read();
      if (!read.ok) return read;
      const { nodes } = read.value;
      const isOther = (entry: ChangedNode) => entry.apply !== getApplyName() && !entry.hasFailed;
      const busy = nodes.filter(isOther).find((entry) => this.#isActive(entry) || !isInherited(entry));
      if (busy !== undefined) {
        const what =
          isInherited(busy) || busy.isRotation === true ? describeEntry(busy) : `an apply is changing ${busy.node}`;
        return err(
          `${what}, or was killed during the change. Let it end, or run it again; if none is running: ${DELETE_LEASE}`,
        );
      }
      const stale = nodes.find((entry) => isInherited(entry) && entry.node !== name);
      if (stale === undefined) {
        const entry = isRotation ? { node: name, isRotation } : { node: name, isMaintenance: true };
        return await this.#put(read.value, entry);
      }
      const forgotten = await this.#forget(stale);
      return forgotten.ok ? err(`${stale.node} was left by a killed command`) : forgotten;
    });
  }

  /** Unlocks a rotation, also one that another process has begun. */
  public async endRotation(): Promise<Status> {
    for (const name of this.#own) this.#disown(name);
    return await this.#removeEntries(({ isRotation }) => isRotation === true);
  }

  /** Forgets a node that has left the cluster, which a killed apply may have locked. */
  public async drop({ name }: ClusterNode): Promise<void> {
    const dropped = await this.#removeEntries(({ node }) => node === name);
    unwrap(dropped, (reason) => `the lock of ${name} cannot be released: ${reason}. Apply again`);
  }

  #isControlPlane(name: string): boolean {
    return this.#cluster.controlPlanes.some((node) => node.name === name);
  }

  /** Reason why a node that another apply has changed is unhealthy; undefined if it is healthy, or has left the cluster. */
  async #findUnhealthyReason(entry: ChangedNode): Promise<string | undefined> {
    const node = this.#cluster.nodes.find(({ name }) => name === entry.node);
    if (node === undefined) return undefined;
    const stays = await staysHealthy(this.#cluster, node, entry);
    if (!stays.ok) return stays.reason;
    // A member that is being defragmented does not answer, which Talos notices only after a while.
    const done = await (entry.isMaintenance === true ? getDatabaseStatus : hasBooted)(this.#cluster, node);
    return done.ok ? undefined : done.reason;
  }

  /** Lets a healthy node that another apply has left take pods again. The entry goes first, which stops a holder that has only paused. */
  async #finish(entry: ChangedNode): Promise<Status> {
    const node = this.#cluster.nodes.find(({ name }) => name === entry.node);
    const forgotten = await this.#forget(entry);
    if (!forgotten.ok || node === undefined) return forgotten;
    return await waitFor(WRITE_TIMEOUT, `${node.name} to take pods again`, () => uncordon(this.#cluster, node));
  }

  /** Removes an entry, unless it has changed since it was read. */
  #forget(entry: ChangedNode): Promise<Status> {
    return this.#change((lease) => {
      const nodes = lease.nodes.filter((other) => JSON.stringify(other) !== JSON.stringify(entry));
      return nodes.length < lease.nodes.length ? ok({ ...lease, nodes }) : err(describeEntry(entry));
    });
  }

  /**
   * Called right before a node is changed: fails unless this apply still holds the lock and OpenTofu is running. Renews the Lease, so
   * that another apply which takes the holder for dead must wait again.
   */
  public async check(node: ClusterNode): Promise<void> {
    await requireOpentofu(node.name);
    const renewed = await this.#changeWithRetry((lease) => {
      if (lease.nodes.some((entry) => isOwn(node, entry))) return this.#renew(lease);
      throw new Failure(
        `${node.name} is not touched: another apply took the lock over. Let only one run at a time, then apply again`,
      );
    });
    unwrap(renewed, (reason) => `${node.name} is not touched, the lock cannot be checked: ${reason}. Apply again`);
  }

  /** Unlocks a node that is healthy or was not changed. */
  public async release(node: ClusterNode): Promise<void> {
    if (!this.#own.has(node.name)) return;
    const released = await this.#removeEntries((entry) => isOwn(node, entry));
    this.#disown(node.name);
    unwrap(released, (reason) => `the lock of ${node.name} cannot be released: ${reason}. Apply again`);
  }

  /**
   * Records the failure of a node, for other steps of this apply and for the next apply.
   *
   * @param expected - for a node that has failed after it was unlocked
   */
  public async fail(node: ClusterNode, expected?: HealthExpectations): Promise<void> {
    if (!this.#own.has(node.name) && expected === undefined) return;
    this.#failed.add(node.name);
    this.#disown(node.name);
    const late =
      expected === undefined ? [] : [{ ...expected, node: node.name, apply: getApplyName(), hasFailed: true }];
    const recorded = await this.#changeWithRetry(({ nodes, ...lease }) => ({
      ...lease,
      nodes: nodes.some((entry) => entry.node === node.name)
        ? nodes.map((entry) => (isOwn(node, entry) ? { ...entry, hasFailed: true } : entry))
        : [...nodes, ...late],
    }));
    // Without renewals, the entry counts as failed soon.
    if (!recorded.ok) log.info(`the failure of ${node.name} cannot be recorded: ${recorded.reason}`);
  }

  #disown(name: string): void {
    this.#own.delete(name);
    if (this.#own.size > 0) return;
    this.#stopRenewing?.();
    this.#stopRenewing = undefined;
  }

  #removeEntries(matches: (entry: ChangedNode) => boolean): Promise<Status> {
    return this.#changeWithRetry((lease) => ({ ...lease, nodes: lease.nodes.filter((entry) => !matches(entry)) }));
  }

  /** Retries, since other processes may change the Lease at the same time. */
  #changeWithRetry(change: (lease: Lease) => Lease): Promise<Status> {
    return waitFor(WRITE_TIMEOUT, "the Lease", () => this.#change((lease) => ok(change(lease))));
  }

  #change(change: (lease: Lease) => Result<Lease>): Promise<Status> {
    return this.#enqueueWrite(async () => {
      const read = await readLease(this.#cluster);
      const changed = read.ok ? change(read.value) : read;
      if (!changed.ok) return changed;
      const isSame = read.ok && JSON.stringify(changed.value) === JSON.stringify(read.value);
      return isSame ? OK : await writeLease(this.#cluster, changed.value);
    });
  }
}

const isOwn = ({ name }: ClusterNode, { node, apply }: ChangedNode): boolean =>
  node === name && apply === getApplyName();

function describeEntry({ node, apply, isMaintenance, isRotation }: ChangedNode): string {
  if (isRotation === true) return "a rotation of the CAs is running";
  if (isMaintenance === true) return `etcd on ${node} is being defragmented`;
  return apply === getApplyName() ? `${node} is being changed` : `another apply is changing ${node}`;
}
