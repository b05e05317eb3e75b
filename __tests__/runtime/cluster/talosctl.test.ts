import { Cluster } from "../../../runtime/cluster/cluster";
import { getEtcdAlarm, listEtcdMembers, findEtcdMember } from "../../../runtime/cluster/etcd";
import { getDatabaseStatus } from "../../../runtime/cluster/etcd-database";
import type { ClusterNode } from "../../../runtime/cluster/nodes";
import { describeService, Talos } from "../../../runtime/cluster/talos";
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

/** A Talos client whose talosctl prints the given text. */
function createTalos(printed: string): Talos {
  fake.operator.install("talosctl", () => printed);
  return new Talos("talosconfig", ["demo.example.org"]);
}

describe.each(TALOSCTL_VERSIONS)("parsing the output of talosctl $version", (output) => {
  const names = (...printed: readonly string[]) =>
    createTalos(output.list(ADDRESS, ...printed)).listDirectory(ADDRESS, "/var/lib/etcd");
  const service = (...printed: Parameters<typeof output.service>[2]) =>
    createTalos(output.service(ADDRESS, "etcd", printed)).getService(ADDRESS, "etcd");

  test("a talosctl directory listing is parsed into names, including names with spaces", async () => {
    expect(await names(".", "member", "lost and found")).toEqual({ ok: true, value: ["member", "lost and found"] });
    expect(await names(".")).toEqual({ ok: true, value: [] });
  });

  test("a talosctl listing that lacks the directory itself is an error, not an empty directory", async () => {
    const reason = "10.0.0.10 does not list /var/lib/etcd";
    expect(await names()).toEqual({ ok: false, reason });
  });

  test("talosctl service output gives the state, the health, and the newest event as the reason", async () => {
    const value = { state: "Waiting", health: "?", reason: "Waiting for time sync" };
    expect(await service("Waiting", "?", "Waiting for time sync")).toEqual({ ok: true, value });
  });

  test("the reason for an unhealthy Talos service is the message of its last health check", async () => {
    const value = { state: "Running", health: "Fail", reason: "context deadline exceeded" };
    expect(await service("Running", "Fail", "Health check failed", "context deadline exceeded")).toEqual({
      ok: true,
      value,
    });
  });

  test("a multi-line event of a Talos service is reported in full", async () => {
    const result = await service("Failed", "?", "Failed to run pre stage: 1 error occurred:\n\t* no such image\n\n");
    expect(result.ok && describeService("etcd", ADDRESS, result.value)).toBe(
      "etcd on 10.0.0.10 is Failed: Failed to run pre stage: 1 error occurred: * no such image",
    );
  });

  test("the etcd member list identifies learners, even those without a name yet", async () => {
    fake.output = output;
    fake.members = [[ADDRESS], ["10.0.0.11", true]];
    const result = await listEtcdMembers(await Cluster.open(fake.input));
    expect(result).toEqual({
      ok: true,
      value: [
        { id: "id-10.0.0.10", peerUrls: ["https://10.0.0.10:2380"], isLearner: false },
        { id: "id-10.0.0.11", peerUrls: ["https://10.0.0.11:2380"], isLearner: true },
      ],
    });
  });

  test("an etcd member with several peer URLs is matched to its node by any of them", async () => {
    const peerUrls = ["https://10.1.0.12:2380", "https://10.0.0.12:2380"];
    const printed = output.members(ADDRESS, { id: "7d408d", name: "cp-2", peerUrls, isLearner: false });
    fake.answers.push(["etcd members", printed]);
    const cluster = await Cluster.open(fake.input);
    const result = await listEtcdMembers(cluster);
    const found = cluster.controlPlanes.map((node) => result.ok && findEtcdMember(node, result.value)?.id);
    expect(found).toEqual([undefined, undefined, "7d408d"]);
  });

  test("an empty etcd member list is an error, since the queried node is itself a member", async () => {
    fake.answers.push(["etcd members", output.members(ADDRESS)]);
    expect(await listEtcdMembers(await Cluster.open(fake.input))).toMatchObject({ ok: false });
  });

  test.each([
    ["20 MB", "9.9 MB", 20e6, 9.9e6],
    ["2.1 GB", "512 kB", 2.1e9, 512e3],
  ])(
    "etcd status for a %s database gives its size, the bytes in use and the leader",
    async (size, inUse, bytes, used) => {
      fake.output = output;
      fake.databases[ADDRESS] = { size, inUse };
      const cluster = await Cluster.open(fake.input);
      const [leader, follower] = cluster.controlPlanes as [ClusterNode, ClusterNode];
      expect(await getDatabaseStatus(cluster, leader)).toEqual({
        ok: true,
        value: { size: bytes, inUse: used, isLeader: true },
      });
      expect(await getDatabaseStatus(cluster, follower)).toMatchObject({ value: { isLeader: false } });
    },
  );

  test("etcd status without a database size is an error", async () => {
    fake.answers.push(["etcd status", ""]);
    const cluster = await Cluster.open(fake.input);
    expect(await getDatabaseStatus(cluster, cluster.nodes[0] as ClusterNode)).toMatchObject({ ok: false });
  });

  test.each([
    ["none", "", ""],
    ["one", "NOSPACE", "NOSPACE"],
    ["the same alarm on two members", "NOSPACE NOSPACE", "NOSPACE"],
    ["several", "NOSPACE CORRUPT", "NOSPACE CORRUPT"],
  ])("etcd alarms are parsed into a list without duplicates: %s", async (_name, alarm, value) => {
    fake.output = output;
    fake.alarm = alarm;
    expect(await getEtcdAlarm(await Cluster.open(fake.input))).toEqual({ ok: true, value });
  });
});
