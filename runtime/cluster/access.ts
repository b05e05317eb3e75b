import { readFileSync } from "node:fs";
import { writePrivate } from "../files";
import { log } from "../log";
import { Cluster, type ClusterInput } from "./cluster";

export interface AccessInput extends ClusterInput {
  /** Output paths. */
  readonly talosconfig: string;
  readonly kubeconfig: string;
}

/** Writes a new talosconfig and kubeconfig, made from secrets.yaml. */
export async function restoreAccess(input: AccessInput): Promise<void> {
  const cluster = await Cluster.open(input);
  await cluster.saveTalosconfig(input.talosconfig);
  log.info(`talosconfig: ${input.talosconfig}`);
  const path = await cluster.requireKubeconfig(
    120,
    (reason) =>
      `the talosconfig is written, but the Talos API at ${input.endpoint}:50000 returned no kubeconfig: ${reason}. Check that the cluster is up and that access.talosApi allows this machine`,
  );
  writePrivate(input.kubeconfig, readFileSync(path, "utf8"));
  log.info(`kubeconfig: ${input.kubeconfig}`);
}
