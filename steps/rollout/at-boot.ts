import { isDeepStrictEqual } from "node:util";
import { minor } from "../../runtime/cluster/versions";
import { isMapping } from "../../runtime/common/json";
import { documentsIn, type Mapping, within } from "../../runtime/node/differences";

type Documents = Readonly<Record<string, Mapping>>;

/** A part of a machine config that takes effect only at the next boot. */
interface BootSetting {
  /** Name for messages. */
  readonly what: string;
  readonly of: (documents: Documents) => unknown;
  /** First minor version of Talos that needs no reboot; by default none. */
  readonly until?: number;
}

const ofKind = (documents: Documents, kind: string): Documents =>
  Object.fromEntries(Object.entries(documents).filter(([, document]) => document["kind"] === kind));

const without = (value: unknown, ...keys: readonly string[]): unknown =>
  isMapping(value) ? Object.fromEntries(Object.entries(value).filter(([key]) => !keys.includes(key))) : value;

const main = (documents: Documents): Mapping => documents[""] ?? {};

/** Talos up to 1.13 reports some changes that need a reboot itself; 1.14 reports none. */
const BOOT_SETTINGS: readonly BootSetting[] = [
  {
    what: "the password of a registry",
    // Talos 1.14 restarts containerd with its new settings.
    until: 14,
    of: (documents) => {
      const registries = within(main(documents), "machine", "registries", "config");
      const passwords = Object.entries(isMapping(registries) ? registries : {}).flatMap(([host, config]) => {
        const auth = within(config, "auth");
        return auth === undefined ? [] : [[host, auth]];
      });
      return [ofKind(documents, "RegistryAuthConfig"), passwords];
    },
  },
  // containerd reads trusted CAs only when it starts.
  { what: "trusted CAs", of: (documents) => ofKind(documents, "TrustedRootsConfig") },
  {
    what: "the environment of services",
    of: (documents) => [within(main(documents), "machine", "env"), ofKind(documents, "EnvironmentConfig")],
  },
  {
    what: "settings of etcd",
    // These need no reboot: etcd keeps the addresses that it has chosen, and its keys are renewed while it runs.
    of: (documents) => {
      const left = without(within(main(documents), "cluster", "etcd"), "ca", "subnet", "advertisedSubnets");
      return isMapping(left) && Object.keys(left).length === 0 ? undefined : left;
    },
  },
  {
    what: "workload isolation",
    of: (documents) => ofKind(documents, "SecurityProfileConfig"),
  },
  { what: "files", of: (documents) => within(main(documents), "machine", "files") },
];

/** Names of the changed settings that this version of Talos applies only at boot. */
export function waitsForBoot(talos: string, running: string, wanted: string): readonly string[] {
  const [before, after] = [documentsIn(running), documentsIn(wanted)];
  const changed = BOOT_SETTINGS.filter(
    ({ of, until = Infinity }) => minor(talos) < until && !isDeepStrictEqual(of(before), of(after)),
  );
  return [
    ...changed.map(({ what }) => what),
    ...(changesLoadedModule(before, after) ? ["parameters of kernel modules"] : []),
  ].sort();
}

/** New modules are loaded at once with their parameters; loaded ones keep theirs. */
function changesLoadedModule(before: Documents, after: Documents): boolean {
  const [loaded, wanted] = [before, after].map((documents) => {
    const modules = within(main(documents), "machine", "kernel", "modules");
    const list = [
      ...(Array.isArray(modules) ? (modules as readonly unknown[]) : []),
      ...Object.values(ofKind(documents, "KernelModuleConfig")),
    ];
    return new Map(list.map((module) => [within(module, "name"), within(module, "parameters")]));
  });
  return [...(loaded ?? [])].some(
    ([name, parameters]) => wanted?.has(name) === true && !isDeepStrictEqual(parameters, wanted.get(name)),
  );
}
