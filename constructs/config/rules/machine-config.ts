/**
 * Owners of the keys in Talos' machine config: patches, this program, or patches within limits.
 *
 * A test fails if a key or kind of Talos is missing here.
 */
import type { ResolvedClusterConfig } from "../cluster";
import { isMapping, type KeyPath, valueAt } from "../reader/key-path";
import { documentsByNode, lastAt, type Patched } from "./patch-order";
import { at, directives, patchRule, setAt } from "./patches";
import type { Rule } from "./rule";

/** Key that patches can neither set nor delete, with the alternative. */
interface Owned {
  readonly owned: string;
}

/** `patch` for free use in patches; any other text is the id of the rule with the limits. */
type Whose = string | Owned;

interface Places {
  readonly [key: string]: Whose | Places;
}

const from = (key: string): Owned => ({
  owned: `follows from ${key} of the cluster file; set it there and remove it here`,
});

const SECRETS: Owned = {
  owned:
    "comes from the cluster's secrets.yaml, and a node with another value cannot join; remove it, and rotate secrets with talosctl",
};

const COMPONENT = { env: "patch", extraArgs: "patch-arguments", extraVolumes: "patch", resources: "patch" };

/** Main document, down to the keys that are not free for patches. */
export const MACHINE_CONFIG: Places = {
  version: "patch",
  debug: "patch",
  persist: "patch-value",
  machine: {
    type: "patch-machine-type",
    token: SECRETS,
    ca: SECRETS,
    acceptedCAs: "patch",
    certSANs: "patch",
    controlPlane: "patch-value",
    kubelet: {
      clusterDNS: "patch",
      credentialProviderConfig: "patch",
      defaultRuntimeSeccompProfileEnabled: "patch",
      disableManifestsDirectory: "patch",
      extraArgs: "patch-arguments",
      extraConfig: "patch-kubelet-config",
      extraMounts: "patch",
      image: "patch-image",
      nodeIP: "said-twice",
      registerWithFQDN: "patch",
      skipNodeRegistration: "patch-value",
    },
    pods: "patch",
    network: {
      disableSearchDomain: "patch",
      extraHostEntries: "patch",
      hostname: "patch-hostname",
      interfaces: "patch",
      kubespan: "patch-value",
      nameservers: "patch",
      searchDomains: "patch",
    },
    disks: "patch",
    install: "patch",
    files: "patch",
    env: "said-twice",
    time: "said-twice",
    sysctls: "patch",
    sysfs: "patch",
    registries: "said-twice",
    systemDiskEncryption: "said-twice",
    features: {
      apidCheckExtKeyUsage: "patch",
      diskQuotaSupport: "patch",
      hostDNS: "patch",
      imageCache: "patch",
      kubePrism: "patch-value",
      kubernetesTalosAPIAccess: "patch-value",
      nodeAddressSortAlgorithm: "patch",
      rbac: "patch-rbac",
      stableHostname: "patch",
    },
    udev: "patch",
    logging: "patch",
    kernel: "patch",
    seccompProfiles: "patch",
    baseRuntimeSpecOverrides: "patch",
    nodeLabels: "patch-node-labels",
    nodeAnnotations: "patch",
    nodeTaints: "patch-node-taints",
  },
  cluster: {
    id: SECRETS,
    secret: SECRETS,
    clusterName: from("name"),
    controlPlane: {
      endpoint: from("name and domain"),
      localAPIServerPort: { owned: "must be 6443, which the load balancer and the firewall use; remove it" },
    },
    network: {
      dnsDomain: "patch",
      podSubnets: from("kubernetes.podCidr"),
      serviceSubnets: from("kubernetes.serviceCidr"),
      cni: { name: from("cni.kind"), flannel: "patch", urls: "patch" },
    },
    token: SECRETS,
    aescbcEncryptionSecret: SECRETS,
    secretboxEncryptionSecret: SECRETS,
    ca: SECRETS,
    acceptedCAs: "patch",
    aggregatorCA: SECRETS,
    serviceAccount: SECRETS,
    apiServer: {
      ...COMPONENT,
      admissionControl: "patch",
      auditPolicy: "patch",
      authorizationConfig: "patch",
      certSANs: "patch",
      disablePodSecurityPolicy: "patch",
      image: "patch-image",
    },
    controllerManager: { ...COMPONENT, image: "patch-image" },
    proxy: { disabled: "patch-kube-proxy", extraArgs: "patch", image: "patch-image", mode: "patch" },
    scheduler: { ...COMPONENT, config: "patch", image: "patch-image" },
    discovery: { enabled: "said-twice", registries: "patch" },
    etcd: {
      advertisedSubnets: "said-twice",
      ca: SECRETS,
      extraArgs: "patch-arguments",
      image: "patch",
      listenSubnets: "patch",
      subnet: "said-twice",
    },
    coreDNS: "patch",
    externalCloudProvider: "patch",
    extraManifests: "patch",
    extraManifestHeaders: "patch",
    inlineManifests: "patch-manifest-name",
    adminKubeconfig: "patch",
    allowSchedulingOnMasters: "patch",
    allowSchedulingOnControlPlanes: from("controlPlane.schedulable"),
  },
};

