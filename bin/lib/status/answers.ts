import { join } from "node:path";
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { portName, volumeName } from "../../../constructs/config/names";
import { allPools, imageOf, type ResolvedPool } from "../../../constructs/config/nodes";
import { isShared } from "../../../constructs/config/sections/load-balancer";
import type { ResolvedNode } from "../../../constructs/config/sections/pool";
import { interfaces, ownAddress } from "../../../constructs/machine/interfaces";
import { kubernetesImages } from "../../../constructs/machine/kubernetes-images";
import { mountedVolumes } from "../../../constructs/machine/mounted-volumes";
import { nodePatches } from "../../../constructs/machine/node-patches";
import { registryCredentials } from "../../../constructs/machine/registry-credentials";
import { rolePatches } from "../../../constructs/machine/role-patches";
import { nodeRow } from "../../../constructs/talos/cluster-api";
import { talosRelease } from "../../../constructs/talos/lifecycle/talos-release";
import type { WantedNode } from "../../../runtime/node/spec";
import type { StatusInput } from "./query";
import { ignoresSourceRanges } from "./source-ranges";
import type { StoredCluster } from "./stored-cluster";

/** Input of the queries to Talos and Kubernetes, which need only secrets.yaml. */
export function statusInput(config: ResolvedClusterConfig, stored: StoredCluster): StatusInput {
  const nodes = allPools(config).flatMap((pool) =>
    pool.nodes.flatMap((node) => {
      const address = stored.addresses[node.name];
      return address === undefined ? [] : [{ pool, node, address }];
    }),
  );
  const rows = nodes.map(({ pool, node: { name }, address }) =>
    nodeRow({ name, machineType: pool.machineType, pool: pool.name, address }),
  );
  return {
    cluster: config.name,
    endpoint: stored.host,
    secrets: join(config.directories.talosconfig, "secrets.yaml"),
    nodes: rows.join("\n"),
    podNetwork: config.cni.kind !== "none" && config.cni.waitForReady,
    sharedAddress: isShared(config.loadBalancer),
    listsServices: ignoresSourceRanges(config),
    wanted: nodes.map(({ pool, node, address }) => wantedNode(config, stored, pool, node, address)),
  };
}

/** Inputs of a node's machine config as in an apply, with values from the state instead of expressions. */
function wantedNode(
  config: ResolvedClusterConfig,
  stored: StoredCluster,
  pool: ResolvedPool,
  node: ResolvedNode,
  address: string,
): WantedNode {
  const { machineType } = pool;
  const [ofRole, ofNode] = [rolePatches(config, machineType), nodePatches(config, pool, node)];
  return {
    ...talosRelease(config, imageOf(pool, config)),
    ...stored.endpoint,
    node: node.name,
    machineType,
    cluster: config.name,
    kubernetesVersion: config.kubernetes.version,
    contract: config.talos.contract,
    secrets: join(config.directories.talosconfig, "secrets.yaml"),
    rolePatches: lines(ofRole),
    nodePatches: lines(ofNode),
    secretPatches: config.patches.secret.join("\n"),
    pinnedManifests:
      machineType === "worker" ? "" : config.manifests.pinned.map(({ sha256, url }) => `${sha256} ${url}`).join("\n"),
    volumes: mountedVolumes(pool, (volume) => stored.volumeId(volumeName(node.name, volume))),
    ownAddress: ownAddress(machineType, address, [...ofRole, ...ofNode]),
    interfaces: interfaces(pool, {
      address,
      macAddress: stored.macAddress(node.name),
      sharedAddress: isShared(config.loadBalancer) ? stored.nodeAddress : undefined,
      macAddressIn: (network) => stored.macAddress(portName(node.name, network)),
    }),
    images: kubernetesImages(config, machineType),
    registryCredentials: registryCredentials(config, (path) => path),
    encryptsDisks: config.talos.diskEncryption,
    etcdVolume: String(pool.etcdVolume?.sizeGiB ?? ""),
    blocksMetadata: config.talos.blocksMetadata,
    maxBytes: Infinity,
    metadataService: config.talos.metadataService ?? "",
    followsCluster: false,
    ciliumVersion: (config.cni.cilium.version ?? "").replace(/^v/, ""),
  };
}

/** Patches in the format of an apply. Only the stack's JSON needs them escaped for OpenTofu. */
const lines = (patches: readonly unknown[]): string => patches.map((patch) => JSON.stringify(patch)).join("\n");
