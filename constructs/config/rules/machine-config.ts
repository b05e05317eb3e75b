/**
 * Owners of the keys in Talos' machine config: patches, this program, or patches within limits.
 *
 * A test fails if a key or kind of Talos is missing here.
 */
import { getValueAt, isMapping, type KeyPath } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { isDeletion, isPrefix } from "./patch-forms";
import { findLastSetter, listDocumentsByNode, type Patched } from "./patch-order";
import { createViolation, definePatchRule, findPaths, getPatchValue } from "./patches";
import type { Rule } from "./rule";

/** Key that patches can neither set nor delete, with the alternative. */
interface Owned {
  readonly owned: string;
  /** Value that this program gives it, which a patch may repeat. */
  readonly same?: (config: Sections) => unknown;
}

type Sections = Pick<ResolvedClusterConfig, "name" | "cni" | "kubernetes" | "controlPlane">;

/** `patch` for free use in patches; any other text is the id of the rule with the limits. */
type Owner = string | Owned;

interface OwnerTable {
  readonly [key: string]: Owner | OwnerTable;
}

const createDerivedKey = (key: string, same: NonNullable<Owned["same"]>): Owned => ({
  same,
  owned: `follows from ${key} of the cluster file; set it there and remove it here`,
});

const SECRETS: Owned = {
  owned:
    "comes from the cluster's secrets.yaml, and a node with another value cannot join; remove it, and rotate secrets with talosctl",
};

const COMPONENT = { env: "patch", extraArgs: "patch-arguments", extraVolumes: "patch", resources: "patch" };

/** Main document, down to the keys that are not free for patches. */
export const MACHINE_CONFIG: OwnerTable = {
  version: "patch",
  debug: "patch",
  persist: "patch",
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
      extraConfig: "patch-feature-gates",
      extraMounts: "patch",
      image: "patch-image",
      nodeIP: "conflict",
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
    install: "patch-no-effect",
    files: "patch-files",
    env: "conflict",
    time: "conflict",
    sysctls: "patch",
    sysfs: "patch",
    registries: "conflict",
    systemDiskEncryption: "conflict",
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
    clusterName: createDerivedKey("name", ({ name }) => name),
    controlPlane: {
      endpoint: { owned: "follows from name and domain of the cluster file; set it there and remove it here" },
      localAPIServerPort: {
        owned: "must be 6443, which the load balancer and the firewall use; remove it",
        same: () => 6443,
      },
    },
    network: {
      dnsDomain: "patch",
      podSubnets: createDerivedKey("kubernetes.podCidr", ({ kubernetes }) => [kubernetes.podCidr]),
      serviceSubnets: createDerivedKey("kubernetes.serviceCidr", ({ kubernetes }) => [kubernetes.serviceCidr]),
      cni: {
        name: {
          owned:
            "contradicts cni.kind of the cluster file; remove it, or set cni.kind to flannel or cilium, or to none for a pod network of your own",
          same: ({ cni }) => (cni.kind === "flannel" ? "flannel" : "none"),
        },
        flannel: "patch-no-effect",
        urls: "patch",
      },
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
      admissionControl: "patch-duplicates",
      auditPolicy: "patch",
      authorizationConfig: "patch-duplicates",
      certSANs: "patch",
      disablePodSecurityPolicy: "patch",
      image: "patch-image",
    },
    controllerManager: { ...COMPONENT, image: "patch-image" },
    proxy: {
      disabled: "patch-kube-proxy",
      extraArgs: "patch-no-effect",
      image: "patch-image",
      mode: "patch-no-effect",
    },
    scheduler: { ...COMPONENT, config: "patch", image: "patch-image" },
    discovery: { enabled: "conflict", registries: "patch" },
    etcd: {
      advertisedSubnets: "conflict",
      ca: SECRETS,
      extraArgs: "patch-arguments",
      image: "patch",
      listenSubnets: "patch-subnets",
      subnet: "conflict",
    },
    coreDNS: "patch",
    externalCloudProvider: "patch",
    extraManifests: "patch",
    extraManifestHeaders: "patch",
    inlineManifests: "patch-manifest-name",
    adminKubeconfig: "patch",
    allowSchedulingOnMasters: "patch",
    allowSchedulingOnControlPlanes: createDerivedKey(
      "controlPlane.schedulable",
      ({ controlPlane }) => controlPlane.schedulable,
    ),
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
  DiscoveryIdentityConfig: "patch-form",
  DiscoveryServiceConfig: "conflict",
  DummyLinkConfig: "patch",
  EnvironmentConfig: "conflict",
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
  KubeAPIServerCAConfig: "patch-form",
  KubeAPIServerConfig: "patch-form",
  KubeAdmissionControlConfig: "patch-form",
  KubeAggregatorCAConfig: "patch-form",
  KubeAuditPolicyConfig: "patch-form",
  KubeAuthenticationConfig: "patch-authentication",
  KubeAuthorizerConfig: "patch-form",
  KubeClusterConfig: "patch-form",
  KubeControllerManagerConfig: "patch-form",
  KubeCoreDNSConfig: "patch",
  KubeCredentialProviderConfig: "patch-form",
  KubeEtcdEncryptionConfig: "patch-form",
  KubeExternalManifestConfig: "patch",
  KubeFlannelCNIConfig: "patch-form",
  KubeInlineManifestConfig: "patch-manifest",
  KubeNetworkConfig: "patch-form",
  KubeNodeConfig: "patch-form",
  KubePrismConfig: "patch-form",
  KubeProxyConfig: "patch-form",
  KubeSchedulerConfig: "patch-form",
  KubeServiceAccountConfig: "patch-form",
  KubeSpanConfig: "patch-value",
  KubeSpanEndpointsConfig: "patch",
  KubeStaticPodConfig: "patch",
  KubeTalosAPIAccessConfig: "patch-form",
  KubeletConfig: "patch-form",
  LVMLogicalVolumeConfig: "patch",
  LVMVolumeGroupConfig: "patch",
  Layer2VIPConfig: "patch",
  LinkAliasConfig: "patch",
  LinkConfig: "patch",
  NetworkDefaultActionConfig: "patch-firewall",
  NetworkRuleConfig: "patch-firewall",
  OOMConfig: "patch",
  PCIDriverRebindConfig: "patch",
  RAIDArrayConfig: "patch",
  RawVolumeConfig: "patch",
  RegistryAuthConfig: "conflict",
  RegistryMirrorConfig: "conflict",
  RegistryTLSConfig: "patch",
  ResolverConfig: "patch-form",
  RoutingRuleConfig: "patch",
  SecurityProfileConfig: "patch",
  SideroLinkConfig: "patch",
  StaticHostConfig: "patch-deletes-owned",
  SwapVolumeConfig: "patch",
  SysctlConfig: "patch",
  SysfsConfig: "patch",
  TCPProbeConfig: "patch",
  TimeSyncConfig: "conflict",
  TrustedRootsConfig: "patch",
  UdevRulesConfig: "patch",
  UnattendedInstallConfig: "patch-form",
  UserVolumeConfig: "conflict",
  VLANConfig: "patch",
  VRFConfig: "patch",
  VethConfig: "patch",
  VolumeConfig: "conflict",
  WatchdogTimerConfig: "patch",
  WireguardConfig: "patch",
  ZswapConfig: "patch",
};

