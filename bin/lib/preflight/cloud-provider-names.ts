/** Names in `cloudProvider` that the cloud has to have. */
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { allNodes, poolZones, withoutHost } from "../../../constructs/config/nodes";
import type { OpenStack } from "../../../runtime/openstack/client";
import { missingOffers } from "../../../runtime/openstack/octavia";
import { strandedClasses } from "../../../runtime/openstack/zones";
import { some } from "../cli/format";
import type { Trouble } from "../cluster/trouble";
import { networksOf, zonesOf } from "../openstack/lists";
import { lookUp } from "../openstack/lookups";
import { idOf } from "../openstack/resources/kind";
import type { JsonObject } from "../tofu/stack";
import { hasWay } from "./floating-ip";
import { meantBy } from "./named-networks";
import { distinct } from "./wanted";

interface Named {
  readonly id: string;
  readonly name: string;
}

const isAmong = (wanted: string, all: readonly Named[]) => all.some(({ id, name }) => [id, name].includes(wanted));
const namesOf = (all: readonly Named[]) => all.map(({ id, name }) => name || id);

const lacking = (what: string, name: string, key: string, there: readonly string[]): Trouble => ({
  text: `the cloud has no ${what} ${name}`,
  remedy: there.length === 0 ? `remove cloudProvider.${key}` : `set cloudProvider.${key} to one of ${some(there)}`,
});

/** Checks the provider, flavor and zone of load balancers, and where their floating IPs come from. */
export async function balancerNames(cloud: OpenStack, config: ResolvedClusterConfig): Promise<readonly Trouble[]> {
  const { loadBalancers } = config.cloudProvider;
  if (loadBalancers === undefined) return [];
  const { floatingIpPool: pool, floatingSubnet: subnet } = loadBalancers;
  return [
    ...(await missingOffers(cloud, ["cloudProvider", "loadBalancers"], loadBalancers)),
    ...(pool === undefined ? [] : await floatingIps(cloud, config, pool, subnet)),
  ];
}

async function floatingIps(
  cloud: OpenStack,
  { network }: ResolvedClusterConfig,
  pool: string,
  subnet: string | undefined,
): Promise<readonly Trouble[]> {
  const key = "loadBalancers.floatingIpPool";
  const networks = await networksOf(cloud);
  const externalOf = async (name: string) => {
    const ids = await idsOf(cloud, "network", name, { external: true });
    return networks.filter(({ id }) => ids.includes(id));
  };
  const [external, second] = await externalOf(pool);
  if (external === undefined) {
    return [lacking("external network", pool, key, namesOf(networks.filter((one) => one["router:external"] === true)))];
  }
  if (second !== undefined) {
    return [
      { text: `several external networks are called ${pool}`, remedy: `set cloudProvider.${key} to the ID of one` },
    ];
  }
  const noWay = (remedy: string) => [{ text: `no router leads from the nodes' network to ${pool}`, remedy }];
  if (network.kind === "create") {
    const gateway = network.externalNetwork;
    if ((await externalOf(gateway))[0]?.id !== external.id) return noWay(`set cloudProvider.${key} to ${gateway}`);
  } else {
    const named = network.kind === "id" ? { id: network.id } : { name: network.name };
    const [own] = meantBy({ ...named, external: false }, networks);
    // The routers of another project are not visible.
    if (own?.project_id === cloud.project.id && !(await hasWay(cloud, own, external))) {
      return noWay(`set cloudProvider.${key} to the gateway of its router`);
    }
  }
  if (subnet === undefined) return [];
  const found = await idsOf(cloud, "subnet", subnet, { network_id: external.id });
  if (found.length === 1) return [];
  if (found.length > 1) {
    const remedy = `set cloudProvider.loadBalancers.floatingSubnet to one of ${some(found)}`;
    return [{ text: `several subnets of ${pool} are called ${subnet}`, remedy }];
  }
  const path = `/v2.0/subnets?network_id=${external.id}`;
  const all = await cloud.list<Named & { readonly network_id: string }>("network", path, "subnets");
  const subnets = all.filter((one) => one.network_id === external.id);
  return [lacking("visible subnet", `${subnet} in ${pool}`, "loadBalancers.floatingSubnet", namesOf(subnets))];
}

/** Asks Neutron like the step of the apply: for the name, and then for the ID. */
async function idsOf(
  cloud: OpenStack,
  kind: "network" | "subnet",
  text: string,
  filter: JsonObject,
): Promise<readonly string[]> {
  const by = (key: string) => lookUp(`openstack_networking_${kind}_v2`, { [key]: text, ...filter }, cloud);
  const named = await by("name");
  return (named.length > 0 ? named : await by(`${kind}_id`)).map(idOf);
}

/** Checks the types and zones of StorageClasses. */
export async function classNames(cloud: OpenStack, config: ResolvedClusterConfig): Promise<readonly Trouble[]> {
  const classes = config.cloudProvider.volumes?.classes ?? [];
  const uses = (key: "type" | "zone" | "nodeZones") => classes.some((one) => one[key] !== undefined);
  const types = uses("type") ? await cloud.list<Named>("volumev3", "/types", "volume_types") : [];
  const ofCinder = uses("zone") ? await zonesOf(cloud, "volumev3") : [];
  const ofNova = uses("nodeZones") ? await zonesOf(cloud, "compute") : [];
  return classes.flatMap(({ name, type, zone, nodeZones = [] }) => {
    const key = `volumes.classes.${name}`;
    return [
      ...(type === undefined || isAmong(type, types)
        ? []
        : [lacking("volume type", type, `${key}.type`, namesOf(types))]),
      ...(zone === undefined || ofCinder.includes(zone)
        ? []
        : [lacking("available volume zone", zone, `${key}.zone`, ofCinder)]),
      ...nodeZones
        .filter((one) => !ofNova.includes(one))
        .map((one) => lacking("available compute zone", one, `${key}.nodeZones`, ofNova)),
    ];
  });
}

/** StorageClasses that no pool of the cluster file can use. */
export async function uselessClasses(cloud: OpenStack, config: ResolvedClusterConfig): Promise<readonly Trouble[]> {
  const classes = (config.cloudProvider.volumes?.classes ?? []).filter(({ zone }) => zone !== undefined);
  const ofPools = poolZones(config);
  // If Nova chooses the zone, only the apply can check this.
  if (classes.length === 0 || classes.some(({ nodeZones }) => nodeZones !== undefined) || ofPools.includes(""))
    return [];
  const ofNodes = distinct(allNodes(config).map(({ zone = "" }) => withoutHost(zone)));
  const stranded = strandedClasses(classes, ofNodes, ofPools, await zonesOf(cloud, "volumev3"));
  return stranded.map(({ text, remedy }) => ({ text, remedy }));
}
