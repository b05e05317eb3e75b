import { clock } from "../../../runtime/wait";
import { CONFIG, FakeCluster, createFakeNode, UNHEALTHY_SERVICE } from "../../support/fake-cluster";
import { buildPendingPod } from "../../support/fake-kubectl";
import { refusal } from "../../support/operator";
import {
  readChangedNodes,
  recordFailedNodes,
  MARK,
  trackTouchedNodes,
  putLease,
  runRollout,
  enableBackup,
} from "../../support/rollout";

const UPGRADE = { version: "v1.13.10" };
const WORKERS = ["w-0", "w-1", "w-2"];
const CHANGED = `${CONFIG}  sysctls: {}\n`;

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
});
afterEach(() => {
  cluster.operator.leave();
});

const listRebootedNodes = () => cluster.nodes.flatMap(({ name, boots }) => (boots > 0 ? [name] : []));
const upgrade = (...only: readonly string[]) => runRollout(cluster, { only, desired: UPGRADE });
const onCall = (pattern: string, action: () => void) => {
  cluster.operator.before = (call) => {
    if (call.includes(pattern)) action();
  };
};

describe("a disruption budget that allows no eviction", () => {
  beforeEach(() => {
    cluster.workloads.deploy(1, [cluster.node("w-0")]);
  });

  test.each([
    [
      "listing nodes fails once after the image pull",
      () => {
        const failures: ReturnType<typeof refusal>[] = [];
        onCall("image pull", () => failures.push(refusal("Error from server (TooManyRequests)")));
        cluster.answers.push(["get node", () => failures.pop()]);
      },
    ],
    [
      "every pool has a taint",
      () => WORKERS.map((name) => Object.assign(cluster.node(name), { taints: ["NoSchedule"] })),
    ],
    ["the other workers are cordoned", () => ["w-1", "w-2"].map((name) => (cluster.node(name).unschedulable = true))],
  ])("a disruption budget keeps a worker from rebooting even if %s", async (_, arrange) => {
    arrange();
    expect([(await upgrade("w-0")).failure, listRebootedNodes()]).toEqual([
      expect.stringContaining("a disruption budget keeps shop/db-0"),
      [],
    ]);
  });
});

describe("etcd's quorum before a reboot", () => {
  beforeEach(() => {
    enableBackup(cluster);
  });

  test("a control plane does not reboot while etcd has a stale member, and the error says how to remove it", async () => {
    cluster.members = [...cluster.members, ["10.0.0.99"]];
    expect([(await upgrade("cp-0")).failure, listRebootedNodes()]).toEqual([
      expect.stringContaining("talosctl etcd remove-member id-10.0.0.99"),
      [],
    ]);
  });

  test("a control plane does not reboot if another etcd member fails during its drain", async () => {
    onCall(" drain ", () => (cluster.node("cp-1").services["etcd"] = UNHEALTHY_SERVICE));
    expect([(await upgrade("cp-0")).failure, listRebootedNodes()]).toEqual([
      expect.stringContaining("etcd on 10.0.0.11"),
      [],
    ]);
  });

  test("a control plane does not reboot while etcd has two members, even if the cluster file has one", async () => {
    cluster.members = cluster.members.slice(0, 2);
    const nodes = cluster.input.nodes.filter(({ name }) => !["cp-1", "cp-2"].includes(name));
    const { failure } = await runRollout(cluster, { only: ["cp-0"], desired: UPGRADE, nodes });
    expect([failure, listRebootedNodes()]).toEqual([
      expect.stringContaining("etcd has 2 members, and no majority"),
      [],
    ]);
  });
});

test("a node does not reboot after another apply has taken its lock over during the drain", async () => {
  cluster.rendered = CHANGED;
  cluster.dryRun = "Applied configuration with a reboot\n";
  onCall(" drain ", () => {
    putLease(cluster, {
      "talos-openstack/nodes": JSON.stringify([{ node: "w-0", apply: "another", hasFailed: false }]),
    });
  });
  const { failure } = await runRollout(cluster, { only: ["w-0"], allowReboots: true });
  expect([failure, listRebootedNodes(), cluster.node("w-0").staged]).toEqual([
    expect.stringContaining("took the lock over"),
    [],
    undefined,
  ]);
});

test("a control plane with a pending data volume does not count as broken, and waits for the others", async () => {
  cluster.rendered = CHANGED;
  cluster.node("cp-0").unmounted["data"] = "not configured yet";
  cluster.node("cp-1").isApiBroken = true;
  const { failure } = await runRollout(cluster, {
    only: ["cp-0"],
    desired: { volumes: [{ name: "data", filesystem: "xfs", id: "6f0f4b3e" }] },
  });
  expect([failure, cluster.node("cp-0").config]).toEqual([expect.stringMatching(/^cp-0 is not touched/), CONFIG]);
});

