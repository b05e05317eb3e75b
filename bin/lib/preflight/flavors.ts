import { isUuid } from "../../../constructs/config/texts";
import { some } from "../cli/format";
import { type Trouble, verdict } from "../cluster/trouble";
import { type Flavor, flavorsOf } from "../openstack/lists";
import type { CloudCheck } from "./check";
import { newServers } from "./new-servers";
import { distinct, type WantedServer } from "./wanted";

/** Flavors that the provider finds for a text: the stack gives it a UUID as an ID, and everything else as a name. */
const flavorsCalled = (text: string, flavors: readonly Flavor[]): readonly Flavor[] =>
  flavors.filter(({ id, name }) => (isUuid(text) ? id : name) === text);

/** Finds a flavor by name or UUID. */
export const flavorCalled = (text: string, flavors: readonly Flavor[]): Flavor | undefined =>
  flavorsCalled(text, flavors)[0];

/** Minimum memory of Talos in MiB. https://docs.siderolabs.com/talos/v1.13/getting-started/system-requirements */
const LEAST_MEMORY = { controlPlane: 2048, worker: 1024 };
/** Minimum disk of a node in GiB. */
const LEAST_DISK = 10;

/** Root volume for a flavor without a disk. */
const ROOT_VOLUME = { sizeGiB: 20 };

const isNode = ({ place }: WantedServer) => place !== "loadBalancer";

const leastMemoryOf = (server: WantedServer): number => {
  if (!isNode(server)) return 0;
  return server.place === "controlPlane" ? LEAST_MEMORY.controlPlane : LEAST_MEMORY.worker;
};

const leastDiskOf = (server: WantedServer): number => {
  if (server.rootVolume !== undefined) return 0;
  return isNode(server) ? LEAST_DISK : 1;
};

const fits = (server: WantedServer) => (flavor: Flavor) =>
  flavor.ram >= leastMemoryOf(server) && flavor.disk >= leastDiskOf(server);

/** @param isLookedUp - false for a pool whose servers all exist, and keep their flavor */
function troublesOf(
  server: WantedServer,
  flavors: readonly Flavor[],
  hasVolumes: boolean,
  isLookedUp: boolean,
): readonly Trouble[] {
  const { flavor: name, place } = server;
  const meant = flavors.find((one) => one.id === name || one.name === name);
  const [flavor, namesake] = isLookedUp ? flavorsCalled(name, flavors) : [flavorCalled(name, flavors) ?? meant];
  const others = some(flavors.filter(fits(server)).map((one) => one.name)) || "the cloud has none at the moment";
  const another = `set ${place}.flavor to one that fits: ${others}`;
  if (flavor === undefined) {
    if (meant === undefined) return [{ text: `${place}: the cloud has no flavor ${name}`, remedy: another }];
    const [is, value] =
      meant.id === name ? ["the ID of a flavor, not its name", meant.name] : ["the name of a flavor", meant.id];
    const text = `${place}: ${name} is ${is}, and only a UUID counts as an ID`;
    if (flavorsCalled(value, flavors).length !== 1) return [{ text, remedy: another }];
    return [
      { text, remedy: `set ${place}.flavor to ${value}`, changes: [{ path: [...place.split("."), "flavor"], value }] },
    ];
  }
  if (namesake !== undefined) {
    const ids = flavorsCalled(name, flavors).map(({ id }) => id);
    const text = `${place}: ${ids.length} flavors have the name ${name}: ${ids.join(", ")}`;
    return [{ text, remedy: ids.some(isUuid) ? `set ${place}.flavor to the UUID of one of them` : another }];
  }
  const troubles: Trouble[] = [];
  if (flavor.ram < leastMemoryOf(server)) {
    const text = `${place}: flavor ${name} has ${flavor.ram} MiB of memory, and Talos needs ${leastMemoryOf(server)}`;
    troubles.push({ text, remedy: another });
  }
  if (flavor.disk < leastDiskOf(server)) {
    const has = flavor.disk === 0 ? "no disk" : `a disk of ${flavor.disk} GiB, and Talos needs ${LEAST_DISK}`;
    const remedy = `add ${place}.rootVolume, for example { sizeGiB: ${ROOT_VOLUME.sizeGiB} }, or ${another}`;
    // Flavors without a disk are meant for root volumes. For one with a small disk, the operator has to decide.
    const changes = [{ path: [...place.split("."), "rootVolume"], value: ROOT_VOLUME }];
    troubles.push({
      text: `${place}: flavor ${name} has ${has}`,
      remedy,
      ...(flavor.disk === 0 && hasVolumes ? { changes } : {}),
    });
  }
  return troubles;
}

/** Checks that the flavors exist, and are large enough. */
export const flavorsCheck: CloudCheck = {
  name: "flavors",
  ask: async (context, cloud) => {
    const { servers } = context;
    const flavors = await flavorsOf(cloud);
    // Servers of a pool have the same size.
    const pools = new Map(servers.map((server) => [server.place, server]));
    const growing = new Set(newServers(context).map(({ place }) => place));
    const troubles = [...pools.values()].flatMap((server) =>
      troublesOf(server, flavors, cloud.has("volumev3"), growing.has(server.place)),
    );
    return verdict(troubles, distinct(servers.map(({ flavor }) => flavor)).join(", "));
  },
};
