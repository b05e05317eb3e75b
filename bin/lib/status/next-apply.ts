import { isDeepStrictEqual } from "node:util";
import { App, Testing } from "cdktf";
import { ClusterStack } from "../../../constructs/cluster-stack";
import type { ResolvedFile } from "../../../constructs/config/cluster";
import { readIfExists } from "../../../runtime/files";
import { runTofu } from "../../../runtime/tofu";
import { findStackJson, parseMessages, summarizeErrors } from "../tofu/stack-directory";

/** Changes of the next apply, or the reason why they are unknown. */
export type NextApply =
  | {
      readonly add: number;
      readonly change: number;
      readonly destroy: number;
      /** Addresses of resources that it would create, change, replace or destroy. */
      readonly addresses: readonly string[];
    }
  | { readonly reason: string };

/** Plans a stack without a refresh and without the state's lock. */
export async function planNextApply(resolved: ResolvedFile, directory: string): Promise<NextApply> {
  const { name } = resolved.config;
  if (!isSynthesized(resolved, directory)) {
    return { reason: `${findStackJson(directory)} does not match the cluster file: run npm run synth` };
  }
  const args = ["plan", "-refresh=false", "-lock=false", "-input=false", "-json"];
  const result = await runTofu({ args: [`-chdir=${directory}`, ...args], timeoutSeconds: 30 });
  // At the time limit, the output may end in the middle of a line.
  if (result.reason !== undefined)
    return { reason: (result.status === "late" ? "" : summarizeErrors(result.stdout)) || result.reason };
  const planMessages = parseMessages(result.stdout);
  const changes = planMessages.find(({ type }) => type === "change_summary")?.changes;
  if (changes === undefined) return { reason: `tofu has made no plan for ${name}` };
  const addresses = planMessages.flatMap(({ type, change }) =>
    type === "planned_change" && change !== undefined ? [change.resource.addr] : [],
  );
  return { add: changes.add, change: changes.change, destroy: changes.remove, addresses };
}

/** True if the stack's JSON is up to date with the cluster file. */
function isSynthesized(resolved: ResolvedFile, directory: string): boolean {
  const json = readIfExists(findStackJson(directory));
  if (json === undefined) return false;
  const written: unknown = JSON.parse(json, (name, value: unknown) => (name === "//" ? undefined : value));
  // The only function of cdktf that returns a stack's JSON without writing it; its result has no comments.
  const now: unknown = JSON.parse(Testing.synth(new ClusterStack(new App(), resolved.config.name, resolved)));
  return isDeepStrictEqual(written, now);
}
