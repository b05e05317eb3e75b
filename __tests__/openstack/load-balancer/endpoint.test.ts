import { NetworkingSubnetV2 } from "@cdktf/provider-openstack/networking-subnet-v2";
import { PortEndpoint } from "../../../constructs/openstack/load-balancer/endpoint";
import { findAll, getBlockName, findOnly, resolve, type StackJson, synth } from "../../support/synth";

interface ResolvedEndpoint {
  readonly addresses: readonly string[];
  readonly nodeAddress: string;
  readonly portId: string;
  readonly ready: readonly string[];
}

function synthEndpoint(floatingIpPool?: string, floatingIp?: string): ResolvedEndpoint & { json: StackJson } {
  let made: ResolvedEndpoint = { addresses: [], nodeAddress: "", portId: "", ready: [] };
  const json = synth((stack) => {
    const subnet = new NetworkingSubnetV2(stack, "subnet", { networkId: "net" });
    const { addresses, nodeAddress, portId, ready } = new PortEndpoint(stack, "api", {
      name: "demo-lb",
      network: { networkId: "net", subnets: [subnet], ready: [subnet] },
      securityGroupIds: ["group"],
      servedBy: "haproxy",
      floatingIpPool,
      floatingIp,
    });
    made = resolve(stack, { addresses, nodeAddress, portId, ready: ready.map(({ fqn }) => fqn) }) as ResolvedEndpoint;
  });
  return { json, ...made };
}

const PORT = "openstack_networking_port_v2";
const FLOATING_IP = "openstack_networking_floatingip_v2";

test("the endpoint's port is created in the given network, after the subnet", () => {
  expect(findOnly(synthEndpoint().json, PORT)).toMatchObject({
    name: "demo-lb",
    network_id: "net",
    security_group_ids: ["group"],
    depends_on: [expect.stringMatching(/^openstack_networking_subnet_v2\./)],
  });
});

test("without a floating IP, the endpoint's address is the port's first IPv4 address", () => {
  const { json, addresses, nodeAddress, portId } = synthEndpoint();
  const port = `${PORT}.${getBlockName(json, PORT)}`;
  expect(addresses).toEqual([nodeAddress]);
  expect(nodeAddress).toBe(`\${[for ip in ${port}.all_fixed_ips : ip if length(regexall(":", ip)) == 0][0]}`);
  expect(portId).toBe(`\${${port}.id}`);
  expect(findAll(json, FLOATING_IP)).toEqual({});
});

test("with a floating IP pool, the endpoint's address is a floating IP on its port", () => {
  const { json, addresses, portId } = synthEndpoint("public");
  expect(addresses).toEqual([`\${${FLOATING_IP}.${getBlockName(json, FLOATING_IP)}.address}`]);
  expect(findOnly(json, FLOATING_IP)).toMatchObject({ port_id: portId, description: "demo-lb" });
});

// The provider looks pools up by name, and takes the first network that has it.
test.each([
  ["name", "public", { name: "public" }],
  ["ID", "3d6a0000-0000-4000-8000-000000000000", { network_id: "3d6a0000-0000-4000-8000-000000000000" }],
])("the floating IP is allocated from the external network with the given %s", (_key, pool, found) => {
  const { json } = synthEndpoint(pool);
  const network = "data.openstack_networking_network_v2";
  expect(findOnly(json, network)).toEqual({ ...found, external: true });
  expect(findOnly(json, FLOATING_IP)).toMatchObject({
    pool: `\${${network}.${getBlockName(json, network)}.name}`,
    value_specs: { floating_network_id: `\${${network}.${getBlockName(json, network)}.id}` },
  });
});

test("the endpoint's floating IP is created after the resources that make its port reachable", () => {
  expect(findOnly(synthEndpoint("public").json, FLOATING_IP)["depends_on"]).toEqual([
    expect.stringMatching(/^openstack_networking_subnet_v2\./),
  ]);
});

// A floating IP may not be reachable from behind its own router, and the router's address may be in no access list.
test("nodes use the port's own address even if there is a floating IP", () => {
  expect(synthEndpoint("public").nodeAddress).toBe(synthEndpoint().nodeAddress);
});

test("changing the network or the floating IP pool does not replace the endpoint's address", () => {
  const { json } = synthEndpoint("public");
  expect(findOnly(json, PORT)["lifecycle"]).toEqual({ ignore_changes: ["network_id", "fixed_ip"] });
  expect(findOnly(json, FLOATING_IP)["lifecycle"]).toEqual({ ignore_changes: ["pool", "value_specs"] });
});

test("the endpoint is ready only after a marker that is replaced when the load balancer's kind changes", () => {
  const { json, ready } = synthEndpoint();
  expect(findOnly(json, "terraform_data")).toMatchObject({ triggers_replace: "haproxy" });
  expect(ready).toContain(`\${terraform_data.${getBlockName(json, "terraform_data")}}`);
});

describe("an existing floating IP", () => {
  const { json, addresses, portId } = synthEndpoint(undefined, "203.0.113.7");
  const association = findOnly(json, "openstack_networking_floatingip_associate_v2");

  test("an existing floating IP is associated with the port, and no new one is created", () => {
    expect(findAll(json, FLOATING_IP)).toEqual({});
    expect(association).toMatchObject({ floating_ip: "203.0.113.7", port_id: portId });
    expect(addresses).toEqual([
      expect.stringMatching(/^\$\{openstack_networking_floatingip_associate_v2\..*\.floating_ip\}$/),
    ]);
  });

  test("an existing floating IP that belongs to another port fails a precondition", () => {
    const found = `data.${FLOATING_IP}.${getBlockName(json, `data.${FLOATING_IP}`)}`;
    expect(association["lifecycle"]).toMatchObject({
      precondition: [
        {
          condition: `\${${found}.port_id == "" || ${found}.port_id == ${portId.slice(2, -1)}}`,
          error_message: expect.stringContaining("belongs to port") as string,
        },
      ],
    });
  });
});
