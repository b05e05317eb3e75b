import { toRanges } from "../../constructs/talos/lifecycle/leave";
import { runningTofu } from "../../runtime/supervisor";
import { markDestroying } from "../../steps/destroy-marker";
import { leave } from "../../steps/leave";
import { createFakeNode, FakeCluster, type FakeNode, UNHEALTHY_SERVICE } from "../support/fake-cluster";
import { refusal } from "../support/operator";
import { recordFailedNodes } from "../support/rollout";

const CLUSTER_MARKER = "terraform_data.whole";

const WORKER = "node-role.kubernetes.io/worker";
const ZONE = "topology.kubernetes.io/zone";

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
  cluster.operator.install("tofu", () => `terraform_data.facts\n${CLUSTER_MARKER}\n`);
  for (const { machineType, labels } of cluster.nodes) if (machineType === "worker") labels[WORKER] = "";
});
afterEach(() => {
  cluster.operator.leave();
});

type Changes = Partial<Parameters<typeof leave>[0]>;

function buildInput(name: string, changes: Changes): Parameters<typeof leave>[0] {
  const { address, machineType } = cluster.node(name);
  const timeouts = { timeoutSeconds: 60, drainSeconds: 60, kubernetesApiSeconds: 60 };
  return {
    ...cluster.input,
    nodes: listNodesWithout(),
    node: name,
    address,
    machineType,
    isReplaced: false,
    maxOthersDown: 0,
    clusterMarker: CLUSTER_MARKER,
    ...timeouts,
    ...changes,
  };
}

/** Removes a node from the cluster, permanently by default. */
const run = (name = "w-0", changes: Changes = {}) => cluster.operator.run(() => leave(buildInput(name, changes)));

/** The nodes of a file that lacks these. */
const listNodesWithout = (...names: readonly string[]) =>
  toRanges(cluster.input.nodes.filter(({ name }) => !names.includes(name)));

/** A node that has just registered with a new server. */
function markAsReplaced(name: string, changes: Partial<FakeNode> = {}): FakeNode {
  return Object.assign(cluster.node(name), { labels: {}, ...changes });
}

/** Nodes that are being changed, as other applies see it; undefined if none ever was. */
const getLockedNodes = () =>
  cluster.object("lease", "talos-openstack-turn")?.metadata.annotations?.["talos-openstack/nodes"];

test("a leaving worker is drained, shut down and deleted from Kubernetes", async () => {
  expect((await run()).failure).toBeUndefined();
  expect(cluster.changes).toEqual([
    "cordon w-0",
    "drain w-0 --ignore-daemonsets --delete-emptydir-data --timeout=20s",
    "shutdown --force --wait=false",
    "delete node w-0 --ignore-not-found",
  ]);
  expect(getLockedNodes()).toBe("[]");
});

test("a control plane leaves etcd before it is shut down", async () => {
  expect((await run("cp-1")).failure).toBeUndefined();
  expect(cluster.changes.slice(2)).toEqual([
    "etcd leave",
    "shutdown --force --wait=false",
    "delete node cp-1 --ignore-not-found",
  ]);
  expect(cluster.members).toEqual([["10.0.0.10"], ["10.0.0.12"]]);
});

test("a control plane that cannot leave etcd keeps its server", async () => {
  cluster.answers.push(["etcd leave", refusal("etcdserver: re-configuration failed")]);
  expect((await run("cp-1")).failure).toBe(
    "cp-1 is still a member of etcd, so its server is kept: etcdserver: re-configuration failed. etcd needs a majority of its members for this: start the servers of control planes that are shut off (openstack server start NAME), then apply again. If most of them are lost: npm run restore -- SNAPSHOT",
  );
  expect(cluster.node("cp-1").isDown).toBe(false);
});

test("scaling from three control planes to one keeps etcd's quorum", async () => {
  const nodes = listNodesWithout("cp-1", "cp-2");
  expect([(await run("cp-2", { nodes })).failure, (await run("cp-1", { nodes })).failure]).toEqual([
    undefined,
    undefined,
  ]);
  expect([cluster.members, cluster.hasQuorum]).toEqual([[["10.0.0.10"]], true]);
});

