import { requireBooted } from "../../runtime/cluster/boot";
import { revokeCiliumRights } from "../../runtime/cluster/cilium";
import { isForced, movePods, uncordon } from "../../runtime/cluster/drain";
import { areOthersHealthy, type HealthExpectations, isUp, staysHealthy } from "../../runtime/cluster/health";
import type { Condition } from "../../runtime/cluster/lock";
import { forgetManifests } from "../../runtime/cluster/manifests";
import { type ClusterNode, isControlPlane } from "../../runtime/cluster/nodes";
import { mayStop } from "../../runtime/cluster/quorum";
import { requireVolumes } from "../../runtime/cluster/volumes";
import { log } from "../../runtime/log";
import type { NodeSpec } from "../../runtime/node/spec";
import { isUnmounting } from "../../runtime/node/without-volumes";
import { type Check, OK, unwrap } from "../../runtime/result";
import { requireOpentofu } from "../../runtime/supervisor";
import { checkTwice, clock, waitFor } from "../../runtime/wait";
import { applyConfig, type ConfigChange, diffNode, getVolumeNames, readNodeState } from "./compare";
import { type NodeChange, queryTalos, type Rollout } from "./context";
import type { Pool } from "./pool";
import { preserveRelease, reboot, upgradeTalos } from "./upgrade";

/**
 * Seconds for which the first nodes of a pool must stay healthy before the next one is touched. Kubernetes misses a kubelet only after
 * 50 seconds.
 */
const CANARY_SECONDS = 60;

/** Annotation of a node that is up to date, with its mark. */
export const APPLIED = "talos-openstack/applied";
/** Its value during a change. */
export const CHANGING = "changing";

/** Place of a node in a rollout. */
export interface Placement {
  readonly pool: Pool;
  /** True for the first nodes of a pool, which are watched for longer. */
  readonly isCanary: boolean;
  /** True if the comparison has found that the change needs a reboot. */
  readonly reboots: boolean;
}

/** Changes a node while it holds the lock. Returns what its health was measured against. */
export async function changeNode(
  rollout: Rollout,
  node: ClusterNode,
  desired: NodeSpec,
  { pool, isCanary, reboots }: Placement,
): Promise<HealthExpectations> {
  const { cluster, lock, timeoutSeconds } = rollout;
  const { name } = node;
  const volumes = getVolumeNames(desired);
  const [controlPlane, capacity] = buildConditions(rollout, node, pool, reboots);
  const lockOptions = { maxOthersDown: pool.maxUnavailable - 1, volumes, conditions: [controlPlane, capacity] };
  const { excused = [] } = await lock.acquire(node, lockOptions);
  const change: NodeChange = {
    node,
    desired,
    expected: { excused },
    // A pull or a drain can take many minutes, in which another node may have failed.
    requireSafeToStop: async () => {
      const canStop = () => (isControlPlane(node) ? mayStop(cluster, node, "reboot") : pool.hasCapacityFor(name));
      const { formatRefusal } = isControlPlane(node) ? controlPlane : capacity;
      unwrap(await waitFor(timeoutSeconds, `the cluster to do without ${name}`, canStop), formatRefusal);
      await lock.check(node);
    },
  };
  try {
    // Otherwise an apply of the old file would skip the node, if this one is killed before it has noted the new mark.
    unwrap(
      await cluster.kubernetes.annotate(name, { [APPLIED]: CHANGING }),
      (reason) => `${name} is not touched, since it cannot be annotated: ${reason}. Apply again`,
    );
    let diff = await diffNode(rollout, node, desired);
    if (diff.installer !== undefined) {
      await upgradeTalos(rollout, change, diff.installer);
      // The node is drained and has just rebooted, so another reboot is allowed.
      diff = await diffNode({ ...rollout, allowReboots: true }, node, desired);
    }
    if (diff.config?.reboots === true) await movePods(cluster, node, rollout.drainSeconds, lock);
    await deliverConfig(rollout, change, diff.config, () => lock.check(node));
    await finish(rollout, change, isCanary);
    await lock.release(node);
  } catch (error) {
    await lock.fail(node);
    throw error;
  }
  pool.recordChanged(name);
  await cleanUpManifests(rollout, node);
  return { excused, volumes };
}

/** A node that is unhealthy already waits for less, since its change may be the repair. */
function buildConditions(
  { cluster }: Rollout,
  node: ClusterNode,
  pool: Pool,
  reboots: boolean,
): readonly [Condition, Condition] {
  const { name } = node;
  return [
    {
      holds: async (_, isBroken) => {
        const healthy = await areOthersHealthy(cluster, node);
        if (!isControlPlane(node)) return healthy;
        if (healthy.ok) return reboots ? await mayStop(cluster, node, "reboot") : OK;
        return (await isBroken()) ? OK : healthy;
      },
      formatRefusal: (reason) =>
        `${name} is not touched while the control plane is not healthy: ${reason}. Repair that, then apply again`,
    },
    {
      holds: async (locked) => (isControlPlane(node) ? OK : await pool.hasCapacityFor(name, locked)),
      formatRefusal: (reason) =>
        `${name} is not touched, since maxUnavailable of the pool ${pool.name} is ${pool.maxUnavailable}; ${reason}. Repair or replace these nodes, or raise maxUnavailable, then apply again`,
    },
  ];
}

/**
 * Gives a control plane its machine config while the Kubernetes API is down, so without the lock and a drain. The usual change follows
 * when the API is back.
 */
