import type { ResolvedClusterConfig, ResolvedFile } from "../config/cluster";
import { collectPortAccess, differs, type PortAccess } from "./access";
import { listPlannedChanges, type PlannedChange } from "./changes";
import { describeCloudProviderChanges } from "./cloud-provider";
import { listNodeChanges, type NodeChange } from "./nodes";
import { type Plan, requirePlan } from "./plan";
import { REVIEW_POLICIES } from "./policies";
import type { Objection, Policy, ReviewedPlan } from "./policy";
import { listPortChanges, type PortChange } from "./ports";
import { listPlannedServers } from "./servers";

/** Objection of a policy, with a remedy. */
export interface Refusal extends Objection {
  /** Id of the policy. */
  readonly policy: string;
  readonly remedy: string;
  /** Line of the cluster file that allows it, for example `review.allow.servers: [demo-general-0]`; null if nothing does. */
  readonly word: string | null;
}

/** The review of a plan, as `npm run review -- --json` prints it. Only the review of an older release lacks the optional keys. */
export interface PlanReview {
  /** Increases when the meaning of a key changes or a key is removed, but not for new keys. */
  readonly format: 1;
  readonly cluster: string;
  /** `attention` if something is refused. */
  readonly status: "well" | "attention";
  /** Number of resources that the apply creates, changes and destroys; a replaced resource counts twice. */
  readonly changes: { readonly add: number; readonly change: number; readonly destroy: number };
  readonly nodes: readonly NodeChange[];
  /** Upgrade notes for the Talos and Kubernetes versions that nodes are upgraded to. */
  readonly notes?: readonly string[];
  /** What happens to the programs that create load balancers and volumes for Kubernetes. */
  readonly cloudProvider?: readonly string[];
  /** Ports whose clients change. */
  readonly access: readonly PortAccess[];
  /** Other security groups and addresses that ports get or lose. */
  readonly ports?: readonly PortChange[];
  /** Other OpenStack resources that are destroyed or replaced, by address in the state. */
  readonly lost: readonly { readonly address: string; readonly action: string }[];
  readonly refused: readonly Refusal[];
  /** Refusals that `review.allow` accepts. */
  readonly allowed: readonly Refusal[];
  /** Entries of `review.allow` that this plan does not need. */
  readonly unused: readonly string[];
}

/** Options of a review. */
export interface ReviewOptions {
  /**
   * Policies that the plan is checked against.
   *
   * @default REVIEW_POLICIES
   */
  readonly policies?: readonly Policy[];
  /**
   * The JSON that the plan was made from, to search it for secrets too.
   *
   * @default - only the plan is searched
   */
  readonly stack?: unknown;
}

/** Cluster of a plan: a cluster file, or only `config` for a cluster in your own stack. */
export type ReviewedFile = ResolvedFile | { readonly config: ResolvedClusterConfig };

/**
 * Reviews a plan: the changes of its apply, and those that are refused. Works offline and writes nothing.
 *
 * `plan` is what `tofu show -json` prints, parsed. Throws an `Error` if it is something else.
 */
export function reviewPlan(
  plan: unknown,
  reviewed: ReviewedFile,
  { policies = REVIEW_POLICIES, stack }: ReviewOptions = {},
): Required<PlanReview> {
  const { config } = reviewed;
  const validPlan = requirePlan(plan);
  const changes = listPlannedChanges(validPlan);
  const servers = listPlannedServers(validPlan, changes, config);
  const access = collectPortAccess(validPlan, changes, config.name);
  const file = "settings" in reviewed ? reviewed : undefined;
  const facts: ReviewedPlan = { plan: validPlan, config, file, stack, changes, servers, access };
  const objections = collectRefusals(policies, facts);
  const allowEntries = Object.entries(config.review.allow).flatMap(([policy, names]) =>
    names.map((name) => `${policy}: ${name}`),
  );
  const formatAllowEntry = ({ policy, about }: Refusal) => `${policy}: ${about}`;
  const refused = objections.filter((refusal) => !allowEntries.includes(formatAllowEntry(refusal)));
  return {
    format: 1,
    cluster: config.name,
    status: refused.length > 0 ? "attention" : "well",
    changes: countChanges(validPlan),
    ...listNodeChanges(facts),
    cloudProvider: describeCloudProviderChanges(changes),
    access: access.filter(differs),
    ports: listPortChanges(facts),
    lost: changes
      .filter((change) => isLost(change) && !servers.some(({ name }) => name === change.before["name"]))
      .map(({ address, action, isKept }) => ({ address, action: isKept ? "forget" : action })),
    refused,
    allowed: objections.filter((refusal) => !refused.includes(refusal)),
    unused: allowEntries.filter((word) => !objections.some((refusal) => formatAllowEntry(refusal) === word)),
  };
}

/** One refusal for each object, even if a policy finds several reasons. */
function collectRefusals(policies: readonly Policy[], reviewed: ReviewedPlan): readonly Refusal[] {
  const { allow } = reviewed.config.review;
  return policies.flatMap(({ id, remedy, check }) => {
    const found = [...check(reviewed)];
    const first = found.filter(({ about }, i) => found.findIndex((other) => other.about === about) === i);
    const findAllowLine = (about: string) => (Object.hasOwn(allow, id) ? formatAllowLine(id, [about]) : null);
    return first.map(({ about, text }) => ({ policy: id, about, text, remedy, word: findAllowLine(about) }));
  });
}

/** Line of the cluster file that allows these objects. */
export const formatAllowLine = (policy: string, names: readonly string[]): string =>
  `review.allow.${policy}: [${names.map(quoteYaml).join(", ")}]`;

/** Name as YAML text; most need no quotes. */
const quoteYaml = (name: string): string =>
  /^([a-z]\w*([-.]\w+)+|[\d.]+\/\d+)$/i.test(name) ? name : JSON.stringify(name);

/** Numbers of changes, as OpenTofu counts them. */
function countChanges({ resource_changes: changes = [] }: Plan): PlanReview["changes"] {
  const count = (action: string) => changes.filter(({ change }) => change.actions.includes(action)).length;
  return { add: count("create"), change: count("update"), destroy: count("delete") };
}

/** Types that other parts of the review cover. */
const COVERED_TYPES = /_(instance|secgroup_rule|recordset)_v2$/;

const isLost = ({ type, action }: PlannedChange): boolean =>
  type.startsWith("openstack_") && !COVERED_TYPES.test(type) && ["destroy", "replace", "forget"].includes(action);
