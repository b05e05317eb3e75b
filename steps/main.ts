/** Entry point of the program that an apply runs: `node talos-openstack.cjs STEP`, with the input in environment variables. */
import { runSupervised } from "../runtime/supervisor";

// Loaded on demand: the watching process does not need the steps.
void runSupervised(async () => {
  const { runStep } = await import("./run-step");
  await runStep(process.argv[2] ?? "");
});
