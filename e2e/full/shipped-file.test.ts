import { buildShippedFile, CLUSTER, TALOS_IMAGE } from "../lab/cluster";
import { buildLabPart } from "../lab/directory";
import { OPERATOR } from "../lab/project";
import { useRunWith } from "../lab/run";
import { type Inventory, takeInventory } from "../support/inventory";
import { createScenario } from "../support/scenario";
import { registerConformanceTests } from "./parts/conformance";
import { expectApply } from "./support/apply";
import { createExistingNetwork } from "./support/existing-network";
import { findClusterSubnet, makeService } from "./support/made-by-kubernetes";
import { report, secondsSince, type Table } from "./support/report";
import { buildTimeline } from "./support/timeline";

describe("the shipped file gives a conformant cluster, and leaves another installer's cluster of the same name alone", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRunWith(buildShippedFile, scenario);
  const rows: (string | number)[][] = [];
  let before: Inventory;
  let timeline: Table;

  // It takes the processors for minutes, so it comes before the cluster.
  step("the lab has built Kubernetes' end-to-end suite", () => buildLabPart("conformance"));

  step("the lab is set up with a load balancer of an unrelated cluster that has the same name", async () => {
    const { cloud } = run.project;
    const { subnetId } = await createExistingNetwork(cloud, "namesake", OPERATOR);
    await makeService(cloud, CLUSTER, { subnetId, isRouted: true }, "ingress");
    before = await takeInventory(cloud);
  });

  step("one apply brings up the cluster of the shipped cluster.yaml", async () => {
    await run.first.prepare(run.file);
    const start = Date.now();
    const applied = await expectApply(run.project, run.first);
    rows.push(["the first apply", applied.seconds]);
    timeline = buildTimeline(applied, start);
  });

  check("npm run check finds that the shipped cluster works", async () => {
    const start = Date.now();
    const text = await run.project.commands.run("npm", ["run", "--silent", "check"], { cwd: run.first.directory });
    rows.push(["`npm run check`", secondsSince(start)]);
    expect(text).toMatch(new RegExp(`^${CLUSTER} +works`, "m"));
  });

  registerConformanceTests(scenario, run);

  step(
    "a destroy deletes the load balancer of its own Service, but not that of a cluster with the same name",
    async () => {
      const { cloud } = run.project;
      await makeService(cloud, CLUSTER, await findClusterSubnet(cloud, CLUSTER));
      const start = Date.now();
      const options = ["-input=false", "-auto-approve", "-var=protect=false", "-suppress-forget-errors"];
      const text = await run.first.tofu("destroy", ...options);
      rows.push(["the destroy", secondsSince(start)]);
      expect(text).toContain(`kube_service_${CLUSTER}_default_ingress stays, since it is in another network`);
      expect(await takeInventory(cloud)).toEqual({
        ...before,
        images: [...(before["images"] ?? []), TALOS_IMAGE].sort(),
      });
    },
  );

  scenario.record(() => {
    report(
      "shipped-file",
      run.file,
      "`cluster.yaml` with the names of the lab's cloud: three control planes, two workers, Cilium.",
      { head: ["what", "s"], rows },
      "The first apply. Each line begins where the one before ends; much else happens at the same time.",
      timeline,
    );
  });
});
