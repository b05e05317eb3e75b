import "../startup";
import { COMMON_HELP } from "./lib/apply/help";
import { runWorkflow } from "./lib/apply/run";
import { command } from "./lib/cli/command";

void command(
  {
    ...COMMON_HELP,
    usage: "npm run apply [-- [FILE] [TOFU OPTIONS]]",
    does: `Synthesizes the cluster file, plans it with OpenTofu, shows the review, asks, and applies exactly that plan.
Runs tofu init when it is needed, and the preflight while the cluster has no servers.
Options of tofu apply, such as -var, -replace or -parallelism, come last and are passed on.`,
    example: "npm run apply -- blue.yaml",
    flags: {
      yes: "applies without asking, unless the review refuses the plan",
      "skip-preflight": "goes on although the preflight would find a problem",
    },
  },
  (tofuArguments, option) =>
    runWorkflow({
      name: "apply",
      tofuArguments,
      isApproved: option("yes").length > 0,
      skipsPreflight: option("skip-preflight").length > 0,
    }),
);
