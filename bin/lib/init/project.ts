import { randomUUID } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { getAssetPath } from "../../../constructs/assets";
import { readIfExists } from "../../../runtime/files";
import { isClone, PACKAGE } from "../cli/commands";
import { createFile, createRepository } from "./project-files";
import { warnOfOuterInstallation, warnOfOutsideTarball, writePackage } from "./project-package";
import { type Pipeline, writePipeline } from "./project-pipeline";

/** Entries of .gitignore: secrets first, then generated files. */
const IGNORED = [
  "talosconfig/",
  "kubeconfigs/",
  "secrets.yaml",
  "clouds.yaml",
  "secure.yaml",
  "*.tfstate",
  "*.tfstate.*",
  "*.tfplan",
  ".terraform/",
  "cdktf.log",
  "cdktf.out/",
  "node_modules/",
];

/** True if the package must be installed first. */
export const isNew = (): boolean => !isClone() && !existsSync(join("node_modules", PACKAGE));

/**
 * Directory in which a cluster's commands are run: the current one if the package is installed here, otherwise that of the cluster
 * file, which becomes a new npm project.
 */
export const resolveProjectDirectory = (file: string): string => (isNew() ? dirname(file) : ".");

/** Path of the package from a cluster file. */
export function resolvePackagePath(file: string): string {
  const root = isClone() ? getAssetPath("") : join(resolveProjectDirectory(file), "node_modules", PACKAGE);
  const path = relative(dirname(file), root) || ".";
  return path.startsWith(".") ? path : `./${path}`;
}

/** Adds what the project of a cluster file lacks, and overwrites nothing; returns a message for each change. */
export function prepareProject(file: string, name: string, pipeline: Pipeline): readonly string[] {
  const project = resolveProjectDirectory(file);
  const isOutside = relative(project, file).startsWith("..");
  return [
    ...(isClone() ? [] : [writePackage(project, name), writeCdktfJson(project), createRepository(project)]),
    ignoreSecrets(isOutside ? dirname(file) : project),
    ...writePipeline(project, pipeline),
  ].filter((text) => text !== undefined);
}

/** Warnings about the way in which the package is installed. */
export const listProjectWarnings = (file: string, pipeline: Pipeline): readonly string[] =>
  [
    isNew() ? warnOfOuterInstallation() : undefined,
    pipeline === "none" ? undefined : warnOfOutsideTarball(resolveProjectDirectory(file)),
  ].filter((text) => text !== undefined);

function writeCdktfJson(project: string): string | undefined {
  const file = join(project, "cdktf.json");
  const content = {
    language: "typescript",
    // Not npx, which would fetch a package of this name if none is installed.
    app: `node node_modules/${PACKAGE}/bin/${PACKAGE}.mjs synth`,
    // The CLI would add an ID and ask about crash reports.
    projectId: randomUUID(),
    sendCrashReports: "false",
  };
  return createFile(file, `${JSON.stringify(content, undefined, 2)}\n`) ? `${file} is written` : undefined;
}

/** Adds missing entries to a .gitignore; returns a message if it has changed. */
export function ignoreSecrets(directory: string): string | undefined {
  const file = join(directory, ".gitignore");
  const text = readIfExists(file) ?? "";
  const lines = text.split(/\r?\n/).map((line) => line.trim().replace(/^\//, ""));
  const missing = IGNORED.filter((line) => !lines.includes(line));
  if (missing.length === 0) return undefined;
  writeFileSync(file, `${text}${text === "" || text.endsWith("\n") ? "" : "\n"}${missing.join("\n")}\n`);
  return text === "" ? `${file} is written` : `added to ${file}: ${missing.join(", ")}`;
}
