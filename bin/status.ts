import "../startup";
import { loadConfig } from "../constructs/load";
import { CLUSTER_VARIABLES, getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { adaptCommands } from "./lib/cli/adapt-commands";
import { EXIT_STATUS } from "./lib/cli/exit-status";
import { formatStatus } from "./lib/status/screen";
import { queryClusterStatus } from "./lib/status/status";

void command(
  {
    usage: "npm run status [-- FILE]",
    clusterFile: "argument",
    does: `Compares a running cluster with its file, the state, OpenStack, Talos and Kubernetes, on one screen.
Changes nothing. Needs secrets.yaml and an initialized stack.`,
    example: "npm run status -- blue.yaml",
    flags: { json: "prints JSON; its keys are in docs/commands.md" },
    environment: { ...CLUSTER_VARIABLES, OS_CLOUD: "the cloud, or other OS_* variables, as for tofu" },
  },
  async (_, option) => {
    const status = await queryClusterStatus(loadConfig(getClusterFile()));
    console.log(option("json").length > 0 ? JSON.stringify(status, undefined, 2) : adaptCommands(formatStatus(status)));
    process.exitCode = EXIT_STATUS[status.status];
  },
);
