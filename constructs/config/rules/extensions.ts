/** What the services of official extensions wait for. Without it, Talos never finishes booting, and reboots every 70 minutes. */
import { formatPath, type KeyPath } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { GUEST_AGENT, GUEST_AGENT_PROPERTY, isTrueForNova } from "../guest-agent";
import { getPoolImage, getPoolPath, listPools, type ResolvedPool } from "../nodes";
import { deletes, findLastSetter, listPatchedNodes } from "./patch-order";
import type { Rule } from "./rule";

/** Extensions whose service of the same name has `configuration: true` in https://github.com/siderolabs/extensions/tree/v1.13.9 */
const NEED_CONFIG = "bird2 cloudflared lldpd nebula netbird newt nut-client tailscale zerotier".split(" ");

const getImagePath = (pool: ResolvedPool): KeyPath =>
  pool.image === undefined ? ["image"] : [...getPoolPath(pool), "image"];

/** Refuses an extension whose service would never start. */
export const extensionNeeds: Rule = {
  id: "extension-needs",
  *check(config) {
    const reported = new Set<string>();
    for (const pool of listPools(config)) {
      const image = getPoolImage(pool, config);
      if (image.kind !== "factory" || pool.nodes.length === 0) continue;
      const { extensions } = image.schematic;
      const value = image.properties[GUEST_AGENT_PROPERTY] ?? "yes";
      const missing =
        extensions.includes(GUEST_AGENT) && !isTrueForNova(value)
          ? [[GUEST_AGENT, `its channel, which ${GUEST_AGENT_PROPERTY}: "${value}" turns off; remove that property`]]
          : [];
      // Only the apply reads secret patches, and it waits for the end of each boot.
      for (const name of config.patches.secret.length > 0 ? [] : NEED_CONFIG) {
        if (!extensions.includes(`siderolabs/${name}`)) continue;
        const own = listPatchedNodes(config).filter((one) => one.pool.name === pool.name);
        const isConfigured = own.every(({ documents }) => {
          const last = findLastSetter(documents, ["name"], { kind: "ExtensionServiceConfig", name });
          return last !== undefined && !deletes(last, []);
        });
        const remedy = `add an ExtensionServiceConfig with the name ${name} to the patches of all its nodes, or to patches.secret`;
        if (!isConfigured) missing.push([`siderolabs/${name}`, `its config in the pool ${pool.name}; ${remedy}`]);
      }
      for (const [extension = "", what = ""] of missing) {
        const path = getImagePath(pool);
        if (reported.has([...path, extension].join())) continue;
        reported.add([...path, extension].join());
        yield {
          path,
          message: `nodes would never end their boot, since ${extension} waits for ${what}, or remove the extension`,
        };
      }
    }
  },
};

/** A `console=` of a schematic replaces Talos' own, `tty1` and `ttyS0`: `buildCmdline` in pkg/imager/imager.go of Talos. */
export function listConsoleWarnings(config: ResolvedClusterConfig): readonly string[] {
  const warnings = listPools(config).flatMap((pool) => {
    const image = getPoolImage(pool, config);
    if (image.kind !== "factory") return [];
    const { kernelArgs } = image.schematic;
    const port = image.architecture === "arm64" ? "ttyAMA0" : "ttyS0";
    const cause = kernelArgs.find((arg) => /^(console=|-console(=ttyS0)?$)/.test(arg));
    return cause === undefined || kernelArgs.some((arg) => arg.split(",")[0] === `console=${port}`)
      ? []
      : `${formatPath(getImagePath(pool))}: with the kernel argument ${cause}, "openstack console log show" has nothing of Talos; add console=${port} after it`;
  });
  return [...new Set(warnings)];
}
