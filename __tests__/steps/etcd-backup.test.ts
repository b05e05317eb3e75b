import { configureEtcdBackup } from "../../steps/etcd-backup";
import { FakeCluster } from "../support/fake-cluster";

const SPEC = { template: { spec: { serviceAccountName: "etcd-backup" } } };
const CRON_JOB = { kind: "CronJob", metadata: { name: "etcd-backup" }, spec: { jobTemplate: { spec: SPEC } } };

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
  cluster.operator.write("backup.ini", "[default]\naws_secret_access_key = hunter2\n");
  // Talos creates this Secret; the pod uses it to read etcd.
  cluster.objects.push({ kind: "Secret", metadata: { name: "etcd-backup" } });
});
afterEach(() => {
  cluster.operator.leave();
});

const run = (changes: Partial<Parameters<typeof configureEtcdBackup>[0]> = {}) =>
  cluster.operator.run(() =>
    configureEtcdBackup({
      ...cluster.input,
      objects: [CRON_JOB],
      credentials: "backup.ini",
      encryptionKey: "",
      timeoutSeconds: 60,
      ...changes,
    }),
  );

/** Sets the Job's final condition and its pod's termination messages. */
function finishJob(type: string, ...output: readonly string[]) {
  const conditions = type === "" ? [] : [{ type: "SuccessCriteriaMet" }, { type }];
  cluster.answers.push(["get job now-", JSON.stringify({ metadata: { name: "now" }, status: { conditions } })]);
  const containerStatuses = output.map((message) => ({ state: { terminated: { message } } }));
  cluster.objects.push({
    kind: "Pod",
    metadata: { name: "now" },
    spec: { containers: [] },
    status: { containerStatuses },
  });
}

test("the etcd backup CronJob is applied, and a first backup runs from its job template", async () => {
  finishJob("Complete", "", "stored and read back etcd-1.snapshot\n");
  const { output, failure } = await run();
  expect([failure, output]).toEqual([undefined, "stored and read back etcd-1.snapshot\n"]);
  expect(cluster.object("cronjob", "etcd-backup")).toMatchObject(CRON_JOB);
  const job = cluster.objects.find(({ kind }) => kind === "Job");
  expect(job).toMatchObject({
    metadata: { name: expect.stringMatching(/^now-\d+$/) as string, namespace: "etcd-backup" },
    spec: SPEC,
  });
});

test("two backups that start in the same second each get a Job", async () => {
  finishJob("Complete", "stored");
  const now = jest.spyOn(Date, "now").mockReturnValue(1_798_000_000_100);
  const first = await run();
  now.mockReturnValue(1_798_000_000_900);
  expect([first.failure, (await run()).failure]).toEqual([undefined, undefined]);
  expect(cluster.objects.filter(({ kind }) => kind === "Job")).toHaveLength(2);
});

test("the backup's keys go from files into a Secret, and appear in no command line and no output", async () => {
  finishJob("Complete", "stored");
  cluster.operator.write("backup.key", "correct horse");
  const { output } = await run({ encryptionKey: "backup.key" });
  const data = cluster.object("secret", "store")?.["data"] as Readonly<Record<string, string>>;
  const keys = Object.values(data).map((text) => Buffer.from(text, "base64").toString());
  expect(keys).toEqual(["[default]\naws_secret_access_key = hunter2\n", "correct horse"]);
  expect([output, ...cluster.operator.calls].join("\n")).not.toMatch(/hunter2|correct horse/);
});

test("a missing backup credentials file fails the step before anything is applied, and is named", async () => {
  expect((await run({ credentials: "gone.ini" })).failure).toMatch(
    /^gone\.ini cannot be read on this machine; backup\.etcd names it/,
  );
  expect(cluster.object("cronjob", "etcd-backup")).toBeUndefined();
});

test("a first backup that fails also fails the apply, with the last message of its pod", async () => {
  finishJob("Failed", "PodInitializing", "error: etcd-1.snapshot cannot be stored in backups (above is why)\n");
  expect((await run()).failure).toMatch(
    /^the backup of etcd has failed: error: etcd-1\.snapshot cannot be stored in backups/,
  );
});

// What a real pod left of rclone's last lines and the script's own.
test("the last line of a failed backup pod's message is reported as the reason", async () => {
  const lost = "cannot be read back from backups as it was written, so it is no backup; older ones are kept";
  finishJob(
    "Failed",
    `2026/12/22 07:28:18 NOTICE: Failed to cat with 2 errors\ncmp: EOF on -\nerror: etcd-1.snapshot ${lost}\n`,
  );
  expect((await run()).failure).toContain(`the backup of etcd has failed: error: etcd-1.snapshot ${lost}`);
});

test("an etcd backup that times out is reported with the reason", async () => {
  finishJob("");
  const containerStatuses = [{ state: { waiting: { reason: "ImagePullBackOff" } } }];
  cluster.objects.push({
    kind: "Pod",
    metadata: { name: "waits" },
    spec: { containers: [] },
    status: { containerStatuses },
  });
  expect((await run()).failure).toMatch(/^the backup of etcd is not done after 60s: ImagePullBackOff\. See /);
});

test("the apply fails with Talos' reason if the control planes do not let the backup read etcd", async () => {
  cluster.objects.pop();
  const status = { failureReason: "namespace is not allowed" };
  cluster.objects.push({ kind: "ServiceAccount", metadata: { name: "etcd-backup" }, status });
  expect((await run()).failure).toMatch(
    /^Talos does not let the backup read etcd after 60s: namespace is not allowed\. See machine\.features\./,
  );
});

test("without backup.etcd, an existing backup is removed", async () => {
  expect(await run({ objects: [], credentials: "" })).toMatchObject({ failure: undefined });
  expect(cluster.changes).toEqual(["delete namespace etcd-backup --ignore-not-found --wait=false"]);
});

test.each([
  ["is deleted if it has the CronJob of an apply", "store", 1],
  ["stays if it holds a user's own backup", "talos-backup-secrets", 0],
])("without backup.etcd, the namespace etcd-backup %s", async (_, secretName, deletions) => {
  const template = { spec: { volumes: [{ secret: { secretName } }] } };
  cluster.objects.push({ kind: "Namespace", metadata: { name: "etcd-backup" } });
  cluster.objects.push({ ...CRON_JOB, spec: { jobTemplate: { spec: { template } } } });
  expect([(await run({ objects: [] })).failure, cluster.changes.length]).toEqual([undefined, deletions]);
});
