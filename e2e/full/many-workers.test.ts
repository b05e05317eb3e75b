import { execFileSync } from "node:child_process";
import type { ClusterFile } from "../../constructs/config/cluster";
import { NEW_CLUSTERS } from "../../constructs/config/releases";
import { buildImageConfig, CLUSTER } from "../lab/cluster";
import { offerInstaller } from "../lab/installers";
import { getNamespace } from "../lab/reach";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { type Applied, apply, expectApply, listErrors } from "./support/apply";
import { ProbedService } from "./support/probed-service";
import { report } from "./support/report";

const CONTROL_PLANE = `${CLUSTER}-control-plane-0`;
const WORKERS = Array.from({ length: 12 }, (_, index) => `${CLUSTER}-general-${index}`);

/** Another schematic is another Talos to install, and workers may have one of their own: the control plane stays as it is. */
const SCHEMATIC = { extensions: ["siderolabs/util-linux-tools"], kernelArgs: [] };
const AT_ONCE = 4;

const SYSCTL = { machine: { sysctls: { "vm.max_map_count": "262144" } } };
/** Rules of nftables with which a node loses the Kubernetes API, while its Talos still answers. */
const CUT_OFF = "table inet cut { chain out { type filter hook output priority 0; tcp dport 6443 drop; }; }";

describe("a Service stays available while twelve workers are upgraded", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let file: ClusterFile;
  let client: ClusterClient;
  let service: ProbedService;

  /** Returns a function that runs nftables on a node's machine. */
  const reachFirewall = async (name: string) => {
    const namespace = getNamespace((await listServers(run.project.cloud)).get(name)?.id ?? "");
    return (rules: string) => execFileSync("ip", ["netns", "exec", namespace, "nft", rules]);
  };

  step("a cluster of one control plane and twelve workers comes up, with a Service under constant load", async () => {
    const { general } = run.file.workers;
    file = {
      ...run.file,
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: { general: { ...general, count: WORKERS.length } },
      timeouts: { ...run.file.timeouts, nodesReady: 900 },
    };
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    client = run.first.client();
    service = new ProbedService(client, run.project.directory);
    await service.start(CONTROL_PLANE);
  });

  step("twelve workers are upgraded four at a time, and no request fails", async () => {
    offerInstaller(SCHEMATIC, NEW_CLUSTERS.talos);
    const general = { ...run.file.workers.general, count: WORKERS.length, maxUnavailable: AT_ONCE };
    file = { ...file, workers: { general: { ...general, image: buildImageConfig(SCHEMATIC) } } };
    await run.first.synth(file);
    const applied = await expectApply(run.project, run.first);
    await service.waitForRecovery();
    const { calls, failed } = await service.takeStats();
    const { nodes, most } = parseChangedNodes(applied);
    rows.push([AT_ONCE, `${applied.seconds}s`, most, `${failed.length} of ${calls}`]);
    process.stderr.write(`${rows.at(-1)?.join(" | ") ?? ""}\n`);
    expect([nodes.sort(), most, failed]).toEqual([[...WORKERS].sort(), AT_ONCE, []]);
    expect([...(await client.nodes()).values()].filter((node) => !isReady(node))).toEqual([]);
    await run.first.expectNoDiff();
  });

  step("a rollout stops at a worker that loses the API during its change, although it is still Ready", async () => {
    const [first = "", second = ""] = WORKERS;
    const nft = await reachFirewall(second);
    await run.first.synth({
      ...file,
      workers: { general: { ...file.workers?.["general"], maxUnavailable: 1 } },
      patches: { ...file.patches, worker: [SYSCTL] },
      timeouts: { ...file.timeouts, nodesReady: 90 },
    } as ClusterFile);
    const applied = await apply(run.project, run.first, [], ({ text }) => {
      if (text.includes(`(local-exec): ${second} is changed now`)) nft(CUT_OFF);
    });
    nft("delete table inet cut");
    expect([applied.code, parseChangedNodes(applied).nodes, listErrors(applied)]).toEqual([
      1,
      [first, second],
      [expect.stringContaining(`${second} is not healthy after 90s`)],
    ]);
    expect(applied.text).toContain(`have sent no new heartbeat, among them ${second}`);
  });

  step("once that worker reaches the API again, the next apply reverts the change", async () => {
    await run.first.synth(file);
    const { nodes } = parseChangedNodes(await expectApply(run.project, run.first));
    expect(nodes.sort()).toEqual(WORKERS.slice(0, 2));
    expect([...(await client.nodes()).values()].filter((node) => !isReady(node))).toEqual([]);
    await run.first.expectNoDiff();
  });

  step("an apply fails if an unchanged worker loses the API at the end of the control plane's change", async () => {
    const [worker = ""] = WORKERS;
    const nft = await reachFirewall(worker);
    await run.first.synth({
      ...file,
      patches: { ...file.patches, controlPlane: [SYSCTL] },
      timeouts: { ...file.timeouts, nodesReady: 90 },
    });
    const applied = await apply(run.project, run.first, [], ({ text }) => {
      if (text.includes(`(local-exec): ${CONTROL_PLANE} has what the cluster file says`)) nft(CUT_OFF);
    });
    nft("delete table inet cut");
    expect([applied.code, parseChangedNodes(applied).nodes, listErrors(applied)]).toEqual([
      1,
      [CONTROL_PLANE],
      [expect.stringContaining(`not every node is still Ready after 90s: 1 of 13 not Ready, among them ${worker}`)],
    ]);
    expect(applied.text).toContain(`have sent no new heartbeat, among them ${worker}`);
  });

  step("once the unchanged worker reaches the API again, the same apply succeeds and changes no node", async () => {
    expect(parseChangedNodes(await expectApply(run.project, run.first)).nodes).toEqual([]);
    expect([...(await client.nodes()).values()].filter((node) => !isReady(node))).toEqual([]);
    await run.first.expectNoDiff();
  });

  step("a destroy leaves nothing behind", async () => {
    await destroyAndExpectEmpty(run);
    report(
      "many-workers",
      file,
      "One control plane and twelve workers, which get another schematic: each pulls an installer, moves its pods away, installs and boots. A Service with three pods, of which a disruption budget keeps two, is asked five times a second.",
      { head: ["`maxUnavailable`", "apply took", "most at once", "failed calls"], rows },
    );
  });
});

/** Nodes that an apply has changed, and how many of them at once. */
function parseChangedNodes({ lines }: Applied): { readonly nodes: string[]; readonly most: number } {
  const nodes: string[] = [];
  let [now, most] = [0, 0];
  for (const { text } of lines) {
    const [, begun] = /\(local-exec\): (\S+) is changed now/.exec(text) ?? [];
    if (begun !== undefined) {
      nodes.push(begun);
      most = Math.max(most, ++now);
    } else if (/\(local-exec\): \S+ has what the cluster file says/.test(text)) now--;
  }
  return { nodes, most };
}
