import type { ResolvedFile } from "../../../constructs/config/cluster";
import type { OpenStack } from "../../../runtime/openstack/client";
import type { Verdict } from "../cluster/trouble";
import type { StackResource } from "../tofu/resources";
import type { Stack, State } from "../tofu/stack";
import type { WantedServer } from "./wanted";

/** Input of every check. */
export interface CheckContext extends ResolvedFile {
  /** The synthesized stack. */
  readonly stack: Stack;
  /** Every resource of OpenStack in it. */
  readonly wanted: readonly StackResource[];
  /** Resources that an apply would create, since the state lacks them. */
  readonly missing: readonly StackResource[];
  /** The state; undefined if there is none yet, or the reason why it cannot be read. */
  readonly state: State | undefined | { readonly reason: string };
  /** Every server of the stack, existing or not. */
  readonly servers: readonly WantedServer[];
}

/** A check. If it throws, its result is unknown, with the message as the reason. */
export interface Check {
  readonly name: string;
  /**
   * False if this cluster does not need the check, which is not listed then.
   *
   * @default - every cluster needs it
   */
  readonly needed?: (context: CheckContext) => boolean;
  readonly ask: (context: CheckContext) => Promise<Verdict>;
}

/** A check that queries OpenStack. */
export interface CloudCheck extends Omit<Check, "ask"> {
  readonly ask: (context: CheckContext, cloud: OpenStack) => Promise<Verdict>;
}
