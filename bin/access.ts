import { readFileSync } from "node:fs";
import { loadConfig } from "../constructs/load";
import { restoreAccess } from "../runtime/cluster/access";
import { CLUSTER_VARIABLES, clusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { quoted } from "./lib/cli/quoted";
import { daysUntil, kubeconfigExpiry, talosconfigExpiry } from "./lib/cluster/certificate";
import { findControlPlanes, REACH_VARIABLES, reachOf } from "./lib/cluster/reach";

const expiry = (end: Date): string => `${end.toISOString()} (${daysUntil(end)} days)`;

async function main(): Promise<void> {
  const { config } = loadConfig(clusterFile());
  const reach = await reachOf(config, await findControlPlanes(config));
  await restoreAccess(reach);
  console.log(`talosconfig expires ${expiry(talosconfigExpiry(readFileSync(reach.talosconfig, "utf8")))}`);
  console.log(`kubeconfig expires ${expiry(kubeconfigExpiry(readFileSync(reach.kubeconfig, "utf8")))}`);
  console.log(`Next: kubectl --kubeconfig ${quoted(reach.kubeconfig)} get nodes`);
}

void command(
  {
    usage: "npm run access [-- FILE]",
    clusterFile: "argument",
    does: `Writes a new talosconfig and kubeconfig from the cluster's secrets.yaml, and prints when they expire.
Run it on any machine that lacks these files, or before they expire.`,
    example: "npm run access -- blue.yaml",
    environment: { ...CLUSTER_VARIABLES, ...REACH_VARIABLES },
  },
  main,
);
