import type { ResolvedFile } from "../../../constructs/config/cluster";
import type { OpenStack } from "../../../runtime/openstack/client";
import type { CheckOutcome } from "../cluster/checks";
import type { StackResource } from "../tofu/resources";
import type { Stack, State } from "../tofu/stack";
import type { DesiredServer } from "./desired";

/** Input of every check. */
export interface CheckContext extends ResolvedFile {
  /** The synthesized stack. */
  readonly stack: Stack;
  /** Every resource of OpenStack in it. */
  readonly desired: readonly StackResource[];
  /** Resources that an apply would create, since the state lacks them. */
  readonly missing: readonly StackResource[];
  /** The state; undefined if there is none yet, or the reason why it cannot be read. */
  readonly state: State | undefined | { readonly reason: string };
  /** Every server of the stack, existing or not. */
  readonly servers: readonly DesiredServer[];
}

/** A check. If it throws, its result is unknown, with the message as the reason. */
export interface Check {
  readonly name: string;
  /**
   * False if this cluster does not need the check, which is not listed then.
   *
   * @default - every cluster needs it
   */
  readonly isNeeded?: (context: CheckContext) => boolean;
  readonly run: (context: CheckContext) => Promise<CheckOutcome>;
}

/** A check that queries OpenStack. */
export interface CloudCheck extends Omit<Check, "run"> {
  readonly run: (context: CheckContext, cloud: OpenStack) => Promise<CheckOutcome>;
}