test("the etcd member to remove is matched by the node's exact address, not by a prefix", async () => {
  cluster.nodes.push({ ...createFakeNode("cp-3", "controlplane", "10.0.0.1"), isDown: true });
  cluster.operator.export({ FORCE_NODES: "cp-3" });
  expect((await run("cp-3")).failure).toBeUndefined();
  expect(cluster.members).toEqual([["10.0.0.10"], ["10.0.0.11"], ["10.0.0.12"]]);
});

test("a control plane is not removed if another etcd member fails during its drain", async () => {
  cluster.operator.before = (call) => {
    if (call.includes(" drain ")) cluster.node("cp-2").services.etcd = UNHEALTHY_SERVICE;
  };
  expect((await run("cp-1")).failure).toMatch(/^cp-1 keeps its server, .*etcd on 10\.0\.0\.12/);
  expect([cluster.members.length, cluster.node("cp-1").unschedulable, getLockedNodes()]).toEqual([3, false, "[]"]);
});

test("after an older release has shut down the second of two members, the error says how to start it", async () => {
  cluster.members = cluster.members.slice(0, 2);
  Object.assign(cluster.node("cp-1"), { isDown: true });
  cluster.nodes.splice(2, 1);
  const { failure } = await run("cp-1", { nodes: listNodesWithout("cp-1") });
  expect([failure, cluster.changes]).toEqual([expect.stringContaining("openstack server start cp-1"), []]);
});

test("a Node that is not in the cluster file neither blocks a replacement nor gets labelled", async () => {
  cluster.nodes.push({ ...createFakeNode("virtual", "worker", "10.0.0.90"), isForeign: true });
  expect((await run("w-0", { isReplaced: true, nodes: listNodesWithout("virtual") })).failure).toBeUndefined();
  expect(cluster.node("virtual").labels).toEqual({});
});

test.each([true, false])(
  "two workers whose kubelets are dead leave without FORCE_NODES; replaced: %s",
  async (returns) => {
    cluster.workloads.deploy(2, [cluster.node("w-0"), cluster.node("w-1")]);
    for (const name of ["w-0", "w-1"])
      Object.assign(cluster.node(name), { ready: ["Unknown"], services: { kubelet: UNHEALTHY_SERVICE } });
    expect([
      (await run("w-0", { isReplaced: returns })).failure,
      (await run("w-1", { isReplaced: returns })).failure,
    ]).toEqual([undefined, undefined]);
    expect([cluster.node("w-0").isDown, cluster.node("w-1").ready]).toEqual([true, undefined]);
  },
);

describe("a PersistentVolume", () => {
  const add = (source: object, node = "w-0", phase = "Bound") => {
    const here = { key: "kubernetes.io/hostname", operator: "In", values: [node] };
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions: [here] }] } };
    const spec = { ...source, claimRef: { namespace: "shop", name: "data-db-0" }, nodeAffinity };
    cluster.objects.push({ kind: "PersistentVolume", metadata: { name: "pvc-1" }, spec, status: { phase } });
  };
  const ON_ROOT = { hostPath: { path: "/var/local-path-provisioner/pvc-1" } };

  test.each([
    ["on the root disk", ON_ROOT, "Bound"],
    ["in a directory whose name begins like a data volume", { local: { path: "/var/mnt/data2/pvc-1" } }, "Bound"],
    ["of a driver that uses a directory", { csi: { driver: "hostpath.csi.k8s.io" } }, "Bound"],
    ["that is released and retained", { ...ON_ROOT, persistentVolumeReclaimPolicy: "Retain" }, "Released"],
  ])("a PersistentVolume %s blocks node replacement without FORCE_NODES", async (_, source, phase) => {
    add(source, "w-0", phase);
    const replace = () => run("w-0", { isReplaced: true, volumes: ["data"] });
    expect([(await replace()).failure, cluster.changes]).toEqual([
      expect.stringMatching(/pvc-1 \(shop\/data-db-0\)\. .*FORCE_NODES=w-0 tofu apply$/),
      [],
    ]);
    cluster.operator.export({ FORCE_NODES: "w-0" });
    expect((await replace()).failure).toBeUndefined();
  });

  test.each([
    ["on a data volume of a node that is replaced", "w-0", { isReplaced: true, volumes: ["data"] }],
    ["on a data volume of a node that is removed", "w-0", {}],
    ["of a node whose name begins like this one's", "w-01", { isReplaced: true, volumes: [] }],
  ])("a PersistentVolume %s does not block deleting the server", async (_, node, changes) => {
    add({ local: { path: "/var/mnt/data/pvc-1" } }, node);
    expect((await run("w-0", changes)).failure).toBeUndefined();
  });

  test("a PersistentVolume in the directory of an unmounted data volume blocks node replacement", async () => {
    add({ local: { path: "/var/mnt/data/pvc-1" } });
    cluster.node("w-0").unmounted["data"] = "no disks matched selector for volume";
    expect((await run("w-0", { isReplaced: true, volumes: ["data"] })).failure).toContain("pvc-1 (shop/data-db-0)");
  });

  test("a node is not removed if PersistentVolumes cannot be listed", async () => {
    cluster.answers.push(["get persistentvolumes", refusal("EOF")]);
    expect([(await run()).failure, cluster.changes]).toEqual([expect.stringContaining("cannot be checked: EOF"), []]);
  });
});

