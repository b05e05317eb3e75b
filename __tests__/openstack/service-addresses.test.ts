import type { IServiceAddress } from "../../constructs/contracts";
import { ServiceAddresses, type ServiceAddressesProps } from "../../constructs/openstack/service-addresses";
import { findAll, findOnly, resolve, type StackJson, synth } from "../support/synth";

const PORT = "openstack_networking_port_v2";
const FLOATING_IP = "openstack_networking_floatingip_v2";
const LOOKUP = "data.openstack_networking_network_v2";

function synthAddresses(changes: Partial<ServiceAddressesProps> = {}) {
  let made: readonly IServiceAddress[] = [];
  const json: StackJson = synth((stack) => {
    const addresses = new ServiceAddresses(stack, "service-addresses", {
      names: ["demo-service-a", "demo-service-b"],
      network: { networkId: "net", subnetId: "lan", subnets: [], ready: [] },
      securityGroupIds: ["group"],
      ...changes,
    });
    made = resolve(stack, addresses.all) as readonly IServiceAddress[];
  });
  return { json, made };
}

test("each address for Services is reserved by its own port, which ignores changes of fixed_ip", () => {
  const ports = Object.values(findAll(synthAddresses().json, PORT));
  expect(ports.map(({ name }) => name)).toEqual(["demo-service-a", "demo-service-b"]);
  expect(ports[0]).toMatchObject({
    network_id: "net",
    fixed_ip: [{ subnet_id: "lan" }],
    security_group_ids: ["group"],
    lifecycle: { ignore_changes: expect.arrayContaining(["fixed_ip"]) as string[] },
  });
});

test("with a floating IP pool, each address for Services gets a floating IP on its port", () => {
  const { json, made } = synthAddresses({ floatingIpPool: "public" });
  expect(findOnly(json, LOOKUP)).toMatchObject({ name: "public", external: true });
  const ports = Object.keys(findAll(json, PORT)).map((name) => `\${${PORT}.${name}.id}`);
  expect(Object.values(findAll(json, FLOATING_IP)).map((one) => [one["port_id"], one["description"]])).toEqual([
    [ports[0], "demo-service-a"],
    [ports[1], "demo-service-b"],
  ]);
  expect(made.map(({ floatingIp }) => floatingIp)).toEqual(
    Object.keys(findAll(json, FLOATING_IP)).map((name) => `\${${FLOATING_IP}.${name}.address}`),
  );
});

test("adding an address for Services keeps the resource addresses of the existing ones", () => {
  const places = (...names: string[]) => Object.keys(findAll(synthAddresses({ names }).json, PORT));
  expect(places("demo-service-a", "demo-service-b", "demo-service-c")).toEqual(
    expect.arrayContaining(places("demo-service-a", "demo-service-b")),
  );
});

test("no port or lookup is created when there are no addresses for Services", () => {
  const { json } = synthAddresses({ names: [], floatingIpPool: "public" });
  expect([findAll(json, PORT), findAll(json, LOOKUP)]).toEqual([{}, {}]);
});
