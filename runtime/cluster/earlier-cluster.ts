/** Signs of a cluster with the same keys that the control planes of the file do not have: its workers, and its control planes. */
import { say } from "../log";
import { type Answer, Failure, known, orFail, unknown } from "../result";
import { waitFor } from "../wait";
import type { Cluster } from "./cluster";
import type { ClusterNode } from "./nodes";

/** Number of workers checked for traces of an earlier cluster. */
const WITNESSES = 10;

/** Reasons that show that an address has no Talos API for these keys. A timeout shows nothing. */
const NOT_SERVED = /connection refused|connection reset|no route to host|network is unreachable|x509:|tls:|\bEOF\b/;

/**
 * Asks an address through the control planes. A failure could be that of the load balancer, so it is the address's own only if it names
 * the address, or occurs again after `first` has answered. The outer answer is unknown if `first` does not.
 */
async function askBehind<T>(
  { talos }: Cluster,
  first: ClusterNode,
  address: string,
  ask: () => Promise<Answer<T>>,
): Promise<Answer<Answer<T>>> {
  const answer = await ask();
  if (answer.known || answer.reason.includes(` ${address}:50000`)) return known(answer);
  const way = await talos.answers(first.address);
  return way.known ? known(await ask()) : way;
}

/**
 * Whether a worker has joined a cluster before, which tells an old cluster from a new one if the state was lost. A new worker has a
 * key without a certificate, or has no Talos API yet, since that may need the Kubernetes API.
 */
export async function hasJoinedWorker(cluster: Cluster, first: ClusterNode): Promise<Answer<boolean>> {
  const answers = await Promise.all(
    cluster.workers.slice(0, WITNESSES).map(async ({ name, address }): Promise<Answer<boolean>> => {
      const asked = await askBehind(cluster, first, address, () =>
        cluster.talos.names(address, "/var/lib/kubelet/pki"),
      );
      if (!asked.known) return asked;
      const names = asked.value;
      if (names.known) return known(names.value.includes("kubelet-client-current.pem"));
      const isNew = NOT_SERVED.test(names.reason) || names.reason.includes("no such file or directory");
      return isNew ? known(false) : unknown(`${name} does not answer: ${names.reason}`);
    }),
  );
  return answers.find((one) => one.known && one.value) ?? answers.find((one) => !one.known) ?? known(false);
}

/** A node in Talos' discovery, which knows all nodes with the same secrets.yaml, until half an hour after their end. */
interface Discovered {
  readonly nodeId?: string;
  readonly hostname: string;
  readonly machineType: string;
  readonly addresses: readonly string[] | null;
}

/** Control planes that discovery knows and the file does not, by address. Without discovery there are none. */
async function strangers(
  { talos, nodes }: Cluster,
  first: ClusterNode,
): Promise<Answer<ReadonlyMap<string, Discovered>>> {
  const own = new Set(nodes.map(({ address }) => address));
  const found = new Map<string, Discovered>();
  // There is one member for each name: a node with the name of one of ours may be among the affiliates only.
  const lists = await Promise.all(["members", "affiliates"].map((type) => talos.list<Discovered>(first.address, type)));
  for (const list of lists) {
    if (!list.known && !list.reason.includes("code = NotFound")) return list;
    for (const node of list.known ? list.value.values() : []) {
      const addresses = node.addresses ?? [];
      if (node.machineType === "worker" || addresses.some((address) => own.has(address))) continue;
      for (const address of addresses) found.set(address, node);
    }
  }
  return known(found);
}

/**
 * Fails if a control plane with the cluster's keys runs outside of the file. KubePrism uses every control plane that discovery knows,
 * so nodes of one cluster would talk to the API servers of the other, and their certificates are valid there.
 */
export async function needOnlyCluster(cluster: Cluster, first: ClusterNode, seconds: number): Promise<void> {
  const { talos, secrets } = cluster;
  const need = async <T>(what: string, ask: () => Promise<Answer<T>>): Promise<T> =>
    orFail(
      await waitFor(seconds, what, ask),
      (reason) =>
        `etcd is not started, since it is not known whether another cluster has the same keys: ${first.name} does not answer: ${reason}. Apply again`,
    );
  const listed = await need(`the nodes that ${first.name} has discovered`, () => strangers(cluster, first));
  const running = await Promise.all(
    [...listed].map(async ([address, { hostname, nodeId }]) => {
      const name = `${hostname} (${address})`;
      const answer = await need(name, () => askBehind(cluster, first, address, () => talos.answers(address)));
      if (answer.known) {
        // The address of a deleted server may belong to one of ours now, in one of its other networks.
        const identity = await talos.find<Pick<Discovered, "nodeId">>(address, "identities", "local");
        const now = (identity.known ? identity.value?.nodeId : undefined) ?? nodeId;
        return now === (nodeId ?? now) ? [name] : [];
      }
      if (!NOT_SERVED.test(answer.reason)) {
        say(
          `warning: Talos' discovery lists the control plane ${name} with the keys of this cluster, and it does not answer: ${answer.reason}. That is normal for half an hour after its server was deleted. If it still runs, destroy this cluster and create it with new keys`,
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
