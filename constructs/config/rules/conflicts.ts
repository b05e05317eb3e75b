/** Settings in both the cluster file and a patch: Talos would append lists, and use the later text. */
import { formatPath, getValueAt, type KeyPath } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { getPoolPath, listPools } from "../nodes";
import { createViolation, definePatchRule, listPatchDocuments, type PatchDocument } from "./patches";
import type { Rule } from "./rule";

/** Place in a machine config that a key of the cluster file sets. */
interface FileSetting {
  readonly key: string;
  /** Kind of the document; "" is the main one. */
  readonly kind: string;
  readonly path: KeyPath;
  /** Name of the document, if there can be several of its kind. */
  readonly name?: string;
  /** True if a patch simply replaces the value, so that the node works: a warning instead of an error. */
  readonly isReplaced?: boolean;
}

type Sections = Pick<ResolvedClusterConfig, "talos" | "kubernetes" | "registries" | "controlPlane" | "workers">;

function* listFileSettings({ talos, kubernetes, registries, ...pools }: Sections): Iterable<FileSetting> {
  const createMainSetting = (key: string, ...path: KeyPath): FileSetting => ({ key, kind: "", path });
  if (talos.timeServers.length > 0) {
    yield createMainSetting("talos.timeServers", "machine", "time", "servers");
    for (const source of ["ntp", "ptp"]) yield { key: "talos.timeServers", kind: "TimeSyncConfig", path: [source] };
  }
  if (!talos.discovery) {
    yield createMainSetting("talos.discovery", "cluster", "discovery", "enabled");
    yield { key: "talos.discovery", kind: "DiscoveryServiceConfig", path: ["endpoint"] };
  }
  if (talos.diskEncryption) {
    yield createMainSetting("talos.diskEncryption", "machine", "systemDiskEncryption");
    for (const name of ["STATE", "EPHEMERAL"]) {
      yield { key: "talos.diskEncryption", kind: "VolumeConfig", path: ["encryption"], name };
    }
  }
  for (const variable of talos.proxy === undefined ? [] : ["http_proxy", "https_proxy", "no_proxy"]) {
    yield createMainSetting("talos.proxy", "machine", "env", variable);
    yield { key: "talos.proxy", kind: "EnvironmentConfig", path: ["variables", variable] };
  }
  for (const flag of Object.keys(kubernetes.oidcFlags)) {
    yield createMainSetting("kubernetes.oidc", "cluster", "apiServer", "extraArgs", flag);
  }
  for (const pool of listPools(pools).filter(({ networks }) => networks.length > 0)) {
    // With several networks, the addresses for Kubernetes and etcd are set explicitly.
    const key = formatPath([...getPoolPath(pool), "networks"]);
    yield createMainSetting(key, "machine", "kubelet", "nodeIP");
    if (pool.machineType === "controlplane") yield createMainSetting(key, "cluster", "etcd", "advertisedSubnets");
  }
  if (pools.controlPlane.etcdVolume !== undefined) {
    yield {
      key: "controlPlane.etcdVolume",
      kind: "VolumeConfig",
      path: ["provisioning", "diskSelector"],
      name: "ETCD",
      isReplaced: true,
    };
  }
  for (const { host, mirrors, credentialsFile } of registries) {
    const key = formatPath(["registries", host]);
    for (const secret of credentialsFile === undefined ? [] : ["username", "password", "auth"]) {
      // Talos refuses a user name beside the `auth` that the file becomes.
      yield { key, kind: "RegistryAuthConfig", path: [secret], name: host, isReplaced: secret !== "username" };
    }
    if (mirrors.length === 0) continue;
    yield createMainSetting(key, "machine", "registries", "mirrors", host);
    yield { key, kind: "RegistryMirrorConfig", path: ["endpoints"], name: host };
  }
}

/** Places that both a document and the cluster file set. */
const findConflicts = ({ content }: PatchDocument, config: Sections): readonly FileSetting[] =>
  [...listFileSettings(config)].filter(
    ({ kind, name = content["name"], path }) =>
      kind === (content["kind"] ?? "") && name === content["name"] && getValueAt(content, path) !== undefined,
  );

const describeConflict = ({ key }: FileSetting): string =>
  `is also set by ${key} of the cluster file; keep one of them`;

const conflictingSettings = definePatchRule("conflict", (document, config: Sections) =>
  findConflicts(document, config).flatMap((setting) =>
    setting.isReplaced === true ? [] : [createViolation(document, setting.path, describeConflict(setting))],
  ),
);

/** Warnings about patches that replace what a key of the cluster file sets. */
export const listReplacedSettingWarnings = (config: ResolvedClusterConfig): readonly string[] =>
  listPatchDocuments(config).flatMap((document) =>
    findConflicts(document, config).map(
      (setting) => `${document.patch.source}: ${formatPath(setting.path)} ${describeConflict(setting)}`,
    ),
  );

/** Warnings about patches that remove the disk selector of `controlPlane.etcdVolume`: Talos' merge replaces a selector with none, too. */
export const listEtcdDiskWarnings = (config: ResolvedClusterConfig): readonly string[] =>
  listPatchDocuments(config)
    .filter(({ machineTypes }) => config.controlPlane.etcdVolume !== undefined && machineTypes.includes("controlplane"))
    .filter(({ content }) => content["kind"] === "VolumeConfig" && content["name"] === "ETCD")
    .filter(({ content }) => getValueAt(content, ["provisioning", "diskSelector"]) === undefined)
    .map(
      ({ patch }) =>
        `${patch.source}: a VolumeConfig ETCD without a diskSelector keeps etcd off controlPlane.etcdVolume; keep one of them`,
    );

const proxyNetwork: Rule = {
  id: "proxy-network",
  *check({ talos, network }) {
    if (talos.proxy === undefined || network.cidr !== undefined) return;
    yield {
      path: ["talos", "proxy"],
      message: "nodes would use the proxy to reach each other; set network.cidr, so that their addresses bypass it",
    };
  },
};

const registryPassword: Rule = {
  id: "registry-password",
  *check(config) {
    const parseHosts = (urls: readonly string[]) => urls.flatMap((url) => (URL.canParse(url) ? new URL(url).host : []));
    const mirrorHosts = parseHosts(config.registries.flatMap(({ mirrors }) => mirrors));
    for (const { host, mirrors, fallback, credentialsFile } of config.registries) {
      const [mirror] = parseHosts(mirrors);
      if (fallback || mirror === undefined || mirrorHosts.some((one) => one === host.replace(/:443$/, ""))) continue;
      const reason = `nodes never ask ${host}, which has fallback: false, and do not give its password to a mirror`;
      if (credentialsFile !== undefined) {
        const place = formatPath(["registries", mirror, "credentialsFile"]);
        yield {
          path: ["registries", host, "credentialsFile"],
          message: `${reason}; remove it, or move it to ${place}`,
        };
      }
      for (const document of listPatchDocuments(config)) {
        if (document.content["kind"] !== "RegistryAuthConfig" || document.content["name"] !== host) continue;
        yield createViolation(document, ["name"], `${reason}; remove the document, or name ${mirror} here`);
      }
    }
  },
};

/** Rules about keys of the cluster file that become settings of the nodes. */
export const SYSTEM_RULES: readonly Rule[] = [conflictingSettings, proxyNetwork, registryPassword];
