import { makeExampleCloud, type ExampleCloud } from "./full/support/example-cloud";
import { Checkout } from "./lab/checkout";
import { EXAMPLES, onTheLab, takeAlong } from "./lab/examples";
import { useRun } from "./lab/run";
import { story } from "./support/story";

describe("the example cluster files", () => {
  const tale = story();
  const run = useRun(tale);
  let cloud: ExampleCloud;

  tale.step("the lab is set up with the existing resources that the examples refer to", async () => {
    cloud = await makeExampleCloud(run.project);
    takeAlong(run.first);
  });

  for (const example of EXAMPLES) {
    tale.check(`OpenTofu plans the example ${example} without an error`, async () => {
      const checkout = new Checkout(run.project, "first", example);
      await checkout.prepare(onTheLab(run, example, cloud.counterparts(example)));
      await checkout.tofu("plan", "-input=false", "-lock=false");
    });
  }

  tale.step("the resources that were set up for the examples are deleted", () => cloud.delete());
});
