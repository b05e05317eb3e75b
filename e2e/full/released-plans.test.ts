import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { addLoadBalancerImage, buildLargeCluster } from "../bench/large-cluster";
import { plan } from "../edits/plan";
import { stubWaitingSteps } from "../edits/stub-waits";
import { Checkout } from "../lab/checkout";
import { CLUSTER } from "../lab/cluster";
import type { LabProject } from "../lab/project";
import { useRunWith } from "../lab/run";
import { createScenario } from "../support/scenario";

const RELEASE = "60e8eaa";
const ROOT = join(__dirname, "..", "..");

/** A file without versions, as the shipped one was at that time. */
function buildFile(project: LabProject, factoryUrl: string) {
  const file = buildLargeCluster(project, factoryUrl);
  return { ...file, talos: {}, kubernetes: {}, workers: { general: { ...file.workers.general, count: 2 } } };
}

// No machine stands behind the servers, so it takes minutes; released.test.ts has clusters that run.
describe(`a cluster made by ${RELEASE} with its default versions`, () => {
  const scenario = createScenario();
  const run = useRunWith(buildFile, scenario);
  const undo = stubWaitingSteps();
  afterAll(undo);
  let released: Checkout;

  scenario.step("an earlier release creates a cluster with its default versions", async () => {
    const sources = join(run.project.directory, RELEASE);
    mkdirSync(sources);
    const archive = execFileSync("git", ["archive", RELEASE], { cwd: ROOT, maxBuffer: 1e9 });
    execFileSync("tar", ["-x", "-C", sources], { input: archive });
    symlinkSync(join(ROOT, "node_modules"), join(sources, "node_modules"));
    await addLoadBalancerImage(run.project);
    released = new Checkout(run.project, "released", CLUSTER, sources);
    await released.prepare(run.file);
    await released.tofu("apply", "-input=false", "-auto-approve");
  });

  scenario.step(
    "the current version plans no deletion and no upgrade for a cluster from an earlier release",
    async () => {
      run.first.copySecretsFrom(released);
      await run.first.prepare(run.file);
      const { passes, lost, kept, text } = await plan(run.project, run.first, run.file);
      process.stderr.write(`${lost.join("\n") || "nothing of OpenStack"} is replaced or destroyed\n`);
      expect({ passes, lost, kept }).toEqual({ passes: true, lost: [], kept: [] });
      const [, rollout = ""] = / rollout = \{(.*?)\}/.exec(text) ?? [];
      process.stderr.write(`${rollout}\n`);
      expect(rollout).toContain(`${CLUSTER}-control-plane-0`);
      expect(rollout).not.toMatch(/Talos v|Kubernetes v/);
    },
  );
});
