import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { type Schematic, schematicId } from "../../constructs/machine/schematic";
import { getLabDirectory } from "./directory";

/** Where Image Factory has its installers, and where the lab has those that break a node. */
export type InstallerName = "openstack-installer" | "broken-installer";

/** Puts the installer of a Talos into the lab's registry, which nodes ask for the images of every other one. */
export function offerInstaller(
  schematic: Schematic,
  version: string,
  name: InstallerName = "openstack-installer",
): void {
  const registry = `127.0.0.1:${process.env["P_REGISTRY"] ?? "5055"}`;
  execFileSync(
    join(getLabDirectory(), "cache", "bin", "crane"),
    ["copy", "--insecure", `${registry}/lab/installer:1`, `${registry}/${name}/${schematicId(schematic)}:${version}`],
    { stdio: "pipe" },
  );
}
