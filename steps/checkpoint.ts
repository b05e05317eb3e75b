import { log } from "../runtime/log";
import { no, OK } from "../runtime/result";
import { type Instance, isInState, listStateInstances } from "../runtime/tofu";
import { clock, waitFor } from "../runtime/wait";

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
}

/** A server of this apply. */
export interface NewServer {
  readonly name: string;
  readonly id: string;
  readonly portId: string;
}

/** A checkpoint beside the waiting step ends within this many seconds. */
const STORE_TIMEOUT = 30;

/** Whether a plan with this state finds a server: it has the server, or imports it from its port because it has none of that name. */
function isFound(stored: readonly Instance[], { name, id, portId }: NewServer): boolean {
  const servers = stored.filter(({ address }) => address.startsWith("openstack_compute_instance_v2."));
  if (servers.some(({ attributes }) => attributes.id === id)) return true;
  return (
    stored.some(({ attributes }) => attributes.id === portId) &&
    !servers.some(({ attributes }) => attributes.name === name)
  );
}

/** Waits until the next apply would find these servers and the resources at these addresses, even if this one were killed now. */
export async function awaitStored(servers: readonly NewServer[], addresses: readonly string[]): Promise<void> {
  if (servers.length + addresses.length === 0) return;
  const found = await waitFor(STORE_TIMEOUT, "OpenTofu to store the state", async () => {
    const stored = await listStateInstances();
    if (!stored.ok) return stored;
    const missing =
      servers.find((server) => !isFound(stored.value, server))?.name ??
      addresses.find((address) => !stored.value.some((one) => one.address === address));
    return missing === undefined ? OK : no(`the stored state lacks ${missing}`);
  });
  // With a long TF_STATE_PERSIST_INTERVAL, no wait would help, and the apply can still succeed.
  if (!found.ok) {
    log.info(
      `warning: new resources may not be in the stored state yet: ${found.reason}. If this apply is killed, run npm run adopt before the next one`,
    );
  }
}
