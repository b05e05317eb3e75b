import { existsSync, statSync } from "node:fs";
import { join, relative } from "node:path";

let chosen: string | undefined;

/** Sets the cluster file of this call, if it names one; a directory means the cluster.yaml in it. */
export function chooseClusterFile(path: string | undefined): void {
  const inside = join(path ?? "", "cluster.yaml");
  chosen = path !== undefined && existsSync(inside) && statSync(path).isDirectory() ? inside : path;
}

/** The cluster file given on the command line; undefined if the environment or the default names it. */
export const getChosenClusterFile = (): string | undefined => chosen;

/**
 * Path of the cluster file: the one of the command line, `CLUSTER_FILE`, or cluster.yaml. It is relative, so that no output
 * contains directories of this machine.
 */
export function getClusterFile(): string {
  const configured = chosen ?? process.env["CLUSTER_FILE"];
  return relative("", configured === undefined || configured === "" ? "cluster.yaml" : configured) || ".";
}

/** Help texts of the variables that name the cluster file and the output. */
export const CLUSTER_VARIABLES = {
  CLUSTER_FILE: "the cluster file, if the command line names none (default: cluster.yaml)",
  CDKTF_OUTDIR: "directory for the JSON of the clusters (default: cdktf.out)",
} as const;
