import { join } from "node:path";
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { formatPortName, formatVolumeName } from "../../../constructs/config/names";
import { listPools } from "../../../constructs/config/nodes";
import { isShared } from "../../../constructs/config/sections/load-balancer";
import { buildNodeInput, buildRunningSettings } from "../../../constructs/machine/node-input";
import type { StatusInput } from "./query";
import { ignoresSourceRanges } from "./source-ranges";
import type { StoredCluster } from "./stored-cluster";

/** Input of the queries to Talos and Kubernetes, which need only secrets.yaml. */
export function buildStatusInput(config: ResolvedClusterConfig, stored: StoredCluster): StatusInput {
  const nodes = listPools(config).flatMap((pool) =>
    pool.nodes.flatMap((node) => {
      const address = stored.addresses[node.name];
      return address === undefined ? [] : [{ pool, node, address }];
    }),
  );
  const secrets = join(config.directories.talosconfig, "secrets.yaml");
  const sharedAddress = isShared(config.loadBalancer);
  return {
    cluster: config.name,
    endpoint: stored.host,
    secrets,
    nodes: nodes.map(({ pool, node: { name }, address }) => ({
      name,
      machineType: pool.machineType,
      pool: pool.name,
      address,
    })),
    podNetwork: config.cni.kind !== "none" && config.cni.waitForReady,
    sharedAddress,
    listsServices: ignoresSourceRanges(config),
    desired: nodes.map(({ pool, node, address }) => ({
      ...buildRunningSettings(config, pool),
      ...buildNodeInput(config, [pool, node], {
        ...stored.endpoint,
        secrets,
        address,
        macAddress: stored.getMacAddress(node.name),
        sharedAddress: sharedAddress ? stored.nodeAddress : undefined,
        getMacAddress: (network) => stored.getMacAddress(formatPortName(node.name, network)),
        getVolumeId: (volume) => stored.getVolumeId(formatVolumeName(node.name, volume)),
      }),
    })),
  };
}
