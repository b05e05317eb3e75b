import { log } from "../../runtime/log";
import { ignoreDenied } from "../../runtime/openstack/api-error";
import {
  deleteApplicationCredential,
  listApplicationCredentials,
} from "../../runtime/openstack/application-credentials";
import type { OpenStack } from "../../runtime/openstack/client";
import { LoginError } from "../../runtime/openstack/login";
import {
  type FloatingIp,
  isClusterBalancer,
  isCreatedFor,
  isKubernetesBalancer,
  isShared,
  listKubernetesFloatingIps,
  listKubernetesSecurityGroups,
  listLoadBalancers,
  listPorts,
  type LoadBalancer,
} from "../../runtime/openstack/made-by-kubernetes";
import {
  examineBalancers,
  type Footprint,
  getCreationTime,
  listLiveClusters,
  mayPredate,
  readNetworkFootprint,
} from "../../runtime/openstack/ownership";
import { loginTo, type ProjectInput } from "../../runtime/openstack/project";
import { type Check, err, Failure, getMessage, isNo, no, OK, ok, type Result, unwrap } from "../../runtime/result";
import { waitFor } from "../../runtime/wait";
import { isBeingDestroyed } from "../destroy-marker";
import { remove, retryUntilGone } from "./deletion";
import { reportLeftovers } from "./leftovers";
import { listNetworkUsers } from "./network-users";
import { removeVolumes } from "./volume-removal";

export interface MadeByKubernetesInput extends ProjectInput {
  readonly cluster: string;
  /** State address of a resource that is missing only if the cluster itself is being destroyed. */
  readonly clusterMarker: string;
  /** ID of the network that is destroyed with the cluster; empty if it stays. */
  readonly network: string;
  /** ID of the nodes' network if it stays. Older states lack it. */
  readonly existingNetwork?: string;
  /** ID of a security group of the cluster, whose age is the cluster's. Older states lack it. */
  readonly group?: string;
  /** True to keep the volumes of claims, and their snapshots. */
  readonly keepVolumes: boolean;
  /** Time limit for load balancers. */
  readonly timeoutSeconds: number;
}

/** Time limit in seconds for everything but load balancers and volumes. */
const DEFAULT_TIMEOUT = 180;

/** Name that the cloud controller and Cinder CSI give to a cluster by default: what has it may belong to any cluster of the project. */
const DEFAULT_NAME = "kubernetes";

/**
 * Removes what Kubernetes has made in the cloud for this cluster, after the servers are deleted and before their network is. Needs no
 * cluster. Each attempt lists what is left, so the step may be killed at any point and run again.
 *
 * Fails if something uses the network, since OpenTofu would wait for that, and if a service or the state gives no answer: only until
 * the step has ended does the state tell what is the cluster's. Everything else that is left is named.
 */
