import { existsSync } from "node:fs";
import { log } from "../runtime/log";
import type { Samples } from "../runtime/node/spec";
import { validatePatches } from "../runtime/node/validate-patches";
import { Failure } from "../runtime/result";

/** Fails for patches that talosctl refuses. */
export async function checkPatches(samples: Samples): Promise<void> {
  const absent = samples.secretPatches.find((path) => !existsSync(path));
  // A machine without the secret files can still apply a change that renders no config.
  if (absent !== undefined) {
    log.info(`the patches are not validated yet: ${absent} of patches.secret is not on this machine`);
    return;
  }
  const problems = await validatePatches(samples);
  if (problems.length > 0) throw new Failure(problems.map(({ text, remedy }) => `${text}; ${remedy}`).join("\n"));
  log.info(`talosctl accepts the patches of ${samples.nodes.map(({ node }) => node).join(", ")}`);
}
