import { type ExampleCloud, makeExampleCloud } from "./full/support/example-cloud";
import { Checkout } from "./lab/checkout";
import { adaptExample, copyExampleFiles, EXAMPLES } from "./lab/examples";
import { useRun } from "./lab/run";
import { createScenario } from "./support/scenario";

describe("the example cluster files work with the real tools", () => {
  const scenario = createScenario();
  const run = useRun(scenario);
  let cloud: ExampleCloud;

  scenario.step("the lab is set up with the existing resources that the examples refer to", async () => {
    cloud = await makeExampleCloud(run.project);
    copyExampleFiles(run.first);
  });

  for (const example of EXAMPLES) {
    scenario.check(`OpenTofu plans the example ${example} without an error`, async () => {
      const checkout = new Checkout(run.project, "first", example);
      await checkout.prepare(adaptExample(run, example, cloud.counterparts(example)));
      await checkout.tofu("plan", "-input=false", "-lock=false");
    });
  }

  scenario.step("the resources that were set up for the examples are deleted", () => cloud.delete());
});
