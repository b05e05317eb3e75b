import { stringify } from "yaml";
import type { Json } from "../../runtime/common/json";
import type { ResolvedClusterConfig } from "../config/cluster";
import { ciliumInstall, type CiliumSections } from "./cilium";
import { shippedDocuments } from "./shipped";

/** Manifests that the control planes apply, as Talos expects them; without comments, to save user data. */
export function inlineManifests(config: CiliumSections & Pick<ResolvedClusterConfig, "manifests">): Json[] {
  const { cni, manifests } = config;
  return [
    ...(manifests.kubeletServingCertApprover ? [shipped("kubelet-serving-cert-approver")] : []),
    ...(manifests.metricsServer ? [shipped("metrics-server")] : []),
    ...(cni.kind === "cilium" && cni.cilium.install
      ? [{ name: "cilium-install", contents: textOf(ciliumInstall(config)) }]
      : []),
  ];
}

const shipped = (name: string): Json => ({ name, contents: textOf(shippedDocuments(`manifests/${name}.yaml`)) });

/** Texts by their data: a check and a synth need the same ones several times, and YAML is slow to write. */
const texts = new Map<string, string>();

function textOf(documents: readonly Json[]): string {
  const data = JSON.stringify(documents);
  const text = texts.get(data) ?? documents.map((document) => stringify(document, { lineWidth: 0 })).join("---\n");
  texts.set(data, text);
  return text;
}
