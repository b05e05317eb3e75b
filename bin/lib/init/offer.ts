import type { OpenStack } from "../../../runtime/openstack/client";
import { listOffers } from "../../../runtime/openstack/octavia";
import { getMessage } from "../../../runtime/result";
import { type Flavor, listFlavors, listNetworks, listZones, type Network } from "../openstack/lists";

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

/** Queries the complete offer of a cloud in parallel, and prints the failures. */
export async function fetchOffer(cloud: OpenStack): Promise<Offer> {
  const catchAndNote = <T>(what: string, pending: Promise<T>): Promise<T | undefined> =>
    pending.catch((error: unknown) => {
      console.error(`the cloud did not list its ${what}: ${getMessage(error)}`);
      return undefined;
    });
  const listProviders = async () => (await listOffers(cloud, "providers", "providers")) ?? [];
  const [flavors, networks, images, keyPairs, zones, volumeZones, balancers, domains] = await Promise.all([
    catchAndNote("flavors", listFlavors(cloud)),
    catchAndNote("networks", listOfferedNetworks(cloud)),
    catchAndNote("images", cloud.list<{ name: string | null }>("image", "/v2/images?status=active", "images")),
    catchAndNote("key pairs", cloud.list<{ keypair: { name: string } }>("compute", "/os-keypairs", "keypairs")),
    catchAndNote("zones", listZones(cloud, "compute")),
    cloud.has("volumev3") ? catchAndNote("volume zones", listZones(cloud, "volumev3")) : [],
    cloud.has("load-balancer") ? catchAndNote("load balancers", listProviders()) : [],
    cloud.has("dns") ? catchAndNote("DNS zones", cloud.list<{ name: string }>("dns", "/v2/zones", "zones")) : [],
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

async function listOfferedNetworks(cloud: OpenStack): Promise<readonly OfferedNetwork[]> {
  const [networks, subnets] = await Promise.all([
    listNetworks(cloud),
    cloud.list<{ network_id: string; ip_version: number; cidr: string }>("network", "/v2.0/subnets", "subnets"),
  ]);
  return networks.map((network) => ({
    ...network,
    isOwn: network.project_id === cloud.project.id,
    cidrs: subnets.filter((s) => s.network_id === network.id && s.ip_version === 4).map(({ cidr }) => cidr),
  }));
}
