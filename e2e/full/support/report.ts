import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { resolveVersions } from "../../lab/versions";
import { hashProgram } from "../../results/record";

const ROOT = join(__dirname, "..", "..", "..");
const FILE = join(ROOT, "e2e", "full", "report.md");

/** The chapters of the report in their order. */
const CHAPTERS = {
  factory: "Failures of Image Factory",
  interruption: "Interruption",
  keys: "Keys",
  "endpoint-failures": "Failures of the load balancer and DNS",
  "node-failures": "Failures of nodes",
  booting: "A boot that never ends",
  "load-balancer": "Load balancer",
  "two-balancers": "Two load balancers",
  "machine-loss": "The loss of a machine",
  rollout: "Rollout",
  upgrades: "Upgrades",
  "many-workers": "Many workers",
  departures: "Nodes that leave, and that get new servers",
  "shipped-file": "The shipped file, beside a cluster of the same name",
  conformance: "Kubernetes' conformance tests",
  quorum: "A majority through late calls",
  backup: "Backup and restore",
  disasters: "Disasters",
  etcd: "A full etcd",
  kinds: "Kinds",
  octavia: "Octavia, and no load balancer",
  "shared-address": "Control planes that share an address",
  disks: "Disks, zones and pools",
  "virtual-machines": "A Talos that boots from its image",
  "left-by-kubernetes": "What Kubernetes has made in the cloud",
  "node-environment": "The environment of nodes",
  bastion: "A bastion and an external load balancer",
  names: "Names",
  networks: "Networks",
  ipv6: "IPv6 and BGP",
  "existing-resources": "Existing resources",
  "own-files": "Own files",
  neighbours: "Neighbours",
  cilium: "Cilium over its life",
  manifests: "Manifests over their life",
  pipeline: "A pipeline",
  "cloud-provider": "The cloud inside Kubernetes",
  "cloud-provider-later": "The cloud inside a Kubernetes that was there before",
  "service-addresses": "Addresses of Services without Octavia",
  velero: "Volumes from a bucket",
  "broken-promises": "Promises that are not kept",
  check: "A check of a broken cluster",
} as const;

export interface Table {
  readonly head: readonly string[];
  readonly rows: readonly (readonly (string | number)[])[];
}

/**
 * Prints a chapter of tables and text, and puts it into e2e/full/report.md in the place of what an earlier run measured.
 *
 * @param file - says the versions that ran
 */
export function report(
  chapter: keyof typeof CHAPTERS,
  file: ClusterFile,
  intro: string,
  ...parts: readonly (Table | string)[]
): void {
  const chapters = read();
  chapters.set(
    CHAPTERS[chapter],
    [
      describeMeasurement(file),
      intro,
      ...parts.map((part) => (typeof part === "string" ? part : formatTable(part))),
    ].join("\n\n"),
  );
  const ordered = Object.values(CHAPTERS).flatMap((title) => {
    const text = chapters.get(title);
    return text === undefined ? [] : [`## ${title}\n\n${text}`];
  });
  writeFileSync(FILE, `${[PREFACE, ...ordered].join("\n\n")}\n`);
  execFileSync(join(ROOT, "node_modules", ".bin", "prettier"), ["--write", FILE], { cwd: ROOT, stdio: "ignore" });
  process.stdout.write(`\n## ${CHAPTERS[chapter]}\n\n${read().get(CHAPTERS[chapter]) ?? ""}\n`);
}

/** How to measure a chapter again, and with which versions this was measured: chapters are of different days. */
function describeMeasurement(file: ClusterFile): string {
  const { talos, kubernetes, tofu, openstack } = resolveVersions(file);
  const scenario = basename(expect.getState().testPath ?? "", ".test.ts");
  return `Measured by \`npm run e2e:full -- ${scenario}\`, with Talos ${talos}, Kubernetes ${kubernetes}, OpenTofu ${tofu}, OpenStack provider ${openstack}, and the code ${hashProgram(ROOT)}.`;
}

/** What the file holds already, by title. */
function read(): Map<string, string> {
  if (!existsSync(FILE)) return new Map();
  const [, ...chapters] = readFileSync(FILE, "utf8").split(/^## /m);
  return new Map(
    chapters.map((chapter) => {
      const [title = "", ...text] = chapter.split("\n");
      return [title, text.join("\n").trim()];
    }),
  );
}

const PREFACE = [
  "# What the long end-to-end tests measured",
  "Written by `npm run e2e:full`, which applies clusters to the lab, an OpenStack on one machine with two cores; [What is tested where](../../docs/tested.md) says what is real in it. Times depend on the machine; what happens does not. A chapter names the code that it ran with, as the [results](../results.md) do.",
].join("\n\n");

/** A table in Markdown; prettier aligns it. */
function formatTable({ head, rows }: Table): string {
  const line = (cells: readonly (string | number)[]) =>
    `| ${cells.map((cell) => String(cell).replace(/\|/g, "\\|").replace(/\s+/g, " ")).join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...rows.map(line)].join("\n");
}

/** Seconds since a moment, as tables show them. */
export const secondsSince = (start: number): number => Math.round((Date.now() - start) / 1000);
