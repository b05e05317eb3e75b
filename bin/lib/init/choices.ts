import { formatSuggestion } from "../../../runtime/common/nearest";
import { MIN_DISK, MIN_MEMORY } from "../cluster/node-size";
import { PLACEHOLDER_CIDR } from "../cluster/this-machine";
import type { Flavor } from "../openstack/lists";
import { hasCloud, type Offer, type OfferedNetwork } from "./offer";

/** A proposed answer. */
export interface Choice {
  readonly value: string;
  /** Description; empty if the value is clear by itself. */
  readonly about: string;
}

/** Makes a choice. */
export const createChoice = (value: string, about = ""): Choice => ({ value, about });

/** Error for an answer that is not among the choices. */
export function validateChoice(choices: readonly Choice[], reply: string): readonly string[] {
  const values = choices.map(({ value }) => value);
  return values.includes(reply) ? [] : [`there is no ${reply}${formatSuggestion(reply, values)}`];
}

/** Defaults without a cloud, the same as in the shipped cluster file. */
const FALLBACKS = { network: "public", flavor: "m1.large", small: "m1.small", image: "debian-12", keyPair: "demo" };

const applyFallback = (choices: readonly Choice[], fallback: string): readonly Choice[] =>
  choices.length > 0 ? choices : [createChoice(fallback)];

const toChoices = (names: readonly string[], fallback: string): readonly Choice[] =>
  (names.length > 0 ? names : [fallback]).map((name) => createChoice(name));

/** Name of a network in a cluster file; its ID if another one has the same name. */
export const getNetworkReference = ({ id, name }: OfferedNetwork, { networks = [] }: Offer): string =>
  name !== "" && networks.filter((network) => network.name === name).length === 1 ? name : id;

/** Network of an answer; undefined if the cloud was not queried. */
export const findNetwork = (text: string, offer: Offer): OfferedNetwork | undefined =>
  offer.networks?.find((network) => getNetworkReference(network, offer) === text);

/** True for a network with floating IPs. */
export const isExternal = (network: OfferedNetwork): boolean => network["router:external"] === true;

/** External networks first, since a new network for the cluster causes the fewest problems. */
export function listNetworkChoices(offer: Offer): readonly Choice[] {
  const { networks = [] } = offer;
  const external = networks
    .filter(isExternal)
    .map((one) => createChoice(getNetworkReference(one, offer), "a new network, with a router to this external one"));
  const existing = networks
    .filter((one) => !isExternal(one) && one.cidrs.length > 0)
    .map((one) => createChoice(getNetworkReference(one, offer), `this existing network, ${one.cidrs.join(" ")}`));
  return applyFallback([...external, ...existing], FALLBACKS.network);
}

/** Error for the example that stands in where the cloud lists no usable network. */
export const validateNetwork = (network: string, offer: Offer): readonly string[] =>
  offer.networks !== undefined && findNetwork(network, offer) === undefined
    ? ["the project sees no external network, and no other with an IPv4 subnet; ask the cloud's operator for one"]
    : [];

/** Minimum size of a flavor, memory in MiB, disk in GiB. Flavors of 4 GB have slightly less on some clouds. */
const NODE = { ram: 3800, vcpus: 2, disk: 10 };
const SMALL = { ram: 900, vcpus: 1, disk: 5 };

/** All flavors: first those that are large enough, by size. */
function rankFlavors({ flavors = [], volumeZones = [] }: Offer, minimum: typeof NODE): readonly Flavor[] {
  // A flavor without a disk boots from a volume, which needs Cinder.
  const hasDisk = ({ disk }: Flavor) => disk >= minimum.disk || (disk === 0 && volumeZones.length > 0);
  const fits = (one: Flavor) => one.ram >= minimum.ram && one.vcpus >= minimum.vcpus && hasDisk(one);
  const sorted = [...flavors].sort(
    (a, b) => a.ram - b.ram || a.vcpus - b.vcpus || Number(a.disk === 0) - Number(b.disk === 0) || a.disk - b.disk,
  );
  return [...sorted.filter(fits), ...sorted.filter((one) => !fits(one)).reverse()];
}

const describeFlavor = ({ vcpus, ram, disk }: Flavor): string =>
  `${vcpus} vCPU, ${Math.round(ram / 102.4) / 10} GiB, ${disk === 0 ? "no disk: boots from a volume" : `disk of ${disk} GiB`}`;

/** Flavors of nodes. */
export const listFlavorChoices = (offer: Offer): readonly Choice[] =>
  applyFallback(
    rankFlavors(offer, NODE).map((flavor) => createChoice(flavor.name, describeFlavor(flavor))),
    FALLBACKS.flavor,
  );

/** Errors for a flavor on which Talos cannot run. */
export function validateFlavor(name: string, { flavors, volumeZones }: Offer): readonly string[] {
  const flavor = flavors?.find((one) => one.name === name);
  if (flavor === undefined) return flavors === undefined ? [] : [`the cloud has no flavor ${name}`];
  const hasDisk = flavor.disk === 0 ? volumeZones?.length !== 0 : flavor.disk >= MIN_DISK;
  if (flavor.ram >= MIN_MEMORY.controlPlane && hasDisk) return [];
  return [
    `${name} has ${flavor.ram} MiB of memory and a disk of ${flavor.disk} GiB, but a control plane needs ${MIN_MEMORY.controlPlane} MiB and ${MIN_DISK} GiB; choose a larger flavor`,
  ];
}

