import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { inc, maxSatisfying } from "semver";
import type { ClusterFile } from "../../constructs/config/cluster";
import { DEFAULT_VERSIONS } from "../../constructs/config/releases";
import { getLabDirectory } from "./directory";

/** A later version: one or several patch or minor releases on. The lab has the next patch release of all that it builds. */
export const bumpVersion = (version: string, release: "patch" | "minor", count = 1): string =>
  count === 0 ? version : bumpVersion(`v${inc(version, release) ?? ""}`, release, count - 1);

/** The versions with which the lab applies a file, for reports. */
export function resolveVersions({ talos, kubernetes, providers }: ClusterFile) {
  const { terraform_version: tofu = "" } = JSON.parse(
    execFileSync("tofu", ["version", "-json"], { encoding: "utf8" }),
  ) as Record<string, string>;
  return {
    talos: talos?.version ?? DEFAULT_VERSIONS.talos,
    kubernetes: kubernetes?.version ?? DEFAULT_VERSIONS.kubernetes,
    tofu,
    openstack: resolveProviderVersion(providers?.openstack ?? DEFAULT_VERSIONS.openstackProvider),
  };
}

/** The provider that tofu init chooses: the newest that the lab has of those that the constraint allows. */
function resolveProviderVersion(constraint: string): string {
  const folder = ["cache", "providers", "registry.opentofu.org", "terraform-provider-openstack", "openstack"];
  return maxSatisfying(readdirSync(join(getLabDirectory(), ...folder)), constraint) ?? `${constraint}, not in the lab`;
}
