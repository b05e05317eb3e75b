import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { getAssetPath } from "../constructs/assets";
import { readShippedDocuments } from "../constructs/machine/shipped";

const FILE = getAssetPath("e2e/ran.json");

/** Versions that a cluster of the lab ran: read from its nodes, its pods and its stack. */
export interface TestedVersions {
  readonly talos: string;
  readonly kubernetes: string;
  readonly tofu: string;
  /** Versions by the provider's type. */
  readonly providers: Readonly<Record<string, string>>;
  /** Version of the chart that is installed, if one is. */
  readonly cilium?: string;
  /** Images of the containers that ran, without their digests. */
  readonly images: readonly string[];
  /** Hashes of the shipped files that were applied. */
  readonly files: Readonly<Record<string, string>>;
}

/** The last cluster with each pod network, and the last one with the cloud inside Kubernetes. */
export const readTestedVersions = (): Readonly<Record<string, TestedVersions>> =>
  JSON.parse(readFileSync(FILE, "utf8")) as Readonly<Record<string, TestedVersions>>;

/** Replaces the recorded versions for this name. */
export const writeTestedVersions = (name: string, versions: TestedVersions): void => {
  writeFileSync(FILE, `${JSON.stringify({ ...readTestedVersions(), [name]: versions }, null, 2)}\n`);
};

/** Hash of a shipped file's content, without comments. */
export const hashShippedFile = (file: string): string =>
  createHash("sha256")
    .update(JSON.stringify(readShippedDocuments(file)))
    .digest("hex")
    .slice(0, 12);

/** An image without its digest: a private registry has its own builds. */
export const stripDigest = (image: string): string => image.replace(/(:[^:@/]+)@.*$/, "$1");
