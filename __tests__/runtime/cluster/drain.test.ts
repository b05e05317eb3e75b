import { Cluster } from "../../../runtime/cluster/cluster";
import { drain, movePods, uncordon } from "../../../runtime/cluster/drain";
import { Failure } from "../../../runtime/result";
import { FakeCluster, UNHEALTHY_SERVICE, HEALTHY_SERVICE } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";

const CORDONED_ANNOTATION = "talos-openstack/cordoned";

let fake: FakeCluster;
beforeEach(() => {
  fake = new FakeCluster();
});
afterEach(() => {
  fake.operator.leave();
});

/** Does something with one node of the cluster. */
const run = (action: (...args: Parameters<typeof movePods>) => Promise<unknown>, name = "w-0") =>
  fake.operator.run(async () => {
    const cluster = await Cluster.open(fake.input);
    const node = cluster.nodes.find((one) => one.name === name);
    if (node !== undefined) await action(cluster, node, 60);
  });
const listDrains = () => fake.changes.filter((change) => change.startsWith("drain"));

test("a drain cordons the node and evicts its pods, and uncordon reverts the cordon", async () => {
  expect((await run(drain)).failure).toBeUndefined();
  expect(fake.node("w-0")).toMatchObject({ unschedulable: true, annotations: { [CORDONED_ANNOTATION]: "yes" } });
  expect(listDrains()).toEqual(["drain w-0 --ignore-daemonsets --delete-emptydir-data --timeout=20s"]);
  await run(uncordon);
  expect(fake.node("w-0")).toMatchObject({ unschedulable: false, annotations: {} });
});

test("an apply that has lost its lock does not cordon the node", async () => {
  const lock = { check: () => Promise.reject(new Failure("another apply took the lock over")) };
  const { failure } = await run((cluster, node, seconds) => drain(cluster, node, seconds, lock));
  expect([failure, fake.changes]).toEqual(["another apply took the lock over", []]);
});

test("an apply that loses its lock during a failed drain does not uncordon the node", async () => {
  let isLost = false;
  fake.answers.push([
    " drain ",
    () => {
      isLost = true;
      return refusal("timed out");
    },
  ]);
  const lock = { check: () => (isLost ? Promise.reject(new Failure("the lock is lost")) : Promise.resolve()) };
  const { failure } = await run((cluster, node) => drain(cluster, node, 0, lock));
  expect([failure, fake.node("w-0").unschedulable]).toEqual(["the lock is lost", true]);
});

test("a drain does not wait for the pods of a node that stays NotReady", async () => {
  fake.workloads.deploy(0, [fake.node("w-0")]);
  Object.assign(fake.node("w-0"), { ready: ["Unknown"], services: { kubelet: UNHEALTHY_SERVICE } });
  const { output, failure } = await run(drain);
  expect([failure, fake.operator.seconds]).toEqual([undefined, 30]);
  expect(output).toContain("w-0 is not Ready, so its pods are not waited for");
});

describe("the volumes of a drained node", () => {
  const attach = (until: number, inUse: boolean) =>
    fake.answers.push([
      "get node w-0",
      () => {
        const volumes = fake.operator.seconds < until ? ["csi/pvc-1"] : [];
        const status = { volumesAttached: volumes.map((name) => ({ name })), volumesInUse: inUse ? volumes : [] };
        return JSON.stringify({ metadata: { name: "w-0" }, spec: { unschedulable: true }, status });
      },
    ]);

  test("a drain waits until the node's volumes are detached", async () => {
    attach(40, false);
    expect([(await run(drain)).failure, fake.operator.seconds]).toEqual([undefined, 40]);
  });

  test("a drain fails if a volume stays attached to the node", async () => {
    attach(Infinity, false);
    expect((await run(drain)).failure).toContain("the volume csi/pvc-1 is still attached");
  });

  test("a drain does not wait for volumes that a DaemonSet's pod still uses", async () => {
    attach(Infinity, true);
    expect((await run(drain)).failure).toBeUndefined();
  });
});

test("a drain force-deletes pods only on a node that FORCE_NODES names exactly", async () => {
  for (const names of ["w-0 w-10", "w-0 w-1"]) {
    fake.operator.export({ FORCE_NODES: names });
    await run(drain, "w-1");
  }
  expect(listDrains().map((call) => call.includes("--force --disable-eviction"))).toEqual([false, true]);
});

test.each([
  [
    "a disruption budget",
    `error when evicting pods/"web-0" -n "shop" (will retry after 5s): Cannot evict pod as it would violate the pod's disruption budget.`,
    "a disruption budget keeps shop/web-0",
  ],
  [
    "pods without a controller",
    "error: unable to drain node w-0 due to error: cannot delete Pods that declare no controller (use --force to override): shop/once, shop/twice, continuing command...",
    "no controller would recreate shop/once, shop/twice",
  ],
  ["any other error", "error: connection refused", "error: connection refused"],
])("a failed drain reports its cause and uncordons the node: %s", async (_, output, printed) => {
  fake.answers.push([" drain ", refusal(`node/w-0 cordoned\n${output}`)]);
  const { failure } = await run(drain);
  expect(failure).toContain(`w-0 is not touched, its pods have not moved after 60s: ${printed}`);
  expect(failure).toContain("FORCE_NODES=w-0 tofu apply");
  expect(fake.node("w-0")).toMatchObject({ unschedulable: false, annotations: {} });
});

test("a node cordoned by an earlier apply stays cordoned when its drain fails", async () => {
  Object.assign(fake.node("w-0"), { unschedulable: true, annotations: { [CORDONED_ANNOTATION]: "yes" } });
  fake.answers.push([" drain ", refusal("error: connection refused")]);
  expect([(await run(drain)).failure, fake.node("w-0").unschedulable]).toEqual([
    expect.stringContaining("have not moved"),
    true,
  ]);
});

test("a node cordoned by an administrator stays cordoned after drain and uncordon", async () => {
  fake.node("w-0").unschedulable = true;
  expect([(await run(drain)).failure, (await run(uncordon)).failure]).toEqual([undefined, undefined]);
  expect(fake.node("w-0")).toMatchObject({ unschedulable: true, annotations: {} });
});

describe("draining in a cluster with few nodes", () => {
  beforeEach(() => {
    fake.nodes.splice(5, 1);
  });

  test.each([
    ["another worker", {}, true],
    ["a worker with a PreferNoSchedule taint", { taints: ["PreferNoSchedule"] }, true],
    ["a cordoned worker counts", { unschedulable: true }, true],
    ["a worker with a NoSchedule taint counts", { taints: ["NoSchedule"] }, true],
    ["a NotReady worker counts", { ready: ["False"] }, true],
    ["a schedulable control plane", { machineType: "controlplane", services: { etcd: HEALTHY_SERVICE } }, true],
    ["a tainted control plane does not count", { machineType: "controlplane", taints: ["NoSchedule"] }, false],
  ])("a node is drained only if another node could run its pods: %s", async (_, state, isDrained) => {
    Object.assign(fake.node("w-1"), state);
    const { output } = await run(movePods);
    expect([listDrains().length, output.includes("the pods of w-0 stay there: no other node can take them")]).toEqual([
      Number(isDrained),
      !isDrained,
    ]);
  });
});
