import { describeEtcd, formatQuotaWarning, buildEtcdStatus } from "../../../bin/lib/status/etcd-quota";
import type { ObservedNode } from "../../../bin/lib/status/query";
import { parseEtcdQuota } from "../../../runtime/cluster/etcd-database";

const GIB = 1024 ** 3;
const buildDatabase = (size: number, inUse: number, quota = 2 * GIB) => ({ size, inUse, quota, isLeader: false });
const buildNodes = (...databases: readonly ObservedNode["database"][]) =>
  new Map(databases.map((one, i) => [`cp-${i}`, { database: one }]));

test.each([
  ["is absent if the member has room", buildDatabase(20e6, 9.9e6), undefined],
  ["is absent if a larger quota leaves room", buildDatabase(1.8e9, 0.5e9, 8 * GIB), undefined],
  [
    "suggests defragment if the member is nearly full of unused space",
    buildDatabase(1.8e9, 0.5e9),
    "its etcd database has 1.8 GB, 500 MB of it in use, and at 2.1 GB etcd refuses every change; npm run defragment makes it smaller",
  ],
  [
    "points to the docs if the member is nearly full of data",
    buildDatabase(8.1e9, 8e9, 8 * GIB),
    'its etcd database has 8.1 GB, 8.0 GB of it in use, and at 8.6 GB etcd refuses every change; see "etcd is full" in docs/backup.md',
  ],
])("the etcd quota warning %s", (_name, given, expected) => {
  expect(formatQuotaWarning(given)).toBe(expected);
});

test.each([
  ["etcd's default if it sets none", "machine: {}\n", 2 * GIB],
  [
    "quota-backend-bytes if a patch sets it",
    "cluster:\n  etcd:\n    extraArgs:\n      quota-backend-bytes: '8589934592'\n---\nkind: HostnameConfig\n",
    8 * GIB,
  ],
])("the etcd quota read from a machine config is %s", (_name, running, expected) => {
  expect(parseEtcdQuota(running)).toBe(expected);
});

test("status shows the database size of the fullest etcd member", () => {
  const answers = {
    changed: [],
    nodes: buildNodes(buildDatabase(20e6, 9e6), buildDatabase(62e6, 9e6), undefined),
    alarm: "",
  };
  const status = buildEtcdStatus(answers);
  expect(status).toEqual({ sizeBytes: 62e6, inUseBytes: 9e6, quotaBytes: 2 * GIB, alarms: [] });
  expect(buildEtcdStatus({ ...answers, nodes: buildNodes(undefined) })).toBeNull();
});

test.each([
  [undefined, "alarms unknown"],
  ["", "no alarm"],
  ["NOSPACE CORRUPT", "alarm NOSPACE, CORRUPT"],
])("the etcd line of status ends with the alarms: %j", (alarm, expected) => {
  const status = buildEtcdStatus({ changed: [], nodes: buildNodes(buildDatabase(2.1e9, 2e9)), alarm });
  expect(status && describeEtcd(status)).toBe(`2.1 GB, 2.0 GB in use, quota 2.1 GB, ${expected}`);
});
