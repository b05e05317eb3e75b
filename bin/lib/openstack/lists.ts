/** Lists of a cloud that several commands read. */
import type { OpenStack } from "../../../runtime/openstack/client";

/** A flavor, as Nova describes it: memory in MiB, disk in GiB. */
export interface Flavor {
  readonly id: string;
  readonly name: string;
  readonly vcpus: number;
  readonly ram: number;
  readonly disk: number;
}

/** All flavors that the project may use. */
export const listFlavors = (cloud: OpenStack): Promise<readonly Flavor[]> =>
  cloud.list<Flavor>("compute", "/flavors/detail", "flavors");

/** A network, as Neutron describes it. */
export interface Network {
  readonly id: string;
  readonly name: string;
  readonly project_id?: string;
  readonly "router:external"?: boolean;
  /** IDs of its subnets, including those that the project may not see. */
  readonly subnets?: readonly string[];
  /** Missing if the cloud does not support port security. */
  readonly port_security_enabled?: boolean;
}

/** All networks that the project can see. */
export async function listNetworks(cloud: OpenStack): Promise<readonly Network[]> {
  const list = (query = "") => cloud.list<Network>("network", `/v2.0/networks${query}`, "networks");
  const networks = await list();
  if (networks.every((one) => one["router:external"] !== undefined)) return networks;
  // Under the new default policies, Zed shows this field to a network's owner alone, but lets everybody filter by it.
  const external = new Set((await list("?router:external=true")).map(({ id }) => id));
  return networks.map((one) => ({ "router:external": external.has(one.id), ...one }));
}

interface Zone {
  readonly zoneName: string;
  readonly zoneState: { readonly available: boolean };
}

/** Available zones of `compute` or `volumev3`. */
export async function listZones(cloud: OpenStack, service: string): Promise<readonly string[]> {
  const { availabilityZoneInfo: zones } = await cloud.get<{ availabilityZoneInfo: readonly Zone[] }>(
    service,
    "/os-availability-zone",
  );
  return zones.filter(({ zoneState }) => zoneState.available).map(({ zoneName }) => zoneName);
}
