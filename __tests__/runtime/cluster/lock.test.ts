import { Cluster } from "../../../runtime/cluster/cluster";
import { Lock } from "../../../runtime/cluster/lock";
import type { ClusterNode } from "../../../runtime/cluster/nodes";
import { clock } from "../../../runtime/wait";
import { FakeCluster, UNHEALTHY_SERVICE, HEALTHY_SERVICE } from "../../support/fake-cluster";
import { readChangedNodes, recordFailedNodes, putLease } from "../../support/rollout";

const LEASE = "talos-openstack-turn";
const NODES = "talos-openstack/nodes";

let mockApply: string;
jest.mock("../../../runtime/supervisor", () => ({
  ...jest.requireActual<object>("../../../runtime/supervisor"),
  getApplyName: () => mockApply,
}));

let fake: FakeCluster;
beforeEach(() => {
  fake = new FakeCluster();
  mockApply = "this-apply";
});
afterEach(() => {
  fake.operator.leave();
});

type NodeLookup = (name: string) => ClusterNode;
/** Does something as the steps of an apply do it, each of which has a lock of its own. */
const run = (work: (newLock: () => Lock, getNode: NodeLookup) => Promise<unknown>) =>
  fake.operator.run(async () => {
    const cluster = await Cluster.open(fake.input);
    const [first] = cluster.nodes as [ClusterNode];
    const getNode: NodeLookup = (name) => cluster.nodes.find((node) => node.name === name) ?? { ...first, name };
    await work(() => new Lock(cluster, 60), getNode);
  });

/** Takes, checks and releases the lock, as a successful node change does. */
const change = (name: string, besides = 0) =>
  run(async (newLock, getNode) => {
    const lock = newLock();
    await lock.acquire(getNode(name), { maxOthersDown: besides });
    await lock.check(getNode(name));
    await lock.release(getNode(name));
  });
const makeUnhealthy = (...names: readonly string[]) => {
  for (const name of names) fake.node(name).services["kubelet"] = UNHEALTHY_SERVICE;
};

test("the first node change creates the Lease, and later changes reuse it", async () => {
  expect([(await change("w-0")).failure, (await change("w-1")).failure]).toEqual([undefined, undefined]);
  expect([readChangedNodes(fake), fake.object("lease", LEASE)?.["spec"]]).toEqual([[], { leaseTransitions: 2 }]);
});

test("the Lease names the node that is being changed as its holder", async () => {
  await run((newLock, getNode) => newLock().acquire(getNode("w-0")));
  expect(fake.object("lease", LEASE)).toMatchObject({
    apiVersion: "coordination.k8s.io/v1",
    metadata: { name: LEASE, namespace: "kube-system" },
    spec: {
      holderIdentity: "w-0",
      renewTime: expect.stringMatching(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z$/) as string,
    },
  });
});

describe("a node that another step of the same apply changes", () => {
  test("a step waits for the lock as long as another step of the same apply renews the Lease", async () => {
    const { failure } = await run(async (newLock, getNode) => {
      const first = newLock();
      await first.acquire(getNode("w-1"));
      await Promise.all([
        clock.sleep(1000).then(() => first.release(getNode("w-1"))),
        newLock().acquire(getNode("w-0")),
      ]);
    });
    expect([failure, fake.operator.seconds >= 1000, readChangedNodes(fake)]).toEqual([
      undefined,
      true,
      [["w-0", false]],
    ]);
  });

  test("once a node has failed, other steps of the same apply fail to take the lock at once", async () => {
    const { failure } = await run(async (newLock, getNode) => {
      const lock = newLock();
      await lock.acquire(getNode("w-1"));
      await lock.fail(getNode("w-1"));
      await newLock().acquire(getNode("w-0"));
    });
    expect(failure).toMatch(/^w-0 is not touched: w-1 has failed in this apply, see its message/);
    expect(fake.operator.seconds).toBe(0);
  });

  test("an apply can take its own lock again after the response to the first attempt was lost", async () => {
    await run((newLock, getNode) => newLock().acquire(getNode("w-0")));
    expect((await change("w-0")).failure).toBeUndefined();
  });
});

