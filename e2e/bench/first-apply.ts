/**
 * How long a first apply of three control planes and two workers takes, against the module written by hand, which waits until
 * the nodes are Ready: `npm run bench:first [-- ROUNDS]`. Ends with 1 when the bound is missed.
 */
import { strict as assert } from "node:assert";
import { apply } from "../full/support/apply";
import { buildTimeline } from "../full/support/timeline";
import { buildLabPart } from "../lab/directory";
import { startImageServer } from "../lab/image-server";
import { createProject, type LabProject } from "../lab/project";
import { type Contender, prepareHandWritten, prepareThisProgram } from "./contenders";
import { buildSmallCluster } from "./large-cluster";
import { findFastest, formatTable, formatTime } from "./report";

const MAX_RATIO = 1.1;

/** Seconds of an apply from nothing, which is destroyed again. */
async function measure(project: LabProject, contender: Contender, options: readonly string[]): Promise<number> {
  const { name, directory } = contender;
  contender.forget();
  const start = Date.now();
  const { code, text, seconds, lines } = await apply(project, { stack: directory }, options);
  assert.equal(code, 0, `${name}: the apply has failed:\n${text}`);
  console.log(`\n${name}: ${seconds} s`);
  const timeline = buildTimeline({ lines }, start);
  if (options.length === 0) console.log(formatTable(timeline.head, timeline.rows));
  else
    for (const line of lines.filter((one) => /^null_resource\.\w+: Creation complete/.test(one.text))) {
      console.log(`second ${Math.round((line.at - start) / 1000)}: ${line.text}`);
    }
  await project.commands.run("tofu", ["destroy", "-no-color", "-input=false", "-auto-approve"], { cwd: directory });
  return seconds;
}

async function runRounds(project: LabProject, factoryUrl: string, rounds: number): Promise<number> {
  const file = buildSmallCluster(project, factoryUrl);
  const program = await prepareThisProgram(project, file);
  const module = await prepareHandWritten(project, file, program);
  const [ours, theirs]: [number[], number[]] = [[], []];
  const turns = [
    async () => ours.push(await measure(project, program, [])),
    // The post does not send the machine configs again.
    async () => theirs.push(await measure(project, module, ["-exclude=null_resource.apply_config"])),
  ];
  for (let round = 0; round < rounds; round++) {
    for (const turn of turns.reverse()) await turn();
  }
  const ratio = findFastest(ours) / findFastest(theirs);
  const row = [formatTime(ours), formatTime(theirs), ratio.toFixed(2), MAX_RATIO];
  console.log(`\n${formatTable([program.name, module.name, "ratio", "bound"], [row])}\n`);
  return ratio;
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
