import { applyName } from "../../runtime/supervisor";
import { removeMadeByKubernetes } from "../../steps/made-by-kubernetes/made-by-kubernetes";
import { CloudStub } from "../support/cloud-stub";
import { KubernetesInCloud } from "../support/kubernetes-in-cloud";
import { Operator, refusal } from "../support/operator";

const NETWORK = "n7";
/** Load balancer as Octavia lists it, whose name and tag are those of kubernetes/cloud-provider-openstack 1.36. */
const balancer = (id: string, name: string, changes: object = {}) => ({
  ...{ id, name, description: "", provisioning_status: "ACTIVE", operating_status: "ONLINE", project_id: "p1" },
  ...{ vip_address: "10.0.0.9", vip_port_id: `${id}-port`, vip_network_id: NETWORK, tags: [name], provider: "amphora" },
  created_at: "2025-06-02T08:00:00",
  ...changes,
});
const LB = "11111111-1111-4111-8111-111111111111";
const vip = (id: string) => ({
  id: `${id}-port`,
  name: `octavia-lb-${id}`,
  device_id: `lb-${id}`,
  device_owner: "Octavia",
});
const address = (id: string, port: string | null, description: string) => ({
  ...{ id, port_id: port, floating_ip_address: `198.51.100.${id.length}`, description },
});
const forService = (cluster: string) =>
  `Floating IP for Kubernetes external service default/web from cluster ${cluster}`;
const stored = (id: string, cluster: string, changes: object = {}) => ({
  ...{ id, name: `pvc-${id}`, size: 10, status: "available" },
  metadata: {
    "cinder.csi.openstack.org/cluster": cluster,
    "csi.storage.k8s.io/pvc/name": "data",
    "csi.storage.k8s.io/pvc/namespace": "default",
  },
  ...changes,
});

let stub: CloudStub;
let operator: Operator;
let cloud: KubernetesInCloud;
beforeEach(async () => {
  stub = await new CloudStub().start();
  operator = new Operator();
  operator.export(stub.environment);
  operator.write(`.destroying-demo.${applyName()}`);
  cloud = new KubernetesInCloud(stub);
});
afterEach(() => {
  operator.leave();
  stub.close();
});

const run = (changes: Partial<Parameters<typeof removeMadeByKubernetes>[0]> = {}) =>
  operator.run(() =>
    removeMadeByKubernetes({
      ...{ cluster: "demo", whole: "terraform_data.whole", cloud: "", region: "", endpoints: {}, project: "p1" },
      ...{ network: NETWORK, keepVolumes: true, seconds: 20, ...changes },
    }),
  );

/** Input for a network that stays, and the security group that tells the age of the cluster. */
function inExistingNetwork() {
  const group = { id: "g1", name: "demo-control-plane", description: "", created_at: "2025-06-01T08:00:00Z" };
  stub.answers.set("/network/v2.0/security-groups", { security_groups: [group] });
  return { network: "", existingNetwork: NETWORK, group: "g1" };
}

/** The load balancer of a Service, with its port and its floating IP. */
function service(id: string, name: string, cluster: string, refuses?: () => number | undefined) {
  cloud.add("loadBalancers", balancer(id, name), refuses);
  cloud.add("ports", vip(id));
  cloud.add("floatingIps", address(`${id}-ip`, `${id}-port`, forService(cluster)));
}

test("load balancers of the cluster's Services go with all their parts and floating IPs", async () => {
  service(LB, "kube_service_demo_default_web", "demo");
  const { said, failure } = await run();
  expect([failure, cloud.left]).toEqual([undefined, []]);
  expect(stub.requests).toContain(`DELETE /lb/v2.0/lbaas/loadbalancers/${LB}?cascade=true`);
  expect(said).toContain("deleting load balancer kube_service_demo_default_web\n");
});

test.each([
  "kube_service_other_default_web",
  "kube_service_demo_x_default_web",
  "kube_service_demo-2_default_web",
  "kube_ingress_kubernetes_default_web",
  "demo",
])("a load balancer %s outside of the cluster's network stays", async (name) => {
  cloud.add("loadBalancers", balancer(LB, name, { vip_network_id: "n2" }));
  expect((await run()).failure).toBeUndefined();
  expect(cloud.left).toEqual([LB]);
});

