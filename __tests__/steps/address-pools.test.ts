import { applyAddressPools, type AddressPoolsInput } from "../../steps/address-pools";
import { FakeCluster } from "../support/fake-cluster";

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
});
afterEach(() => {
  cluster.operator.leave();
});

const A = { name: "demo-service-a", address: "10.0.0.5", floatingIp: "203.0.113.5" };
const B = { name: "demo-service-b", address: "10.0.0.6", floatingIp: "" };

const run = (...addresses: AddressPoolsInput["addresses"]) =>
  cluster.operator.run(() => applyAddressPools({ ...cluster.input, addresses, timeoutSeconds: 60 }));
const listPools = () => cluster.objects.filter(({ kind }) => kind === "CiliumLoadBalancerIPPool");
const listBlocks = () => listPools().map(({ metadata, spec }) => [metadata.name, (spec as { blocks: unknown }).blocks]);

test("each Service address gets its own Cilium pool, annotated with its floating IP", async () => {
  expect((await run(A, B)).failure).toBeUndefined();
  expect(listBlocks()).toEqual([
    ["demo-service-a", [{ cidr: "10.0.0.5/32" }]],
    ["demo-service-b", [{ cidr: "10.0.0.6/32" }]],
  ]);
  expect(listPools().map(({ metadata }) => metadata.annotations)).toEqual([
    { "talos-openstack/floating-ip": "203.0.113.5" },
    {},
  ]);
});

test("only workers announce Service addresses", async () => {
  await run(A);
  expect(cluster.object("CiliumL2AnnouncementPolicy", "service-addresses")).toMatchObject({
    apiVersion: "cilium.io/v2alpha1",
    spec: {
      loadBalancerIPs: true,
      nodeSelector: { matchExpressions: [{ key: "node-role.kubernetes.io/control-plane", operator: "DoesNotExist" }] },
    },
  });
});

test("an address removed from the cluster file loses its pool, and the other pools stay", async () => {
  await run(A, B);
  const { output } = await run(A);
  expect(output).toBe("Services no longer have the addresses of demo-service-b\n");
  expect(listBlocks().map(([name]) => name)).toEqual(["demo-service-a"]);
});

test("removing the last Service address also removes the L2 announcement policy", async () => {
  await run(A);
  expect((await run()).failure).toBeUndefined();
  expect(cluster.objects).toEqual([]);
});

test("address pools are refused while the cloud controller of an earlier apply still runs", async () => {
  cluster.objects.push({ kind: "Deployment", metadata: { name: "cloud-controller", namespace: "cloud-controller" } });
  expect((await run(A)).failure).toMatch(/^the cloud controller of an earlier apply still runs: /);
  expect(listPools()).toEqual([]);
});

const buildForeignObject = (kind: string, name: string, spec: object = {}) => ({ kind, metadata: { name }, spec });
const buildService = (name: string, ip: string, annotations = {}) => ({
  kind: "Service",
  metadata: { name, namespace: "shop", annotations },
  spec: { type: "LoadBalancer" },
  status: { loadBalancer: { ingress: [{ ip }] } },
});

test("user-created pools and announcement policies stay when the last Service address is removed", async () => {
  const others = [
    buildForeignObject("CiliumLoadBalancerIPPool", "site"),
    buildForeignObject("CiliumL2AnnouncementPolicy", "service-addresses"),
  ];
  cluster.objects.push(...others);
  expect([(await run()).failure, cluster.objects]).toEqual([undefined, others]);
});

test.each([
  ["CiliumLoadBalancerIPPool", A.name],
  ["CiliumL2AnnouncementPolicy", "service-addresses"],
])("a user-created %s called %s is not overwritten", async (kind, name) => {
  cluster.objects.push(buildForeignObject(kind, name));
  expect((await run(A)).failure).toContain(`/${name}, which cloudProvider.loadBalancers would overwrite`);
  expect(cluster.objects).toEqual([buildForeignObject(kind, name)]);
});

test.each([
  ["MetalLB", {}],
  ["a cloud controller that was removed", { "loadbalancer.openstack.org/load-balancer-id": "lb1" }],
])("a Service with an address from %s stops the apply until FORCE_SERVICES names it", async (_, annotations) => {
  cluster.objects.push(buildService("web", "192.0.2.70", annotations));
  expect((await run(A)).failure).toMatch(
    /which Cilium would replace: shop\/web \(192\.0\.2\.70\)\. .* FORCE_SERVICES="shop\/web" tofu apply$/,
  );
  expect(listPools()).toEqual([]);
  cluster.operator.export({ FORCE_SERVICES: "shop/web" });
  expect((await run(A)).failure).toBeUndefined();
});

test("Services with addresses from Cilium's own pools do not stop the apply", async () => {
  const site = [{ cidr: "192.0.2.64/28" }, { start: "192.0.2.100", stop: "192.0.2.110" }, { cidr: "2001:db8::/120" }];
  cluster.objects.push(buildForeignObject("CiliumLoadBalancerIPPool", "site", { blocks: site }));
  cluster.objects.push(
    buildService("a", "192.0.2.70"),
    buildService("b", "192.0.2.105"),
    buildService("c", "2001:db8::5"),
  );
  expect((await run(A)).failure).toBeUndefined();
  cluster.objects.push(buildService("d", A.address));
  expect((await run(B)).failure).toBeUndefined();
});

test("a user-installed cloud controller blocks address pools unless FORCE_SERVICES names it", async () => {
  const containers = [{ name: "it", image: "registry.k8s.io/provider-os/openstack-cloud-controller-manager:v1.35.0" }];
  const other = { metadata: { name: "occm", namespace: "kube-system" }, spec: { template: { spec: { containers } } } };
  cluster.answers.push(["get deployments,daemonsets --all-namespaces", JSON.stringify({ items: [other] })]);
  expect((await run(A)).failure).toMatch(
    /^the cloud controller kube-system\/occm .*FORCE_SERVICES="kube-system\/occm"/,
  );
  cluster.operator.export({ FORCE_SERVICES: "kube-system/occm" });
  expect((await run(A)).failure).toBeUndefined();
});

test("no address pool is created if Services cannot be listed", async () => {
  cluster.answers.push(["get services", { status: 1, stderr: "EOF" }]);
  expect([(await run(A)).failure, listPools()]).toEqual([expect.stringContaining("cannot be listed: EOF"), []]);
});

test("the apply fails with the reason if Cilium's address pool CRD is missing", async () => {
  cluster.answers.push([
    "get ciliumloadbalancerippools",
    { status: 1, stderr: `error: the server doesn't have a resource type "ciliumloadbalancerippools"` },
  ]);
  const { failure } = await run(A);
  expect(failure).toMatch(/^the address pools of Cilium cannot be listed: .*resource type.*apply again/);
});
