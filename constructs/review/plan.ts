/**
 * The parts of a plan that a review reads, in the format of `tofu show -json`.
 * https://opentofu.org/docs/internals/json-format/
 */

/** Attributes of a resource, as its provider has them. */
export type Values = Readonly<Record<string, unknown>>;

/** Values before and after an apply. */
export interface Change {
  /** One action, or two for a replacement in this order: `["delete", "create"]`. */
  readonly actions: readonly string[];
  readonly before?: unknown;
  readonly after?: unknown;
  /** Same structure as `after`, with true for values that only the apply will know. */
  readonly after_unknown?: unknown;
  readonly before_sensitive?: unknown;
  readonly after_sensitive?: unknown;
  /** The attributes that no update can change. */
  readonly replace_paths?: readonly (readonly (string | number)[])[];
}

/** Change of one resource. */
export interface ResourceChange {
  readonly address: string;
  readonly mode: string;
  readonly type: string;
  /** Set for the remains of a resource that an earlier apply has replaced. */
  readonly deposed?: string;
  readonly change: Change;
  /** OpenTofu's reason, for example `replace_because_tainted`. */
  readonly action_reason?: string;
}

/** A plan, as `tofu show -json` prints it. */
export interface Plan {
  readonly format_version: string;
  readonly errored?: boolean;
  readonly resource_changes?: readonly ResourceChange[];
  /** Changes in the cloud since the last apply. */
  readonly resource_drift?: readonly ResourceChange[];
  readonly output_changes?: Readonly<Record<string, Change>>;
  /** Resources and data sources, as they were when the plan was made. */
  readonly prior_state?: {
    readonly values?: {
      readonly root_module?: { readonly resources?: readonly { readonly type: string; readonly values?: Values }[] };
    };
  };
  readonly configuration?: {
    readonly root_module?: {
      /** Blocks of the configuration, with their references. */
      readonly resources?: readonly {
        readonly address: string;
        readonly expressions?: Readonly<Record<string, { readonly references?: readonly string[] } | undefined>>;
      }[];
      readonly variables?: Readonly<Record<string, { readonly default?: unknown }>>;
    };
  };
}

const SHOW_COMMAND = "tofu -chdir=cdktf.out/stacks/NAME show -json plan > plan.json";

/**
 * Checks that data is a plan that can be reviewed.
 *
 * Throws an `Error` with a remedy for other data, and for the plan of a failed `tofu plan`.
 */
export function requirePlan(data: unknown): Plan {
  const plan = data as Partial<Plan> | null | undefined;
  if (typeof plan !== "object" || typeof plan?.format_version !== "string" || plan.configuration === undefined) {
    throw new Error(`this is not a plan in JSON; create one from a saved plan: ${SHOW_COMMAND}`);
  }
  if (!plan.format_version.startsWith("1.")) {
    throw new Error(`the plan has the format ${plan.format_version}, but this program reads 1.x; use OpenTofu 1.12`);
  }
  if (plan.errored === true) throw new Error("tofu plan has failed; correct its errors, and plan again");
  return plan as Plan;
}
