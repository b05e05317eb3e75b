import "../startup";
import { Failure } from "../runtime/result";
import { readFileSync } from "node:fs";
import { toPrintable } from "../constructs/config/reader/characters";
import { loadConfig } from "../constructs/load";
import { reviewMarkdown } from "../constructs/review/markdown";
import { type PlanReview, reviewPlan } from "../constructs/review/review";
import { CLUSTER_VARIABLES, getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { EXIT_STATUS } from "./lib/cli/exit-status";
import { formatReview } from "./lib/review/screen";
import { synthesizeStack } from "./lib/tofu/synthesized";

/** Parses a JSON file. Anything else is most likely the saved plan itself. */
function read(path: string): unknown {
  const text = readFileSync(path, "utf8");
  try {
    return JSON.parse(text);
  } catch {
    throw new Failure(`${path} is not JSON; create it from a saved plan: tofu show -json plan > plan.json`);
  }
}

/** JSON with control characters escaped, which programs parse to the same values. */
const formatJson = (review: PlanReview): string =>
  JSON.stringify(review, undefined, 2).split("\n").map(toPrintable).join("\n");

void command(
  {
    usage: "npm run review -- PLAN.json",
    clusterFile: "option",
    does: `Shows what an apply of a plan does to each node, and who may use which port afterwards. Refuses changes that the
cluster file does not ask for, such as the replacement of a server. Needs no cloud and changes nothing.`,
    example: "tofu -chdir=cdktf.out/stacks/demo show -json plan > plan.json && npm run review -- plan.json",
    takes: [1, 1],
    flags: {
      json: "prints JSON; its keys are in docs/review.md",
      markdown: "prints Markdown for a comment on a change request",
    },
    environment: CLUSTER_VARIABLES,
  },
  ([path = ""], option) => {
    const hasFlag = (name: string) => option(name).length > 0;
    if (hasFlag("json") && hasFlag("markdown")) throw new Failure("--json and --markdown exclude each other: use one");
    const print = hasFlag("json") ? formatJson : hasFlag("markdown") ? reviewMarkdown : formatReview;
    const file = loadConfig(getClusterFile());
    const review = reviewPlan(read(path), file, { stack: synthesizeStack(file) });
    console.log(print(review));
    process.exitCode = EXIT_STATUS[review.status];
  },
);
