import { request } from "node:https";
import { Cluster, type ClusterInput } from "../runtime/cluster/cluster";
import { hasJoinedWorker, needOnlyCluster } from "../runtime/cluster/earlier-cluster";
import { isEtcdMember } from "../runtime/cluster/etcd";
import type { ClusterNode } from "../runtime/cluster/nodes";
import { noteRestore } from "../runtime/cluster/revision";
import { snapshotKind, transferLimit } from "../runtime/cluster/snapshot";
import { say } from "../runtime/log";
import { all, type Answer, Failure, known, orFail, unknown, YES, type Yes } from "../runtime/result";
import { needOpentofu } from "../runtime/supervisor";
import { isInState, NO_STATE } from "../runtime/tofu";
import { waitFor } from "../runtime/wait";
import { withPort } from "./load-balancer";

export interface BootstrapInput extends ClusterInput {
  /** Address of the load balancer. */
  readonly loadBalancer: string;
  /** Path of the operator's talosconfig, named in messages. */
  readonly talosconfig: string;
  /** State address of a resource that exists from the first bootstrap until the cluster is destroyed; may be empty. */
  readonly whole: string;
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
  const recovery = restoreFrom === "" || restoreFrom === "nothing" ? [] : await recoveryFrom(restoreFrom);
  const cluster = await Cluster.open(input);
  await cluster.keepTalosconfig(input.talosconfig);
  const [first] = cluster.controlPlanes;
  if (first === undefined) throw new Failure("the cluster has no control plane");
  const member = await findMember(cluster, input);
  let warning: string | undefined;
  if (member !== undefined) {
    if (recovery.length > 0) {
      throw new Failure(
        `the snapshot is not restored: ${member.name} already has etcd data. If an interrupted restore left it there, apply without RESTORE_FROM; otherwise see docs/backup.md`,
      );
    }
    say(`${member.name} is already a member of etcd: nothing to bootstrap`);
  } else {
    await needOnlyCluster(cluster, first, input.talosApiSeconds);
    if (restoreFrom === "") await needNewCluster(cluster, first, input);
    say(`etcd begins on ${first.name}${recovery.length > 0 ? " with the snapshot" : ""}`);
    const said = orFail(
      await waitFor(input.talosApiSeconds, `the bootstrap of etcd on ${first.name}`, () =>
        bootstrapEtcd(cluster, first, recovery, input.talosApiSeconds),
      ),
      (reason) =>
        `etcd cannot be bootstrapped on ${first.name} after ${input.talosApiSeconds}s: ${reason}. See 'talosctl --talosconfig ${input.talosconfig} -n ${first.address} dmesg', then apply again; timeouts.talosApi sets the timeout`,
    );
    if (recovery.length > 0) warning = noteRestore(said, input.talosconfig);
  }
  const { loadBalancer, kubernetesApiSeconds: seconds, talosconfig } = input;
  const url = `https://${withPort(loadBalancer, 6443)}`;
  const serving = await waitFor(seconds, `the Kubernetes API on ${url}`, () => serves(cluster, first, loadBalancer));
  // Also after a timeout: the next apply finds a running etcd, and knows nothing of the restore.
  if (warning !== undefined) say(warning);
  orFail(
    serving,
    (reason) =>
      `${url} does not answer 200 or 401 after ${seconds}s but ${reason}. See 'talosctl --talosconfig ${talosconfig} -n ${first.address} service' and the load balancer's log, then apply again; timeouts.kubernetesApi sets the timeout`,
  );
}

