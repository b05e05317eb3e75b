import { revokeCiliumRights } from "../../runtime/cluster/cilium";
import { areOthersHealthy, areReady, isUp, staysHealthy } from "../../runtime/cluster/health";
import { forgetManifests, getForcedManifests, listEditedManifests } from "../../runtime/cluster/manifests";
import type { ClusterNode } from "../../runtime/cluster/nodes";
import { backUpBefore } from "../../runtime/cluster/snapshot";
import { checkUpgradeStep, getMinor } from "../../runtime/cluster/versions";
import { areRolledOut } from "../../runtime/cluster/workloads";
import { exec, programs } from "../../runtime/exec";
import { log } from "../../runtime/log";
import { getRelease, getTalosctlVersion } from "../../runtime/node/release";
import { checkAll, Failure, no, ok, type Result, unwrap } from "../../runtime/result";
import { waitFor } from "../../runtime/wait";
import { NO_VERSION, queryTalos, type Rollout } from "./context";

/**
 * Annotation of the first control plane during an upgrade. An interrupted upgrade may have changed all versions, but not all
 * manifests.
 */
const MARK = "talos-openstack/kubernetes-upgrade";

/** Selector of the kube-proxy that Talos installs. */
const KUBE_PROXY = "k8s-app=kube-proxy,tier=node";

/** Versions of Kubernetes in use, the lowest first. */
async function listRunningVersions({ cluster }: Rollout): Promise<Result<readonly string[]>> {
  const { kubernetes } = cluster;
  // Other nodes, such as virtual kubelets, have versions of their own.
  const nodes = await kubernetes.getNodes(cluster.nodes.map(({ name }) => name));
  if (!nodes.ok) return nodes;
  const pods = await kubernetes.listSystemPods("tier=control-plane");
  if (!pods.ok) return pods;
  const found = [
    ...[...nodes.value.values()].map(({ status }) => status.nodeInfo.kubeletVersion),
    // Image: registry.k8s.io/kube-apiserver:v1.36.3@sha256:…
    ...pods.value.map(({ spec }) => /:(v[^:@]+)(@|$)/.exec(spec.containers[0]?.image ?? "")?.[1] ?? ""),
  ];
  const toSortKey = (version: string) => getMinor(version) * 1000 + Number(version.split(".")[2]);
  return ok([...new Set(found.filter((version) => version !== ""))].sort((a, b) => toSortKey(a) - toSortKey(b)));
}

/** Fails if an upgrade would reset objects that were edited in Kubernetes, unless FORCE_MANIFESTS names them. */
async function checkEdits({ cluster, timeoutSeconds }: Rollout, node: ClusterNode): Promise<void> {
  const edited = unwrap(
    await waitFor(timeoutSeconds, "a comparison of manifests with Kubernetes", () =>
      listEditedManifests(cluster, node),
    ),
    (reason) => `edits that an upgrade would reset cannot be checked: ${reason}. Nothing is touched; apply again`,
  );
  const unforced = edited.filter(({ object }) => !getForcedManifests().includes(object));
  if (unforced.length === 0) return;
  const details = unforced.map(({ object, by }) => `${object} (by ${by})`).join(", ");
  throw new Failure(
    `an upgrade of Kubernetes resets objects to their manifests, and these were edited in the cluster: ${details}. Nothing is touched. To keep an edit, see docs/manifests.md; to reset it: FORCE_MANIFESTS="${unforced.map(({ object }) => object).join(" ")}" tofu apply`,
  );
}

/**
 * Fails if talosctl is older than the control planes. From 1.14 on, they start their components from a resource that older clients
 * do not watch, so an upgrade by these may time out waiting for the new pods.
 *
 * https://github.com/siderolabs/talos/blob/v1.14.1/pkg/cluster/kubernetes/talos_managed.go
 */
