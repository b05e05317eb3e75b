import type { Cluster } from "../../runtime/cluster/cluster";
import { movePods, uncordon } from "../../runtime/cluster/drain";
import { staysHealthy } from "../../runtime/cluster/health";
import { type ClusterNode, isControlPlane } from "../../runtime/cluster/nodes";
import { backUpBefore } from "../../runtime/cluster/snapshot";
import { getMinor } from "../../runtime/cluster/versions";
import { areMounted } from "../../runtime/cluster/volumes";
import { log } from "../../runtime/log";
import { describeRelease, getRelease, isDesiredRelease, resolveInstaller } from "../../runtime/node/release";
import { isUnmounting } from "../../runtime/node/without-volumes";
import { type Check, err, Failure, isNo, no, OK, ok, type Result, type Status, unwrap } from "../../runtime/result";
import { clock, waitFor } from "../../runtime/wait";
import { getVolumeNames } from "./compare";
import { NO_VERSION, type NodeChange, queryTalos, type Rollout } from "./context";

/** Annotation of a node: boot ID and installer of an installation that takes effect at the next boot. */
const INSTALLED = "talos-openstack/installed";
/** Value instead of the installer until the installation is complete. */
const BEGUN = "begun";
/** Last word of the annotation after a second installation: with a BIOS, that one has overwritten the version that is running. */
const AGAIN = "again";

const MAX_ATTEMPTS = 3;

/** Seconds after which a node that still has its boot ID is asked again, if the call had no answer. */
const RETRY_SECONDS = 30;

/** Retries, since a registry may be unreachable for a moment, and Image Factory builds a new installer on the first request. */
async function pull({ talos }: Cluster, { name, address }: ClusterNode, image: string): Promise<void> {
  log.info(`${name} pulls ${image}: at most 600s`);
  for (let tries = 1; ; tries++) {
    const pulled = await talos.call(address, ["image", "pull", "--namespace", "system", image], 600);
    if (pulled.ok) return;
    if (tries === MAX_ATTEMPTS) {
      throw new Failure(
        `${name} cannot pull ${image}: ${pulled.reason}. The node is not touched. Correct talos.version or image.schematic, or set talos.installer to a registry that has the installer, then apply again`,
      );
    }
    await clock.sleep(5);
  }
}

/** Reboots a node, and waits until it is up again. */
export async function reboot(
  { cluster, timeoutSeconds }: Rollout,
  change: NodeChange,
  bootId: string,
): Promise<Status> {
  const { name, address } = change.node;
  const requestReboot = async () => {
    const begun = await cluster.talos.call(address, ["reboot", "--wait=false"], 60);
    if (!begun.ok) log.info(`${name} may be rebooting already: ${begun.reason}`);
    return begun.ok ? Infinity : clock.now() + RETRY_SECONDS;
  };
  const isUnchanged = async () => isNo(await hasRebooted(cluster, change.node, bootId));
  await change.requireSafeToStop();
  let retryAt = await requestReboot();
  return await waitFor(timeoutSeconds, `${name} to reboot`, async () => {
    if (clock.now() >= retryAt && (await isUnchanged())) {
      await change.requireSafeToStop();
      // That may have waited for this very reboot.
      if (await isUnchanged()) retryAt = await requestReboot();
    }
    return await hasRebooted(cluster, change.node, bootId);
  });
}

async function hasRebooted({ talos }: Cluster, { address }: ClusterNode, bootId: string): Promise<Check> {
  const now = await talos.getBootId(address);
  if (!now.ok) return now;
  return now.value === bootId ? no("it has not rebooted yet") : OK;
}

/** What has been installed since a node booted. */
interface Installation {
  /** Installer whose result takes effect at the next boot; `BEGUN` while that is not known, empty if there is none. */
  readonly installer: string;
  /** True if it was not the first one. */
  readonly isRepeated: boolean;
}

async function readInstallation(
  { kubernetes }: Cluster,
  { name }: ClusterNode,
  bootId: string,
): Promise<Result<Installation>> {
  const node = await kubernetes.getNode(name);
  if (!node.ok) return node;
  const [installBootId, installer = "", again] = (node.value.metadata.annotations?.[INSTALLED] ?? "").split(" ");
  return ok(
    installBootId === bootId ? { installer, isRepeated: again === AGAIN } : { installer: "", isRepeated: false },
  );
}

/**
 * True if the log of a node says that its last installation was by this installer, and is complete.
 * https://github.com/siderolabs/talos/blob/v1.13.9/internal/app/lifecycle/lifecycle.go
 */
