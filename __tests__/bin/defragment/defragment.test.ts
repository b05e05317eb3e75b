import { defragmentEtcd } from "../../../bin/lib/defragment/defragment";
import { FakeCluster, UNHEALTHY_SERVICE, HEALTHY_SERVICE } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import { readChangedNodes, recordFailedNodes, putLease } from "../../support/rollout";

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
  for (const { address } of cluster.nodes.slice(0, 3)) cluster.databases[address] = { size: "1.9 GB", inUse: "300 MB" };
});
afterEach(() => {
  cluster.operator.leave();
});

const run = () => cluster.operator.run(() => defragmentEtcd(cluster.input, 300));
/** Members in the order in which they were defragmented. */
const listDefragmented = () =>
  cluster.operator.calls.flatMap((call) => /--nodes (\S+) etcd defrag$/.exec(call)?.[1] ?? []);
const countDisarms = () => cluster.operator.calls.filter((call) => call.endsWith("etcd alarm disarm")).length;

test("defragment takes the followers first and the leader last, and logs sizes before and after", async () => {
  const { output, failure } = await run();
  expect([failure, listDefragmented()]).toEqual([undefined, ["10.0.0.11", "10.0.0.12", "10.0.0.10"]]);
  expect(output).toContain(
    "cp-1: the database has 1.9 GB, 300 MB of it in use; defragmenting it, which blocks this member\ncp-1: the database has 300 MB now\n",
  );
  expect([readChangedNodes(cluster), countDisarms()]).toEqual([[], 0]);
});

test("defragment takes the leader last even if the leader changes during the run", async () => {
  cluster.operator.before = (call) => {
    if (call.endsWith("10.0.0.11 etcd defrag")) cluster.leader = "10.0.0.12";
  };
  await run();
  expect(listDefragmented()).toEqual(["10.0.0.11", "10.0.0.10", "10.0.0.12"]);
});

test("defragment skips an etcd member with little unused space", async () => {
  cluster.databases["10.0.0.11"] = { size: "300 MB", inUse: "290 MB" };
  const { output } = await run();
  expect(listDefragmented()).toEqual(["10.0.0.12", "10.0.0.10"]);
  expect(output).toContain("cp-1: the database has 300 MB, 290 MB of it in use; there is nothing to win\n");
});

describe("refusals", () => {
  const expectRefusal = async (reason: string | RegExp) => {
    const { failure } = await run();
    expect([failure, listDefragmented()]).toEqual([expect.stringMatching(reason), []]);
  };

  test("defragment refuses to run while an etcd member is unhealthy", async () => {
    cluster.node("cp-2").services["etcd"] = UNHEALTHY_SERVICE;
    await expectRefusal(/^no further member is defragmented: 2 of 3 are healthy voters; .*run this again$/);
  });

  test("defragment refuses to run while an etcd member is unreachable", async () => {
    cluster.answers.push(["10.0.0.12 etcd status", refusal("context deadline exceeded")]);
    await expectRefusal(/etcd on cp-2 does not answer: context deadline exceeded/);
  });

  test("defragment refuses to run if an etcd member is not a control plane in the state", async () => {
    cluster.members = [...cluster.members, ["10.0.0.13"]];
    await expectRefusal(/the member id-10\.0\.0\.13 of etcd \(https:\/\/10\.0\.0\.13:2380\) is no control plane/);
  });

  test("defragment refuses to run while an API server is down", async () => {
    cluster.node("cp-2").isBusy = true;
    cluster.node("cp-2").settings += 1;
    await expectRefusal(/on cp-2 has not started with its new settings yet/);
  });

  test("defragment refuses to run during a backup", async () => {
    cluster.objects.push({ kind: "Job", metadata: { name: "etcd-backup-1" }, status: { active: 1 } });
    await expectRefusal(/the backup etcd-backup-1 is running/);
  });

  // A node that is being drained is still healthy.
  test("defragment refuses to run while an apply changes a node, and leaves that apply's lock", async () => {
    const nodes = [{ node: "w-0", apply: "another-apply", hasFailed: false }];
    putLease(cluster, { "talos-openstack/nodes": JSON.stringify(nodes) });
    await expectRefusal(/^cp-1 is not defragmented: an apply is changing w-0, or was killed during the change/);
    expect(readChangedNodes(cluster)).toEqual([["w-0", false]]);
  });

  test("defragment stops if an apply takes over its lock", async () => {
    const nodes = [{ node: "cp-1", apply: "another", hasFailed: false, isMaintenance: true }];
    let isTaken = false;
    cluster.operator.before = () => {
      if (isTaken || readChangedNodes(cluster).length === 0) return;
      isTaken = true;
      putLease(cluster, { "talos-openstack/nodes": JSON.stringify(nodes) });
    };
    await expectRefusal(/^cp-1 is not touched: another apply took the lock over/);
  });

  test("defragment refuses to run if etcd has the CORRUPT alarm, and does not disarm it", async () => {
    cluster.alarm = "NOSPACE CORRUPT";
    await expectRefusal(/^nothing is defragmented: etcd has the alarm CORRUPT/);
    expect(countDisarms()).toBe(0);
  });
});

