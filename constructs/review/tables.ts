import { formatAllowLine, type PlanReview, type Refusal } from "./review";

/** Table for the review's output. */
export interface Table {
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** Tables of a review, without empty ones: its nodes, notes about their versions, the clients of ports, what ports get or lose, and other destroyed resources. */
export const buildTables = ({
  nodes,
  notes = [],
  cloudProvider = [],
  access,
  ports = [],
  lost,
}: PlanReview): readonly Table[] =>
  [
    {
      head: ["Step", "Node", "What", "Why"],
      rows: groupBy(nodes, ({ step, what, why }) => [step, what, why]).map((group) => {
        const [{ step, what, why }] = group;
        return [String(step ?? "-"), formatNames(group.map(({ node }) => node ?? "all nodes")), what, why];
      }),
    },
    { head: ["Before this upgrade"], rows: notes.map((note) => [note]) },
    { head: ["Load balancers and volumes of Kubernetes"], rows: cloudProvider.map((words) => [words]) },
    {
      head: ["Port", "Before", "After"],
      rows: access.map(({ of, service, port, before, after }) => [
        `${service} (${port}) of ${of}`,
        before.join(", ") || "none",
        after.join(", ") || "none",
      ]),
    },
    {
      head: ["Ports of", "Change"],
      rows: groupBy(ports, ({ what }) => [what]).map((group) => [
        formatNames(group.map(({ port }) => port)),
        group[0].what,
      ]),
    },
    {
      head: ["Other resource", "Change"],
      rows: lost.map(({ address, action }) => [address, ACTION_LABELS[action] ?? action]),
    },
  ].filter(({ rows }) => rows.length > 0);

/** Names of nodes; consecutive ones are combined: `demo-general-0 to 4`. */
function formatNames(names: readonly string[]): string {
  const runs: { readonly name: string; readonly pool: string; readonly first: number; last: number }[] = [];
  for (const name of names) {
    const [, pool = name, number = "0"] = /^(.*-)(\d+)$/.exec(name) ?? [];
    const [index, run] = [Number(number), runs.at(-1)];
    if (run?.pool === pool && index === run.last + 1) run.last = index;
    else runs.push({ name, pool, first: index, last: index });
  }
  return runs.map(({ name, first, last }) => (first === last ? name : `${name} to ${last}`)).join(", ");
}

const ACTION_LABELS: Readonly<Record<string, string>> = {
  destroy: "destroyed",
  replace: "replaced",
  forget: "kept in the cloud, and removed from the state",
};

/** Groups rows with the same content. */
function groupBy<T>(all: readonly T[], getKey: (one: T) => readonly unknown[]): readonly (readonly [T, ...T[]])[] {
  const groups = new Map<string, [T, ...T[]]>();
  for (const one of all) {
    const key = JSON.stringify(getKey(one));
    const known = groups.get(key);
    if (known === undefined) groups.set(key, [one]);
    else known.push(one);
  }
  return [...groups.values()];
}

/** Finding in the review's output. */
interface ReviewFinding extends Omit<Refusal, "policy"> {
  readonly outcome: string;
}

const groupFindings = (outcome: string, refusals: readonly Refusal[]): readonly ReviewFinding[] =>
  groupBy(refusals, ({ policy, text }) => [policy, text]).map((group) => {
    const [{ policy, text, remedy, word }] = group;
    const names = group.map(({ about }) => about);
    return {
      outcome,
      about: formatNames(names),
      text,
      remedy,
      word: word === null ? null : formatAllowLine(policy, names),
    };
  });

/** Findings of a review; the lines that allow accepted ones are in the file already. */
export const listFindings = ({ refused, allowed, unused }: PlanReview): readonly ReviewFinding[] => [
  ...groupFindings("refused", refused),
  ...groupFindings("allowed", allowed).map((finding) => ({ ...finding, remedy: "" })),
  ...unused.map((word) => ({
    outcome: "unused",
    about: `review.allow.${word}`,
    text: "this plan does not need it",
    remedy: "remove it",
    word: null,
  })),
];

/** Summary of a plan, in one line. */
export const formatHeadline = ({ cluster, status, changes: { add, change, destroy } }: PlanReview): string =>
  `${cluster}: ${status === "well" ? "nothing is refused" : "refused"}; ${add} to add, ${change} to change, ${destroy} to destroy`;
