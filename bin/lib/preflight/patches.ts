import { existsSync } from "node:fs";
import { hasPatches, samplesOf } from "../../../constructs/machine/samples";
import { refusalsOf } from "../../../runtime/node/validate-patches";
import { Failure } from "../../../runtime/result";
import { verdict } from "../cluster/trouble";
import type { Check } from "./check";

/** Lets talosctl validate the machine config of one node for each distinct set of patches. */
export const patchesCheck: Check = {
  name: "patches",
  needed: ({ config }) => hasPatches(config),
  ask: async ({ config }) => {
    const samples = samplesOf(config);
    const absent = samples.secretPatches.find((path) => !existsSync(path));
    if (absent !== undefined) throw new Failure(`need ${absent} of patches.secret`);
    return verdict(await refusalsOf(samples), "talosctl accepts them");
  },
};
