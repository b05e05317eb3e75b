import { getApplyName } from "../../runtime/supervisor";
import { removeMadeByKubernetes } from "../../steps/made-by-kubernetes/made-by-kubernetes";
import { CloudStub } from "../support/cloud-stub";
import { KubernetesInCloud } from "../support/kubernetes-in-cloud";
import { Operator, refusal } from "../support/operator";

const NETWORK = "n7";
/** Load balancer as Octavia lists it, whose name and tag are those of kubernetes/cloud-provider-openstack 1.36. */
const buildLoadBalancer = (id: string, name: string, changes: object = {}) => ({
  id,
  name,
  description: "",
  provisioning_status: "ACTIVE",
  operating_status: "ONLINE",
  project_id: "p1",
  vip_address: "10.0.0.9",
  vip_port_id: `${id}-port`,
  vip_network_id: NETWORK,
  tags: [name],
  provider: "amphora",
  created_at: "2025-06-02T08:00:00",
  ...changes,
});
const LB = "11111111-1111-4111-8111-111111111111";
const buildVipPort = (id: string) => ({
  id: `${id}-port`,
  name: `octavia-lb-${id}`,
  device_id: `lb-${id}`,
  device_owner: "Octavia",
});
const buildFloatingIp = (id: string, port: string | null, description: string) => ({
  id,
  port_id: port,
  floating_ip_address: `198.51.100.${id.length}`,
  description,
});
const describeFloatingIp = (cluster: string) =>
  `Floating IP for Kubernetes external service default/web from cluster ${cluster}`;
const buildVolume = (id: string, cluster: string, changes: object = {}) => ({
  id,
  name: `pvc-${id}`,
  size: 10,
  status: "available",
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
  operator.write(`.destroying-demo.${getApplyName()}`);
  cloud = new KubernetesInCloud(stub);
});
afterEach(() => {
  operator.leave();
  stub.close();
});

const run = (changes: Partial<Parameters<typeof removeMadeByKubernetes>[0]> = {}) =>
  operator.run(() =>
    removeMadeByKubernetes({
      cluster: "demo",
      clusterMarker: "terraform_data.whole",
      cloud: "",
      region: "",
      endpoints: {},
      project: "p1",
      network: NETWORK,
      keepVolumes: true,
      timeoutSeconds: 20,
      ...changes,
    }),
  );

/** Input for a network that stays, and the security group that tells the age of the cluster. */
function useExistingNetwork() {
  const group = { id: "g1", name: "demo-control-plane", description: "", created_at: "2025-06-01T08:00:00Z" };
  stub.answers.set("/network/v2.0/security-groups", { security_groups: [group] });
  return { network: "", existingNetwork: NETWORK, group: "g1" };
}

/** The load balancer of a Service, with its port and its floating IP. */
function addService(id: string, name: string, cluster: string, refuses?: () => number | undefined) {
  cloud.add("loadBalancers", buildLoadBalancer(id, name), refuses);
  cloud.add("ports", buildVipPort(id));
  cloud.add("floatingIps", buildFloatingIp(`${id}-ip`, `${id}-port`, describeFloatingIp(cluster)));
}

test("a destroy deletes the load balancers of the cluster's Services, with their floating IPs", async () => {
  addService(LB, "kube_service_demo_default_web", "demo");
  const { output, failure } = await run();
  expect([failure, cloud.left]).toEqual([undefined, []]);
  expect(stub.requests).toContain(`DELETE /lb/v2.0/lbaas/loadbalancers/${LB}?cascade=true`);
  expect(output).toContain("deleting load balancer kube_service_demo_default_web\n");
});

test.each([
  "kube_service_other_default_web",
  "kube_service_demo_x_default_web",
  "kube_service_demo-2_default_web",
  "kube_ingress_kubernetes_default_web",
  "demo",
])("a destroy keeps a load balancer called %s outside the cluster's network", async (name) => {
  cloud.add("loadBalancers", buildLoadBalancer(LB, name, { vip_network_id: "n2" }));
  expect((await run()).failure).toBeUndefined();
  expect(cloud.left).toEqual([LB]);
});

test("a destroy keeps and reports a load balancer shared by Services of two clusters", async () => {
  const tags = ["kube_service_demo_default_web", "kube_service_other_default_web"];
  cloud.add("loadBalancers", buildLoadBalancer(LB, tags[0] ?? "", { vip_network_id: "n2", tags }));
  const { output } = await run();
  expect(cloud.left).toEqual([LB]);
  expect(output).toContain(`load balancer ${tags[0]} stays, since not only this cluster uses it: ${tags.join(" ")}`);
});

