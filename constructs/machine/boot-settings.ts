import { getValueAt, isMapping, type Json } from "../../runtime/common/json";
import { fingerprint } from "../../runtime/common/text";
import type { ResolvedPool } from "../config/nodes";
import { isNewerThan } from "../config/releases";
import type { ResolvedNode } from "../config/sections/pool";
import { buildNodePatches } from "./node-patches";
import { buildRolePatches, type RoleSections } from "./role-patches";

/** Documents that services read only when they start. */
const KINDS: readonly unknown[] = ["TrustedRootsConfig", "EnvironmentConfig", "SecurityProfileConfig"];

/** First Talos that restarts containerd for a changed password: https://github.com/siderolabs/talos/issues/12725 */
const RESTARTS_CONTAINERD = "v1.14.0";

/**
 * Fingerprint of the settings in a node's machine config that need a reboot, so that a plan shows which change needs
 * one; empty if the cluster file has none. The apply checks the complete config, see steps/rollout/at-boot.ts.
 */
export function fingerprintBootSettings(config: RoleSections, pool: ResolvedPool, node: ResolvedNode): string {
  const passwords = isNewerThan(RESTARTS_CONTAINERD, config.talos.version)
    ? config.registries.flatMap(({ host, credentialsFile }) => (credentialsFile ? [[host, credentialsFile]] : []))
    : [];
  const settings = [...buildRolePatches(config, pool.machineType), ...buildNodePatches(config, pool, node)].flatMap(
    extractBootSettings,
  );
  return settings.length + passwords.length === 0 ? "" : fingerprint(JSON.stringify([settings, passwords])).slice(0, 8);
}

function extractBootSettings(patch: Json): readonly unknown[] {
  if (!isMapping(patch)) return [];
  const { kind, parameters } = patch;
  if (kind !== undefined) {
    return KINDS.includes(kind) || (kind === "KernelModuleConfig" && parameters !== undefined) ? [patch] : [];
  }
  const found = {
    env: getValueAt(patch, ["machine", "env"]),
    files: getValueAt(patch, ["machine", "files"]),
    modules: findModulesWithParameters(getValueAt(patch, ["machine", "kernel", "modules"])),
    etcd: getValueAt(patch, ["cluster", "etcd"]),
  };
  return Object.values(found).some((value) => value !== undefined) ? [found] : [];
}

/** Kernel modules with parameters, which need a reboot; others are loaded immediately. */
function findModulesWithParameters(modules: unknown): readonly unknown[] | undefined {
  const found = Array.isArray(modules) ? modules.filter((one) => getValueAt(one, ["parameters"]) !== undefined) : [];
  return found.length === 0 ? undefined : found;
}
