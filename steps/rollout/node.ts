import { needBooted } from "../../runtime/cluster/boot";
import { endCiliumRights } from "../../runtime/cluster/cilium";
import { isForced, movePods, uncordon } from "../../runtime/cluster/drain";
import { type Expected, isUp, othersHealthy, staysHealthy } from "../../runtime/cluster/health";
import type { Condition } from "../../runtime/cluster/lock";
import { forgetManifests } from "../../runtime/cluster/manifests";
import { type ClusterNode, isControlPlane } from "../../runtime/cluster/nodes";
import { mayStop } from "../../runtime/cluster/quorum";
import { needVolumes } from "../../runtime/cluster/volumes";
import { say } from "../../runtime/log";
import { wantedConfig } from "../../runtime/node/desired-config";
import type { WantedNode } from "../../runtime/node/spec";
import { isUnmounting } from "../../runtime/node/without-volumes";
import { all, type Check, orFail, YES } from "../../runtime/result";
import { needOpentofu } from "../../runtime/supervisor";
import { clock, waitFor } from "../../runtime/wait";
import { applyConfig, type ConfigChange, missingOf, running, volumesOf } from "./compare";
import type { NodeChange, Rollout } from "./context";
import type { Pool } from "./pool";
import { keepRelease, reboot, upgradeTalos } from "./upgrade";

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
  wanted: WantedNode,
  { pool, isCanary, reboots }: Placement,
): Promise<Expected> {
  const { cluster, lock, seconds } = rollout;
  const { name } = node;
  const volumes = volumesOf(wanted);
  const [controlPlane, room] = conditionsFor(rollout, node, pool, reboots);
  const terms = { besides: pool.maxUnavailable - 1, volumes, conditions: [controlPlane, room] };
  const { excused = [] } = await lock.take(node, terms);
  const change: NodeChange = {
    node,
    wanted,
    expected: { excused },
    // A pull or a drain can take many minutes, in which another node may have failed.
    needConsent: async () => {
      const may = () => (isControlPlane(node) ? mayStop(cluster, node, "reboot") : pool.hasRoomFor(name));
      const { refusal } = isControlPlane(node) ? controlPlane : room;
      orFail(await waitFor(seconds, `the cluster to do without ${name}`, may), refusal);
      await lock.check(node);
    },
  };
  try {
    // Otherwise an apply of the old file would skip the node, if this one is killed before it has noted the new mark.
    orFail(
      await cluster.kubernetes.annotate(name, { [APPLIED]: CHANGING }),
      (reason) => `${name} is not touched, since it cannot be annotated: ${reason}. Apply again`,
    );
    let missing = await missingOf(rollout, node, wanted);
    if (missing.installer !== undefined) {
      await upgradeTalos(rollout, change, missing.installer);
      // The node is drained and has just rebooted, so another reboot is allowed.
      missing = await missingOf({ ...rollout, allowReboots: true }, node, wanted);
    }
    if (missing.config?.reboots === true) await movePods(cluster, node, rollout.drainSeconds, lock);
    await giveConfig(rollout, change, missing.config, () => lock.check(node));
    await finish(rollout, change, isCanary);
    await lock.release(node);
  } catch (error) {
    await lock.fail(node);
    throw error;
  }
  pool.noteChanged(name);
  await endManifests(rollout, node);
  return { excused, volumes };
}

/** A node that is unhealthy already waits for less, since its change may be the repair. */
function conditionsFor(
  { cluster }: Rollout,
  node: ClusterNode,
  pool: Pool,
  reboots: boolean,
): readonly [Condition, Condition] {
  const { name } = node;
  return [
    {
      holds: async (_, isBroken) => {
        const healthy = await othersHealthy(cluster, node);
        if (!isControlPlane(node)) return healthy;
        if (healthy.known) return reboots ? await mayStop(cluster, node, "reboot") : YES;
        return (await isBroken()) ? YES : healthy;
      },
      refusal: (reason) =>
        `${name} is not touched while the control plane is not healthy: ${reason}. Repair that, then apply again`,
    },
    {
      holds: async (locked) => (isControlPlane(node) ? YES : await pool.hasRoomFor(name, locked)),
      refusal: (reason) =>
        `${name} is not touched, since maxUnavailable of the pool ${pool.name} is ${pool.maxUnavailable}; ${reason}. Repair or replace these nodes, or raise maxUnavailable, then apply again`,
    },
  ];
}

/**
 * Gives a control plane its machine config while the Kubernetes API is down, so without the lock and a drain. The usual change follows
 * when the API is back.
 */
export async function repairControlPlane(rollout: Rollout, node: ClusterNode, wanted: WantedNode): Promise<void> {
  const { cluster, seconds } = rollout;
  const { name } = node;
  // An upgrade needs Kubernetes.
  const current = { ...wanted, version: "", schematic: "" };
  const { config } = await missingOf(rollout, node, current);
  if (config === undefined) return;
  say(`${name} gets its machine config without Kubernetes${isForced(node) ? ", as FORCE_NODES allows" : ""}`);
  const needConsent = async () => {
    orFail(
      await waitFor(seconds, `etcd to do without ${name}`, () => mayStop(cluster, node, "reboot")),
      (reason) => `${name} is not rebooted, since etcd needs it: ${reason}. Repair that, then apply again`,
    );
    await needOpentofu(name);
  };
  await giveConfig(rollout, { node, wanted: current, expected: {}, needConsent }, config, () => needOpentofu(name));
}

