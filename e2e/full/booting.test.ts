import type { Json } from "../../runtime/common/json";
import { buildClusterFile, buildImageConfig, CLUSTER } from "../lab/cluster";
import { offerInstaller } from "../lab/installers";
import type { LabProject } from "../lab/project";
import { destroyAndExpectEmpty, useRunWith } from "../lab/run";
import { getInternalAddress, isReady } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { apply, expectApply, listErrors } from "./support/apply";
import { report } from "./support/report";

const NODE = `${CLUSTER}-control-plane-0`;
const [SERVICE, CHANNEL] = ["qemu-guest-agent", "/dev/virtio-ports/org.qemu.guest_agent.0"];
const NO_EXTENSIONS = { extensions: [], kernelArgs: [] };

/** Documents of Talos 1.14, which the synth translates. */
const DOCUMENTS: readonly Record<string, Json>[] = [
  { apiVersion: "v1alpha1", kind: "KubeletConfig", config: { maxPods: 42 } },
  { apiVersion: "v1alpha1", kind: "KubeNodeConfig", labels: { "example.org/rack": "r7" } },
  { apiVersion: "v1alpha1", kind: "KubeAPIServerConfig", extraArgs: { "event-ttl": "2h" } },
];

/** One node with the guest agent, in a cloud that does not give servers its channel. */
function buildSingleNodeFile(project: LabProject, factoryUrl: string) {
  const base = buildClusterFile(project, factoryUrl);
  return {
    ...base,
    image: { ...base.image, properties: { ...base.image.properties, lab_waiting_service: `${SERVICE} ${CHANNEL}` } },
    loadBalancer: { kind: "none" as const },
    controlPlane: { ...base.controlPlane, count: 1, schedulable: true },
    workers: {},
    patches: { ...base.patches, controlPlane: DOCUMENTS },
    manifests: { metricsServer: false },
    // Long enough to become Ready; the boot is waited for as long again.
    timeouts: { ...base.timeouts, nodesReady: 120 },
  };
}

describe("an apply and status report a node whose boot waits for an extension", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRunWith(buildSingleNodeFile, scenario);
  const rows: (string | number)[][] = [];
  let failure: string;
  let attention: string;
  let server: string | undefined;

  const status = () => run.project.commands.attempt("npm", ["run", "--silent", "status"], { cwd: run.first.directory });
  const serverId = async () => (await listServers(run.project.cloud)).get(NODE)?.id;

  step("the first apply fails if an extension blocks the boot, although the node is Ready", async () => {
    await run.first.prepare(run.file);
    const applied = await apply(run.project, run.first);
    failure = listErrors(applied).join("\n");
    process.stdout.write(`\nThe apply says: ${failure}\n`);
    rows.push(["the apply fails", applied.seconds]);
    expect(applied.code).toBe(1);
    expect(isReady((await run.first.client().nodes()).get(NODE))).toBe(true);
    server = await serverId();
  });

  check("the error for a stuck boot names the node, the service, the missing device and the fix", () => {
    for (const part of [NODE, `ext-${SERVICE}`, CHANNEL, "extensions: []"]) expect(failure).toContain(part);
  });

  check("patches with Talos 1.14 documents reach the kubelet, the Node and the API server", async () => {
    const get = (path: string, ...what: string[]) =>
      run.first.client().kubectl("get", ...what, "-o", `jsonpath=${path}`);
    expect(await get("{.status.capacity.pods} {.metadata.labels.example\\.org/rack}", "node", NODE)).toBe("42 r7");
    const pod = ["pod", `kube-apiserver-${NODE}`, "-n", "kube-system"];
    expect(await get("{.spec.containers[0].command}", ...pod)).toContain("--event-ttl=2h");
  });

  check("npm run status reports a stuck boot with the node, the service and the missing device", async () => {
    const { code, text } = await status();
    process.stdout.write(`\nnpm run status says:\n${text}\n`);
    attention = text.trimEnd();
    expect(code).toBe(2);
    const rest = text.slice(text.search(/^ *attention /m)).replace(/\s+/g, " ");
    for (const part of ["attention", NODE, `ext-${SERVICE}`, CHANNEL]) expect(rest).toContain(part);
  });

  check("once the blocking extension is removed, the next apply succeeds on the same server", async () => {
    offerInstaller(NO_EXTENSIONS, run.file.talos.version);
    const { image, timeouts } = run.file;
    await run.first.synth({
      ...run.file,
      image: { ...image, ...buildImageConfig(NO_EXTENSIONS) },
      timeouts: { ...timeouts, nodesReady: 300 },
    });
    rows.push(["the apply without the extension", (await expectApply(run.project, run.first)).seconds]);
    expect(await serverId()).toBe(server);
    const address = getInternalAddress((await run.first.client().nodes()).get(NODE)) ?? "";
    const stage = ["get", "machinestatus", "-o", "jsonpath={.spec.stage}"];
    expect((await run.first.client().talosctl("-n", address, ...stage)).trim()).toBe("running");
    expect(await status()).toMatchObject({ code: 0 });
  });

  step("a destroy leaves nothing", async () => {
    await destroyAndExpectEmpty(run);
  });

  afterAll(() => {
    if (!scenario.passed()) return;
    report(
      "booting",
      run.file,
      "One control plane, whose guest agent waits for a channel that the server lacks.",
      { head: ["what", "seconds"], rows },
      `The apply says:\n\n\`\`\`text\n${failure}\n\`\`\``,
      `\`npm run status\` says:\n\n\`\`\`text\n${attention}\n\`\`\``,
    );
  });
});