describe("a node that another apply left locked", () => {
  beforeEach(() => {
    recordFailedNodes(fake, "w-0");
  });

  test("an apply takes over the stale lock of an unhealthy node in order to repair it", async () => {
    makeUnhealthy("w-0");
    expect((await change("w-0")).failure).toBeUndefined();
    expect(readChangedNodes(fake)).toEqual([]);
  });

  test("the stale lock of a healthy node is released, and the node is uncordoned", async () => {
    fake.node("w-0").unschedulable = true;
    fake.node("w-0").annotations["talos-openstack/cordoned"] = "yes";
    expect((await change("w-1")).failure).toBeUndefined();
    expect([fake.node("w-0").unschedulable, readChangedNodes(fake)]).toEqual([false, []]);
  });

  test("the stale lock of a node that no longer exists is released", async () => {
    recordFailedNodes(fake, "w-9");
    expect((await change("w-1")).failure).toBeUndefined();
    expect(readChangedNodes(fake)).toEqual([]);
  });

  test("the stale lock of an unhealthy node blocks other nodes, and the error says what to do", async () => {
    makeUnhealthy("w-0");
    expect((await change("w-1")).failure).toMatch(
      /^w-1 is not touched: another apply has left w-0, which has not been healthy since: kubelet on 10\.0\.0\.20 is Running, health Fail.* Repair that node, then apply again; to ignore it: kubectl -n kube-system delete lease talos-openstack-turn$/,
    );
    expect(readChangedNodes(fake)).toEqual([["w-0", true]]);
  });

  test("other nodes wait for the lock as long as a step of the same apply repairs an unhealthy node", async () => {
    makeUnhealthy("w-0");
    const { failure } = await run(async (newLock, getNode) => {
      const repair = async () => {
        const lock = newLock();
        await lock.acquire(getNode("w-0"));
        await clock.sleep(200);
        fake.node("w-0").services["kubelet"] = HEALTHY_SERVICE;
        await lock.release(getNode("w-0"));
      };
      await Promise.all([repair(), newLock().acquire(getNode("w-1"))]);
    });
    expect([failure, readChangedNodes(fake)]).toEqual([undefined, [["w-1", false]]]);
  });

  test("unhealthy locked nodes block other nodes only once the limit of unavailable nodes is reached", async () => {
    makeUnhealthy("w-0");
    expect((await change("w-1", 1)).failure).toBeUndefined();
    recordFailedNodes(fake, "w-0", "w-2");
    makeUnhealthy("w-2");
    expect((await change("w-1", 1)).failure).toMatch(/^w-1 is not touched/);
  });
});

describe("a healthy node that another apply is draining", () => {
  /** Makes the other apply renew the Lease for the given number of seconds. */
  const renewFor = (seconds: number) => {
    Object.assign(fake.node("w-0"), { unschedulable: true, annotations: { "talos-openstack/cordoned": "yes" } });
    fake.operator.before = () => {
      if (clock.now() > seconds) return;
      const entry = { node: "w-0", apply: "another-apply", hasFailed: false, renewals: Math.floor(clock.now() / 10) };
      putLease(fake, { [NODES]: JSON.stringify([entry]) });
    };
  };

  test.each(["w-0", "w-1", "cp-0"])(
    "another apply's lock blocks %s until 40 seconds after its last renewal",
    async (name) => {
      renewFor(600);
      expect((await change(name)).failure).toBeUndefined();
      expect(fake.operator.seconds).toBeGreaterThanOrEqual(640);
      expect(fake.operator.seconds).toBeLessThan(660);
    },
  );

  test("another apply's lock does not expire while the API is down and the Lease cannot be renewed", async () => {
    renewFor(0);
    const renew = fake.operator.before;
    fake.operator.before = (call) => {
      fake.isApiDown = clock.now() > 5 && clock.now() < 50;
      return renew(call);
    };
    expect((await change("w-1")).failure).toBeUndefined();
    expect(fake.operator.seconds).toBeGreaterThanOrEqual(90);
  });

  test("waiting for a lock that another apply keeps renewing times out after a day", async () => {
    renewFor(Infinity);
    expect((await change("w-1")).failure).toMatch(/^w-1 is not touched, .* a day: another apply is changing w-0/);
    expect(fake.node("w-0").unschedulable).toBe(true);
  });
});

test("a control plane is locked even in a cluster with only two control planes", async () => {
  fake.nodes.splice(2, 1);
  await run((newLock, getNode) => newLock().acquire(getNode("cp-1")));
  expect(readChangedNodes(fake)).toEqual([["cp-1", false]]);
});

test("an interrupted rotation blocks applies until another rotation finishes it", async () => {
  const rotate = (then: (lock: Lock) => Promise<unknown>) =>
    run(async (newLock) => {
      const lock = newLock();
      expect(await lock.acquireIfIdle({ name: "all nodes" }, "rotation")).toMatchObject({ ok: true });
      await then(lock);
    });
  mockApply = "killed";
  await rotate(() => Promise.resolve());
  mockApply = "this-apply";
  expect((await change("w-0")).failure).toMatch(/^w-0 is not touched: a rotation .* Finish it with npm run rotate/);
  expect((await rotate((lock) => lock.endRotation())).failure).toBeUndefined();
  expect((await change("w-0")).failure).toBeUndefined();
});

