import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { buildShippedFile, CLUSTER } from "../lab/cluster";
import { destroyAndExpectEmpty, useRunWith } from "../lab/run";
import type { ClusterClient } from "../support/kubernetes";
import { createScenario } from "../support/scenario";
import { expectApply, listErrors } from "./support/apply";
import { interruptApply } from "./support/interrupt";
import { unlock } from "./support/kill";
import { report } from "./support/report";
import { serveTexts, type TextServer } from "./support/text-server";
import * as neutron from "../support/neutron";

const CONTROL_PLANE = `${CLUSTER}-control-plane-0`;
const SHIPPED = join(__dirname, "..", "..", "manifests", "metrics-server.yaml");

/** Somebody's tool: what it says of itself, and settings that people change. */
const formatToolManifest = (version: string, color = "blue") => `apiVersion: v1
kind: ConfigMap
metadata: { name: tool, namespace: default }
data: { version: "${version}", color: ${color} }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: tool-constant, namespace: default }
data: { color: blue }
`;

describe("manifests follow the cluster file, keep edits, and can be handed over", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRunWith(buildShippedFile, scenario);
  const rows: (string | number)[][] = [];
  let client: ClusterClient;
  let texts: TextServer | undefined;
  let metricsServer: string;

  step("one apply installs a manifest from a URL, and the shipped metrics-server", async () => {
    client = run.first.client();
    texts = await serveTexts({
      "v1.0.0/tool.yaml": formatToolManifest("1.0.0"),
      "v1.1.0/tool.yaml": formatToolManifest("1.1.0"),
      "v1.2.0/tool.yaml": formatToolManifest("1.2.0"),
      "v1.3.0/tool.yaml": formatToolManifest("1.3.0", "green"),
    });
    await apply("installed", "v1.0.0");
    expect(await settings("tool")).toEqual({ version: "1.0.0", color: "blue" });
    metricsServer = await identity();
  });

  step("a new version in a manifest's URL updates its objects and keeps manual edits", async () => {
    for (const name of ["tool", "tool-constant"]) await edit(name);
    const { text } = await apply("another version in the URL", "v1.1.0");
    expect(text).toMatch(/^ +~ "[^"]*\/\*\/tool\.yaml" += "v1\.0\.0" -> "v1\.1\.0"$/m);
    expect(text).toContain("ConfigMap/default/tool keeps what was edited in Kubernetes: .data.color");
    expect(await settings("tool")).toEqual({ version: "1.1.0", color: "red" });
    expect(await settings("tool-constant")).toEqual({ color: "red" });
  });

  step("a manifest update that is killed before it changes any object is completed by the next apply", async () => {
    await run.first.prepare(fileWith("v1.2.0"));
    await interruptApply(run.project, run.first, /is changed now/, 10_000, "SIGKILL", []);
    await unlock(run.project, run.first);
    expect(await settings("tool")).toMatchObject({ version: "1.1.0" });
    await apply("killed, then applied again", "v1.2.0");
    expect(await settings("tool")).toEqual({ version: "1.2.0", color: "red" });
  });

  step(
    "a manifest change that conflicts with a manual edit fails the apply, unless FORCE_MANIFESTS is set",
    async () => {
      await run.first.prepare(fileWith("v1.3.0"));
      const refused = await expectApply(run.project, run.first).catch(String);
      expect(refused).toContain(
        "it was edited in Kubernetes where the manifest has changed: .data.color (by kubectl-edit)",
      );
      expect(await settings("tool")).toEqual({ version: "1.2.0", color: "red" });
      const env = { FORCE_MANIFESTS: "ConfigMap/default/tool" };
      const forced = await expectApply(run.project, run.first, [], undefined, env);
      expect(listErrors(forced)).toEqual([]);
      expect(await settings("tool")).toEqual({ version: "1.3.0", color: "green" });
      await run.first.expectNoDiff();
    },
  );

  step("objects of manifests that are removed from the file stay in the cluster, even after upgrade-k8s", async () => {
    await apply("both taken out of the file", undefined);
    const version = (await client.nodes()).get(CONTROL_PLANE)?.status.nodeInfo.kubeletVersion ?? "";
    await client.talosctl("-n", await address(), "upgrade-k8s", "--to", version);
    expect(await identity()).toBe(metricsServer);
    expect(await settings("tool")).toEqual({ version: "1.3.0", color: "green" });
  });

  step("kubectl apply --server-side takes over the released metrics-server without a conflict", async () => {
    await client.kubectl("apply", "--server-side", "-f", SHIPPED);
    expect(await identity()).toBe(metricsServer);
    const managers = await client.kubectl(
      "get",
      "deployment",
      "metrics-server",
      "--namespace",
      "kube-system",
      "--show-managed-fields",
      "-o",
      "jsonpath={.metadata.managedFields[*].manager}",
    );
    expect(managers.split(" ")).not.toContain("talos");
  });

  step("a destroy leaves nothing behind", async () => {
    await destroyAndExpectEmpty(run);
  });

  afterAll(() => {
    texts?.close();
    if (!scenario.passed()) return;
    report("manifests", run.file, "One control plane and one worker. After each apply, a plan had no difference.", {
      head: ["what happened", "seconds"],
      rows,
    });
  });

  /** The file with this version of the tool; without one, also without metrics-server. */
  const fileWith = (version: string | undefined): ClusterFile => ({
    ...run.file,
    image: { ...run.file.image, keep: false },
    controlPlane: { ...run.file.controlPlane, count: 1 },
    workers: { general: { ...run.file.workers.general, count: 1 } },
    manifests: {
      allowHttp: true,
      metricsServer: version !== undefined,
      extra: version === undefined ? [] : [`${texts?.url ?? ""}/${version}/tool.yaml`],
    },
  });

  const apply = async (what: string, version: string | undefined) => {
    await run.first.prepare(fileWith(version));
    const applied = await expectApply(run.project, run.first);
    await run.first.expectNoDiff();
    rows.push([what, applied.seconds]);
    return applied;
  };

  const settings = async (name: string) =>
    JSON.parse(await client.kubectl("get", "configmap", name, "-o", "jsonpath={.data}")) as unknown;

  const edit = (name: string) =>
    client.kubectl(
      "patch",
      "configmap",
      name,
      "--field-manager=kubectl-edit",
      "--type=merge",
      "--patch",
      JSON.stringify({ data: { color: "red" } }),
    );

  /** The pod of metrics-server, which stays unless somebody changes its template. */
  const identity = () =>
    client.kubectl(
      "get",
      "pods",
      "--namespace",
      "kube-system",
      "--selector",
      "k8s-app=metrics-server",
      "-o",
      "jsonpath={.items[*].metadata.uid}",
    );

  const address = async () => (await neutron.getNodeAddresses(run.project.cloud, [CONTROL_PLANE]))[CONTROL_PLANE] ?? "";
});
