import { type Answer, known, unknown } from "./answer";
import { opentofu } from "./guard";
import { programs } from "./program";

/** Reason of `isInState` while there is no state, or a local one is being written. */
export const NO_STATE = /No state file was found/;

/** True if OpenTofu's state has a resource, by its address. While an apply runs, this is the state that was stored last. */
export async function isInState(address: string): Promise<Answer<boolean>> {
  // Replaces the operator's options for every command, since some, such as -input=false, are errors in this one.
  const call = { args: ["state", "list"], environment: { TF_CLI_ARGS: "-no-color" }, seconds: 60 };
  let reason = "there is no OpenTofu";
  for (const program of ["tofu", opentofu()]) {
    const { status, stdout, stderr } = await programs.run({ program, ...call });
    // A state that a step runs from has resources, so an empty list says nothing about one of them.
    if (status === 0 && stdout.trim() === "") return unknown("No state file was found with any resource");
    if (status === 0) return known(stdout.split("\n").includes(address));
    if (status !== "missing") reason = `'tofu state list' fails: ${stderr.trim().replace(/\s+/g, " ")}`;
  }
  return unknown(reason);
}
