import type { OpenStack } from "./client";

/** A provider, flavor or availability zone of Octavia; disabled ones cannot be used. */
interface Offer {
  readonly id?: string;
  readonly name: string;
  readonly enabled?: boolean;
}

/** Enabled entries of a list of Octavia; undefined if its release lacks the list. */
export async function listOffers(cloud: OpenStack, list: string, key: string): Promise<readonly Offer[] | undefined> {
  const response = await cloud.find<Readonly<Record<string, readonly Offer[]>>>("load-balancer", `/v2.0/lbaas/${list}`);
  return response?.[key]?.filter(({ enabled = true }) => enabled);
}

/** Names of a cluster file that Octavia has to offer; an empty or missing one leaves the choice to the cloud. */
export interface DesiredOffers {
  readonly provider: string;
  readonly flavor?: string | undefined;
  readonly zone?: string | undefined;
}

/** A name that Octavia lacks. */
interface MissingOffer {
  readonly text: string;
  readonly remedy: string;
  readonly changes?: readonly { readonly path: readonly string[]; readonly value: string }[];
}

/**
 * The provider, flavor and zone that Octavia does not offer.
 *
 * @param path - their section in the cluster file
 */
export async function findMissingOffers(
  cloud: OpenStack,
  path: readonly string[],
  { provider, flavor = "", zone = "" }: DesiredOffers,
): Promise<readonly MissingOffer[]> {
  const key = path.join(".");
  const [providers, flavors, zones] = await Promise.all([
    listOffers(cloud, "providers", "providers"),
    flavor === "" ? undefined : listOffers(cloud, "flavors", "flavors"),
    zone === "" ? undefined : listOffers(cloud, "availabilityzones", "availability_zones"),
  ]);
  const missing: MissingOffer[] = [];
  const addMissing = (what: "flavor" | "zone", name: string, available: readonly string[]) =>
    missing.push({
      text: `the cloud has no load balancer ${what} ${name}`,
      remedy: `remove ${key}.${what}${available.length === 0 ? "" : `, or set it to one of ${available.join(", ")}`}`,
    });
  if (providers?.some(({ name }) => name === provider) === false) {
    const value = ["amphora", "ovn"].find((one) => providers.some(({ name }) => name === one));
    const text = `the cloud has no provider ${provider}`;
    const page = key === "loadBalancer" ? "load-balancer" : "cloud-provider";
    missing.push(
      value === undefined
        ? { text, remedy: `set another ${key}.kind: docs/${page}.md` }
        : { text, remedy: `set ${key}.provider to ${value}`, changes: [{ path: [...path, "provider"], value }] },
    );
  }
  if (flavors?.some(({ id }) => id === flavor) === false) {
    addMissing(
      "flavor",
      flavor,
      flavors.map(({ id = "", name }) => `${id} (${name})`),
    );
  }
  if (zones?.some(({ name }) => name === zone) === false)
    addMissing(
      "zone",
      zone,
      zones.map(({ name }) => name),
    );
  return missing;
}
