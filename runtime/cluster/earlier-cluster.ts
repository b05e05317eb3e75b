/** Signs of a cluster with the same keys that the control planes of the file do not have: its workers, and its control planes. */
import { log } from "../log";
import { err, Failure, ok, type Result, unwrap } from "../result";
import { waitFor } from "../wait";
import type { Cluster } from "./cluster";
import type { ClusterNode } from "./nodes";

/** Number of workers checked for traces of an earlier cluster. */
const WORKER_SAMPLE_SIZE = 10;

/** Reasons that show that an address has no Talos API for these keys. A timeout shows nothing. */
const NOT_SERVED = /connection refused|connection reset|no route to host|network is unreachable|x509:|tls:|\bEOF\b/;

/**
 * Asks an address through the control planes. A failure could be that of the load balancer, so it is the address's own only if it names
 * the address, or occurs again after `first` has answered. The outer answer is unknown if `first` does not.
 */
async function queryViaControlPlane<T>(
  { talos }: Cluster,
  first: ClusterNode,
  address: string,
  query: () => Promise<Result<T>>,
): Promise<Result<Result<T>>> {
  const result = await query();
  if (result.ok || result.reason.includes(` ${address}:50000`)) return ok(result);
  const firstPing = await talos.ping(first.address);
  return firstPing.ok ? ok(await query()) : firstPing;
}

/**
 * Whether a worker has joined a cluster before, which tells an old cluster from a new one if the state was lost. A new worker has a
 * key without a certificate, or has no Talos API yet, since that may need the Kubernetes API.
 */
export async function hasJoinedWorker(cluster: Cluster, first: ClusterNode): Promise<Result<boolean>> {
  const results = await Promise.all(
    cluster.workers.slice(0, WORKER_SAMPLE_SIZE).map(async ({ name, address }): Promise<Result<boolean>> => {
      const response = await queryViaControlPlane(cluster, first, address, () =>
        cluster.talos.listDirectory(address, "/var/lib/kubelet/pki"),
      );
      if (!response.ok) return response;
      const names = response.value;
      if (names.ok) return ok(names.value.includes("kubelet-client-current.pem"));
      const isNew = NOT_SERVED.test(names.reason) || names.reason.includes("no such file or directory");
      return isNew ? ok(false) : err(`${name} does not answer: ${names.reason}`);
    }),
  );
  return results.find((one) => one.ok && one.value) ?? results.find((one) => !one.ok) ?? ok(false);
}

/** A node in Talos' discovery, which knows all nodes with the same secrets.yaml, until half an hour after their end. */
interface Discovered {
  readonly nodeId?: string;
  readonly hostname: string;
  readonly machineType: string;
  readonly addresses: readonly string[] | null;
}

/** Control planes that discovery knows and the file does not, by address. Without discovery there are none. */
async function findForeignControlPlanes(
  { talos, nodes }: Cluster,
  first: ClusterNode,
): Promise<Result<ReadonlyMap<string, Discovered>>> {
  const own = new Set(nodes.map(({ address }) => address));
  const found = new Map<string, Discovered>();
  // There is one member for each name: a node with the name of one of ours may be among the affiliates only.
  const lists = await Promise.all(["members", "affiliates"].map((type) => talos.list<Discovered>(first.address, type)));
  for (const list of lists) {
    if (!list.ok && !list.reason.includes("code = NotFound")) return list;
    for (const node of list.ok ? list.value.values() : []) {
      const addresses = node.addresses ?? [];
      if (node.machineType === "worker" || addresses.some((address) => own.has(address))) continue;
      for (const address of addresses) found.set(address, node);
    }
  }
  return ok(found);
}

/**
 * Fails if a control plane with the cluster's keys runs outside of the file. KubePrism uses every control plane that discovery knows,
 * so nodes of one cluster would talk to the API servers of the other, and their certificates are valid there.
 */
export async function requireOnlyCluster(cluster: Cluster, first: ClusterNode, timeoutSeconds: number): Promise<void> {
  const { talos, secrets } = cluster;
  const queryOrFail = async <T>(what: string, query: () => Promise<Result<T>>): Promise<T> =>
    unwrap(
      await waitFor(timeoutSeconds, what, query),
      (reason) =>
        `etcd is not started, since it is not known whether another cluster has the same keys: ${first.name} does not answer: ${reason}. Apply again`,
    );
  const foreign = await queryOrFail(`the nodes that ${first.name} has discovered`, () =>
    findForeignControlPlanes(cluster, first),
  );
  const running = await Promise.all(
    [...foreign].map(async ([address, { hostname, nodeId }]) => {
      const name = `${hostname} (${address})`;
      const result = await queryOrFail(name, () =>
        queryViaControlPlane(cluster, first, address, () => talos.ping(address)),
      );
      if (result.ok) {
        // The address of a deleted server may belong to one of ours now, in one of its other networks.
        const identity = await talos.find<Pick<Discovered, "nodeId">>(address, "identities", "local");
        const now = (identity.ok ? identity.value?.nodeId : undefined) ?? nodeId;
        return now === (nodeId ?? now) ? [name] : [];
      }
      if (!NOT_SERVED.test(result.reason)) {
        log.info(
          `warning: Talos' discovery lists the control plane ${name} with the keys of this cluster, and it does not answer: ${result.reason}. That is normal for half an hour after its server was deleted. If it still runs, destroy this cluster and create it with new keys`,
        );
      }
      return [];
    }),
  );
  if (running.flat().length === 0) return;
  throw new Failure(
    `etcd is not started: control planes that are not in the cluster file run with the keys of ${secrets.file}: ${running.flat().join(", ")}. Nodes of two clusters with the same keys use each other's API servers. If that cluster is to stay: run tofu destroy here, move this secrets.yaml away, and apply again for new keys; to try a restore beside it, keep the keys and set talos.discovery: false instead. Otherwise delete those servers, and apply again`,
  );
}