/** Other documents, by their kind. */
export const MACHINE_CONFIG_KINDS: Readonly<Record<string, string>> = {
  BGPInstanceConfig: "patch",
  BlackholeRouteConfig: "patch",
  BondConfig: "patch",
  BridgeConfig: "patch",
  CRIBaseRuntimeSpecConfig: "patch",
  CRICustomizationConfig: "patch",
  ContainerConfig: "patch",
  DHCPv4Config: "patch",
  DHCPv6Config: "patch",
  DiscoveryIdentityConfig: "patch-schema",
  DiscoveryServiceConfig: "patch-schema",
  DummyLinkConfig: "patch",
  EnvironmentConfig: "said-twice",
  EtcFileConfig: "patch",
  EthernetConfig: "patch",
  EventSinkConfig: "patch",
  ExistingVolumeConfig: "patch",
  ExtensionServiceConfig: "patch",
  ExternalVolumeConfig: "patch",
  FilesystemScrubConfig: "patch",
  FilesystemTrimConfig: "patch",
  HCloudVIPConfig: "patch",
  HTTPProbeConfig: "patch",
  HostnameConfig: "patch-hostname",
  ImageCacheConfig: "patch",
  ImageVerificationConfig: "patch",
  KernelModuleConfig: "patch",
  KmsgLogConfig: "patch",
  KubeAPIServerCAConfig: "patch-schema",
  KubeAPIServerConfig: "patch-schema",
  KubeAdmissionControlConfig: "patch-schema",
  KubeAggregatorCAConfig: "patch-schema",
  KubeAuditPolicyConfig: "patch-schema",
  KubeAuthenticationConfig: "patch",
  KubeAuthorizerConfig: "patch-schema",
  KubeClusterConfig: "patch-schema",
  KubeControllerManagerConfig: "patch-schema",
  KubeCoreDNSConfig: "patch",
  KubeCredentialProviderConfig: "patch-schema",
  KubeEtcdEncryptionConfig: "patch-schema",
  KubeExternalManifestConfig: "patch",
  KubeFlannelCNIConfig: "patch-schema",
  KubeInlineManifestConfig: "patch",
  KubeNetworkConfig: "patch-schema",
  KubeNodeConfig: "patch-schema",
  KubePrismConfig: "patch-schema",
  KubeProxyConfig: "patch-schema",
  KubeSchedulerConfig: "patch-schema",
  KubeServiceAccountConfig: "patch-schema",
  KubeSpanConfig: "patch-value",
  KubeSpanEndpointsConfig: "patch",
  KubeStaticPodConfig: "patch",
  KubeTalosAPIAccessConfig: "patch-schema",
  KubeletConfig: "patch-schema",
  LVMLogicalVolumeConfig: "patch",
  LVMVolumeGroupConfig: "patch",
  Layer2VIPConfig: "patch",
  LinkAliasConfig: "patch",
  LinkConfig: "patch",
  NetworkDefaultActionConfig: "patch",
  NetworkRuleConfig: "patch",
  OOMConfig: "patch",
  PCIDriverRebindConfig: "patch",
  RAIDArrayConfig: "patch",
  RawVolumeConfig: "patch",
  RegistryAuthConfig: "said-twice",
  RegistryMirrorConfig: "said-twice",
  RegistryTLSConfig: "patch",
  ResolverConfig: "patch",
  RoutingRuleConfig: "patch",
  SecurityProfileConfig: "patch",
  SideroLinkConfig: "patch",
  StaticHostConfig: "patch-deletes-owned",
  SwapVolumeConfig: "patch",
  SysctlConfig: "patch",
  SysfsConfig: "patch",
  TCPProbeConfig: "patch",
  TimeSyncConfig: "said-twice",
  TrustedRootsConfig: "patch",
  UdevRulesConfig: "patch",
  UnattendedInstallConfig: "patch-schema",
  UserVolumeConfig: "said-twice",
  VLANConfig: "patch",
  VRFConfig: "patch",
  VethConfig: "patch",
  VolumeConfig: "said-twice",
  WatchdogTimerConfig: "patch",
  WireguardConfig: "patch",
  ZswapConfig: "patch",
};

/**
 * Documents of Talos 1.14, or keys of them, that replace keys of the main document. Talos refuses both together, and `gen config`
 * writes the keys, since machine configs use the version contract of 1.13.
 *
 * `V1Alpha1ConflictValidate` in https://github.com/siderolabs/talos/tree/v1.14.1/pkg/machinery/config/types
 */
