import { placeOfUrl, sha256 } from "../../runtime/common/text";
import type { ResolvedClusterConfig } from "../config/cluster";
import { ciliumInstall, type CiliumSections } from "./cilium";
import { shippedDocuments } from "./shipped";

/**
 * What the cluster file installs in Kubernetes, with version and a short hash, by name. Nothing here is derived from secrets: a hash of a
 * short one could be guessed.
 */
export function manifestVersions(
  config: CiliumSections & Pick<ResolvedClusterConfig, "manifests">,
): Readonly<Record<string, string>> {
  const { cni, manifests } = config;
  const found: (readonly [name: string, version: string])[] = [
    ...(manifests.kubeletServingCertApprover ? [shipped("kubelet-serving-cert-approver")] : []),
    ...(manifests.metricsServer ? [shipped("metrics-server")] : []),
    ...(cni.kind === "cilium" && cni.cilium.install ? [["cilium", ciliumVersion(config)] as const] : []),
    ...manifests.extra.map((url) => byUrl(url)),
    ...manifests.pinned.map((pinned) => byUrl(pinned.url, `sha256 ${pinned.sha256.slice(0, 8)}`)),
  ];
  const versions = new Map<string, string>();
  for (const [name, version] of found) versions.set(name, [versions.get(name) ?? [], version].flat().join("; "));
  return Object.fromEntries(versions);
}

function shipped(name: string): readonly [string, string] {
  const text = JSON.stringify(shippedDocuments(`manifests/${name}.yaml`));
  // Image: registry.k8s.io/metrics-server/metrics-server:v0.9.1
  const version = /"image":"[^"]*:([^":@]+)(@[^"]*)?"/.exec(text)?.[1] ?? "";
  return [name, `${version}, manifest ${sha256(text).slice(0, 8)}`];
}

/** The Job's name has a hash of everything that it installs. */
function ciliumVersion(config: CiliumSections): string {
  const [job = ""] = /cilium-install-[0-9a-f]{8}/.exec(JSON.stringify(ciliumInstall(config))) ?? [];
  const { version } = config.cni.cilium;
  return [...(version === undefined ? [] : [version]), `Job ${job}`].join(", ");
}

const VERSION = /v?\d+(\.\d+)+(-(alpha|beta|rc)\.?\d+)?/;

/** A URL without its version, which is the value, so that a plan shows another version as a change. */
function byUrl(url: string, ...more: readonly string[]): readonly [string, string] {
  const version = VERSION.exec(new URL(url).pathname)?.[0];
  const place = placeOfUrl(url);
  const name = version === undefined ? place : place.replaceAll(version, "*");
  return [name, [version ?? "unversioned", ...more].join(", ")];
}
