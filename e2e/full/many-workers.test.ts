import type { ClusterFile } from "../../constructs/config/cluster";
import { NEW_CLUSTERS } from "../../constructs/config/releases";
import { buildImageConfig, CLUSTER } from "../lab/cluster";
import { offerInstaller } from "../lab/installers";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { createScenario } from "../support/scenario";
import { type Applied, expectApply } from "./support/apply";
import { ProbedService } from "./support/probed-service";
import { report } from "./support/report";

const WORKERS = Array.from({ length: 12 }, (_, index) => `${CLUSTER}-general-${index}`);

/** Another schematic is another Talos to install, and workers may have one of their own: the control plane stays as it is. */
const SCHEMATICS = {
  1: { extensions: ["siderolabs/gvisor"], kernelArgs: [] },
  4: { extensions: ["siderolabs/util-linux-tools"], kernelArgs: [] },
} as const;

describe("a Service stays available while twelve workers are upgraded", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let file: ClusterFile;
  let client: ClusterClient;
  let service: ProbedService;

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
    await service.start(`${CLUSTER}-control-plane-0`);
  });

  for (const atOnce of [1, 4] as const) {
    step(`twelve workers are upgraded ${atOnce} at a time, and no request fails`, async () => {
      const { extensions, kernelArgs } = SCHEMATICS[atOnce];
      const schematic = { extensions: [...extensions], kernelArgs: [...kernelArgs] };
      offerInstaller(schematic, NEW_CLUSTERS.talos);
      const general = { ...run.file.workers.general, count: WORKERS.length, maxUnavailable: atOnce };
      file = { ...file, workers: { general: { ...general, image: buildImageConfig(schematic) } } };
      await run.first.synth(file);
      const before = await service.readStats();
      const applied = await expectApply(run.project, run.first);
      await service.waitForRecovery();
      const after = await service.readStats();
      const failed = after.failed.slice(before.failed.length);
      const { nodes, most } = parseChangedNodes(applied);
      rows.push([atOnce, `${applied.seconds}s`, most, `${failed.length} of ${after.calls - before.calls}`]);
      process.stderr.write(`${rows.at(-1)?.join(" | ") ?? ""}\n`);
      expect([nodes.sort(), most, failed]).toEqual([[...WORKERS].sort(), atOnce, []]);
      expect([...(await client.nodes()).values()].filter((node) => !isReady(node))).toEqual([]);
      await run.first.expectNoDiff();
    });
  }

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
