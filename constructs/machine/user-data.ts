import { gzipSync } from "node:zlib";
import { getPoolPath, listPools, type ResolvedPool } from "../config/nodes";
import { BARE_CONFIG_BYTES } from "../config/releases";
import type { Rule } from "../config/rules/rule";
import { buildNodePatches } from "./node-patches";
import { buildRolePatches, type RoleSections } from "./role-patches";

/**
 * Nova allows 65535 characters of user data, but many metadata services only 16384, which is the limit without a config
 * drive.
 */
export const getMaxUserDataBytes = (configDrive: boolean): number => (configDrive ? 65535 : 16384);

/** The machine configs of each pool must fit into the user data of its servers. */
export const userDataSize: Rule = {
  id: "user-data-size",
  *check(config) {
    for (const pool of listPools(config)) {
      const message = pool.nodes.length === 0 ? undefined : checkUserDataSize(config, pool);
      if (message !== undefined) yield { path: getPoolPath(pool), message };
    }
  },
};

function checkUserDataSize(config: RoleSections, pool: ResolvedPool): string | undefined {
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
function estimateUserDataBytes(config: RoleSections, pool: ResolvedPool): number {
  const role = buildRolePatches(config, pool.machineType);
  // Only nodes with their own patches differ in size from the first one.
  const distinct = pool.nodes.filter((node, i) => i === 0 || node.patches.length > 0);
  const sizes = distinct.map((node) => {
    const lines = [...role, ...buildNodePatches(config, pool, node)].map((patch) => JSON.stringify(patch));
    // Base64 needs four bytes for every three.
    return Math.ceil(gzipSync(lines.join("\n"), { level: 9 }).length / 3) * 4;
  });
  return BARE_CONFIG_BYTES[pool.machineType] + Math.max(...sizes);
}
