import { some } from "../cli/format";
import type { Change } from "../cluster/change";
import { type Trouble, verdict } from "../cluster/trouble";
import { type Network, networksOf } from "../openstack/lists";
import { lookUp } from "../openstack/lookups";
import type { CheckContext, CloudCheck } from "./check";
import { lookupTroubles } from "./lookups";
import { type NamedNetwork, namedNetworks } from "./named-networks";
import { distinct, ofType } from "./wanted";

interface Subnet {
  readonly id: string;
  readonly network_id: string;
  readonly ip_version: number;
  readonly ipv6_address_mode?: string | null;
}

/** True if a network has such a subnet, or a subnet that only its owner can see. */
const mayHave = ({ id, subnets: ids = [] }: Network, subnets: readonly Subnet[], fits: (one: Subnet) => boolean) =>
  subnets.some((one) => one.network_id === id && fits(one)) ||
  ids.some((subnet) => !subnets.some((one) => one.id === subnet));

const mayHaveIpv4 = (network: Network, subnets: readonly Subnet[]): boolean =>
  mayHave(network, subnets, (one) => one.ip_version === 4);

/** Modes of subnets that give every port an address, whatever it asks for. */
const SLAAC: readonly unknown[] = ["slaac", "dhcpv6-stateless"];

/** Problems of a network in which the load balancer needs an IPv6 address. */
function ipv6Trouble(named: NamedNetwork, network: Network, subnets: readonly Subnet[], context: CheckContext) {
  const { loadBalancer } = context.config;
  if (loadBalancer.kind !== "haproxy" || loadBalancer.ipv6 !== true) return [];
  const port = named.ports.find(({ name }) => name === loadBalancer.name);
  if (port === undefined) return [];
  if (!mayHave(network, subnets, (one) => one.ip_version === 6)) {
    const remedy = "add one with SLAAC, or remove loadBalancer.ipv6 and the IPv6 networks of access";
    return [{ text: `network ${network.name} has no IPv6 subnet for the load balancer`, remedy }];
  }
  const isNew = ofType(context.missing, "openstack_networking_port_v2").some(({ name }) => name === port["name"]);
  if (!isNew || port["fixed_ip"] === undefined) return [];
  if (mayHave(network, subnets, (one) => SLAAC.includes(one.ipv6_address_mode))) return [];
  return [
    {
      text: `network ${network.name} has no subnet with SLAAC, so a port of network.subnet gets no IPv6 address`,
      remedy: `set loadBalancer.network to ${named.name ?? network.id}, so that Neutron chooses the load balancer's subnets`,
    },
  ];
}

/** True if nodes or a load balancer can have ports there. */
const takesPorts = (network: Network, subnets: readonly Subnet[]): boolean =>
  network.port_security_enabled !== false && mayHaveIpv4(network, subnets);

/** Changes that replace the name of a network in the cluster file by its ID. */
function idInstead(
  { name }: NamedNetwork,
  id: string,
  { network, loadBalancer }: CheckContext["config"],
): readonly Change[] {
  return [
    ...(network.kind === "name" && network.name === name ? [{ path: ["network", "name"], as: "id", value: id }] : []),
    ...("network" in loadBalancer && loadBalancer.network === name
      ? [{ path: ["loadBalancer", "network"], value: id }]
      : []),
  ];
}

function troubleOf(
  named: NamedNetwork,
  [network, ...others]: readonly Network[],
  networks: readonly Network[],
  subnets: readonly Subnet[],
  context: CheckContext,
): readonly Trouble[] {
  const what = `${named.external ? "external " : ""}network ${named.name ?? named.id ?? ""}`;
  if (network === undefined) {
    const there = distinct(networks.filter((one) => !named.external || one["router:external"]).map(({ name }) => name));
    return [
      {
        text: `the project cannot see any ${what}`,
        remedy: `use one of ${some(there) || "those that the cloud's operator shares with it"}`,
      },
    ];
  }
  if (others.length > 0) {
    const ids = [network, ...others].map(({ id }) => id);
    const text = `${ids.length} networks have the name ${named.name ?? ""}: ${ids.join(", ")}`;
    const [fit, ...more] = named.ports.length > 0 ? [network, ...others].filter((one) => takesPorts(one, subnets)) : [];
    if (fit !== undefined && more.length === 0) {
      const remedy = `use the ID of the only one that allows ports: ${fit.id}`;
      return [{ text, remedy, changes: idInstead(named, fit.id, context.config) }];
    }
    return [{ text, remedy: "use the ID instead of the name, or rename one of them" }];
  }
  if (named.ports.length === 0 || mayHaveIpv4(network, subnets)) return ipv6Trouble(named, network, subnets, context);
  return [
    { text: `${what} has no IPv4 subnet`, remedy: "use a network that has one, or create one with network.create" },
  ];
}

/** Checks that each network of the cluster file exists, is unique, and has the subnets that its ports need. */
export const networksCheck: CloudCheck = {
  name: "networks",
  needed: (context) => namedNetworks(context).length > 0,
  ask: async (context, cloud) => {
    const [networks, subnets] = await Promise.all([
      networksOf(cloud),
      cloud.list<Subnet>("network", "/v2.0/subnets", "subnets"),
    ]);
    const named = namedNetworks(context);
    const troubles = await Promise.all([
      ...named.map(async (one) => {
        const { name = null, id = null, external } = one;
        const rows = await lookUp("openstack_networking_network_v2", { name, network_id: id, external }, cloud);
        const found = networks.filter((network) => rows.some((row) => row["id"] === network.id));
        return troubleOf(one, found, networks, subnets, context);
      }),
      lookupTroubles(context.stack, cloud),
    ]);
    return verdict(troubles.flat(), distinct(named.map(({ name, id }) => name ?? id ?? "")).join(", "));
  },
};
