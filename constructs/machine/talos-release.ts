import type { DesiredRelease } from "../../runtime/node/spec";
import type { ResolvedClusterConfig } from "../config/cluster";
import { getOldestKubernetes } from "../config/releases";
import type { ResolvedImage } from "../config/sections/image";
import { schematicId } from "./schematic";

/** Wanted Talos release of running nodes, with its installer. */
export type TalosRelease = DesiredRelease;

/**
 * Talos release that the cluster file has for running nodes with this image. Nodes keep values that the file does not
 * have, so that a new default of this program upgrades no node; without an installer, nothing is upgraded.
 */
export function resolveTalosRelease(
  { talos }: Pick<ResolvedClusterConfig, "talos">,
  image: ResolvedImage,
): TalosRelease {
  const version = talos.upgradeTo ?? "";
  if (image.kind !== "factory") {
    const installer = talos.installer ?? "";
    const targetVersion = installer === "" ? "" : version;
    return {
      version: targetVersion,
      oldestKubernetes: getOldestKubernetes(targetVersion),
      schematic: "",
      installer,
      imageSchematic: "",
    };
  }
  const imageSchematic = schematicId(image.schematic);
  return {
    version,
    oldestKubernetes: getOldestKubernetes(version),
    schematic: image.saysSchematic ? imageSchematic : "",
    // Since Talos 1.10 a factory has an installer for each platform: https://github.com/siderolabs/image-factory
    installer: talos.installer ?? `${image.url.replace(/^https?:\/\//i, "")}/openstack-installer`,
    imageSchematic,
  };
}