export async function repairControlPlane(rollout: Rollout, node: ClusterNode, desired: NodeSpec): Promise<void> {
  const { cluster, timeoutSeconds } = rollout;
  const { name } = node;
  // An upgrade needs Kubernetes.
  const current = { ...desired, version: "", schematic: "" };
  const { config } = await diffNode(rollout, node, current);
  if (config === undefined) return;
  log.info(`${name} gets its machine config without Kubernetes${isForced(node) ? ", as FORCE_NODES allows" : ""}`);
  const requireSafeToStop = async () => {
    unwrap(
      await waitFor(timeoutSeconds, `etcd to do without ${name}`, () => mayStop(cluster, node, "reboot")),
      (reason) => `${name} is not rebooted, since etcd needs it: ${reason}. Repair that, then apply again`,
    );
    await requireOpentofu(name);
  };
  const change = { node, desired: current, expected: {}, requireSafeToStop };
  await deliverConfig(rollout, change, config, () => requireOpentofu(name));
}

async function deliverConfig(
  rollout: Rollout,
  change: NodeChange,
  config: ConfigChange | undefined,
  requireLock: () => Promise<void>,
): Promise<void> {
  const { cluster, timeoutSeconds } = rollout;
  const { node } = change;
  const { name, address } = node;
  if (config?.reboots === true) {
    const bootId = await queryTalos(rollout, node, () => cluster.talos.getBootId(address));
    await requireLock();
    // The staged config takes effect at the reboot. An apply that is killed before it finds the same difference again.
    await applyConfig(cluster, node, config.config, "staged");
    log.info(`${name} reboots for its machine config: at most ${timeoutSeconds}s`);
    unwrap(
      await reboot(rollout, change, bootId),
      (reason) => `${name} has not come back after ${timeoutSeconds}s: ${reason}. See its console, then apply again`,
    );
    return;
  }
  await confirmConfig(rollout, node, config?.config, requireLock);
  // The kubelet reads its static pods every 20 seconds; until then the old, healthy ones are running.
  if (config !== undefined && isControlPlane(node)) await clock.sleep(30);
}

/**
 * Applies a config without a reboot. Without one, the node gets its running config again, since a killed apply may have staged
 * another for the next boot. The desired config would be a change: it has keys that a comparison ignores.
 */
async function confirmConfig(
  rollout: Rollout,
  node: ClusterNode,
  config: string | undefined,
  requireLock: () => Promise<void>,
): Promise<void> {
  const { cluster } = rollout;
  const text = config ?? (await queryTalos(rollout, node, () => readNodeState(cluster, node))).config;
  await requireLock();
  await applyConfig(cluster, node, text, "auto");
}

async function requireHealthy(
  { timeoutSeconds }: Rollout,
  { name }: ClusterNode,
  check: () => Promise<Check>,
): Promise<void> {
  unwrap(
    await waitFor(timeoutSeconds, `${name} to be healthy with its machine config`, check),
    (reason) =>
      `${name} is not healthy after ${timeoutSeconds}s with its machine config: ${reason}. No other node is touched; repair it, or revert the change, then apply again`,
  );
}

/** Completes a change: the node stays healthy, keeps its version of Talos at the next boot, has its volumes, has booted, and is uncordoned. */
async function finish(rollout: Rollout, change: NodeChange, isCanary: boolean): Promise<void> {
  const { cluster, lock, timeoutSeconds } = rollout;
  const { node, desired, expected } = change;
  const { name } = node;
  await requireHealthy(rollout, node, () =>
    staysHealthy(cluster, node, expected, isCanary ? CANARY_SECONDS : undefined),
  );
  await lock.check(node);
  unwrap(
    await waitFor(60, `${name} to keep its Talos`, () => preserveRelease(rollout, change)),
    (reason) => `the version that ${name} boots next cannot be checked: ${reason}. Apply again`,
  );
  // The kubelet does not wait for them.
  await requireVolumes(cluster, node, getVolumeNames(desired), timeoutSeconds);
  // Not earlier: an extension may wait for the new config. A node that only unmounts has not got that yet.
  if (!isUnmounting(desired)) await requireBooted(cluster, node, timeoutSeconds);
  await lock.check(node);
  unwrap(
    await waitFor(60, `${name} to take pods again`, () => uncordon(cluster, node)),
    (reason) => `${name} cannot be uncordoned: ${reason}. Apply again`,
  );
}

/** Checks the health of a node that needs no change. */
export async function checkUnchanged(rollout: Rollout, node: ClusterNode, desired: NodeSpec): Promise<void> {
  const { cluster, timeoutSeconds } = rollout;
  log.info(`${node.name} has this machine config already`);
  // A killed repair, or an apply of an older release, has changed the only control plane without the lock, and may have staged a config.
  if (isControlPlane(node) && cluster.controlPlanes.length === 1) {
    await confirmConfig(rollout, node, undefined, () => requireOpentofu(node.name));
  }
  const checkUp = () => isUp(cluster, node);
  if (!(await checkUp()).ok) await requireHealthy(rollout, node, () => checkTwice(10, checkUp));
  // The apply that changed the config may have been killed before this step.
  await cleanUpManifests(rollout, node);
  await requireVolumes(cluster, node, getVolumeNames(desired), timeoutSeconds);
  await requireBooted(cluster, node, timeoutSeconds);
}

/** Cleans up after a change of manifests, which are part of a control plane's config. */
async function cleanUpManifests({ cluster, timeoutSeconds }: Rollout, node: ClusterNode): Promise<void> {
  if (!isControlPlane(node)) return;
  await revokeCiliumRights(cluster, timeoutSeconds);
  const forgotten = await forgetManifests(cluster);
  if (!forgotten.ok) log.info(`objects that have left the manifests cannot be listed: ${forgotten.reason}`);
}
