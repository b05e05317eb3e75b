import { request } from "node:https";
import { Cluster, type ClusterInput } from "../runtime/cluster/cluster";
import { hasJoinedWorker, requireOnlyCluster } from "../runtime/cluster/earlier-cluster";
import { isEtcdMember } from "../runtime/cluster/etcd";
import type { ClusterNode } from "../runtime/cluster/nodes";
import { recordRestore } from "../runtime/cluster/revision";
import { detectSnapshotKind, getTransferTimeout } from "../runtime/cluster/snapshot";
import { shellQuote } from "../runtime/common/text";
import { log } from "../runtime/log";
import { checkAll, err, Failure, OK, ok, type Result, type Status, unwrap } from "../runtime/result";
import { requireOpentofu } from "../runtime/supervisor";
import { isInState, NO_STATE } from "../runtime/tofu";
import { waitFor } from "../runtime/wait";
import { awaitStored, type NewServer } from "./checkpoint";
import { formatHostPort } from "./load-balancer";

export interface BootstrapInput extends ClusterInput {
  /** Address of the load balancer. */
  readonly loadBalancer: string;
  /** Path of the operator's talosconfig, named in messages. */
  readonly talosconfig: string;
  /** State address of a resource that exists from the first bootstrap until the cluster is destroyed; may be empty. */
  readonly clusterMarker: string;
  /** Servers that the next apply must be able to find before they get data of etcd. */
  readonly servers?: readonly NewServer[];
  /** State addresses of further resources that the stored state must have by then. */
  readonly resources?: readonly string[];
  readonly talosApiSeconds: number;
  readonly kubernetesApiSeconds: number;
}

/**
 * Bootstraps etcd on the first control plane, and waits for the Kubernetes API.
 *
 * The environment variable RESTORE_FROM holds the path of a snapshot to restore, or "nothing" for an empty etcd.
 */
export async function bootstrap(input: BootstrapInput): Promise<void> {
  const restoreFrom = process.env["RESTORE_FROM"] ?? "";
  const recovery = restoreFrom === "" || restoreFrom === "nothing" ? [] : await buildRecoveryArgs(restoreFrom);
  const cluster = await Cluster.open(input);
  await cluster.saveTalosconfig(input.talosconfig);
  const [first] = cluster.controlPlanes;
  if (first === undefined) throw new Failure("the cluster has no control plane");
  // First, since what the control planes report must be recent when etcd begins.
  await awaitStored(input.servers ?? [], input.resources ?? []);
  const member = await findMember(cluster, input);
  let warning: string | undefined;
  if (member !== undefined) {
    if (recovery.length > 0) {
      throw new Failure(
        `the snapshot is not restored: ${member.name} already has etcd data. If an interrupted restore left it there, apply without RESTORE_FROM; otherwise see docs/backup.md`,
      );
    }
    log.info(`${member.name} is already a member of etcd: nothing to bootstrap`);
  } else {
    await requireOnlyCluster(cluster, first, input.talosApiSeconds);
    if (restoreFrom === "") await requireNewCluster(cluster, first, input);
    log.info(`etcd begins on ${first.name}${recovery.length > 0 ? " with the snapshot" : ""}`);
    const output = unwrap(
      await waitFor(input.talosApiSeconds, `the bootstrap of etcd on ${first.name}`, () =>
        bootstrapEtcd(cluster, first, recovery, input.talosApiSeconds),
      ),
      (reason) =>
        `etcd cannot be bootstrapped on ${first.name} after ${input.talosApiSeconds}s: ${reason}. See 'talosctl --talosconfig ${shellQuote(input.talosconfig)} -n ${first.address} dmesg', then apply again; timeouts.talosApi sets the timeout`,
    );
    if (recovery.length > 0) warning = recordRestore(output, input.talosconfig);
  }
  const { loadBalancer, kubernetesApiSeconds: timeoutSeconds, talosconfig } = input;
  const url = `https://${formatHostPort(loadBalancer, 6443)}`;
  const serving = await waitFor(timeoutSeconds, `the Kubernetes API on ${url}`, () =>
    isApiServing(cluster, first, loadBalancer),
  );
  // Also after a timeout: the next apply finds a running etcd, and knows nothing of the restore.
  if (warning !== undefined) log.info(warning);
  unwrap(
    serving,
    (reason) =>
      `${url} does not answer 200 or 401 after ${timeoutSeconds}s but ${reason}. See 'talosctl --talosconfig ${shellQuote(talosconfig)} -n ${first.address} service' and the load balancer's log, then apply again; timeouts.kubernetesApi sets the timeout`,
  );
}

/** Options of `talosctl bootstrap` for a snapshot or a copied database file. */
async function buildRecoveryArgs(path: string): Promise<readonly string[]> {
  const kind = unwrap(
    await detectSnapshotKind(path),
    (reason) => `nothing is restored: ${reason}. RESTORE_FROM must be the absolute path of a snapshot`,
  );
  return [`--recover-from=${path}`, ...(kind === "database" ? ["--recover-skip-hash-check"] : [])];
}

/**
 * A control plane with etcd data; undefined if none has any. Every control plane must answer: one that was replaced between two
 * applies has no data, and a bootstrap there would start a second etcd beside the running one.
 */
