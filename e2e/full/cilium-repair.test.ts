import type { ClusterFile } from "../../constructs/config/cluster";
import { buildShippedFile } from "../lab/cluster";
import { destroyAndExpectEmpty, useRunWith } from "../lab/run";
import { isReady } from "../support/kubernetes";
import { createScenario } from "../support/scenario";
import { apply, expectApply, listErrors } from "./support/apply";
import { listInstallerObjects, waitForAgents } from "./support/cilium";

const MISSING = "1.200.5";
/** A chart that the lab has: see lab/lib/settings.sh. */
const CORRECTED = "1.20.5";

describe("an apply that cannot install Cilium says why, and its advice works", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRunWith(buildShippedFile, scenario);

  const buildFile = (version: string, waitForReady: boolean): ClusterFile => ({
    ...run.file,
    image: { ...run.file.image, keep: false },
    controlPlane: { ...run.file.controlPlane, count: 1, schedulable: true },
    workers: {},
    cni: { cilium: { ...run.file.cni.cilium, version }, waitForReady },
    timeouts: { nodesReady: version === MISSING ? 90 : 300 },
  });

  step("a first apply with a version of Cilium that does not exist fails with Helm's error", async () => {
    await run.first.prepare(buildFile(MISSING, true));
    const applied = await apply(run.project, run.first);
    expect([applied.code, listErrors(applied)]).toEqual([
      1,
      [expect.stringMatching(/Helm cannot install Cilium: .*1\.200\.5.* cni\.waitForReady: false/)],
    ]);
  });

  step("an apply with waitForReady: false corrects the version of a Cilium that was never installed", async () => {
    await run.first.synth(buildFile(CORRECTED, false));
    await expectApply(run.project, run.first);
    await waitForAgents(run.first.client(), CORRECTED, 1);
  });

  step("with waitForReady restored, the node is Ready and the installer of Cilium has no rights left", async () => {
    await run.first.synth(buildFile(CORRECTED, true));
    await expectApply(run.project, run.first);
    await run.first.expectNoDiff();
    const client = run.first.client();
    expect([...(await client.nodes()).values()].map(isReady)).toEqual([true]);
    expect(await listInstallerObjects(client, "jobs")).toHaveLength(1);
    expect(await listInstallerObjects(client, "clusterrolebindings")).toEqual([]);
  });

  step("a later apply with a value that Helm refuses fails with all lines of Helm's error", async () => {
    const file = buildFile(CORRECTED, true);
    const cilium = { ...file.cni?.cilium, values: { debug: { enabled: "loud" } } };
    await run.first.synth({ ...file, cni: { cilium }, timeouts: { nodesReady: 60 } });
    const applied = await apply(run.project, run.first);
    expect([applied.code, listErrors(applied)]).toEqual([
      1,
      [expect.stringMatching(/Error: UPGRADE FAILED: values don't meet .*debug.enabled.* correct cni\.cilium/)],
    ]);
  });

  step("an apply without the refused value succeeds, and the installer of Cilium has no rights left", async () => {
    await run.first.synth(buildFile(CORRECTED, true));
    await expectApply(run.project, run.first);
    await run.first.expectNoDiff();
    expect(await listInstallerObjects(run.first.client(), "jobs")).toHaveLength(1);
    expect(await listInstallerObjects(run.first.client(), "clusterrolebindings")).toEqual([]);
  });

  step("a destroy leaves nothing behind", () => destroyAndExpectEmpty(run));
});
