import { isDeepStrictEqual } from "node:util";
import { type ITerraformDependable, TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { RolloutInput } from "../../../steps/rollout/rollout";
import type { ResolvedClusterConfig } from "../../config/cluster";
import { listPools, type ResolvedPool } from "../../config/nodes";
import type { INode } from "../../contracts";
import { getStateAddress, stripBraces } from "../../core/expression";
import { toNativeValue } from "../../core/native";
import { Removed } from "../../core/refactoring";
import { step } from "../../core/step";
import { fingerprintBootSettings } from "../../machine/boot-settings";
import { buildUpgradeImageArgs } from "../../machine/kubernetes-images";
import { getManifestVersions } from "../../machine/manifests";
import { buildRunningSettings } from "../../machine/node-input";
import { getClusterInput, type IClusterApi } from "../cluster-api";
import type { MachineConfigs } from "../machine-configs";
import { StateCheckpoint } from "../state-checkpoint";

export interface RolloutProps {
  readonly config: ResolvedClusterConfig;
  readonly api: IClusterApi;
  readonly configs: MachineConfigs;
  /** Resources that must be done first: the cluster must be ready. */
  readonly dependsOn: readonly ITerraformDependable[];
}

type Change = Omit<RolloutInput["changes"][number], "patches">;

/**
 * Updates running nodes to the cluster file: Talos and machine configs node by node, then Kubernetes. The triggers have
 * a value for each node, so that a plan shows which nodes change.
 */
export class Rollout extends Construct {
  /** Done when all nodes are healthy and match the file. */
  public readonly done: Resource;
  /** Wanted versions and hashes of each node as text, by the name of the node. */
  public readonly summary: Readonly<Record<string, string>>;
  /** Versions of what is installed in Kubernetes, by name. */
  public readonly manifests: Readonly<Record<string, string>>;

  public constructor(scope: Construct, id: string, { config, api, configs, dependsOn }: RolloutProps) {
    super(scope, id);
    const { talos, kubernetes, timeouts } = config;
    const settings = new Map(listPools(config).map((pool) => [pool.name, buildRunningSettings(config, pool)]));
    const getRelease = (pool: string) => settings.get(pool) ?? buildRunningSettings(config, config.controlPlane);
    this.summary = Object.fromEntries(listPools(config).flatMap((pool) => describeNodes(config, pool, configs)));
    this.manifests = getManifestVersions(config);
    // Values that change when a node must be updated, or has another server.
    const listState = ({ name, pool, serverId }: INode) => {
      const { version, schematic } = getRelease(pool);
      return [version, schematic, ...Object.values(configs.getConfig(name).inputs), serverId];
    };
    const stateByNode = Object.fromEntries(api.nodes.map((node) => [node.name, listState(node)]));
    const states = new TerraformLocal(this, "states", stateByNode);
    const each = `for name, state in ${stripBraces(states.expression)} : name => substr(sha256(join("\\n", state)), 0, 8)`;
    const marks = new TerraformLocal(this, "marks", `\${{${each}}}`);
    const changes = api.nodes.map((node): Change => {
      const mark = `\${${stripBraces(marks.expression)}[${JSON.stringify(node.name)}]}`;
      return { ...configs.getConfig(node.name).input, ...getRelease(node.pool), mark };
    });
    const roles = Object.fromEntries(
      [...new Set(changes.map(({ machineType }) => machineType))].map((role) => [
        role,
        findCommonSettings(changes.filter(({ machineType }) => machineType === role)),
      ]),
    );
    // Nodes of a pool share patches, which the input contains only once.
    const patches = [...new Set(changes.flatMap(({ nodePatches = [] }) => nodePatches))];
    const places = new Map(patches.map((line, place) => [line, place]));
    const input: RolloutInput = {
      ...getClusterInput(api),
      roles,
      patches,
      changes: changes.map((change) => ({
        ...omitCommon(change, roles[change.machineType] ?? {}),
        patches: change.nodePatches?.flatMap((line) => places.get(line) ?? []),
      })),
      maxUnavailable: Object.fromEntries(config.workers.map((pool) => [pool.name, pool.maxUnavailable])),
      allowReboots: talos.allowReboots,
      timeoutSeconds: timeouts.nodesReady,
      drainSeconds: timeouts.drain,
      kubernetes: kubernetes.upgradeTo ?? "",
      kubernetesImages: buildUpgradeImageArgs(config),
    };
    const { cluster, secrets, kubeconfig = "" } = input;
    this.done = new Resource(this, "Resource", {
      provisioners: [
        step(this, "roll-out", input, { isLong: true }),
        // Here, since a resource of its own would be a change in the plan of every existing cluster.
        step(this, "next-steps", { cluster, secrets, kubeconfig }),
      ],
      dependsOn: [...dependsOn],
    });
    const desired = kubernetes.upgradeTo === undefined ? {} : { kubernetes: kubernetes.upgradeTo };
    const triggers = `merge(${stripBraces(marks.expression)}, ${toNativeValue(desired)})`;
    this.done.addOverride("triggers", `\${${triggers}}`);
    // The state must lack the rollout while it runs. Otherwise, after a kill, a plan with the old file would find no difference,
    // and leave the nodes that have changed.
    new StateCheckpoint(scope, "changed-nodes", {
      trigger: `\${sha256(jsonencode(${triggers}))}`,
      removed: getStateAddress("null_resource", this.done),
      dependsOn,
    });
    // Releases up to 60e8eaa had a resource for each node, and one for Kubernetes.
    for (const { name } of api.nodes) new Removed(configs.getConfig(name).scope, "applied", "null_resource");
    new Removed(new Construct(scope, "kubernetes"), "Resource", "null_resource");
  }
}

/** Settings that all changes have in common, which the JSON contains only once. */
const findCommonSettings = ([first, ...others]: readonly Change[]): Partial<Change> =>
  Object.fromEntries(
    Object.entries(first ?? {}).filter(
      ([key, value]) =>
        key !== "nodePatches" && others.every((other) => isDeepStrictEqual(other[key as keyof Change], value)),
    ),
  );

const omitCommon = (change: Change, common: Partial<Change>): Change => {
  const own = Object.entries(change).filter(([key]) => key !== "nodePatches" && !(key in common));
  return { ...Object.fromEntries(own), node: change.node, machineType: change.machineType, mark: change.mark };
};

/** Without settings that the cluster file does not have, since each node keeps its own. */
function describeNodes(config: ResolvedClusterConfig, pool: ResolvedPool, configs: MachineConfigs) {
  const { version, schematic } = buildRunningSettings(config, pool);
  return pool.nodes.map((node) => {
    const settings = fingerprintBootSettings(config, pool, node);
    const parts = [
      ...(version === "" ? [] : [`Talos ${version}`]),
      ...(schematic === "" ? [] : [`schematic ${schematic.slice(0, 8)}`]),
      ...(config.kubernetes.upgradeTo === undefined ? [] : [`Kubernetes ${config.kubernetes.upgradeTo}`]),
      `machine config ${(configs.getConfig(node.name).inputs["inputs"] ?? "").slice(0, 8)}`,
      ...(settings === "" ? [] : [`boot settings ${settings}`]),
      ...Object.values(node.generation).map((number) => `server ${number}`),
    ];
    return [node.name, parts.join(", ")] as const;
  });
}