describe("in the network that is destroyed with the cluster", () => {
  const name = "kube_service_kubernetes_default_web";

  test("a destroy deletes load balancers in the cluster's own network even under another cluster name", async () => {
    addService(LB, name, "kubernetes");
    expect((await run()).failure).toBeUndefined();
    expect(cloud.left).toEqual([]);
  });

  test("if another cluster has servers in the network, a destroy fails and lists what to delete", async () => {
    addService(LB, name, "kubernetes");
    cloud.add("ports", { id: "p7", name: "other-0", device_id: "s7", device_owner: "compute:nova" });
    const { failure } = await run();
    expect(failure).toBe(
      `the network of cluster demo (n7) cannot be deleted, since it is still in use: load balancer ${LB} (openstack loadbalancer delete --cascade ${LB}), server s7 (openstack server delete s7). Delete these, then run tofu destroy again`,
    );
    expect(operator.seconds).toBeLessThan(200);
  });

  test("Neutron's DHCP and router ports do not block a destroy", async () => {
    cloud.add("ports", { id: "p1", name: "", device_id: "dhcp", device_owner: "network:dhcp" });
    cloud.add("ports", { id: "p2", name: "", device_id: "r1", device_owner: "network:router_interface" });
    expect(await run()).toEqual({ output: "", failure: undefined });
  });

  test("a destroy waits for the port of a server that OpenTofu is still deleting", async () => {
    cloud.add("ports", { id: "p7", name: "bastion", device_id: "s7", device_owner: "compute:nova" });
    let requestCount = 0;
    stub.answers.set("/network/v2.0/ports", () => {
      if (++requestCount === 3) cloud.drop("ports", "p7");
      return { ports: cloud.rows.ports };
    });
    expect((await run()).failure).toBeUndefined();
  });
});

describe("a load balancer that Octavia is changing", () => {
  const name = "kube_service_demo_default_web";

  test("a destroy waits for a load balancer in PENDING_UPDATE, then deletes it", async () => {
    cloud.add("loadBalancers", buildLoadBalancer(LB, name, { provisioning_status: "PENDING_UPDATE" }));
    let requestCount = 0;
    stub.answers.set("/lb/v2.0/lbaas/loadbalancers", () => {
      const loadbalancers = cloud.rows.loadBalancers;
      return {
        loadbalancers:
          ++requestCount < 5 ? loadbalancers : loadbalancers.map((one) => ({ ...one, provisioning_status: "ERROR" })),
      };
    });
    const { output } = await run();
    expect(cloud.left).toEqual([]);
    expect(output).toContain(`(${name} is PENDING_UPDATE)`);
  });

  test("a load balancer stuck in PENDING_UPDATE fails the destroy if it blocks the network's deletion", async () => {
    cloud.add("loadBalancers", buildLoadBalancer(LB, name, { provisioning_status: "PENDING_UPDATE" }));
    cloud.add("ports", buildVipPort(LB));
    expect((await run()).failure).toContain(`still in use: load balancer ${LB}`);
  });

  test("a load balancer stuck in PENDING_UPDATE only causes a warning if the network is kept", async () => {
    cloud.add("loadBalancers", buildLoadBalancer(LB, name, { provisioning_status: "PENDING_UPDATE" }));
    const { output, failure } = await run(useExistingNetwork());
    expect(failure).toBeUndefined();
    expect(output).toContain(
      `warning: load balancers that Kubernetes has made may be left in the cloud: ${name} is PENDING_UPDATE\n`,
    );
  });
});

test("a destroy keeps user-created floating IPs and those not attached to a load balancer", async () => {
  cloud.add("loadBalancers", buildLoadBalancer(LB, "kube_service_demo_default_web"));
  cloud.add("floatingIps", buildFloatingIp("own", `${LB}-port`, "in the firewall of the bank"));
  cloud.add("floatingIps", buildFloatingIp("kept", null, describeFloatingIp("demo")));
  const { output } = await run();
  expect(cloud.left).toEqual(["own", "kept"]);
  expect(output).toContain(
    "floating IP 198.51.100.4 stays; if no other cluster needs it: openstack floating ip delete kept\n",
  );
  expect(output).not.toContain("delete own");
});

