import { readFileSync } from "node:fs";
import { loadConfig } from "../constructs/load";
import { restoreAccess } from "../runtime/cluster/access";
import { shellQuote } from "../runtime/common/text";
import { CLUSTER_VARIABLES, getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { ACCESS_VARIABLES, buildAccessInput, findControlPlanes } from "./lib/cluster/access-input";
import { countDaysUntil, parseKubeconfigExpiry, parseTalosconfigExpiry } from "./lib/cluster/certificate";

const formatExpiry = (end: Date): string => `${end.toISOString()} (${countDaysUntil(end)} days)`;

async function main(): Promise<void> {
  const { config } = loadConfig(getClusterFile());
  const access = await buildAccessInput(config, await findControlPlanes(config));
  await restoreAccess(access);
  console.log(`talosconfig expires ${formatExpiry(parseTalosconfigExpiry(readFileSync(access.talosconfig, "utf8")))}`);
  console.log(`kubeconfig expires ${formatExpiry(parseKubeconfigExpiry(readFileSync(access.kubeconfig, "utf8")))}`);
  console.log(`Next: kubectl --kubeconfig ${shellQuote(access.kubeconfig)} get nodes`);
}

void command(
  {
    usage: "npm run access [-- FILE]",
    clusterFile: "argument",
    does: `Writes a new talosconfig and kubeconfig from the cluster's secrets.yaml, and prints when they expire.
Run it on any machine that lacks these files, or before they expire.`,
    example: "npm run access -- blue.yaml",
    environment: { ...CLUSTER_VARIABLES, ...ACCESS_VARIABLES },
  },
  main,
);
