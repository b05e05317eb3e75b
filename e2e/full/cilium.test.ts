import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { NEW_CLUSTERS } from "../../constructs/config/releases";
import { buildShippedFile, CLUSTER } from "../lab/cluster";
import { getLabDirectory } from "../lab/directory";
import { serverReaches } from "../lab/reach";
import { destroyAndExpectEmpty, useRunWith } from "../lab/run";
import { bumpVersion } from "../lab/versions";
import { readCiliumRelease, type Release } from "../support/helm";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import { expectApply } from "./support/apply";
import { countOperators, listInstallerObjects, waitForAgents } from "./support/cilium";
import { report, secondsSince } from "./support/report";
import * as neutron from "../support/neutron";

type Cilium = NonNullable<NonNullable<ClusterFile["cni"]>["cilium"]>;

const CONTROL_PLANE = `${CLUSTER}-control-plane-0`;
const WORKER = `${CLUSTER}-general-0`;
const NODES = [CONTROL_PLANE, WORKER];
/** The two charts that the lab has: see lab/lib/settings.sh. */
const OLDER = "1.20.2";
const SHIPPED = "1.20.5";
const UPGRADED = { kubernetes: { version: bumpVersion(NEW_CLUSTERS.kubernetes, "patch") } };
/** Lets agents serve metrics, on a port of their nodes. */
const METRICS = { prometheus: { enabled: true, port: 9962 } };

