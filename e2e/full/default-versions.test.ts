import type { ClusterFile } from "../../constructs/config/cluster";
import { DEFAULT_VERSIONS } from "../../constructs/config/releases";
import { buildLabPart } from "../lab/directory";
import { recordVersions } from "../lab/ran";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { isReady } from "../support/kubernetes";
import { createScenario } from "../support/scenario";
import { expectApply } from "./support/apply";

describe("a cluster file without versions creates a cluster with the default versions", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  let file: ClusterFile;

  step("an apply brings up Ready nodes with the default versions of Talos and Kubernetes", async () => {
    await buildLabPart("releases");
    const { controlPlane, workers } = run.file;
    file = {
      ...run.file,
      talos: {},
      kubernetes: {},
      controlPlane: { ...controlPlane, count: 1 },
      workers: { general: { ...workers.general, count: 1 } },
    };
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    const nodes = [...(await run.first.client().nodes()).values()];
    const desired = [true, `Talos (${DEFAULT_VERSIONS.talos})`, DEFAULT_VERSIONS.kubernetes];
    expect(
      nodes.map((node) => [isReady(node), node.status.nodeInfo.osImage, node.status.nodeInfo.kubeletVersion]),
    ).toEqual([desired, desired]);
    await run.first.expectNoDiff();
  });

  step("the tested versions are recorded in e2e/ran.json", () =>
    recordVersions(run.first.client(), run.first.stack, file, "default-versions"),
  );

  step("a destroy leaves nothing behind", () => destroyAndExpectEmpty(run));
});
