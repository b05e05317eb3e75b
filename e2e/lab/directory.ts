import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";

/** Directory of the lab; `lab/lab.sh` has brought it up. */
export function getLabDirectory(): string {
  const directory = process.env["LAB_DIR"];
  if (directory === undefined) throw new Error("LAB_DIR is not set: run the tests by npm run e2e");
  return directory;
}

/** A script of the lab that runs, which other sources than those of this checkout may have brought up. */
export const getLabScript = (...path: string[]): string => join(getLabDirectory(), "sources", ...path);

/** Builds a part of the lab that only some scenarios need. Not among the operator's commands, which resolve only the lab's names. */
export async function buildLabPart(
  part: "cilium" | "cloud-provider" | "conformance" | "releases" | "velero",
): Promise<void> {
  await promisify(execFile)(join(__dirname, "..", "..", "lab", "lab.sh"), [part]);
}
