import { loadConfig } from "../constructs/load";
import { CLUSTER_VARIABLES, getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { buildAccessInput, findNodes } from "./lib/cluster/access-input";
import { defragmentEtcd } from "./lib/defragment/defragment";

async function main(): Promise<void> {
  const { config } = loadConfig(getClusterFile());
  await defragmentEtcd(await buildAccessInput(config, await findNodes(config)), config.timeouts.nodesReady);
}

void command(
  {
    usage: "npm run defragment [-- FILE]",
    clusterFile: "argument",
    does: `Makes etcd's databases smaller, one control plane after the other, and ends the alarm of a full etcd.
Each one answers nothing meanwhile, for seconds up to minutes: with a single control plane, the Kubernetes API is down.
All control planes must be healthy, and no apply or backup may run. It can be interrupted and run again.`,
    example: "npm run defragment -- blue.yaml",
    environment: CLUSTER_VARIABLES,
  },
  main,
);