test.each([
  ["never arrived", false],
  ["arrived but its response was lost", true],
])("a node reboots exactly once if the first reboot request %s", async (_, hasArrived) => {
  const failures = [refusal("EOF")];
  cluster.answers.push([
    " reboot ",
    () => {
      if (hasArrived && failures.length > 0)
        cluster.later(10, () => {
          cluster.reboot(cluster.node("w-0"));
        });
      return failures.pop();
    },
  ]);
  expect([(await upgrade("w-0")).failure, cluster.node("w-0").boots]).toEqual([undefined, 1]);
});

test("an apply that loses its lock while it waits for the end of a boot does not uncordon the node", async () => {
  onCall("get machinestatus", () => {
    if (cluster.node("w-0").boots > 0) putLease(cluster, {});
  });
  expect([(await upgrade("w-0")).failure, cluster.node("w-0").unschedulable]).toEqual([
    expect.stringContaining("another apply took the lock over"),
    true,
  ]);
});

test("applying the old cluster file clears a config staged by a killed apply, even without the Lease", async () => {
  await runRollout(cluster);
  cluster.rendered = CHANGED;
  cluster.dryRun = "Applied configuration with a reboot\n";
  cluster.node("w-0").unschedulable = true;
  onCall(" reboot ", () => {
    throw new Error("killed");
  });
  await runRollout(cluster, { changes: [{ node: "w-0", machineType: "worker", mark: "new" }], allowReboots: true });
  expect(cluster.node("w-0").staged).toBe(CHANGED);
  putLease(cluster, {});
  cluster.rendered = CONFIG;
  expect([(await runRollout(cluster)).failure, cluster.node("w-0").staged]).toEqual([undefined, undefined]);
});

test("of two nodes in the Lease, the one whose pod network has failed is changed first", async () => {
  cluster.rendered = CHANGED;
  recordFailedNodes(cluster, "cp-0", "cp-1");
  cluster.node("cp-1").agent = "crashes";
  const touched = trackTouchedNodes(cluster, (node) => (node.agent = "runs"));
  expect([(await runRollout(cluster, { only: ["cp-0", "cp-1"] })).failure, touched]).toEqual([
    undefined,
    ["cp-1", "cp-0"],
  ]);
});