export const INSTEAD_OF_MAIN: ReadonlyMap<string, string> = new Map([
  ["DiscoveryIdentityConfig", "cluster.id"],
  ["DiscoveryServiceConfig", "cluster.discovery"],
  ["KubeAPIServerCAConfig", "cluster.ca"],
  ["KubeAPIServerConfig", "cluster.apiServer"],
  ["KubeAdmissionControlConfig", "cluster.apiServer.admissionControl"],
  ["KubeAggregatorCAConfig", "cluster.aggregatorCA"],
  ["KubeAuditPolicyConfig", "cluster.apiServer.auditPolicy"],
  ["KubeAuthorizerConfig", "cluster.apiServer.authorizationConfig"],
  ["KubeClusterConfig", "cluster.clusterName"],
  ["KubeControllerManagerConfig", "cluster.controllerManager"],
  ["KubeCredentialProviderConfig", "machine.kubelet.credentialProviderConfig"],
  ["KubeEtcdEncryptionConfig", "cluster.secretboxEncryptionSecret"],
  ["KubeFlannelCNIConfig", "cluster.network.cni.flannel"],
  ["KubeNetworkConfig", "cluster.network"],
  ["KubeNodeConfig", "machine.nodeLabels"],
  ["KubePrismConfig", "machine.features.kubePrism"],
  ["KubeProxyConfig", "cluster.proxy"],
  ["KubeSchedulerConfig", "cluster.scheduler"],
  ["KubeServiceAccountConfig", "cluster.serviceAccount"],
  ["KubeTalosAPIAccessConfig", "machine.features.kubernetesTalosAPIAccess"],
  ["KubeletConfig", "machine.kubelet"],
  ["ResolverConfig.hostDNS", "machine.features.hostDNS"],
  ["UnattendedInstallConfig", "machine.install"],
]);

const isOwned = (value: Whose | Places): value is Owned => isMapping(value) && typeof value["owned"] === "string";

/** Keys of the main document in the table, with their owners. */
export const places = (table: Places = MACHINE_CONFIG, path: KeyPath = []): readonly (readonly [KeyPath, Whose])[] =>
  Object.entries(table).flatMap(([key, value]) =>
    typeof value === "string" || isOwned(value) ? [[[...path, key], value] as const] : places(value, [...path, key]),
  );

/** Keys that patches can neither set nor delete, with the alternatives. */
const OWNED_PLACES: readonly (readonly [path: KeyPath, advice: string])[] = places().flatMap(([path, whose]) =>
  typeof whose === "string" ? [] : [[path, whose.owned] as const],
);

const ETCD_CA = ["cluster", "etcd", "ca"];

/** True if patches give all control planes the same complete CA of etcd, which no other machine uses. */
function hasOwnEtcdCa(config: Patched): boolean {
  const controlPlanes = documentsByNode(config, "controlplane");
  return ["crt", "key"].every((part) => {
    const path = [...ETCD_CA, part];
    const [first, ...others] = controlPlanes.map((documents) => valueAt(lastAt(documents, path)?.content, path));
    return typeof first === "string" && others.every((other) => other === first);
  });
}

/** Warning about a CA of etcd in patches. */
export const etcdCaWarnings = (config: Patched): readonly string[] =>
  hasOwnEtcdCa(config)
    ? [
        "patches: cluster.etcd.ca replaces the CA of secrets.yaml; never add, change or remove it in a running cluster, since members of etcd with different CAs refuse each other",
      ]
    : [];

/** Keys that are not for patches. With cni.kind none, patches configure the pod network. */
const ownedIn = ({ cni }: Pick<ResolvedClusterConfig, "cni">): typeof OWNED_PLACES =>
  cni.kind === "none" ? OWNED_PLACES.filter(([path]) => !path.includes("cni")) : OWNED_PLACES;

const NEEDED = ["cni"] as const;

const patchOwned = patchRule(
  "patch-owned",
  function* (document, config) {
    for (const [path, advice] of ownedIn(config)) {
      if (setAt(document, path) === undefined || (isPrefix(ETCD_CA, path) && hasOwnEtcdCa(config))) continue;
      yield at(document, path, advice);
    }
  },
  NEEDED,
);

/** Documents that every node gets, for its name and the address of the API. */
const OWNED_KINDS: readonly unknown[] = ["HostnameConfig", "StaticHostConfig"];

const patchDeletesOwned = patchRule(
  "patch-deletes-owned",
  function* (document, config: Pick<ResolvedClusterConfig, "cni">) {
    const owned = document.isMain ? [["machine", "type"], ...ownedIn(config).map(([path]) => path)] : [];
    for (const { path, value } of directives(document.content)) {
      const lost = owned.find((place) => isPrefix(path, place) || isPrefix(place, path));
      if (value !== "delete") continue;
      if (lost !== undefined) {
        yield at(
          document,
          [...path, "$patch"],
          `deletes ${lost.join(".")}, which every node needs; delete only the key that you mean`,
        );
      } else if (path.length === 0 && OWNED_KINDS.includes(document.content["kind"])) {
        const kind = String(document.content["kind"]);
        yield at(
          document,
          ["$patch"],
          `deletes the ${kind}, which every node needs for its name or to find the API; remove it`,
        );
      }
    }
  },
  NEEDED,
);

const isPrefix = (path: KeyPath, of: KeyPath): boolean => path.every((key, i) => key === of[i]);

/** Rules about keys that are not for patches. */
export const OWNED_RULES: readonly Rule[] = [patchOwned, patchDeletesOwned];
