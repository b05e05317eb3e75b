import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { type Answer, known } from "../runtime/result";
import { applyName } from "../runtime/supervisor";
import { isInState } from "../runtime/tofu";

export interface DestroyingInput {
  /** Name of the cluster. */
  readonly cluster: string;
}

/** Marker file beside the stack: the machine that destroys a cluster may not have its other files. */
const noteOf = (cluster: string): string => `.destroying-${cluster}.${applyName()}`;

/** Tells the steps of the nodes that the cluster is being destroyed. */
export function noteDestroying({ cluster }: DestroyingInput): void {
  const former = readdirSync(".").filter((name) => name.startsWith(`.destroying-${cluster}.`));
  for (const name of former) rmSync(name, { force: true });
  writeFileSync(noteOf(cluster), "");
}

/**
 * True if the cluster itself is being destroyed, so that its nodes need not leave it in order.
 *
 * A resumed destroy, maybe on another machine, has no marker file. The resource `whole` is destroyed first, so it is missing from
 * the state then, as it is before the first bootstrap.
 */
export async function isBeingDestroyed(cluster: string, whole: string): Promise<Answer<boolean>> {
  if (existsSync(noteOf(cluster))) return known(true);
  const exists = await isInState(whole);
  return exists.known ? known(!exists.value) : exists;
}
