import { FakeCluster, type FakeNode, UNHEALTHY_SERVICE, HEALTHY_SERVICE } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import {
  readChangedNodes,
  makeUnhealthyFor,
  recordFailedNodes,
  MARK,
  trackTouchedNodes,
  type RolloutChanges,
  runRollout,
  listUnavailableNodes,
} from "../../support/rollout";

const APPLIED = "talos-openstack/applied";
const CHANGED = "version: v1alpha1\nmachine:\n  type: worker\n  sysctls:\n    vm.max_map_count: 262144\n";

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
  cluster.rendered = CHANGED;
});
afterEach(() => {
  cluster.operator.leave();
});

const apply = (changes?: RolloutChanges) => runRollout(cluster, changes);
const listMarkedNodes = () =>
  cluster.nodes.flatMap(({ name, annotations }) => (annotations[APPLIED] === MARK ? [name] : []));

/** Adds workers up to the given count. */
function addWorkers(count: number): void {
  for (let n = 3; n < count; n++) {
    const { services, annotations, labels, ...others } = cluster.node("w-0");
    const own = { services: { ...services }, annotations: { ...annotations }, labels: { ...labels } };
    cluster.nodes.push({ ...others, ...own, name: `w-${n}`, address: `10.0.0.2${n}` });
  }
}

test("a rollout changes control planes before workers, each node after the previous one is healthy", async () => {
  const before: (readonly string[])[] = [];
  const touched = trackTouchedNodes(cluster, (node) => {
    before.push(listUnavailableNodes(cluster));
    makeUnhealthyFor(cluster, node, 25);
  });
  expect((await apply()).failure).toBeUndefined();
  expect(touched).toEqual(["cp-0", "cp-1", "cp-2", "w-0", "w-1", "w-2"]);
  expect(before.flat()).toEqual([]);
  expect([listMarkedNodes(), readChangedNodes(cluster)]).toEqual([[...touched], []]);
});

describe("which nodes are compared", () => {
  test("a rollout skips nodes whose annotation shows that they are up to date", async () => {
    for (const { name, annotations } of cluster.nodes) if (name !== "w-1") annotations[APPLIED] = MARK;
    cluster.node("w-0").isDown = true;
    const touched = trackTouchedNodes(cluster);
    expect((await apply()).failure).toBeUndefined();
    expect(touched).toEqual(["w-1"]);
    expect(listMarkedNodes()).toHaveLength(6);
  });

  test("a rollout compares all nodes if every annotation matches, as after a manual -replace", async () => {
    for (const { annotations } of cluster.nodes) annotations[APPLIED] = MARK;
    cluster.node("w-2").config = CHANGED;
    const touched = trackTouchedNodes(cluster);
    expect((await apply()).failure).toBeUndefined();
    expect(touched).toEqual(["cp-0", "cp-1", "cp-2", "w-0", "w-1"]);
  });

  test("a rollout changes a node that an earlier apply left unhealthy, even if its annotation matches", async () => {
    for (const { annotations } of cluster.nodes) annotations[APPLIED] = MARK;
    recordFailedNodes(cluster, "w-1");
    const touched = trackTouchedNodes(cluster);
    expect((await apply()).failure).toBeUndefined();
    expect([touched, readChangedNodes(cluster)]).toEqual([["w-1"], []]);
  });
});

test("a node that is already up to date is annotated and otherwise left alone", async () => {
  cluster.node("w-0").config = CHANGED;
  const touched = trackTouchedNodes(cluster);
  expect((await apply({ only: ["w-0"] })).output).toContain("w-0 has this machine config already");
  expect([touched, listMarkedNodes(), cluster.changes]).toEqual([[], ["w-0"], []]);
});

test("a node that cannot be annotated does not fail the apply, and is compared again next time", async () => {
  cluster.answers.push([`annotate node w-0 --overwrite ${APPLIED}=${MARK}`, refusal("connection refused")]);
  const { failure, output } = await apply({ only: ["w-0"] });
  expect([failure, output]).toEqual([
    undefined,
    expect.stringContaining("w-0 cannot be annotated, so the next apply compares it again"),
  ]);
});

describe("no node is touched if one of them cannot get its settings", () => {
  const rejectConfigOn = (...addresses: readonly string[]) => {
    for (const address of addresses) {
      cluster.answers.push([`--nodes ${address} apply-config`, refusal("error: unknown keys found")]);
    }
  };

  test("if the last node rejects its config, no node is changed and its reason is the error", async () => {
    rejectConfigOn("10.0.0.22");
    const touched = trackTouchedNodes(cluster);
    expect((await apply()).failure).toBe("w-2 refuses its machine config: error: unknown keys found");
    expect([touched, cluster.changes, cluster.objects]).toEqual([[], [], []]);
  });

  test("if several nodes reject their config, no node is changed and each reason is logged", async () => {
    rejectConfigOn("10.0.0.20", "10.0.0.22");
    const { output, failure } = await apply();
    expect(output.match(/error: w-\d refuses .*/g)).toHaveLength(2);
    expect(failure).toMatch(/^2 nodes have failed, see above/);
    expect(cluster.changes).toEqual([]);
  });

  test("if one node is unreachable, no node is changed", async () => {
    cluster.node("w-2").isDown = true;
    expect((await apply()).failure).toMatch(/^the Talos API of w-2 does not answer after 60s: .*no node is touched$/);
    expect(cluster.changes).toEqual([]);
  });
});

