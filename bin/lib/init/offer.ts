import type { OpenStack } from "../../../runtime/openstack/client";
import { getGrantableRoles, UnusableCredentialError } from "../../../runtime/openstack/consumers";
import { listOffers } from "../../../runtime/openstack/octavia";
import { getMessage } from "../../../runtime/result";
import { type KeySearch, SshKeys } from "../cluster/ssh-keys";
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
  /** Whether this machine has the private keys of the key pairs, by name. */
  readonly privateKeys?: ReadonlyMap<string, KeySearch> | undefined;
  /** Availability zones of Nova. */
  readonly zones?: readonly string[] | undefined;
  readonly volumeZones?: readonly string[] | undefined;
  /** Supported providers of Octavia; none if the cloud has no Octavia. */
  readonly balancers?: readonly string[] | undefined;
  /** Zones of Designate, without the trailing dot; none if the cloud has no Designate. */
  readonly domains?: readonly string[] | undefined;
  /** URL at which the cloud's object store probably serves S3. */
  readonly objectStore?: string | undefined;
  /** Why this login cannot give a cluster application credentials; undefined if it can. */
  readonly credentialObstacle?: string | undefined;
  /** Address by which this machine reaches the cloud, in CIDR notation. */
  readonly address?: string | undefined;
}

/** False without a cloud, where all proposals are examples. */
export const hasCloud = ({ project }: Offer): boolean => project !== undefined;

interface KeyPair {
  readonly keypair: { readonly name: string; readonly public_key?: string };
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
    catchAndNote("key pairs", cloud.list<KeyPair>("compute", "/os-keypairs", "keypairs")),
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
    privateKeys: keyPairs && (await searchPrivateKeys(keyPairs)),
    zones,
    volumeZones,
    balancers: balancers?.map(({ name }) => name).filter((name) => ["amphora", "ovn"].includes(name)),
    domains: domains?.map(({ name }) => name.replace(/\.$/, "")),
    objectStore: findObjectStore(cloud),
    credentialObstacle: findCredentialObstacle(cloud),
  };
}

async function searchPrivateKeys(keyPairs: readonly KeyPair[]): Promise<ReadonlyMap<string, KeySearch>> {
  const keys = new SshKeys();
  const search = async ({ keypair }: KeyPair) => [keypair.name, await keys.search(keypair.public_key)] as const;
  return new Map(await Promise.all(keyPairs.map(search)));
}

/** Catalogues usually list only Swift's API, which has a path. Ceph RGW and Swift's s3api serve S3 at the root of the same host. */
function findObjectStore(cloud: OpenStack): string | undefined {
  const s3 = cloud.resolveUrl("s3", "");
  const url = s3 ?? cloud.resolveUrl("object-store", "");
  if (url === undefined || !URL.canParse(url)) return undefined;
  return s3 ?? new URL(url).origin;
}

function findCredentialObstacle(cloud: OpenStack): string | undefined {
  if (!cloud.canCreateCredentials)
    return "this login is an application credential, which must not create others; log in with a password, or add cloudProvider with a credentialsFile afterwards";
  try {
    getGrantableRoles(cloud, "cinder-csi");
    return undefined;
  } catch (error) {
    if (!(error instanceof UnusableCredentialError)) throw error;
    return `this login has no role that may go into a cluster; ${error.remedy}`;
  }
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
