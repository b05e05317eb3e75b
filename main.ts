import "./startup";
import { CLUSTER_VARIABLES, getClusterFile } from "./bin/lib/cli/cluster-file";
import { command } from "./bin/lib/cli/command";
import type { CommandHelp } from "./bin/lib/cli/help";
import { synthesize } from "./bin/lib/synth/synth";

const HELP: CommandHelp = {
  usage: "npm run synth [-- FILE]",
  does: "Checks the cluster file and writes the JSON that OpenTofu applies. Needs no cloud and no network.",
  clusterFile: "argument",
  example: "npm run synth -- blue.yaml",
  environment: { ...CLUSTER_VARIABLES, SYNTH_HCL_OUTPUT: "true writes HCL instead of JSON" },
};

void command(HELP, () => {
  synthesize(getClusterFile());
});
