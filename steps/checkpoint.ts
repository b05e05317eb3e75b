import { log } from "../runtime/log";
import { clock } from "../runtime/wait";

export interface CheckpointInput {
  readonly seconds: number;
}

/**
 * OpenTofu saves a remote state at most every 20 seconds during an apply, when a resource is complete. Completing this one saves
 * all resources before it, so an apply that is killed in the long waits afterwards loses no server.
 */
export async function checkpoint({ seconds }: CheckpointInput): Promise<void> {
  log.info(`waiting ${seconds}s until the state is saved; everything else goes on`);
  await clock.sleep(seconds);
  log.info("all resources made so far are in the state");
}
