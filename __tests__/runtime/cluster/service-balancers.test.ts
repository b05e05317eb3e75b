import { Cluster } from "../../../runtime/cluster/cluster";
import { drain, uncordon } from "../../../runtime/cluster/drain";
import { FakeCluster, type FakeObject } from "../../support/fake-cluster";
import { buildPendingPod } from "../../support/fake-kubectl";
import { refusal } from "../../support/operator";

const EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";
const SERVED = { "loadbalancer.openstack.org/load-balancer-id": "5f0c3b1e" };

const buildService = (
  name: string,
  annotations: Record<string, string> = SERVED,
  type = "LoadBalancer",
): FakeObject => ({
  kind: "Service",
  metadata: { name, namespace: "shop", annotations },
  spec: { type },
  status: { loadBalancer: { ingress: [{ ip: "198.51.100.7" }] } },
});
const buildUpdateEvent = (name: string, resourceVersion: string): FakeObject => ({
  kind: "Event",
  metadata: { name: `${name}.18a3`, namespace: "shop", resourceVersion },
  involvedObject: { kind: "Service", name, namespace: "shop" },
  reason: "UpdatedLoadBalancer",
});

const buildPod = (name: string, ready: string, owner = "DaemonSet", hostNetwork = true) => ({
  kind: "Pod",
  metadata: { name, namespace: "kube-system", ownerReferences: [{ kind: owner }] },
  spec: { hostNetwork },
  status: { conditions: [{ type: "Ready", status: ready }] },
});

let fake: FakeCluster;
beforeEach(() => {
  fake = new FakeCluster();
  for (const name of ["cp-0", "cp-1", "cp-2"]) fake.node(name).labels[EXCLUDED] = "";
});
afterEach(() => {
  fake.operator.leave();
});

const run = (action: typeof drain | typeof uncordon, name = "w-0") =>
  fake.operator.run(async () => {
    const cluster = await Cluster.open(fake.input);
    const node = cluster.nodes.find((one) => one.name === name);
    if (node !== undefined) await action(cluster, node, 60);
  });
const listVerbs = () => fake.changes.map((change) => change.split(" ")[0]);

test("a drained node is excluded from Service load balancers, and the apply waits for each update", async () => {
  // The first one has an event from an earlier node, which the controller repeats.
  const earlier = buildUpdateEvent("web", "7");
  fake.objects.push(buildService("web"), buildService("mail"), earlier);
  fake.operator.before = () => {
    if (fake.operator.seconds >= 6 && fake.object("event", "mail.18a3") === undefined)
      fake.objects.push(buildUpdateEvent("mail", "8"));
    if (fake.operator.seconds >= 12) earlier.metadata.resourceVersion = "9";
  };
  const { output, failure } = await run(drain);
  expect([failure, fake.operator.seconds, listVerbs()]).toEqual([undefined, 12, ["cordon", "drain", "label"]]);
  expect(output).toContain("10s of at most 60s (the cloud controller has reported no update of shop/web)");
  expect(fake.node("w-0").labels).toEqual({ [EXCLUDED]: "talos-openstack" });
  await run(uncordon);
  expect(fake.node("w-0").labels).toEqual({});
});

test("a cloud controller that reports no update delays the drain by a minute, and only once", async () => {
  fake.objects.push(buildService("web"));
  const { output, failure } = await run(drain);
  expect([failure, fake.operator.seconds]).toEqual([undefined, 60]);
  expect(output).toContain("load balancers of Services may still send connections to w-0: the cloud controller has");
  await run(drain);
  expect(fake.operator.seconds).toBe(60);
});

test("a node rejoins Service load balancers once kube-proxy and the pod network are Ready on it", async () => {
  fake.node("w-0").labels[EXCLUDED] = "talos-openstack";
  const proxy = buildPod("kube-proxy-x", "False");
  fake.objects.push(
    buildPod("flannel-x", "True"),
    proxy,
    buildPod("logs-x", "False", "DaemonSet", false),
    buildPod("once", "False", "Job"),
  );
  fake.operator.before = () => {
    if (fake.operator.seconds >= 8) Object.assign(proxy, buildPod("kube-proxy-x", "True"));
  };
  await run(uncordon);
  expect([fake.operator.seconds, fake.node("w-0").labels]).toEqual([8, {}]);
});

test.each([
  ["w-0", 8],
  ["w-1", 0],
])("a kube-proxy that is pending for %s keeps w-0 out of Service load balancers for %is", async (node, seconds) => {
  fake.node("w-0").labels[EXCLUDED] = "talos-openstack";
  fake.pendingPods.push(buildPendingPod(node));
  fake.operator.before = () => {
    if (fake.operator.seconds >= 8) fake.pendingPods.pop();
  };
  await run(uncordon);
  expect([fake.operator.seconds, fake.node("w-0").labels]).toEqual([seconds, {}]);
});

test("a pod that never becomes Ready keeps its node out of Service load balancers for only a minute", async () => {
  fake.node("w-0").labels[EXCLUDED] = "talos-openstack";
  fake.objects.push(buildPod("exporter-x", "False"));
  const { output } = await run(uncordon);
  expect([fake.operator.seconds, fake.node("w-0").labels]).toEqual([60, {}]);
  expect(output).toContain(
    "w-0 returns to the load balancers of Services, although kube-system/exporter-x is not Ready",
  );
});

test("a node cordoned by an administrator also rejoins Service load balancers after a drain", async () => {
  fake.objects.push(buildService("web"));
  fake.node("w-0").unschedulable = true;
  await run(drain);
  await run(uncordon);
  expect([listVerbs(), fake.node("w-0").labels]).toEqual([["drain", "label", "label"], {}]);
});

test.each(["", "true", "false"])(
  'an exclude-from-external-load-balancers label "%s" set by a user is left unchanged',
  async (value) => {
    fake.objects.push(buildService("web"));
    fake.node("w-0").labels[EXCLUDED] = value;
    await run(drain);
    await run(uncordon);
    expect([listVerbs(), fake.operator.seconds]).toEqual([["cordon", "drain", "uncordon"], 0]);
  },
);

test("a node stays in Service load balancers if its drain fails", async () => {
  fake.objects.push(buildService("web"));
  fake.answers.push([" drain ", refusal("error: context deadline exceeded")]);
  expect((await run(drain)).failure).toContain("its pods have not moved");
  expect(listVerbs()).not.toContain("label");
});

test("the last node that serves Service load balancers is not excluded from them", async () => {
  fake.objects.push(buildService("web"));
  fake.node("w-1").ready = ["False"];
  fake.node("w-2").labels[EXCLUDED] = "talos-openstack";
  expect((await run(drain)).output).toContain("may still send connections to w-0: no other node takes them");
  expect(listVerbs()).not.toContain("label");
});

test("a drain does not wait for Services that have no working load balancer from the cloud controller", async () => {
  fake.objects.push(buildService("by-cilium", {}), buildService("former", SERVED, "ClusterIP"));
  fake.objects.push({ ...buildService("failed"), status: { loadBalancer: {} } });
  await run(drain);
  expect([listVerbs(), fake.operator.seconds]).toEqual([["cordon", "drain"], 0]);
});

test("a drain succeeds with a warning if Services cannot be listed", async () => {
  fake.answers.push([" get services ", refusal("connection refused")]);
  const { output, failure } = await run(drain);
  expect([failure, output]).toEqual([undefined, expect.stringContaining("connections to w-0: connection refused")]);
});