describe("a control plane", () => {
  test("an unhealthy locked worker blocks other workers, but not a control plane", async () => {
    recordFailedNodes(fake, "w-0");
    makeUnhealthy("w-0");
    expect((await change("cp-0")).failure).toBeUndefined();
    expect(readChangedNodes(fake)).toEqual([["w-0", true]]);
    expect((await change("w-1")).failure).toMatch(/^w-1 is not touched: another apply has left w-0/);
  });

  test("the Lease records a failed control plane in addition to an already failed worker", async () => {
    recordFailedNodes(fake, "w-0");
    makeUnhealthy("w-0");
    await run(async (newLock, getNode) => {
      const lock = newLock();
      await lock.acquire(getNode("cp-0"));
      await lock.fail(getNode("cp-0"));
    });
    expect(readChangedNodes(fake)).toEqual([
      ["w-0", true],
      ["cp-0", true],
    ]);
  });

  test("an unhealthy locked control plane blocks other control planes", async () => {
    recordFailedNodes(fake, "cp-1");
    fake.node("cp-1").services["etcd"] = UNHEALTHY_SERVICE;
    expect((await change("cp-0")).failure).toMatch(/^cp-0 is not touched: another apply has left cp-1/);
  });
});

describe("a legacy Lease (versions up to 60e8eaa)", () => {
  const putLegacyLease = (holder: string, lender = "") => {
    const [apply, state] = ["talos-openstack/apply", "talos-openstack/state"];
    putLease(fake, { [apply]: "another-apply", [state]: "failed", "talos-openstack/lender": lender }, holder);
  };

  test("the unhealthy holder of a legacy Lease blocks other workers, and can itself be repaired", async () => {
    putLegacyLease("w-0");
    makeUnhealthy("w-0");
    expect((await change("w-1")).failure).toMatch(/^w-1 is not touched: another apply has left w-0/);
    expect((await change("w-0")).failure).toBeUndefined();
    expect(readChangedNodes(fake)).toEqual([]);
  });

  test("an unhealthy worker that lent a legacy Lease to a control plane still blocks other workers", async () => {
    putLegacyLease("cp-0", "w-0");
    makeUnhealthy("w-0");
    expect((await change("cp-1")).failure).toBeUndefined();
    expect(readChangedNodes(fake)).toEqual([["w-0", true]]);
    expect((await change("w-1")).failure).toMatch(/another apply has left w-0/);
  });

  test("a legacy Lease without a holder blocks no node", async () => {
    putLegacyLease("");
    expect((await change("w-1")).failure).toBeUndefined();
  });
});

describe("the lock check right before a node is changed", () => {
  test("the lock check fails if another apply has taken the lock over, and leaves that lock alone", async () => {
    const { failure } = await run(async (newLock, getNode) => {
      const lock = newLock();
      await lock.acquire(getNode("w-0"));
      putLease(fake, { [NODES]: JSON.stringify([{ node: "w-0", apply: "another-apply", hasFailed: false }]) });
      await lock.check(getNode("w-0")).finally(() => lock.fail(getNode("w-0")));
    });
    expect(failure).toMatch(/^w-0 is not touched: another apply took the lock over/);
    expect(readChangedNodes(fake)).toEqual([["w-0", false]]);
  });

  test("the lock check fails if the Lease cannot be read", async () => {
    const { failure } = await run(async (newLock, getNode) => {
      const lock = newLock();
      await lock.acquire(getNode("w-0"));
      fake.isApiDown = true;
      await lock.check(getNode("w-0"));
    });
    expect(failure).toMatch(/^w-0 is not touched, the lock cannot be checked: connection refused/);
  });

  test("the lock check fails if the apply's OpenTofu process has exited", async () => {
    const send = () => process.emit("message", false, undefined);
    const { failure } = await run(async (newLock, getNode) => {
      const lock = newLock();
      await lock.acquire(getNode("w-0"));
      const before = { connected: process.connected, send: Reflect.get(process, "send") as unknown };
      Object.assign(process, { connected: true, send });
      await lock.check(getNode("w-0")).finally(() => Object.assign(process, before));
    });
    expect(failure).toMatch(/^w-0 is not touched: the OpenTofu process of this apply has ended; apply again/);
  });
});