/** Flavor of the load balancer: the smallest one that is large enough for Debian. */
export const pickSmallFlavor = (offer: Offer): string => rankFlavors(offer, SMALL)[0]?.name ?? FALLBACKS.small;

/** True if servers of a flavor must boot from a volume. */
export const isDiskless = (flavor: string, { flavors = [] }: Offer): boolean =>
  flavors.some(({ name, disk }) => name === flavor && disk === 0);

/** Images for the load balancer, which needs cloud-init and apt: Debian and Ubuntu first, the newest release before older ones. */
export function listImageChoices({ images = [] }: Offer): readonly Choice[] {
  const filterByDistribution = (system: string) =>
    images
      .filter((name) => detectDistribution(name) === system)
      .sort((a, b) => b.localeCompare(a, "en", { numeric: true }));
  // Images of Talos are for nodes.
  const others = filterByDistribution("").filter((name) => !/talos/i.test(name));
  return toChoices([...filterByDistribution("debian"), ...filterByDistribution("ubuntu"), ...others], FALLBACKS.image);
}

/** Distribution of an image by its name, which is also the user that its cloud-init creates; empty for others. */
export const detectDistribution = (image: string): string => /debian|ubuntu/.exec(image.toLowerCase())?.[0] ?? "";

const KEY_HINTS = {
  found: "this machine has its private key",
  doubtful: "this machine may not be able to use its private key",
  unknown: "",
  missing: "ssh does not find its private key on this machine",
};

/** Key pairs of the user: first those that this machine can use. */
export const listKeyPairChoices = ({ keyPairs = [], privateKeys }: Offer): readonly Choice[] =>
  applyFallback(
    Object.entries(KEY_HINTS).flatMap(([status, hint]) =>
      keyPairs
        .filter((name) => (privateKeys?.get(name)?.status ?? "unknown") === status)
        .map((name) => createChoice(name, hint)),
    ),
    FALLBACKS.keyPair,
  );

/** Missing prerequisites of HAProxy, and how to create them. */
export const findMissingForHaproxy = ({ images, keyPairs }: Offer): readonly string[] => [
  ...(images?.some((name) => detectDistribution(name) !== "") === false
    ? ["an image of Debian or Ubuntu: upload one"]
    : []),
  ...(keyPairs?.length === 0 ? ["a key pair: openstack keypair create --public-key ~/.ssh/id_ed25519.pub demo"] : []),
];

/** Kinds of load balancers that this cloud supports. */
export function listBalancerChoices(offer: Offer): readonly Choice[] {
  const { balancers = [] } = offer;
  return [
    ...(findMissingForHaproxy(offer).length === 0
      ? [createChoice("haproxy", "HAProxy on a server of the cluster, which this machine reaches by SSH")]
      : []),
    ...(balancers.length > 0 ? [createChoice("octavia", "the cloud's own load balancer")] : []),
    createChoice("none", "no load balancer: a single control plane"),
  ];
}

/** Zones to spread servers over. Servers that boot from volumes need zones that exist in Cinder too. */
export function listZoneChoices(offer: Offer, flavor: string): readonly Choice[] {
  const { zones = [], volumeZones = [] } = offer;
  const usable = isDiskless(flavor, offer) ? zones.filter((zone) => volumeZones.includes(zone)) : zones;
  return usable.length < 2
    ? []
    : [
        createChoice(usable.join(","), "spread evenly over these"),
        createChoice(ANY_ZONE, "chosen by the cloud, which may use one zone for all"),
      ];
}

/** Answer that leaves the choice of zones to the cloud. */
export const ANY_ZONE = "any";

/** Answer for an API without a DNS name. */
export const NO_DOMAIN = "none";

/** Domains in which the apply can create records. */
export const listDomainChoices = ({ domains = [] }: Offer): readonly Choice[] => [
  ...domains.map((name) => createChoice(name, "the apply creates the record in Designate")),
  createChoice(NO_DOMAIN, "the API has only an address; enter another domain if you create its record yourself"),
];

const FIND_ADDRESS = "for a cloud on the internet, curl -4 https://ifconfig.me prints the address that it sees";

/** Networks that may use the APIs: this machine, if its address is known. Only a file of examples gets an example. */
export function listAccessChoices(offer: Offer): readonly Choice[] {
  if (offer.address !== undefined)
    return [createChoice(offer.address, "the default is the address by which this machine reaches the cloud")];
  return hasCloud(offer)
    ? [createChoice("", FIND_ADDRESS)]
    : [createChoice(PLACEHOLDER_CIDR, `the default is an example that admits no client; ${FIND_ADDRESS}`)];
}

/** Error for an answer without a network. */
export const validateAccess = (access: string): readonly string[] =>
  access === "" ? [`needs your network or address, which cannot be detected here; ${FIND_ADDRESS}`] : [];