test("a load balancer of Services of two clusters stays, and is named", async () => {
  const tags = ["kube_service_demo_default_web", "kube_service_other_default_web"];
  cloud.add("loadBalancers", balancer(LB, tags[0] ?? "", { vip_network_id: "n2", tags }));
  const { said } = await run();
  expect(cloud.left).toEqual([LB]);
  expect(said).toContain(`load balancer ${tags[0]} stays, since not only this cluster uses it: ${tags.join(" ")}`);
});

describe("in the network that is destroyed with the cluster", () => {
  const name = "kube_service_kubernetes_default_web";

  test("load balancers of a cloud controller with another name for the cluster go too", async () => {
    service(LB, name, "kubernetes");
    expect((await run()).failure).toBeUndefined();
    expect(cloud.left).toEqual([]);
  });

  test("they stay while another cluster has servers there, and the destroy ends with what to delete", async () => {
    service(LB, name, "kubernetes");
    cloud.add("ports", { id: "p7", name: "other-0", device_id: "s7", device_owner: "compute:nova" });
    const { failure } = await run();
    expect(failure).toBe(
      `the network of cluster demo (n7) cannot be deleted, since it is still in use: load balancer ${LB} (openstack loadbalancer delete --cascade ${LB}), server s7 (openstack server delete s7). Delete these, then run tofu destroy again`,
    );
    expect(operator.seconds).toBeLessThan(200);
  });

  test("Neutron's own ports keep nothing", async () => {
    cloud.add("ports", { id: "p1", name: "", device_id: "dhcp", device_owner: "network:dhcp" });
    cloud.add("ports", { id: "p2", name: "", device_id: "r1", device_owner: "network:router_interface" });
    expect(await run()).toEqual({ said: "", failure: undefined });
  });

  test("a server that OpenTofu is deleting is waited for", async () => {
    cloud.add("ports", { id: "p7", name: "bastion", device_id: "s7", device_owner: "compute:nova" });
    let asked = 0;
    stub.answers.set("/network/v2.0/ports", () => {
      if (++asked === 3) cloud.drop("ports", "p7");
      return { ports: cloud.rows.ports };
    });
    expect((await run()).failure).toBeUndefined();
  });
});

describe("a load balancer that Octavia is changing", () => {
  const name = "kube_service_demo_default_web";

  test("is waited for", async () => {
    cloud.add("loadBalancers", balancer(LB, name, { provisioning_status: "PENDING_UPDATE" }));
    let asked = 0;
    stub.answers.set("/lb/v2.0/lbaas/loadbalancers", () => {
      const loadbalancers = cloud.rows.loadBalancers;
      return {
        loadbalancers:
          ++asked < 5 ? loadbalancers : loadbalancers.map((one) => ({ ...one, provisioning_status: "ERROR" })),
      };
    });
    const { said } = await run();
    expect(cloud.left).toEqual([]);
    expect(said).toContain(`(${name} is PENDING_UPDATE)`);
  });

  test("ends the destroy after the time limit if it keeps the network", async () => {
    cloud.add("loadBalancers", balancer(LB, name, { provisioning_status: "PENDING_UPDATE" }));
    cloud.add("ports", vip(LB));
    expect((await run()).failure).toContain(`still in use: load balancer ${LB}`);
  });

  test("is only named if the network stays", async () => {
    cloud.add("loadBalancers", balancer(LB, name, { provisioning_status: "PENDING_UPDATE" }));
    const { said, failure } = await run(inExistingNetwork());
    expect(failure).toBeUndefined();
    expect(said).toContain(
      `warning: load balancers that Kubernetes has made may be left in the cloud: ${name} is PENDING_UPDATE\n`,
    );
  });
});

test("floating IPs of a person, and those that no load balancer has, stay", async () => {
  cloud.add("loadBalancers", balancer(LB, "kube_service_demo_default_web"));
  cloud.add("floatingIps", address("own", `${LB}-port`, "in the firewall of the bank"));
  cloud.add("floatingIps", address("kept", null, forService("demo")));
  const { said } = await run();
  expect(cloud.left).toEqual(["own", "kept"]);
  expect(said).toContain(
    "floating IP 198.51.100.4 stays; if no other cluster needs it: openstack floating ip delete kept\n",
  );
  expect(said).not.toContain("delete own");
});

