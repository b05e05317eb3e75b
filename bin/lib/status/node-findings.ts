import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { getPoolImage, type ResolvedPool } from "../../../constructs/config/nodes";
import type { ResolvedNode } from "../../../constructs/config/sections/pool";
import { schematicId } from "../../../constructs/machine/schematic";
import { resolveTalosRelease } from "../../../constructs/machine/talos-release";
import {
  type ComparedSetting,
  compareSettings,
  describeSettingDifferences,
} from "../../../constructs/review/server-settings";
import { adviseReplace, getMinor } from "../../../runtime/cluster/versions";
import { describeOpenMetadata } from "../../../runtime/node/differences";
import { formatList } from "../cli/format";
import { formatQuotaWarning } from "./etcd-quota";
import { createFindings, describeExpiry, expiresSoon, type Finding, type Remark } from "./finding";
import type { NodeStatus, Sources } from "./node";
import { ROLLOUT } from "./stored-cluster";

/** All findings about a node. */
export const collectNodeFindings = (
  status: NodeStatus,
  pool: ResolvedPool,
  node: ResolvedNode,
  sources: Sources,
): readonly Finding[] =>
  createFindings(status.name, [
    ...findProblems(status, node, sources),
    ...findVersionDrift(status, pool, sources),
    ...findRetainedSettings(status, pool, node, sources),
  ]);

/** Findings that need attention, or that say what is unknown. */
function* findProblems(status: NodeStatus, node: ResolvedNode, sources: Sources): Iterable<Remark> {
  const { unreachableReason, health, renderError, database } = sources.answers.nodes.get(node.name) ?? {};
  const { server, configDiffers, etcd, certificateEnds } = status;
  if (status.address === null) yield ["attention", "no apply has created it yet"];
  if (server?.status != null && server.status !== "ACTIVE") yield ["attention", `its server is ${server.status}`];
  if (unreachableReason !== undefined) yield ["attention", `its Talos API does not answer: ${unreachableReason}`];
  if (health?.ok === false) yield ["attention", `is not healthy: ${health.reason}`];
  if (etcd !== null && etcd !== "voter" && unreachableReason === undefined) {
    yield ["attention", `is ${etcd === "learner" ? "still a learner" : "not a member"} of etcd`];
  }
  if (etcd === null && status.machineType === "controlplane" && health !== undefined) {
    yield ["unknown", "its membership in etcd is unknown: no control plane has listed the members"];
  }
  const quotaWarning = database === undefined ? undefined : formatQuotaWarning(database);
  if (quotaWarning !== undefined) yield ["attention", quotaWarning];
  if (configDiffers !== null && configDiffers.length > 0) {
    const remedy = suggestRollout(sources, "it was changed on the node; ");
    yield ["attention", `its machine config differs from the file in ${formatList(configDiffers)}; ${remedy}`];
  }
  if (renderError !== undefined) yield ["unknown", `its machine config is not compared: ${renderError}`];
  if (certificateEnds !== null && expiresSoon(new Date(certificateEnds))) {
    yield ["attention", `its kubelet's certificate ${describeExpiry(new Date(certificateEnds))}, and was not renewed`];
  }
}

/** Remedy for a node that differs. A plan does not read running nodes, so it misses changes made there by hand. */
function suggestRollout({ stored, next, directory }: Sources, cause = ""): string {
  const planned = next !== undefined && "addresses" in next ? next.addresses : undefined;
  if (!stored.isRolledOut || planned?.includes(ROLLOUT) === true) return "the next apply updates it";
  const origin = planned === undefined ? "" : cause;
  return `${origin}to restore the file's: tofu -chdir=${directory} apply -replace=${ROLLOUT}`;
}

/** Versions that the file names for running nodes; empty where each node keeps its own. */
function getDesiredVersions(pool: ResolvedPool, config: ResolvedClusterConfig) {
  const { version, schematic } = resolveTalosRelease(config, getPoolImage(pool, config));
  return { talos: version, schematic, kubernetes: config.kubernetes.upgradeTo ?? "" };
}

/** Versions that differ from those that the file names. A cloud can send a node back to its first image, which no plan shows. */
function* findVersionDrift(status: NodeStatus, pool: ResolvedPool, sources: Sources): Iterable<Remark> {
  const desired = getDesiredVersions(pool, sources.config);
  const all = [...sources.answers.nodes.values()];
  const rows = [
    ["Talos", status.talos, desired.talos, all.map(({ talos }) => talos)],
    ["schematic", status.schematic?.slice(0, 8) ?? null, desired.schematic.slice(0, 8), []],
    ["Kubernetes", status.kubernetes, desired.kubernetes, all.map(({ kubelet }) => kubelet)],
  ] as const;
  for (const [what, running, configured, others] of rows) {
    if (running === null || configured === "" || running === configured) continue;
    const remedy = suggestUpgradePath(status.name, running, configured, others) ?? suggestRollout(sources);
    yield ["attention", `runs ${what} ${running}, but the file says ${configured}; ${remedy}`];
  }
}

/** Remedy for a version that an apply refuses to change; undefined for the others. */
function suggestUpgradePath(
  node: string,
  running: string,
  configured: string,
  others: readonly (string | undefined)[],
): string | undefined {
  const next = getMinor(running) + 1;
  if (getMinor(configured) < getMinor(running))
    return `it cannot be downgraded: write ${running} or newer, or ${adviseReplace(node)}`;
  if (getMinor(configured) <= next) return undefined;
  return others.some((version = "") => getMinor(version) > next)
    ? `it is too old for an upgrade: ${adviseReplace(node)}`
    : `write the newest v1.${next} first and apply`;
}

/** Settings that differ from the file, and that an apply leaves as they are. */
function* findRetainedSettings(
  { talos, kubernetes, schematic, server, configDiffers }: NodeStatus,
  pool: ResolvedPool,
  node: ResolvedNode,
  { config, answers }: Sources,
): Iterable<Remark> {
  const image = getPoolImage(pool, config);
  const desiredSchematic = image.kind === "factory" ? schematicId(image.schematic) : undefined;
  const configured = getDesiredVersions(pool, config);
  const rows: readonly ComparedSetting[] = [
    ["Talos", configured.talos === "" ? talos : null, config.talos.version],
    ["schematic", configured.schematic === "" ? schematic?.slice(0, 8) : null, desiredSchematic?.slice(0, 8)],
    ["Kubernetes", configured.kubernetes === "" ? kubernetes : null, config.kubernetes.version],
    ...(server ? compareSettings(server, pool, node) : []),
  ];
  for (const text of describeSettingDifferences(rows)) yield ["note", text];
  const { retained = [], running = "", desired = "" } = answers.nodes.get(node.name) ?? {};
  for (const key of retained) yield ["note", `keeps the disks of its first boot; the file says ${key} for new nodes`];
  // A node that differs gets the block with its next config.
  const open = configDiffers?.length === 0 ? describeOpenMetadata(running, desired) : undefined;
  if (open !== undefined) yield ["note", open];
}
