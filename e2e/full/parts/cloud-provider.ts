import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { schematicId } from "../../../constructs/machine/schematic";
import type { Checkout } from "../../lab/checkout";
import { buildImageConfig, CLUSTER } from "../../lab/cluster";
import { buildLabPart } from "../../lab/directory";
import { offerInstaller } from "../../lab/installers";
import { type LabProject, OPERATOR } from "../../lab/project";
import { recordVersions } from "../../lab/ran";
import { useRun } from "../../lab/run";
import { type Haystack, readPublicOutputs, search } from "../../lab/secrets";
import { bumpVersion } from "../../lab/versions";
import { Commands } from "../../support/commands";
import { type Inventory, takeInventory } from "../../support/inventory";
import { ClusterClient } from "../../support/kubernetes";
import { listServers } from "../../support/nova";
import { createScenario } from "../../support/scenario";
import { waitUntil } from "../../support/wait";
import { expectApply } from "../support/apply";
import { describeCrashes } from "../support/crashes";
import { applyObjects } from "../support/objects";
import { report, secondsSince } from "../support/report";
import { sendRequestsDuring, waitForAnswers } from "../support/steady-requests";
import { listVolumes as inCinder } from "../support/volumes";
import { makeZones, removeZones, ZONES } from "../support/zones";

const IMAGE = "docker.io/library/busybox:1";
const REPLICAS = [0, 1, 2];
const PROGRAMS = ["cloud-controller", "cinder-csi"] as const;
const EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";

/** Where the scenario begins: its chapter in the report, and how the cluster gets both. */
interface ScenarioOptions {
  readonly chapter: "cloud-provider" | "cloud-provider-later";
  readonly intro: string;
  /** What is done before the first apply with the section, by the cluster file without it. */
  readonly before?: (project: LabProject, first: Checkout, file: ClusterFile) => Promise<void>;
}