export async function removeMadeByKubernetes(input: MadeByKubernetesInput): Promise<void> {
  const { cluster, clusterMarker, network, existingNetwork = "", group = "", keepVolumes } = input;
  const isDestroying = unwrap(
    await isBeingDestroyed(cluster, clusterMarker),
    (reason) => `it is not known whether the whole cluster is being destroyed: ${reason}. Run tofu destroy again`,
  );
  const cloud = isDestroying ? await login(input) : undefined;
  if (cloud === undefined) return;
  const footprint = unwrap(
    await waitFor(DEFAULT_TIMEOUT, "Neutron", () =>
      toResult(readNetworkFootprint(cloud, network || existingNetwork, network !== "", group)),
    ),
    formatListFailure,
  );
  const others = network === "" ? OK : await awaitOthers(cloud, cluster, network);
  if (!others.ok && !isNo(others)) throw new Failure(formatListFailure(others.reason));
  const isNamed = cluster !== DEFAULT_NAME;
  // Alone in its own network, all load balancers there are the cluster's, also if its cloud controller has another name for it.
  const isCandidate = (one: LoadBalancer) =>
    (isNamed && isClusterBalancer(one, cluster)) ||
    (network !== "" && others.ok && one.vip_network_id === network && isKubernetesBalancer(one));
  const isExclusive = (one: LoadBalancer) => isCandidate(one) && !isShared(one, cluster);
  const outcomes: Readonly<Record<string, Check>> = {
    "load balancers": await removeLoadBalancers(cloud, footprint, input.timeoutSeconds, isExclusive),
    "security groups": isNamed ? await removeSecurityGroups(cloud, cluster, footprint) : OK,
    "application credentials": await removeCredentials(cloud, cluster),
    volumes: isNamed && !keepVolumes ? await removeVolumes(cloud, cluster, footprint) : OK,
  };
  for (const [what, outcome] of Object.entries(outcomes)) if (!outcome.ok) warn(what, outcome.reason);
  if (!isNamed)
    log.info(`what has the cluster name ${cluster} may belong to other clusters, so look before you delete it:`);
  await reportLeftovers(cloud, cluster, footprint);
  const unanswered = Object.entries(outcomes).filter(([, outcome]) => !outcome.ok && !isNo(outcome));
  if (unanswered.length > 0) {
    const what = unanswered.map(([name]) => name).join(" and ");
    throw new Failure(`${what} of cluster ${cluster} may be left, since the cloud fails. Run tofu destroy again`);
  }
  if (network !== "") await awaitUnused(cloud, cluster, network, others.ok ? DEFAULT_TIMEOUT : 0);
}

const formatListFailure = (reason: string): string =>
  `what Kubernetes has made in the cloud cannot be listed: ${reason}. Run tofu destroy again`;

const toResult = <T>(request: Promise<T>): Promise<Result<T>> =>
  request.then(ok, (error: unknown) => err(getMessage(error)));

/** Logs in; undefined if the login is wrong, which must not keep a cluster from being destroyed. */
async function login(input: MadeByKubernetesInput): Promise<OpenStack | undefined> {
  const found = await waitFor(DEFAULT_TIMEOUT, "Keystone", async (): Promise<Result<OpenStack | undefined>> => {
    try {
      return ok(await loginTo(input));
    } catch (error) {
      if (error instanceof LoginError && error.isTransient) return err(error.message);
      warn("load balancers, floating IPs and volumes", getMessage(error));
      return ok(undefined);
    }
  });
  return unwrap(found, formatListFailure);
}

const warn = (what: string, reason: string): void => {
  log.info(`warning: ${what} that Kubernetes has made may be left in the cloud: ${reason}`);
};

/** Waits for servers and ports of a composed stack, which OpenTofu may be deleting. */
const awaitOthers = (cloud: OpenStack, cluster: string, network: string): Promise<Check> =>
  retryUntilGone(DEFAULT_TIMEOUT, `other servers and ports in the network of ${cluster}`, async () =>
    (await listNetworkUsers(cloud, network)).flatMap(({ isLoadBalancer, text }) => (isLoadBalancer ? [] : text)),
  );

async function removeLoadBalancers(
  cloud: OpenStack,
  footprint: Footprint,
  timeoutSeconds: number,
  isCandidate: (one: LoadBalancer) => boolean,
): Promise<Check> {
  const octavia = await waitFor(Math.min(timeoutSeconds, DEFAULT_TIMEOUT), "Octavia", () =>
    toResult(ignoreDenied(listLoadBalancers(cloud))),
  );
  if (!octavia.ok && (await hasNoBalancerPorts(cloud, footprint))) return no(octavia.reason);
  return retryUntilGone(timeoutSeconds, "load balancers of Services", async () => {
    const ours = (await examineBalancers(cloud, footprint, isCandidate)).filter(({ doubt }) => doubt === undefined);
    const addresses = ours.length === 0 ? [] : await listKubernetesFloatingIps(cloud);
    return Promise.all(
      ours.map((one) => {
        // A Service can ask for an address that another cluster has left for it.
        const isOwn = (address: FloatingIp) =>
          isCreatedFor(address, one) && !mayPredate(address, footprint.since ?? getCreationTime(one));
        return removeLoadBalancer(cloud, one, addresses.find(isOwn));
      }),
    );
  });
}

