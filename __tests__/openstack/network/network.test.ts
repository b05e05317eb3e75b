import type { ResolvedNetwork } from "../../../constructs/config/sections/network";
import { resolveNodeNetwork } from "../../../constructs/openstack/network";
import {
  listAddresses,
  findAll,
  type Body,
  getBlockName,
  findOnly,
  resolve,
  type StackJson,
  synth,
} from "../../support/synth";

const CREATE = {
  kind: "create",
  cidr: "10.0.0.0/24",
  externalNetwork: "public",
  dnsServers: [],
  mtu: undefined,
  router: undefined,
  portSecurity: false,
} as const;
const ID = "3d6a0000-0000-4000-8000-000000000000";
const NETWORK = "data.openstack_networking_network_v2";
const SUBNET_IDS = "data.openstack_networking_subnet_ids_v2";

const getCondition = ({ lifecycle }: Body) =>
  (lifecycle as { readonly postcondition: readonly { readonly condition: string }[] }).postcondition[0]?.condition;

interface NetworkSummary {
  readonly id: string;
  readonly subnets: number;
  readonly ready: number;
  readonly subnetId?: unknown;
}

function synthNetwork(settings: ResolvedNetwork): NetworkSummary & { json: StackJson } {
  let made: NetworkSummary = { id: "", subnets: 0, ready: 0 };
  const json = synth((stack) => {
    const { networkId, subnetId, subnets, ready } = resolveNodeNetwork(stack, "network", settings, { name: "demo" });
    made = {
      id: String(resolve(stack, networkId)),
      subnets: subnets.length,
      ready: ready.length,
      ...(subnetId === undefined ? {} : { subnetId: resolve(stack, subnetId) }),
    };
  });
  return { json, ...made };
}

test("a network given by ID is used directly, and nothing is created", () => {
  const { json, ...made } = synthNetwork({ kind: "id", id: ID, cidr: undefined, subnet: undefined });
  expect(made).toEqual({ id: ID, subnets: 0, ready: 0 });
  expect(listAddresses(json).filter((address) => !address.startsWith(SUBNET_IDS))).toEqual([]);
});

test("a network given by name is looked up, and nothing is created", () => {
  const { json, ...made } = synthNetwork({ kind: "name", name: "provider", cidr: undefined, subnet: undefined });
  expect(findOnly(json, "data.openstack_networking_network_v2")).toEqual({ name: "provider" });
  expect(made).toMatchObject({ id: expect.stringMatching(/^\$\{data\./) as string, ready: 0 });
  expect(json.resource).toBeUndefined();
});

test("a network with only IPv6 subnets is refused during the plan", () => {
  const { json } = synthNetwork({ kind: "id", id: ID, cidr: undefined, subnet: undefined });
  const ipv4 = getBlockName(json, SUBNET_IDS, "ipv4");
  expect(findOnly(json, SUBNET_IDS, "ipv4")).toEqual({ network_id: ID, ip_version: 4 });
  expect(findOnly(json, SUBNET_IDS, "ipv6")).toMatchObject({ network_id: ID, ip_version: 6 });
  expect(getCondition(findOnly(json, SUBNET_IDS, "ipv6"))).toBe(
    `\${length(self.ids) == 0 || length(${SUBNET_IDS}.${ipv4}.ids) > 0}`,
  );
});

test.each([
  ["name", "lan", { name: "lan" }],
  ["ID", ID, { subnet_id: ID }],
])("a subnet is looked up by its %s within the network, and must be IPv4", (_, subnet, found) => {
  const { json, subnetId } = synthNetwork({ kind: "id", id: ID, cidr: undefined, subnet });
  const data = findOnly(json, "data.openstack_networking_subnet_v2");
  expect(data).toMatchObject({ network_id: ID, ...found });
  expect(getCondition(data)).toBe("${self.ip_version == 4}");
  expect(subnetId).toMatch(/^\$\{data\.openstack_networking_subnet_v2\.\w+\.id\}$/);
});

describe("a new network", () => {
  test("a new network has a subnet and a router to the external network", () => {
    const { json } = synthNetwork(CREATE);
    expect(findOnly(json, "data.openstack_networking_network_v2")).toEqual({ name: "public", external: true });
    expect(findOnly(json, "openstack_networking_subnet_v2")).toMatchObject({ cidr: "10.0.0.0/24", ip_version: 4 });
    expect(findOnly(json, "openstack_networking_router_v2")["external_network_id"]).toMatch(
      /^\$\{data\.openstack_networking_network_v2\.network_external_\w+\.id\}$/,
    );
    expect(Object.keys(findAll(json, "openstack_networking_router_interface_v2"))).toHaveLength(1);
  });

  test("a new network uses the cloud's MTU and name servers unless the cluster file sets them", () => {
    const { json } = synthNetwork(CREATE);
    expect(findOnly(json, "openstack_networking_network_v2")).not.toHaveProperty("mtu");
    expect(findOnly(json, "openstack_networking_subnet_v2")).not.toHaveProperty("dns_nameservers");
    const { json: other } = synthNetwork({ ...CREATE, mtu: 1400, dnsServers: ["192.0.2.53"] });
    expect(findOnly(other, "openstack_networking_network_v2")["mtu"]).toBe(1400);
    expect(findOnly(other, "openstack_networking_subnet_v2")["dns_nameservers"]).toEqual(["192.0.2.53"]);
  });

  test("a new network's external network can be given by ID", () => {
    const { json } = synthNetwork({ ...CREATE, externalNetwork: ID });
    expect(findOnly(json, NETWORK)).toEqual({ network_id: ID, external: true });
  });

  test("a new network can use an existing router, which must lead to the external network", () => {
    const { json } = synthNetwork({ ...CREATE, router: "main" });
    const [router, external] = ["data.openstack_networking_router_v2", NETWORK].map((type) => getBlockName(json, type));
    expect(findAll(json, "openstack_networking_router_v2")).toEqual({});
    expect(findOnly(json, "openstack_networking_router_interface_v2")["router_id"]).toBe(
      `\${data.openstack_networking_router_v2.${router}.id}`,
    );
    expect(getCondition(findOnly(json, "data.openstack_networking_router_v2"))).toBe(
      `\${self.external_network_id == ${NETWORK}.${external}.id}`,
    );
  });

  test("a new network enables port security if configured, and otherwise uses the cloud's default", () => {
    const made = (portSecurity: boolean) =>
      findOnly(synthNetwork({ ...CREATE, portSecurity }).json, "openstack_networking_network_v2");
    expect(made(true)["port_security_enabled"]).toBe(true);
    expect(made(false)).not.toHaveProperty("port_security_enabled");
  });

  // Otherwise Neutron could give them to another port.
  test("a new network's allocation pools exclude the fixed addresses of nodes", () => {
    const subnet = (fixedAddresses: readonly string[]) =>
      findOnly(
        synth((stack) => void resolveNodeNetwork(stack, "network", CREATE, { name: "demo", fixedAddresses })),
        "openstack_networking_subnet_v2",
      );
    expect(subnet(["10.0.0.21"])["allocation_pool"]).toEqual([
      { start: "10.0.0.2", end: "10.0.0.20" },
      { start: "10.0.0.22", end: "10.0.0.254" },
    ]);
    expect(subnet([])).not.toHaveProperty("allocation_pool");
  });

  test("a new network exposes one dependency for ports and one for servers", () => {
    const { subnets, ready } = synthNetwork(CREATE);
    expect([subnets, ready]).toEqual([1, 1]);
  });
});