async function giveConfig(
  rollout: Rollout,
  change: NodeChange,
  config: ConfigChange | undefined,
  needLock: () => Promise<void>,
): Promise<void> {
  const { cluster, seconds } = rollout;
  const { node, wanted } = change;
  const { name, address } = node;
  if (config?.reboots === true) {
    const boot = orFail(
      await waitFor(seconds, `the Talos API of ${name}`, () => cluster.talos.boot(address)),
      silence(node),
    );
    await needLock();
    // The staged config takes effect at the reboot. An apply that is killed before it finds the same difference again.
    await applyConfig(cluster, name, address, config.config, ["--mode", "staged"]);
    say(`${name} reboots for its machine config: at most ${seconds}s`);
    orFail(
      await reboot(rollout, change, boot),
      (reason) => `${name} has not come back after ${seconds}s: ${reason}. See its console, then apply again`,
    );
    return;
  }
  await confirmConfig(rollout, node, wanted, config?.config, needLock);
  // The kubelet reads its static pods every 20 seconds; until then the old, healthy ones are running.
  if (config !== undefined && isControlPlane(node)) await clock.sleep(30);
}

/** Applies a config without a reboot; also an unchanged one, since a killed apply may have staged another for the next boot. */
async function confirmConfig(
  { cluster, seconds }: Rollout,
  node: ClusterNode,
  wanted: WantedNode,
  config: string | undefined,
  needLock: () => Promise<void>,
): Promise<void> {
  const { name, address } = node;
  const now = orFail(await waitFor(seconds, `the Talos API of ${name}`, () => running(cluster, node)), silence(node));
  const text = config ?? (await wantedConfig(cluster, node, wanted, now));
  await needLock();
  await applyConfig(cluster, name, address, text, ["--mode", "auto"]);
}

const silence =
  ({ name }: ClusterNode) =>
  (reason: string): string =>
    `${name} does not answer: ${reason}. Apply again`;

async function needHealthy({ seconds }: Rollout, { name }: ClusterNode, check: () => Promise<Check>): Promise<void> {
  orFail(
    await waitFor(seconds, `${name} to be healthy with its machine config`, check),
    (reason) =>
      `${name} is not healthy after ${seconds}s with its machine config: ${reason}. No other node is touched; repair it, or revert the change, then apply again`,
  );
}

/** Completes a change: the node stays healthy, keeps its version of Talos at the next boot, has its volumes, has booted, and is uncordoned. */
async function finish(rollout: Rollout, change: NodeChange, isCanary: boolean): Promise<void> {
  const { cluster, lock, seconds } = rollout;
  const { node, wanted, expected } = change;
  const { name } = node;
  await needHealthy(rollout, node, () => staysHealthy(cluster, node, expected, isCanary ? CANARY_SECONDS : undefined));
  await lock.check(node);
  orFail(
    await waitFor(60, `${name} to keep its Talos`, () => keepRelease(rollout, change)),
    (reason) => `the version that ${name} boots next cannot be checked: ${reason}. Apply again`,
  );
  // The kubelet does not wait for them.
  await needVolumes(cluster, node, volumesOf(wanted), seconds);
  // Not earlier: an extension may wait for the new config. A node that only unmounts has not got that yet.
  if (!isUnmounting(wanted)) await needBooted(cluster, node, seconds);
  await lock.check(node);
  orFail(
    await waitFor(60, `${name} to take pods again`, () => uncordon(cluster, node)),
    (reason) => `${name} cannot be uncordoned: ${reason}. Apply again`,
  );
}

/** Checks the health of a node that needs no change. */
export async function checkUnchanged(rollout: Rollout, node: ClusterNode, wanted: WantedNode): Promise<void> {
  const { cluster, seconds } = rollout;
  say(`${node.name} has this machine config already`);
  // A killed repair, or an apply of an older release, has changed the only control plane without the lock, and may have staged a config.
  if (isControlPlane(node) && cluster.controlPlanes.length === 1) {
    await confirmConfig(rollout, node, wanted, undefined, () => needOpentofu(node.name));
  }
  const up = () => isUp(cluster, node);
  if (!(await up()).known) await needHealthy(rollout, node, () => all(up, () => clock.sleep(10).then(up)));
  // The apply that changed the config may have been killed before this step.
  await endManifests(rollout, node);
  await needVolumes(cluster, node, volumesOf(wanted), seconds);
  await needBooted(cluster, node, seconds);
}

/** Cleans up after a change of manifests, which are part of a control plane's config. */
async function endManifests({ cluster, seconds }: Rollout, node: ClusterNode): Promise<void> {
  if (!isControlPlane(node)) return;
  await endCiliumRights(cluster, seconds);
  const forgotten = await forgetManifests(cluster);
  if (!forgotten.known) say(`objects that have left the manifests cannot be listed: ${forgotten.reason}`);
}