const isOwned = (value: Owner | OwnerTable): value is Owned => isMapping(value) && typeof value["owned"] === "string";

/** Keys of the main document in the table, with their owners. */
export const listKeyOwners = (
  table: OwnerTable = MACHINE_CONFIG,
  path: KeyPath = [],
): readonly (readonly [KeyPath, Owner])[] =>
  Object.entries(table).flatMap(([key, value]) =>
    typeof value === "string" || isOwned(value)
      ? [[[...path, key], value] as const]
      : listKeyOwners(value, [...path, key]),
  );

/** Keys that patches can neither set nor delete, with the alternatives. */
const OWNED_KEYS: readonly (readonly [path: KeyPath, owned: Owned])[] = listKeyOwners().flatMap(([path, owner]) =>
  typeof owner === "string" ? [] : [[path, owner] as const],
);

const ETCD_CA = ["cluster", "etcd", "ca"];

/** True if patches give all control planes the same complete CA of etcd, which no other machine uses. */
function hasOwnEtcdCa(config: Patched): boolean {
  const controlPlanes = listDocumentsByNode(config, "controlplane");
  return ["crt", "key"].every((part) => {
    const path = [...ETCD_CA, part];
    const [first, ...others] = controlPlanes.map((documents) =>
      getValueAt(findLastSetter(documents, path)?.content, path),
    );
    return typeof first === "string" && others.every((other) => other === first);
  });
}

/** Warning about a CA of etcd in patches. */
export const listEtcdCaWarnings = (config: Patched): readonly string[] =>
  hasOwnEtcdCa(config)
    ? [
        "patches: cluster.etcd.ca replaces the CA of secrets.yaml; never add, change or remove it in a running cluster, since members of etcd with different CAs refuse each other",
      ]
    : [];

/** Keys that are not for patches. With cni.kind none, patches configure the pod network. */
const listOwnedKeys = ({ cni }: Pick<ResolvedClusterConfig, "cni">): typeof OWNED_KEYS =>
  cni.kind === "none" ? OWNED_KEYS.filter(([path]) => !path.includes("cni")) : OWNED_KEYS;

const patchOwned = definePatchRule("patch-owned", function* (document, config) {
  for (const [path, { owned, same }] of listOwnedKeys(config)) {
    const value = getPatchValue(document, path);
    if (value === undefined || JSON.stringify(value) === JSON.stringify(same?.(config))) continue;
    if (!isPrefix(ETCD_CA, path) || !hasOwnEtcdCa(config)) yield createViolation(document, path, owned);
  }
});

/** Documents that every node gets, for its name and the address of the API. */
const OWNED_KINDS: readonly unknown[] = ["HostnameConfig", "StaticHostConfig"];

const patchDeletesOwned = definePatchRule(
  "patch-deletes-owned",
  function* (document, config: Pick<ResolvedClusterConfig, "cni">) {
    const owned = document.isMain ? [["machine", "type"], ...listOwnedKeys(config).map(([path]) => path)] : [];
    for (const path of findPaths(document.content, isDeletion)) {
      const lost = owned.find((place) => isPrefix(path, place) || isPrefix(place, path));
      if (lost !== undefined) {
        yield createViolation(
          document,
          [...path, "$patch"],
          `deletes ${lost.join(".")}, which every node needs; delete only the key that you mean`,
        );
      } else if (path.length === 0 && OWNED_KINDS.includes(document.content["kind"])) {
        const kind = String(document.content["kind"]);
        yield createViolation(
          document,
          ["$patch"],
          `deletes the ${kind}, which every node needs for its name or to find the API; remove it`,
        );
      }
    }
  },
);

/** Rules about keys that are not for patches. */
export const OWNED_RULES: readonly Rule[] = [patchOwned, patchDeletesOwned];