test("a destroy deletes the security groups of the cluster's Services, and no others", async () => {
  const group = (id: string, description: string) => ({ id, name: `lb-sg-${id}`, description });
  cloud.add("securityGroups", group("a", "Security Group for default/web Service LoadBalancer in cluster demo"));
  cloud.add("securityGroups", group("b", "Security group created for Ingress default/web from cluster demo"));
  cloud.add("securityGroups", group("c", "Security Group for default/web Service LoadBalancer in cluster my-demo"));
  cloud.add("securityGroups", group("d", "for the load balancer in cluster demo"));
  await run();
  expect(cloud.left).toEqual(["c", "d"]);
});

test("a destroy deletes the application credentials created for the cluster, and no others", async () => {
  const credential = (name: string) => ({ id: name, name, project_id: "p1" });
  const others = ["demo2/cinder-csi-north-0123abcd", "demo-2/cinder-csi-north-0123abcd", "demo/mine"];
  for (const name of ["demo/cinder-csi-north-0123abcd", ...others]) {
    cloud.add("credentials", credential(name));
  }
  await run();
  expect(cloud.left).toEqual(others);
});

describe("volumes of PersistentVolumeClaims", () => {
  test("a destroy keeps persistent volumes, and lists each with its claim and a delete command", async () => {
    cloud.add("volumes", buildVolume("v1", "demo"));
    cloud.add("volumes", buildVolume("v2", "demo-2"));
    cloud.add("snapshots", buildVolume("s1", "demo", { metadata: { "cinder.csi.openstack.org/cluster": "demo" } }));
    const { output } = await run();
    expect(cloud.left).toEqual(["v1", "v2", "s1"]);
    expect(output).toBe(
      "snapshot pvc-s1 (10 GiB) stays; if no other cluster needs it: openstack volume snapshot delete s1\n" +
        "volume pvc-v1 (10 GiB, default/data) stays; if no other cluster needs it: openstack volume delete v1\n",
    );
  });

  test("with keepPersistentVolumes: false, a destroy deletes the cluster's own snapshots, then its volumes", async () => {
    cloud.add("volumes", buildVolume("v1", "demo"), () => (cloud.left.includes("s1") ? 400 : undefined));
    cloud.add("volumes", buildVolume("v2", "demo2"));
    cloud.add("snapshots", buildVolume("s1", "demo"));
    expect((await run({ keepVolumes: false })).failure).toBeUndefined();
    expect(cloud.left).toEqual(["v2"]);
    expect(stub.requests.filter((request) => request.startsWith("DELETE"))).toHaveLength(2);
  });

  // Cinder's driver for Ceph, before 2024.1.
  test("a destroy deletes a volume created from a snapshot before that snapshot and its source", async () => {
    cloud.add("snapshots", buildVolume("s1", "demo"), () => (cloud.left.includes("v2") ? 400 : undefined));
    cloud.add("volumes", buildVolume("v1", "demo"), () => (cloud.left.includes("s1") ? 400 : undefined));
    cloud.add("volumes", buildVolume("v2", "demo"));
    expect((await run({ keepVolumes: false })).failure).toBeUndefined();
    expect(cloud.left).toEqual([]);
    // The first minute verifies that the volumes are unused.
    expect(operator.seconds - 60).toBeLessThan(10);
  });

  test("a volume that Cinder refuses to delete is reported, and the destroy continues", async () => {
    cloud.add("volumes", buildVolume("v1", "demo"), () => 400);
    const { output, failure } = await run({ keepVolumes: false });
    expect(failure).toBeUndefined();
    expect(output).toContain(
      "volume pvc-v1 (10 GiB, default/data) stays; if no other cluster needs it: openstack volume delete v1\n",
    );
  });
});

test("the cleanup of a destroy succeeds in a cloud without Octavia and Cinder", async () => {
  const endpoints = [{ interface: "public", region_id: "north", url: `${stub.url}/network` }];
  const identity = [{ interface: "public", region_id: "north", url: `${stub.url}/identity` }];
  stub.catalogue = [
    { type: "network", endpoints },
    { type: "identity", endpoints: identity },
  ];
  expect(await run()).toEqual({ output: "", failure: undefined });
});

test("a 403 from Octavia causes a warning, and neither delays nor fails the destroy", async () => {
  stub.answers.set("/lb/v2.0/lbaas/loadbalancers", 403);
  const { output, failure } = await run();
  expect([failure, operator.seconds]).toEqual([undefined, 0]);
  expect(output).toContain(
    "warning: load balancers that Kubernetes has made may be left in the cloud: GET load-balancer",
  );
});

