import { loadConfig } from "../constructs/load";
import { Failure } from "../runtime/result";
import { CLUSTER_VARIABLES, getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { buildAccessInput, findNodes } from "./lib/cluster/access-input";
import type { Addon } from "./lib/rotate/restart";
import { rotateCas } from "./lib/rotate/rotate";

async function main([cluster]: readonly string[]): Promise<void> {
  const { config } = loadConfig(getClusterFile());
  if (cluster !== config.name) {
    throw new Failure(
      `the cluster of this file is ${config.name}, not ${cluster ?? ""}; confirm the rotation with its name`,
    );
  }
  // Ctrl-C would leave a partial rotation.
  process.on("SIGINT", () => {
    console.error("a rotation cannot be interrupted: it continues until it is complete");
  });
  const { cni, manifests } = config;
  const without: Addon[] = [];
  if (cni.kind !== "flannel") without.push("flannel");
  if (cni.kind !== "cilium") without.push("cilium");
  if (!manifests.metricsServer) without.push("metrics-server");
  if (!manifests.kubeletServingCertApprover) without.push("approver");
  await rotateCas({ ...(await buildAccessInput(config, await findNodes(config))), without });
}

void command(
  {
    usage: "npm run rotate -- NAME",
    clusterFile: "option",
    does: `Replaces the CAs of the Talos API and the Kubernetes API of the cluster NAME, and writes them into its secrets.yaml.
Every existing talosconfig and kubeconfig stops working; new ones are written.
All nodes must be running. None reboots; the pods that this program has installed restart.
docs/secrets.md says what to do before and after.`,
    example: "npm run rotate -- -f blue.yaml blue",
    environment: CLUSTER_VARIABLES,
    takes: [1, 1],
  },
  main,
);
