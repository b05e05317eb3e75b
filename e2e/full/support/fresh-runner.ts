import type { ClusterFile } from "../../../constructs/config/cluster";
import { Checkout } from "../../lab/checkout";
import type { Run } from "../../lab/run";

/** A machine that has never applied: the program, the file and secrets.yaml. */
export async function createFreshRunner(
  run: Pick<Run, "project" | "first">,
  name: string,
  file: ClusterFile,
): Promise<Checkout> {
  const runner = new Checkout(run.project, name);
  runner.copySecretsFrom(run.first);
  await runner.prepare(file);
  return runner;
}