describe("a change that breaks nodes", () => {
  test("a rollout stops at the first worker whose pod network crashes, and so does the next apply", async () => {
    for (const name of WORKERS) cluster.node(name).agent = "runs";
    cluster.after = (node) => (node.agent = "crashes");
    for (const { failure } of [await upgrade(...WORKERS), await upgrade(...WORKERS)]) {
      expect(failure).toContain("the pod of the DaemonSet kube-system/kube-flannel on w-0 is not Ready");
    }
    expect(listRebootedNodes()).toEqual(["w-0"]);
  });

  test("a rollout stops at the first worker that has no room for kube-proxy after its change", async () => {
    cluster.after = ({ name }) => cluster.pendingPods.push(buildPendingPod(name));
    const { failure } = await upgrade(...WORKERS);
    expect(failure).toContain("the pod of the DaemonSet kube-system/kube-proxy on w-0 is not Ready");
    expect(listRebootedNodes()).toEqual(["w-0"]);
  });

  test("if kube-proxy had no room on a worker before, a rollout changes all nodes and fails only at the end", async () => {
    cluster.pendingPods.push(buildPendingPod("w-1"));
    const { failure } = await upgrade(...WORKERS);
    expect([failure, listRebootedNodes()]).toEqual([expect.stringMatching(/^the pod network does not run/), WORKERS]);
  });

  test("if the pod network was already crashing, a rollout changes all nodes and fails only at the end", async () => {
    for (const name of WORKERS) cluster.node(name).agent = "crashes";
    const { failure } = await upgrade(...WORKERS);
    expect([failure, listRebootedNodes()]).toEqual([expect.stringMatching(/^the pod network does not run/), WORKERS]);
  });

  test("a rollout stops at a worker whose pod network was starting before the change and crashes after it", async () => {
    cluster.node("w-0").agent = "crashes";
    cluster.later(8, () => (cluster.node("w-0").agent = "runs"));
    cluster.after = (node) => (node.agent = "crashes");
    expect((await upgrade(...WORKERS)).failure).toContain("kube-system/kube-flannel on w-0 is not Ready");
    expect(listRebootedNodes()).toEqual(["w-0"]);
  });

  test("a rollout stops at the first worker that becomes NotReady 50 seconds after its change", async () => {
    cluster.rendered = CHANGED;
    const touched = trackTouchedNodes(cluster, (node) => {
      cluster.later(50, () => (node.ready = ["Unknown"]));
    });
    expect([(await runRollout(cluster, { only: WORKERS })).failure, touched]).toEqual([
      expect.stringMatching(/^w-0 is not healthy/),
      ["w-0"],
    ]);
  });

  /** From the change of `cause` on, a node is cut off. */
  const cutOff = (name: string, cause: string, seconds?: number) => {
    const node = cluster.node(name);
    cluster.rendered = CHANGED;
    return trackTouchedNodes(cluster, (touched) => {
      if (touched.name === cause) cluster.cutOff(node, seconds);
    });
  };

  test.each([[["w-0", "w-1"]], [WORKERS]])(
    "a rollout to %j stops at the second worker if it loses the API and is still reported as Ready",
    async (only) => {
      const touched = cutOff("w-1", "w-1");
      const { failure, output } = await runRollout(cluster, { only });
      expect([failure, touched]).toEqual([expect.stringMatching(/^w-1 is not healthy/), ["w-0", "w-1"]]);
      expect(output).toContain("have sent no new heartbeat, among them w-1");
    },
  );

  test("a rollout continues once a worker that has lost the API sends a heartbeat again", async () => {
    const touched = cutOff("w-1", "w-1", 45);
    expect([(await runRollout(cluster, { only: WORKERS })).failure, touched]).toEqual([undefined, WORKERS]);
  });

  test.each([
    ["a changed worker loses the API while the last one is changed", "w-2", WORKERS],
    ["the change of the last control plane cuts off an unchanged worker", "cp-2", ["cp-0", "cp-1", "cp-2"]],
  ])("a rollout fails if %s, although the worker is still reported as Ready", async (_, cause, only) => {
    const touched = cutOff("w-0", cause);
    const { failure, output } = await runRollout(cluster, { only });
    expect([failure, touched]).toEqual([
      expect.stringMatching(/^not every node is still Ready after \d+s: .* w-0\. /),
      only,
    ]);
    expect(output).toContain("have sent no new heartbeat, among them w-0");
  });

  test("a rollout succeeds if a changed worker loses the API later, and then sends a heartbeat again", async () => {
    cutOff("w-0", "w-2", 45);
    const { failure, output } = await runRollout(cluster, { only: WORKERS });
    expect([failure, output]).toEqual([undefined, expect.stringContaining("no new heartbeat, among them w-0")]);
  });

  test("a rollout of the control planes does not wait for a worker that was down before it began", async () => {
    cluster.rendered = CHANGED;
    Object.assign(cluster.node("w-0"), { ready: ["Unknown"], lastHeartbeat: "before" });
    expect((await runRollout(cluster, { only: ["cp-0", "cp-1", "cp-2"] })).failure).toBeUndefined();
  });

  test("a node that becomes unhealthy after its change has finished fails the apply and is locked again", async () => {
    cluster.rendered = CHANGED;
    cluster.node("w-0").agent = "runs";
    trackTouchedNodes(cluster, ({ name }) => {
      if (name === "w-2") cluster.node("w-0").agent = "crashes";
    });
    expect((await runRollout(cluster, { only: WORKERS })).failure).toMatch(
      /^w-0 has become unhealthy since its change/,
    );
    expect(readChangedNodes(cluster)).toEqual([["w-0", true]]);
  });
});

describe("a worker that is NotReady", () => {
  beforeEach(() => {
    cluster.node("w-2").ready = ["False"];
  });

  test("a NotReady worker is changed first, and counts against maxUnavailable", async () => {
    expect([(await upgrade(...WORKERS)).failure, listRebootedNodes()]).toEqual([
      expect.stringMatching(/^w-2 is not healthy/),
      ["w-2"],
    ]);
  });

  test("a NotReady worker counts against maxUnavailable even if it needs no change", async () => {
    expect([(await upgrade("w-0")).failure, listRebootedNodes()]).toEqual([
      expect.stringMatching(/^w-0 is not touched, since maxUnavailable .*: w-2\. /),
      [],
    ]);
  });
});

describe("in a large pool", () => {
  const addWorkers = (count: number) => {
    for (let n = 3; n < count; n++) cluster.nodes.push(createFakeNode(`w-${n}`, "worker", `10.0.1.${n}`));
    return cluster.nodes.flatMap(({ name, machineType }) => (machineType === "worker" ? [name] : []));
  };

  test("a worker that dies during a rollout stops it before the next worker is changed", async () => {
    const names = addWorkers(30);
    trackTouchedNodes(cluster, ({ name }) => {
      if (name === "w-2") cluster.miss(cluster.node("w-25"));
    });
    expect([(await upgrade(...names)).failure, listRebootedNodes()]).toEqual([
      expect.stringMatching(/^w-3 is not touched, .*: w-25\. /),
      WORKERS,
    ]);
  });

  test("a rollout reads a fixed number of Node objects for each worker", async () => {
    const names = addWorkers(120);
    expect((await upgrade(...names)).failure).toBeUndefined();
    expect(cluster.nodesRead / names.length).toBeLessThan(45);
  });
});