test("security groups of the cluster's Services go, and no others", async () => {
  const group = (id: string, description: string) => ({ id, name: `lb-sg-${id}`, description });
  cloud.add("securityGroups", group("a", "Security Group for default/web Service LoadBalancer in cluster demo"));
  cloud.add("securityGroups", group("b", "Security group created for Ingress default/web from cluster demo"));
  cloud.add("securityGroups", group("c", "Security Group for default/web Service LoadBalancer in cluster my-demo"));
  cloud.add("securityGroups", group("d", "for the load balancer in cluster demo"));
  await run();
  expect(cloud.left).toEqual(["c", "d"]);
});

test("application credentials that applies made for the cluster go, and no others", async () => {
  const credential = (name: string) => ({ id: name, name, project_id: "p1" });
  const others = ["demo2/cinder-csi-north-0123abcd", "demo-2/cinder-csi-north-0123abcd", "demo/mine"];
  for (const name of ["demo/cinder-csi-north-0123abcd", ...others]) {
    cloud.add("credentials", credential(name));
  }
  await run();
  expect(cloud.left).toEqual(others);
});

describe("volumes of claims", () => {
  test("stay, and are listed with their claim and the command that deletes them", async () => {
    cloud.add("volumes", stored("v1", "demo"));
    cloud.add("volumes", stored("v2", "demo-2"));
    cloud.add("snapshots", stored("s1", "demo", { metadata: { "cinder.csi.openstack.org/cluster": "demo" } }));
    const { said } = await run();
    expect(cloud.left).toEqual(["v1", "v2", "s1"]);
    expect(said).toBe(
      "snapshot pvc-s1 (10 GiB) stays; if no other cluster needs it: openstack volume snapshot delete s1\n" +
        "volume pvc-v1 (10 GiB, default/data) stays; if no other cluster needs it: openstack volume delete v1\n",
    );
  });

  test("go after their snapshots if the cluster file says so, and those of other clusters stay", async () => {
    cloud.add("volumes", stored("v1", "demo"), () => (cloud.left.includes("s1") ? 400 : undefined));
    cloud.add("volumes", stored("v2", "demo2"));
    cloud.add("snapshots", stored("s1", "demo"));
    expect((await run({ keepVolumes: false })).failure).toBeUndefined();
    expect(cloud.left).toEqual(["v2"]);
    expect(stub.requests.filter((request) => request.startsWith("DELETE"))).toHaveLength(2);
  });

  // Cinder's driver for Ceph, before 2024.1.
  test("go in the order that a volume made from a snapshot needs", async () => {
    cloud.add("snapshots", stored("s1", "demo"), () => (cloud.left.includes("v2") ? 400 : undefined));
    cloud.add("volumes", stored("v1", "demo"), () => (cloud.left.includes("s1") ? 400 : undefined));
    cloud.add("volumes", stored("v2", "demo"));
    expect((await run({ keepVolumes: false })).failure).toBeUndefined();
    expect(cloud.left).toEqual([]);
    // The first minute shows that nobody uses them.
    expect(operator.seconds - 60).toBeLessThan(10);
  });

  test("that Cinder does not delete are named, and the destroy goes on", async () => {
    cloud.add("volumes", stored("v1", "demo"), () => 400);
    const { said, failure } = await run({ keepVolumes: false });
    expect(failure).toBeUndefined();
    expect(said).toContain(
      "volume pvc-v1 (10 GiB, default/data) stays; if no other cluster needs it: openstack volume delete v1\n",
    );
  });
});

test("a cloud without Octavia and Cinder is fine", async () => {
  const endpoints = [{ interface: "public", region_id: "north", url: `${stub.url}/network` }];
  const identity = [{ interface: "public", region_id: "north", url: `${stub.url}/identity` }];
  stub.catalogue = [
    { type: "network", endpoints },
    { type: "identity", endpoints: identity },
  ];
  expect(await run()).toEqual({ said: "", failure: undefined });
});

test("what the credentials may not do is not tried for long, and does not end the destroy", async () => {
  stub.answers.set("/lb/v2.0/lbaas/loadbalancers", 403);
  const { said, failure } = await run();
  expect([failure, operator.seconds]).toEqual([undefined, 0]);
  expect(said).toContain(
    "warning: load balancers that Kubernetes has made may be left in the cloud: GET load-balancer",
  );
});

test("kept volumes are named although Octavia refuses the login", async () => {
  stub.answers.set("/lb/v2.0/lbaas/loadbalancers", 403);
  cloud.add("volumes", stored("v1", "demo"));
  expect((await run()).said).toContain("stays; if no other cluster needs it: openstack volume delete v1\n");
});

