import { readFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { formatReview } from "../../../bin/lib/review/screen";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { reviewMarkdown } from "../../../constructs/review/markdown";
import { type PlanReview, reviewPlan } from "../../../constructs/review/review";
import { good } from "../../config/good";
import { buildPool } from "../../support/clusters";
import { buildPlan } from "../../support/plan";
import { runProgram } from "../../support/program";
import { ROOT } from "../../support/root";
import { Shell } from "../../support/shell";
import { buildFile } from "../../support/synth";

const BEFORE: Partial<ClusterFile> = { workers: { general: buildPool() } };
const AFTER: Partial<ClusterFile> = {
  workers: { general: buildPool({ count: 3 }) },
  access: { ...good.access, kubernetesApi: ["0.0.0.0/0"], allowWorld: true },
};

test("docs/review.md shows the exact output of review", () => {
  const file = buildFile(AFTER);
  const printed = formatReview(reviewPlan(buildPlan(buildFile(BEFORE), file), file));
  expect(readFileSync(join(ROOT, "docs", "review.md"), "utf8")).toContain(`\`\`\`\n${printed}\n\`\`\``);
});

describe("npm run review", () => {
  let shell: Shell;
  beforeEach(() => {
    shell = new Shell();
  });
  afterEach(() => {
    shell.remove();
  });

  /** The file as it is after the edit, a plan for it, and what the command says of both. */
  function review(changes: Partial<ClusterFile>, ...options: string[]) {
    shell.write("cluster.yaml", stringify({ ...good, ...changes }));
    shell.write("plan.json", JSON.stringify(buildPlan(buildFile(BEFORE), buildFile(changes))));
    return runProgram(shell, "bin/review.ts", ["plan.json", ...options]);
  }

  test("review exits with 2 if a change is refused, and says what, why and how to allow it", async () => {
    const { status, stdout, stderr } = await review(AFTER);
    expect([status, stderr]).toEqual([2, ""]);
    expect(stdout).toMatch(/^demo: refused; /);
    expect(stdout).toMatch(/^refused +0\.0\.0\.0\/0: .*\n.*\n +to allow it: review\.allow\.apis: \[0\.0\.0\.0\/0\]$/m);
  });

  test("review --json exits with 0 and prints the result if nothing is refused", async () => {
    const { status, stdout, stderr } = await review(BEFORE, "--json");
    expect([status, stderr]).toEqual([0, ""]);
    const output = JSON.parse(stdout) as PlanReview;
    expect([output.format, output.cluster, output.status, output.refused]).toEqual([1, "demo", "well", []]);
    expect(reviewMarkdown(output)).toMatch(/^### Plan of demo: nothing is refused/);
  });

  test("review exits with 1 if the plan is not JSON, and says how to convert it", async () => {
    shell.write("cluster.yaml", stringify(good));
    shell.write("plan", "PK\u0003\u0004");
    const { status, stdout, stderr } = await runProgram(shell, "bin/review.ts", ["plan"]);
    expect([status, stdout]).toEqual([1, ""]);
    expect(stderr).toBe("error: plan is not JSON; create it from a saved plan: tofu show -json plan > plan.json\n");
  });
});