async function checkClient(rollout: Rollout, node: ClusterNode, talos: string): Promise<void> {
  const client = await getTalosctlVersion();
  const running = await queryTalos(rollout, node, () => getRelease(rollout.cluster, node.address), NO_VERSION);
  const version = talos || running.version;
  if (client === undefined || getMinor(client) >= getMinor(version)) return;
  throw new Failure(
    `talosctl on this machine is ${client}, and ${node.name} ${version === running.version ? "runs" : "gets"} Talos ${version}: an older talosctl cannot upgrade its Kubernetes reliably. Install talosctl ${version} or newer, then apply again. Kubernetes is not touched`,
  );
}

/**
 * Fails if Kubernetes cannot be upgraded to a version. Returns the lowest version in use; undefined if there is nothing to upgrade.
 *
 * @param talos - version of Talos that control planes get before; empty if they keep theirs
 */
export async function checkKubernetes(rollout: Rollout, version: string, talos = ""): Promise<string | undefined> {
  const { cluster, timeoutSeconds } = rollout;
  const [node] = cluster.controlPlanes;
  if (node === undefined) return undefined;
  const running = unwrap(
    await waitFor(timeoutSeconds, "the versions that run", () => listRunningVersions(rollout)),
    (reason) => `the current versions of Kubernetes cannot be read: ${reason}. Apply again`,
  );
  const seen = unwrap(
    await waitFor(60, `the Node ${node.name}`, () => cluster.kubernetes.getNode(node.name)),
    (reason) => `${node.name} cannot be read from the Kubernetes API: ${reason}. Apply again`,
  );
  const [lowest = version, highest = lowest] = [running[0], running.at(-1)];
  if (running.length === 1 && lowest === version && seen.metadata.annotations?.[MARK] === undefined) return undefined;
  checkUpgradeStep({
    subject: "the cluster",
    product: "Kubernetes",
    key: "kubernetes.version",
    lowest,
    highest,
    desired: version,
  });
  await checkClient(rollout, node, talos);
  await checkEdits(rollout, node);
  return lowest;
}

/**
 * Upgrades Kubernetes with `talosctl upgrade-k8s`, which checks for removed APIs, pulls the images, and then updates control
 * planes, kubelets and manifests, waiting for each to be Ready.
 *
 * @param images - options for images from other registries than Talos' defaults
 */
export async function upgradeKubernetes(rollout: Rollout, version: string, images: readonly string[]): Promise<void> {
  const { cluster, lock, timeoutSeconds } = rollout;
  const { kubernetes, controlPlanes, nodes } = cluster;
  const [node] = controlPlanes;
  if (node === undefined) return;
  // Checked again, since changing the nodes may have taken long.
  const lowest = await checkKubernetes(rollout, version);
  if (lowest === undefined) {
    log.info(`every node runs Kubernetes ${version} already`);
    return;
  }
  const options = ["--with-docs=false", "--with-examples=false", ...images, ...(await getNoPruneArgs())];
  const healthy = {
    holds: () =>
      checkAll(
        () => areOthersHealthy(cluster, node),
        () => isUp(cluster, node),
      ),
    formatRefusal: (reason: string) =>
      `Kubernetes is not upgraded while the control plane is not healthy: ${reason}. Repair that, then apply again`,
  };
  const expected = await lock.acquire(node, { conditions: [healthy] });
  try {
    await backUpBefore(cluster, `kubernetes-${version}`, timeoutSeconds);
    await lock.check(node);
    unwrap(
      await kubernetes.annotate(node.name, { [MARK]: version }),
      (reason) => `${node.name} cannot be annotated: ${reason}. Apply again`,
    );
    // Otherwise a later `talosctl upgrade-k8s` without --manifests-no-prune would delete them.
    unwrap(
      await waitFor(timeoutSeconds, "Talos to release objects without a manifest", () => forgetManifests(cluster)),
      (reason) =>
        `objects that have left the manifests cannot be listed: ${reason}. Kubernetes is not upgraded yet; apply again`,
    );
    const limit = timeoutSeconds * nodes.length;
    log.info(`Kubernetes is upgraded from ${lowest} to ${version}: at most ${limit}s`);
    await cluster.renewTalosconfig(limit);
    await lock.check(node);
    await upgrade(rollout, node, version, options, limit);
    unwrap(
      await waitFor(timeoutSeconds, `the control plane to be healthy with Kubernetes ${version}`, () =>
        staysHealthy(cluster, node, expected),
      ),
      (reason) =>
        `the control plane is not healthy after ${timeoutSeconds}s with Kubernetes ${version}: ${reason}. Repair that, then apply again`,
    );
    unwrap(
      await waitFor(timeoutSeconds, `every node to be Ready with Kubernetes ${version}`, async () => {
        const running = await listRunningVersions(rollout);
        if (!running.ok) return running;
        const other = running.value.find((one) => one !== version);
        return other === undefined ? await areReady(cluster, nodes) : no(`some part still runs ${other}`);
      }),
      (reason) =>
        `the upgrade to Kubernetes ${version} is not complete after ${timeoutSeconds}s: ${reason}. See 'kubectl get nodes', repair that, then apply again`,
    );
    // talosctl waits only for objects that it has just changed, which a resumed upgrade may not have.
    unwrap(
      await waitFor(limit, `kube-proxy to run ${version}`, () => areRolledOut(kubernetes, "kube-system", KUBE_PROXY)),
      (reason) =>
        `the upgrade to Kubernetes ${version} is not complete after ${limit}s: ${reason}. See 'kubectl -n kube-system describe pods -l ${KUBE_PROXY}', repair that, then apply again`,
    );
    unwrap(
      await kubernetes.annotate(node.name, { [MARK]: undefined }),
      (reason) => `the annotation ${MARK} cannot be removed from ${node.name}: ${reason}. Apply again`,
    );
    await lock.release(node);
  } catch (error) {
    await lock.fail(node);
    throw error;
  }
  // The upgrade has restored the binding.
  await revokeCiliumRights(cluster, timeoutSeconds);
  log.info(`the cluster runs Kubernetes ${version}`);
}

