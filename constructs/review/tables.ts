import { type PlanReview, type Refusal, wordFor } from "./review";

/** Table for the review's output. */
export interface Table {
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** Tables of a review, without empty ones: its nodes, notes about their versions, the clients of ports, what ports get or lose, and other destroyed resources. */
export const tablesOf = ({ nodes, notes, cloudProvider, access, ports, lost }: PlanReview): readonly Table[] =>
  [
    {
      head: ["Step", "Node", "What", "Why"],
      rows: grouped(nodes, ({ step, what, why }) => [step, what, why]).map((alike) => {
        const [{ step, what, why }] = alike;
        return [String(step ?? "-"), namesOf(alike.map(({ node }) => node ?? "all nodes")), what, why];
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
      rows: grouped(ports, ({ what }) => [what]).map((alike) => [
        namesOf(alike.map(({ port }) => port)),
        alike[0].what,
      ]),
    },
    {
      head: ["Other resource", "Change"],
      rows: lost.map(({ address, action }) => [address, HOW[action] ?? action]),
    },
  ].filter(({ rows }) => rows.length > 0);

/** Names of nodes; consecutive ones are combined: `demo-general-0 to 4`. */
function namesOf(names: readonly string[]): string {
  const runs: { readonly name: string; readonly pool: string; readonly first: number; last: number }[] = [];
  for (const name of names) {
    const [, pool = name, number = "0"] = /^(.*-)(\d+)$/.exec(name) ?? [];
    const [index, run] = [Number(number), runs.at(-1)];
    if (run?.pool === pool && index === run.last + 1) run.last = index;
    else runs.push({ name, pool, first: index, last: index });
  }
  return runs.map(({ name, first, last }) => (first === last ? name : `${name} to ${last}`)).join(", ");
}

const HOW: Readonly<Record<string, string>> = {
  destroy: "destroyed",
  replace: "replaced",
  forget: "kept in the cloud, and removed from the state",
};

/** Groups rows with the same content. */
function grouped<T>(all: readonly T[], keyOf: (one: T) => readonly unknown[]): readonly (readonly [T, ...T[]])[] {
  const groups = new Map<string, [T, ...T[]]>();
  for (const one of all) {
    const key = JSON.stringify(keyOf(one));
    const known = groups.get(key);
    if (known === undefined) groups.set(key, [one]);
    else known.push(one);
  }
  return [...groups.values()];
}

/** Finding in the review's output. */
interface Verdict {
  readonly verdict: string;
  readonly about: string;
  readonly text: string;
  /** Remedy, in addition to the line of the file that allows it. */
  readonly remedy: string;
  readonly word: string | null;
}

const together = (verdict: string, refusals: readonly Refusal[]): readonly Verdict[] =>
  grouped(refusals, ({ policy, text }) => [policy, text]).map((alike) => {
    const [{ policy, text, remedy, word }] = alike;
    const names = alike.map(({ about }) => about);
    return { verdict, about: namesOf(names), text, remedy, word: word === null ? null : wordFor(policy, names) };
  });

/** Findings of a review; the lines that allow accepted ones are in the file already. */
export const verdictsOf = ({ refused, allowed, unused }: PlanReview): readonly Verdict[] => [
  ...together("refused", refused),
  ...together("allowed", allowed).map((verdict) => ({ ...verdict, remedy: "" })),
  ...unused.map((word) => ({
    verdict: "unused",
    about: `review.allow.${word}`,
    text: "this plan does not need it",
    remedy: "remove it",
    word: null,
  })),
];

/** Summary of a plan, in one line. */
export const headOf = ({ cluster, status, changes: { add, change, destroy } }: PlanReview): string =>
  `${cluster}: ${status === "well" ? "nothing is refused" : "refused"}; ${add} to add, ${change} to change, ${destroy} to destroy`;
