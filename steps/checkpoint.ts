import { log } from "../runtime/log";
import { isInState } from "../runtime/tofu";
import { clock } from "../runtime/wait";

export interface CheckpointInput {
  readonly seconds: number;
  /** State address of a resource that the stored state must lack. If it does already, there is nothing to wait for. */
  readonly removed?: string | undefined;
}

/**
 * OpenTofu saves a remote state at most every 20 seconds during an apply, when a resource is complete. Completing this one saves
 * all resources before it, so an apply that is killed in the long waits afterwards loses no server.
 */
export async function checkpoint({ seconds, removed }: CheckpointInput): Promise<void> {
  const end = clock.now() + seconds;
  if (removed !== undefined) {
    const stored = await isInState(removed);
    if (stored.ok && !stored.value) return;
  }
  log.info(`waiting ${seconds}s until the state is saved; everything else goes on`);
  await clock.sleep(Math.max(0, end - clock.now()));
  log.info("all resources made so far are in the state");
}
