import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { buildLabPart } from "../lab/directory";
import { useRun } from "../lab/run";
import { Bucket, ensureEc2Credential, renderCredentialsFile } from "../lab/s3";
import { type Inventory, takeInventory } from "../support/inventory";
import { createScenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import { expectApply } from "./support/apply";
import { readCommandBlocks } from "./support/manual";
import { applyObjects } from "./support/objects";
import { report, secondsSince } from "./support/report";
import { openTlsStore, type TlsStore } from "./support/tls-store";
import { listVolumes } from "./support/volumes";

const CHAPTERS = ["Install Velero", "Back up a namespace", "Restore a namespace"];
const [MAKE_KEY = "", INSTALL = "", BACK_UP = "", RESTORE = ""] = CHAPTERS.flatMap((chapter) =>
  readCommandBlocks("docs/velero.md", chapter),
);

/** The namespace of the manual's example. */
const NAMESPACE = "shop";
const REPLICAS = [0, 1];

describe("volumes come back from a bucket, by the commands of the manual", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const rows: [string, number][] = [];
  let file: ClusterFile;
  let store: TlsStore | undefined;
  let bucket: Bucket;
  let before: Inventory;
  let written: readonly string[];

  /** Runs commands of the manual, with the lab's store in the place of the example. */
  const runManualCommands = (commands: string): Promise<string> => {
    const script = commands
      .replace("https://s3.example.org", store?.url ?? "")
      .replace("--bucket velero", `--bucket ${bucket.name} --cacert ${store?.certificate}`);
    const env = { KUBECONFIG: run.first.client().kubeconfig };
    return run.project.commands.run("bash", ["-euo", "pipefail", "-c", script], { cwd: run.first.directory, env });
  };
  /** The same for a backup or a restore, whose failure Velero only prints. */
  const expectCompleted = async (what: string, commands: string) => {
    const start = Date.now();
    expect(await runManualCommands(commands)).toContain(" completed with status: Completed.");
    rows.push([what, secondsSince(start)]);
  };
  const kubectl = (...args: string[]) => run.first.client().kubectl("-n", NAMESPACE, ...args);
  /** What is on the volumes, as soon as every replica runs. */
  const checksums = async () => {
    await run.first.client().wait(300, "-n", NAMESPACE, "--for=jsonpath={.status.readyReplicas}=2", "statefulset/data");
    return Promise.all(REPLICAS.map((i) => kubectl("exec", `data-${i}`, "--", "busybox", "sha256sum", "/data/random")));
  };

  afterAll(() => {
    store?.close();
  });

  step("a cluster comes up with two PersistentVolumes that contain data", async () => {
    for (const part of ["cloud-provider", "velero"] as const) await buildLabPart(part);
    file = {
      ...run.file,
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: { general: { ...run.file.workers.general, count: 1 } },
      openstack: { keepPersistentVolumes: false },
      cloudProvider: { volumes: {} },
    };
    before = await takeInventory(run.project.cloud);
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    await applyObjects(run.first.client(), run.project.directory, ...buildWriterObjects());
    written = await checksums();
    expect(new Set(written).size).toBe(REPLICAS.length);
  });

  step("a Velero backup completes, and leaves no temporary volume or snapshot in Cinder", async () => {
    store = await openTlsStore(run.project.commands, run.project.directory);
    const credential = await ensureEc2Credential(run.project.cloud);
    bucket = new Bucket(`${run.project.name}-velero`, credential);
    bucket.create();
    const keys = join(run.first.directory, "keys");
    mkdirSync(keys);
    writeFileSync(join(keys, "velero.ini"), renderCredentialsFile(credential), { mode: 0o600 });
    await runManualCommands(MAKE_KEY);
    await runManualCommands(INSTALL);
    await expectCompleted("the namespace is backed up", BACK_UP);
    await waitUntil("only the two volumes to be left", 180, async () => {
      const { volumes, "volume snapshots": snapshots } = await takeInventory(run.project.cloud);
      return (volumes?.length === REPLICAS.length && snapshots?.length === 0) || undefined;
    });
  });

  step("Velero restores a deleted namespace with the data of its volumes", async () => {
    await run.first.client().kubectl("delete", "namespace", NAMESPACE, "--wait=false");
    await waitUntil("the volumes to be gone", 300, async () => {
      return (await listVolumes(run.project.cloud)).length === 0 || undefined;
    });
    await run.first.client().wait(120, "--for=delete", `namespace/${NAMESPACE}`);
    await expectCompleted("the namespace is restored", RESTORE);
    expect(await checksums()).toEqual(written);
  });

  step("Velero restores a namespace and its data into a new cluster after a destroy", async () => {
    await run.first.tofu("destroy", "-input=false", "-auto-approve");
    expect(await takeInventory(run.project.cloud)).toEqual(before);
    await expectApply(run.project, run.first);
    await runManualCommands(INSTALL);
    await waitUntil("Velero to find the backup", 120, async () => {
      return /^shop +Completed /m.test(await runManualCommands("velero backup get")) || undefined;
    });
    await expectCompleted("the namespace is restored in a new cluster", RESTORE);
    expect(await checksums()).toEqual(written);
  });

  step("a destroy leaves nothing behind", async () => {
    await run.first.tofu("destroy", "-input=false", "-auto-approve");
    expect(await takeInventory(run.project.cloud)).toEqual(before);
    report(
      "velero",
      file,
      "One control plane and one worker. Each of two replicas has a volume with 20 MB of random bytes, which Velero stores in the lab's S3.",
      { head: ["what", "seconds"], rows },
    );
  });
});

/** A StatefulSet whose replicas write random bytes to their volumes, if there are none yet. */
function buildWriterObjects(): readonly object[] {
  const labels = { app: "data" };
  const metadata = { name: "data", namespace: NAMESPACE };
  const write = "busybox head -c 20000000 /dev/urandom >/data/new && busybox mv /data/new /data/random";
  const container = {
    name: "data",
    image: "docker.io/library/busybox:1",
    volumeMounts: [{ name: "data", mountPath: "/data" }],
    command: ["busybox", "sh", "-c", `[ -e /data/random ] || { ${write}; }; exec busybox sleep 1000000`],
    readinessProbe: { exec: { command: ["busybox", "ls", "/data/random"] }, periodSeconds: 1 },
  };
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  return [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: NAMESPACE } },
    {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata,
      spec: {
        serviceName: "data",
        replicas: REPLICAS.length,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers: [container] } },
        volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
      },
    },
  ];
}
