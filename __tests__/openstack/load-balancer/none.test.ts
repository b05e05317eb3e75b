import type { ClusterFile } from "../../../constructs/config/cluster";
import { buildPool } from "../../support/clusters";
import {
  findAll,
  buildFile,
  getBlockName,
  getStepInput,
  findOnly,
  type StackJson,
  synthCluster,
} from "../../support/synth";

type None = Extract<ClusterFile["loadBalancer"], { kind: "none" }>;

const PORT = "openstack_networking_port_v2";
const FLOATING_IP = "openstack_networking_floatingip_v2";

const build = (changes: Partial<None> = {}) =>
  synthCluster(
    buildFile({
      loadBalancer: { kind: "none", ...changes },
      controlPlane: { flavor: "m1.large", count: 1, schedulable: true },
    }),
  );

test("without a load balancer, the APIs use the single control plane's port", () => {
  const json = build();
  const port = `${PORT}.${getBlockName(json, PORT)}`;
  expect(json.locals?.["lb_ip"]).toContain(`${port}.all_fixed_ips`);
  expect(Object.keys(findAll(json, "openstack_compute_instance_v2"))).toHaveLength(1);
});

test("without a load balancer, the floating IP is attached to the single control plane's port", () => {
  const json = build({ floatingIpPool: "public" });
  expect(json.locals?.["lb_ip"]).toBe(`\${${FLOATING_IP}.${getBlockName(json, FLOATING_IP)}.address}`);
  expect(findOnly(json, FLOATING_IP)).toMatchObject({
    port_id: `\${${PORT}.${getBlockName(json, PORT)}.id}`,
    description: "demo-lb",
  });
});

test("without a load balancer, the access lists open ports 6443 and 50000 directly", () => {
  const rules = Object.values(findAll(build(), "openstack_networking_secgroup_rule_v2"));
  const open = rules.filter(({ remote_ip_prefix: from }) => from === "10.0.0.0/8");
  expect(open.map(({ port_range_min: port }) => port).sort()).toEqual([50000, 6443]);
});

describe("an address that control planes share", () => {
  const shared = (changes: Partial<None> = {}, addressPairs?: readonly string[]) =>
    synthCluster(
      buildFile({
        loadBalancer: { kind: "none", virtualAddress: true, ...changes },
        controlPlane: { flavor: "m1.large", count: 3, ...(addressPairs && { addressPairs }) },
        workers: { general: buildPool() },
      }),
    );
  const json = shared();
  const ports = findAll(json, PORT);
  const own = getBlockName(json, PORT, "api");
  const address = `\${[for ip in ${PORT}.${own}.all_fixed_ips : ip if length(regexall(":", ip)) == 0][0]}`;

  test("the control planes' virtual address belongs to a port that no server is attached to", () => {
    expect(json.locals?.["lb_ip"]).toBe(address);
    expect(ports[own]).toMatchObject({ name: "demo-lb" });
    expect(JSON.stringify(findAll(json, "openstack_compute_instance_v2"))).not.toContain(own);
  });

  test("the virtual address is an allowed address pair of every control plane and of no worker", () => {
    const users = Object.values(ports).filter((port) => port["allowed_address_pairs"] !== undefined);
    expect(users.map(({ name }) => name)).toEqual([0, 1, 2].map((i) => `demo-control-plane-${i}`));
    expect(users[0]).toMatchObject({
      allowed_address_pairs: [{ ip_address: address }],
      // What others add stays.
      lifecycle: { ignore_changes: expect.arrayContaining(["allowed_address_pairs"]) as string[] },
    });
    const withOthers = findOnly(shared({}, ["192.0.2.100/32"]), PORT, "control-plane_0");
    expect(withOthers["allowed_address_pairs"]).toMatchObject([{ ip_address: "192.0.2.100" }, {}]);
  });

  test("each control plane's config gets the virtual address with its interface's MAC address", () => {
    const getInterfaces = (node: string) =>
      getStepInput(findOnly(json, "null_resource", `configs_${node}`), "render-machine-config").interfaces;
    const port = getBlockName(json, PORT, "control-plane_0");
    expect(getInterfaces("control-plane_0")).toEqual([
      { kind: "shared", macAddress: `\${${PORT}.${port}.mac_address}`, address },
    ]);
    expect(getInterfaces("general_0")).toEqual([]);
  });

  test("the bootstrap step gets sharedAddress only when control planes share a virtual address", () => {
    const isShared = (stack: StackJson) =>
      getStepInput(findOnly(stack, "null_resource", "talos_bootstrap"), "bootstrap").sharedAddress;
    expect([isShared(json), isShared(build())]).toEqual([true, false]);
  });

  test("the floating IP is attached to the port of the control planes' virtual address", () => {
    const outside = shared({ floatingIpPool: "public" });
    expect(findOnly(outside, FLOATING_IP)["port_id"]).toBe(`\${${PORT}.${getBlockName(outside, PORT, "api")}.id}`);
  });
});
