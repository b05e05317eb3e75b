import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { imageOf, type ResolvedPool } from "../../../constructs/config/nodes";
import type { ResolvedNode } from "../../../constructs/config/sections/pool";
import { schematicId } from "../../../constructs/machine/schematic";
import { talosRelease } from "../../../constructs/machine/talos-release";
import { type ComparedSetting, comparedSettings, differencesInWords } from "../../../constructs/review/server-settings";
import { adviseReplace, minor } from "../../../runtime/cluster/versions";
import { some } from "../cli/format";
import { etcdQuotaWarning } from "./etcd-quota";
import { expiresSoon, expiryWords, type Finding, findingsAbout } from "./finding";
import type { NodeStatus, Sources } from "./node";
import { ROLLOUT } from "./stored-cluster";

/** All findings about a node. */
export const nodeFindings = (
  status: NodeStatus,
  pool: ResolvedPool,
  node: ResolvedNode,
  sources: Sources,
): readonly Finding[] => [
  ...troubles(status, node, sources),
  ...otherVersions(status, pool, sources),
  ...kept(status, pool, node, sources.config),
  ...(sources.answers.nodes.get(node.name)?.kept ?? []).map((key) =>
    findingsAbout(status.name)("note", `keeps the disks of its first boot; the file says ${key} for new nodes`),
  ),
];

/** Findings that need attention, or that say what is unknown. */
function troubles(status: NodeStatus, node: ResolvedNode, sources: Sources): Finding[] {
  const { silence, health, unrendered, database } = sources.answers.nodes.get(node.name) ?? {};
  const finding = findingsAbout(status.name);
  const found: Finding[] = [];
  const { server, configDiffers: differing, etcd, certificateEnds } = status;
  if (status.address === null) found.push(finding("attention", "no apply has created it yet"));
  const isOff = server?.status != null && server.status !== "ACTIVE";
  if (isOff) found.push(finding("attention", `its server is ${server.status}`));
  if (silence !== undefined) found.push(finding("attention", `its Talos API does not answer: ${silence}`));
  if (health?.known === false) found.push(finding("attention", `is not healthy: ${health.reason}`));
  if (etcd !== null && etcd !== "voter" && silence === undefined) {
    found.push(finding("attention", `is ${etcd === "learner" ? "still a learner" : "not a member"} of etcd`));
  }
  if (etcd === null && status.machineType === "controlplane" && health !== undefined) {
    found.push(finding("unknown", "its membership in etcd is unknown: no control plane has listed the members"));
  }
  const room = database === undefined ? undefined : etcdQuotaWarning(database);
  if (room !== undefined) found.push(finding("attention", room));
  if (differing !== null && differing.length > 0) {
    const way = wayBack(sources, "it was changed on the node; ");
    found.push(finding("attention", `its machine config differs from the file in ${some(differing)}; ${way}`));
  }
  if (unrendered !== undefined) found.push(finding("unknown", `its machine config is not compared: ${unrendered}`));
  if (certificateEnds !== null && expiresSoon(new Date(certificateEnds))) {
    found.push(
      finding("attention", `its kubelet's certificate ${expiryWords(new Date(certificateEnds))}, and was not renewed`),
    );
  }
  return found;
}

/** Remedy for a node that differs. A plan does not read running nodes, so it misses changes made there by hand. */
function wayBack({ stored, next, directory }: Sources, cause = ""): string {
  const planned = next !== undefined && "addresses" in next ? next.addresses : undefined;
  if (!stored.isRolledOut || planned?.includes(ROLLOUT) === true) return "the next apply updates it";
  const origin = planned === undefined ? "" : cause;
  return `${origin}to restore the file's: tofu -chdir=${directory} apply -replace=${ROLLOUT}`;
}

/** Versions that the file names for running nodes; empty where each node keeps its own. */
function named(pool: ResolvedPool, config: ResolvedClusterConfig) {
  const { version, schematic } = talosRelease(config, imageOf(pool, config));
  return { talos: version, schematic, kubernetes: config.kubernetes.upgradeTo ?? "" };
}

/** Versions that differ from those that the file names. A cloud can send a node back to its first image, which no plan shows. */
function otherVersions(status: NodeStatus, pool: ResolvedPool, sources: Sources): Finding[] {
  const wanted = named(pool, sources.config);
  const all = [...sources.answers.nodes.values()];
  const rows = [
    ["Talos", status.talos, wanted.talos, all.map(({ talos }) => talos)],
    ["schematic", status.schematic?.slice(0, 8) ?? null, wanted.schematic.slice(0, 8), []],
    ["Kubernetes", status.kubernetes, wanted.kubernetes, all.map(({ kubelet }) => kubelet)],
  ] as const;
  return rows.flatMap(([what, runs, said, others]) => {
    if (runs === null || said === "" || runs === said) return [];
    const way = wayTo(status.name, runs, said, others) ?? wayBack(sources);
    return [findingsAbout(status.name)("attention", `runs ${what} ${runs}, but the file says ${said}; ${way}`)];
  });
}

/** Remedy for a version that an apply refuses to change; undefined for the others. */
function wayTo(node: string, runs: string, said: string, others: readonly (string | undefined)[]): string | undefined {
  const next = minor(runs) + 1;
  if (minor(said) < minor(runs)) return `it cannot be downgraded: write ${runs} or newer, or ${adviseReplace(node)}`;
  if (minor(said) <= next) return undefined;
  return others.some((version = "") => minor(version) > next)
    ? `it is too old for an upgrade: ${adviseReplace(node)}`
    : `write the newest v1.${next} first and apply`;
}

/** Settings that differ from the file, and change only with a new server. */
function kept(
  { name, talos, kubernetes, schematic, server }: NodeStatus,
  pool: ResolvedPool,
  node: ResolvedNode,
  config: ResolvedClusterConfig,
): Finding[] {
  const image = imageOf(pool, config);
  const wantedSchematic = image.kind === "factory" ? schematicId(image.schematic) : undefined;
  const said = named(pool, config);
  const rows: readonly ComparedSetting[] = [
    ["Talos", said.talos === "" ? talos : null, config.talos.version],
    ["schematic", said.schematic === "" ? schematic?.slice(0, 8) : null, wantedSchematic?.slice(0, 8)],
    ["Kubernetes", said.kubernetes === "" ? kubernetes : null, config.kubernetes.version],
    ...(server ? comparedSettings(server, pool, node) : []),
  ];
  return differencesInWords(rows).map((text) => findingsAbout(name)("note", text));
}