test("a control plane is not removed while another one is unhealthy", async () => {
  cluster.node("cp-2").services.etcd = UNHEALTHY_SERVICE;
  const { failure } = await run("cp-1");
  expect([failure, cluster.changes, getLockedNodes()]).toEqual([
    "cp-1 keeps its server, since the cluster is not healthy without it: etcd on 10.0.0.12 is Running, health Fail: Started task. Repair that, then apply again",
    [],
    undefined,
  ]);
});

test("the only control plane is not removed without FORCE_NODES", async () => {
  cluster.members = [["10.0.0.11"]];
  expect((await run("cp-1")).failure).toMatch(
    /^cp-1 is the only control plane.*: RESTORE_FROM=nothing FORCE_NODES=cp-1 tofu apply$/,
  );
  cluster.operator.export({ FORCE_NODES: "cp-1" });
  expect((await run("cp-1", { nodes: listNodesWithout("cp-0", "cp-2") })).failure).toBeUndefined();
  expect(cluster.changes).toEqual([]);
});

test("FORCE_NODES alone does not delete the last etcd member if the file has three control planes", async () => {
  cluster.isApiDown = true;
  cluster.operator.export({ FORCE_NODES: "cp-0 cp-1 cp-2" });
  const failures = [];
  for (const name of ["cp-0", "cp-1", "cp-2"]) failures.push((await run(name, { isReplaced: true })).failure);
  expect(failures).toEqual([undefined, undefined, expect.stringMatching(/^cp-2 is the only control plane/)]);
});

test("a leaving node whose drain fails is kept and uncordoned, and its lock is released", async () => {
  cluster.answers.push([" drain ", refusal("error: connection refused")]);
  expect((await run()).failure).toMatch(/^w-0 is not touched, its pods have not moved after 60s: /);
  expect(cluster.node("w-0")).toMatchObject({ isDown: false, unschedulable: false, ready: ["True"] });
  expect(getLockedNodes()).toBe("[]");
});