test("a destroy lists the kept volumes even if Octavia returns 403", async () => {
  stub.answers.set("/lb/v2.0/lbaas/loadbalancers", 403);
  cloud.add("volumes", buildVolume("v1", "demo"));
  expect((await run()).output).toContain("stays; if no other cluster needs it: openstack volume delete v1\n");
});

test("an Octavia outage fails the destroy only if the network has a load balancer", async () => {
  stub.answers.set("/lb/v2.0/lbaas/loadbalancers", 503);
  expect([(await run({ timeoutSeconds: 1800 })).failure, operator.seconds]).toEqual([undefined, 180]);
  cloud.add("ports", buildVipPort(LB));
  expect((await run()).failure).toMatch(/^load balancers of cluster demo may be left, .* Run tofu destroy again$/);
});

test("a destroy fails if the ports of the cluster's network cannot be listed", async () => {
  let requestCount = 0;
  stub.answers.set("/network/v2.0/ports", () => (++requestCount === 1 ? { ports: [] } : 503));
  expect((await run()).failure).toMatch(
    /^it is not known whether the network of cluster demo is still in use: .* 503 /,
  );
});

test("a leftover Octavia port fails the destroy with the command that deletes it", async () => {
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
])("%s, the cleanup deletes nothing and the destroy continues", async (_, variables, changes, reason) => {
  addService(LB, "kube_service_demo_default_web", "demo");
  operator.export(variables);
  const { output, failure } = await run(changes);
  expect(failure).toBeUndefined();
  expect(output).toContain(reason);
  expect(stub.requests.some((request) => request.startsWith("DELETE"))).toBe(false);
});

test("a destroy retries Keystone errors, and fails if they persist", async () => {
  addService(LB, "kube_service_demo_default_web", "demo");
  let failures = 2;
  stub.answers.set("/identity/v3/auth/tokens", () => (failures-- > 0 ? 502 : undefined));
  expect([(await run()).failure, cloud.left]).toEqual([undefined, []]);
  failures = Infinity;
  expect((await run()).failure).toMatch(
    /^what Kubernetes has made in the cloud cannot be listed: no token from .*: 502 .*\. Run tofu destroy again$/,
  );
});

test("a resumed destroy fails if it cannot read the state, instead of skipping the cleanup", async () => {
  operator.install("tofu", () => refusal("Error: Failed to load state"));
  const { rmSync } = jest.requireActual<typeof import("node:fs")>("node:fs");
  rmSync(`.destroying-demo.${getApplyName()}`);
  expect((await run()).failure).toMatch(
    /^it is not known whether the whole cluster is being destroyed: 'tofu state list' fails: Error: Failed to load state\. Run/,
  );
});

test("destroying a cluster with the default name 'kubernetes' deletes only what is in its own network", async () => {
  operator.write(`.destroying-kubernetes.${getApplyName()}`);
  addService(LB, "kube_service_kubernetes_default_web", "kubernetes");
  cloud.add("loadBalancers", buildLoadBalancer("other", "kube_service_kubernetes_shop_web", { vip_network_id: "n8" }));
  cloud.add("volumes", buildVolume("v1", "kubernetes"));
  const { output, failure } = await run({ cluster: "kubernetes", keepVolumes: false });
  expect([failure, cloud.left]).toEqual([undefined, ["other", "v1"]]);
  expect(output).toMatch(
    /may belong to other clusters, so look before you delete it:\nload balancer .*_shop_web stays/,
  );
});

test("outside a destroy, the cleanup step deletes nothing, even if its resource is replaced", async () => {
  addService(LB, "kube_service_demo_default_web", "demo");
  operator.install("tofu", () => "terraform_data.whole\nterraform_data.made_by_kubernetes\n");
  operator.write(".destroying-demo.elsewhere");
  const { rmSync } = jest.requireActual<typeof import("node:fs")>("node:fs");
  rmSync(`.destroying-demo.${getApplyName()}`);
  expect(await run()).toEqual({ output: "", failure: undefined });
  expect(stub.requests).toEqual([]);
});

test("a second destroy deletes the load balancer that the first one could not", async () => {
  const refusals = [500, 409];
  addService(LB, "kube_service_demo_default_web", "demo", () => refusals.shift());
  await run({ timeoutSeconds: 2, ...useExistingNetwork() });
  expect(cloud.left).toEqual([LB, `${LB}-port`]);
  expect((await run()).failure).toBeUndefined();
  expect(cloud.left).toEqual([]);
});
