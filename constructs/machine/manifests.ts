import { stringify } from "yaml";
import type { Json } from "../../runtime/common/json";
import { getHostAndPath, sha256 } from "../../runtime/common/text";
import type { ResolvedClusterConfig } from "../config/cluster";
import { buildCiliumInstall, type CiliumSections } from "./cilium";
import { readShippedDocuments } from "./shipped";

type ManifestSections = CiliumSections & Pick<ResolvedClusterConfig, "manifests">;

/** The shipped manifests that the cluster file installs, by name. */
function selectManifests(config: ManifestSections): readonly (readonly [name: string, documents: readonly Json[]])[] {
  const { cni, manifests } = config;
  const read = (name: string) => [name, readShippedDocuments(`manifests/${name}.yaml`)] as const;
  return [
    ...(manifests.kubeletServingCertApprover ? [read("kubelet-serving-cert-approver")] : []),
    ...(manifests.metricsServer ? [read("metrics-server")] : []),
    ...(cni.kind === "cilium" && cni.cilium.install ? [["cilium-install", buildCiliumInstall(config)] as const] : []),
  ];
}

/** Manifests that the control planes apply, as Talos expects them; without comments, to save user data. */
export const buildInlineManifests = (config: ManifestSections): Json[] =>
  selectManifests(config).map(([name, documents]) => ({ name, contents: renderYaml(documents) }));

/** Texts by their data: a check and a synth need the same ones several times, and YAML is slow to write. */
const texts = new Map<string, string>();

function renderYaml(documents: readonly Json[]): string {
  const data = JSON.stringify(documents);
  const text = texts.get(data) ?? documents.map((document) => stringify(document, { lineWidth: 0 })).join("---\n");
  texts.set(data, text);
  return text;
}

/**
 * What the cluster file installs in Kubernetes, with version and a short hash, by name. Nothing here is derived from secrets: a hash of a
 * short one could be guessed.
 */
export function getManifestVersions(config: ManifestSections): Readonly<Record<string, string>> {
  const { cni, manifests } = config;
  const found = [
    ...selectManifests(config).map(([name, documents]) => {
      const text = JSON.stringify(documents);
      return name === "cilium-install" ? describeCilium(cni.cilium.version, text) : describeShippedManifest(name, text);
    }),
    ...manifests.extra.map((url) => describeUrlManifest(url)),
    ...manifests.pinned.map((pinned) => describeUrlManifest(pinned.url, `sha256 ${pinned.sha256.slice(0, 8)}`)),
  ];
  const versions = new Map<string, string>();
  for (const [name, version] of found) versions.set(name, [versions.get(name) ?? [], version].flat().join("; "));
  return Object.fromEntries(versions);
}

function describeShippedManifest(name: string, text: string): readonly [string, string] {
  // Image: registry.k8s.io/metrics-server/metrics-server:v0.9.1
  const version = /"image":"[^"]*:([^":@]+)(@[^"]*)?"/.exec(text)?.[1] ?? "";
  return [name, `${version}, manifest ${sha256(text).slice(0, 8)}`];
}

/** The Job's name has a hash of everything that it installs. */
function describeCilium(version: string | undefined, text: string): readonly [string, string] {
  const [job = ""] = /cilium-install-[0-9a-f]{8}/.exec(text) ?? [];
  return ["cilium", version === undefined ? `Job ${job}` : `${version}, Job ${job}`];
}

const VERSION = /v?\d+(\.\d+)+(-(alpha|beta|rc)\.?\d+)?/;

/** A URL without its version, which is the value, so that a plan shows another version as a change. */
function describeUrlManifest(url: string, ...more: readonly string[]): readonly [string, string] {
  const version = VERSION.exec(new URL(url).pathname)?.[0];
  const place = getHostAndPath(url);
  const name = version === undefined ? place : place.replaceAll(version, "*");
  return [name, [version ?? "unversioned", ...more].join(", ")];
}
