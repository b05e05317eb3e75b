import { Cluster } from "../../../runtime/cluster/cluster";
import { etcdAlarm, etcdMembers, memberOn } from "../../../runtime/cluster/etcd";
import { databaseOn } from "../../../runtime/cluster/etcd-database";
import type { ClusterNode } from "../../../runtime/cluster/nodes";
import { inWords, Talos } from "../../../runtime/cluster/talos";
import { FakeCluster } from "../../support/fake-cluster";
import { TALOSCTL_VERSIONS } from "../../support/talosctl";

const ADDRESS = "10.0.0.10";

let fake: FakeCluster;
beforeEach(() => {
  fake = new FakeCluster();
});
afterEach(() => {
  fake.operator.leave();
});

/** The Talos API behind a talosctl that prints this. */
function talos(printed: string): Talos {
  fake.operator.install("talosctl", () => printed);
  return new Talos("talosconfig", ["demo.example.org"]);
}

describe.each(TALOSCTL_VERSIONS)("what talosctl $version prints", (output) => {
  const names = (...printed: readonly string[]) =>
    talos(output.list(ADDRESS, ...printed)).names(ADDRESS, "/var/lib/etcd");
  const service = (...printed: Parameters<typeof output.service>[2]) =>
    talos(output.service(ADDRESS, "etcd", printed)).service(ADDRESS, "etcd");

  test("of a directory: its names, whatever is in them", async () => {
    expect(await names(".", "member", "lost and found")).toEqual({ known: true, value: ["member", "lost and found"] });
    expect(await names(".")).toEqual({ known: true, value: [] });
  });

  test("of a directory that it has not read: no answer", async () => {
    const reason = "10.0.0.10 does not list /var/lib/etcd";
    expect(await names()).toEqual({ known: false, reason });
  });

  test("of a service: its state, its health, and the newest event as the reason", async () => {
    const value = { state: "Waiting", health: "?", reason: "Waiting for time sync" };
    expect(await service("Waiting", "?", "Waiting for time sync")).toEqual({ known: true, value });
  });

  test("of an unhealthy service: the message of its last check", async () => {
    const value = { state: "Running", health: "Fail", reason: "context deadline exceeded" };
    expect(await service("Running", "Fail", "Health check failed", "context deadline exceeded")).toEqual({
      known: true,
      value,
    });
  });

  test("of a service whose event has several lines: all of them", async () => {
    const answer = await service("Failed", "?", "Failed to run pre stage: 1 error occurred:\n\t* no such image\n\n");
    expect(answer.known && inWords("etcd", ADDRESS, answer.value)).toBe(
      "etcd on 10.0.0.10 is Failed: Failed to run pre stage: 1 error occurred: * no such image",
    );
  });

  test("of the members of etcd: who is a learner, also before it has a name", async () => {
    fake.output = output;
    fake.members = [[ADDRESS], ["10.0.0.11", true]];
    const answer = await etcdMembers(await Cluster.open(fake.input));
    expect(answer).toEqual({
      known: true,
      value: [
        { id: "id-10.0.0.10", peerUrls: ["https://10.0.0.10:2380"], isLearner: false },
        { id: "id-10.0.0.11", peerUrls: ["https://10.0.0.11:2380"], isLearner: true },
      ],
    });
  });

  test("of a member with several addresses: it is found by each", async () => {
    const peerUrls = ["https://10.1.0.12:2380", "https://10.0.0.12:2380"];
    const printed = output.members(ADDRESS, { id: "7d408d", name: "cp-2", peerUrls, isLearner: false });
    fake.answers.push(["etcd members", printed]);
    const cluster = await Cluster.open(fake.input);
    const answer = await etcdMembers(cluster);
    const found = cluster.controlPlanes.map((node) => answer.known && memberOn(node, answer.value)?.id);
    expect(found).toEqual([undefined, undefined, "7d408d"]);
  });

  test("of no members: no answer, since the one that is asked is a member", async () => {
    fake.answers.push(["etcd members", output.members(ADDRESS)]);
    expect(await etcdMembers(await Cluster.open(fake.input))).toMatchObject({ known: false });
  });

  test.each([
    ["20 MB", "9.9 MB", 20e6, 9.9e6],
    ["2.1 GB", "512 kB", 2.1e9, 512e3],
  ])("of a database with %s: its size, and how much is in use", async (size, inUse, bytes, used) => {
    fake.output = output;
    fake.databases[ADDRESS] = { size, inUse };
    const cluster = await Cluster.open(fake.input);
    const [leader, follower] = cluster.controlPlanes as [ClusterNode, ClusterNode];
    expect(await databaseOn(cluster, leader)).toEqual({
      known: true,
      value: { size: bytes, inUse: used, isLeader: true },
    });
    expect(await databaseOn(cluster, follower)).toMatchObject({ value: { isLeader: false } });
  });

  test("of a database, without a size: no answer", async () => {
    fake.answers.push(["etcd status", ""]);
    const cluster = await Cluster.open(fake.input);
    expect(await databaseOn(cluster, cluster.nodes[0] as ClusterNode)).toMatchObject({ known: false });
  });

  test.each([
    ["none", "", ""],
    ["one", "NOSPACE", "NOSPACE"],
    ["the same of two members", "NOSPACE NOSPACE", "NOSPACE"],
    ["several", "NOSPACE CORRUPT", "NOSPACE CORRUPT"],
  ])("of alarms of etcd: %s", async (_name, alarm, value) => {
    fake.output = output;
    fake.alarm = alarm;
    expect(await etcdAlarm(await Cluster.open(fake.input))).toEqual({ known: true, value });
  });
});
