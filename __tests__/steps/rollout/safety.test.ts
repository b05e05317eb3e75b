import { clock } from "../../../runtime/wait";
import { CONFIG, FakeCluster, fakeNode, ILL } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import { changedNodes, leaveChanged, MARK, noteTouched, putLease, runRollout, withBackup } from "../../support/rollout";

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

const rebooted = () => cluster.nodes.flatMap(({ name, boots }) => (boots > 0 ? [name] : []));
const upgrade = (...only: readonly string[]) => runRollout(cluster, { only, wanted: UPGRADE });
const during = (words: string, happen: () => void) => {
  cluster.operator.before = (call) => {
    if (call.includes(words)) happen();
  };
};

describe("a disruption budget that allows nothing keeps a worker from rebooting", () => {
  beforeEach(() => {
    cluster.workloads.deploy(1, [cluster.node("w-0")]);
  });

  test.each([
    [
      "when a list of nodes fails once after the pull",
      () => {
        const failures: ReturnType<typeof refusal>[] = [];
        during("image pull", () => failures.push(refusal("Error from server (TooManyRequests)")));
        cluster.answers.push(["get node", () => failures.pop()]);
      },
    ],
    [
      "when every pool has a taint",
      () => WORKERS.map((name) => Object.assign(cluster.node(name), { taints: ["NoSchedule"] })),
    ],
    [
      "when the other workers are cordoned",
      () => ["w-1", "w-2"].map((name) => (cluster.node(name).unschedulable = true)),
    ],
  ])("%s", async (_, arrange) => {
    arrange();
    expect([(await upgrade("w-0")).failure, rebooted()]).toEqual([
      expect.stringContaining("a disruption budget keeps shop/db-0"),
      [],
    ]);
  });
});

describe("a control plane does not reboot", () => {
  beforeEach(() => {
    withBackup(cluster);
  });

  test("while etcd has a fourth member that is gone, and the error names the command that removes it", async () => {
    cluster.members = [...cluster.members, ["10.0.0.99"]];
    expect([(await upgrade("cp-0")).failure, rebooted()]).toEqual([
      expect.stringContaining("talosctl etcd remove-member id-10.0.0.99"),
      [],
    ]);
  });

  test("when another member has failed during its drain", async () => {
    during(" drain ", () => (cluster.node("cp-1").services["etcd"] = ILL));
    expect([(await upgrade("cp-0")).failure, rebooted()]).toEqual([expect.stringContaining("etcd on 10.0.0.11"), []]);
  });

  test("while etcd has two members, although the file has one", async () => {
    cluster.members = cluster.members.slice(0, 2);
    const nodes = cluster.input.nodes.filter(({ name }) => !["cp-1", "cp-2"].includes(name));
    const { failure } = await runRollout(cluster, { only: ["cp-0"], wanted: UPGRADE, nodes });
    expect([failure, rebooted()]).toEqual([expect.stringContaining("etcd has 2 members, and no majority"), []]);
  });
});

test("a node does not reboot after another apply has taken its lock over during the drain", async () => {
  cluster.rendered = CHANGED;
  cluster.dryRun = "Applied configuration with a reboot\n";
  during(" drain ", () => {
    putLease(cluster, {
      "talos-openstack/nodes": JSON.stringify([{ node: "w-0", apply: "another", hasFailed: false }]),
    });
  });
  const { failure } = await runRollout(cluster, { only: ["w-0"], allowReboots: true });
  expect([failure, rebooted(), cluster.node("w-0").staged]).toEqual([
    expect.stringContaining("took the lock over"),
    [],
    undefined,
  ]);
});

test("a control plane that is about to get a data volume does not count as broken, and waits for the others", async () => {
  cluster.rendered = CHANGED;
  cluster.node("cp-0").unmounted["data"] = "not configured yet";
  cluster.node("cp-1").isApiBroken = true;
  const { failure } = await runRollout(cluster, { only: ["cp-0"], wanted: { volumes: [{ name: "data", filesystem: "xfs", id: "6f0f4b3e" }] } });
  expect([failure, cluster.node("cp-0").config]).toEqual([expect.stringMatching(/^cp-0 is not touched/), CONFIG]);
});

test.each([
  ["has not arrived", false],
  ["has lost its answer", true],
])("a node reboots once if the first call for it %s", async (_, hasArrived) => {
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
  during("get machinestatus", () => {
    if (cluster.node("w-0").boots > 0) putLease(cluster, {});
  });
  expect([(await upgrade("w-0")).failure, cluster.node("w-0").unschedulable]).toEqual([
    expect.stringContaining("another apply took the lock over"),
    true,
  ]);
});

