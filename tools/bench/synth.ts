import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { command } from "../../bin/lib/cli/command";
import type { ClusterFile } from "../../constructs/config/cluster";
import { measureKilobytes, getMinimum, getMedian, type Program, defineProgram, ROOT, run } from "./programs";

const WORKERS = [3, 30, 300, 1000] as const;

/** The shipped file, as npm run synth reads it, against one resource in a program that is started the usual way. */
const MAX_RATIO = 1.1;
/** Processor time of 1000 workers, in synths of one resource. */
const MAX_LARGE = 12;
/** Time of the last worker against the first; quadratic growth would be about 4. */
const MAX_GROWTH = 1.5;

/** The shipped cluster with another number of workers, and with networks that have room for them. */
function writeClusterFile(directory: string, workers: number): string {
  const shipped = parse(readFileSync(join(ROOT, "cluster.yaml"), "utf8")) as ClusterFile;
  const [pool] = Object.values(shipped.workers ?? {});
  if (pool === undefined) throw new Error("cluster.yaml has no pool of workers to vary");
  const file = join(directory, `workers-${workers}.yaml`);
  const cluster: ClusterFile = {
    ...shipped,
    kubernetes: { podCidr: "10.128.0.0/10" },
    network: { create: { externalNetwork: "public", cidr: "10.0.0.0/16" } },
    workers: { general: { ...pool, count: workers } },
  };
  writeFileSync(file, stringify(cluster));
  return file;
}

const getWallTime = (p: Program) => getMinimum(p.wall);
const getCpuTime = (p: Program) => getMinimum(p.cpu);

/** How much steeper a curve is at its end than at its beginning, by worker; 1 is a straight line. */
function measureGrowth(programs: readonly Program[], measure: (p: Program) => number): number {
  const computeSlope = (from: number, to: number) => {
    const [a, b] = [programs[from], programs[to]];
    if (a === undefined || b === undefined) throw new Error("a slope needs two programs");
    return (measure(b) - measure(a)) / ((WORKERS[to] ?? 0) - (WORKERS[from] ?? 0));
  };
  return computeSlope(2, 3) / computeSlope(0, 2);
}

function report(single: Program, shipped: Program, scaled: readonly Program[]): boolean {
  const printTable = (...rows: readonly (readonly string[])[]) => {
    console.log(rows.map((row) => `| ${row.join(" | ")} |`).join("\n"));
  };
  printTable(
    ["Program", "Wall, ms", "Median, ms", "Processor, ms", "over one resource", "JSON, kB"],
    ["---", "---:", "---:", "---:", "---:", "---:"],
    ...[single, shipped, ...scaled].map((p) => [
      p.name,
      ...[getWallTime(p), getMedian(p.wall), getCpuTime(p)].map((milliseconds) => milliseconds.toFixed(0)),
      `${getCpuTime(p) < getCpuTime(single) ? "" : "+"}${(getCpuTime(p) - getCpuTime(single)).toFixed(0)}`,
      measureKilobytes(p).toFixed(0),
    ]),
  );

  const large = scaled.at(-1) ?? shipped;
  const limits: readonly (readonly [what: string, value: number, limit: number])[] = [
    ["shipped file / one resource", getWallTime(shipped) / getWallTime(single), MAX_RATIO],
    ["the same, processor", getCpuTime(shipped) / getCpuTime(single), MAX_RATIO],
    [`${large.name} / one resource, processor`, getCpuTime(large) / getCpuTime(single), MAX_LARGE],
    ["time of the 1000th worker / of the first", measureGrowth(scaled, getWallTime), MAX_GROWTH],
    ["JSON of the 1000th worker / of the first", measureGrowth(scaled, measureKilobytes), 1.05],
  ];
  console.log("");
  printTable(
    ["Bound", "Value", "At most", ""],
    ["---", "---:", "---:", "---"],
    ...limits.map(([what, value, maximum]) => [
      what,
      value.toFixed(2),
      String(maximum),
      value <= maximum ? "ok" : "MISSED",
    ]),
  );
  return limits.every(([, value, maximum]) => value <= maximum);
}

function main(rounds: number): void {
  const directory = mkdtempSync(join(tmpdir(), "talos-openstack-bench-"));
  try {
    const buildOutdirEnvironment = (id: string) => ({ CDKTF_OUTDIR: join(directory, id) });
    const { name } = parse(readFileSync(join(ROOT, "cluster.yaml"), "utf8")) as ClusterFile;
    const single = defineProgram(
      "one resource",
      "tsx",
      join("tools", "bench", "single.ts"),
      "single",
      buildOutdirEnvironment("single"),
    );
    const shipped = defineProgram("`cluster.yaml`", "shipped", "main.ts", name, buildOutdirEnvironment("shipped"));
    const scaled = WORKERS.map((n) =>
      defineProgram(`${n} workers`, "shipped", "main.ts", name, {
        ...buildOutdirEnvironment(String(n)),
        CLUSTER_FILE: writeClusterFile(directory, n),
      }),
    );
    const programs = [single, shipped, ...scaled];
    for (const p of programs) run(p);
    for (const { wall, cpu } of programs) wall.length = cpu.length = 0; // the first round fills caches
    for (let round = 0; round < rounds; round++) {
      // The pair that is compared most closely runs most often.
      for (const p of programs.flatMap((q) => (scaled.includes(q) ? [q] : [q, q]))) run(p);
    }
    const passed = report(single, shipped, scaled);
    console.log(`\nNode ${process.version}, ${rounds} rounds.`);
    if (!passed) process.exitCode = 1;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

void command(
  {
    usage: "npm run bench [-- ROUNDS]",
    does: `Measures how long a synth takes and how large its JSON is, and ends with 1 when a bound is missed. Programs take
turns, so that a busy machine slows all of them; the fastest of ROUNDS runs (default: 7) decides.`,
    example: "npm run bench -- 3",
    takes: [0, 1],
  },
  ([rounds = "7"]) => {
    main(Number(rounds));
  },
);
