import { existsSync } from "node:fs";
import { buildSamples, hasPatches } from "../../../constructs/machine/samples";
import { validatePatches } from "../../../runtime/node/validate-patches";
import { Failure } from "../../../runtime/result";
import { toOutcome } from "../cluster/checks";
import type { Check } from "./check";

/** Lets talosctl validate the machine config of one node for each distinct set of patches. */
export const patchesCheck: Check = {
  name: "patches",
  isNeeded: ({ config }) => hasPatches(config),
  run: async ({ config }) => {
    const samples = buildSamples(config);
    const absent = samples.secretPatches.find((path) => !existsSync(path));
    if (absent !== undefined) throw new Failure(`need ${absent} of patches.secret`);
    return toOutcome(await validatePatches(samples), "talosctl accepts them");
  },
};
