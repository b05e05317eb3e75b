import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { CONTROL_PLANES, WORKERS } from "../lab/cluster";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { Bucket, ensureEc2Credential, renderCredentialsFile } from "../lab/s3";
import { isReady } from "../support/kubernetes";
import { deleteServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import { apply, expectApply, listErrors } from "./support/apply";
import { listObjects, makeObjects } from "./support/objects";
import { report, secondsSince } from "./support/report";
import { startStoreProxy, type StoreProxy } from "./support/store-proxy";
import { Watchers } from "./support/watchers";

const KEEP = 3;
const NODES = { controlPlanes: CONTROL_PLANES.slice(0, 1), workers: WORKERS.slice(0, 1) };

describe("a cluster keeps its objects when it loses all its control planes", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const rows: [string, string, number][] = [];
  let store: StoreProxy;
  let bucket: Bucket;
  let file: ClusterFile;
  let objects: string[];

  afterAll(() => {
    store.close();
  });

  step("the first apply of a cluster with etcd backups stores a backup and reads it back", async () => {
    const credential = await ensureEc2Credential(run.project.cloud);
    bucket = new Bucket(`${run.project.name}-backups`, credential);
    bucket.create();
    store = await startStoreProxy();
    writeKey("backup.ini", renderCredentialsFile(credential));
    writeKey("backup.key", randomBytes(24).toString("base64"));
    file = {
      ...run.file,
      controlPlane: { ...run.file.controlPlane, count: NODES.controlPlanes.length },
      workers: { general: { ...run.file.workers.general, count: NODES.workers.length } },
      timeouts: { ...run.file.timeouts, talosApi: 900, kubernetesApi: 900, nodesReady: 900 },
      backup: {
        etcd: {
          schedule: "* * * * *",
          keep: KEEP,
          encryptionKeyFile: "../backup.key",
          s3: {
            endpoint: store.url,
            region: "RegionOne",
            bucket: bucket.name,
            prefix: "clusters/e2e",
            credentialsFile: "../backup.ini",
          },
        },
      },
    };
    await run.first.prepare(file);
    const { text } = await expectApply(run.project, run.first);
    expect(text).toMatch(/etcd_backup \(local-exec\): stored and read back etcd-\S+\.snapshot\.encrypted/);
  });

  step("a scheduled etcd backup is stored after test objects are created", async () => {
    await makeObjects(run.first.client(), 20);
    objects = await listObjects(run.first.client());
    expect(objects.length).toBeGreaterThan(40);
    const made = new Date().toISOString().replaceAll(":", "-");
    await waitUntil("a newer backup", 300, () => Promise.resolve(snapshots().find((key) => time(key) > made)));
  });

  step("a backup that cannot be read back is reported, and not kept", async () => {
    store.damages = true;
    const { code, text } = await npm("backup");
    store.damages = false;
    expect(code).not.toBe(0);
    expect(text).toMatch(/error: the backup of etcd has failed: error: etcd-\S+ cannot be read back from/);
    const [name = ""] = /etcd-\S+/.exec(text.slice(text.indexOf("has failed: "))) ?? [];
    expect(snapshots().filter((key) => key.includes(name))).toEqual([]);
  });

  step("npm run backup succeeds once the store works again, and the oldest backups are pruned", async () => {
    const { code, text } = await npm("backup");
    expect([code, text]).toEqual([0, expect.stringContaining("stored and read back")]);
    await waitUntil("old backups to go", 300, () => Promise.resolve(snapshots().length <= KEEP || undefined));
  });

  step("after the last backup, etcd's revision advances, and the worker still sees new pods and Services", async () => {
    await suspendBackups(true);
    await new Watchers(run.project, run.first.client(), NODES.workers[0] ?? "").advanceRevision();
  });

  step("with all control planes deleted, an apply refuses to bootstrap an empty etcd", async () => {
    await deleteServers(run.project.cloud, NODES.controlPlanes);
    const refused = await apply(run.project, run.first);
    expect(listErrors(refused)).toEqual([
      expect.stringMatching(/keeps its server, the Kubernetes API does not answer: .*npm run restore/),
    ]);
    rows.push(["`tofu apply`", "makes no server: there is no cluster that the old one could leave", refused.seconds]);
    const forced = await apply(run.project, run.first, [], undefined, { FORCE_NODES: NODES.controlPlanes.join(" ") });
    expect(listErrors(forced)).toEqual([
      expect.stringMatching(/^no control plane has data of etcd, but the cluster had an etcd before.*npm run restore/),
    ]);
    rows.push(["the same with `FORCE_NODES`", "makes new servers, and stops: which snapshot?", forced.seconds]);
  });

  step("npm run restore brings back every object", async () => {
    const start = Date.now();
    const { code, text } = await npm("restore", "latest");
    expect([code, text]).toEqual([0, expect.stringContaining("fetched and checked etcd-")]);
    rows.push(["`npm run restore -- latest`", "every node is Ready", secondsSince(start)]);
    expect(await listObjects(run.first.client())).toEqual(objects);
    const nodes = await run.first.client().nodes();
    expect([...nodes.keys()].sort()).toEqual([...NODES.controlPlanes, ...NODES.workers].sort());
    await waitUntil(
      "Ready nodes",
      120,
      async () => [...(await run.first.client().nodes()).values()].every(isReady) || undefined,
    );
    const probeStart = Date.now();
    await new Watchers(run.project, run.first.client(), NODES.workers[0] ?? "").expectUpdatesSeen("after");
    rows.push([
      "a pod and a service for the worker that lived on",
      "its kubelet and kube-proxy hear",
      secondsSince(probeStart),
    ]);
    await suspendBackups(false);
    const restored = new Date().toISOString().replaceAll(":", "-");
    await waitUntil("the next backup", 300, () => Promise.resolve(snapshots().find((key) => time(key) > restored)));
    await run.first.expectNoDiff();
    report(
      "backup",
      file,
      `Control planes: ${NODES.controlPlanes.length}, workers: ${NODES.workers.length}. A backup each minute, encrypted, to the lab's S3. All control planes are deleted in Nova. Afterwards ${objects.length} objects of a list are compared, with their UIDs and contents: all were there.`,
      { head: ["command", "does", "seconds"], rows },
    );
  });

  step("a destroy of the restored cluster leaves nothing behind", async () => {
    await destroyAndExpectEmpty(run);
  });

  const writeKey = (name: string, text: string) => {
    writeFileSync(join(run.project.directory, name), text, { mode: 0o600 });
  };
  const suspendBackups = (suspend: boolean) => {
    const patch = JSON.stringify({ spec: { suspend } });
    return run.first.client().kubectl("-n", "etcd-backup", "patch", "cronjob", "etcd-backup", "--patch", patch);
  };
  /** Snapshots in the store, the oldest first. */
  const snapshots = () =>
    bucket
      .keys()
      .filter((key) => key.startsWith("clusters/e2e/etcd-"))
      .sort();
  const time = (key: string) => /etcd-(\S+)\.snapshot/.exec(key)?.[1] ?? "";
  /** What an operator runs, who has said yes to the plan. */
  const npm = (command: string, ...args: string[]) =>
    run.project.commands.attempt("npm", ["run", command, "--", ...args], {
      cwd: run.first.directory,
      env: { TF_CLI_ARGS_apply: "-auto-approve -input=false -no-color" },
    });
});