/** Options of `talosctl bootstrap` for a snapshot or a copied database file. */
async function recoveryFrom(path: string): Promise<readonly string[]> {
  const kind = orFail(
    await snapshotKind(path),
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
  { talosApiSeconds: seconds, talosconfig }: BootstrapInput,
): Promise<ClusterNode | undefined> {
  const { talos, talosEndpoints, controlPlanes } = cluster;
  const through = talosEndpoints.join(",");
  let member: ClusterNode | undefined;
  for (const node of controlPlanes) {
    const { name, address } = node;
    orFail(
      await waitFor(seconds, `the Talos API of ${name} through ${through}`, () => talos.answers(address)),
      (reason) =>
        `the Talos API of ${name} does not answer through ${through}:50000 after ${seconds}s: ${reason}. See the server's console and access.talosApi, then apply again; timeouts.talosApi sets the timeout`,
    );
    const isMember = orFail(
      await waitFor(seconds, `${name} to say whether it is a member of etcd`, () => isEtcdMember(cluster, node)),
      (reason) =>
        `${name} does not report whether it is a member of etcd, so nothing is bootstrapped: ${reason}. See 'talosctl --talosconfig ${talosconfig} -n ${address} service etcd', then apply again`,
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
async function needNewCluster(
  cluster: Cluster,
  first: ClusterNode,
  { whole, talosApiSeconds }: BootstrapInput,
): Promise<void> {
  const anew = "RESTORE_FROM=nothing tofu apply";
  const stored = whole === "" ? known(false) : await waitFor(60, "the state", () => isInState(whole));
  // With a long TF_STATE_PERSIST_INTERVAL, OpenTofu stores the first state of a cluster only when the apply ends.
  const isFirst = !stored.known && NO_STATE.test(stored.reason);
  const notKnown = (reason: string) =>
    `no control plane has data of etcd, and it is not known whether the cluster had any before: ${reason}. Apply again. If the cluster is new: ${anew}`;
  const hadEtcd =
    (!isFirst && orFail(stored, notKnown)) ||
    orFail(await waitFor(talosApiSeconds, "the workers", () => hasJoinedWorker(cluster, first)), notKnown);
  if (!hadEtcd) return;
  throw new Failure(
    `no control plane has data of etcd, but the cluster had an etcd before, and an empty one would replace it. To restore a snapshot, or to continue an interrupted restore: npm run restore -- SNAPSHOT. To start with an empty cluster: ${anew}`,
  );
}

async function bootstrapEtcd(
  { talos }: Cluster,
  { name, address }: ClusterNode,
  recovery: readonly string[],
  seconds: number,
): Promise<Answer<string>> {
  await needOpentofu(`etcd on ${name}`);
  const answer = await talos.call(address, ["bootstrap", ...recovery], transferLimit(seconds));
  if (answer.known) return answer;
  // The etcd of this node has data. Talos looks at this node only, so another one would get a second etcd.
  if (answer.reason.includes("code = AlreadyExists")) return known("");
  if (answer.reason.includes("code = Unimplemented")) {
    throw new Failure(
      `${name} is no control plane, or has no machine config: ${answer.reason}. Look at its console; its user data is its machine config`,
    );
  }
  return answer;
}

/** Check of the Kubernetes API through the load balancer; the reason names the component that is not ready. */
async function serves({ talos }: Cluster, { name, address }: ClusterNode, loadBalancer: string): Promise<Yes> {
  const answer = await readiness(loadBalancer);
  if (answer.known) return answer;
  const etcd = await all(
    () => talos.isHealthy(address, "etcd"),
    () => talos.isHealthy(address, "kubelet"),
  );
  const more = etcd.known ? `etcd of ${name} is healthy, its kubelet is starting the API server` : etcd.reason;
  return unknown(`${answer.reason}; ${more}`);
}

/** Replaced in tests. */
export const api = { port: 6443 };

/** Check for an API server: without a client certificate it answers 200 or 401. */
const readiness = (host: string): Promise<Yes> =>
  new Promise((resolve) => {
    const options = { host, port: api.port, path: "/readyz", rejectUnauthorized: false, agent: false, timeout: 5000 };
    const call = request(options, (response) => {
      response.resume();
      const { statusCode = 0 } = response;
      resolve([200, 401].includes(statusCode) ? YES : unknown(`the API server answered with HTTP ${statusCode}`));
    });
    call.on("timeout", () => {
      call.destroy(new Error("no answer in 5s"));
    });
    call.on("error", ({ code, message }: NodeJS.ErrnoException) => {
      // A load balancer without a backend accepts the connection and closes it.
      resolve(unknown(code === "ECONNRESET" ? "the load balancer has no running API server yet" : message));
    });
    call.end();
  });
