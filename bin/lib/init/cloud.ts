import { OpenStack } from "../../../runtime/openstack/client";
import {
  type CloudChoice,
  isCloudSelected,
  listCloudNames,
  resolveCredentials,
} from "../../../runtime/openstack/clouds";
import { Failure, getMessage } from "../../../runtime/result";
import { thisMachine } from "../cluster/this-machine";
import { createChoice, findMissingForHaproxy, validateChoice } from "./choices";
import { promptUntilValid } from "./interview";
import { fetchOffer, type Offer } from "./offer";
import type { Terminal } from "./terminal";

/** Entry of clouds.yaml for the cluster file; undefined if the environment selects the cloud. */
export async function selectCloud(provided: string | undefined, terminal?: Terminal): Promise<string | undefined> {
  if (provided !== undefined || isCloudSelected()) return provided;
  const names = listCloudNames();
  if (names.length < 2) return names[0];
  const refusal = `clouds.yaml has several clouds: ${names.join(", ")}; select one with --cloud or OS_CLOUD`;
  return selectOne(terminal, "Cloud", names, refusal);
}

/** Asks for one of several names; without a terminal, fails with `refusal`. */
function selectOne(terminal: Terminal | undefined, question: string, names: readonly string[], refusal: string) {
  if (terminal === undefined) throw new Failure(refusal);
  const choices = names.map((name) => createChoice(name));
  return promptUntilValid(terminal, question, choices, (reply) => validateChoice(choices, reply));
}

/**
 * Queries the offer of a cloud, and the region for the cluster file. The offer is empty if there is no cloud to ask.
 *
 * @throws if the login fails, since a file without the cloud's names would be of little use.
 */
export async function discoverCloud(
  selection: CloudChoice,
  isOffline: boolean,
  terminal?: Terminal,
): Promise<{ readonly offer: Offer; readonly region: string | undefined }> {
  if (isOffline || (selection.cloud === undefined && !isCloudSelected())) {
    console.error(`${isOffline ? "No cloud is asked" : "There is no clouds.yaml, and neither OS_CLOUD nor OS_AUTH_URL is set"}.
Names of flavors, networks and the like are examples: replace them with those of your cloud.`);
    return { offer: {}, region: selection.region };
  }
  const first = await login(selection);
  const region = selection.region ?? (await selectRegion(first, terminal));
  const openStack = region === selection.region ? first : await login({ ...selection, region });
  const [offer, address] = await Promise.all([
    fetchOffer(openStack),
    thisMachine.detectAddress(openStack.credentials.url).catch(() => undefined),
  ]);
  for (const prerequisite of findMissingForHaproxy(offer))
    console.error(`HAProxy needs something that the cloud does not have yet: ${prerequisite}`);
  return { offer: { ...offer, address }, region };
}

async function login(selection: CloudChoice): Promise<OpenStack> {
  try {
    return await OpenStack.login(resolveCredentials(selection));
  } catch (error) {
    const reason = getMessage(error);
    throw new Failure(
      `the cloud cannot be queried: ${reason}\n--offline works without it, and writes examples of names`,
    );
  }
}

/** Region for the cluster file. Without one, ports and servers may be created in different regions. */
async function selectRegion(cloud: OpenStack, terminal?: Terminal): Promise<string | undefined> {
  const regions = cloud.region === undefined ? [...cloud.listRegions("compute")].sort() : [];
  if (regions.length < 2) return undefined;
  const refusal = `the cloud has the regions ${regions.join(", ")}; select one with --region or OS_REGION_NAME`;
  return selectOne(terminal, "Region", regions, refusal);
}
