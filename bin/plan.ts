import "../startup";
import { COMMON_HELP } from "./lib/apply/help";
import { runWorkflow } from "./lib/apply/run";
import { command } from "./lib/cli/command";

void command(
  {
    ...COMMON_HELP,
    usage: "npm run plan [-- [FILE] [TOFU OPTIONS]]",
    does: `Synthesizes the cluster file, plans it with OpenTofu, and shows the review of that plan. Changes nothing.
Options of tofu plan, such as -var, -target or -out, come last and are passed on.`,
    example: "npm run plan -- blue.yaml -detailed-exitcode",
  },
  (tofuArguments) => runWorkflow({ name: "plan", tofuArguments }),
);