async function hasCompleted({ talos }: Cluster, { address }: ClusterNode, installer: string): Promise<Result<boolean>> {
  const machinedLog = await talos.call(address, ["logs", "machined"]);
  if (!machinedLog.ok) return machinedLog;
  const [line = "", ...later] = (machinedLog.value.split("starting upgrade").slice(1).at(-1) ?? "").split("\n");
  return ok(line.split(/[\s",=]+/).includes(installer) && later.some((one) => one.includes("upgrade completed")));
}

async function install(
  { kubernetes, talos }: Cluster,
  { name, address }: ClusterNode,
  { installer, isRepeated }: Installation,
  bootId: string,
): Promise<Status> {
  const annotate = (text: string) =>
    kubernetes.annotate(name, { [INSTALLED]: `${bootId} ${text}${isRepeated ? ` ${AGAIN}` : ""}` });
  // Talos completes an installation even if this apply is killed.
  const annotated = await annotate(BEGUN);
  if (!annotated.ok) return annotated;
  const options = ["--no-reboot", "--drain=false", "--wait=false", "--progress", "plain"];
  const done = await talos.call(address, ["upgrade", "--image", installer, ...options], 900, true);
  // talosctl prints lines of its own after the installer's reason.
  if (!done.ok) return err(done.reason.replace(/^.+(.{500})$/, "… $1"));
  const ended = await annotate(installer);
  if (!ended.ok) log.info(`${name} cannot be annotated: ${ended.reason}`);
  return OK;
}

/** Reinstalls the current release if a killed or failed apply has installed another one for the next boot. */
export async function preserveRelease({ cluster }: Rollout, { node, desired }: NodeChange): Promise<Status> {
  const { name, address } = node;
  const bootId = await cluster.talos.getBootId(address);
  if (!bootId.ok) return bootId;
  const pending = await readInstallation(cluster, node, bootId.value);
  if (!pending.ok) return pending;
  // A node that only unmounts has no installer yet; the rollout that follows has.
  if (pending.value.installer === "" || isUnmounting(desired)) return OK;
  if (desired.installer === "") {
    throw new Failure(
      `${name} may boot another version of Talos next time, and there is no installer for its current one. Set talos.installer, then apply again; after that, you can remove it`,
    );
  }
  const running = await getRelease(cluster, address);
  if (!running.ok) return running;
  log.info(`${name} would boot another version of Talos next time, so its current version is installed again`);
  const installer = resolveInstaller(desired, running.value);
  const reinstalled = await install(cluster, node, { installer, isRepeated: true }, bootId.value);
  return reinstalled.ok ? await cluster.kubernetes.annotate(name, { [INSTALLED]: undefined }) : reinstalled;
}

/** Upgrades Talos on a node: drains it first, and waits until it is healthy. */
export async function upgradeTalos(rollout: Rollout, change: NodeChange, installer: string): Promise<void> {
  const { cluster, timeoutSeconds } = rollout;
  const { node, desired, expected } = change;
  const { name, address } = node;
  const version = installer.split(":").at(-1) ?? "";
  await pull(cluster, node, installer);
  if (isControlPlane(node)) await backUpBefore(cluster, `talos-${version}`, timeoutSeconds);
  await movePods(cluster, node, rollout.drainSeconds, rollout.lock);
  const bootId = await queryTalos(rollout, node, () => cluster.talos.getBootId(address));
  const before = await queryTalos(rollout, node, () => getRelease(cluster, address), NO_VERSION);
  // A second installation would overwrite the version that a rollback needs.
  const formatCheckFailure = (reason: string) =>
    `the installation on ${name} cannot be checked: ${reason}. Apply again`;
  const pending = unwrap(
    await waitFor(60, `the Node ${name}`, () => readInstallation(cluster, node, bootId)),
    formatCheckFailure,
  );
  const isInstalled =
    pending.installer === BEGUN
      ? unwrap(
          await waitFor(60, `the log of ${name}`, () => hasCompleted(cluster, node, installer)),
          formatCheckFailure,
        )
      : pending.installer === installer;
  const isRepeated = isInstalled ? pending.isRepeated : pending.installer !== "";
  // Talos before 1.13 reboots by itself.
  const rebootsItself = getMinor(before.version) < 13;
  if (!isInstalled) {
    await (rebootsItself ? change.requireSafeToStop() : rollout.lock.check(node));
    log.info(`${name} installs Talos ${version}: at most 900s`);
    const done = await install(cluster, node, { installer, isRepeated }, bootId);
    // A node takes no pods if it may be about to reboot, or lacks a volume.
    if (!done.ok && !rebootsItself && (await areMounted(cluster, node, getVolumeNames(desired))).ok) {
      await rollout.lock.check(node);
      await uncordon(cluster, node);
    }
    unwrap(
      done,
      (reason) =>
        `${name} cannot install ${installer}: ${reason}. It keeps its current version, and no other node is touched; apply again`,
    );
  }
  // Once every member is an etcd 3.7, which Talos 1.14 brings, a 3.6 cannot join.
  const isNewEtcd = isControlPlane(node) && getMinor(before.version) < 14 && getMinor(version) >= 14;
  const downgrade = isNewEtcd
    ? `if no control plane has the old version any more, 'talosctl -n ${address} etcd downgrade enable 3.6'; then `
    : "";
  const rollbackAdvice = isRepeated
    ? `to go back, revert the change and replace the node: it has installed twice, so a rollback may find the new version again`
    : `to go back: ${downgrade}'talosctl -n ${address} rollback', and revert the change`;
  log.info(`${name} reboots: at most ${timeoutSeconds}s`);
  const rebooted =
    rebootsItself && !isInstalled
      ? await waitFor(timeoutSeconds, `${name} to reboot`, () => hasRebooted(cluster, node, bootId))
      : await reboot(rollout, change, bootId);
  unwrap(
    rebooted,
    (reason) =>
      `${name} has not come back after ${timeoutSeconds}s: ${reason}. No other node is touched. See its console, then apply again; ${rollbackAdvice}`,
  );
  const problem = `${NO_VERSION} after ${timeoutSeconds}s`;
  const running = await queryTalos(rollout, node, () => getRelease(cluster, address), problem);
  if (!isDesiredRelease(desired, running)) {
    throw new Failure(
      `${name} runs Talos ${describeRelease(running)} after its upgrade by ${installer}: Talos rolls back by itself if a boot fails. No other node is touched; see the node's console, and revert the change`,
    );
  }
  // The end of the change checks this again, but a node that fails here must get no new config, and needs a rollback.
  unwrap(
    await waitFor(timeoutSeconds, `${name} to be healthy with Talos ${running.version}`, () =>
      staysHealthy(cluster, node, expected),
    ),
    (reason) =>
      `${name} is not healthy after ${timeoutSeconds}s with Talos ${running.version}: ${reason}. No other node is touched. Repair it and apply again; or ${rollbackAdvice}`,
  );
  log.info(`${name} runs Talos ${describeRelease(running)}`);
}
