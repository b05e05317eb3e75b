import "../startup";
import { COMMON_HELP } from "./lib/apply/help";
import { runWorkflow } from "./lib/apply/run";
import { command } from "./lib/cli/command";

void command(
  {
    ...COMMON_HELP,
    usage: "npm run destroy [-- [FILE] [TOFU OPTIONS]]",
    does: `Shows what a destroy of the cluster deletes and keeps, asks, and applies exactly that plan.
A protected cluster needs -var protect=false. Options of tofu destroy come last and are passed on.`,
    example: "npm run destroy -- blue.yaml -var protect=false",
    flags: { yes: "destroys without asking" },
  },
  (tofuArguments, option) => runWorkflow({ name: "destroy", tofuArguments, isApproved: option("yes").length > 0 }),
);
