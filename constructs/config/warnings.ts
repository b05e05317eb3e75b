import { formatPath } from "../../runtime/common/json";
import { ALL_SECTIONS, type ResolvedClusterConfig, type StackSettings } from "./cluster";
import { isWithin } from "./ip";
import { prefixPaths } from "./reader/errors";
import { canBlockRoutes } from "./releases";
import { listEtcdDiskWarnings, listReplacedSettingWarnings } from "./rules/conflicts";
import { listConsoleWarnings } from "./rules/extensions";
import { listIpv6Warnings } from "./rules/ipv6";
import { listEtcdCaWarnings } from "./rules/machine-config";
import {
  listGateWarnings,
  listImageWarnings,
  listInitializationWarnings,
  listRangeWarnings,
} from "./rules/patch-kubernetes";
import { listSecretWarnings } from "./rules/patch-secrets";
import { listRoleWarnings } from "./rules/patch-taints";
import { listPodAccessWarnings } from "./rules/patch-values";
import { listKubeProxyWarnings } from "./rules/patches";
import { listVersionWarnings } from "./rules/versions";

/** Warnings about valid settings of a cluster that are probably mistakes, each with a remedy. */
export const configWarnings = (config: ResolvedClusterConfig): string[] => [
  ...listSectionWarnings(config),
  ...listVersionWarnings(config),
  ...listGateWarnings(config),
  ...listImageWarnings(config),
  ...listRangeWarnings(config),
  ...listConsoleWarnings(config),
  ...listEtcdCaWarnings(config),
  ...listReplacedSettingWarnings(config),
  ...listEtcdDiskWarnings(config),
  ...listInitializationWarnings(config),
  ...listRoleWarnings(config),
  ...listPodAccessWarnings(config),
  ...listKubeProxyWarnings(config),
  ...listSecretWarnings(config),
  ...listNoSchedulableNodeWarnings(config),
  ...listDnsServerWarnings(config),
  ...listUnusedDomainWarnings(config),
  ...listIpv6Warnings(config),
  ...listNoBackendWarnings(config),
  ...listExternalCiliumWarnings(config),
  ...listMetadataWarnings(config),
];

/** Warnings about the settings of a stack, each with a remedy. */
export const stackWarnings = (settings: StackSettings): string[] => listSectionWarnings(settings);

/** Warnings of single sections. */
const listSectionWarnings = (resolved: Readonly<Record<string, unknown>>): string[] =>
  ALL_SECTIONS.filter(([key]) => key in resolved).flatMap(([key, section]) =>
    prefixPaths([key], section.warnings?.(resolved[key]) ?? []).map(
      ({ path, message }) => `${formatPath(path)}: ${message}`,
    ),
  );

/** Access to the machine config of a control plane gives access to everything in the cluster. */
function listMetadataWarnings({ talos, controlPlane }: ResolvedClusterConfig): readonly string[] {
  if (talos.blocksMetadata || (talos.metadataService === "open" && !controlPlane.schedulable)) return [];
  const [owner, what] = controlPlane.schedulable
    ? ["a control plane", ", which contains all keys of the cluster"]
    : ["their node", ", which lets any machine join the cluster"];
  const remedy = [
    ...(canBlockRoutes(talos.version) ? [] : ["use Talos 1.13 or newer"]),
    ...(talos.configDrive ? [] : ["set talos.configDrive: true"]),
    // Without the key, running nodes would stay open until their machine config changes.
    "set talos.metadataService: blocked",
  ].join(" and ");
  return [
    `talos.metadataService: every pod can read the machine config of ${owner}${what}; ${remedy}, or block 169.254.169.254 for pods with a network policy`,
  ];
}

/** The warning is for new clusters: a running one cannot change its domain. */
const listUnusedDomainWarnings = ({ domain, dns }: ResolvedClusterConfig): readonly string[] =>
  domain === undefined || dns.hasName
    ? []
    : ["domain: has no effect on the API, which has no name with dns.kind: none; leave it out of a new cluster"];

/** Label of control planes, with which Talos keeps them out of the load balancers of Services. */
const EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";

function listNoBackendWarnings({ cloudProvider, controlPlane, workers }: ResolvedClusterConfig): readonly string[] {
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
const listExternalCiliumWarnings = ({ cloudProvider, cni }: ResolvedClusterConfig): readonly string[] =>
  cloudProvider.serviceAddresses === undefined || cni.cilium.install
    ? []
    : [
        "cloudProvider.loadBalancers: Cilium needs values that the tool that installs it must set: docs/cloud-provider.md#without-octavia",
      ];

const listNoSchedulableNodeWarnings = ({ controlPlane, workers }: ResolvedClusterConfig): readonly string[] =>
  controlPlane.schedulable || workers.some(({ nodes }) => nodes.length > 0)
    ? []
    : ["workers: no node runs ordinary pods; add a pool, or set controlPlane.schedulable"];

/** One server elsewhere is enough for the first boot. Where registries and images have addresses only, nodes need none. */
function listDnsServerWarnings({ network, kubernetes }: ResolvedClusterConfig): readonly string[] {
  const servers = network.kind === "create" ? network.dnsServers : [];
  const isInside = (server: string) =>
    [kubernetes.podCidr, kubernetes.serviceCidr].some((cidr) => isWithin(`${server}/32`, cidr));
  return servers.length === 0 || !servers.every(isInside)
    ? []
    : [
        `network.create.dnsServers: ${servers.join(", ")} only answers once the cluster runs, and nodes need names before, for their images; add a server that their network reaches, or remove the key for Neutron's`,
      ];
}
