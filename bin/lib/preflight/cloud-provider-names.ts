/** Names in `cloudProvider` that the cloud has to have. */
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { listNodes, listPoolZones, stripHost } from "../../../constructs/config/nodes";
import type { OpenStack } from "../../../runtime/openstack/client";
import { findMissingOffers } from "../../../runtime/openstack/octavia";
import { findStrandedClasses } from "../../../runtime/openstack/zones";
import { formatList } from "../cli/format";
import type { Problem } from "../cluster/checks";
import { listNetworks, listZones } from "../openstack/lists";
import { lookUp } from "../openstack/lookups";
import { getId } from "../openstack/resources/kind";
import type { JsonObject } from "../tofu/stack";
import { sortUnique } from "./desired";
import { hasRoute } from "./floating-ip";
import { matchNetworks } from "./named-networks";

interface Named {
  readonly id: string;
  readonly name: string;
}

const isAmong = (nameOrId: string, all: readonly Named[]) => all.some(({ id, name }) => [id, name].includes(nameOrId));
const listNames = (all: readonly Named[]) => all.map(({ id, name }) => name || id);

const toNotFoundProblem = (what: string, name: string, key: string, available: readonly string[]): Problem => ({
  text: `the cloud has no ${what} ${name}`,
  remedy:
    available.length === 0
      ? `remove cloudProvider.${key}`
      : `set cloudProvider.${key} to one of ${formatList(available)}`,
});

/** Checks the provider, flavor and zone of load balancers, and where their floating IPs come from. */
export async function checkBalancerNames(cloud: OpenStack, config: ResolvedClusterConfig): Promise<readonly Problem[]> {
  const { loadBalancers } = config.cloudProvider;
  if (loadBalancers === undefined) return [];
  const { floatingIpPool: pool, floatingSubnet: subnet } = loadBalancers;
  return [
    ...(await findMissingOffers(cloud, ["cloudProvider", "loadBalancers"], loadBalancers)),
    ...(pool === undefined ? [] : await checkFloatingIps(cloud, config, pool, subnet)),
  ];
}

async function checkFloatingIps(
  cloud: OpenStack,
  { network }: ResolvedClusterConfig,
  pool: string,
  subnet: string | undefined,
): Promise<readonly Problem[]> {
  const key = "loadBalancers.floatingIpPool";
  const networks = await listNetworks(cloud);
  const findExternal = async (name: string) => {
    const ids = await lookUpIds(cloud, "network", name, { external: true });
    return networks.filter(({ id }) => ids.includes(id));
  };
  const [external, second] = await findExternal(pool);
  if (external === undefined) {
    return [
      toNotFoundProblem(
        "external network",
        pool,
        key,
        listNames(networks.filter((one) => one["router:external"] === true)),
      ),
    ];
  }
  if (second !== undefined) {
    return [
      { text: `several external networks are called ${pool}`, remedy: `set cloudProvider.${key} to the ID of one` },
    ];
  }
  const reportNoRoute = (remedy: string) => [{ text: `no router leads from the nodes' network to ${pool}`, remedy }];
  if (network.kind === "create") {
    const gateway = network.externalNetwork;
    if ((await findExternal(gateway))[0]?.id !== external.id)
      return reportNoRoute(`set cloudProvider.${key} to ${gateway}`);
  } else {
    const named = network.kind === "id" ? { id: network.id } : { name: network.name };
    const [own] = matchNetworks({ ...named, external: false }, networks);
    // The routers of another project are not visible.
    if (own?.project_id === cloud.project.id && !(await hasRoute(cloud, own, external))) {
      return reportNoRoute(`set cloudProvider.${key} to the gateway of its router`);
    }
  }
  if (subnet === undefined) return [];
  const found = await lookUpIds(cloud, "subnet", subnet, { network_id: external.id });
  if (found.length === 1) return [];
  if (found.length > 1) {
    const remedy = `set cloudProvider.loadBalancers.floatingSubnet to one of ${formatList(found)}`;
    return [{ text: `several subnets of ${pool} are called ${subnet}`, remedy }];
  }
  const path = `/v2.0/subnets?network_id=${external.id}`;
  const all = await cloud.list<Named & { readonly network_id: string }>("network", path, "subnets");
  const subnets = all.filter((one) => one.network_id === external.id);
  return [
    toNotFoundProblem("visible subnet", `${subnet} in ${pool}`, "loadBalancers.floatingSubnet", listNames(subnets)),
  ];
}

/** Asks Neutron like the step of the apply: for the name, and then for the ID. */
async function lookUpIds(
  cloud: OpenStack,
  kind: "network" | "subnet",
  text: string,
  filter: JsonObject,
): Promise<readonly string[]> {
  const lookUpBy = (key: string) => lookUp(`openstack_networking_${kind}_v2`, { [key]: text, ...filter }, cloud);
  const named = await lookUpBy("name");
  return (named.length > 0 ? named : await lookUpBy(`${kind}_id`)).map(getId);
}

/** Checks the types and zones of StorageClasses. */
export async function checkClassNames(cloud: OpenStack, config: ResolvedClusterConfig): Promise<readonly Problem[]> {
  const classes = config.cloudProvider.volumes?.classes ?? [];
  const uses = (key: "type" | "zone" | "nodeZones") => classes.some((one) => one[key] !== undefined);
  const types = uses("type") ? await cloud.list<Named>("volumev3", "/types", "volume_types") : [];
  const cinderZones = uses("zone") ? await listZones(cloud, "volumev3") : [];
  const novaZones = uses("nodeZones") ? await listZones(cloud, "compute") : [];
  return classes.flatMap(({ name, type, zone, nodeZones = [] }) => {
    const key = `volumes.classes.${name}`;
    return [
      ...(type === undefined || isAmong(type, types)
        ? []
        : [toNotFoundProblem("volume type", type, `${key}.type`, listNames(types))]),
      ...(zone === undefined || cinderZones.includes(zone)
        ? []
        : [toNotFoundProblem("available volume zone", zone, `${key}.zone`, cinderZones)]),
      ...nodeZones
        .filter((one) => !novaZones.includes(one))
        .map((one) => toNotFoundProblem("available compute zone", one, `${key}.nodeZones`, novaZones)),
    ];
  });
}

/** StorageClasses that no pool of the cluster file can use. */
export async function findUnusableClasses(
  cloud: OpenStack,
  config: ResolvedClusterConfig,
): Promise<readonly Problem[]> {
  const classes = (config.cloudProvider.volumes?.classes ?? []).filter(({ zone }) => zone !== undefined);
  const zonesOfPools = listPoolZones(config);
  // If Nova chooses the zone, only the apply can check this.
  if (classes.length === 0 || classes.some(({ nodeZones }) => nodeZones !== undefined) || zonesOfPools.includes(""))
    return [];
  const zonesOfNodes = sortUnique(listNodes(config).map(({ zone = "" }) => stripHost(zone)));
  const stranded = findStrandedClasses(classes, zonesOfNodes, zonesOfPools, await listZones(cloud, "volumev3"));
  return stranded.map(({ text, remedy }) => ({ text, remedy }));
}
