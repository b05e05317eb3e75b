import { Cluster } from "../../../runtime/cluster/cluster";
import { Lock } from "../../../runtime/cluster/lock";
import type { ClusterNode } from "../../../runtime/cluster/nodes";
import { clock } from "../../../runtime/wait";
import { FakeCluster, ILL, WELL } from "../../support/fake-cluster";
import { changedNodes, leaveChanged, putLease } from "../../support/rollout";

const LEASE = "talos-openstack-turn";
const NODES = "talos-openstack/nodes";

let mockApply: string;
jest.mock("../../../runtime/supervisor", () => ({
  ...jest.requireActual<object>("../../../runtime/supervisor"),
  applyName: () => mockApply,
}));

let fake: FakeCluster;
beforeEach(() => {
  fake = new FakeCluster();
  mockApply = "this-apply";
});
afterEach(() => {
  fake.operator.leave();
});

type NodeOf = (name: string) => ClusterNode;
/** Does something as the steps of an apply do it, each of which has a lock of its own. */
const run = (work: (newLock: () => Lock, of: NodeOf) => Promise<unknown>) =>
  fake.operator.run(async () => {
    const cluster = await Cluster.open(fake.input);
    const [first] = cluster.nodes as [ClusterNode];
    const of: NodeOf = (name) => cluster.nodes.find((node) => node.name === name) ?? { ...first, name };
    await work(() => new Lock(cluster, 60), of);
  });

/** A change of a node that goes well. */
const change = (name: string, besides = 0) =>
  run(async (newLock, of) => {
    const lock = newLock();
    await lock.take(of(name), { besides });
    await lock.check(of(name));
    await lock.release(of(name));
  });
const ill = (...names: readonly string[]) => {
  for (const name of names) fake.node(name).services["kubelet"] = ILL;
};

test("the first change makes the Lease, the next ones use it", async () => {
  expect([(await change("w-0")).failure, (await change("w-1")).failure]).toEqual([undefined, undefined]);
  expect([changedNodes(fake), fake.object("lease", LEASE)?.["spec"]]).toEqual([[], { leaseTransitions: 2 }]);
});

test("the Lease says which node is changed, for people and for the next apply", async () => {
  await run((newLock, of) => newLock().take(of("w-0")));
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
  test("is waited for as long as that step renews the Lease", async () => {
    const { failure } = await run(async (newLock, of) => {
      const first = newLock();
      await first.take(of("w-1"));
      await Promise.all([clock.sleep(1000).then(() => first.release(of("w-1"))), newLock().take(of("w-0"))]);
    });
    expect([failure, fake.operator.seconds >= 1000, changedNodes(fake)]).toEqual([undefined, true, [["w-0", false]]]);
  });

  test("ends the others at once when it has failed", async () => {
    const { failure } = await run(async (newLock, of) => {
      const lock = newLock();
      await lock.take(of("w-1"));
      await lock.fail(of("w-1"));
      await newLock().take(of("w-0"));
    });
    expect(failure).toMatch(/^w-0 is not touched: w-1 has failed in this apply, see its message/);
    expect(fake.operator.seconds).toBe(0);
  });

  test("is one's own when the answer to taking the lock was lost", async () => {
    await run((newLock, of) => newLock().take(of("w-0")));
    expect((await change("w-0")).failure).toBeUndefined();
  });
});

describe("a node that another apply has left", () => {
  beforeEach(() => {
    leaveChanged(fake, "w-0");
  });

  test("is taken over by an apply that changes the node, and repairs it first", async () => {
    ill("w-0");
    expect((await change("w-0")).failure).toBeUndefined();
    expect(changedNodes(fake)).toEqual([]);
  });

  test("is forgotten when it is healthy, and takes pods again", async () => {
    fake.node("w-0").unschedulable = true;
    fake.node("w-0").annotations["talos-openstack/cordoned"] = "yes";
    expect((await change("w-1")).failure).toBeUndefined();
    expect([fake.node("w-0").unschedulable, changedNodes(fake)]).toEqual([false, []]);
  });

  test("is forgotten when the cluster has no such node any more", async () => {
    leaveChanged(fake, "w-9");
    expect((await change("w-1")).failure).toBeUndefined();
    expect(changedNodes(fake)).toEqual([]);
  });

  test("blocks the others while it is unhealthy, and they say what to do", async () => {
    ill("w-0");
    expect((await change("w-1")).failure).toMatch(
      /^w-1 is not touched: another apply has left w-0, which has not been healthy since: kubelet on 10\.0\.0\.20 is Running, health Fail.* Repair that node, then apply again; to ignore it: kubectl -n kube-system delete lease talos-openstack-turn$/,
    );
    expect(changedNodes(fake)).toEqual([["w-0", true]]);
  });

  test("is waited for in full once a step of this apply changes it", async () => {
    ill("w-0");
    const { failure } = await run(async (newLock, of) => {
      const mend = async () => {
        const lock = newLock();
        await lock.take(of("w-0"));
        await clock.sleep(200);
        fake.node("w-0").services["kubelet"] = WELL;
        await lock.release(of("w-0"));
      };
      await Promise.all([mend(), newLock().take(of("w-1"))]);
    });
    expect([failure, changedNodes(fake)]).toEqual([undefined, [["w-1", false]]]);
  });

  test("leaves room for others where more may be missing", async () => {
    ill("w-0");
    expect((await change("w-1", 1)).failure).toBeUndefined();
    leaveChanged(fake, "w-0", "w-2");
    ill("w-2");
    expect((await change("w-1", 1)).failure).toMatch(/^w-1 is not touched/);
  });
});