describe("an unreachable node", () => {
  beforeEach(() => {
    for (const name of ["w-0", "cp-1"]) cluster.node(name).isDown = true;
  });

  test("an unreachable node is not removed without FORCE_NODES", async () => {
    const { failure } = await run();
    expect([failure, cluster.changes]).toEqual([
      "w-0 does not answer, so its pods cannot be moved: repair it, then apply again. To remove it without draining: FORCE_NODES=w-0 tofu apply",
      [],
    ]);
  });

  test("FORCE_NODES removes unreachable nodes, including a control plane's etcd member", async () => {
    cluster.operator.export({ FORCE_NODES: "cp-1 w-0" });
    expect((await run()).failure).toBeUndefined();
    expect((await run("cp-1")).failure).toBeUndefined();
    expect(cluster.changes).toEqual([
      "delete node w-0 --ignore-not-found",
      "etcd remove-member id-10.0.0.11",
      "delete node cp-1 --ignore-not-found",
    ]);
  });

  test("an unreachable node is removed if an earlier apply has shut it down", async () => {
    cluster.node("w-0").annotations["talos-openstack/leaving"] = "yes";
    recordFailedNodes(cluster, "w-0");
    expect([(await run()).failure, getLockedNodes()]).toEqual([undefined, "[]"]);
    expect(cluster.changes).toEqual(["delete node w-0 --ignore-not-found"]);
  });

  test("an unreachable node is not replaced if its status cannot be read from Kubernetes", async () => {
    let reads = 0;
    cluster.answers.push(["get nodes", () => (reads++ === 0 ? undefined : refusal("EOF"))]);
    expect([(await run("cp-1", { isReplaced: true })).failure, cluster.changes]).toEqual([
      expect.stringContaining("EOF"),
      [],
    ]);
  });

  test("FORCE_NODES removes an unreachable control plane from etcd even if the Kubernetes API is down", async () => {
    cluster.operator.export({ FORCE_NODES: "cp-1" });
    cluster.isApiDown = true;
    expect((await run("cp-1")).failure).toBeUndefined();
    expect([cluster.members.length, cluster.operator.seconds >= 60]).toEqual([2, true]);
  });

  test("an unreachable node is replaced only once Kubernetes also reports its status as Unknown", async () => {
    expect((await run("w-0", { isReplaced: true })).failure).toMatch(/^w-0 does not answer/);
    cluster.node("w-0").ready = ["Unknown"];
    expect((await run("w-0", { isReplaced: true })).failure).toBeUndefined();
  });
});

test("removing a node that has already left the cluster changes nothing", async () => {
  Object.assign(cluster.node("w-0"), { ready: undefined, isDown: true });
  const waits = [0, 10, 20, 30, 40, 50].map(
    (seconds) =>
      `waiting for the Talos API of w-0: ${seconds}s of at most 60s (rpc error: code = Unavailable desc = "no route to host")\n`,
  );
  expect(await run()).toEqual({ output: `${waits.join("")}w-0 is not in the cluster\n`, failure: undefined });
  expect(cluster.changes).toEqual([]);
});

test("a running worker that has not registered yet is shut down before its server is deleted", async () => {
  cluster.node("w-0").ready = undefined;
  expect((await run()).failure).toBeUndefined();
  expect(cluster.node("w-0").isDown).toBe(true);
});

describe("a node that gets a new server", () => {
  test.each([
    ["w-0", "w-1"],
    ["w-0", "cp-2"],
    ["cp-1", "cp-2"],
  ])("replacing %s waits until %s is back, even if an unmanaged Node exists", async (name, before) => {
    const nodes = listNodesWithout();
    cluster.nodes.push(createFakeNode("by-hand", "worker", "10.0.0.90"));
    expect((await run(before, { isReplaced: true, nodes })).failure).toBeUndefined();
    expect((await run(name, { isReplaced: true, nodes })).failure).toContain(`missing or not Ready: ${before}`);
    expect(cluster.node(name).unschedulable).toBe(false);
  });

  test("of two workers that are replaced concurrently, only one shuts down", async () => {
    const ends = await cluster.operator.run(async () => {
      const leaves = ["w-0", "w-1"].map((name) => leave(buildInput(name, { isReplaced: true })));
      await Promise.allSettled(leaves);
    });
    expect([ends.failure, cluster.nodes.filter(({ isDown }) => isDown).length]).toEqual([undefined, 1]);
  });

  test("replaced nodes get their role and zone labels before the next node is drained", async () => {
    const returned = markAsReplaced("w-1");
    cluster.node("w-0").labels[ZONE] = "az2";
    expect((await run("w-0", { isReplaced: true })).failure).toBeUndefined();
    expect(returned.labels).toEqual({ [WORKER]: "", [ZONE]: "az1" });
    expect(cluster.changes[2]).toBe("cordon w-0");
  });

  test("a replaced node gets no zone label if no other node has one", async () => {
    const returned = markAsReplaced("w-1");
    expect((await run("w-0", { isReplaced: true })).failure).toBeUndefined();
    expect(returned.labels).toEqual({ [WORKER]: "" });
  });

  test("a replaced node gets no zone label if its machine config sets one", async () => {
    cluster.node("w-2").labels[ZONE] = "az2";
    const returned = markAsReplaced("w-1", { configuredLabels: [ZONE] });
    expect((await run("w-0", { isReplaced: true })).failure).toBeUndefined();
    expect(returned.labels).toEqual({ [WORKER]: "" });
  });

  // Talos sets the label of a control plane some time after it is Ready; until then, its etcd would be left out.
  test("a replacement waits for the etcd of a replaced control plane that has no role label yet", async () => {
    markAsReplaced("cp-2").services.etcd = UNHEALTHY_SERVICE;
    const { failure } = await run("cp-1", { isReplaced: true });
    expect(failure).toContain("etcd on 10.0.0.12 is Running, health Fail");
    expect(cluster.changes).toEqual([]);
  });

  test("a node is replaced only if no more other nodes are down than the cluster file allows", async () => {
    cluster.node("w-2").ready = ["False"];
    cluster.node("w-1").ready = undefined;
    expect((await run("w-0", { isReplaced: true, maxOthersDown: 1 })).failure).toContain(
      "missing or not Ready: w-1, w-2",
    );
    expect((await run("w-0", { isReplaced: true, maxOthersDown: 2 })).failure).toBeUndefined();
  });
});