test("an Octavia that fails ends the destroy only if the network has a load balancer", async () => {
  stub.answers.set("/lb/v2.0/lbaas/loadbalancers", 503);
  expect([(await run({ seconds: 1800 })).failure, operator.seconds]).toEqual([undefined, 180]);
  cloud.add("ports", vip(LB));
  expect((await run()).failure).toMatch(/^load balancers of cluster demo may be left, .* Run tofu destroy again$/);
});

test("a network whose ports cannot be listed is not taken for unused", async () => {
  let asked = 0;
  stub.answers.set("/network/v2.0/ports", () => (++asked === 1 ? { ports: [] } : 503));
  expect((await run()).failure).toMatch(
    /^it is not known whether the network of cluster demo is still in use: .* 503 /,
  );
});

test("a port that Octavia has left comes with the command that deletes it", async () => {
  cloud.add("ports", { id: "left", name: "ovn-lb-hm-s1", device_id: "", device_owner: "ovn-lb-hm:distributed" });
  expect((await run()).failure).toContain("openstack port delete left");
});

test.each([
  ["without a login", { OS_AUTH_URL: "" }, {}, "neither OS_CLOUD nor OS_AUTH_URL is set"],
  [
    "with the login of another project",
    {},
    { project: "p2" },
    "the login is for project prod, and the cluster is in project p2",
  ],
])("%s nothing is deleted, and the destroy goes on", async (_, variables, changes, reason) => {
  service(LB, "kube_service_demo_default_web", "demo");
  operator.export(variables);
  const { said, failure } = await run(changes);
  expect(failure).toBeUndefined();
  expect(said).toContain(reason);
  expect(stub.requests.some((request) => request.startsWith("DELETE"))).toBe(false);
});

test("a Keystone that fails is asked again, and ends the destroy if it goes on", async () => {
  service(LB, "kube_service_demo_default_web", "demo");
  let failures = 2;
  stub.answers.set("/identity/v3/auth/tokens", () => (failures-- > 0 ? 502 : undefined));
  expect([(await run()).failure, cloud.left]).toEqual([undefined, []]);
  failures = Infinity;
  expect((await run()).failure).toMatch(
    /^what Kubernetes has made in the cloud cannot be listed: no token from .*: 502 .*\. Run tofu destroy again$/,
  );
});

test("a resumed destroy that cannot read the state does not take the cluster for a living one", async () => {
  operator.install("tofu", () => refusal("Error: Failed to load state"));
  const { rmSync } = jest.requireActual<typeof import("node:fs")>("node:fs");
  rmSync(`.destroying-demo.${applyName()}`);
  expect((await run()).failure).toMatch(
    /^it is not known whether the whole cluster is being destroyed: 'tofu state list' fails: Error: Failed to load state\. Run/,
  );
});

test("a cluster with the name that others have by default removes only what is in its own network", async () => {
  operator.write(`.destroying-kubernetes.${applyName()}`);
  service(LB, "kube_service_kubernetes_default_web", "kubernetes");
  cloud.add("loadBalancers", balancer("other", "kube_service_kubernetes_shop_web", { vip_network_id: "n8" }));
  cloud.add("volumes", stored("v1", "kubernetes"));
  const { said, failure } = await run({ cluster: "kubernetes", keepVolumes: false });
  expect([failure, cloud.left]).toEqual([undefined, ["other", "v1"]]);
  expect(said).toMatch(/may belong to other clusters, so look before you delete it:\nload balancer .*_shop_web stays/);
});

test("while the cluster lives, nothing is deleted, whatever replaces the resource", async () => {
  service(LB, "kube_service_demo_default_web", "demo");
  operator.install("tofu", () => "terraform_data.whole\nterraform_data.made_by_kubernetes\n");
  operator.write(".destroying-demo.elsewhere");
  const { rmSync } = jest.requireActual<typeof import("node:fs")>("node:fs");
  rmSync(`.destroying-demo.${applyName()}`);
  expect(await run()).toEqual({ said: "", failure: undefined });
  expect(stub.requests).toEqual([]);
});

test("a destroy that ended halfway goes on where it was", async () => {
  const refusals = [500, 409];
  service(LB, "kube_service_demo_default_web", "demo", () => refusals.shift());
  await run({ seconds: 2, ...inExistingNetwork() });
  expect(cloud.left).toEqual([LB, `${LB}-port`]);
  expect((await run()).failure).toBeUndefined();
  expect(cloud.left).toEqual([]);
});
