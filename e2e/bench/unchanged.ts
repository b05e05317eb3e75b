/**
 * How long an apply takes that has nothing to change, against the same program at an earlier commit:
 * `npm run bench:apply -- COMMIT`.
 *
 * Ends with 1 when the bound is missed. Both apply the same servers, each with a state of its own.
 */
import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { stubWaitingSteps } from "../edits/stub-waits";
import { Checkout } from "../lab/checkout";
import { startImageServer } from "../lab/image-server";
import { createProject, type LabProject } from "../lab/project";
import { addLoadBalancerImage, buildLargeCluster } from "./large-cluster";
import { formatTable, formatTime } from "./report";

const ROOT = join(__dirname, "..", "..");
const MAX_RATIO = 1.1;
const WORKERS = [20, 100];
const ROUNDS = 3;

/** Writes a commit's sources into a directory, with the packages of this checkout. */
function checkOut(commit: string, directory: string): void {
  mkdirSync(directory);
  const archive = execFileSync("git", ["archive", commit], { cwd: ROOT, maxBuffer: 1e9 });
  execFileSync("tar", ["-x", "-C", directory], { input: archive });
  symlinkSync(join(ROOT, "node_modules"), join(directory, "node_modules"));
}

const sumSeconds = (seconds: readonly number[]) => seconds.reduce((sum, one) => sum + one, 0);

const getStatePath = ({ directory }: Checkout) => join(directory, "applied.tfstate");

/** A program, and the seconds of its applies by number of workers. */
interface Contender {
  readonly name: string;
  readonly checkout: Checkout;
  readonly seconds: Map<number, number[]>;
}

const saveState = async ({ checkout }: Contender) => {
  writeFileSync(getStatePath(checkout), await checkout.state("pull"), { mode: 0o600 });
};

/** The bucket has one state for both programs: what the other one knows would be a change. */
const useState = ({ checkout }: Contender) => checkout.state("push", "-force", getStatePath(checkout));

async function apply(contender: Contender, file: ClusterFile): Promise<void> {
  await contender.checkout.prepare(file);
  await contender.checkout.tofu("apply", "-input=false", "-auto-approve");
  await saveState(contender);
}

/**
 * Brings a state up to date after both applies. OpenTofu compares the state before and after a refresh up to the first
 * difference, so an old state would save it a second or more.
 */
async function refresh(contender: Contender): Promise<void> {
  await useState(contender);
  await contender.checkout.tofu("apply", "-refresh-only", "-input=false", "-auto-approve");
  await saveState(contender);
}

/** Nova looks after its servers once a minute, which takes seconds: every run begins at the same second of a minute. */
const waitForNextMinute = () => new Promise((resolve) => setTimeout(resolve, 60_000 - (Date.now() % 60_000)));

async function measure(contender: Contender): Promise<number> {
  const { name, checkout } = contender;
  await useState(contender);
  await waitForNextMinute();
  const start = performance.now();
  const text = await checkout.tofu("apply", "-input=false", "-auto-approve");
  const seconds = (performance.now() - start) / 1000;
  assert(text.includes("Resources: 0 added, 0 changed, 0 destroyed."), `${name} changes what it has applied:\n${text}`);
  return seconds;
}

async function runRounds(
  project: LabProject,
  factoryUrl: string,
  commit: string,
): Promise<readonly [Contender, Contender]> {
  const contender = (name: string, sources: string): Contender => ({
    name,
    checkout: new Checkout(project, name, undefined, sources),
    seconds: new Map(),
  });
  const sources = join(project.directory, "sources-before");
  checkOut(commit, sources);
  const before = contender("before", sources);
  const now = contender("now", ROOT);
  const file = buildLargeCluster(project, factoryUrl);
  for (const workers of WORKERS) {
    const sized = { ...file, workers: { general: { ...file.workers.general, count: workers } } };
    await apply(before, sized);
    now.checkout.copySecretsFrom(before.checkout);
    await apply(now, sized);
    for (const contender of [before, now]) await refresh(contender);
    // In turns, since the answers of a cloud take longer at one time than at another.
    for (let round = 0; round < ROUNDS; round++) {
      for (const contender of round % 2 === 0 ? [before, now] : [now, before]) {
        const seconds = await measure(contender);
        contender.seconds.set(workers, [...(contender.seconds.get(workers) ?? []), seconds]);
      }
    }
    for (const { name, seconds } of [before, now]) {
      console.log(`${name}, ${workers} workers: ${formatTime(seconds.get(workers) ?? [])}`);
    }
  }
  await now.checkout.tofu("destroy", "-input=false", "-auto-approve");
  return [before, now];
}

function report([before, now]: readonly [Contender, Contender], commit: string): void {
  const of = ({ seconds }: Contender, workers: number) => seconds.get(workers) ?? [];
  const ratio = (workers: number) => sumSeconds(of(now, workers)) / sumSeconds(of(before, workers));
  const times = formatTable(
    ["nodes", `at ${commit}`, "now", "ratio", "bound"],
    WORKERS.map((workers) => [
      `3 + ${workers}`,
      formatTime(of(before, workers)),
      formatTime(of(now, workers)),
      ratio(workers).toFixed(2),
      MAX_RATIO,
    ]),
  );
  console.log(`\n${times}\n`);
  if (WORKERS.some((workers) => !(ratio(workers) <= MAX_RATIO))) {
    console.log("bench:apply missed its bound");
    process.exitCode = 1;
  }
}

async function main(commit: string | undefined): Promise<void> {
  assert(commit !== undefined, "name the commit to compare with: npm run bench:apply -- COMMIT");
  const undo = stubWaitingSteps();
  const project = await createProject();
  const images = await startImageServer();
  let result: readonly [Contender, Contender] | undefined;
  try {
    await addLoadBalancerImage(project);
    result = await runRounds(project, images.url, commit);
  } finally {
    undo();
    images.close();
    project.delete(result === undefined);
    if (result === undefined) console.error(`commands and files of the failed run: ${project.directory}`);
  }
  report(result, commit);
}

main(process.argv[2]).catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  console.log("bench:apply failed: nothing is known about the bound");
  process.exitCode = 1;
});
