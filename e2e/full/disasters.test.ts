import { useRun } from "../lab/run";
import { createScenario } from "../support/scenario";
import { registerDisasters } from "./parts/disasters";
import { registerInterruptions } from "./parts/interruption";
import { registerLoadBalancerTraffic } from "./parts/load-balancer";

describe("a cluster recovers from killed applies and lost servers, and its load balancer keeps serving", () => {
  const scenario = createScenario();
  const run = useRun(scenario);

  registerInterruptions(scenario, run);
  registerDisasters(scenario, run);
  registerLoadBalancerTraffic(scenario, run);
});
