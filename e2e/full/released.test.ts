import type { ClusterFile } from "../../constructs/config/cluster";
import { plan } from "../edits/plan";
import { Checkout } from "../lab/checkout";
import { buildFlannelFile, CLUSTER, readMirrorPatch, WORKERS } from "../lab/cluster";
import type { LabProject } from "../lab/project";
import { useRunWith } from "../lab/run";
import { takeInventory } from "../support/inventory";
import { isReady } from "../support/kubernetes";
import { getNodeAddresses } from "../support/neutron";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { expectApply } from "./support/apply";
import { killApply, unlock } from "./support/kill";
import { checkOutRelease, IMAGE, prepareReleases, RELEASE_DEFAULTS, RELEASED } from "./support/releases";
import { listVolumes } from "./support/volumes";

/** What costs users a node, an address or data when a plan takes it away. */
const STATEFUL_RESOURCES =
  /compute_instance|_port_v2|floatingip|network_v2|subnet|router|volume|loadbalancer|recordset/;

/** One control plane, and one worker with a volume. */
const buildSmallFile = (project: LabProject, factoryUrl: string) => {
  const { controlPlane, workers, ...file } = buildFlannelFile(project, factoryUrl);
  return {
    ...file,
    cni: { kind: "flannel" as const },
    controlPlane: { ...controlPlane, count: 1 },
    workers: { general: { ...workers.general, count: 1, volumes: [{ name: "data", sizeGiB: 1 }] } },
  };
};

/** A cluster file that all releases read. */
const buildFile = (project: LabProject, factoryUrl: string) => ({
  ...buildSmallFile(project, factoryUrl),
  ...RELEASE_DEFAULTS,
});

describe.each(Object.entries(RELEASED))("a cluster made with %s", (_, commit) => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRunWith(buildFile, scenario);
  let released: Checkout;
  let made: unknown;

  step("an earlier release creates a running cluster", async () => {
    await prepareReleases(run.project);
    released = new Checkout(run.project, "released", CLUSTER, checkOutRelease(commit, run.project.directory));
    await released.prepare(run.file);
    await released.tofu("apply", "-input=false", "-auto-approve");
    made = await listDaemonSetPods();
  });

  step("for a cluster from an earlier release, the plan deletes no server, network, address or volume", async () => {
    run.first.copySecretsFrom(released);
    await run.first.prepare(run.file);
    const planned = await plan(run.project, run.first, run.file);
    process.stderr.write(`${planned.lost.join("\n") || "nothing"} is replaced or destroyed\n`);
    expect(planned).toMatchObject({ passes: true, kept: [] });
    expect(planned.lost.filter((address) => STATEFUL_RESOURCES.test(address))).toEqual([]);
  });

  step(
    "applying the current version to an older cluster replaces no server and restarts no DaemonSet pod",
    async () => {
      const before = await ids();
      await run.first.tofu("apply", "-input=false", "-auto-approve");
      expect(await ids()).toEqual(before);
      expect(await listDaemonSetPods()).toEqual(made);
      // Where nothing was to do, this machine has no kubeconfig.
      expect([...(await released.client().nodes()).values()].map(isReady)).toEqual([true, true]);
      await run.first.expectNoDiff();
    },
  );

  step("a destroy leaves only the data volume behind", async () => {
    const end = ["destroy", "-input=false", "-auto-approve", "-var", "protect=false", "-suppress-forget-errors"];
    await run.first.tofu(...end);
    const left = await takeInventory(run.project.cloud);
    const volumes = [`${WORKERS[0] ?? ""}-data`];
    expect({ ...left, images: left["images"]?.filter((name) => name !== IMAGE) }).toEqual({ ...run.before, volumes });
    for (const { id } of await listVolumes(run.project.cloud)) {
      await run.project.cloud.send("DELETE", "volumev3", `/volumes/${id}`);
    }
  });

  const ids = async () => Array.from(await listServers(run.project.cloud), ([name, { id }]) => [name, id]);

  /** Pods of DaemonSets, which stay with their node, and how often their containers have started. */
  const listDaemonSetPods = async () => {
    const pods = JSON.parse(await released.client().kubectl("-n", "kube-system", "get", "pods", "-o", "json")) as {
      items: {
        metadata: { uid: string; ownerReferences?: { kind: string }[] };
        status: { containerStatuses: { restartCount: number }[] };
      }[];
    };
    return pods.items
      .filter(({ metadata }) => metadata.ownerReferences?.[0]?.kind === "DaemonSet")
      .map(({ metadata, status }) => [metadata.uid, ...status.containerStatuses.map((one) => one.restartCount)])
      .sort();
  };
});

/** Talos takes it over by a reboot only. */
const REBOOT = { machine: { env: { GRPC_GO_LOG_SEVERITY_LEVEL: "info" } } };

/** Which apply of which release is killed, and at which line. */
const KILLS = ["60e8eaa", "c3bdb107"].flatMap((commit) => [
  { commit, what: "a first apply", moment: /the Kubernetes API on /, isChange: false },
  { commit, what: "a change of running nodes", moment: /e2e-general-0 reboots for its machine config/, isChange: true },
]);

describe.each(KILLS)("$what by $commit is killed", ({ commit, moment, isChange }) => {
  const scenario = createScenario();
  const { step } = scenario;
  // Only c3bdb107 supports the versions that the lab has built anyway.
  const needsOldVersions = commit !== "c3bdb107";
  const run = useRunWith<ClusterFile>(needsOldVersions ? buildFile : buildSmallFile, scenario);

  step("the current version completes a killed apply of an earlier release, and keeps the servers", async () => {
    if (needsOldVersions) await prepareReleases(run.project);
    const sources = checkOutRelease(commit, run.project.directory);
    const released = new Checkout(run.project, "released", CLUSTER, sources);
    await released.prepare(run.file);
    const change = {
      talos: { ...run.file.talos, allowReboots: true },
      patches: { global: [readMirrorPatch(), REBOOT] },
    };
    const file = isChange ? { ...run.file, ...change } : run.file;
    if (isChange) {
      await released.tofu("apply", "-input=false", "-auto-approve");
      await released.synth(file);
    }
    await killApply(run.project, released, moment, "all");
    await unlock(run.project, released);
    const made = await listServers(run.project.cloud);

    run.first.copySecretsFrom(released);
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    expect([...(await listServers(run.project.cloud)).values()].map(({ id }) => id).sort()).toEqual(
      [...made.values()].map(({ id }) => id).sort(),
    );
    // The machine that had the cluster made has its kubeconfig.
    const client = (isChange ? released : run.first).client();
    const nodes = [...(await client.nodes()).values()];
    expect(nodes.map((node) => [isReady(node), node.spec.unschedulable ?? false])).toEqual([
      [true, false],
      [true, false],
    ]);
    if (isChange) {
      const addresses = Object.values(
        await getNodeAddresses(
          run.project.cloud,
          nodes.map(({ metadata }) => metadata.name),
        ),
      );
      for (const address of addresses) {
        expect(await client.talosctl("-n", address, "get", "mc", "-o", "yaml")).toContain("GRPC_GO_LOG_SEVERITY_LEVEL");
      }
    }
    await run.first.expectNoDiff();
  });
});
