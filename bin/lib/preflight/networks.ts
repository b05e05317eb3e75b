import { isUuid } from "../../../constructs/config/texts";
import type { OpenStack } from "../../../runtime/openstack/client";
import { formatList } from "../cli/format";
import type { Change } from "../cluster/change";
import { type Problem, toOutcome } from "../cluster/checks";
import { listNetworks, type Network } from "../openstack/lists";
import { lookUp } from "../openstack/lookups";
import { getId } from "../openstack/resources/kind";
import type { Json, JsonObject, Stack } from "../tofu/stack";
import { type CheckContext, type CloudCheck, dedupeBy, filterByType, getLiteral, sortUnique } from "./check";

/** Resource type of a network. */
export const NETWORK = "openstack_networking_network_v2";

/** An existing network, by name or ID. */
export interface NamedNetwork {
  readonly name?: string | undefined;
  readonly id?: string | undefined;
  /** True if it must be an external network. */
  readonly external: boolean;
  /** The cluster's ports in this network. */
  readonly ports: readonly JsonObject[];
}

/** Networks that must exist: those that the stack looks up, and those of its ports and floating IPs. */
export function listNamedNetworks({ stack, desired }: CheckContext): readonly NamedNetwork[] {
  const all = filterByType(desired, "openstack_networking_port_v2");
  const findPorts = (id: string) => all.filter((port) => port["network_id"] === id);
  const lookedUp = Object.entries(stack.data?.[NETWORK] ?? {}).map(([address, body]) => ({
    name: getLiteral(body["name"]),
    id: getLiteral(body["network_id"]),
    external: body["external"] === true,
    ports: findPorts(`\${data.${NETWORK}.${address}.id}`),
  }));
  const byId = sortUnique(all.flatMap((port) => getLiteral(port["network_id"]) ?? [])).map((id) => ({
    id,
    external: false,
    ports: findPorts(id),
  }));
  // Networks that are looked up are in the list already.
  const pools = filterByType(desired, "openstack_networking_floatingip_v2")
    .flatMap(({ pool }) => getLiteral(pool) ?? [])
    .map((name) => ({ name, external: true, ports: [] }))
    .filter(({ name }) => !lookedUp.some((one) => one.external && one.name === name));
  return mergeDuplicates([...lookedUp, ...byId, ...pools]);
}

/** Merges equal networks, since several parts of a stack may look up the same one. */
function mergeDuplicates(networks: readonly NamedNetwork[]): readonly NamedNetwork[] {
  const found = new Map<string, NamedNetwork>();
  for (const one of networks) {
    const key = JSON.stringify([one.name, one.id, one.external]);
    found.set(key, { ...one, ports: [...(found.get(key)?.ports ?? []), ...one.ports] });
  }
  return [...found.values()];
}

/** A network of the cluster file is an ID if it is a UUID, otherwise a name. */
export const parseNameOrId = (text: string): Pick<NamedNetwork, "name" | "id"> =>
  isUuid(text) ? { id: text } : { name: text };

/** Networks that a name or an ID matches: normally exactly one. */
export const matchNetworks = (
  { name, id, external }: Partial<NamedNetwork>,
  networks: readonly Network[],
): readonly Network[] =>
  networks
    .filter((network) => (id === undefined ? network.name === name : network.id === id))
    .filter((network) => external !== true || network["router:external"] === true);

/** Data sources beside networks, each with its name in messages and its argument for an ID. */
const TYPES = [
  ["openstack_networking_router_v2", "router", "router_id"],
  ["openstack_networking_subnet_v2", "subnet", "subnet_id"],
  ["openstack_networking_secgroup_v2", "security group", "secgroup_id"],
] as const;

