/**
 * Facts about Talos and Kubernetes releases; a new release is added here only.
 *
 * After a change, run `npm run schema` for the defaults, and check the shipped patches and manifests.
 */
import { compare, parse } from "semver";
import { FEATURE_GATES } from "./feature-gates";

/** Versions that a new cluster file names; a test fails if no cluster in e2e/ran.json ran them. */
export const NEW_CLUSTERS = { talos: "v1.14.1", kubernetes: "v1.37.3" } as const;

/**
 * Versions of a cluster file that names none. Those of Talos and Kubernetes never change: new nodes of a running cluster get them,
 * and must fit the others.
 */
export const DEFAULT_VERSIONS = {
  talos: "v1.13.9",
  kubernetes: "v1.36.3",
  openstackProvider: "~> 3.4",
  nullProvider: "~> 3.2",
} as const;

/** Changes in a minor version that affect a running cluster. */
interface UpgradeNotes {
  readonly of: "Talos" | "Kubernetes";
  readonly minor: string;
  readonly notes: readonly string[];
}

/**
 * What operators must know before they upgrade to a minor version; `npm run review` and `npm run preflight` print it.
 *
 * https://github.com/siderolabs/talos/releases and https://github.com/kubernetes/kubernetes/tree/master/CHANGELOG
 */
const UPGRADE_NOTES: readonly UpgradeNotes[] = [
  {
    of: "Talos",
    minor: "1.14",
    notes: [
      "etcd serves /metrics and /health on port 2383 instead of 2379",
      "etcd and the Kubernetes API accept only clients with TLS 1.3",
      "pods find the cluster's name at the load balancer's address inside the network, as nodes do",
      "the default time server is asked by NTS: nodes must reach TCP port 4460 too, or they start neither etcd nor the kubelet; talos.timeServers turns NTS off",
      "the domain of Neutron's DHCP becomes a search domain of nodes and pods; a ResolverConfig with searchDomains: { domains: [] } takes it out",
      "with the last control plane, etcd becomes 3.7; to go back after that, first run talosctl etcd downgrade enable 3.6",
    ],
  },
  {
    of: "Kubernetes",
    minor: "1.37",
    notes: [
      "scheduling.k8s.io/v1alpha2 is gone: delete its objects first",
      "the kubelet logs its settings, which everybody with access to nodes/log can read",
      "eventRecordQPS: 0 of the kubelet means no limit, and no longer the default of 50",
    ],
  },
];

/** Notes about an upgrade, for each minor version that it reaches or passes. */
export const listUpgradeNotes = (what: UpgradeNotes["of"], before: string, after: string): readonly string[] =>
  UPGRADE_NOTES.filter(
    ({ of, minor }) => of === what && isNewerThan(minor, before) && !isNewerThan(minor, after),
  ).flatMap(({ minor, notes }) => notes.map((note) => `${what} ${minor}: ${note}`));

/**
 * First and last Kubernetes minor of each Talos minor that the shipped patches support, oldest first.
 *
 * https://github.com/siderolabs/talos/tree/main/pkg/machinery/compatibility
 */
const MATRIX: ReadonlyMap<string, readonly [first: number, last: number]> = new Map([
  ["1.12", [30, 35]],
  ["1.13", [31, 36]],
  ["1.14", [32, 37]],
]);

/**
 * Newest version contract of machine configs, which every newer Talos accepts and the shipped patches need. From 1.14 on, `gen
 * config` writes the same settings into separate documents that conflict with them.
 */
const NEWEST_CONTRACT = { major: 1, minor: 13 };

/** Talos version of `constructs/machine/talos-schema.json`. */
export const MACHINE_CONFIG_TALOS = "v1.14.1";

/** State of a feature gate. Kubernetes does not start with a removed gate, or with another value for a locked one. */
interface GateFate {
  /** First Kubernetes minor with this state. */
  readonly since: number;
  readonly fate: "gone" | "locked to true" | "locked to false";
}

/**
 * Size in bytes of a machine config from `talosctl gen config` without patches, compressed and in base64.
 *
 * Measured with talosctl 1.13.0; keys and certificates hardly compress.
 */
export const BARE_CONFIG_BYTES = { controlplane: 8800, worker: 2300 } as const;

/** Talos minors that the shipped patches support, oldest first, for example 1.13. */
export const TALOS_MINORS: readonly string[] = [...MATRIX.keys()];