test("an apply of the old file takes back what a killed one has staged, also after the Lease was deleted", async () => {
  await runRollout(cluster);
  cluster.rendered = CHANGED;
  cluster.dryRun = "Applied configuration with a reboot\n";
  cluster.node("w-0").unschedulable = true;
  during(" reboot ", () => {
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
  leaveChanged(cluster, "cp-0", "cp-1");
  cluster.node("cp-1").agent = "crashes";
  const touched = noteTouched(cluster, (node) => (node.agent = "runs"));
  expect([(await runRollout(cluster, { only: ["cp-0", "cp-1"] })).failure, touched]).toEqual([
    undefined,
    ["cp-1", "cp-0"],
  ]);
});

describe("a change that breaks nodes", () => {
  test("stops at the first worker on which the pod network crashes, in the next apply too", async () => {
    for (const name of WORKERS) cluster.node(name).agent = "runs";
    cluster.after = (node) => (node.agent = "crashes");
    for (const { failure } of [await upgrade(...WORKERS), await upgrade(...WORKERS)]) {
      expect(failure).toContain("the pod of the DaemonSet kube-system/kube-flannel on w-0 is not Ready");
    }
    expect(rebooted()).toEqual(["w-0"]);
  });

  test("is not assumed where the pod network was crashing before: all nodes are changed, and only then the apply fails", async () => {
    for (const name of WORKERS) cluster.node(name).agent = "crashes";
    const { failure } = await upgrade(...WORKERS);
    expect([failure, rebooted()]).toEqual([expect.stringMatching(/^the pod network does not run/), WORKERS]);
  });

  test("is noticed on a worker whose pod network was still starting before the change", async () => {
    cluster.node("w-0").agent = "crashes";
    cluster.later(8, () => (cluster.node("w-0").agent = "runs"));
    cluster.after = (node) => (node.agent = "crashes");
    expect((await upgrade(...WORKERS)).failure).toContain("kube-system/kube-flannel on w-0 is not Ready");
    expect(rebooted()).toEqual(["w-0"]);
  });

  test("stops at the first worker that is NotReady 50 seconds later", async () => {
    cluster.rendered = CHANGED;
    const touched = noteTouched(cluster, (node) => {
      cluster.later(50, () => (node.ready = ["Unknown"]));
    });
    expect([(await runRollout(cluster, { only: WORKERS })).failure, touched]).toEqual([
      expect.stringMatching(/^w-0 is not healthy/),
      ["w-0"],
    ]);
  });

  test("fails the apply when a node becomes unhealthy after it was done, and the next apply begins there", async () => {
    cluster.rendered = CHANGED;
    cluster.node("w-0").agent = "runs";
    noteTouched(cluster, ({ name }) => {
      if (name === "w-2") cluster.node("w-0").agent = "crashes";
    });
    expect((await runRollout(cluster, { only: WORKERS })).failure).toMatch(
      /^w-0 has become unhealthy since its change/,
    );
    expect(changedNodes(cluster)).toEqual([["w-0", true]]);
  });
});

describe("a worker that is NotReady", () => {
  beforeEach(() => {
    cluster.node("w-2").ready = ["False"];
  });

  test("is changed first, and counts against maxUnavailable", async () => {
    expect([(await upgrade(...WORKERS)).failure, rebooted()]).toEqual([
      expect.stringMatching(/^w-2 is not healthy/),
      ["w-2"],
    ]);
  });

  test("counts against maxUnavailable when it needs no change", async () => {
    expect([(await upgrade("w-0")).failure, rebooted()]).toEqual([
      expect.stringMatching(/^w-0 is not touched, since maxUnavailable .*: w-2\. /),
      [],
    ]);
  });
});

describe("in a large pool", () => {
  const withWorkers = (count: number) => {
    for (let n = 3; n < count; n++) cluster.nodes.push(fakeNode(`w-${n}`, "worker", `10.0.1.${n}`));
    return cluster.nodes.flatMap(({ name, machineType }) => (machineType === "worker" ? [name] : []));
  };

  test("a worker that dies during the rollout is noticed, and changed before no other one", async () => {
    const names = withWorkers(30);
    noteTouched(cluster, ({ name }) => {
      if (name === "w-2") cluster.miss(cluster.node("w-25"));
    });
    expect([(await upgrade(...names)).failure, rebooted()]).toEqual([
      expect.stringMatching(/^w-3 is not touched, .*: w-25\. /),
      WORKERS,
    ]);
  });

  test("a rollout reads a fixed number of Node objects for each worker", async () => {
    const names = withWorkers(120);
    expect((await upgrade(...names)).failure).toBeUndefined();
    expect(cluster.nodesRead / names.length).toBeLessThan(45);
  });
});

test("a Kubernetes that skips a minor version is refused before a node reboots", async () => {
  const { failure } = await runRollout(cluster, { only: WORKERS, wanted: UPGRADE, kubernetes: "v1.37.3" });
  expect([failure, rebooted()]).toEqual([expect.stringMatching(/Nothing is touched$/), []]);
});

describe("while a machine config keeps every API server from starting", () => {
  beforeEach(() => {
    cluster.rendered = CHANGED;
    for (const node of cluster.nodes) node.isApiBroken = node.machineType === "controlplane";
    cluster.after = (node) => (node.isApiBroken = false);
  });

  test("the error comes within two minutes, and names FORCE_NODES", async () => {
    const { failure } = await runRollout(cluster, { seconds: 1200 });
    expect([clock.now(), failure]).toEqual([120, expect.stringMatching(/FORCE_NODES="cp-0 cp-1 cp-2" tofu apply$/)]);
  });

  test("FORCE_NODES gives the control planes their corrected configs", async () => {
    cluster.operator.export({ FORCE_NODES: "cp-0 cp-1 cp-2" });
    expect((await runRollout(cluster)).failure).toBeUndefined();
    expect(cluster.nodes.map(({ config }) => config)).toEqual(cluster.nodes.map(() => CHANGED));
  });
});

describe("a node that the cloud has sent back to its first boot", () => {
  beforeEach(async () => {
    await runRollout(cluster);
    // The next apply adds a node.
    Reflect.deleteProperty(cluster.node("w-2").annotations, "talos-openstack/applied");
  });

  test("is upgraded again, although its annotation says that it is up to date", async () => {
    cluster.node("w-0").release = ["v1.13.2", "old"];
    const { said } = await runRollout(cluster, { wanted: { version: "v1.13.9" } });
    expect([said, rebooted()]).toEqual([expect.stringContaining("w-0 is not as the last apply left it"), ["w-0"]]);
  });

  test("gets its config again, although its versions are the same", async () => {
    Object.assign(cluster.node("w-0"), { config: CHANGED, machineId: "another" });
    expect((await runRollout(cluster)).failure).toBeUndefined();
    expect(cluster.node("w-0")).toMatchObject({ config: CONFIG, annotations: { "talos-openstack/applied": MARK } });
  });
});

test("a node whose data volume is not mounted after its reboot stays cordoned, also when the next node has its turn", async () => {
  cluster.after = ({ unmounted }) => (unmounted["data"] = "no disks matched selector for volume");
  const wanted = { ...UPGRADE, volumes: [{ name: "data", filesystem: "xfs", id: "6f0f4b3e-5d0c-4a51-9d0e-2b8b6b9a7c11" }] };
  expect((await runRollout(cluster, { only: ["w-0"], wanted })).failure).toContain("is not mounted");
  expect((await upgrade("w-1")).failure).toMatch(/^w-1 is not touched/);
  expect(cluster.node("w-0").unschedulable).toBe(true);
});

describe("after an installation whose end was not seen", () => {
  const installations = () => cluster.changes.filter((change) => change.startsWith("upgrade ")).length;
  beforeEach(async () => {
    cluster.answers.push([" upgrade ", refusal("rpc error: code = Unavailable desc = error reading from server: EOF")]);
    await upgrade("w-0");
    cluster.answers.pop();
    cluster.node("w-0").installed = ["v1.13.10", "old"];
    cluster.after = ({ services }) => (services["kubelet"] = ILL);
  });

  test("a node whose log says that it is complete only reboots, and can roll back", async () => {
    cluster.node("w-0").log = [
      'starting upgrade {"installer_image": "factory.talos.dev/openstack-installer/old:v1.13.10", "disk": "/dev/vda"}',
      'upgrade completed {"exit_code": 0}',
    ];
    expect([(await upgrade("w-0")).failure, installations()]).toEqual([
      expect.stringContaining("rollback', and revert"),
      1,
    ]);
  });

  test("any other node installs again, and is offered a replacement instead of a rollback", async () => {
    expect([(await upgrade("w-0")).failure, installations()]).toEqual([
      expect.stringContaining("revert the change and replace the node"),
      2,
    ]);
  });
});
