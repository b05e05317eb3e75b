import type { ClusterFile } from "../../constructs/config/cluster";
import { buildClusterFile, HELM_IMAGE } from "../lab/cluster";
import { addImage, type LabProject } from "../lab/project";

/** The load balancer's image: one that the lab makes a server of, and no machine. */
const IMAGE = "debian-12-none";

/** Puts that image into the project. */
export const addLoadBalancerImage = ({ cloud }: LabProject): Promise<void> =>
  addImage(cloud, { name: IMAGE, lab_machine: "none" });

/** Three control planes and two workers, as the end-to-end tests apply them, with the pod network of the shipped file. */
export function buildSmallCluster(project: LabProject, factoryUrl: string) {
  const file = buildClusterFile(project, factoryUrl);
  return {
    ...file,
    controlPlane: { ...file.controlPlane, serverGroupPolicy: "anti-affinity" },
    // The lab has four hosts, one less than a server group has members.
    workers: { general: { ...file.workers.general, serverGroupPolicy: "soft-anti-affinity" } },
    cni: { kind: "cilium", cilium: { helmImage: HELM_IMAGE } },
    timeouts: {},
    manifests: { kubeletServingCertApprover: true, metricsServer: true },
  } satisfies ClusterFile;
}

/** The same with twenty workers, and with no machines behind its servers. */
export function buildLargeCluster(project: LabProject, factoryUrl: string) {
  const file = buildSmallCluster(project, factoryUrl);
  return {
    ...file,
    image: { ...file.image, properties: { lab_machine: "none" } },
    loadBalancer: { ...file.loadBalancer, image: IMAGE },
    workers: { general: { ...file.workers.general, count: 20 } },
  } satisfies ClusterFile;
}

/** The cluster file of a measurement. */
export type LargeCluster = ReturnType<typeof buildLargeCluster>;
