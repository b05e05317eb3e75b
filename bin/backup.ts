import { resolve } from "node:path";
import { loadConfig } from "../constructs/load";
import { Failure } from "../runtime/result";
import { CLUSTER_VARIABLES, getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { ACCESS_VARIABLES, buildAccessInput, findControlPlanes } from "./lib/cluster/access-input";
import { takeSnapshot } from "./lib/cluster/snapshots";

async function main([file]: readonly string[]): Promise<void> {
  // npm drops an -f in front of its dashes, and the snapshot would take the place of the cluster file.
  if (file !== undefined && /\.ya?ml$/i.test(file)) {
    throw new Failure(
      `${file} has the name of a cluster file, and a snapshot would replace it: npm run backup -- -f ${file}`,
    );
  }
  const { config } = loadConfig(getClusterFile());
  if (file === undefined && config.backup.etcd === undefined) {
    throw new Failure("the cluster file has no backup.etcd; name a file for the snapshot: npm run backup -- FILE");
  }
  const access = await buildAccessInput(config, await findControlPlanes(config));
  await takeSnapshot(access, file === undefined ? undefined : resolve(file), config.timeouts.nodesReady);
}

void command(
  {
    usage: "npm run backup [-- FILE]",
    clusterFile: "option",
    does: `Takes a snapshot of etcd now and checks it. The cluster's own backup puts it into the store of backup.etcd;
with FILE, it is written to this machine. How to restore it is in docs/backup.md.`,
    example: "npm run backup -- before-the-change.snapshot",
    environment: { ...CLUSTER_VARIABLES, ...ACCESS_VARIABLES },
    takes: [0, 1],
  },
  main,
);
