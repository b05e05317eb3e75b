import { gzipSync } from "node:zlib";
import type { Json } from "../../runtime/common/json";
import type { ResolvedClusterConfig } from "../config/cluster";
import { getPoolPath, listPools, type ResolvedPool } from "../config/nodes";
import { BARE_CONFIG_BYTES } from "../config/releases";
import { rule } from "../config/rules/rule";
import { buildNodePatches } from "./node-patches";
import { buildRolePatches, type RoleSections } from "./role-patches";

/**
 * Nova allows 65535 characters of user data, but many metadata services only 16384, which is the limit without a config
 * drive.
 */
export const getMaxUserDataBytes = (configDrive: boolean): number => (configDrive ? 65535 : 16384);

/** The machine configs of each pool must fit into the user data of its servers. */
export const userDataSize = rule({
  id: "user-data-size",
  needs: [
    "name",
    "domain",
    "talos",
    "kubernetes",
    "network",
    "access",
    "controlPlane",
    "workers",
    "cni",
    "registries",
    "manifests",
    "cloudProvider",
    "backup",
    "patches",
  ],
  *check(config) {
    for (const pool of listPools(config)) {
      const message = pool.nodes.length === 0 ? undefined : checkUserDataSize(config, pool);
      if (message !== undefined) yield { path: getPoolPath(pool), message };
    }
  },
});

type MachineSections = RoleSections & Pick<ResolvedClusterConfig, "talos">;

function checkUserDataSize(config: MachineSections, pool: ResolvedPool): string | undefined {
  const { configDrive } = config.talos;
  const [bytes, limit] = [estimateUserDataBytes(config, pool), getMaxUserDataBytes(configDrive)];
  if (bytes <= limit) return undefined;
  return (
    `the machine config of its nodes will take about ${bytes} bytes of user data; at most ${limit} are possible` +
    (configDrive ? "" : " without talos.configDrive") +
    `; the patches take ${bytes - BARE_CONFIG_BYTES[pool.machineType]} of them: make them smaller` +
    (configDrive ? ", or move manifests to manifests.extra" : ", or set talos.configDrive: true")
  );
}

/** Estimated size, since the secrets of a config do not exist yet. */
function estimateUserDataBytes(config: MachineSections, pool: ResolvedPool): number {
  const role = buildRolePatches(config, pool.machineType);
  const sizes = listDistinctNodes(pool).map((node) =>
    measureCompressed(toJsonLines([...role, ...buildNodePatches(config, pool, node)])),
  );
  return BARE_CONFIG_BYTES[pool.machineType] + Math.max(...sizes);
}

/** Nodes of a pool whose configs differ in size: the first one, and those with their own patches. */
const listDistinctNodes = ({ nodes }: ResolvedPool) => nodes.filter((node, i) => i === 0 || node.patches.length > 0);

const toJsonLines = (patches: readonly Json[]): string => patches.map((patch) => JSON.stringify(patch)).join("\n");

/** Size of a text in bytes, compressed and in base64, which needs four bytes for every three. */
const measureCompressed = (text: string): number => Math.ceil(gzipSync(text, { level: 9 }).length / 3) * 4;
