import { strict as assert } from "node:assert";
import type { LabProject } from "../lab/project";
import type { Contender } from "./contenders";
import { type Footprint, readFootprint } from "./footprint";

/** What is measured, in the order of a turn. */
export const MEASURES = ["first plan", "apply up to the servers", "plan of the cluster", "unchanged apply"] as const;
export type Measure = (typeof MEASURES)[number];

/** Seconds that a contender took, by measure, and what it made. */
export interface Result {
  readonly contender: Contender;
  readonly seconds: Readonly<Record<Measure, number[]>>;
  /** What the cloud had after its last apply, and how many resources that apply had made. */
  footprint: Footprint;
  resources: number;
}

/** Plans are short: each turn measures several. */
export const PLANS_PER_ROUND = 2;

/** A contender that has had no turn yet. */
export const createEmptyResult = (contender: Contender): Result => ({
  contender,
  seconds: { "first plan": [], "apply up to the servers": [], "plan of the cluster": [], "unchanged apply": [] },
  footprint: {},
  resources: 0,
});

/** One turn: from nothing to the servers, and back to nothing. */
export async function measureRound(project: LabProject, result: Result): Promise<void> {
  const { contender } = result;
  const tofu = async (command: string, ...args: readonly string[]) =>
    project.commands.run("tofu", [command, "-no-color", "-input=false", ...args], { cwd: contender.directory });
  const measured = async (measure: Measure, ...command: [string, ...string[]]) => {
    const start = performance.now();
    const text = await tofu(...command);
    const seconds = (performance.now() - start) / 1000;
    result.seconds[measure].push(seconds);
    console.log(`${contender.name}: ${measure} ${seconds.toFixed(1)} s`);
    return text;
  };

  contender.forget();
  for (let plan = 0; plan < PLANS_PER_ROUND; plan++) await measured("first plan", "plan");
  const applied = await measured("apply up to the servers", "apply", "-auto-approve", ...contender.upToTheServers);
  result.resources = countAddedResources(contender, applied);
  result.footprint = await readFootprint(project, contender.secrets);
  for (let plan = 0; plan < PLANS_PER_ROUND; plan++) {
    expectNothingNew(contender, await measured("plan of the cluster", "plan"));
    const again = await measured("unchanged apply", "apply", "-auto-approve", ...contender.upToTheServers);
    assert(
      again.includes("0 added, 0 changed, 0 destroyed"),
      `${contender.name} changes what it has applied:\n${again}`,
    );
  }
  await tofu("destroy", "-auto-approve");
}

function countAddedResources({ name }: Contender, applied: string): number {
  const added = /Resources: (\d+) added, 0 changed, 0 destroyed/.exec(applied)?.[1];
  assert(added !== undefined, `${name}: the apply does not end with what it added:\n${applied}`);
  // The module remembers nothing in the state, and does not check patches.
  const extra = /^(terraform_data\.|null_resource\.cluster_patches_).*: Creation complete/gm;
  return Number(added) - Array.from(applied.matchAll(extra)).length;
}

/** Nothing but what the apply left out is still to be made. */
function expectNothingNew({ name, leftOut }: Contender, plan: string): void {
  const count = (type: string) => plan.match(new RegExp(`^  # ${type}\\.\\S+ will be created$`, "gm"))?.length ?? 0;
  // What this program remembers of steps waits with them.
  const expected = `Plan: ${leftOut + count("terraform_data")} to add, 0 to change, 0 to destroy.`;
  assert(plan.includes(expected), `${name}: the plan of the cluster does not say "${expected}":\n${plan}`);
  assert.equal(count("null_resource"), leftOut, `${name}: the plan of the cluster has other steps:\n${plan}`);
}
