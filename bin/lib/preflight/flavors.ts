import { isUuid } from "../../../constructs/config/texts";
import { formatList } from "../cli/format";
import { type Problem, toOutcome } from "../cluster/checks";
import { MIN_DISK, MIN_MEMORY } from "../cluster/node-size";
import { type Flavor, listFlavors } from "../openstack/lists";
import { type CloudCheck, dedupeBy, type DesiredServer, listNewServers, sortUnique } from "./check";

/** Flavors that the provider finds for a text: the stack gives it a UUID as an ID, and everything else as a name. */
const findFlavors = (text: string, flavors: readonly Flavor[]): readonly Flavor[] =>
  flavors.filter(({ id, name }) => (isUuid(text) ? id : name) === text);

/** Finds a flavor by name or UUID. */
export const findFlavor = (text: string, flavors: readonly Flavor[]): Flavor | undefined =>
  findFlavors(text, flavors)[0];

/** One server of each pool, whose servers all have the same size. */
export const pickOnePerPool = (servers: readonly DesiredServer[]) => dedupeBy(servers, ({ configKey }) => configKey);

/** Root volume for a flavor without a disk. */
const ROOT_VOLUME = { sizeGiB: 20 };

const isNode = ({ configKey }: DesiredServer) => configKey !== "loadBalancer";

const getMinMemory = (server: DesiredServer): number => {
  if (!isNode(server)) return 0;
  return server.configKey === "controlPlane" ? MIN_MEMORY.controlPlane : MIN_MEMORY.worker;
};

const getMinDisk = (server: DesiredServer): number => {
  if (server.rootVolume !== undefined) return 0;
  return isNode(server) ? MIN_DISK : 1;
};

const fits = (server: DesiredServer) => (flavor: Flavor) =>
  flavor.ram >= getMinMemory(server) && flavor.disk >= getMinDisk(server);

/** @param isLookedUp - false for a pool whose servers all exist, and keep their flavor */
function checkFlavor(
  server: DesiredServer,
  flavors: readonly Flavor[],
  hasVolumes: boolean,
  isLookedUp: boolean,
): readonly Problem[] {
  const { flavor: name, configKey } = server;
  const looseMatch = flavors.find((one) => one.id === name || one.name === name);
  const [flavor, duplicate] = isLookedUp ? findFlavors(name, flavors) : [findFlavor(name, flavors) ?? looseMatch];
  const others = formatList(flavors.filter(fits(server)).map((one) => one.name)) || "the cloud has none at the moment";
  const chooseAnother = `set ${configKey}.flavor to one that fits: ${others}`;
  if (flavor === undefined) {
    if (looseMatch === undefined)
      return [{ text: `${configKey}: the cloud has no flavor ${name}`, remedy: chooseAnother }];
    const [is, value] =
      looseMatch.id === name
        ? ["the ID of a flavor, not its name", looseMatch.name]
        : ["the name of a flavor", looseMatch.id];
    const text = `${configKey}: ${name} is ${is}, and only a UUID counts as an ID`;
    if (findFlavors(value, flavors).length !== 1) return [{ text, remedy: chooseAnother }];
    const changes = [{ path: [...configKey.split("."), "flavor"], value }];
    return [{ text, remedy: `set ${configKey}.flavor to ${value}`, changes }];
  }
  if (duplicate !== undefined) {
    const ids = findFlavors(name, flavors).map(({ id }) => id);
    const text = `${configKey}: ${ids.length} flavors have the name ${name}: ${ids.join(", ")}`;
    return [{ text, remedy: ids.some(isUuid) ? `set ${configKey}.flavor to the UUID of one of them` : chooseAnother }];
  }
  const problems: Problem[] = [];
  if (flavor.ram < getMinMemory(server)) {
    const text = `${configKey}: flavor ${name} has ${flavor.ram} MiB of memory, and Talos needs ${getMinMemory(server)}`;
    problems.push({ text, remedy: chooseAnother });
  }
  if (flavor.disk < getMinDisk(server)) {
    const has = flavor.disk === 0 ? "no disk" : `a disk of ${flavor.disk} GiB, and Talos needs ${MIN_DISK}`;
    const remedy = `add ${configKey}.rootVolume, for example { sizeGiB: ${ROOT_VOLUME.sizeGiB} }, or ${chooseAnother}`;
    // Flavors without a disk are meant for root volumes. For one with a small disk, the operator has to decide.
    const changes = [{ path: [...configKey.split("."), "rootVolume"], value: ROOT_VOLUME }];
    problems.push({
      text: `${configKey}: flavor ${name} has ${has}`,
      remedy,
      ...(flavor.disk === 0 && hasVolumes ? { changes } : {}),
    });
  }
  return problems;
}

/** Checks that the flavors exist, and are large enough. */
export const flavorsCheck: CloudCheck = {
  name: "flavors",
  run: async (context, cloud) => {
    const { servers } = context;
    const flavors = await listFlavors(cloud);
    const growing = new Set(listNewServers(context).map(({ configKey }) => configKey));
    const problems = pickOnePerPool(servers).flatMap((server) =>
      checkFlavor(server, flavors, cloud.has("volumev3"), growing.has(server.configKey)),
    );
    return toOutcome(problems, sortUnique(servers.map(({ flavor }) => flavor)).join(", "));
  },
};
