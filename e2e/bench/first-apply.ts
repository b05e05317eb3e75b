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
import { findFastest, formatTable, formatTime } from "./report";

const MAX_RATIO = 1.1;

/** Seconds from the start of an apply until every node is Ready, and until the apply ends. */
type Timing = Readonly<Record<"ready" | "end", number>>;

/** When the last node became Ready. The log of an apply cannot tell, since the apply may be waiting for something else by then. */
async function readReadyTime(project: LabProject, { name, kubeconfig }: Contender, count: number): Promise<number> {
  const output = `jsonpath={range .items[*].status.conditions[?(@.type=="Ready")]}{.status} {.lastTransitionTime}{"\\n"}{end}`;
  const text = await project.commands.run("kubectl", ["--kubeconfig", kubeconfig, "get", "nodes", "-o", output]);
  const times = text.match(/(?<=^True )\S+/gm) ?? [];
  assert.equal(times.length, count, `${name}: ${times.length} of ${count} nodes are Ready after the apply:\n${text}`);
  return Math.max(...times.map((time) => Date.parse(time)));
}

/** Times an apply from nothing, which is destroyed again. */
async function measure(
  project: LabProject,
  contender: Contender,
  nodeCount: number,
  options: readonly string[],
): Promise<Timing> {
  const { name, directory } = contender;
  contender.forget();
  const start = Date.now();
  const { code, text, seconds, lines } = await apply(project, { stack: directory }, options);
  assert.equal(code, 0, `${name}: the apply has failed:\n${text}`);
  const ready = Math.round(((await readReadyTime(project, contender, nodeCount)) - start) / 1000);
  console.log(`\n${name}: ${seconds} s, Ready after ${ready} s`);
  const timeline = buildTimeline({ lines }, start);
  if (options.length === 0) console.log(formatTable(timeline.head, timeline.rows));
  else
    for (const line of lines.filter((one) => /^null_resource\.\w+: Creation complete/.test(one.text))) {
      console.log(`second ${Math.round((line.at - start) / 1000)}: ${line.text}`);
    }
  await project.commands.run("tofu", ["destroy", "-no-color", "-input=false", "-auto-approve"], { cwd: directory });
  return { ready, end: seconds };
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
  const compare = (key: keyof Timing) => {
    const [own, other] = [ours.map((timing) => timing[key]), theirs.map((timing) => timing[key])];
    const ratio = findFastest(own) / findFastest(other);
    return { ratio, cells: [formatTime(own), formatTime(other), ratio.toFixed(2)] };
  };
  const [ready, end] = [compare("ready"), compare("end")];
  const rows = [
    ["every node is Ready", ...ready.cells, MAX_RATIO],
    ["the apply ends", ...end.cells, MAX_RATIO],
  ];
  console.log(`\n${formatTable(["until", program.name, module.name, "ratio", "bound"], rows)}\n`);
  return Math.max(ready.ratio, end.ratio);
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
