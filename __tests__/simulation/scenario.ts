import { Random } from "./random";

/** What a bad change does to each node that gets it. */
export interface Harm {
  readonly breaks: "kubelet" | "pod network" | "API server" | "data volume" | "boot" | "heartbeat";
  readonly after: number;
}

/** The state of the cluster before the edit. */
export type Condition =
  | { readonly is: "dead kubelet" | "shut off" | "cordoned" | "sent back"; readonly node: string }
  | { readonly is: "local volume"; readonly node: string; readonly onDataVolume: boolean }
  | { readonly is: "budget"; readonly replicas: number; readonly minAvailable: number }
  | { readonly is: "foreign Node"; readonly hasTalos: boolean }
  | { readonly is: "lost member" | "tainted pools" };

/** What the operator does. */
export type Edit =
  | { readonly edit: "count"; readonly pool: string; readonly count: number }
  | { readonly edit: "replace"; readonly nodes: string }
  | { readonly edit: "talos"; readonly harm?: Harm }
  | { readonly edit: "patch"; readonly of: "workers" | "all"; readonly reboots: boolean; readonly harm?: Harm }
  /** A Talos with an extension whose service waits for a config, and the patch that has it. */
  | { readonly edit: "extension" }
  | { readonly edit: "kubernetes"; readonly minors: number }
  | { readonly edit: "destroy"; readonly keepVolumes: boolean; readonly projectSeed: number }
  | { readonly edit: "manifest" | "rotate" | "restore" | "raise maxUnavailable" }
  /** Reverts Talos and patches when the first apply has not succeeded. */
  | { readonly edit: "take back" };

/** A fault at a call of the first or second apply. Calls are chosen by kind, so that rare ones are hit as often as frequent ones. */
export interface CallFault {
  readonly fault:
    | "fails once"
    | "loses its answer"
    | "fails for good"
    | "is late"
    | "begins an outage"
    | "kill before"
    | "kill after";
  readonly apply: number;
  /** The kind of call: its name, or its number in the order in which kinds first occur. */
  readonly call: string | number;
  readonly nth: number;
  readonly seconds: number;
}

export type Fault =
  | CallFault
  | { readonly fault: "second apply" | "clock ahead"; readonly seconds: number }
  | { readonly fault: "suspended in a drain"; readonly nth: number; readonly seconds: number }
  | { readonly fault: "node fails in a drain"; readonly nth: number; readonly node: string };

export type Item = Condition | Edit | Fault;

/** Everything that decides a run. */
export interface Scenario {
  /** Decides addresses, delays, and the order in which OpenTofu takes what it may take. */
  readonly seed: number;
  /** Numbers of nodes by pool; `cp` has the control planes. */
  readonly pools: Readonly<Record<string, number>>;
  readonly maxUnavailable: number;
  readonly items: readonly Item[];
}

/** Names of the nodes of pools. */
export const listPoolNodes = (pools: Scenario["pools"]): readonly string[] =>
  Object.entries(pools).flatMap(([pool, count]) => Array.from({ length: count }, (_, index) => `${pool}-${index}`));

/** Draws a scenario. It knows nothing of the steps. */
export function drawScenario(seed: number): Scenario {
  const random = new Random(seed);
  const pools = {
    cp: random.pick([1, 1, 1, 3, 3, 3, 3, 3, 3, 5]),
    w: random.pick([1, 1, 2, 2, 2, 3, 3, 4]),
    ...(random.chance(0.15) ? { db: 1 } : {}),
  };
  const edits = drawEdits(random, pools);
  const isAlone = edits.some(({ edit }) => ["destroy", "restore", "rotate"].includes(edit));
  const conditions = isAlone ? [] : drawConditions(random, pools);
  const faults = Array.from({ length: random.pick([0, 1, 1, 2, 2, 3, 4]) }, () => drawFault(random, pools));
  return { seed, pools, maxUnavailable: random.pick([1, 1, 1, 2]), items: [...conditions, ...edits, ...faults] };
}

function drawEdits(random: Random, pools: Scenario["pools"]): readonly Edit[] {
  if (random.chance(0.12)) {
    return [
      random.pick<Edit>([
        { edit: "destroy", keepVolumes: random.chance(0.5), projectSeed: random.between(1, 1e6) },
        { edit: "restore" },
        { edit: "rotate" },
      ]),
    ];
  }
  const changesServers = random.chance(0.55);
  // A node that is born with a bad config or image never joins, which is a matter of first applies.
  const harm = (): { readonly harm?: Harm } =>
    changesServers || random.chance(0.65)
      ? {}
      : {
          harm: {
            breaks: random.pick(["kubelet", "pod network", "API server", "data volume", "boot", "heartbeat"]),
            after: random.pick([0, 0, 20, 45]),
          },
        };
  const replaceable = listPoolNodes(pools).filter((name) => !name.startsWith("cp") || pools["cp"] !== 1);
  const ofServers: readonly Edit[] = [
    { edit: "count", pool: "cp", count: random.pick([1, 1, 3, 5].filter((count) => count !== pools["cp"])) },
    { edit: "count", pool: "w", count: random.between(1, 4) },
    { edit: "replace", nodes: random.pick([random.pick(replaceable), "w", pools["cp"] === 1 ? "w" : "cp"]) },
  ];
  const ofNodes: readonly Edit[] = [
    random.chance(0.2) ? { edit: "extension" } : { edit: "talos", ...harm() },
    { edit: "patch", of: random.pick(["workers", "all"]), reboots: random.chance(0.6), ...harm() },
    random.pick<Edit>([{ edit: "kubernetes", minors: random.pick([1, 1, 2]) }, { edit: "manifest" }]),
  ];
  const edits = [
    ...random.shuffle(ofServers).slice(0, changesServers ? random.pick([1, 1, 2, 3]) : 0),
    ...random.shuffle(ofNodes).slice(0, random.pick(changesServers ? [0, 0, 0, 1] : [1, 1, 2])),
    ...(!changesServers && random.chance(0.2) ? [{ edit: "take back" } as const] : []),
  ];
  // The only control plane cannot be replaced.
  const becomesSingle = edits.some((one) => one.edit === "count" && one.pool === "cp" && one.count === 1);
  // An extension brings a patch of its own.
  const hasExtension = edits.some(({ edit }) => edit === "extension");
  return edits
    .filter((one) => !(becomesSingle && one.edit === "replace" && /^cp(-0)?$/.test(one.nodes)))
    .filter(({ edit }) => !(hasExtension && edit === "patch"));
}

