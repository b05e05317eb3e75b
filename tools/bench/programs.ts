import { spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import { join } from "node:path";

/** The repository. */
export const ROOT = join(__dirname, "..", "..");

/** How programs are started: as npm run synth does, or as cdktf programs in TypeScript usually are. */
const STARTS = { shipped: [join("bin", "run.mjs")], tsx: ["--import", "tsx"] } as const;

/** A program and its timings. */
export interface Program {
  readonly name: string;
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly json: string;
  /** Time until it ended, in milliseconds, of each run. */
  readonly wall: number[];
  /** CPU time, in milliseconds, of each run. */
  readonly cpu: number[];
}

/** A program that writes a stack below a directory, not run yet. */
export function defineProgram(
  name: string,
  start: keyof typeof STARTS,
  script: string,
  stack: string,
  environment: Readonly<Record<string, string>> & { readonly CDKTF_OUTDIR: string },
): Program {
  const json = join(environment.CDKTF_OUTDIR, "stacks", stack, "cdk.tf.json");
  return { name, command: [...STARTS[start], script], environment, json, wall: [], cpu: [] };
}

/** Makes a process report its CPU usage on file descriptor 3. */
const REPORT_CPU = `data:text/javascript,${encodeURIComponent(
  'import { writeSync } from "node:fs"; process.on("exit", () => writeSync(3, JSON.stringify(process.cpuUsage())));',
)}`;

/** Runs a program once, and records its timings. */
export function run({ name, command, environment, wall, cpu }: Program): void {
  const start = performance.now();
  const { status, stderr, output } = spawnSync(process.execPath, ["--import", REPORT_CPU, ...command], {
    cwd: ROOT,
    env: { ...process.env, ...environment },
    encoding: "utf8",
    stdio: ["ignore", "ignore", "pipe", "pipe"],
  });
  wall.push(performance.now() - start);
  if (status !== 0) throw new Error(`${name} ended with ${String(status)}:\n${stderr}`);
  const { user, system } = JSON.parse(output[3] ?? "") as NodeJS.CpuUsage;
  cpu.push((user + system) / 1000);
}

const sortNumbers = (values: readonly number[]) => [...values].sort((a, b) => a - b);
/** The fastest run, which has the least noise. */
export const getMinimum = (values: readonly number[]) => sortNumbers(values)[0] ?? NaN;
/** The median run. */
export const getMedian = (values: readonly number[]) => sortNumbers(values)[Math.floor(values.length / 2)] ?? NaN;
/** Size of the JSON. */
export const measureKilobytes = ({ json }: Program) => statSync(json).size / 1000;