/**
 * talosctl 1.13 and newer deletes objects that have left the manifests unless this option is set; older versions do not have it.
 */
async function getNoPruneArgs(): Promise<readonly string[]> {
  const help = await exec({ program: "talosctl", args: ["upgrade-k8s", "--help"], timeoutSeconds: 10 });
  const text = help.ok ? help.value : "";
  return text.includes("prune") || !text.includes("--pre-pull-images") ? ["--manifests-no-prune"] : [];
}

/** Number of lines printed for a failed upgrade. */
const FAILURE_LINES = 12;

/** Prints the progress of the upgrade. Keeps its output for a failure, without the diffs of manifests, which include Secrets. */
async function upgrade(
  { cluster }: Rollout,
  { address }: ClusterNode,
  version: string,
  options: readonly string[],
  timeoutSeconds: number,
): Promise<void> {
  const endpoint = `https://${cluster.endpoint}:6443`;
  const args = ["upgrade-k8s", "--to", version.replace(/^v/, ""), "--endpoint", endpoint, ...options];
  const steps = cluster.nodes.length + 3 * cluster.controlPlanes.length;
  const kept: string[] = [];
  let component = "";
  let done = 0;
  let isInDiff = false;
  const onLine = (line: string) => {
    component = /^updating "?(kube[\w-]*)/.exec(line)?.[1] ?? component;
    const updated = /^ < "(.*)": successfully updated/.exec(line)?.[1];
    if (updated !== undefined) {
      done += 1;
      const node = cluster.nodes.find((one) => one.address === updated);
      log.info(`${component} of ${node?.name ?? updated} runs ${version} (${done}/${steps})`);
    }
    if (/^ < (created|configured|deleted) /.test(line)) log.info(line.slice(3));
    if (line.startsWith("--- ")) isInDiff = true;
    else if (/^( [<>] |[A-Za-z])/.test(line)) isInDiff = false;
    if (!isInDiff) kept.push(line);
  };
  const { status } = await programs.run({ ...cluster.talos.buildCall(address, args, timeoutSeconds), onLine });
  if (status === 0) return;
  process.stderr.write(`${kept.slice(-FAILURE_LINES).join("\n")}\n`);
  throw new Failure(
    `the upgrade to Kubernetes ${version} has stopped, see the reason above. Completed parts stay upgraded. Resolve the problem, then apply again to continue`,
  );
}
