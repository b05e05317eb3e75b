import { OpenStack } from "../../../runtime/openstack/client";
import { type CloudChoice, cloudNames, credentials, isCloudGiven } from "../../../runtime/openstack/clouds";
import { Failure, messageOf } from "../../../runtime/result";
import { choice, notAmong } from "./choices";
import { answerTo } from "./interview";
import { type Offer, offerOf } from "./offer";
import { ownAddress } from "./own-address";
import type { Terminal } from "./terminal";

/** Entry of clouds.yaml for the cluster file; undefined if the environment selects the cloud. */
export async function cloudToName(given: string | undefined, terminal?: Terminal): Promise<string | undefined> {
  if (given !== undefined || isCloudGiven()) return given;
  const names = cloudNames();
  if (names.length < 2) return names[0];
  if (terminal === undefined) {
    throw new Failure(`clouds.yaml has several clouds: ${names.join(", ")}; select one with --cloud or OS_CLOUD`);
  }
  const choices = names.map((name) => choice(name));
  return answerTo(terminal, "Cloud", choices, (answer) => notAmong(choices, answer));
}

/** Offer of a cloud, and the region for the cluster file. */
export interface AskedCloud {
  readonly offer: Offer;
  readonly region: string | undefined;
}

/**
 * Queries the offer of a cloud; `note` gets the failures.
 *
 * @throws if the login fails, since a file without the cloud's names would be of little use.
 */
export async function askCloud(
  wanted: CloudChoice,
  note: (text: string) => void,
  terminal?: Terminal,
): Promise<AskedCloud> {
  const first = await login(wanted);
  const region = wanted.region ?? (await regionToName(first, terminal));
  const openStack = region === wanted.region ? first : await login({ ...wanted, region });
  const [offer, address] = await Promise.all([
    offerOf(openStack, note),
    ownAddress(openStack.credentials.url).catch(() => undefined),
  ]);
  return { offer: { ...offer, address }, region };
}

async function login(wanted: CloudChoice): Promise<OpenStack> {
  try {
    return await OpenStack.login(credentials(wanted));
  } catch (error) {
    const reason = messageOf(error);
    throw new Failure(`the cloud cannot be queried: ${reason}\n--offline works without it, and writes examples of names`);
  }
}

/** Region for the cluster file. Without one, ports and servers may be created in different regions. */
async function regionToName(cloud: OpenStack, terminal?: Terminal): Promise<string | undefined> {
  const regions = cloud.region === undefined ? [...cloud.regionsOf("compute")].sort() : [];
  if (regions.length < 2) return undefined;
  if (terminal === undefined) {
    throw new Failure(`the cloud has the regions ${regions.join(", ")}; select one with --region or OS_REGION_NAME`);
  }
  const choices = regions.map((name) => choice(name));
  return answerTo(terminal, "Region", choices, (answer) => notAmong(choices, answer));
}
