import { existsSync, readFileSync } from "node:fs";
import { getAssetPath } from "../../../constructs/assets";

/** Name of the package, and of the command that it installs. */
export const PACKAGE = "talos-openstack";

/** Version of this program. */
export const readVersion = (): string =>
  (JSON.parse(readFileSync(getAssetPath("package.json"), "utf8")) as { version: string }).version;

/** True in a clone of the repository, false in an installed package. */
export const isClone = (): boolean => existsSync(getAssetPath("bin/run.mjs"));

/**
 * Commands, each with a line of description. The program of a command is `bin/<name>.ts`.
 *
 * Help, completions and the scripts of a new project follow from it.
 */
export const COMMANDS: Readonly<Record<string, string>> = {
  init: "Writes a cluster file: reads what your cloud offers, and asks a few questions",
  plan: "Shows what an apply of the cluster file would change",
  apply: "Creates or changes the cluster: plans, shows the review, asks, and applies that plan",
  destroy: "Shows what a destroy deletes and keeps, asks, and destroys the cluster",
  bucket: "Prepares the S3 bucket of the state, and tests its lock",
  preflight: "Checks whether an apply can work, and prints a remedy for each problem",
  synth: "Checks the cluster file, and writes the JSON that OpenTofu applies",
  review: "Shows what an apply of a plan does, and refuses changes that the file does not ask for",
  diagram: "Draws the cluster file, or the differences between two",
  status: "Shows the cluster on one screen, and how it differs from its file",
  check: "Uses a running cluster, and prints a remedy for each thing that does not work",
  access: "Writes a new talosconfig and kubeconfig",
  backup: "Takes a snapshot of etcd now, and checks it",
  defragment: "Frees unused space of etcd, and ends the alarm of a full one",
  restore: "Restores a cluster that has lost all its control planes",
  rotate: "Replaces the CAs of the cluster",
  adopt: "Adds the resources of a killed apply to the state, or all resources if the state is lost",
  completion: "Prints the completion script for bash, zsh or fish",
};
