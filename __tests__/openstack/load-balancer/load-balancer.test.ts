import { CreatedNetwork, LoadBalancer, type LoadBalancerProps, SecurityGroups } from "../../../constructs";
import { findAll, findOnly, synth } from "../../support/synth";

const ADMINS = ["192.0.2.0/24"];
const ACCESS = { kubernetesApi: ADMINS, talosApi: ADMINS, ssh: ADMINS, ingress: [] };
const HAPROXY = { flavor: "m1.small", image: "debian-12", keyPair: "ops" };

/** A load balancer alone, in a network of its own program. */
const synthStandalone = (loadBalancer: LoadBalancerProps["loadBalancer"], groups: { virtualAddress?: boolean } = {}) =>
  synth((stack) => {
    const network = new CreatedNetwork(stack, "network", {
      name: "edge",
      cidr: "10.30.0.0/24",
      externalNetwork: "public",
    });
    const { loadBalancer: securityGroupIds } = new SecurityGroups(stack, "groups", {
      name: "edge",
      access: ACCESS,
      cni: "cilium",
      loadBalancer: "security-group",
      ...groups,
    });
    const props = { name: "edge", network, securityGroupIds, loadBalancer, access: ACCESS };
    new LoadBalancer(stack, "balancer", props).serve({ controlPlanes: [] });
  });

describe("the security groups of a standalone load balancer", () => {
  const listPeerRules = (...[loadBalancer, groups]: Parameters<typeof synthStandalone>) =>
    Object.values(findAll(synthStandalone(loadBalancer, groups), "openstack_networking_secgroup_rule_v2"))
      .filter(
        ({ description, remote_group_id }) => description === "vrrp" || (description === "ssh" && remote_group_id),
      )
      .map(({ description }) => description)
      .sort();

  test("a standalone load balancer's servers admit VRRP and SSH from each other if they share an address", () => {
    expect(listPeerRules({ ...HAPROXY, count: 2 })).toEqual(["ssh", "vrrp"]);
    expect(listPeerRules({ ...HAPROXY, count: 2, virtualAddress: false }, { virtualAddress: false })).toEqual([]);
  });
});

test("Octavia lets the nodes of a created network use the Kubernetes API", () => {
  const listener = findOnly(synthStandalone({ kind: "octavia" }), "openstack_lb_listener_v2", "kubernetes-api");
  expect(listener["allowed_cidrs"]).toEqual(["10.30.0.0/24", "192.0.2.0/24"]);
});