describe("a healthy node that another apply is draining", () => {
  /** Has the other apply renew the Lease for so many seconds. */
  const renewFor = (seconds: number) => {
    Object.assign(fake.node("w-0"), { unschedulable: true, annotations: { "talos-openstack/cordoned": "yes" } });
    fake.operator.before = () => {
      if (clock.now() > seconds) return;
      const entry = { node: "w-0", apply: "another-apply", hasFailed: false, renewals: Math.floor(clock.now() / 10) };
      putLease(fake, { [NODES]: JSON.stringify([entry]) });
    };
  };

  test.each(["w-0", "w-1", "cp-0"])("blocks %s until 40 seconds after the last renewal", async (name) => {
    renewFor(600);
    expect((await change(name)).failure).toBeUndefined();
    expect(fake.operator.seconds).toBeGreaterThanOrEqual(640);
    expect(fake.operator.seconds).toBeLessThan(660);
  });

  test("is not taken for abandoned while the API is down, when nobody can renew the Lease", async () => {
    renewFor(0);
    const renew = fake.operator.before;
    fake.operator.before = (call) => {
      fake.isApiDown = clock.now() > 5 && clock.now() < 50;
      return renew(call);
    };
    expect((await change("w-1")).failure).toBeUndefined();
    expect(fake.operator.seconds).toBeGreaterThanOrEqual(90);
  });

  test("blocks others for a day at most", async () => {
    renewFor(Infinity);
    expect((await change("w-1")).failure).toMatch(/^w-1 is not touched, .* a day: another apply is changing w-0/);
    expect(fake.node("w-0").unschedulable).toBe(true);
  });
});

test("a control plane is locked also when there are only two", async () => {
  fake.nodes.splice(2, 1);
  await run((newLock, of) => newLock().take(of("cp-1")));
  expect(changedNodes(fake)).toEqual([["cp-1", false]]);
});

test("a rotation that was interrupted blocks every apply, and only a rotation takes it over", async () => {
  const rotate = (then: (lock: Lock) => Promise<unknown>) =>
    run(async (newLock) => {
      const lock = newLock();
      expect(await lock.takeIdle({ name: "all nodes" }, "rotation")).toMatchObject({ known: true });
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
  test("does not wait for a worker, which others wait for afterwards", async () => {
    leaveChanged(fake, "w-0");
    ill("w-0");
    expect((await change("cp-0")).failure).toBeUndefined();
    expect(changedNodes(fake)).toEqual([["w-0", true]]);
    expect((await change("w-1")).failure).toMatch(/^w-1 is not touched: another apply has left w-0/);
  });

  test("that fails is remembered beside the worker", async () => {
    leaveChanged(fake, "w-0");
    ill("w-0");
    await run(async (newLock, of) => {
      const lock = newLock();
      await lock.take(of("cp-0"));
      await lock.fail(of("cp-0"));
    });
    expect(changedNodes(fake)).toEqual([
      ["w-0", true],
      ["cp-0", true],
    ]);
  });

  test("waits for another control plane that is unhealthy", async () => {
    leaveChanged(fake, "cp-1");
    fake.node("cp-1").services["etcd"] = ILL;
    expect((await change("cp-0")).failure).toMatch(/^cp-0 is not touched: another apply has left cp-1/);
  });
});

describe("a Lease of versions up to 60e8eaa", () => {
  const put = (holder: string, lender = "") => {
    const [apply, state] = ["talos-openstack/apply", "talos-openstack/state"];
    putLease(fake, { [apply]: "another-apply", [state]: "failed", "talos-openstack/lender": lender }, holder);
  };

  test("names the node that was changed", async () => {
    put("w-0");
    ill("w-0");
    expect((await change("w-1")).failure).toMatch(/^w-1 is not touched: another apply has left w-0/);
    expect((await change("w-0")).failure).toBeUndefined();
    expect(changedNodes(fake)).toEqual([]);
  });

  test("and a worker that had let a control plane pass", async () => {
    put("cp-0", "w-0");
    ill("w-0");
    expect((await change("cp-1")).failure).toBeUndefined();
    expect(changedNodes(fake)).toEqual([["w-0", true]]);
    expect((await change("w-1")).failure).toMatch(/another apply has left w-0/);
  });

  test("or nobody", async () => {
    put("");
    expect((await change("w-1")).failure).toBeUndefined();
  });
});

describe("right before a node is touched", () => {
  test("a lock that another apply has taken over is noticed, and stays that apply's", async () => {
    const { failure } = await run(async (newLock, of) => {
      const lock = newLock();
      await lock.take(of("w-0"));
      putLease(fake, { [NODES]: JSON.stringify([{ node: "w-0", apply: "another-apply", hasFailed: false }]) });
      await lock.check(of("w-0")).finally(() => lock.fail(of("w-0")));
    });
    expect(failure).toMatch(/^w-0 is not touched: another apply took the lock over/);
    expect(changedNodes(fake)).toEqual([["w-0", false]]);
  });

  test("a lock that cannot be seen is none", async () => {
    const { failure } = await run(async (newLock, of) => {
      const lock = newLock();
      await lock.take(of("w-0"));
      fake.isApiDown = true;
      await lock.check(of("w-0"));
    });
    expect(failure).toMatch(/^w-0 is not touched, the lock cannot be checked: connection refused/);
  });

  test("an OpenTofu that has ended is noticed", async () => {
    const send = () => process.emit("message", false, undefined);
    const { failure } = await run(async (newLock, of) => {
      const lock = newLock();
      await lock.take(of("w-0"));
      const before = { connected: process.connected, send: Reflect.get(process, "send") as unknown };
      Object.assign(process, { connected: true, send });
      await lock.check(of("w-0")).finally(() => Object.assign(process, before));
    });
    expect(failure).toMatch(/^w-0 is not touched: the OpenTofu process of this apply has ended; apply again/);
  });
});
