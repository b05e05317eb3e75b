import type { LoadBalancerSource } from "../../../constructs/contracts";
import { SecurityGroups, type SecurityGroupsProps } from "../../../constructs/openstack/firewall/groups";
import { findAll, getBlockName, findOnly, resolve, synth } from "../../support/synth";

const ADMINS = ["192.0.2.0/24"];
const ACCESS = { kubernetesApi: ADMINS, talosApi: ADMINS, ssh: ADMINS, ingress: [] };

function synthGroups(loadBalancer: LoadBalancerSource = "security-group", cni: "cilium" | "none" = "cilium") {
  let ids: Record<string, unknown> = {};
  const json = synth((stack) => {
    const made = new SecurityGroups(stack, "groups", { name: "demo", access: ACCESS, cni, loadBalancer });
    const { loadBalancer: front, controlPlane, worker } = made;
    ids = resolve(stack, { loadBalancer: front, controlPlane, worker }) as typeof ids;
  });
  const id = (group: string) =>
    `\${openstack_networking_secgroup_v2.${getBlockName(json, "openstack_networking_secgroup_v2", group)}.id}`;
  return { json, ids, id };
}

test("security groups are named after the cluster and omit Neutron's default rules", () => {
  const { json } = synthGroups();
  const made = Object.values(findAll(json, "openstack_networking_secgroup_v2"));
  expect(made.map(({ name }) => name).sort()).toEqual(["demo-control-plane", "demo-load-balancer", "demo-nodes"]);
  expect(made.map((group) => group["delete_default_rules"])).toEqual([true, true, true]);
});

test("control planes get the nodes group and their own; workers and the load balancer get one group", () => {
  const { ids, id } = synthGroups();
  expect(ids).toEqual({
    loadBalancer: [id("load-balancer")],
    controlPlane: [id("nodes"), id("control-plane")],
    worker: [id("nodes")],
  });
});

test("every security group rule has either a remote network or a remote group", () => {
  for (const [name, rule] of Object.entries(findAll(synthGroups().json, "openstack_networking_secgroup_rule_v2"))) {
    const remotes = ["remote_ip_prefix", "remote_group_id"].filter((key) => rule[key] !== undefined);
    expect([name, remotes.length]).toEqual([name, 1]);
  }
});

test("a rule for all ports has no port range, which is how Neutron stores it", () => {
  const rule = findOnly(
    synthGroups("security-group", "none").json,
    "openstack_networking_secgroup_rule_v2",
    "ingress-any-tcp",
  );
  expect(rule).toMatchObject({ protocol: "tcp" });
  expect(Object.keys(rule).filter((key) => key.startsWith("port_range"))).toEqual([]);
});

test("a security group rule has its group, source, protocol and port range", () => {
  const { json, id } = synthGroups();
  expect(findOnly(json, "openstack_networking_secgroup_rule_v2", "control-plane_ingress-etcd")).toMatchObject({
    security_group_id: id("control-plane"),
    remote_group_id: id("control-plane"),
    direction: "ingress",
    ethertype: "IPv4",
    protocol: "tcp",
    port_range_min: 2379,
    port_range_max: 2380,
  });
});

test("an ICMP rule has no port range", () => {
  const ping = findOnly(synthGroups().json, "openstack_networking_secgroup_rule_v2", "cilium-health-ping");
  expect(ping).toMatchObject({ protocol: "icmp" });
  expect(ping).not.toHaveProperty("port_range_min");
});

test("no security group is created for an external load balancer", () => {
  const { json, ids, id } = synthGroups({ cidrs: ["10.9.0.0/24"] });
  const names = Object.values(findAll(json, "openstack_networking_secgroup_v2")).map(({ name }) => name);
  expect(names.sort()).toEqual(["demo-control-plane", "demo-nodes"]);
  expect(ids).toMatchObject({ loadBalancer: [], worker: [id("nodes")] });
});

// OpenTofu would delete it before it changes the ports, which Neutron refuses.
test("keepsWorkersGroup keeps the workers group after its last rule is removed", () => {
  const rule = { group: "workers", name: "http", protocol: "tcp", ports: [80, 80] } as const;
  const workers = (inputs: Pick<SecurityGroupsProps, "own" | "keepsWorkersGroup">) => {
    let onPorts = 0;
    const json = synth((stack) => {
      const props = { name: "demo", access: ACCESS, cni: "cilium", loadBalancer: "security-group" } as const;
      onPorts = new SecurityGroups(stack, "groups", { ...props, ...inputs }).workersOnly.length;
    });
    const names = Object.values(findAll(json, "openstack_networking_secgroup_v2")).map(({ name }) => name);
    return [names.includes("demo-workers"), onPorts];
  };
  expect(workers({ own: [rule], keepsWorkersGroup: true })).toEqual([true, 1]);
  expect(workers({ own: [], keepsWorkersGroup: true })).toEqual([true, 0]);
  expect(workers({ own: [] })).toEqual([false, 0]);
});

test("a security group fails its postcondition if it is created in a project other than the planned one", () => {
  const json = synth((stack) => {
    const props = { name: "demo", access: ACCESS, cni: "cilium", loadBalancer: "security-group" } as const;
    new SecurityGroups(stack, "groups", { ...props, projectId: "${data.a.b.project_id}" });
  });
  for (const group of Object.values(findAll(json, "openstack_networking_secgroup_v2"))) {
    expect(group["lifecycle"]).toMatchObject({
      postcondition: [
        {
          condition: "${self.tenant_id == null || self.tenant_id == data.a.b.project_id}",
          error_message: expect.stringContaining("use the same credentials for plan and apply") as string,
        },
      ],
    });
  }
});