function drawConditions(random: Random, pools: Scenario["pools"]): readonly Condition[] {
  const names = listPoolNodes(pools);
  const workers = names.filter((name) => !name.startsWith("cp"));
  const dead = (node: string): Condition => ({ is: "dead kubelet", node });
  const replicas = random.between(1, 3);
  // At most one member is missing, so the cluster has a majority to lose.
  const ofEtcd: readonly Condition[] = [{ is: "lost member" }, { is: "shut off", node: random.pick(names) }];
  const all: readonly (readonly [chance: number, Condition])[] = [
    [0.6, { is: "budget", replicas, minAvailable: Math.max(1, replicas - random.pick([0, 1, 1, 1])) }],
    [0.12, { is: "tainted pools" }],
    [0.12, dead(random.pick(workers))],
    [0.03, dead(random.pick(workers))],
    [pools["cp"] === 1 ? 0 : 0.2, random.pick(ofEtcd)],
    [0.08, { is: "cordoned", node: random.pick(workers) }],
    [0.08, { is: "sent back", node: random.pick(workers) }],
    [0.12, { is: "local volume", node: random.pick(workers), onDataVolume: random.chance(0.3) }],
    [0.15, { is: "foreign Node", hasTalos: random.chance(0.5) }],
  ];
  return all.flatMap(([chance, condition]) => (random.chance(chance) ? [condition] : []));
}

function drawFault(random: Random, pools: Scenario["pools"]): Fault {
  const nth = random.pick([1, 1, 1, 2, 2, 3, random.between(4, 12), random.between(4, 40)]);
  if (random.chance(0.75)) {
    return {
      fault: random.pick([
        "fails once",
        "loses its answer",
        "fails for good",
        "is late",
        "begins an outage",
        "kill before",
        "kill after",
      ]),
      apply: random.pick([1, 1, 1, 2]),
      call: random.between(1, 36),
      nth,
      seconds: random.pick([5, 10, 25, 70]),
    };
  }
  return random.pick<Fault>([
    { fault: "second apply", seconds: random.between(0, 200) },
    { fault: "second apply", seconds: random.between(0, 200) },
    { fault: "clock ahead", seconds: random.pick([3, 30, 200]) },
    { fault: "suspended in a drain", nth: random.between(1, 4), seconds: random.pick([30, 120, 400]) },
    { fault: "node fails in a drain", nth: random.between(1, 4), node: random.pick(listPoolNodes(pools)) },
  ]);
}

/** Scenarios that are a little simpler than this one. */
export function simplifyScenario(scenario: Scenario): readonly Scenario[] {
  const { items, pools, maxUnavailable } = scenario;
  const named = JSON.stringify(items);
  const smaller = Object.entries(pools).flatMap(([pool, count]) => {
    const less = pool === "cp" ? count - 2 : count - 1;
    const isNamed = Array.from({ length: count - less }, (_, i) => `"${pool}-${less + i}"`).some((name) =>
      named.includes(name),
    );
    return less < ({ cp: 3, w: 1 }[pool] ?? 0) || isNamed ? [] : [{ ...scenario, pools: { ...pools, [pool]: less } }];
  });
  return [
    ...items.map((item) => ({ ...scenario, items: items.filter((other) => other !== item) })),
    ...smaller,
    ...(maxUnavailable > 1 ? [{ ...scenario, maxUnavailable: 1 }] : []),
  ];
}

/** A scenario as lines. */
export function describeScenario({ pools, maxUnavailable, items }: Scenario): readonly string[] {
  const sizes = Object.entries(pools).map(([pool, count]) => `${count} ${pool}`);
  const describeItem = (item: Item) => {
    const [[key, kind] = ["", ""], ...rest] = Object.entries(item);
    const details = rest.map(([name, value]) => ` ${name}=${JSON.stringify(value)}`);
    return `${key === "is" ? "before" : key}: ${String(kind)}${details.join("")}`;
  };
  return [`cluster: ${sizes.join(", ")}, maxUnavailable ${maxUnavailable}`, ...items.map(describeItem)];
}
