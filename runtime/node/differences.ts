import { isDeepStrictEqual } from "node:util";
import { parseAllDocuments } from "yaml";
import { isMapping } from "../common/json";
import { METADATA_ROUTE } from "./own-patches";

/** Part of a machine config. */
export type Mapping = Readonly<Record<string, unknown>>;

/** Used only for the installation on a disk; talosctl sets its own version there. */
const INSTALL_IMAGE_KEY = "machine.install.image";

/**
 * Keys in which a node's machine config differs from the desired one, sorted; never values, which may be secret.
 *
 * A list counts as one value. Keys of documents other than the main one have the document's kind, and its name if it
 * has one, as a prefix.
 */
export function diffConfigs(running: string, desired: string, ignored: readonly string[] = []): string[] {
  const [before, after] = [parseComparable(running), parseComparable(desired)];
  return listKeys(before, after)
    .flatMap((document) => {
      const keys = diffKeys(before[document], after[document]);
      if (document === "") return keys;
      return keys.map((key) => (key === "" ? document : `${document}: ${key}`));
    })
    .filter((key) => key !== INSTALL_IMAGE_KEY && !ignored.includes(key))
    .sort();
}

/** Documents of a machine config by kind and name; the main one, which has neither, by "". */
export const parseConfigDocuments = (text: string): Readonly<Record<string, Mapping>> =>
  Object.fromEntries(
    parseAllDocuments(text).flatMap((parsed) => {
      const document = parsed.toJS() as Mapping | null;
      if (document === null) return [];
      return [[[document["kind"], document["name"]].filter(Boolean).join(" "), document] as const];
    }),
  );

const listKeys = (...mappings: readonly Mapping[]) => [...new Set(mappings.flatMap(Object.keys))];

function diffKeys(before: unknown, after: unknown): string[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (!isMapping(before) || !isMapping(after)) return [""];
  return listKeys(before, after).flatMap((key) => {
    const name = /^[\w-]+$/.test(key) ? key : JSON.stringify(key);
    return diffKeys(before[key], after[key]).map((rest) => (rest === "" ? name : `${name}.${rest}`));
  });
}

const parseComparable = (text: string): Mapping =>
  Object.fromEntries(Object.entries(parseConfigDocuments(text)).map(([name, one]) => [name, stripPinnedContents(one)]));

/** Compares pinned manifests only by name, which contains the checksum: see `stubPinnedManifest`. */
function stripPinnedContents(document: Mapping): Mapping {
  const cluster = document["cluster"];
  if (!isMapping(cluster) || !Array.isArray(cluster["inlineManifests"])) return document;
  const manifests = (cluster["inlineManifests"] as readonly { readonly name: string }[]).map((manifest) =>
    manifest.name.startsWith("pinned-") ? { name: manifest.name } : manifest,
  );
  return { ...document, cluster: { ...cluster, inlineManifests: manifests } };
}

const METADATA_DOCUMENT = `BlackholeRouteConfig ${METADATA_ROUTE}`;

/** What to tell the operator of a node whose config leaves the metadata service open, unlike the desired one. */
export const describeOpenMetadata = (running: string, desired: string): string | undefined =>
  METADATA_DOCUMENT in parseConfigDocuments(desired) && !(METADATA_DOCUMENT in parseConfigDocuments(running))
    ? "its pods can still read its machine config from the metadata service; set talos.metadataService: blocked and apply"
    : undefined;

/**
 * Keys that only new nodes have by default, so that a running node gets them with the next change of its config: see
 * `talos.metadataService` and `ownAddress`.
 */
export const listNewNodeKeys = (running: string, setsMetadataService: boolean): readonly string[] => [
  ...(setsMetadataService ? [] : [METADATA_DOCUMENT]),
  ...(/^ +nodeIP:/m.test(running) ? [] : ["machine.kubelet.nodeIP"]),
  ...(/^ +advertisedSubnets:/m.test(running) ? [] : ["cluster.etcd.advertisedSubnets"]),
];
