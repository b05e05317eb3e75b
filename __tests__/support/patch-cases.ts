/** Patches in the shapes of Talos' manuals, with their verdicts: the files in e2e/patches. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { ConfigError } from "../../constructs/config/reader/errors";
import { loadText } from "../../constructs/load";
import { ROOT } from "./root";

type Mapping = Readonly<Record<string, unknown>>;
type Documents = Mapping | readonly Mapping[];

/** A cluster file: keys that replace those of a small cluster, and its lists of patches. */
export interface Patched {
  readonly file?: Mapping;
  readonly global?: Documents;
  readonly controlPlane?: Documents;
  readonly worker?: Documents;
}

/** Parts of documents that a role's config has, a text that it holds, or a text that it lacks. */
type Rendered = Partial<
  Record<`${"control plane" | "worker"} has`, Documents> &
    Record<`${"control plane" | "worker"} ${"holds" | "lacks"}`, string>
>;

/** A cluster file with its verdict. */
export interface PatchCase extends Patched, Rendered {
  /** Part of each message of the synth. */
  readonly refused?: string | readonly string[];
  /** Part of the message about talosctl's refusal. */
  readonly invalid?: string;
  /** The file after the advice was followed. */
  readonly then?: Patched;
}

const DIRECTORY = join(ROOT, "e2e", "patches");

/** All cases, with their titles. */
export const PATCH_CASES = readdirSync(DIRECTORY).flatMap((name) =>
  Object.entries(parse(readFileSync(join(DIRECTORY, name), "utf8")) as Record<string, PatchCase>),
);

const CLUSTER = {
  name: "demo",
  talos: { version: "v1.14.1" },
  kubernetes: { version: "v1.37.3" },
  network: { create: { externalNetwork: "public", cidr: "10.0.0.0/24" } },
  loadBalancer: { flavor: "m1.small", image: "debian-12", keyPair: "demo" },
  dns: { kind: "none" },
  controlPlane: { count: 3, flavor: "m1.large" },
  workers: { general: { count: 2, flavor: "m1.large" } },
  access: { kubernetesApi: ["192.0.2.0/24"], talosApi: ["192.0.2.0/24"] },
};

const toDocumentList = (documents: Documents = []) =>
  [documents].flat().map((one) => ("kind" in one ? { apiVersion: "v1alpha1", ...one } : one));

/** Text of a case's cluster file. */
export function renderCase({ file, global, controlPlane, worker }: Patched): string {
  const patches = {
    global: toDocumentList(global),
    controlPlane: toDocumentList(controlPlane),
    worker: toDocumentList(worker),
  };
  return stringify({ patches, ...CLUSTER, ...file }, { aliasDuplicateObjects: false });
}

/** Config of a case, as if its file were in a directory. */
export const loadCase = (patched: Patched, directory = ".") =>
  loadText(renderCase(patched), join(directory, "cluster.yaml")).config;

/** Messages of the synth about a case. */
export function findCaseProblems(patched: Patched): readonly string[] {
  try {
    loadCase(patched);
  } catch (error) {
    if (error instanceof ConfigError) return error.message.split("\n").slice(1);
    throw error;
  }
  return [];
}
