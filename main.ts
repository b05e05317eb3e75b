import "./startup";
import { App } from "cdktf";
import { CLUSTER_VARIABLES, getClusterFile } from "./bin/lib/cli/cluster-file";
import { command } from "./bin/lib/cli/command";
import type { CommandHelp } from "./bin/lib/cli/help";
import { createLocalState } from "./bin/lib/synth/write-stack";
import { recordClusterFile, refuseRename } from "./bin/lib/synth/write-stack";
import { reportSynth } from "./bin/lib/synth/report";
import { writeStack } from "./bin/lib/synth/write-stack";
import { ClusterStack } from "./constructs/cluster-stack";
import { loadConfig } from "./constructs/load";

const HELP: CommandHelp = {
  usage: "npm run synth [-- FILE]",
  does: "Checks the cluster file and writes the JSON that OpenTofu applies. Needs no cloud and no network.",
  clusterFile: "argument",
  example: "npm run synth -- blue.yaml",
  environment: CLUSTER_VARIABLES,
};

void command(HELP, () => {
  const file = getClusterFile();
  const resolved = loadConfig(file);
  const { name } = resolved.config;
  refuseRename(file, name);
  writeStack(name, () => {
    const app = new App();
    new ClusterStack(app, name, resolved);
    app.synth();
    recordClusterFile(file, name);
    createLocalState(resolved.settings.state);
    reportSynth(file, resolved, app.manifest);
  });
});
