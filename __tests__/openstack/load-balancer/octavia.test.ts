import { Resource } from "@cdktf/provider-null/lib/resource";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { buildFirewallInputs } from "../../../constructs/openstack/firewall/inputs";
import { listGroups } from "../../../constructs/openstack/firewall/rules";
import { createLoadBalancer, getLoadBalancerSource } from "../../../constructs/openstack/load-balancer";
import { createTestNode } from "../../support/api";
import { buildPool } from "../../support/clusters";
import { findAll, resolveTestConfig, getBlockName, findOnly, synth } from "../../support/synth";

type Octavia = Extract<ClusterFile["loadBalancer"], { kind: "octavia" }>;

const INGRESS = { pool: "general", httpNodePort: 30090, httpsNodePort: 30453 };
const ACCESS = {
  kubernetesApi: ["203.0.113.0/24", "192.0.2.0/24"],
  talosApi: ["192.0.2.0/24"],
  ingress: ["198.51.100.0/24"],
};
const buildConfig = (changes: Partial<Octavia> = {}) =>
  resolveTestConfig({
    network: { name: "nodes", cidr: "10.7.0.0/24" },
    loadBalancer: { kind: "octavia", ...changes },
    workers: { general: buildPool() },
    access: { ...ACCESS, ...(changes.ingress === undefined ? { ingress: undefined } : {}) },
  });

const controlPlanes = ["10.7.0.11", "10.7.0.12"].map((address, i) => ({
  ...createTestNode("control-plane"),
  name: `demo-control-plane-${i}`,
  address,
}));
const workers = [{ ...createTestNode("general"), name: "demo-general-0", address: "10.7.0.21" }];

const build = (changes: Partial<Octavia> = {}) =>
  synth((stack) => {
    const { loadBalancer: settings, access } = buildConfig(changes);
    const balancer = createLoadBalancer(stack, settings, {
      network: { networkId: "net", subnets: [], ready: [new Resource(stack, "way")] },
      securityGroupIds: ["load-balancer"],
      access,
      knownHostsDir: "talosconfig",
      timeoutSeconds: 60,
      octaviaTimeoutSeconds: 2400,
    });
    const ingress = { ...INGRESS, nodes: workers };
    balancer.serve({ controlPlanes, ...(changes.ingress === undefined ? {} : { ingress }) });
  });

const BALANCER = "openstack_lb_loadbalancer_v2";
const PORT = "openstack_networking_port_v2";
const synthPart = (type: string, route: string, changes: Partial<Octavia> = {}) =>
  findOnly(build(changes), `openstack_lb_${type}_v2`, route);

test("Octavia uses the endpoint's port as its VIP port, after the previous load balancer has released it", () => {
  const json = build();
  expect(findOnly(json, BALANCER)).toMatchObject({
    name: "demo-lb",
    loadbalancer_provider: "amphora",
    vip_port_id: `\${${PORT}.${getBlockName(json, PORT)}.id}`,
    depends_on: ["null_resource.way", `terraform_data.${getBlockName(json, "terraform_data", "turn")}`],
  });
  expect(findOnly(json, "terraform_data", "turn")["triggers_replace"]).toBe("octavia");
});

// Sooner than Octavia, the provider would take it for broken, and the next apply would replace it.
test("every Octavia resource gets the configured timeout", () => {
  const parts = ["loadbalancer", "listener", "pool", "monitor", "members"];
  const json = build();
  const times = parts.flatMap((type) =>
    Object.values(findAll(json, `openstack_lb_${type}_v2`)).map((one) => one["timeouts"]),
  );
  expect(new Set(times.map((time) => JSON.stringify(time)))).toEqual(
    new Set([JSON.stringify({ create: "2400s", delete: "2400s", update: "2400s" })]),
  );
});

// Octavia Zed answered a monitor's creation beside a change of members with "TCP is not a valid option for type".
test("the members of every pool wait for the monitors of all pools, so that Octavia cannot deadlock", () => {
  const json = build({ ingress: INGRESS });
  const monitors = Object.keys(findAll(json, "openstack_lb_monitor_v2")).map(
    (name) => `openstack_lb_monitor_v2.${name}`,
  );
  const members = Object.values(findAll(json, "openstack_lb_members_v2"));
  expect([monitors.length, members.length]).toEqual([4, 4]);
  for (const one of members) expect(one["depends_on"]).toEqual(expect.arrayContaining(monitors));
});

