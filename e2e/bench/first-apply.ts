/**
 * How long a first apply of three control planes and two workers takes, against the module written by hand, which waits until
 * the nodes are Ready: `npm run bench:first [-- ROUNDS]`. Ends with 1 when a bound is missed.
 */
import { strict as assert } from "node:assert";
import { apply } from "../full/support/apply";
import { buildTimeline } from "../full/support/timeline";
import { buildLabPart } from "../lab/directory";
import { startImageServer } from "../lab/image-server";
import { createProject, type LabProject } from "../lab/project";
import { type Contender, prepareHandWritten, prepareThisProgram } from "./contenders";
import { buildSmallCluster } from "./large-cluster";
import { type Milestone, MILESTONES, readMilestones, type Timing } from "./milestones";
import { findFastest, formatTable, formatTime } from "./report";

const MAX_RATIO = 1.1;
const BOUNDED: readonly Milestone[] = ["every node is Ready", "the apply ends"];

/** Times an apply from nothing, which is destroyed again. */
async function measure(
  project: LabProject,
  contender: Contender,
  nodeCount: number,
  options: readonly string[],
): Promise<Timing> {
  const { name, directory, kubeconfig } = contender;
  contender.forget();
  const start = Date.now();
  const { code, text, seconds, lines } = await apply(project, { stack: directory }, options);
  assert.equal(code, 0, `${name}: the apply has failed:\n${text}`);
  const kubectl = (args: readonly string[]) => project.commands.run("kubectl", ["--kubeconfig", kubeconfig, ...args]);
  const timing = await readMilestones({ start, seconds, lines, nodeCount, kubectl });
  console.log(`\n${formatTable([name, "second"], Object.entries(timing))}`);
  const timeline = buildTimeline({ lines }, start);
  if (options.length === 0) console.log(`\n${formatTable(timeline.head, timeline.rows)}`);
  await project.commands.run("tofu", ["destroy", "-no-color", "-input=false", "-auto-approve"], { cwd: directory });
  return timing;
}

async function runRounds(project: LabProject, factoryUrl: string, rounds: number): Promise<number> {
  const file = buildSmallCluster(project, factoryUrl);
  const program = await prepareThisProgram(project, file);
  const module = await prepareHandWritten(project, file, program);
  const nodeCount = file.controlPlane.count + file.workers.general.count;
  const [ours, theirs]: [Timing[], Timing[]] = [[], []];
  const turns = [
    async () => ours.push(await measure(project, program, nodeCount, [])),
    // The post does not send the machine configs again.
    async () => theirs.push(await measure(project, module, nodeCount, ["-exclude=null_resource.apply_config"])),
  ];
  for (let round = 0; round < rounds; round++) {
    for (const turn of turns.reverse()) await turn();
  }
  const compare = (key: Milestone) => {
    const [own, other] = [ours.map((timing) => timing[key]), theirs.map((timing) => timing[key])];
    const ratio = findFastest(own) / findFastest(other);
    return { ratio, cells: [formatTime(own), formatTime(other), ratio.toFixed(2)] };
  };
  const rows = MILESTONES.map((key) => [key, ...compare(key).cells, BOUNDED.includes(key) ? MAX_RATIO : ""]);
  console.log(`\n${formatTable(["until", program.name, module.name, "ratio", "bound"], rows)}\n`);
  return Math.max(...BOUNDED.map((key) => compare(key).ratio));
}

async function main(rounds: number): Promise<void> {
  assert(rounds >= 1, "the number of rounds is 1 or more");
  await buildLabPart("cilium");
  const project = await createProject();
  const images = await startImageServer();
  let ratio: number | undefined;
  try {
    ratio = await runRounds(project, images.url, rounds);
  } finally {
    images.close();
    project.delete(ratio === undefined);
    if (ratio === undefined) console.error(`commands and files of the failed run: ${project.directory}`);
  }
  assert(ratio <= MAX_RATIO, `the first apply takes ${ratio.toFixed(2)} times as long as the hand-written module's`);
}

main(Number(process.argv[2] ?? 2)).catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
});
