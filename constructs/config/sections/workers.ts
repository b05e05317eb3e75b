/** Pools of workers, by name. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { CONTROL_PLANE, RESERVED_WORD } from "../names";
import { DNS_LABEL } from "../primitives";
import { section, type SectionRule } from "../section";
import { machine, type PoolContext, resolvePool, softGroupPolicy } from "./pool";

/** Maximum number of workers, up to which this program has been benchmarked. */
const MAX_WORKERS = 1000;

const SHARE = "must be a number of nodes, or a percentage from 1% to 100%";

const workerPool = z
  .strictObject({
    count: z.int().min(0).max(MAX_WORKERS).meta({ description: "Number of nodes." }),
    ...machine,
    serverGroupPolicy: softGroupPolicy,
    maxUnavailable: z
      .union([z.int().min(1), z.string().regex(/^([1-9]\d?|100)%$/, SHARE)], SHARE)
      .default(1)
      .meta({
        description:
          "Nodes that may be changed, replaced or unhealthy at once: a number, or a share such as 20%, rounded down but at least one. Disruption budgets apply too.",
      }),
  })
  .meta({ id: "WorkerPool", description: "A pool of equal workers." });

const schema = z.record(z.string(), workerPool).default({}).meta({ description: "Pools of workers, by name." });

/** Pools sorted by name, so that the order in the file has no effect, with at most as many nodes as a rule accepts. */
function resolve(written: z.output<typeof schema>, context: PoolContext) {
  let remaining = MAX_WORKERS;
  return Object.entries(written)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, pool]) => {
      const count = Math.min(pool.count, remaining);
      remaining -= count;
      const identity = { name, machineType: "worker", place: ["workers", name] } as const;
      return resolvePool(
        { ...pool, count, maxUnavailable: resolveMaxUnavailable(pool.maxUnavailable, count) },
        identity,
        context,
      );
    });
}

const resolveMaxUnavailable = (limit: number | string, count: number): number =>
  typeof limit === "number" ? limit : Math.max(1, Math.floor((count * parseInt(limit, 10)) / 100));

/** Pool of workers with its nodes. */
export type ResolvedWorkerPool = Immutable<ReturnType<typeof resolve>>[number];

type WorkersRule = SectionRule<unknown, readonly ResolvedWorkerPool[]>;

/** Ids of constructs next to the pools, and a reserved word of JavaScript. */
const RESERVED_POOLS: readonly string[] = ["role-patches-controlplane", "role-patches-worker", RESERVED_WORD];

const poolName: WorkersRule = {
  id: "pool-name",
  *check(pools) {
    for (const { name } of pools) {
      if (!DNS_LABEL.test(name)) {
        yield {
          path: [name],
          message: `pool names must be DNS labels (a-z, 0-9, inner dashes); got ${JSON.stringify(name)}; rename it`,
        };
      } else if (RESERVED_POOLS.includes(name)) {
        yield { path: [name], message: `"${name}" is a reserved name; rename the pool` };
      } else if (name === CONTROL_PLANE) {
        yield {
          path: [name],
          message: `"${CONTROL_PLANE}" is the name of the control planes' pool; rename this one, for example "general"`,
        };
      }
    }
  },
};

const workerCount: SectionRule<z.output<typeof schema>, unknown> = {
  id: "worker-count",
  *check(_, written) {
    const count = Object.values(written).reduce((sum, pool) => sum + pool.count, 0);
    if (count > MAX_WORKERS) {
      yield { path: [], message: `a cluster has at most ${MAX_WORKERS} workers; got ${count}; use several clusters` };
    }
  },
};

/** Pools of workers. */
export const workers = section({
  schema,
  resolve,
  rules: [poolName, workerCount],
});
