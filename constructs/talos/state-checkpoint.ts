import { Fn, type ITerraformDependable, TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { INode } from "../contracts";
import { step } from "../core/step";

export interface StateCheckpointProps {
  /** Value that changes when something new has been created, for example the servers' IDs; may be a token. */
  readonly trigger: string;
  /** Resources that must be in the state. */
  readonly dependsOn: readonly ITerraformDependable[];
  /**
   * State address of a resource whose removal is all that must be stored; may be a token. If the stored state lacks it,
   * nothing waits.
   *
   * @default - it always waits
   */
  readonly removed?: string;
}

/**
 * Waits until everything that it depends on is in a remote state, even if OpenTofu is killed directly afterwards.
 *
 * During an apply, OpenTofu stores a remote state at most every twenty seconds. If it is killed, resources that it
 * created since then are missing in the state, and may conflict with the next apply.
 * https://github.com/opentofu/opentofu/blob/v1.12.6/internal/backend/local/hook_state.go
 */
export class StateCheckpoint extends Construct {
  /** Done when the state is stored. */
  public readonly done: Resource;

  public constructor(scope: Construct, id: string, props: StateCheckpointProps) {
    super(scope, id);
    this.done = new Resource(this, "Resource", {
      triggers: { of: props.trigger },
      provisioners: [step(this, "checkpoint", { seconds: 21, removed: props.removed })],
      dependsOn: [...props.dependsOn],
    });
  }
}

/**
 * Short value that changes with any server. OpenTofu computes the hash, since cdktf is slow with a thousand tokens in
 * one text.
 */
export function hashServerIds(scope: Construct, id: string, nodes: readonly INode[]): string {
  const serverIds = nodes.map(({ serverId }) => serverId);
  const ids = new TerraformLocal(scope, id, serverIds);
  return Fn.sha256(Fn.join(" ", ids.asList));
}
