import type { Cluster } from "../../runtime/cluster/cluster";
import { movePods, uncordon } from "../../runtime/cluster/drain";
import { staysHealthy } from "../../runtime/cluster/health";
import { type ClusterNode, isControlPlane } from "../../runtime/cluster/nodes";
import { backUpBefore } from "../../runtime/cluster/snapshot";
import { minor } from "../../runtime/cluster/versions";
import { areMounted } from "../../runtime/cluster/volumes";
import { say } from "../../runtime/log";
import { installerFor, inWords, isWanted, releaseOf } from "../../runtime/node/release";
import {
  type Answer,
  type Check,
  Failure,
  isNo,
  known,
  no,
  orFail,
  unknown,
  YES,
  type Yes,
} from "../../runtime/result";
import { clock, waitFor } from "../../runtime/wait";
import { volumesOf } from "./compare";
import type { NodeChange, Rollout } from "./context";

/** Annotation of a node: boot ID and installer of an installation that takes effect at the next boot. */
const INSTALLED = "talos-openstack/installed";
/** Value instead of the installer until the installation is complete. */
const BEGUN = "begun";
/** Last word of the annotation after a second installation: with a BIOS, that one has overwritten the version that is running. */
const AGAIN = "again";

const TRIES = 3;

/** Seconds after which a node that still has its boot ID is asked again, if the call had no answer. */
const RETRY_SECONDS = 30;

/** Retries, since a registry may be unreachable for a moment, and Image Factory builds a new installer on the first request. */
async function pull({ talos }: Cluster, { name, address }: ClusterNode, image: string): Promise<void> {
  say(`${name} pulls ${image}: at most 600s`);
  for (let tries = 1; ; tries++) {
    const pulled = await talos.call(address, ["image", "pull", "--namespace", "system", image], 600);
    if (pulled.known) return;
    if (tries === TRIES) {
      throw new Failure(
        `${name} cannot pull ${image}: ${pulled.reason}. The node is not touched. Correct talos.version or image.schematic, or set talos.installer to a registry that has the installer, then apply again`,
      );
    }
    await clock.sleep(5);
  }
}

/** Reboots a node, and waits until it is up again. */
export async function reboot({ cluster, seconds }: Rollout, change: NodeChange, boot: string): Promise<Yes> {
  const { name, address } = change.node;
  const ask = async () => {
    const begun = await cluster.talos.call(address, ["reboot", "--wait=false"], 60);
    if (!begun.known) say(`${name} may be rebooting already: ${begun.reason}`);
    return begun.known ? Infinity : clock.now() + RETRY_SECONDS;
  };
  const isUnchanged = async () => isNo(await hasRebooted(cluster, change.node, boot));
  await change.needConsent();
  let retryAt = await ask();
  return await waitFor(seconds, `${name} to reboot`, async () => {
    if (clock.now() >= retryAt && (await isUnchanged())) {
      await change.needConsent();
      // That may have waited for this very reboot.
      if (await isUnchanged()) retryAt = await ask();
    }
    return await hasRebooted(cluster, change.node, boot);
  });
}

async function hasRebooted({ talos }: Cluster, { address }: ClusterNode, boot: string): Promise<Check> {
  const now = await talos.boot(address);
  if (!now.known) return now;
  return now.value === boot ? no("it has not rebooted yet") : YES;
}

/** What has been installed since a node booted. */
interface Installation {
  /** Installer whose result takes effect at the next boot; `BEGUN` while that is not known, empty if there is none. */
  readonly installer: string;
  /** True if it was not the first one. */
  readonly isRepeated: boolean;
}

async function installed({ kubernetes }: Cluster, { name }: ClusterNode, boot: string): Promise<Answer<Installation>> {
  const node = await kubernetes.node(name);
  if (!node.known) return node;
  const [then, installer = "", again] = (node.value.metadata.annotations?.[INSTALLED] ?? "").split(" ");
  return known(then === boot ? { installer, isRepeated: again === AGAIN } : { installer: "", isRepeated: false });
}

/**
 * True if the log of a node says that its last installation was by this installer, and is complete.
 * https://github.com/siderolabs/talos/blob/v1.13.9/internal/app/lifecycle/lifecycle.go
 */
