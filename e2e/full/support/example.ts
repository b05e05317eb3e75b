import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../../constructs/config/cluster";
import type { Checkout } from "../../lab/checkout";
import type { LabProject } from "../../lab/project";

/** What stands in an example for the cloud of its reader. */
const COMMON = /(?<=^const common = )\{$.*?^\}(?= as const )/ms;

/** An example whose clusters have something else in common: the names of another cloud. */
export function replaceCommonConfig(example: string, common: Partial<ClusterConfig>): string {
  const [original] = COMMON.exec(example) ?? [];
  if (original === undefined) throw new Error("the example has no `const common = { … } as const` to fill in");
  // A key that is left out gets its default, and the test would run another cluster than the example describes.
  const missing = original.match(/(?<=^ {2})\w+(?=:)/gm)?.filter((key) => !(key in common)) ?? [];
  if (missing.length > 0) throw new Error(`the example sets ${missing.join(", ")}; its replacement must do so too`);
  return example.replace(COMMON, () => JSON.stringify(common));
}

/** Runs a shipped example in a checkout, as its first line says; what its clusters have in common is filled in. */
export async function runExample(
  project: LabProject,
  checkout: Checkout,
  name: string,
  common: Partial<ClusterConfig>,
): Promise<void> {
  const path = join("examples", `${name}.ts`);
  const file = join(checkout.directory, path);
  writeFileSync(file, replaceCommonConfig(readFileSync(file, "utf8"), common));
  await project.commands.run("node", ["--import", "tsx", path], { cwd: checkout.directory });
}
