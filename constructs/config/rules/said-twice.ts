/** Settings in both the cluster file and a patch: Talos would append lists, and use the later text. */
import { formatPath, type KeyPath, valueAt } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { allPools, poolPath } from "../nodes";
import { at, PATCH_SECTIONS, type PatchDocument, patchDocuments, patchRule } from "./patches";
import { type Rule, rule } from "./rule";

/** Place in a machine config that a key of the cluster file sets. */
interface Said {
  readonly key: string;
  /** Kind of the document; "" is the main one. */
  readonly kind: string;
  readonly path: KeyPath;
  /** Name of the document, if there can be several of its kind. */
  readonly name?: string;
  /** True if a patch simply replaces the value, so that the node works: a warning instead of an error. */
  readonly isReplaced?: boolean;
}

const SECTIONS = ["talos", "kubernetes", "registries", "controlPlane", "workers"] as const;
type Sections = Pick<ResolvedClusterConfig, (typeof SECTIONS)[number]>;

function* saidBy({ talos, kubernetes, registries, ...pools }: Sections): Iterable<Said> {
  const main = (key: string, ...path: KeyPath): Said => ({ key, kind: "", path });
  if (talos.timeServers.length > 0) {
    yield main("talos.timeServers", "machine", "time", "servers");
    for (const source of ["ntp", "ptp"]) yield { key: "talos.timeServers", kind: "TimeSyncConfig", path: [source] };
  }
  if (!talos.discovery) {
    yield main("talos.discovery", "cluster", "discovery", "enabled");
    yield { key: "talos.discovery", kind: "DiscoveryServiceConfig", path: ["endpoint"] };
  }
  if (talos.diskEncryption) {
    yield main("talos.diskEncryption", "machine", "systemDiskEncryption");
    for (const name of ["STATE", "EPHEMERAL"]) {
      yield { key: "talos.diskEncryption", kind: "VolumeConfig", path: ["encryption"], name };
    }
  }
  for (const variable of talos.proxy === undefined ? [] : ["http_proxy", "https_proxy", "no_proxy"]) {
    yield main("talos.proxy", "machine", "env", variable);
    yield { key: "talos.proxy", kind: "EnvironmentConfig", path: ["variables", variable] };
  }
  for (const flag of Object.keys(kubernetes.oidcFlags)) {
    yield main("kubernetes.oidc", "cluster", "apiServer", "extraArgs", flag);
  }
  for (const pool of allPools(pools).filter(({ networks }) => networks.length > 0)) {
    // With several networks, the addresses for Kubernetes and etcd are set explicitly.
    const key = formatPath([...poolPath(pool), "networks"]);
    yield main(key, "machine", "kubelet", "nodeIP");
    if (pool.machineType === "controlplane") yield main(key, "cluster", "etcd", "advertisedSubnets");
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
    yield main(key, "machine", "registries", "mirrors", host);
    yield { key, kind: "RegistryMirrorConfig", path: ["endpoints"], name: host };
  }
}

/** Places that both a document and the cluster file set. */
const saidIn = ({ content }: PatchDocument, config: Sections): readonly Said[] =>
  [...saidBy(config)].filter(
    ({ kind, name = content["name"], path }) =>
      kind === (content["kind"] ?? "") && name === content["name"] && valueAt(content, path) !== undefined,
  );

const keepOne = ({ key }: Said): string => `is also set by ${key} of the cluster file; keep one of them`;

const saidTwice = patchRule(
  "said-twice",
  (document, config: Sections) =>
    saidIn(document, config).flatMap((said) =>
      said.isReplaced === true ? [] : [at(document, said.path, keepOne(said))],
    ),
  SECTIONS,
);

/** Warnings about patches that replace what a key of the cluster file sets. */
export const replacedSettings = (config: ResolvedClusterConfig): readonly string[] =>
  patchDocuments(config).flatMap((document) =>
    saidIn(document, config).map((said) => `${document.patch.source}: ${formatPath(said.path)} ${keepOne(said)}`),
  );

/** Warnings about patches that remove the disk selector of `controlPlane.etcdVolume`: Talos' merge replaces a selector with none, too. */
export const withoutEtcdDisk = (config: ResolvedClusterConfig): readonly string[] =>
  patchDocuments(config)
    .filter(({ machineTypes }) => config.controlPlane.etcdVolume !== undefined && machineTypes.includes("controlplane"))
    .filter(({ content }) => content["kind"] === "VolumeConfig" && content["name"] === "ETCD")
    .filter(({ content }) => valueAt(content, ["provisioning", "diskSelector"]) === undefined)
    .map(
      ({ patch }) =>
        `${patch.source}: a VolumeConfig ETCD without a diskSelector keeps etcd off controlPlane.etcdVolume; keep one of them`,
    );

const proxyNetwork = rule({
  id: "proxy-network",
  needs: ["talos", "network"],
  *check({ talos, network }) {
    if (talos.proxy === undefined || network.cidr !== undefined) return;
    yield {
      path: ["talos", "proxy"],
      message: "nodes would use the proxy to reach each other; set network.cidr, so that their addresses bypass it",
    };
  },
});

const registryPassword = rule({
  id: "registry-password",
  needs: [...PATCH_SECTIONS, "registries"],
  *check(config) {
    const hostsOf = (urls: readonly string[]) => urls.flatMap((url) => (URL.canParse(url) ? new URL(url).host : []));
    const asked = hostsOf(config.registries.flatMap(({ mirrors }) => mirrors));
    for (const { host, mirrors, fallback, credentialsFile } of config.registries) {
      const [mirror] = hostsOf(mirrors);
      if (fallback || mirror === undefined || asked.some((one) => one === host.replace(/:443$/, ""))) continue;
      const never = `nodes never ask ${host}, which has fallback: false, and do not give its password to a mirror`;
      if (credentialsFile !== undefined) {
        const place = formatPath(["registries", mirror, "credentialsFile"]);
        yield { path: ["registries", host, "credentialsFile"], message: `${never}; remove it, or move it to ${place}` };
      }
      for (const document of patchDocuments(config)) {
        if (document.content["kind"] !== "RegistryAuthConfig" || document.content["name"] !== host) continue;
        yield at(document, ["name"], `${never}; remove the document, or name ${mirror} here`);
      }
    }
  },
});

/** Rules about keys of the cluster file that become settings of the nodes. */
export const SYSTEM_RULES: readonly Rule[] = [saidTwice, proxyNetwork, registryPassword];
