import { useRun } from "../lab/run";
import { inventory } from "../support/inventory";
import { story } from "../support/story";
import { type Company, makeCompany } from "./support/company";
import { live } from "./support/life";

describe("a company whose proxy is the only way out, with an appliance, name servers and a store of its own", () => {
  const tale = story();
  const { step } = tale;
  const run = useRun(tale);
  let company: Company;

  step("the lab is set up with the infrastructure that examples/enterprise.yaml expects", async () => {
    company = await makeCompany(run);
  });

  step("the enterprise example becomes Ready, plans no changes, and is destroyed cleanly", async () => {
    await live(run, company.file, { hear: company.hear });
  });

  step("the enterprise cluster sends requests through the HTTP proxy", () => {
    expect([...company.proxied]).not.toEqual([]);
  });

  step("the project has no leftovers after the enterprise example is destroyed", async () => {
    await company.delete();
    expect(await inventory(run.project.cloud)).toEqual(run.before);
  });
});
