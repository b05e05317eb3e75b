import { isNo, ok, type Result } from "../result";
import type { Cluster } from "./cluster";
import { areReady } from "./health";
import type { KubernetesObject } from "./kubernetes";
import type { ClusterNode } from "./nodes";

interface Requirement {
  readonly operator: string;
  readonly values?: readonly string[];
}

interface Term {
  readonly matchExpressions?: readonly Requirement[];
  readonly matchFields?: readonly Requirement[];
}

interface PersistentVolume extends KubernetesObject {
  readonly spec: {
    readonly local?: { readonly path: string };
    readonly hostPath?: { readonly path: string };
    readonly csi?: { readonly driver: string };
    readonly claimRef?: { readonly namespace: string; readonly name: string };
    readonly persistentVolumeReclaimPolicy?: string;
    readonly nodeAffinity?: { readonly required?: { readonly nodeSelectorTerms: readonly Term[] } };
  };
  readonly status?: { readonly phase?: string };
}

/** CSI drivers that keep their volumes in a directory, which a PersistentVolume does not name. */
const IN_DIRECTORY = /hostpath|rawfile/;

/** True if only this node can use a volume. Each provisioner has its own label for that, whose value is the node's name. */
function isTiedTo({ name }: ClusterNode, { spec }: PersistentVolume): boolean {
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  const namesNode = ({ operator, values = [] }: Requirement) => operator === "In" && values.join() === name;
  const isTied = ({ matchExpressions = [], matchFields = [] }: Term) =>
    [...matchExpressions, ...matchFields].some(namesNode);
  return terms.length > 0 && terms.every(isTied);
}

/** True if a claim has the volume, or had it and Kubernetes was told to keep the data. */
const hasData = ({ spec, status }: PersistentVolume): boolean =>
  status?.phase === "Bound" || (status?.phase === "Released" && spec.persistentVolumeReclaimPolicy === "Retain");

/** True if Talos has mounted a volume of this name from another disk than the root disk. */
async function isOnOtherDisk({ talos }: Cluster, { address }: ClusterNode, volume: string): Promise<Result<boolean>> {
  type Status = { readonly phase?: string; readonly location?: string; readonly parentLocation?: string };
  const status = await talos.find<Status>(address, "volumestatus", `u-${volume}`);
  if (!status.ok) return status;
  const { phase, location = "", parentLocation = "" } = status.value ?? {};
  if (phase !== "ready" || location === "") return ok(false);
  const root = await talos.find<{ readonly devPath: string }>(address, "systemdisk", "system-disk");
  return root.ok ? ok(root.value?.devPath !== (parentLocation || location)) : root;
}

/**
 * PersistentVolumes whose data is deleted with the server of a node, each with its claim.
 *
 * @param dataVolumes - names of the node's data volumes, which outlive the server; undefined if the file lacks the node
 */
export async function listVolumesOnRootDisk(
  cluster: Cluster,
  node: ClusterNode,
  dataVolumes?: readonly string[],
): Promise<Result<readonly string[]>> {
  const volumes = await cluster.kubernetes.list<PersistentVolume>(["persistentvolumes"]);
  if (!volumes.ok) return volumes;
  const lost: string[] = [];
  for (const { metadata, spec } of volumes.value.filter((volume) => isTiedTo(node, volume) && hasData(volume))) {
    const path = (spec.local ?? spec.hostPath)?.path;
    const mount = /^\/var\/mnt\/([^/]+)/.exec(path ?? "")?.[1];
    let outlives: Result<boolean> = ok(false);
    // A device, or a volume of a driver for LVM or ZFS, is on a data volume if the node has one: the root disk has no room for it.
    if (path === undefined || path.startsWith("/dev/")) {
      outlives = ok((dataVolumes ?? []).length > 0 && !IN_DIRECTORY.test(spec.csi?.driver ?? ""));
    } else if (mount !== undefined && (dataVolumes?.includes(mount) ?? true)) {
      // The file may have got the volume just now, or it may never have been mounted. Only for a dead node is the file trusted.
      outlives = await isOnOtherDisk(cluster, node, mount);
      if (!outlives.ok && dataVolumes !== undefined && isNo(await areReady(cluster, [node]))) outlives = ok(true);
    }
    if (!outlives.ok) return outlives;
    const claim = spec.claimRef === undefined ? "" : ` (${spec.claimRef.namespace}/${spec.claimRef.name})`;
    if (!outlives.value) lost.push(`${metadata.name}${claim}`);
  }
  return ok(lost);
}