test("a Kubernetes version that skips a minor is refused before any node reboots", async () => {
  const { failure } = await runRollout(cluster, { only: WORKERS, desired: UPGRADE, kubernetes: "v1.37.3" });
  expect([failure, listRebootedNodes()]).toEqual([expect.stringMatching(/Nothing is touched$/), []]);
});

describe("while a machine config keeps every API server from starting", () => {
  beforeEach(() => {
    cluster.rendered = CHANGED;
    for (const node of cluster.nodes) node.isApiBroken = node.machineType === "controlplane";
    cluster.after = (node) => (node.isApiBroken = false);
  });

  test("if no API server starts, the rollout fails within two minutes and suggests FORCE_NODES", async () => {
    const { failure } = await runRollout(cluster, { timeoutSeconds: 1200 });
    expect([clock.now(), failure]).toEqual([120, expect.stringMatching(/FORCE_NODES="cp-0 cp-1 cp-2" tofu apply$/)]);
  });

  test("if no API server starts, FORCE_NODES lets the control planes get corrected configs", async () => {
    cluster.operator.export({ FORCE_NODES: "cp-0 cp-1 cp-2" });
    expect((await runRollout(cluster)).failure).toBeUndefined();
    expect(cluster.nodes.map(({ config }) => config)).toEqual(cluster.nodes.map(() => CHANGED));
  });
});

describe("a node that the cloud has rebuilt", () => {
  beforeEach(async () => {
    await runRollout(cluster);
    // The next apply adds a node.
    Reflect.deleteProperty(cluster.node("w-2").annotations, "talos-openstack/applied");
  });

  test("a rebuilt node is upgraded again, although its annotation says that it is up to date", async () => {
    cluster.node("w-0").release = ["v1.13.2", "old"];
    const { output } = await runRollout(cluster, { desired: { version: "v1.13.9" } });
    expect([output, listRebootedNodes()]).toEqual([
      expect.stringContaining("w-0 is not as the last apply left it"),
      ["w-0"],
    ]);
  });

  test("a rebuilt node gets its config again, although its versions are unchanged", async () => {
    Object.assign(cluster.node("w-0"), { config: CHANGED, machineId: "another" });
    expect((await runRollout(cluster)).failure).toBeUndefined();
    expect(cluster.node("w-0")).toMatchObject({ config: CONFIG, annotations: { "talos-openstack/applied": MARK } });
  });
});

test("a node whose data volume is not mounted after a reboot stays cordoned and blocks the next node", async () => {
  cluster.after = ({ unmounted }) => (unmounted["data"] = "no disks matched selector for volume");
  const desired = {
    ...UPGRADE,
    volumes: [{ name: "data", filesystem: "xfs", id: "6f0f4b3e-5d0c-4a51-9d0e-2b8b6b9a7c11" }],
  };
  expect((await runRollout(cluster, { only: ["w-0"], desired })).failure).toContain("is not mounted");
  expect((await upgrade("w-1")).failure).toMatch(/^w-1 is not touched/);
  expect(cluster.node("w-0").unschedulable).toBe(true);
});

describe("after a Talos installation whose result was lost", () => {
  const countInstallations = () => cluster.changes.filter((change) => change.startsWith("upgrade ")).length;
  beforeEach(async () => {
    cluster.answers.push([" upgrade ", refusal("rpc error: code = Unavailable desc = error reading from server: EOF")]);
    await upgrade("w-0");
    cluster.answers.pop();
    cluster.node("w-0").installed = ["v1.13.10", "old"];
    cluster.after = ({ services }) => (services["kubelet"] = UNHEALTHY_SERVICE);
  });

  test("a node whose log shows a completed installation is not reinstalled, and is offered a rollback", async () => {
    cluster.node("w-0").log = [
      'starting upgrade {"installer_image": "factory.talos.dev/openstack-installer/old:v1.13.10", "disk": "/dev/vda"}',
      'upgrade completed {"exit_code": 0}',
    ];
    expect([(await upgrade("w-0")).failure, countInstallations()]).toEqual([
      expect.stringContaining("rollback', and revert"),
      1,
    ]);
  });

  test("a node whose log shows no completed installation is reinstalled, and is not offered a rollback", async () => {
    expect([(await upgrade("w-0")).failure, countInstallations()]).toEqual([
      expect.stringContaining("revert the change and replace the node"),
      2,
    ]);
  });
});
