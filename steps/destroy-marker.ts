import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { ok, type Result } from "../runtime/result";
import { getApplyName } from "../runtime/supervisor";
import { isInState } from "../runtime/tofu";

export interface DestroyingInput {
  /** Name of the cluster. */
  readonly cluster: string;
}

/** Marker file beside the stack: the machine that destroys a cluster may not have its other files. */
const getMarkerFile = (cluster: string): string => `.destroying-${cluster}.${getApplyName()}`;

/** Tells the steps of the nodes that the cluster is being destroyed. */
export function markDestroying({ cluster }: DestroyingInput): void {
  const stale = readdirSync(".").filter((name) => name.startsWith(`.destroying-${cluster}.`));
  for (const name of stale) rmSync(name, { force: true });
  writeFileSync(getMarkerFile(cluster), "");
}

/**
 * True if the cluster itself is being destroyed, so that its nodes need not leave it in order.
 *
 * A resumed destroy, maybe on another machine, has no marker file. The resource `whole` is destroyed first, so it is missing from
 * the state then, as it is before the first bootstrap.
 */
export async function isBeingDestroyed(cluster: string, clusterMarker: string): Promise<Result<boolean>> {
  if (existsSync(getMarkerFile(cluster))) return ok(true);
  const exists = await isInState(clusterMarker);
  return exists.ok ? ok(!exists.value) : exists;
}
