import { orFail } from "../answer";
import { endCiliumRights } from "../cluster/cilium";
import { movePods, uncordon } from "../cluster/drain";
import { isHealthy, othersHealthy, staysHealthy } from "../cluster/health";
import { forgetManifests } from "../cluster/manifests";
import { type ClusterNode, isControlPlane } from "../cluster/nodes";
import { needVolumes } from "../cluster/volumes";
import { say } from "../operator";
import { clock, waitFor } from "../wait";
import { applyConfig, type ConfigChange, missingOf, running, volumesOf, wantedConfig } from "./compare";
import { keepRelease, reboot, upgradeTalos } from "./upgrade";
import type { Rollout, WantedNode } from "./wanted";

/** Changes a node while it holds the lock. `besides` is the number of other nodes that may be changed at the same time. */
export async function changeNode(
  rollout: Rollout,
  node: ClusterNode,
  wanted: WantedNode,
  besides: number,
): Promise<void> {
  const { cluster, lock, seconds } = rollout;
  const { name } = node;
  await lock.take(node, besides);
  try {
    orFail(
      await waitFor(seconds, `the control plane to be healthy without ${name}`, () => othersHealthy(cluster, node)),
      (reason) =>
        `${name} is not touched while the control plane is not healthy: ${reason}. Repair that, then apply again`,
    );
    let missing = await missingOf(rollout, node, wanted);
    if (missing.installer !== undefined) {
      await upgradeTalos(rollout, node, wanted, missing.installer);
      // The node is drained and has just rebooted, so another reboot is allowed.
      missing = await missingOf({ ...rollout, allowReboots: true }, node, wanted);
    }
    await giveConfig(rollout, node, wanted, missing.config);
    await finish(rollout, node, wanted);
    await lock.release(node);
  } catch (error) {
    await lock.fail(node);
    throw error;
  }
  await endManifests(rollout, node);
  await needVolumes(cluster, node, volumesOf(wanted), seconds);
}

async function giveConfig(
  rollout: Rollout,
  node: ClusterNode,
  wanted: WantedNode,
  change: ConfigChange | undefined,
): Promise<void> {
  const { cluster, lock, seconds } = rollout;
  const { name, address } = node;
  if (change?.reboots === true) {
    // The staged config takes effect at the reboot. An apply that is killed before it finds the same difference again.
    await movePods(cluster, node, rollout.drainSeconds);
    await lock.check(node);
    const boot = orFail(
      await waitFor(seconds, `the Talos API of ${name}`, () => cluster.talos.boot(address)),
      (reason) => `${name} does not answer: ${reason}. Apply again`,
    );
    await applyConfig(cluster, name, address, change.config, ["--mode", "staged"]);
    say(`${name} reboots for its machine config: at most ${seconds}s`);
    orFail(
      await reboot(rollout, node, boot),
      (reason) => `${name} has not come back after ${seconds}s: ${reason}. See its console, then apply again`,
    );
    return;
  }
  // Applied even if unchanged, since a killed apply may have staged another config for the next boot.
  const now = orFail(await running(cluster, node), (reason) => `${name} does not answer: ${reason}. Apply again`);
  const config = change?.config ?? (await wantedConfig(cluster, node, wanted, now));
  await lock.check(node);
  await applyConfig(cluster, name, address, config, ["--mode", "auto"]);
  // The kubelet reads its static pods every 20 seconds; until then the old, healthy ones are running.
  if (change !== undefined && isControlPlane(node)) await clock.sleep(30);
}

async function needHealthy({ cluster, seconds }: Rollout, node: ClusterNode): Promise<void> {
  const { name } = node;
  orFail(
    await waitFor(seconds, `${name} to be healthy with its machine config`, () => staysHealthy(cluster, node)),
    (reason) =>
      `${name} is not healthy after ${seconds}s with its machine config: ${reason}. No other node is touched; repair it, or revert the change, then apply again`,
  );
}

/** Completes a change: the node stays healthy, keeps its version of Talos at the next boot, and is uncordoned. */
async function finish(rollout: Rollout, node: ClusterNode, wanted: WantedNode): Promise<void> {
  const { cluster } = rollout;
  const { name } = node;
  await needHealthy(rollout, node);
  orFail(
    await waitFor(60, `${name} to keep its Talos`, () => keepRelease(rollout, node, wanted)),
    (reason) => `the version that ${name} boots next cannot be checked: ${reason}. Apply again`,
  );
  orFail(
    await waitFor(60, `${name} to take pods again`, () => uncordon(cluster, node)),
    (reason) => `${name} cannot be uncordoned: ${reason}. Apply again`,
  );
}

/** Checks the health of a node that needs no change. */
export async function checkUnchanged(rollout: Rollout, node: ClusterNode, wanted: WantedNode): Promise<void> {
  const { cluster, seconds } = rollout;
  say(`${node.name} has this machine config already`);
  if (!(await isHealthy(cluster, node)).known) await needHealthy(rollout, node);
  // The apply that changed the config may have been killed before this step.
  await endManifests(rollout, node);
  await needVolumes(cluster, node, volumesOf(wanted), seconds);
}

/** Cleans up after a change of manifests, which are part of a control plane's config. */
async function endManifests({ cluster, seconds }: Rollout, node: ClusterNode): Promise<void> {
  if (!isControlPlane(node)) return;
  await endCiliumRights(cluster, seconds);
  const forgotten = await forgetManifests(cluster);
  if (!forgotten.known) say(`objects that have left the manifests cannot be listed: ${forgotten.reason}`);
}