describe("Cilium survives new values, upgrades and a hand-over", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRunWith(buildShippedFile, scenario);
  const rows: (string | number)[][] = [];
  let client: ClusterClient;

  step("one apply installs the version of Cilium that the file names", async () => {
    client = run.first.client();
    await apply("installed", { version: OLDER });
    await expectReady();
    await waitForAgents(client, OLDER, NODES.length);
    expect(await release()).toMatchObject({ chart: OLDER });
    expect(await metricsAreOpen()).toBe(false);
  });

  step("changed Cilium values take effect in one apply: the agents' metrics port opens", async () => {
    await apply("`values` changed", { version: OLDER, values: METRICS });
    expect(await release()).toMatchObject({ chart: OLDER, values: METRICS });
    await waitUntil("the metrics to be open", 300, async () => ((await metricsAreOpen()) ? true : undefined));
  });

  step("removing the Cilium version from the file keeps the installed version", async () => {
    await apply("`version` taken out", { values: METRICS });
    expect(await release()).toMatchObject({ chart: OLDER, values: METRICS });
    await waitForAgents(client, OLDER, NODES.length);
  });

  step("changing the Cilium version replaces the agents and keeps the values", async () => {
    await apply("`version` changed", { version: SHIPPED, values: METRICS });
    expect(await release()).toMatchObject({ chart: SHIPPED, values: METRICS });
    await waitForAgents(client, SHIPPED, NODES.length);
  });

  step("only one Cilium installer Job remains, and upgrade-k8s leaves the Helm release unchanged", async () => {
    const before = await release();
    expect(await listInstallerObjects(client, "jobs")).toHaveLength(1);
    await upgradeKubernetes("`upgrade-k8s`, to the next version");
    const nodes = await client.nodes();
    const versions = NODES.map((name) => nodes.get(name)?.status.nodeInfo.kubeletVersion);
    expect(versions).toEqual(NODES.map(() => UPGRADED.kubernetes.version));
    expect(await listInstallerObjects(client, "jobs")).toHaveLength(1);
    expect(await release()).toEqual(before);
  });

  step("install: false removes the Cilium installer, and upgrade-k8s does not bring it back", async () => {
    const before = await release();
    expect(await listInstallerObjects(client, "clusterrolebindings")).toEqual(["cilium-install"]);
    await apply("`install: false`", { values: METRICS, install: false }, UPGRADED);
    expect(await listInstallerObjects(client, "jobs,serviceaccounts,clusterrolebindings")).toEqual([]);
    await upgradeKubernetes("`upgrade-k8s`, to the version that runs");
    expect(await listInstallerObjects(client, "jobs,serviceaccounts,clusterrolebindings")).toEqual([]);
    expect(await release()).toEqual(before);
  });

  step("with install: false, an apply does not revert a manual helm upgrade of Cilium", async () => {
    await upgradeRelease("--set=operator.replicas=1");
    const theirs = await release();
    expect(theirs).toMatchObject({ values: { ...METRICS, operator: { replicas: 1 } } });
    const patches = {
      ...run.file.patches,
      controlPlane: [{ machine: { nodeAnnotations: { "example.org/a": "b" } } }],
    };
    await apply("a patch changed", { values: METRICS, install: false }, { ...UPGRADED, patches });
    expect((await client.nodes()).get(CONTROL_PLANE)?.metadata.annotations).toMatchObject({ "example.org/a": "b" });
    expect(await release()).toEqual(theirs);
    expect(await countOperators(client)).toBe(1);
    await waitForAgents(client, SHIPPED, NODES.length);
    await expectReady();
  });

  step("a destroy leaves nothing behind", async () => {
    await destroyAndExpectEmpty(run);
  });

  afterAll(() => {
    if (!scenario.passed()) return;
    report("cilium", run.file, "One control plane and one worker. After each apply, a plan had no difference.", {
      head: ["what happened", "seconds", "Helm's revision, and its chart"],
      rows,
    });
  });

  /** Applies the file with these changes, after which there is no difference. */
  const apply = async (what: string, cilium: Cilium, rest: Partial<ClusterFile> = {}) => {
    const file: ClusterFile = {
      ...run.file,
      image: { ...run.file.image, keep: false },
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: { general: { ...run.file.workers.general, count: 1 } },
      manifests: { kubeletServingCertApprover: false, metricsServer: false },
      cni: { cilium: { ...run.file.cni.cilium, ...cilium } },
      ...rest,
    };
    await run.first.prepare(file);
    const { seconds } = await expectApply(run.project, run.first);
    await run.first.expectNoDiff();
    await note(what, seconds);
  };

  const upgradeKubernetes = async (what: string) => {
    const start = Date.now();
    await client.talosctl("-n", await addressOf(CONTROL_PLANE), "upgrade-k8s", "--to", UPGRADED.kubernetes.version);
    await note(what, secondsSince(start));
  };

  const upgradeRelease = async (...values: string[]) => {
    const start = Date.now();
    const chart = ["oci://127.0.0.1:5055/cilium/charts/cilium", "--plain-http", `--version=${SHIPPED}`];
    const where = ["--kubeconfig", client.kubeconfig, "--namespace=kube-system"];
    const helm = join(getLabDirectory(), "cache", "bin", "helm");
    await run.project.commands.run(helm, ["upgrade", "cilium", ...chart, ...where, "--reuse-values", ...values]);
    await note("`helm upgrade` by somebody else", secondsSince(start));
  };

  const note = async (what: string, seconds: number) => {
    const { revision, chart } = await release();
    rows.push([what, seconds, `${revision}: ${chart}`]);
  };

  const release = async (): Promise<Release> => {
    const found = await readCiliumRelease(client);
    if (found === undefined) throw new Error("Helm has no release of Cilium in this cluster");
    return found;
  };

  const expectReady = async () => {
    const nodes = await client.nodes();
    expect(NODES.filter((name) => !isReady(nodes.get(name)))).toEqual([]);
  };

  const addressOf = async (node: string) => (await neutron.getNodeAddresses(run.project.cloud, [node]))[node] ?? "";

  const metricsAreOpen = async () => {
    const worker = (await listServers(run.project.cloud)).get(WORKER)?.id ?? "";
    return serverReaches(worker, await addressOf(CONTROL_PLANE), METRICS.prometheus.port);
  };
});
