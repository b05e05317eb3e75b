import { log } from "../../runtime/log";
import { hasStatus, isDenied } from "../../runtime/openstack/api-error";
import type { OpenStack } from "../../runtime/openstack/client";
import { type Check, err, getMessage, no, OK } from "../../runtime/result";
import { waitFor } from "../../runtime/wait";

/**
 * Asks a service to delete something, and describes what becomes of it. It may be gone already, or not be deletable yet.
 *
 * @throws {OpenStackApiError} if the service refuses for another reason
 */
export async function remove(cloud: OpenStack, what: string, service: string, path: string): Promise<string> {
  try {
    await cloud.request("DELETE", service, path);
    log.info(`deleting ${what}`);
  } catch (error) {
    if (!hasStatus(error, 400, 404, 409)) throw error;
    if (error.status !== 404) return `${what}: ${error.message}`;
  }
  return `${what} is being deleted`;
}

/**
 * Repeats an attempt until nothing is left. The result is no if something is left after the time limit, and at once if the cloud does
 * not allow it with these credentials; there is no answer if the last attempt has failed.
 *
 * @param attempt - lists what is left, and does what it can to remove it
 */
export async function retryUntilGone(
  timeoutSeconds: number,
  what: string,
  attempt: () => Promise<readonly string[]>,
): Promise<Check> {
  let outcome: Check = OK;
  await waitFor(timeoutSeconds, `${what} to be deleted`, async () => {
    try {
      const left = await attempt();
      outcome = left.length === 0 ? OK : no(left.join("; "));
    } catch (error) {
      outcome = isDenied(error) ? no(error.message) : err(getMessage(error));
      if (isDenied(error)) return OK;
    }
    return outcome;
  });
  return outcome;
}
