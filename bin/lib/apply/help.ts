import { CLUSTER_VARIABLES } from "../cli/cluster-file";
import type { CommandHelp } from "../cli/help";

/** What the help of `plan`, `apply` and `destroy` has in common. */
export const COMMON_HELP = {
  clusterFile: "argument",
  takesTofuOptions: true,
  environment: { ...CLUSTER_VARIABLES, OS_CLOUD: "the cloud, or other OS_* variables, as for tofu" },
  exitStatuses: {
    0: "success",
    1: "an error, a refusal, an answer other than yes, or OpenTofu was interrupted",
    2: "wrong usage; for a plan with -detailed-exitcode, also that it has changes",
    130: "Ctrl-C while OpenTofu was not running",
  },
} as const satisfies Partial<CommandHelp>;
