import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { registerComputeChecks } from "./foundation/compute";
import { registerMachineConfigChecks } from "./foundation/machine-configs";
import { registerNetworkChecks } from "./foundation/network";
import { registerSecretChecks } from "./foundation/secrets";
import { Checkout } from "./lab/checkout";
import { CLUSTER } from "./lab/cluster";
import { useRun } from "./lab/run";
import { listFiles } from "./lab/secrets";
import { LOCK_KEY, STATE_KEY } from "./lab/state";
import { waitForExit, waitForOutput } from "./support/commands";
import { takeInventory } from "./support/inventory";
import { createScenario } from "./support/scenario";

/** The bootstrap, and whatever waits for it, is another test's. */
const BEFORE_BOOTSTRAP = "-exclude=null_resource.talos_bootstrap";
const PLAN = "plan.tfplan";
const LOCK_FILE = ".terraform.lock.hcl";

describe("an apply turns a cluster file into servers on OpenStack", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  let fresh: Checkout;

  step("the cluster file synthesizes, and tofu validate accepts the result", async () => {
    // Nobody looks into the nodes here, so no machines stand behind their servers.
    run.file.image.properties.lab_machine = "none";
    await run.first.prepare(run.file);
    await run.first.tofu("validate");
  });

  step("saving a plan creates nothing in the cloud", async () => {
    await run.first.tofu("plan", "-input=false", BEFORE_BOOTSTRAP, `-out=${PLAN}`);
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
  });

  step("the saved plan applies without an error", async () => {
    await run.first.tofu("apply", "-input=false", PLAN);
  });

  registerNetworkChecks(scenario, run);
  registerComputeChecks(scenario, run);
  registerMachineConfigChecks(scenario, run);

  step("a plan after the apply shows no changes", () => run.first.expectNoDiff(BEFORE_BOOTSTRAP));

  step("a plan in a fresh checkout without generated files shows no changes", async () => {
    fresh = new Checkout(run.project, "fresh");
    // The providers of the first checkout, as if it had committed its lock file.
    const lock = run.first.read("cdktf.out", "stacks", CLUSTER, LOCK_FILE);
    writeFileSync(
      join(fresh.directory, LOCK_FILE),
      lock.replaceAll(/"h1:[^"]*"/g, '"h1:bm90IHRoaXMgcHJvdmlkZXIsIG5vdCB0aGlzIG9uZSE="'),
    );
    await fresh.synth(run.file);
    const other = await fresh.attempt("init", "-input=false", "-lockfile=readonly");
    expect(other.code).toBe(1);
    expect(other.text).toMatch(/checksums/);
    writeFileSync(join(fresh.directory, LOCK_FILE), lock);
    await fresh.synth(run.file);
    await fresh.tofu("init", "-input=false", "-lockfile=readonly");
    await fresh.expectNoDiff(BEFORE_BOOTSTRAP);
    expect(listFiles(fresh.directory).filter((path) => path.startsWith(fresh.talosconfigDir))).toEqual([]);
  });

  step("a second apply is refused while the first holds the state lock, which is released afterwards", async () => {
    const apply = run.first.start("apply");
    const end = waitForExit(apply);
    await waitForOutput(apply, "Enter a value:");
    expect(run.project.bucket.get(LOCK_KEY)).toContain("OperationTypeApply");
    const refused = await fresh.attempt("apply", "-input=false", "-auto-approve", BEFORE_BOOTSTRAP);
    expect(refused.text).toContain("Error acquiring the state lock");
    expect(refused.code).toBe(1);
    apply.stdin?.end("no\n");
    expect((await end).text).toContain("Apply cancelled");
    expect(run.project.bucket.get(LOCK_KEY)).toBeUndefined();
    await fresh.expectNoDiff(BEFORE_BOOTSTRAP);
  });

  registerSecretChecks(scenario, run, PLAN);

  step("a destroy from a fresh directory leaves nothing of the cluster in any service", async () => {
    const elsewhere = new Checkout(run.project, "elsewhere");
    await elsewhere.prepare(run.file);
    await elsewhere.tofu("destroy", "-input=false", "-auto-approve");
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
    expect(run.before).toMatchObject({ servers: [], ports: [], networks: [], routers: [], recordsets: [] });
    expect(JSON.parse(run.project.bucket.get(STATE_KEY) ?? "")).toMatchObject({ resources: [], outputs: {} });
    expect(run.project.bucket.keys()).toEqual([STATE_KEY]);
  });
});