test("a node is not removed while another node is unhealthy after a change", async () => {
  cluster.objects.push({
    kind: "Lease",
    metadata: { name: "talos-openstack-turn", annotations: { "talos-openstack/apply": "another" } },
    spec: { holderIdentity: "cp-0" },
  });
  cluster.node("cp-0").services.kubelet = UNHEALTHY_SERVICE;
  const { failure } = await run();
  expect(failure).toMatch(
    /^w-0 is not touched: another apply has left cp-0, which has not been healthy since: kubelet /,
  );
  expect(cluster.changes).toEqual([]);
});

describe("when the cluster is destroyed", () => {
  test("during a destroy, the leave step does nothing and queries no API", async () => {
    markDestroying({ cluster: "demo" });
    expect(await run()).toEqual({ output: "", failure: undefined });
    expect(cluster.operator.calls).toEqual([]);
  });

  test("in a resumed destroy, the leave step only reads the state", async () => {
    cluster.operator.install("tofu", () => "terraform_data.other\n");
    expect(await run()).toEqual({ output: "", failure: undefined });
    expect(cluster.operator.calls).toEqual(["tofu state list"]);
  });

  test("a resumed destroy is detected even if the OpenTofu binary has another name", async () => {
    cluster.operator.install("tofu", () => ({ status: "missing" }));
    jest.replaceProperty(runningTofu, "program", "/opt/opentofu");
    cluster.operator.install("/opt/opentofu", () => "terraform_data.other\n");
    await run();
    expect(cluster.changes).toEqual([]);
  });

  test("the destroy marker of another OpenTofu process does not stop a node from leaving", async () => {
    cluster.operator.write(".destroying-demo.another");
    await run();
    expect(cluster.changes).toContain("delete node w-0 --ignore-not-found");
  });
});

describe("a cluster whose Kubernetes API is down", () => {
  beforeEach(() => {
    cluster.isApiDown = true;
  });

  test("while the Kubernetes API is down, a node is removed only with FORCE_NODES", async () => {
    expect((await run()).failure).toMatch(
      /^w-0 keeps its server, the Kubernetes API does not answer: connection refused\. Repair the cluster, then apply again\. To remove/,
    );
    cluster.operator.export({ FORCE_NODES: "w-0" });
    expect((await run()).failure).toBeUndefined();
  });

  test("while the Kubernetes API is down, RESTORE_FROM allows removing a control plane, but not a worker", async () => {
    expect((await run("cp-0")).failure).toContain("If all control planes are lost: npm run restore -- SNAPSHOT.");
    cluster.operator.export({ RESTORE_FROM: "/safe/etcd.snapshot" });
    expect((await run("cp-0")).failure).toBeUndefined();
    expect((await run("w-0")).failure).toMatch(/^w-0 keeps its server/);
  });
});