test("Octavia's flavor and zone are set only if the cluster file has them", () => {
  const flavor = "5f1c0000-0000-4000-8000-000000000000";
  expect(findOnly(build({ flavor, zone: "az1" }), BALANCER)).toMatchObject({
    flavor_id: flavor,
    availability_zone: "az1",
  });
  expect(Object.keys(findOnly(build(), BALANCER))).not.toEqual(
    expect.arrayContaining(["flavor_id", "availability_zone"]),
  );
});

test("each Octavia listener forwards to its nodes in the load balancer's subnet", () => {
  const json = build({ ingress: INGRESS });
  const subnet = `\${${BALANCER}.${getBlockName(json, BALANCER)}.vip_subnet_id}`;
  const routes = Object.entries(findAll(json, "openstack_lb_listener_v2")).map(([name, { protocol_port: port }]) => {
    const route = /kubernetes-api|talos-api|ingress-https|ingress-http/.exec(name)?.[0] ?? "";
    const [members = {}] = Object.entries(findAll(json, "openstack_lb_members_v2"))
      .filter(([other]) => other.includes(`${route}_`))
      .map(([, body]) => body);
    return [port, members["member"]];
  });
  const to = (nodes: readonly { name: string; address: string }[], port: number) =>
    nodes.map(({ name, address }) => ({ name, address, protocol_port: port, subnet_id: subnet }));
  expect(Object.fromEntries(routes)).toEqual({
    6443: to(controlPlanes, 6443),
    50000: to(controlPlanes, 50000),
    80: to(workers, 30090),
    443: to(workers, 30453),
  });
});

describe("amphora", () => {
  test("amphora checks API servers with /readyz and the Talos API with a TCP connection", () => {
    expect(synthPart("monitor", "kubernetes-api")).toMatchObject({
      type: "HTTPS",
      url_path: "/readyz",
      expected_codes: "200,401",
    });
    expect(synthPart("monitor", "talos-api")).toMatchObject({ type: "TCP" });
  });

  test("amphora listeners allow their access list in sorted order, plus the nodes for the Kubernetes API", () => {
    expect(synthPart("listener", "kubernetes-api")["allowed_cidrs"]).toEqual([
      "10.7.0.0/24",
      "192.0.2.0/24",
      "203.0.113.0/24",
    ]);
    expect(synthPart("listener", "talos-api")["allowed_cidrs"]).toEqual(["192.0.2.0/24"]);
    expect(synthPart("listener", "ingress-http_", { ingress: INGRESS })["allowed_cidrs"]).toEqual(["198.51.100.0/24"]);
  });

  test("amphora closes idle API connections after a day and idle ingress connections after five minutes", () => {
    const idle = (route: string, changes: Partial<Octavia> = {}) => synthPart("listener", route, changes);
    const day = { timeout_client_data: 86_400_000, timeout_member_data: 86_400_000 };
    expect(idle("kubernetes-api")).toMatchObject(day);
    expect(idle("talos-api")).toMatchObject(day);
    expect(idle("ingress-https", { ingress: INGRESS })).toMatchObject({
      timeout_client_data: 300_000,
      timeout_member_data: 300_000,
      connection_limit: 4000,
    });
  });

  test("proxyProtocol makes amphora use PROXYV2 for the ingress but not for the Kubernetes API", () => {
    const ingress = { ...INGRESS, proxyProtocol: true };
    expect(synthPart("pool", "ingress-https", { ingress })["protocol"]).toBe("PROXYV2");
    expect(synthPart("pool", "kubernetes-api", { ingress })["protocol"]).toBe("TCP");
  });
});

test("Octavia's ovn provider gets TCP monitors and none of the listener options that it rejects", () => {
  const ovn = { provider: "ovn", ingress: INGRESS } as const;
  expect(synthPart("monitor", "kubernetes-api", ovn)["type"]).toBe("TCP");
  expect(synthPart("pool", "kubernetes-api", ovn)["lb_method"]).toBe("SOURCE_IP_PORT");
  const refused = /allowed_cidrs|timeout_|connection_limit/;
  expect(Object.keys(synthPart("listener", "ingress-https", ovn)).filter((key) => refused.test(key))).toEqual([]);
});

test("nodes admit Octavia from the node network's CIDR", () => {
  expect(getLoadBalancerSource(buildConfig().loadBalancer)).toMatchObject({ cidrs: ["10.7.0.0/24"] });
});

// After an upgrade from an older release, a group that went would be deleted before the port lets go of it, which
// Neutron refuses.
test("with Octavia, HAProxy's security group still exists but is not attached to the port", () => {
  expect(listGroups(buildFirewallInputs(buildConfig()))).toContain("load-balancer");
  expect(findOnly(build(), PORT)["security_group_ids"]).toEqual([]);
});