/** Routers, subnets and security groups of the cluster file that a plan would not find, or find twice. */
async function checkLookups({ data = {} }: Stack, cloud: OpenStack): Promise<readonly Problem[]> {
  const resolveNetworkId = async (id: Json): Promise<string | undefined> => {
    const [, body] =
      Object.entries(data[NETWORK] ?? {}).find(([name]) => id === `\${data.${NETWORK}.${name}.id}`) ?? [];
    const [network, other] = body === undefined ? [] : await lookUp(NETWORK, body, cloud);
    return getLiteral(id) ?? (network !== undefined && other === undefined ? getId(network) : undefined);
  };
  const checkLookup = async (
    [type, what, id]: (typeof TYPES)[number],
    body: JsonObject,
  ): Promise<readonly Problem[]> => {
    const reference = getLiteral(body["name"] ?? body[id]);
    const network = body["network_id"] === undefined ? null : await resolveNetworkId(body["network_id"]);
    // A network that is not found has its own message.
    if (reference === undefined || network === undefined) return [];
    const ids = (await lookUp(type, { ...body, network_id: network }, cloud)).map(getId);
    if (ids.length === 1) return [];
    const where = network === null ? "" : ` in network ${network}`;
    if (ids.length === 0) {
      const remedy = `use one of these: openstack ${what} list`;
      return [{ text: `the project cannot see any ${what} ${reference}${where}`, remedy }];
    }
    const text = `${ids.length} ${what}s have the name ${reference}: ${ids.join(", ")}`;
    return [{ text, remedy: "use the ID of one of them" }];
  };
  const all = TYPES.flatMap((one) => Object.values(data[one[0]] ?? {}).map((body) => checkLookup(one, body)));
  // Several pools may name the same group.
  return dedupeBy((await Promise.all(all)).flat(), ({ text }) => text);
}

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
function checkIpv6(named: NamedNetwork, network: Network, subnets: readonly Subnet[], context: CheckContext) {
  const { loadBalancer } = context.config;
  if (loadBalancer.kind !== "haproxy" || loadBalancer.ipv6 !== true) return [];
  const port = named.ports.find(({ name }) => name === loadBalancer.name);
  if (port === undefined) return [];
  if (!mayHave(network, subnets, (one) => one.ip_version === 6)) {
    const remedy = "add one with SLAAC, or remove loadBalancer.ipv6 and the IPv6 networks of access";
    return [{ text: `network ${network.name} has no IPv6 subnet for the load balancer`, remedy }];
  }
  const isNew = filterByType(context.missing, "openstack_networking_port_v2").some(({ name }) => name === port["name"]);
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
function proposeId(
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

function checkNetwork(
  named: NamedNetwork,
  [network, ...others]: readonly Network[],
  networks: readonly Network[],
  subnets: readonly Subnet[],
  context: CheckContext,
): readonly Problem[] {
  const what = `${named.external ? "external " : ""}network ${named.name ?? named.id ?? ""}`;
  if (network === undefined) {
    const available = sortUnique(
      networks.filter((one) => !named.external || one["router:external"]).map(({ name }) => name),
    );
    const remedy = `use one of ${formatList(available) || "those that the cloud's operator shares with it"}`;
    return [{ text: `the project cannot see any ${what}`, remedy }];
  }
  if (others.length > 0) {
    const ids = [network, ...others].map(({ id }) => id);
    const text = `${ids.length} networks have the name ${named.name ?? ""}: ${ids.join(", ")}`;
    const [fit, ...more] = named.ports.length > 0 ? [network, ...others].filter((one) => takesPorts(one, subnets)) : [];
    if (fit !== undefined && more.length === 0) {
      const remedy = `use the ID of the only one that allows ports: ${fit.id}`;
      return [{ text, remedy, changes: proposeId(named, fit.id, context.config) }];
    }
    return [{ text, remedy: "use the ID instead of the name, or rename one of them" }];
  }
  if (named.ports.length === 0 || mayHaveIpv4(network, subnets)) return checkIpv6(named, network, subnets, context);
  return [
    { text: `${what} has no IPv4 subnet`, remedy: "use a network that has one, or create one with network.create" },
  ];
}

/** Checks that each network of the cluster file exists, is unique, and has the subnets that its ports need. */
export const networksCheck: CloudCheck = {
  name: "networks",
  isNeeded: (context) => listNamedNetworks(context).length > 0,
  run: async (context, cloud) => {
    const [networks, subnets] = await Promise.all([
      listNetworks(cloud),
      cloud.list<Subnet>("network", "/v2.0/subnets", "subnets"),
    ]);
    const named = listNamedNetworks(context);
    const problems = await Promise.all([
      ...named.map(async (one) => {
        const { name = null, id = null, external } = one;
        const rows = await lookUp(NETWORK, { name, network_id: id, external }, cloud);
        const found = networks.filter((network) => rows.some((row) => row["id"] === network.id));
        return checkNetwork(one, found, networks, subnets, context);
      }),
      checkLookups(context.stack, cloud),
    ]);
    return toOutcome(problems.flat(), sortUnique(named.map(({ name, id }) => name ?? id ?? "")).join(", "));
  },
};
