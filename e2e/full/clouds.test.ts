import { adaptExample, copyExampleFiles, EXAMPLES } from "../lab/examples";
import { useRun } from "../lab/run";
import { takeInventory } from "../support/inventory";
import { createScenario } from "../support/scenario";
import { type Cloudflare, serveCloudflare } from "./support/cloudflare";
import { type ExampleCloud, makeExampleCloud } from "./support/example-cloud";
import { runLifecycle } from "./support/lifecycle";

/** All but the one that needs a company around it: see enterprise.test.ts. */
const ALL = EXAMPLES.filter((name) => name !== "enterprise");
const CLOUDS = process.env["EXAMPLES"]?.split(" ") ?? ALL;

describe("each example cluster file works on the kind of cloud that it is for", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  let cloud: ExampleCloud;
  let cloudflare: Cloudflare | undefined;

  step("the lab is set up with the existing resources and files that the examples refer to", async () => {
    cloud = await makeExampleCloud(run.project);
    cloudflare = await serveCloudflare(run.project);
    copyExampleFiles(run.first);
  });

  for (const example of CLOUDS) {
    check(`the example ${example} becomes Ready, plans no changes, and is destroyed cleanly`, async () => {
      const file = adaptExample(run, example, cloud.counterparts(example));
      await runLifecycle(run, file, { env: cloudflare?.env });
    });
  }

  // A skipped test keeps a run of some examples from being recorded as a run of all.
  for (const example of ALL.filter((name) => !CLOUDS.includes(name))) {
    test.skip(`the example ${example} is not named in EXAMPLES`, () => undefined);
  }

  step("the project has no leftovers after all examples are destroyed", async () => {
    await cloud.delete();
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
  });

  afterAll(() => cloudflare?.close());
});
