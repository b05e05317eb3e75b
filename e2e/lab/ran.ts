import { execFileSync } from "node:child_process";
import type { ClusterFile } from "../../constructs/config/cluster";
import { hashShippedFile, type TestedVersions, stripDigest, writeTestedVersions } from "../../tools/ran";
import { readCiliumRelease } from "../support/helm";
import type { ClusterClient } from "../support/kubernetes";

interface Container {
  readonly image: string;
  readonly state: { readonly running?: object; readonly terminated?: { readonly exitCode: number } };
}

interface Pod {
  readonly status: { readonly containerStatuses?: Container[]; readonly initContainerStatuses?: Container[] };
}

/** Writes down what a cluster runs, as its nodes, its pods and its stack say it; by default for its pod network. */
export async function recordVersions(
  client: ClusterClient,
  stack: string,
  file: ClusterFile,
  name: string = file.cni?.kind ?? "cilium",
): Promise<void> {
  const nodes = [...(await client.nodes()).values()].map(({ status }) => status.nodeInfo);
  const { terraform_version: tofu, provider_selections: selections } = JSON.parse(
    execFileSync("tofu", ["version", "-json"], { cwd: stack, encoding: "utf8" }),
  ) as { terraform_version: string; provider_selections: Record<string, string> };
  const cilium = (await readCiliumRelease(client))?.chart;
  const ran: TestedVersions = {
    talos: requireSameVersion(nodes.map(({ osImage }) => /\((v[^)]+)\)/.exec(osImage)?.[1] ?? osImage)),
    kubernetes: requireSameVersion(nodes.map(({ kubeletVersion }) => kubeletVersion)),
    tofu,
    providers: Object.fromEntries(
      Object.entries(selections).map(([address, version]) => [address.split("/").at(-1) ?? "", version]),
    ),
    ...(cilium === undefined ? {} : { cilium }),
    images: await listStartedImages(client),
    files: Object.fromEntries(listAppliedFiles(file).map((name) => [name, hashShippedFile(name)])),
  };
  writeTestedVersions(name, ran);
}

/** The one version that all nodes have. */
function requireSameVersion(versions: readonly string[]): string {
  const [first = "", ...others] = [...new Set(versions)];
  if (others.length > 0) throw new Error(`the nodes differ: ${[first, ...others].join(", ")}`);
  return first;
}

/** Images whose containers run, or ended well. */
async function listStartedImages(client: ClusterClient): Promise<string[]> {
  const { items } = JSON.parse(await client.kubectl("get", "pods", "-A", "-o", "json")) as { items: Pod[] };
  const images = items
    .flatMap(({ status }) => [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])])
    .filter(({ state }) => state.running !== undefined || state.terminated?.exitCode === 0)
    .map(({ image }) => stripDigest(image));
  return [...new Set(images)].sort();
}

/** The shipped files that a cluster file has applied. */
function listAppliedFiles({ cloudProvider, cni, manifests }: ClusterFile): string[] {
  return [
    "patches/cluster.yaml",
    "patches/controlplane.yaml",
    "patches/worker.yaml",
    ...((cni?.kind ?? "cilium") === "cilium" ? ["patches/cilium.yaml", "manifests/cilium-install.yaml"] : []),
    ...((manifests?.kubeletServingCertApprover ?? true) ? ["manifests/kubelet-serving-cert-approver.yaml"] : []),
    ...((manifests?.metricsServer ?? true) ? ["manifests/metrics-server.yaml"] : []),
    ...(cloudProvider?.loadBalancers === undefined ? [] : ["manifests/cloud-controller.yaml"]),
    ...(cloudProvider?.volumes === undefined
      ? []
      : ["manifests/cinder-csi.yaml", "manifests/snapshot-controller.yaml"]),
  ];
}
