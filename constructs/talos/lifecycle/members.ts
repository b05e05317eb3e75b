import { type ITerraformDependable, Lazy } from "cdktf";
import { Construct } from "constructs";
import { sha256 } from "../../../runtime/common/text";
import type { INode } from "../../contracts";
import { Moved } from "../../core/refactoring";
import { step } from "../../core/step";
import { TerraformData } from "../../core/terraform-data";
import { buildMemberInput, createLeaveStep, type LeaveProps, toRanges } from "./leave";

export interface MembersProps extends Omit<LeaveProps, "clusterMarker" | "nodes"> {
  /** Maximum number of nodes that may be missing or unhealthy at the same time, by the name of the pool. */
  readonly maxUnavailable: Readonly<Record<string, number>>;
  /** Done when the cluster is bootstrapped; before that, no node needs to leave it. */
  readonly dependsOn: readonly ITerraformDependable[];
}

/**
 * Number of blocks for workers. The state has the dependencies of a resource for each of its instances, and OpenTofu
 * compares them pair by pair in every plan, which is slow for a hundred workers in one block.
 */
const WORKER_BLOCKS = 8;

/**
 * Number of workers that wait for their replacement at a time. OpenTofu does ten things at once, so there is room to create
 * servers. Each queue has the workers of whole blocks: otherwise a block would depend on nearly all nodes.
 */
const QUEUES = WORKER_BLOCKS / 2;

/** Block of a worker, which depends only on its name. */
const getBlock = ({ name }: INode): number => parseInt(sha256(name).slice(0, 8), 16) % WORKER_BLOCKS;

/**
 * Removes nodes from the cluster properly before OpenTofu deletes their servers.
 *
 * There are three kinds of `terraform_data`, because OpenTofu orders blocks, not their instances:
 * - one instance for each node, in a block that stays when the node is removed: `members` for control planes, and
 * several blocks for workers. All instances of a block would be destroyed before any server, so they are not replaced
 * with their server.
 * - one resource for each server, which is replaced with it. Control planes wait for each other, and workers in a few
 * queues, so that OpenTofu can replace any number. In a destroy they come after the instances, so that a node that is
 * removed does not wait for a server that is created after it.
 * - `whole`, which depends on both, and so is the first to be destroyed when everything is: then no node leaves the
 * cluster.
 *
 * The README of this folder has the experiments with OpenTofu's order.
 */
export class Members extends Construct {
  /** One instance for each control plane, which leaves the cluster when its instance is destroyed. */
  public readonly controlPlanes: TerraformData;
  /** The same for workers, in several blocks. */
  public readonly workers: readonly TerraformData[];
  /** Exists as long as the cluster does. */
  public readonly clusterMarker: TerraformData;

  public constructor(scope: Construct, id: string, { api, timeouts, maxUnavailable, dependsOn }: MembersProps) {
    super(scope, id);
    const clusterMarker = Lazy.stringValue({ produce: () => this.clusterMarker.address });
    const props = { api, timeouts, clusterMarker, nodes: toRanges(api.nodes) };
    const namespace = new Construct(this, "servers");
    const pools = new Set(api.nodes.map(({ pool }) => pool));
    const namespaces = new Map([...pools].map((name) => [name, new Construct(namespace, name)]));
    const servers = new Map<INode, TerraformData>();
    const isWorker = ({ machineType }: INode) => machineType === "worker";
    const workers = api.nodes.filter(isWorker);
    const controlPlanes = api.nodes.filter((node) => !isWorker(node));
    const queues = Array.from({ length: QUEUES }, (_, queue) =>
      workers.filter((node) => getBlock(node) % QUEUES === queue),
    );
    // Nodes behind another one in their queue. A later node never comes before an earlier one, or edits could create a cycle.
    const listSuccessors = (node: INode): readonly (INode | undefined)[] => {
      const queue = isWorker(node) ? (queues[getBlock(node) % QUEUES] ?? []) : controlPlanes;
      const next = queue[queue.indexOf(node) + 1];
      return next === undefined && !isWorker(node) ? queues.map(([first]) => first) : [next];
    };
    for (const node of [...controlPlanes, ...workers].reverse()) {
      const maxOthersDown = (maxUnavailable[node.pool] ?? 1) - 1;
      const leaving = { node: node.name, isReplaced: true, maxOthersDown, volumes: Object.keys(node.volumeIds) };
      const server = new TerraformData(namespaces.get(node.pool) ?? namespace, String(node.index), {
        input: buildMemberInput(api, node),
        provisioners: [createLeaveStep(this, props, leaving)],
        dependsOn: [...node.attachments, ...listSuccessors(node).flatMap((next) => (next && servers.get(next)) ?? [])],
      });
      server.addOverride("triggers_replace", node.serverId);
      servers.set(node, server);
    }
    // A control plane that is removed waits until the others are healthy, so it leaves before any server is replaced.
    this.controlPlanes = this.addBlock("Resource", controlPlanes, [...servers.values()], props);
    this.workers = Array.from({ length: WORKER_BLOCKS }, (_, block) => {
      const nodes = workers.filter((node) => getBlock(node) === block);
      const own = nodes.flatMap((node) => servers.get(node) ?? []);
      const members = this.addBlock(`workers-${block}`, nodes, own, props);
      for (const { name } of nodes) {
        // Releases before WORKER_BLOCKS had it in the block of the control planes.
        const from = { address: `${this.controlPlanes.address}["${name}"]` };
        new Moved(members, `from-${name}`, { from, to: `${members.address}["${name}"]` });
      }
      return members;
    });
    this.clusterMarker = new TerraformData(this, "whole", {
      provisioners: [step(this, "note-destroying", { cluster: api.cluster }, { when: "destroy" })],
      dependsOn: [...dependsOn, this.controlPlanes, ...this.workers],
    });
  }

  private addBlock(id: string, nodes: readonly INode[], dependsOn: TerraformData[], props: LeaveProps): TerraformData {
    const block = new TerraformData(this, id, {
      provisioners: [createLeaveStep(this, props, { node: "${each.key}", isReplaced: false, maxOthersDown: 0 })],
      // Without resources that are replaced when servers are added, such as the checkpoint: see the README.
      dependsOn,
    });
    const instances = Object.fromEntries(nodes.map((node) => [node.name, buildMemberInput(props.api, node)]));
    block.addOverride("for_each", instances);
    block.addOverride("input", "${each.value}");
    return block;
  }
}