/** True if Neutron says that no load balancer is in the cluster's network, so that Octavia need not be waited for. */
async function hasNoBalancerPorts(cloud: OpenStack, { networks }: Footprint): Promise<boolean> {
  const users = await toResult(Promise.all(networks.map((network) => listNetworkUsers(cloud, network))));
  return users.ok && !users.value.flat().some(({ isLoadBalancer }) => isLoadBalancer);
}

/** The floating IP goes first: without its load balancer, nothing tells whose it is. */
async function removeLoadBalancer(
  cloud: OpenStack,
  { id, name, provisioning_status: status }: LoadBalancer,
  address: FloatingIp | undefined,
): Promise<string> {
  // Octavia refuses to delete it in other states.
  if (!["ACTIVE", "ERROR"].includes(status)) return `${name} is ${status}`;
  if (address !== undefined) {
    const what = `floating IP ${address.floating_ip_address} of ${name}`;
    return remove(cloud, what, "network", `/v2.0/floatingips/${address.id}`);
  }
  return remove(cloud, `load balancer ${name}`, "load-balancer", `/v2.0/lbaas/loadbalancers/${id}?cascade=true`);
}

/** A cloud controller puts its groups on the ports of its nodes, and those of this cluster are gone. */
const removeSecurityGroups = (cloud: OpenStack, cluster: string, { since }: Footprint): Promise<Check> =>
  retryUntilGone(DEFAULT_TIMEOUT, "security groups of Services", async () => {
    const groups = (await listKubernetesSecurityGroups(cloud, cluster)).filter((one) => !mayPredate(one, since));
    if (groups.length === 0) return [];
    const used = (await listPorts(cloud)).flatMap(({ security_groups: ids = [] }) => ids);
    const balancers = await ignoreDenied(listLoadBalancers(cloud));
    // It makes the group of a Service after the load balancer, and uses it a moment later.
    const services = balancers
      .filter((one) => isClusterBalancer(one, cluster))
      .map(({ name }) => name.split("_").slice(-2));
    const isNeeded = (description: string) => services.some((names) => description.includes(` ${names.join("/")} `));
    return Promise.all(
      groups
        .filter(({ id, description }) => !used.includes(id) && !isNeeded(description))
        .map(({ id, name }) => remove(cloud, `security group ${name}`, "network", `/v2.0/security-groups/${id}`)),
    );
  });

/** Only this program makes credentials with such names, so only a namesake of its own can have them too. */
const removeCredentials = (cloud: OpenStack, cluster: string): Promise<Check> =>
  retryUntilGone(DEFAULT_TIMEOUT, "application credentials of the cluster", async () => {
    const all = await listApplicationCredentials(cloud, cluster);
    if (all.length > 0 && (await listLiveClusters(cloud, cluster)).length > 0) {
      for (const { name } of all)
        log.info(`application credential ${name} stays, since another cluster is called ${cluster}`);
      return [];
    }
    return Promise.all(
      all.map(async ({ id, name }) => {
        await deleteApplicationCredential(cloud, id);
        return `${name} is being deleted`;
      }),
    );
  });

/**
 * Neutron deletes no network with ports.
 *
 * @throws {Failure} if something uses the network after the time limit, or if that is unknown
 */
async function awaitUnused(cloud: OpenStack, cluster: string, network: string, timeoutSeconds: number): Promise<void> {
  const unused = await retryUntilGone(timeoutSeconds, `ports in the network of ${cluster}`, async () => {
    const users = await listNetworkUsers(cloud, network);
    return users.length === 0 ? [] : [users.map(({ text }) => text).join(", ")];
  });
  if (unused.ok) return;
  throw new Failure(
    isNo(unused)
      ? `the network of cluster ${cluster} (${network}) cannot be deleted, since it is still in use: ${unused.reason}. Delete these, then run tofu destroy again`
      : `it is not known whether the network of cluster ${cluster} is still in use: ${unused.reason}. Run tofu destroy again`,
  );
}