async function findMember(
  cluster: Cluster,
  { talosApiSeconds: timeoutSeconds, talosconfig }: BootstrapInput,
): Promise<ClusterNode | undefined> {
  const { talos, talosEndpoints, controlPlanes } = cluster;
  const endpoints = talosEndpoints.join(",");
  let member: ClusterNode | undefined;
  for (const node of controlPlanes) {
    const { name, address } = node;
    unwrap(
      await waitFor(timeoutSeconds, `the Talos API of ${name} through ${endpoints}`, () => talos.ping(address)),
      (reason) =>
        `the Talos API of ${name} does not answer through ${endpoints}:50000 after ${timeoutSeconds}s: ${reason}. See the server's console and access.talosApi, then apply again; timeouts.talosApi sets the timeout`,
    );
    const isMember = unwrap(
      await waitFor(timeoutSeconds, `${name} to say whether it is a member of etcd`, () => isEtcdMember(cluster, node)),
      (reason) =>
        `${name} does not report whether it is a member of etcd, so nothing is bootstrapped: ${reason}. See 'talosctl --talosconfig ${shellQuote(talosconfig)} -n ${address} service etcd', then apply again`,
    );
    // An unhealthy member counts too: etcd without quorum must be repaired, not bootstrapped a second time.
    if (isMember) member = node;
  }
  return member;
}

/**
 * Fails if the cluster had an etcd before. An empty one would take its place after an interrupted restore or the loss of all control
 * planes, and its backups would push the good snapshots out of the store.
 */
async function requireNewCluster(
  cluster: Cluster,
  first: ClusterNode,
  { clusterMarker, talosApiSeconds }: BootstrapInput,
): Promise<void> {
  const resetCommand = "RESTORE_FROM=nothing tofu apply";
  const stored = clusterMarker === "" ? ok(false) : await waitFor(60, "the state", () => isInState(clusterMarker));
  // With a long TF_STATE_PERSIST_INTERVAL, OpenTofu stores the first state of a cluster only when the apply ends.
  const isFirst = !stored.ok && NO_STATE.test(stored.reason);
  const formatUnknown = (reason: string) =>
    `no control plane has data of etcd, and it is not known whether the cluster had any before: ${reason}. Apply again. If the cluster is new: ${resetCommand}`;
  const hadEtcd =
    (!isFirst && unwrap(stored, formatUnknown)) ||
    unwrap(await waitFor(talosApiSeconds, "the workers", () => hasJoinedWorker(cluster, first)), formatUnknown);
  if (!hadEtcd) return;
  throw new Failure(
    `no control plane has data of etcd, but the cluster had an etcd before, and an empty one would replace it. To restore a snapshot, or to continue an interrupted restore: npm run restore -- SNAPSHOT. To start with an empty cluster: ${resetCommand}`,
  );
}

async function bootstrapEtcd(
  { talos }: Cluster,
  { name, address }: ClusterNode,
  recovery: readonly string[],
  timeoutSeconds: number,
): Promise<Result<string>> {
  await requireOpentofu(`etcd on ${name}`);
  const result = await talos.call(address, ["bootstrap", ...recovery], getTransferTimeout(timeoutSeconds));
  if (result.ok) return result;
  // The etcd of this node has data. Talos looks at this node only, so another one would get a second etcd.
  if (result.reason.includes("code = AlreadyExists")) return ok("");
  if (result.reason.includes("code = Unimplemented")) {
    throw new Failure(
      `${name} is no control plane, or has no machine config: ${result.reason}. Look at its console; its user data is its machine config`,
    );
  }
  return result;
}

/** Check of the Kubernetes API through the load balancer; the reason names the component that is not ready. */
async function isApiServing({ talos }: Cluster, { name, address }: ClusterNode, loadBalancer: string): Promise<Status> {
  const result = await probeReadiness(loadBalancer);
  if (result.ok) return result;
  const etcd = await checkAll(
    () => talos.isHealthy(address, "etcd"),
    () => talos.isHealthy(address, "kubelet"),
  );
  const detail = etcd.ok ? `etcd of ${name} is healthy, its kubelet is starting the API server` : etcd.reason;
  return err(`${result.reason}; ${detail}`);
}

/** Replaced in tests. */
export const api = { port: 6443 };

/** Check for an API server: without a client certificate it answers 200 or 401. */
const probeReadiness = (host: string): Promise<Status> =>
  new Promise((resolve) => {
    const options = { host, port: api.port, path: "/readyz", rejectUnauthorized: false, agent: false, timeout: 5000 };
    const call = request(options, (response) => {
      response.resume();
      const { statusCode = 0 } = response;
      resolve([200, 401].includes(statusCode) ? OK : err(`the API server answered with HTTP ${statusCode}`));
    });
    call.on("timeout", () => {
      call.destroy(new Error("no answer in 5s"));
    });
    call.on("error", ({ code, message }: NodeJS.ErrnoException) => {
      // A load balancer without a backend accepts the connection and closes it.
      resolve(err(code === "ECONNRESET" ? "the load balancer has no running API server yet" : message));
    });
    call.end();
  });