/** Tells how volumes and load balancers come into a cluster, live in it, and go. */
export function registerCloudProviderTests({ chapter, intro, before: begin }: ScenarioOptions): void {
  const scenario = createScenario();
  const { step, check } = scenario;
  // Once it is installed, credentials, upgrades and the hand-over do not depend on the age of the cluster.
  const inNewCluster = begin === undefined ? scenario : { step: () => undefined, check: () => undefined };
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let file: ClusterFile;
  let client: ClusterClient;
  /** The same client with a log of its own, since it prints credentials. */
  let privateClient: ClusterClient;
  let address: string;
  let before: Inventory;
  let seen: readonly { readonly what: string; readonly text: string }[] = [];

  /** Applies the cluster file while the Service is asked from outside. */
  const applied = async (what: string) => {
    const { result, calls, failed } = await sendRequestsDuring(address, () => expectApply(run.project, run.first));
    const { seconds, text } = result;
    rows.push([what, seconds, `${failed.length} of ${calls}`]);
    process.stderr.write(`${rows.at(-1)?.join(" | ") ?? ""}\n${failed.join("\n")}\n`);
    if (failed.length > 0) process.stderr.write(await describeCrashes(client));
    return { failed, text };
  };
  /** The cluster file with more keys in each pool. */
  const withPools = (keys: object): ClusterFile => ({
    ...file,
    workers: Object.fromEntries(Object.entries(file.workers ?? {}).map(([name, pool]) => [name, { ...pool, ...keys }])),
  });
  const make = (...items: readonly object[]) => applyObjects(client, run.project.directory, ...items);
  const written = () =>
    Promise.all(REPLICAS.map((index) => client.kubectl("exec", `data-${index}`, "--", "busybox", "cat", "/data/name")));
  const expectData = async () => {
    await client.kubectl("rollout", "status", "statefulset/data", "--timeout=300s");
    expect(await written()).toEqual(REPLICAS.map((index) => `data-${index}\n`));
  };
  /** Credentials in the cluster, each with its secret. */
  const credentials = () =>
    Promise.all(
      PROGRAMS.map(async (program) => {
        const path = "jsonpath={.data.cloud\\.conf}";
        const data = await privateClient.kubectl("-n", program, "get", "secret", "cloud", "-o", path);
        const conf = Buffer.from(data, "base64").toString();
        const value = (key: string) => new RegExp(`^${key} *= *"?([^"\\n]+)`, "m").exec(conf)?.[1] ?? "";
        return { what: program, id: value("application-credential-id"), text: value("application-credential-secret") };
      }),
    );
  const serverIds = async () =>
    new Map(Array.from(await listServers(run.project.cloud), ([name, { id }]) => [name, id] as const));
  const getCredentialsPath = () => `/v3/users/${run.project.cloud.userId}/application_credentials`;
  /** Names of the application credentials that applies have made, by ID. */
  const listCredentials = async () => {
    const { application_credentials: all } = await run.project.cloud.get<{
      application_credentials: { id: string; name: string }[];
    }>("identity", getCredentialsPath());
    return new Map(all.filter(({ name }) => name.startsWith(`${CLUSTER}/`)).map(({ id, name }) => [id, name]));
  };

  /** Creates an application credential as the manual says, and writes its clouds.yaml. */
  const createCredential = async (name: string, ...roles: readonly string[]) => {
    const { application_credential: made } = await run.project.cloud.send<{
      application_credential: { id: string; secret: string };
    }>("POST", "identity", getCredentialsPath(), {
      application_credential: { name, roles: roles.map((role) => ({ name: role })) },
    });
    const auth = { application_credential_id: made.id, application_credential_secret: made.secret };
    const credentialsFile = join(run.first.directory, `${name}.yaml`);
    writeFileSync(credentialsFile, stringify({ clouds: { openstack: { auth } } }), { mode: 0o600 });
    return { id: made.id, credentialsFile };
  };

  step("the lab is set up with the cloud provider's images and three availability zones", async () => {
    await buildLabPart("cloud-provider");
    await makeZones(run.project.admin);
  });

  step("one apply installs the cloud controller and Cinder CSI, each with an application credential", async () => {
    const pool = { ...run.file.workers.general, count: 1 };
    const without: ClusterFile = {
      ...run.file,
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: Object.fromEntries(Object.entries(ZONES).map(([name, zone]) => [name, { ...pool, zones: [zone] }])),
      access: { ...run.file.access, nodePorts: [`${OPERATOR}/32`] },
    };
    file = {
      ...without,
      openstack: { keepPersistentVolumes: false },
      cloudProvider: { loadBalancers: {}, volumes: {} },
    };
    before = await takeInventory(run.project.cloud);
    await begin?.(run.project, run.first, without);
    const old = await serverIds();
    await run.first.prepare(file);
    const { seconds } = await expectApply(run.project, run.first);
    rows.push([begin === undefined ? "the cluster is created" : "the running cluster gets both", seconds, "-"]);
    if (old.size > 0) expect(await serverIds()).toEqual(old);
    client = run.first.client();
    const ownLog = join(run.project.directory, "unseen");
    mkdirSync(ownLog, { mode: 0o700 });
    privateClient = new ClusterClient(new Commands(ownLog, process.env, OPERATOR), client);
    seen = await credentials();
    expect((await listCredentials()).size).toBe(PROGRAMS.length);
    await run.first.expectNoDiff();
  });

  step("three replicas in three zones write to volumes of their own, and a Service gets an address", async () => {
    const labels = { app: "data" };
    const container = {
      name: "data",
      image: IMAGE,
      volumeMounts: [{ name: "data", mountPath: "/data" }],
      command: [
        "busybox",
        "sh",
        "-c",
        "[ -e /data/name ] || busybox hostname >/data/name; busybox cp /data/name /tmp/index.html; exec busybox httpd -f -p 8080 -h /tmp",
      ],
      readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
      lifecycle: { preStop: { exec: { command: ["busybox", "sleep", "15"] } } },
    };
    const spread = { maxSkew: 1, topologyKey: "topology.kubernetes.io/zone", whenUnsatisfiable: "DoNotSchedule" };
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    await make(
      { apiVersion: "v1", kind: "Service", metadata: { name: "data" }, spec: { clusterIP: "None", selector: labels } },
      {
        apiVersion: "apps/v1",
        kind: "StatefulSet",
        metadata: { name: "data" },
        spec: {
          serviceName: "data",
          replicas: REPLICAS.length,
          selector: { matchLabels: labels },
          template: {
            metadata: { labels },
            spec: {
              topologySpreadConstraints: [{ ...spread, labelSelector: { matchLabels: labels } }],
              containers: [container],
            },
          },
          volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
        },
      },
      {
        apiVersion: "policy/v1",
        kind: "PodDisruptionBudget",
        metadata: { name: "data" },
        spec: { minAvailable: REPLICAS.length - 1, selector: { matchLabels: labels } },
      },
      {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "web" },
        spec: { type: "LoadBalancer", selector: labels, ports: [{ port: 80, targetPort: 8080 }] },
      },
    );
    const start = Date.now();
    await expectData();
    rows.push(["three volumes are created, attached and written", secondsSince(start), "-"]);
    const path = "jsonpath={.status.loadBalancer.ingress[0].ip}";
    address = await waitUntil("the Service to have an address", 180, async () => {
      const ip = await client.kubectl("get", "service", "web", "-o", path);
      return ip === "" ? undefined : ip;
    });
    await waitForAnswers(address, 120);
  });

  check("each PersistentVolume is in its node's zone, and has a node affinity for that zone", async () => {
    const all = [...(await listServers(run.project.cloud)).values()];
    const zones = (await inCinder(run.project.cloud)).map(({ availability_zone: zone, attachments }) => [
      zone,
      all.find(({ id }) => id === attachments[0]?.server_id)?.["OS-EXT-AZ:availability_zone"],
    ]);
    const desired = Object.values(ZONES).sort();
    expect(zones.sort()).toEqual(desired.map((zone) => [zone, zone]));
    const path = "jsonpath={.items[*].spec.nodeAffinity.required.nodeSelectorTerms[*].matchExpressions[*].values[*]}";
    expect((await client.kubectl("get", "persistentvolumes", "-o", path)).split(" ").sort()).toEqual(desired);
  });

  check("the tested versions are recorded in e2e/ran.json", () =>
    recordVersions(client, run.first.stack, file, chapter),
  );

  check("npm run check finds that volumes and load balancers work", async () => {
    const args = ["bin/run.mjs", "bin/check.ts", "--timeout=300"];
    const { text } = await run.project.commands.attempt("node", args, { cwd: run.first.directory });
    expect(text).toMatch(/ok +volumes +cinder: written on \S+, read on \S+/);
    expect(text).toMatch(/ok +load balancers +\S+ answers this machine/);
  });

  step("a volume restored from a VolumeSnapshot has the same data", async () => {
    const snapshot = { apiGroup: "snapshot.storage.k8s.io", kind: "VolumeSnapshot", name: "taken" };
    await make({
      apiVersion: "snapshot.storage.k8s.io/v1",
      kind: "VolumeSnapshot",
      metadata: { name: "taken" },
      spec: { source: { persistentVolumeClaimName: "data-data-0" } },
    });
    await client.wait(180, "--for=jsonpath={.status.readyToUse}=true", "volumesnapshot/taken");
    // Cinder restores a snapshot only in the zone of its volume.
    const labelSelector = { matchLabels: { "statefulset.kubernetes.io/pod-name": "data-0" } };
    const beside = [{ topologyKey: "topology.kubernetes.io/zone", labelSelector }];
    const affinity = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: beside } };
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "copy" } }];
    const mounted = { volumeMounts: [{ name: "data", mountPath: "/data" }], command: ["busybox", "cat", "/data/name"] };
    await make(
      {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: { name: "copy" },
        spec: {
          accessModes: ["ReadWriteOnce"],
          dataSource: snapshot,
          resources: { requests: { storage: "1Gi" } },
        },
      },
      {
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: "reader" },
        spec: { restartPolicy: "Never", affinity, volumes, containers: [{ name: "reader", image: IMAGE, ...mounted }] },
      },
    );
    await client.wait(240, "--for=jsonpath={.status.phase}=Succeeded", "pod/reader");
    expect(await client.kubectl("logs", "reader")).toBe("data-0\n");
  });

  inNewCluster.step("cloudProvider.renewal replaces the application credentials without a failed request", async () => {
    const old = await listCredentials();
    file = { ...file, cloudProvider: { ...file.cloudProvider, renewal: 1 } };
    await run.first.synth(file);
    expect((await applied("new credentials")).failed).toEqual([]);
    const now = await listCredentials();
    expect([now.size, [...now.keys()].filter((id) => old.has(id))]).toEqual([PROGRAMS.length, []]);
    const used = await credentials();
    expect(used.map(({ id }) => id).sort()).toEqual([...now.keys()].sort());
    seen = [...seen, ...used];
  });

  step("replacing all workers in one apply fails no request, and every replica keeps its data", async () => {
    const old = await serverIds();
    file = withPools({ replace: { all: 1 } });
    await run.first.synth(file);
    // With the budget, each worker leaves only after the pod of the one before it has found its zone again.
    const { text, failed } = await applied("three workers get new servers in one apply");
    expect(failed).toEqual([]);
    expect(text).not.toContain("may still send connections");
    await expectData();
    const kept = [...(await serverIds())].filter(([name, id]) => old.get(name) === id).map(([name]) => name);
    expect(kept.sort()).toEqual([`${CLUSTER}-control-plane-0`, `${CLUSTER}-lb`]);
  });

  inNewCluster.step("credentials from credentialsFile replace the generated ones, which are deleted", async () => {
    const balancers = await createCredential("balancers", "member", "reader", "load-balancer_member");
    const volumes = await createCredential("volumes", "member", "reader");
    const cloudProvider = {
      loadBalancers: { credentialsFile: balancers.credentialsFile },
      volumes: { credentialsFile: volumes.credentialsFile },
    };
    file = { ...file, cloudProvider };
    await run.first.synth(file);
    expect((await applied("credentials from files")).failed).toEqual([]);
    const used = await credentials();
    expect([used.map(({ id }) => id), (await listCredentials()).size]).toEqual([[balancers.id, volumes.id], 0]);
    seen = [...seen, ...used];
  });

  inNewCluster.check(
    "an upgrade of Talos fails no request: each worker leaves the load balancer before it reboots",
    async () => {
      // Another schematic is another Talos to install, and the only control plane stays as it is.
      const schematic = { extensions: ["siderolabs/util-linux-tools"], kernelArgs: [] };
      offerInstaller(schematic, run.file.talos.version);
      file = withPools({ image: buildImageConfig(schematic) });
      await run.first.synth(file);
      const { text, failed } = await applied("three workers are upgraded");
      expect(text).not.toContain("may still send connections");
      const upgraded = text.match(new RegExp(` runs Talos .*${schematicId(schematic)}`, "g"));
      expect(upgraded).toHaveLength(REPLICAS.length);
      await expectData();
      const excluded = await client.kubectl("get", "nodes", "-l", EXCLUDED, "-o", "name");
      expect(excluded.trim()).toBe(`node/${CLUSTER}-control-plane-0`);
      expect(failed).toEqual([]);
    },
  );

  inNewCluster.check(
    "an upgrade of Kubernetes fails no request, although kube-proxy starts again on every node",
    async () => {
      const version = bumpVersion(run.file.kubernetes.version, "patch");
      file = { ...file, kubernetes: { version } };
      await run.first.synth(file);
      const { failed } = await applied("Kubernetes is upgraded");
      const path = "jsonpath={.items[*].spec.containers[0].image}";
      const images = await client.kubectl("-n", "kube-system", "get", "pods", "-l", "k8s-app=kube-proxy", "-o", path);
      expect(images.split(" ").filter((image) => image.endsWith(`:${version}`))).toHaveLength(REPLICAS.length + 1);
      expect(failed).toEqual([]);
    },
  );

  inNewCluster.step("after credentialsFile is removed, the apply generates application credentials again", async () => {
    file = { ...file, cloudProvider: { loadBalancers: {}, volumes: {} } };
    await run.first.synth(file);
    await expectApply(run.project, run.first);
    const used = await credentials();
    expect(used.map(({ id }) => id).sort()).toEqual([...(await listCredentials()).keys()].sort());
    seen = [...seen, ...used];
  });

  check("no application credential appears in the state, the plan, cdktf.out or the logs", async () => {
    await run.first.tofu("plan", "-input=false", "-out=looked-at");
    const plan: Haystack = { name: "plan as JSON", text: await run.first.tofu("show", "-json", "looked-at") };
    expect(seen.map(({ text }) => text.length > 20)).toEqual(seen.map(() => true));
    expect(search([plan, ...readPublicOutputs(run.project, run.first)], seen)).toEqual([]);
  });

  inNewCluster.step("after cloudProvider is emptied, existing volumes and load balancers keep working", async () => {
    const nodePorts = [...(file.access.nodePorts ?? []), run.file.network.create.cidr];
    await run.first.synth({ ...file, cloudProvider: {}, access: { ...file.access, nodePorts } });
    await applied("the section leaves the file");
    // Longer than the load balancer takes to give a worker up.
    const { failed } = await sendRequestsDuring(address, () => new Promise((resolve) => setTimeout(resolve, 60_000)));
    expect(failed).toEqual([]);
    await expectData();
    expect((await listCredentials()).size).toBe(PROGRAMS.length);
    await run.first.expectNoDiff();
  });

  step("a destroy leaves no load balancer, floating IP, volume, snapshot or credential", async () => {
    const start = Date.now();
    await run.first.tofu("destroy", "-input=false", "-auto-approve");
    rows.push(["the cluster is destroyed", secondsSince(start), "-"]);
    expect(await takeInventory(run.project.cloud)).toEqual(before);
    expect([...(await listCredentials()).values()]).toEqual([]);
  });

  scenario.record(() => {
    report(
      chapter,
      file,
      `${intro} A StatefulSet has a volume for each of three replicas, of which a budget keeps two, and a Service of type LoadBalancer is asked five times a second from outside.`,
      { head: ["what", "seconds", "failed requests"], rows },
    );
  });

  afterAll(async () => {
    if (scenario.passed()) await removeZones(run.project.admin);
  });
}
