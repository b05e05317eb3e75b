import type { Edit, Harm, Scenario } from "./scenario";
import { listPoolNodes } from "./scenario";

/** What the cluster file says. */
export interface ClusterFile {
  readonly pools: Scenario["pools"];
  /** The numbers of `replace`, by node. */
  readonly generations: Readonly<Record<string, number>>;
  readonly maxUnavailable: number;
  readonly talos: string;
  /** Empty if the file names no version. */
  readonly kubernetes: string;
  /** Stand for the contents of patches and of a manifest. */
  readonly patch: Readonly<Record<"controlplane" | "worker", number>>;
  readonly manifest: number;
}

export const TALOS = { first: "v1.13.8", before: "v1.13.9", after: "v1.13.10" } as const;

export const createInitialFile = ({ pools, maxUnavailable }: Scenario): ClusterFile => ({
  pools,
  maxUnavailable,
  generations: {},
  talos: TALOS.before,
  kubernetes: "",
  patch: { controlplane: 1, worker: 1 },
  manifest: 1,
});

export const getPoolName = (name: string): string => name.slice(0, name.lastIndexOf("-"));
export const getMachineType = (name: string): "controlplane" | "worker" =>
  getPoolName(name) === "cp" ? "controlplane" : "worker";
export const listNodeNames = ({ pools }: ClusterFile): readonly string[] => listPoolNodes(pools);

/** The file after an edit. */
export function applyEdit(file: ClusterFile, edit: Edit): ClusterFile {
  switch (edit.edit) {
    case "count":
      return { ...file, pools: { ...file.pools, [edit.pool]: edit.count } };
    case "replace": {
      const names = [edit.nodes, ...listNodeNames(file).filter((name) => getPoolName(name) === edit.nodes)];
      const raised = names.map((name) => [name, (file.generations[name] ?? 0) + 1] as const);
      return { ...file, generations: { ...file.generations, ...Object.fromEntries(raised) } };
    }
    case "raise maxUnavailable":
      return { ...file, maxUnavailable: file.maxUnavailable + 1 };
    case "talos":
      return { ...file, talos: TALOS.after };
    case "extension":
      return { ...file, talos: TALOS.after, patch: { controlplane: 2, worker: 2 } };
    case "patch":
      return { ...file, patch: { controlplane: edit.of === "all" ? 2 : 1, worker: 2 } };
    case "manifest":
      return { ...file, manifest: 2 };
    case "kubernetes":
      return { ...file, kubernetes: `v1.${35 + edit.minors}.3` };
    default:
      return file;
  }
}

/** What a node's patches say. Only control planes have manifests. */
export const renderPatch = ({ patch, manifest }: ClusterFile, name: string): string =>
  `{"patch":${patch[getMachineType(name)]},"manifest":${getMachineType(name) === "worker" ? 0 : manifest}}`;

/** The machine config of a node. */
export const renderMachineConfig = (patch: string, authorities: string): string =>
  `version: v1alpha1\nmachine:\n  sysctls: ${patch}\n  ca: ${authorities}\n`;

/** The harm that a node suffers with this Talos and this config. */
export function findHarm(edits: readonly Edit[], talos: string, config: string): Harm | undefined {
  const has = { talos: talos === TALOS.after, patch: config.includes('"patch":2') };
  return edits.flatMap((one) => ("harm" in one && has[one.edit] ? [one.harm] : []))[0];
}
