import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { createScenario } from "../support/scenario";
import { registerCheckFaults } from "./parts/check";
import { registerNodeFailures } from "./parts/node-failures";
import { registerRollout } from "./parts/rollout";

describe("an apply and npm run check name what is wrong with the nodes, and a rollout stops at a bad patch", () => {
  const scenario = createScenario();
  const run = useRun(scenario);

  registerNodeFailures(scenario, run);
  registerCheckFaults(scenario, run);
  registerRollout(scenario, run);

  scenario.step("a destroy leaves nothing behind", () => destroyAndExpectEmpty(run));
});
