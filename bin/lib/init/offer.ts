import type { OpenStack } from "../../../runtime/openstack/client";
import { offersOf } from "../../../runtime/openstack/octavia";
import { messageOf } from "../../../runtime/result";
import { type Flavor, flavorsOf, type Network, networksOf, zonesOf } from "../openstack/lists";

/** Names and sizes that a cloud offers for a cluster file; undefined for failed queries. */
export interface Offer {
  /** Default name of the cluster. */
  readonly name?: string | undefined;
  /** Project and region, for display. */
  readonly project?: string | undefined;
  readonly flavors?: readonly Flavor[] | undefined;
  readonly networks?: readonly OfferedNetwork[] | undefined;
  /** Names of active images. */
  readonly images?: readonly string[] | undefined;
  readonly keyPairs?: readonly string[] | undefined;
  /** Availability zones of Nova. */
  readonly zones?: readonly string[] | undefined;
  readonly volumeZones?: readonly string[] | undefined;
  /** Supported providers of Octavia; none if the cloud has no Octavia. */
  readonly balancers?: readonly string[] | undefined;
  /** Zones of Designate, without the trailing dot; none if the cloud has no Designate. */
  readonly domains?: readonly string[] | undefined;
  /** Address by which this machine reaches the cloud, in CIDR notation. */
  readonly address?: string | undefined;
}

/** A network, with the properties that decide how a cluster can use it. */
export interface OfferedNetwork extends Network {
  readonly isOwn: boolean;
  /** Its IPv4 subnets, in CIDR notation. */
  readonly cidrs: readonly string[];
}

/** Queries the complete offer of a cloud in parallel; `note` gets the failures. */
export async function offerOf(cloud: OpenStack, note: (text: string) => void): Promise<Offer> {
  const unless = <T>(what: string, answer: Promise<T>): Promise<T | undefined> =>
    answer.catch((error: unknown) => {
      note(`the cloud did not list its ${what}: ${messageOf(error)}`);
      return undefined;
    });
  const of = <T>(service: string, ask: () => Promise<readonly T[]>) =>
    cloud.has(service) ? ask() : Promise.resolve([]);
  const [flavors, networks, images, keyPairs, zones, volumeZones, balancers, domains] = await Promise.all([
    unless("flavors", flavorsOf(cloud)),
    unless("networks", offeredNetworks(cloud)),
    unless("images", cloud.list<{ name: string | null }>("image", "/v2/images?status=active", "images")),
    unless("key pairs", cloud.list<{ keypair: { name: string } }>("compute", "/os-keypairs", "keypairs")),
    unless("zones", zonesOf(cloud, "compute")),
    unless(
      "volume zones",
      of("volumev3", () => zonesOf(cloud, "volumev3")),
    ),
    unless(
      "load balancers",
      of("load-balancer", async () => (await offersOf(cloud, "providers", "providers")) ?? []),
    ),
    unless(
      "DNS zones",
      of("dns", () => cloud.list<{ name: string }>("dns", "/v2/zones", "zones")),
    ),
  ]);
  return {
    project: `project ${cloud.project.name}${cloud.region === undefined ? "" : ` in region ${cloud.region}`}`,
    flavors,
    networks,
    images: images && [...new Set(images.flatMap(({ name }) => name ?? []))].sort(),
    keyPairs: keyPairs?.map(({ keypair }) => keypair.name),
    zones,
    volumeZones,
    balancers: balancers?.map(({ name }) => name).filter((name) => ["amphora", "ovn"].includes(name)),
    domains: domains?.map(({ name }) => name.replace(/\.$/, "")),
  };
}

async function offeredNetworks(cloud: OpenStack): Promise<readonly OfferedNetwork[]> {
  const [networks, subnets] = await Promise.all([
    networksOf(cloud),
    cloud.list<{ network_id: string; ip_version: number; cidr: string }>("network", "/v2.0/subnets", "subnets"),
  ]);
  return networks.map((network) => ({
    ...network,
    isOwn: network.project_id === cloud.project.id,
    cidrs: subnets.filter((s) => s.network_id === network.id && s.ip_version === 4).map(({ cidr }) => cidr),
  }));
}
