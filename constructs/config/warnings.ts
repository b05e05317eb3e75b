import { formatPath } from "../../runtime/common/json";
import { below } from "./check";
import { ALL_SECTIONS, type ResolvedClusterConfig, type StackSettings } from "./cluster";
import { isWithin } from "./ip";
import { consoleWarnings } from "./rules/extensions";
import { ipv6Warnings } from "./rules/ipv6";
import { etcdCaWarnings } from "./rules/machine-config";
import { gateWarnings, imageWarnings, initializationWarnings, rangeWarnings } from "./rules/patch-kubernetes";
import { secretWarnings } from "./rules/patch-secrets";
import { roleWarnings } from "./rules/patch-taints";
import { accessOfPods } from "./rules/patch-values";
import { nobodyProxies } from "./rules/patches";
import { replacedSettings, withoutEtcdDisk } from "./rules/said-twice";
import { versionWarnings } from "./rules/versions";

/** Warnings about valid settings of a cluster that are probably mistakes, each with a remedy. */
export const configWarnings = (config: ResolvedClusterConfig): string[] => [
  ...sectionWarnings(config),
  ...versionWarnings(config),
  ...gateWarnings(config),
  ...imageWarnings(config),
  ...rangeWarnings(config),
  ...consoleWarnings(config),
  ...etcdCaWarnings(config),
  ...replacedSettings(config),
  ...withoutEtcdDisk(config),
  ...initializationWarnings(config),
  ...roleWarnings(config),
  ...accessOfPods(config),
  ...nobodyProxies(config),
  ...secretWarnings(config),
  ...nowhereToRun(config),
  ...namesBeforeCluster(config),
  ...unusedDomain(config),
  ...ipv6Warnings(config),
  ...withoutBackends(config),
  ...announcedByOthers(config),
  ...readableConfigs(config),
];

/** Warnings about the settings of a stack, each with a remedy. */
export const stackWarnings = (settings: StackSettings): string[] => sectionWarnings(settings);

/** Warnings of single sections. */
const sectionWarnings = (resolved: Readonly<Record<string, unknown>>): string[] =>
  ALL_SECTIONS.filter(([key]) => key in resolved).flatMap(([key, section]) =>
    Array.from(section.warnings?.(resolved[key]) ?? [], below(key)).map(
      ({ path, message }) => `${formatPath(path)}: ${message}`,
    ),
  );

/** Access to the machine config of a control plane gives access to everything in the cluster. */
function readableConfigs({ talos, controlPlane }: ResolvedClusterConfig): readonly string[] {
  if (talos.blocksMetadata || (talos.metadataService === "open" && !controlPlane.schedulable)) return [];
  const [whose, what] = controlPlane.schedulable
    ? ["a control plane", ", which contains all keys of the cluster"]
    : ["their node", ", which lets any machine join the cluster"];
  const wayOut = talos.configDrive ? "use Talos 1.13 or newer" : "set talos.configDrive: true";
  const open = talos.metadataService === "open" ? "remove talos.metadataService: open" : wayOut;
  return [
    `talos.metadataService: every pod can read the machine config of ${whose}${what}; ${open}, or block 169.254.169.254 for pods with a network policy`,
  ];
}

/** The warning is for new clusters: a running one cannot change its domain. */
const unusedDomain = ({ domain, dns }: ResolvedClusterConfig): readonly string[] =>
  domain === undefined || dns.hasName
    ? []
    : ["domain: has no effect on the API, which has no name with dns.kind: none; leave it out of a new cluster"];

/** Label of control planes, with which Talos keeps them out of the load balancers of Services. */
const EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";

function withoutBackends({ cloudProvider, controlPlane, workers }: ResolvedClusterConfig): readonly string[] {
  if (workers.some(({ nodes }) => nodes.length > 0)) return [];
  const key = "cloudProvider.loadBalancers";
  if (cloudProvider.serviceAddresses !== undefined) {
    return [`${key}: only workers answer for the addresses of Services; add a pool of workers`];
  }
  return cloudProvider.loadBalancers === undefined || controlPlane.labels[EXCLUDED] === "false"
    ? []
    : [
        `${key}: no node takes part in them; add a pool of workers, or set controlPlane.labels to { ${EXCLUDED}: "false" }`,
      ];
}

/** This program cannot see the Helm values that another tool sets. */
const announcedByOthers = ({ cloudProvider, cni }: ResolvedClusterConfig): readonly string[] =>
  cloudProvider.serviceAddresses === undefined || cni.cilium.install
    ? []
    : [
        "cloudProvider.loadBalancers: Cilium needs values that the tool that installs it must set: docs/cloud-provider.md#without-octavia",
      ];

const nowhereToRun = ({ controlPlane, workers }: ResolvedClusterConfig): readonly string[] =>
  controlPlane.schedulable || workers.some(({ nodes }) => nodes.length > 0)
    ? []
    : ["workers: no node runs ordinary pods; add a pool, or set controlPlane.schedulable"];

/** One server elsewhere is enough for the first boot. Where registries and images have addresses only, nodes need none. */
function namesBeforeCluster({ network, kubernetes }: ResolvedClusterConfig): readonly string[] {
  const servers = network.kind === "create" ? network.dnsServers : [];
  const isInside = (server: string) =>
    [kubernetes.podCidr, kubernetes.serviceCidr].some((cidr) => isWithin(`${server}/32`, cidr));
  return servers.length === 0 || !servers.every(isInside)
    ? []
    : [
        `network.create.dnsServers: ${servers.join(", ")} only answers once the cluster runs, and nodes need names before, for their images; add a server that their network reaches, or remove the key for Neutron's`,
      ];
}
