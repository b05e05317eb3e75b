import { existsSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ClusterInput } from "../runtime/cluster/cluster";
import { shellQuote } from "../runtime/common/text";
import { log } from "../runtime/log";
import { getFirstApplyMarker } from "../runtime/tofu";

export type NextStepsInput = Pick<ClusterInput, "cluster" | "secrets" | "kubeconfig">;

/** Records that the first apply of a cluster has begun. */
export function markFirstApply(cluster: string): void {
  writeFileSync(getFirstApplyMarker(cluster), "");
}

/** Prints the line that points kubectl and talosctl at the cluster, for the files that this machine has. */
export function printExports({ secrets, kubeconfig = "" }: Omit<NextStepsInput, "cluster">): void {
  const assignments = Object.entries({ KUBECONFIG: kubeconfig, TALOSCONFIG: join(dirname(secrets), "talosconfig") })
    .filter(([, path]) => existsSync(path))
    .map(([name, path]) => `${name}=${shellQuote(path)}`);
  if (assignments.length > 0) log.next(`export ${assignments.join(" ")}`);
}

/** Prints how to reach the cluster and, after its first apply, which file to back up. */
export function printNextSteps(input: NextStepsInput): void {
  const marker = getFirstApplyMarker(input.cluster);
  if (existsSync(marker)) {
    log.next(`keep a copy of ${input.secrets} in a safe place: it holds every key of the cluster`);
    rmSync(marker);
  }
  printExports(input);
}
