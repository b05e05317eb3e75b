import { useRun } from "../lab/run";
import { takeInventory } from "../support/inventory";
import { createScenario } from "../support/scenario";
import { type Company, makeCompany } from "./support/company";
import { runLifecycle } from "./support/lifecycle";

describe("a cluster works behind a company's proxy, load balancer, name servers and object store", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  let company: Company;

  step("the lab is set up with the infrastructure that examples/enterprise.yaml expects", async () => {
    company = await makeCompany(run);
  });

  check("the enterprise example becomes Ready, plans no changes, and is destroyed cleanly", async () => {
    await runLifecycle(run, company.file, { onLine: company.onLine });
  });

  check("the enterprise cluster sends requests through the HTTP proxy", () => {
    expect([...company.proxied]).not.toEqual([]);
  });

  step("the project has no leftovers after the enterprise example is destroyed", async () => {
    await company.delete();
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
  });
});