test("defragment ignores a worker that an apply left unhealthy, and keeps its entry in the lock", async () => {
  recordFailedNodes(cluster, "w-0");
  expect((await run()).failure).toBeUndefined();
  expect([listDefragmented().length, readChangedNodes(cluster)]).toEqual([3, [["w-0", true]]]);
});

test("defragment waits until a member is healthy before it takes the next one", async () => {
  const touched: number[] = [];
  cluster.operator.before = (call) => {
    if (!call.endsWith("etcd defrag")) return;
    touched.push(cluster.operator.seconds);
    const end = cluster.operator.seconds + 100;
    Object.defineProperty(cluster.node("cp-1").services, "etcd", {
      configurable: true,
      get: () => (cluster.operator.seconds < end ? UNHEALTHY_SERVICE : HEALTHY_SERVICE),
    });
  };
  expect((await run()).failure).toBeUndefined();
  const [first = 0, second = 0] = touched;
  expect(second - first).toBeGreaterThanOrEqual(100);
});

describe("a full etcd", () => {
  beforeEach(() => {
    cluster.alarm = "NOSPACE";
    // It takes no Lease either.
    for (const verb of ["create", "replace"]) {
      cluster.answers.push([
        ` ${verb} -f -`,
        () => (cluster.alarm === "" ? undefined : refusal("database space exceeded")),
      ]);
    }
  });

  test("defragment disarms the NOSPACE alarm once all members have shrunk", async () => {
    const { output, failure } = await run();
    expect([failure, listDefragmented().length, countDisarms()]).toEqual([undefined, 3, 1]);
    expect(output).toContain("etcd accepts changes again");
  });

  test("a full etcd is defragmented even if a stalled apply holds the lock", async () => {
    const nodes = [{ node: "w-0", apply: "another-apply", hasFailed: false }];
    putLease(cluster, { "talos-openstack/nodes": JSON.stringify(nodes) });
    expect([(await run()).failure, cluster.alarm]).toEqual([undefined, ""]);
  });

  test("defragment leaves the NOSPACE alarm set while a member's data exceeds its quota", async () => {
    cluster.databases["10.0.0.12"] = { size: "2.2 GB", inUse: "2.2 GB" };
    expect((await run()).failure).toBe(
      'etcd keeps the alarm NOSPACE and refuses changes: the database of cp-2 has 2.2 GB, and its quota is 2.1 GB; raise the quota: see "etcd is full" in docs/backup.md',
    );
    expect(countDisarms()).toBe(0);
  });

  test("a full etcd member is defragmented even if little space can be reclaimed", async () => {
    cluster.databases["10.0.0.12"] = { size: "2.1 GB", inUse: "2.1 GB" };
    expect([(await run()).failure, cluster.alarm, listDefragmented()]).toEqual([
      undefined,
      "",
      expect.arrayContaining(["10.0.0.12"]) as string[],
    ]);
  });

  test("defragment fails if etcd raises the NOSPACE alarm again", async () => {
    cluster.answers.push(["etcd alarm disarm", ""]);
    expect((await run()).failure).toMatch(/^etcd keeps the alarm NOSPACE and refuses changes: it is full again/);
  });
});

test.each(["", "NOSPACE"])("a defragment killed at any step is completed by the next run (alarm %j)", async (alarm) => {
  let kills = 0;
  for (let wasKilled = true; wasKilled; kills++) {
    cluster.operator.leave();
    cluster = new FakeCluster();
    cluster.alarm = alarm;
    for (const { address } of cluster.nodes.slice(0, 3)) {
      cluster.databases[address] = { size: "1.9 GB", inUse: "300 MB" };
    }
    let changes = 0;
    cluster.operator.before = (call) => {
      if (/ (create|replace) -f -| etcd (defrag|alarm disarm)$/.test(call)) changes += 1;
      if (changes > kills) throw new Error("killed");
    };
    wasKilled = (await run()).failure === "killed";
    cluster.operator.before = () => undefined;
    const { failure } = await run();
    const sizes = Object.values(cluster.databases).map(({ size }) => size);
    expect([kills, failure, cluster.alarm, sizes, readChangedNodes(cluster)]).toEqual([
      kills,
      undefined,
      "",
      ["300 MB", "300 MB", "300 MB"],
      [],
    ]);
  }
  expect(kills).toBeGreaterThan(3);
});
