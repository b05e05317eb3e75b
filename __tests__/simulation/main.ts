/** `npm run simulate`: see README.md. */
import { fork } from "node:child_process";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { MUTATIONS } from "./mutations";
import { classifyBreach, report } from "./report";
import { simulate } from "./run";
import { drawScenario } from "./scenario";
import { loadSteps, type Steps } from "./steps";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: "string", default: "1" },
    commit: { type: "string" },
    plant: { type: "string" },
    workers: { type: "string", multiple: true },
    log: { type: "boolean", default: false },
    jobs: { type: "string", default: String(availableParallelism()) },
    share: { type: "string" },
  },
});
const [runs, first, jobs] = [positionals[0] ?? "1000", values.seed, values.jobs].map(Number) as [
  number,
  number,
  number,
];

/** What a process has found in its share of the seeds. */
interface Share {
  readonly calls: number;
  readonly breaches: readonly { readonly seed: number; readonly kind: string }[];
}

function load() {
  const { commit, plant } = values;
  const mutations = plant === undefined ? [] : MUTATIONS[commit ?? "HEAD"]?.[plant];
  if (mutations === undefined) {
    const names = Object.keys(MUTATIONS[commit ?? "HEAD"] ?? {}).join(", ");
    throw new Error(`--plant must be one of those in mutations.ts for this commit (${names}); got ${plant ?? ""}`);
  }
  return loadSteps(commit, mutations);
}

/** A planted fault also shifts the timing. So it is found only by a scenario that passes without it, with several timings. */
async function isClean(steps: Steps, seed: number): Promise<boolean> {
  for (let other = 0; other < 8; other++) {
    if ((await simulate(steps, { ...drawScenario(seed), seed: seed + other })).breach !== undefined) return false;
  }
  return true;
}

async function runShare(share: number): Promise<Share> {
  const steps = await load();
  const unplanted = values.plant === undefined ? undefined : await loadSteps(values.commit);
  const breaches = [];
  let calls = 0;
  for (let seed = first + share; seed < first + runs; seed += jobs) {
    const result = await simulate(steps, drawScenario(seed)).catch((cause: unknown) => {
      throw new Error(`seed ${seed} cannot be simulated`, { cause });
    });
    calls += result.calls;
    if (result.breach === undefined || (unplanted && !(await isClean(unplanted, seed)))) continue;
    breaches.push({ seed, kind: classifyBreach(result.breach) });
    if (unplanted !== undefined) break;
    // A long run tells at once.
    if (breaches.length <= 20) console.error(`seed ${seed}: ${classifyBreach(result.breach)}`);
  }
  return { calls, breaches };
}

const runInChild = (share: number): Promise<Share> =>
  new Promise((resolve, reject) => {
    const child = fork(__filename, [...process.argv.slice(2), "--share", String(share)]);
    child.on("message", (found) => {
      resolve(found as Share);
    });
    child.on("close", (status) => {
      reject(new Error(`a process of the simulation has ended with status ${status ?? "none"}`));
    });
  });

/** Prints what an upgrade of Talos reads, without faults. */
async function measure(sizes: readonly number[]): Promise<void> {
  const steps = await load();
  for (const w of sizes) {
    const scenario = { seed: first, pools: { cp: 3, w }, maxUnavailable: 1, items: [{ edit: "talos" } as const] };
    const { calls, nodesRead, breach } = await simulate(steps, scenario);
    if (breach !== undefined) throw new Error(`${w} workers break the promise "${breach.promise}": ${breach.what}`);
    console.log(`${w} workers: ${calls} calls, ${nodesRead} Node objects read`);
  }
}

async function main(): Promise<void> {
  if (![runs, first, jobs].every((number) => Number.isInteger(number) && number > 0)) {
    throw new Error(
      "usage: npm run simulate -- [RUNS] [--seed FIRST] [--commit COMMIT] [--plant FAULT] [--workers N] [--jobs N] [--log]",
    );
  }
  if (values.share !== undefined) {
    process.send?.(await runShare(Number(values.share)), () => {
      process.disconnect();
    });
    return;
  }
  if (values.workers !== undefined) {
    await measure(values.workers.map(Number));
    return;
  }
  const start = performance.now();
  const steps = await load();
  const shares =
    Math.min(jobs, runs) === 1
      ? [await runShare(0)]
      : await Promise.all(Array.from({ length: jobs }, (_, share) => runInChild(share)));
  const seconds = Math.round((performance.now() - start) / 1000);
  const breaches = shares.flatMap((share) => share.breaches).sort((a, b) => a.seed - b.seed);
  for (const kind of new Set(breaches.map((breach) => breach.kind))) {
    const seeds = breaches.filter((breach) => breach.kind === kind).map(({ seed }) => seed);
    const result = await simulate(steps, drawScenario(seeds[0] ?? 0));
    console.log(`${await report(steps, result, values.log)}\n  runs that end like this: ${seeds.length}\n`);
    if (values.plant !== undefined) break;
  }
  const calls = shares.reduce((sum, share) => sum + share.calls, 0);
  if (values.plant === undefined)
    console.log(`${runs} runs, ${calls} calls, ${seconds} s: ${breaches.length} have broken a promise`);
  else console.log(breaches[0] ? `found in run ${breaches[0].seed - first + 1}` : `not found in ${runs} runs`);
  process.exitCode = breaches.length === 0 ? 0 : 1;
}

main().catch((error: unknown) => {
  console.error(error);
  process.exit(2);
});
