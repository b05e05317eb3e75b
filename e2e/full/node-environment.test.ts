import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { buildImageConfig, CLUSTER, readMirrorPatch } from "../lab/cluster";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { readPublicOutputs, search } from "../lab/secrets";
import { type ClusterClient, isReady, type Node } from "../support/kubernetes";
import { parseMachineConfig, readUserData, listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { expectApply } from "./support/apply";
import { report } from "./support/report";
import { listVolumes } from "./support/volumes";

const CONTROL_PLANE = `${CLUSTER}-control-plane-0`;
const WORKER = `${CLUSTER}-general-0`;
const PASSWORD = randomBytes(16).toString("hex");
const TUNNEL = "tunnel.example.org";
const REGISTRY = "registry.example.org:5000";
const ISSUER = "https://login.example.org";
const OTHER_IMAGE = buildImageConfig({
  extensions: ["siderolabs/qemu-guest-agent", "siderolabs/gvisor"],
  kernelArgs: ["quiet"],
});

describe("nodes use the services of their environment, and control planes run workloads", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  let file: ClusterFile;
  let client: ClusterClient;
  let nodes: Map<string, Node>;
  let seconds: number;

  step("a CA certificate and a registry password are written to files", async () => {
    const own = join(run.first.directory, "own");
    mkdirSync(own);
    writeFileSync(join(own, "registry"), `robot:${PASSWORD}\n`);
    await run.project.commands.run("openssl", [
      "req",
      "-x509",
      "-newkey",
      "ec",
      "-pkeyopt",
      "ec_paramgen_curve:prime256v1",
      "-nodes",
      "-subj",
      "/CN=Example CA",
      "-keyout",
      "/dev/null",
      "-out",
      join(own, "ca.pem"),
    ]);
    file = buildDesired();
  });

  step("a worker joins the cluster with discovery turned off", async () => {
    await run.first.prepare(file);
    ({ seconds } = await expectApply(run.project, run.first));
    client = run.first.client();
    nodes = await client.nodes();
    expect([CONTROL_PLANE, WORKER].map((name) => isReady(nodes.get(name)))).toEqual([true, true]);
  });

  check("a control plane has the configured labels, annotations and taints, plus the default taint", () => {
    const { metadata, spec } = nodes.get(CONTROL_PLANE) ?? {};
    expect(metadata?.labels).toMatchObject({ "node-role.kubernetes.io/infra": "" });
    expect(metadata?.annotations).toMatchObject({ "example.org/owner": "platform team" });
    const taints = (spec?.taints ?? []).map(({ key, effect }) => `${key}:${effect}`);
    expect(taints.sort()).toEqual([
      "example.org/infra:PreferNoSchedule",
      "node-role.kubernetes.io/control-plane:NoSchedule",
    ]);
  });

  check("a control plane's data volume is attached to its server", async () => {
    const server = (await listServers(run.project.cloud)).get(CONTROL_PLANE);
    const seen = (await listVolumes(run.project.cloud)).map(({ name, attachments }) => [
      name,
      attachments[0]?.server_id,
    ]);
    expect(seen).toEqual([[`${CONTROL_PLANE}-registry`, server?.id]]);
  });

  check("each pool boots its own image, and its servers have the configured metadata", async () => {
    const all = await listServers(run.project.cloud);
    const [first, second] = [all.get(CONTROL_PLANE), all.get(WORKER)];
    expect(first?.image).not.toEqual(second?.image);
    expect(first?.metadata).toMatchObject({ team: "platform", pool: "control-plane" });
    expect(second?.metadata).toMatchObject({ team: "apps", pool: "general" });
  });

  check("a registry password is in the machine config, but not in the state, cdktf.out or the logs", async () => {
    const auth = Buffer.from(`robot:${PASSWORD}`).toString("base64");
    const all = await listServers(run.project.cloud);
    const { main, others } = parseMachineConfig(await readUserData(run.project.admin, all.get(WORKER)?.id ?? ""));
    expect(others.get("RegistryAuthConfig")).toMatchObject({ name: REGISTRY, auth });
    expect(main.machine.certSANs).toContain(TUNNEL);
    const secrets = [PASSWORD, auth].map((text) => ({ what: "the password", text }));
    expect(search(readPublicOutputs(run.project, run.first), secrets)).toEqual([]);
  });

  check("the API server runs with the configured OIDC issuer", async () => {
    const pods = await client.kubectl("-n", "kube-system", "get", "pods", "-l", "k8s-app=kube-apiserver", "-o", "json");
    expect(pods).toContain(`--oidc-issuer-url=${ISSUER}`);
  });

  step("a plan shows no changes, and a destroy leaves nothing behind", async () => {
    await run.first.expectNoDiff();
    await destroyAndExpectEmpty(run);
  });

  scenario.record(() => {
    report(
      "node-environment",
      file,
      "One control plane and one worker without discovery, with a CA, time servers, registries and an OIDC issuer of their own; the worker has another image, and the APIs have a name more in their certificates.",
      { head: ["cluster", "nodes", "apply, in seconds"], rows: [["surroundings", "Ready", seconds]] },
    );
  });

  const buildDesired = (): ClusterFile => ({
    ...run.file,
    talos: {
      ...run.file.talos,
      timeServers: ["192.0.2.123"],
      discovery: false,
      trustedCAs: ["own/ca.pem"],
      certificateNames: [TUNNEL],
    },
    kubernetes: {
      ...run.file.kubernetes,
      oidc: {
        issuerUrl: ISSUER,
        clientId: "kubernetes",
        usernameClaim: "email",
        usernamePrefix: "oidc:",
        groupsClaim: "groups",
        groupsPrefix: "oidc:",
      },
    },
    image: { ...run.file.image, visibility: "shared", hidden: true, minDiskGiB: 1, verifyChecksum: false },
    registries: {
      "docker.example.org": { mirrors: [`https://${REGISTRY}`], fallback: false },
      [REGISTRY]: { credentialsFile: "own/registry" },
    },
    controlPlane: {
      ...run.file.controlPlane,
      count: 1,
      metadata: { team: "platform" },
      volumes: [{ name: "registry", sizeGiB: 1, keep: false }],
      labels: { "node-role.kubernetes.io/infra": "" },
      annotations: { "example.org/owner": "platform team" },
      taints: [{ key: "example.org/infra", effect: "PreferNoSchedule" }],
    },
    workers: { general: { ...run.file.workers.general, count: 1, metadata: { team: "apps" }, image: OTHER_IMAGE } },
    // The lab's own patch turns discovery off too, and nothing may say so twice.
    patches: { global: [{ machine: readMirrorPatch().machine }] },
  });
});
