import { say } from "../../runtime/log";
import type { OpenStack } from "../../runtime/openstack/client";
import { isDenied, Refusal } from "../../runtime/openstack/refusal";
import { type Check, messageOf, no, unknown, YES } from "../../runtime/result";
import { waitFor } from "../../runtime/wait";

/**
 * Asks a service to delete something, and describes what becomes of it. It may be gone already, or not be deletable yet.
 *
 * @throws {Refusal} if the service refuses for another reason
 */
export async function remove(cloud: OpenStack, what: string, service: string, path: string): Promise<string> {
  try {
    await cloud.request("DELETE", service, path);
    say(`deleting ${what}`);
  } catch (error) {
    if (!(error instanceof Refusal) || ![400, 404, 409].includes(error.status)) throw error;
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
export async function untilGone(
  seconds: number,
  what: string,
  attempt: () => Promise<readonly string[]>,
): Promise<Check> {
  let outcome: Check = YES;
  await waitFor(seconds, `${what} to be deleted`, async () => {
    try {
      const left = await attempt();
      outcome = left.length === 0 ? YES : no(left.join("; "));
    } catch (error) {
      outcome = isDenied(error) ? no(error.message) : unknown(messageOf(error));
      if (isDenied(error)) return YES;
    }
    return outcome;
  });
  return outcome;
}
