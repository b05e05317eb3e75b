/**
 * Tells what Kubernetes has made for this cluster from what it has made for a namesake: another cluster of the project with the same
 * name. The name is all that Kubernetes notes, so the proof is where a thing is, when it was made, and who uses it.
 */
import { ignoreDenied } from "./api-error";
import type { OpenStack } from "./client";
import {
  isClusterBalancer,
  isClusterFloatingIp,
  listKubernetesFloatingIps,
  listLoadBalancers,
  listPoolMembers,
  listPorts,
  listSecurityGroups,
  type LoadBalancer,
  type Port,
  type Timestamped,
} from "./made-by-kubernetes";

/** Where a cluster is, and since when. */
export interface Footprint {
  /** IDs of the networks of its nodes, and of their subnets. */
  readonly networks: readonly string[];
  readonly subnets: readonly string[];
  /** True if these were created for the cluster. */
  readonly ownsNetwork: boolean;
  /** Its creation in milliseconds, by the cloud's clock; undefined if that is unknown. */
  readonly since: number | undefined;
  /** Ports of its nodes. */
  readonly ports: readonly Port[];
}

/** Footprint of a cluster that does not exist. */
export const EMPTY_FOOTPRINT: Footprint = {
  networks: [],
  subnets: [],
  ownsNetwork: false,
  since: undefined,
  ports: [],
};

/** Octavia and Cinder write UTC without saying so. */
export const getCreationTime = ({ created_at: time }: Timestamped): number | undefined =>
  time === undefined ? undefined : Date.parse(/(Z|[+-]\d\d:\d\d)$/.test(time) ? time : `${time}Z`);

/** True if something was made before a time, or if that time is unknown. False if the cloud does not say when it was made. */
export const mayPredate = (one: Timestamped, since: number | undefined): boolean =>
  (getCreationTime(one) ?? Infinity) < (since ?? Infinity);

/**
 * Footprint of a cluster whose nodes are deleted.
 *
 * @param group - ID of one of its security groups, which are older than its nodes; may be empty, as may `network`
 */
export async function readNetworkFootprint(
  cloud: OpenStack,
  network: string,
  ownsNetwork: boolean,
  group: string,
): Promise<Footprint> {
  if (network === "") return EMPTY_FOOTPRINT;
  type Subnet = Timestamped & { readonly id: string; readonly network_id: string };
  const subnets = (await cloud.list<Subnet>("network", `/v2.0/subnets?network_id=${network}`, "subnets")).filter(
    (one) => one.network_id === network,
  );
  const groups = (await listSecurityGroups(cloud)).filter(({ id }) => id === group);
  const times = [...groups, ...(ownsNetwork ? subnets : [])].flatMap((one) => getCreationTime(one) ?? []);
  const since = times.length === 0 ? undefined : Math.max(...times);
  return { networks: [network], subnets: subnets.map(({ id }) => id), ownsNetwork, since, ports: [] };
}

/** Clusters of this program with this name that have nodes. Every port of a node is in the security group `<name>-nodes`. */
export async function listLiveClusters(cloud: OpenStack, cluster: string): Promise<readonly Footprint[]> {
  const groups = (await listSecurityGroups(cloud)).filter(({ name }) => name === `${cluster}-nodes`);
  const all = groups.length === 0 ? [] : await listPorts(cloud);
  return groups
    .map((group) => ({
      ...toFootprint(all.filter(({ security_groups: ids = [] }) => ids.includes(group.id))),
      since: getCreationTime(group),
    }))
    .filter((one) => one.ports.length > 0);
}

/** Footprint of the cluster that has a port, and whether this program has created a live cluster with the same name. */
export async function findClusterByPort(cloud: OpenStack, cluster: string, port: string) {
  const all = await listLiveClusters(cloud, cluster);
  const own = all.find((one) => one.ports.some(({ id }) => id === port));
  return {
    footprint: own ?? toFootprint([(await cloud.get<{ readonly port: Port }>("network", `/v2.0/ports/${port}`)).port]),
    isNameShared: all.some((one) => one !== own),
  };
}

const toFootprint = (own: readonly Port[]): Footprint => ({
  ...EMPTY_FOOTPRINT,
  networks: own.map(({ network_id: network }) => network),
  subnets: own.flatMap(({ fixed_ips: addresses = [] }) => addresses.map(({ subnet_id: subnet }) => subnet)),
  ports: own,
});

/** A load balancer, with the evidence of whose it is. */
export interface ExaminedBalancer extends LoadBalancer {
  /** Why it may not be this cluster's; undefined if it is. */
  readonly doubt: string | undefined;
  /** True if another cluster uses it, or may do so: a cloud controller with that cluster's name would take it over. */
  readonly isInForeignUse: boolean;
}