describe("workers of a pool", () => {
  /** The largest number of nodes that were unhealthy or drained at once. */
  const most = async (changes: RolloutChanges) => {
    const counts: number[] = [];
    const touched = trackTouchedNodes(cluster, (node) => {
      if (node.machineType === "worker") counts.push(new Set([...listUnavailableNodes(cluster), node.name]).size);
      makeUnhealthyFor(cluster, node, 25);
    });
    const { failure } = await apply(changes);
    return { failure, touched, most: Math.max(...counts) };
  };

  test.each([1, 2, 3])("workers of a pool are changed in parallel, up to maxUnavailable: %i", async (atOnce) => {
    addWorkers(5);
    expect(await most({ maxUnavailable: { w: atOnce } })).toMatchObject({ failure: undefined, most: atOnce });
    expect(cluster.nodes.map(({ config }) => config)).toEqual(cluster.nodes.map(() => CHANGED));
  });

  const applyWithFailures = async (...names: readonly string[]) => {
    addWorkers(6);
    const touched = trackTouchedNodes(cluster, (node: FakeNode) => {
      makeUnhealthyFor(cluster, node, names.includes(node.name) ? Infinity : 35);
    });
    const { failure } = await apply({ maxUnavailable: { w: 2 } });
    return { failure, touched: touched.filter((name) => name.startsWith("w")) };
  };

  test("with maxUnavailable 2, a rollout continues after one worker has failed", async () => {
    const { failure, touched } = await applyWithFailures("w-1");
    expect(failure).toMatch(/^w-1 is not healthy after 60s/);
    expect([...touched].sort()).toEqual(["w-0", "w-1", "w-2", "w-3", "w-4", "w-5"]);
    expect([listMarkedNodes().includes("w-1"), readChangedNodes(cluster)]).toEqual([false, [["w-1", true]]]);
  });

  test("with maxUnavailable 2, a rollout stops after two workers have failed", async () => {
    const { failure, touched } = await applyWithFailures("w-1", "w-2");
    expect(failure).toMatch(/^2 nodes have failed, see above/);
    expect(touched).not.toContain("w-5");
    expect(readChangedNodes(cluster)).toEqual([
      ["w-1", true],
      ["w-2", true],
    ]);
  });
});

describe("a node that an earlier apply has left unhealthy", () => {
  beforeEach(() => {
    recordFailedNodes(cluster, "w-2");
    cluster.node("w-2").services["kubelet"] = UNHEALTHY_SERVICE;
  });

  test("a worker that an earlier apply left unhealthy is repaired before any other worker is changed", async () => {
    const touched = trackTouchedNodes(cluster, ({ services }) => {
      services["kubelet"] = HEALTHY_SERVICE;
    });
    expect((await apply()).failure).toBeUndefined();
    expect(touched).toEqual(["cp-0", "cp-1", "cp-2", "w-2", "w-0", "w-1"]);
  });

  test("a worker that stays unhealthy blocks the other workers and fails every apply", async () => {
    const touched = trackTouchedNodes(cluster);
    const failures = [await apply(), await apply(), await apply()].map(({ failure }) => failure);
    expect(failures).toEqual(failures.map(() => expect.stringMatching(/^w-2 is not healthy after 60s/) as string));
    expect(touched.filter((name) => name.startsWith("w"))).toEqual(["w-2"]);
    expect(readChangedNodes(cluster)).toEqual([["w-2", true]]);
  });
});

test.each([
  ["the only control plane", "cp-0", {}],
  ["a worker whose change an earlier apply has begun", "w-0", { "talos-openstack/applied": "changing" }],
])("%s keeps its config if the file differs only in the defaults of new nodes", async (_, name, annotations) => {
  cluster.nodes.splice(1, 2);
  cluster.rendered = `${CHANGED}---\napiVersion: v1alpha1\nkind: BlackholeRouteConfig\nname: 169.254.169.254/32\nmetric: 1\n`;
  Object.assign(cluster.node(name), { config: CHANGED, staged: "of an apply that was killed", annotations });
  expect((await apply({ only: [name] })).failure).toBeUndefined();
  expect(cluster.node(name)).toMatchObject({ config: CHANGED, staged: undefined });
});

test("the only control plane gets its config again to clear a staged one, since no lock records it", async () => {
  cluster.nodes.splice(1, 2);
  cluster.node("cp-0").config = CHANGED;
  cluster.node("cp-0").staged = "of an apply that was killed";
  expect((await apply({ only: ["cp-0"] })).failure).toBeUndefined();
  expect([cluster.node("cp-0").staged, cluster.object("lease", "talos-openstack-turn")]).toEqual([
    undefined,
    undefined,
  ]);
});
