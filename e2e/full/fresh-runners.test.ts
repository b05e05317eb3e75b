import type { ClusterFile } from "../../constructs/config/cluster";
import type { Checkout } from "../lab/checkout";
import { CLUSTER } from "../lab/cluster";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { createScenario } from "../support/scenario";
import { type Applied, apply, expectApply, listErrors } from "./support/apply";
import { createFreshRunner as makeFreshRunner } from "./support/fresh-runner";
import { killApply, unlock } from "./support/kill";
import { report } from "./support/report";
import * as neutron from "../support/neutron";

const WORKERS = [0, 1, 2].map((index) => `${CLUSTER}-general-${index}`);
const SYSCTL = { machine: { sysctls: { "vm.max_map_count": "262144" } } };
/** With it no kubelet starts. */
const BROKEN = { machine: { kubelet: { extraArgs: { "no-such-flag": "true" } } } };

describe("a rollout resumes on whichever machine applies next", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let file: ClusterFile;
  let client: ClusterClient;
  let runners = 0;

  const freshRunner = (worker: readonly object[]): Promise<Checkout> =>
    makeFreshRunner(run, `runner-${runners++}`, { ...file, patches: { ...file.patches, worker } } as ClusterFile);
  /** Which workers have a text in their machine config. */
  const findNodesWith = async (text: string): Promise<string[]> => {
    const addresses = await neutron.getNodeAddresses(run.project.cloud, WORKERS);
    const configs = await Promise.all(
      WORKERS.map((name) => client.talosctl("-n", addresses[name] ?? "", "get", "mc", "-o", "yaml")),
    );
    return WORKERS.filter((_, i) => configs[i]?.includes(text));
  };
  const changedNode = () =>
    client.kubectl(
      "-n",
      "kube-system",
      "get",
      "lease",
      "talos-openstack-turn",
      "-o",
      "jsonpath={.spec.holderIdentity}",
    );
  const row = (what: string, { seconds }: Applied, happened: string) => rows.push([what, `${seconds}s`, happened]);

  step("a cluster of one control plane and three workers is created", async () => {
    file = {
      ...run.file,
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: { general: { ...run.file.workers.general, count: 3 } },
      timeouts: { ...run.file.timeouts, nodesReady: 240 },
    };
    await run.first.prepare(file);
    row("one control plane, three workers", await expectApply(run.project, run.first), "complete");
    client = run.first.client();
    file = { ...file, timeouts: { ...file.timeouts, nodesReady: 60 } };
  });

  step(
    "a patch that breaks the kubelet reaches only one worker, even after applies by three fresh runners",
    async () => {
      let unhealthy: string[] = [];
      for (const number of [1, 2, 3]) {
        const applied = await apply(run.project, await freshRunner([BROKEN]));
        expect(applied.code).toBe(1);
        const now = await findNodesWith("no-such-flag");
        expect(now).toHaveLength(1);
        if (number > 1) expect(now).toEqual(unhealthy);
        unhealthy = now;
        expect(listErrors(applied)).toEqual([
          expect.stringContaining(`${unhealthy[0] ?? ""} is not healthy after 60s`),
        ]);
        expect(await changedNode()).toBe(unhealthy[0]);
        row(`a patch with which no kubelet starts, fresh runner ${number}`, applied, `1 of 3 ill: ${unhealthy.join()}`);
      }
    },
  );

  step("a corrected patch from a fresh runner repairs the broken worker and reaches all the others", async () => {
    file = { ...file, timeouts: { ...file.timeouts, nodesReady: 300 } };
    for (let number = 1; ; number++) {
      const applied = await apply(run.project, await freshRunner([SYSCTL]));
      row(
        `another patch instead, fresh runner ${number}`,
        applied,
        applied.code === 0 ? "complete" : listErrors(applied).join("; "),
      );
      if (applied.code === 0) break;
      expect(number).toBeLessThan(3);
    }
    expect([await findNodesWith("no-such-flag"), await findNodesWith("vm.max_map_count")]).toEqual([[], WORKERS]);
    expect([...(await client.nodes()).values()].map(isReady)).toEqual([true, true, true, true]);
    expect(await changedNode()).toBe("");
  });

  step("a fresh runner resumes a rollout that was killed while it changed a node", async () => {
    const runner = await freshRunner([]);
    const { moment, ...applied } = await killApply(run.project, runner, / is changed now/, "tofu");
    expect(moment).toBeDefined();
    await unlock(run.project, runner);
    const untouched = await findNodesWith("vm.max_map_count");
    row(
      "the patch taken back, OpenTofu killed while a node is changed",
      applied,
      `${untouched.length} of 3 not touched`,
    );
    const next = await expectApply(run.project, await freshRunner([]));
    expect(await findNodesWith("vm.max_map_count")).toEqual([]);
    expect(await changedNode()).toBe("");
    row("applied again by a fresh runner", next, "complete");
  });

  step("a destroy leaves nothing behind", async () => {
    await destroyAndExpectEmpty(run);
    report(
      "fresh-runners",
      file,
      "Each apply is of a new checkout that has nothing of the ones before but secrets.yaml.",
      { head: ["change", "apply took", "what happened"], rows },
    );
  });
});