/** Load balancers that `isCandidate` selects by their names, each with the evidence of whose it is. */
export async function examineBalancers(
  cloud: OpenStack,
  footprint: Footprint,
  isCandidate: (one: LoadBalancer) => boolean,
): Promise<readonly ExaminedBalancer[]> {
  const candidates = (await listLoadBalancers(cloud)).filter(isCandidate);
  const own = new Set(footprint.ports.map(({ device_id: server }) => server));
  const others = (candidates.length === 0 ? [] : await listPorts(cloud)).filter(
    ({ device_owner: owner = "", device_id: server }) => owner.startsWith("compute:") && !own.has(server),
  );
  const facts = await Promise.all(candidates.map((one) => collectFacts(cloud, one, footprint, others)));
  const isContested = facts.some(({ server }) => server !== undefined);
  return facts.map((fact) => ({
    ...fact.one,
    doubt: findOwnershipDoubt(fact, footprint, isContested),
    isInForeignUse: fact.server !== undefined || (!fact.isHere && !fact.hasMembers),
  }));
}

type Facts = Awaited<ReturnType<typeof collectFacts>>;

/** `server` is the ID of a server among the members that is no node of this cluster. */
async function collectFacts(
  cloud: OpenStack,
  one: LoadBalancer,
  { networks, subnets }: Footprint,
  others: readonly Port[],
) {
  const members = await listPoolMembers(cloud, one);
  const served = others.find(({ fixed_ips: addresses = [] }) =>
    addresses.some(({ ip_address: address, subnet_id: subnet }) =>
      members.some((member) => member.address === address && member.subnet === subnet),
    ),
  );
  const hasAddressHere = networks.includes(one.vip_network_id ?? "") || subnets.includes(one.vip_subnet_id ?? "");
  const isHere = hasAddressHere || members.some(({ subnet }) => subnets.includes(subnet));
  return { one, server: served?.device_id, hasMembers: members.length > 0, hasAddressHere, isHere };
}

function findOwnershipDoubt(
  facts: Facts,
  { networks, ownsNetwork, since }: Footprint,
  isContested: boolean,
): string | undefined {
  if (facts.server !== undefined) return `it sends connections to server ${facts.server}`;
  if (networks.length === 0) return "the network of the cluster is unknown";
  if (!facts.isHere) return "it is in another network";
  if (ownsNetwork && facts.hasAddressHere) return undefined;
  const creationTime = getCreationTime(facts.one);
  if (creationTime === undefined || since === undefined) return "it may be older than the cluster";
  if (creationTime < since) return "it is older than the cluster";
  // A cloud controller may add the members later.
  return isContested && !facts.hasMembers ? "it has no members, and another cluster has this name" : undefined;
}

/** Names of load balancers that have the cluster's name and serve another cluster. */
export const listForeignBalancers = async (
  cloud: OpenStack,
  cluster: string,
  footprint: Footprint,
): Promise<readonly string[]> =>
  (await examineBalancers(cloud, footprint, (one) => isClusterBalancer(one, cluster) && !isPendingDelete(one)))
    .filter(({ isInForeignUse }) => isInForeignUse)
    .map(({ name }) => name);

/** True if Octavia is deleting it, so that its members may be gone. */
export const isPendingDelete = ({ provisioning_status: status }: LoadBalancer): boolean => status === "PENDING_DELETE";

/** Something that shows a namesake of a cluster whose nodes are deleted; undefined if there is nothing. */
export async function findSameNameEvidence(
  cloud: OpenStack,
  cluster: string,
  footprint: Footprint,
): Promise<string | undefined> {
  const [node] = (await listLiveClusters(cloud, cluster)).flatMap((one) => one.ports);
  if (node !== undefined) return `port ${node.id}`;
  // Without the right to list load balancers, their floating IPs still tell.
  const named = await ignoreDenied(examineBalancers(cloud, footprint, (one) => isClusterBalancer(one, cluster)));
  const other = named.find((one) => one.doubt !== undefined && !isPendingDelete(one));
  if (other !== undefined) return `load balancer ${other.name}`;
  const elsewhere = (await listPorts(cloud)).filter(({ network_id: network }) => !footprint.networks.includes(network));
  const used = (await listKubernetesFloatingIps(cloud)).find(
    (one) =>
      isClusterFloatingIp(one, cluster) &&
      one.port_id !== null &&
      !named.some(({ vip_port_id: port }) => port === one.port_id) &&
      (mayPredate(one, footprint.since) || elsewhere.some(({ id }) => id === one.port_id)),
  );
  return used && `floating IP ${used.floating_ip_address}`;
}
