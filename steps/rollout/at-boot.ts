import { isDeepStrictEqual } from "node:util";
import { getMinor } from "../../runtime/cluster/versions";
import { getValueAt, isMapping } from "../../runtime/common/json";
import { type Mapping, parseConfigDocuments } from "../../runtime/node/differences";

type Documents = Readonly<Record<string, Mapping>>;

/** A part of a machine config that takes effect only at the next boot. */
interface BootSetting {
  /** Name for messages. */
  readonly what: string;
  readonly select: (documents: Documents) => unknown;
  /** First minor version of Talos that needs no reboot; by default none. */
  readonly until?: number;
}

const filterByKind = (documents: Documents, kind: string): Documents =>
  Object.fromEntries(Object.entries(documents).filter(([, document]) => document["kind"] === kind));

const omitKeys = (value: unknown, ...keys: readonly string[]): unknown =>
  isMapping(value) ? Object.fromEntries(Object.entries(value).filter(([key]) => !keys.includes(key))) : value;

/** Talos up to 1.13 reports some changes that need a reboot itself; 1.14 reports none. */
const BOOT_SETTINGS: readonly BootSetting[] = [
  {
    what: "the password of a registry",
    // Talos 1.14 restarts containerd with its new settings.
    until: 14,
    select: (documents) => {
      const registries = getValueAt(documents[""], ["machine", "registries", "config"]);
      const passwords = Object.entries(isMapping(registries) ? registries : {}).flatMap(([host, config]) => {
        const auth = getValueAt(config, ["auth"]);
        return auth === undefined ? [] : [[host, auth]];
      });
      return [filterByKind(documents, "RegistryAuthConfig"), passwords];
    },
  },
  // containerd reads trusted CAs only when it starts.
  { what: "trusted CAs", select: (documents) => filterByKind(documents, "TrustedRootsConfig") },
  {
    what: "the environment of services",
    select: (documents) => [
      getValueAt(documents[""], ["machine", "env"]),
      filterByKind(documents, "EnvironmentConfig"),
    ],
  },
  {
    what: "settings of etcd",
    // These need no reboot: etcd keeps the addresses that it has chosen, and its keys are renewed while it runs.
    select: (documents) => {
      const left = omitKeys(getValueAt(documents[""], ["cluster", "etcd"]), "ca", "subnet", "advertisedSubnets");
      return isMapping(left) && Object.keys(left).length === 0 ? undefined : left;
    },
  },
  { what: "workload isolation", select: (documents) => filterByKind(documents, "SecurityProfileConfig") },
  { what: "files", select: (documents) => getValueAt(documents[""], ["machine", "files"]) },
];

/** Names of the changed settings that this version of Talos applies only at boot. */
export function listBootOnlyChanges(talos: string, running: string, desired: string): readonly string[] {
  const [before, after] = [parseConfigDocuments(running), parseConfigDocuments(desired)];
  const changed = BOOT_SETTINGS.filter(
    ({ select, until = Infinity }) => getMinor(talos) < until && !isDeepStrictEqual(select(before), select(after)),
  );
  return [
    ...changed.map(({ what }) => what),
    ...(changesLoadedModule(before, after) ? ["parameters of kernel modules"] : []),
  ].sort();
}

/** Parameters of kernel modules, by their names. */
function parseModules(documents: Documents): ReadonlyMap<unknown, unknown> {
  const modules = getValueAt(documents[""], ["machine", "kernel", "modules"]);
  const list = [
    ...(Array.isArray(modules) ? (modules as readonly unknown[]) : []),
    ...Object.values(filterByKind(documents, "KernelModuleConfig")),
  ];
  return new Map(list.map((module) => [getValueAt(module, ["name"]), getValueAt(module, ["parameters"])]));
}

/** New modules are loaded at once with their parameters; loaded ones keep theirs. */
function changesLoadedModule(before: Documents, after: Documents): boolean {
  const [loaded, desired] = [parseModules(before), parseModules(after)];
  return [...loaded].some(([name, old]) => desired.has(name) && !isDeepStrictEqual(old, desired.get(name)));
}
