import { useRun } from "../lab/run";
import { createScenario } from "../support/scenario";
import { registerDisasters } from "./parts/disasters";
import { registerLoadBalancerTraffic } from "./parts/load-balancer";

describe("a cluster recovers from lost servers, and its load balancer keeps serving", () => {
  const scenario = createScenario();
  const run = useRun(scenario);

  registerDisasters(scenario, run);
  registerLoadBalancerTraffic(scenario, run);
});