/** Newest known Talos minor, for example 1.14. */
export const NEWEST_TALOS = TALOS_MINORS.at(-1) ?? "";

/** Oldest Kubernetes minor that a known Talos version supports: 30 for 1.30. */
export const OLDEST_KUBERNETES = Math.min(...[...MATRIX.values()].map(([first]) => first));

/** Newest known Kubernetes minor: 37 for 1.37. */
export const NEWEST_KUBERNETES = Math.max(...[...MATRIX.values()].map(([, last]) => last));

/** The version contract of a Talos version's machine configs, for example v1.13. */
export function getVersionContract(talos: string): string {
  const { major, minor } = parse(talos) ?? NEWEST_CONTRACT;
  return `v${major}.${Math.min(minor, NEWEST_CONTRACT.minor)}`;
}

/** True if the shipped patches do not support a Talos version because it is too old. */
export const isTooOldTalos = (talos: string): boolean => isNewerThan(TALOS_MINORS[0] ?? "", talos);

/**
 * True if a Talos version can block routes with `kind: BlackholeRouteConfig`.
 *
 * https://github.com/siderolabs/talos/blob/v1.13.0/pkg/machinery/config/types/network/blackhole_route.go
 */
export const canBlockRoutes = (talos: string): boolean => !isNewerThan("1.13", talos);

/**
 * True if a Talos version supports a separate volume for etcd: `kind: VolumeConfig` with the name ETCD.
 *
 * https://docs.siderolabs.com/talos/v1.14/getting-started/what's-new-in-talos
 */
export const canMoveEtcd = (talos: string): boolean => !isNewerThan("1.14", talos);

/** True for a Talos version newer than all known ones. */
export const isUnknownTalos = (talos: string): boolean => isNewerThan(talos, NEWEST_TALOS);

/** True for an unknown, newer Kubernetes version that the Talos version may support. */
export const isUnknownKubernetes = (talos: string, kubernetes: string): boolean =>
  parseKubernetesMinor(kubernetes) > NEWEST_KUBERNETES && !isNewerThan(NEWEST_TALOS, talos);

/**
 * Supported range of Kubernetes minors if a Kubernetes version is outside of it; otherwise undefined.
 *
 * Undefined also for a Talos version that is not in the matrix.
 */
export function checkKubernetesSupport(talos: string, kubernetes: string): { first: number; last: number } | undefined {
  const known = MATRIX.get(toMinorVersion(talos));
  if (known === undefined) return undefined;
  const [first, last] = known;
  const minor = parseKubernetesMinor(kubernetes);
  const tooNew = minor > last && !isUnknownKubernetes(talos, kubernetes);
  return minor < first || tooNew ? { first, last } : undefined;
}

/** Oldest Kubernetes minor that a Talos version supports: 31 for 1.31; 0 for an unknown Talos version. */
export const getOldestKubernetes = (talos: string): number => MATRIX.get(toMinorVersion(talos))?.[0] ?? 0;

/** State of a feature gate in a Kubernetes version; undefined if both values are allowed or the gate is unknown. */
export function findGateFate(gate: string, kubernetes: string): GateFate | undefined {
  const minors = Object.entries(FEATURE_GATES).filter(([since]) => Number(since) <= parseKubernetesMinor(kubernetes));
  const findFate = (list: keyof (typeof FEATURE_GATES)[number], fate: GateFate["fate"]): GateFate | undefined => {
    const first = minors.find(([, changes]) => changes[list]?.split(" ").includes(gate));
    return first && { fate, since: Number(first[0]) };
  };
  return findFate("gone", "gone") ?? findFate("lockedOn", "locked to true") ?? findFate("lockedOff", "locked to false");
}

/** `1.13` of `v1.13.9`. */
export function toMinorVersion(version: string): string {
  const v = parse(version);
  return v === null ? version : `${v.major}.${v.minor}`;
}

/** True if the minor of the first version is newer. */
export const isNewerThan = (a: string, b: string): boolean =>
  compare(`${toMinorVersion(a)}.0`, `${toMinorVersion(b)}.0`) > 0;

/** Minor of a Kubernetes version; each further major version adds 1000. */
function parseKubernetesMinor(version: string): number {
  const v = parse(version);
  return v === null ? 0 : (v.major - 1) * 1000 + v.minor;
}