async function hasCompleted({ talos }: Cluster, { address }: ClusterNode, installer: string): Promise<Answer<boolean>> {
  const log = await talos.call(address, ["logs", "machined"]);
  if (!log.known) return log;
  const [line = "", ...later] = (log.value.split("starting upgrade").slice(1).at(-1) ?? "").split("\n");
  return known(line.split(/[\s",=]+/).includes(installer) && later.some((one) => one.includes("upgrade completed")));
}

async function install(
  { kubernetes, talos }: Cluster,
  { name, address }: ClusterNode,
  { installer, isRepeated }: Installation,
  boot: string,
): Promise<Yes> {
  const note = (text: string) =>
    kubernetes.annotate(name, { [INSTALLED]: `${boot} ${text}${isRepeated ? ` ${AGAIN}` : ""}` });
  // Talos completes an installation even if this apply is killed.
  const noted = await note(BEGUN);
  if (!noted.known) return noted;
  const options = ["--no-reboot", "--drain=false", "--wait=false", "--progress", "plain"];
  const done = await talos.call(address, ["upgrade", "--image", installer, ...options], 900, true);
  // talosctl prints lines of its own after the installer's reason.
  if (!done.known) return unknown(done.reason.replace(/^.+(.{500})$/, "… $1"));
  const ended = await note(installer);
  if (!ended.known) say(`${name} cannot be annotated: ${ended.reason}`);
  return YES;
}

/** Reinstalls the current release if a killed or failed apply has installed another one for the next boot. */
export async function keepRelease({ cluster }: Rollout, { node, wanted }: NodeChange): Promise<Yes> {
  const { name, address } = node;
  const boot = await cluster.talos.boot(address);
  if (!boot.known) return boot;
  const waits = await installed(cluster, node, boot.value);
  if (!waits.known) return waits;
  if (waits.value.installer === "") return YES;
  const runs = await releaseOf(cluster, address);
  if (!runs.known) return runs;
  say(`${name} would boot another version of Talos next time, so its current version is installed again`);
  const kept = await install(
    cluster,
    node,
    { installer: installerFor(wanted, runs.value), isRepeated: true },
    boot.value,
  );
  return kept.known ? await cluster.kubernetes.annotate(name, { [INSTALLED]: undefined }) : kept;
}

/** Upgrades Talos on a node: drains it first, and waits until it is healthy. */
export async function upgradeTalos(rollout: Rollout, change: NodeChange, installer: string): Promise<void> {
  const { cluster, seconds } = rollout;
  const { node, wanted, expected } = change;
  const { name, address } = node;
  const version = installer.split(":").at(-1) ?? "";
  await pull(cluster, node, installer);
  if (isControlPlane(node)) await backUpBefore(cluster, `talos-${version}`, seconds);
  await movePods(cluster, node, rollout.drainSeconds, rollout.lock);
  const boot = orFail(
    await waitFor(seconds, `the Talos API of ${name}`, () => cluster.talos.boot(address)),
    (reason) => `${name} does not answer: ${reason}. Apply again`,
  );
  const before = orFail(
    await waitFor(seconds, `the Talos API of ${name}`, () => releaseOf(cluster, address)),
    (reason) => `${name} does not report its version of Talos: ${reason}. Apply again`,
  );
  // A second installation would overwrite the version that a rollback needs.
  const unchecked = (reason: string) => `the installation on ${name} cannot be checked: ${reason}. Apply again`;
  const waits = orFail(await waitFor(60, `the Node ${name}`, () => installed(cluster, node, boot)), unchecked);
  const isInstalled =
    waits.installer === BEGUN
      ? orFail(await waitFor(60, `the log of ${name}`, () => hasCompleted(cluster, node, installer)), unchecked)
      : waits.installer === installer;
  const isRepeated = isInstalled ? waits.isRepeated : waits.installer !== "";
  // Talos before 1.13 reboots by itself.
  const rebootsItself = minor(before.version) < 13;
  if (!isInstalled) {
    await (rebootsItself ? change.needConsent() : rollout.lock.check(node));
    say(`${name} installs Talos ${version}: at most 900s`);
    const done = await install(cluster, node, { installer, isRepeated }, boot);
    // A node takes no pods if it may be about to reboot, or lacks a volume.
    if (!done.known && !rebootsItself && (await areMounted(cluster, node, volumesOf(wanted))).known) {
      await rollout.lock.check(node);
      await uncordon(cluster, node);
    }
    orFail(
      done,
      (reason) =>
        `${name} cannot install ${installer}: ${reason}. It keeps its current version, and no other node is touched; apply again`,
    );
  }
  // Once every member is an etcd 3.7, which Talos 1.14 brings, a 3.6 cannot join.
  const isNewEtcd = isControlPlane(node) && minor(before.version) < 14 && minor(version) >= 14;
  const downgrade = isNewEtcd
    ? `if no control plane has the old version any more, 'talosctl -n ${address} etcd downgrade enable 3.6'; then `
    : "";
  const wayBack = isRepeated
    ? `to go back, revert the change and replace the node: it has installed twice, so a rollback may find the new version again`
    : `to go back: ${downgrade}'talosctl -n ${address} rollback', and revert the change`;
  say(`${name} reboots: at most ${seconds}s`);
  const rebooted =
    rebootsItself && !isInstalled
      ? await waitFor(seconds, `${name} to reboot`, () => hasRebooted(cluster, node, boot))
      : await reboot(rollout, change, boot);
  orFail(
    rebooted,
    (reason) =>
      `${name} has not come back after ${seconds}s: ${reason}. No other node is touched. See its console, then apply again; ${wayBack}`,
  );
  const runs = orFail(
    await waitFor(seconds, `the Talos API of ${name}`, () => releaseOf(cluster, address)),
    (reason) => `${name} does not report its version of Talos after ${seconds}s: ${reason}. Apply again`,
  );
  if (!isWanted(wanted, runs)) {
    throw new Failure(
      `${name} runs Talos ${inWords(runs)} after its upgrade by ${installer}: Talos rolls back by itself if a boot fails. No other node is touched; see the node's console, and revert the change`,
    );
  }
  orFail(
    await waitFor(seconds, `${name} to be healthy with Talos ${runs.version}`, () =>
      staysHealthy(cluster, node, expected),
    ),
    (reason) =>
      `${name} is not healthy after ${seconds}s with Talos ${runs.version}: ${reason}. No other node is touched. Repair it and apply again; or ${wayBack}`,
  );
  say(`${name} runs Talos ${inWords(runs)}`);
}
