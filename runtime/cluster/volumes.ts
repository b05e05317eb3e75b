import { type Check, Failure, no, OK, ok, type Result, unwrap } from "../result";
import { waitFor } from "../wait";
import type { Cluster } from "./cluster";
import type { ClusterNode } from "./nodes";

/** Check that the data volumes of a node are mounted. Without a mount, pods write to the root disk. */
export async function areMounted(
  { talos }: Cluster,
  { address }: ClusterNode,
  volumes: readonly string[],
): Promise<Check> {
  for (const volume of volumes) {
    const mounted = await talos.find(address, "mountstatus", `u-${volume}`);
    if (!mounted.ok) return mounted;
    if (mounted.value !== undefined) continue;
    // The status has no error until Talos has tried to mount the volume.
    const status = await talos.find<{ readonly errorMessage?: string }>(address, "volumestatus", `u-${volume}`);
    if (!status.ok) return status;
    return no(
      status.value === undefined
        ? `${volume} has no disk yet`
        : `${volume}: ${status.value.errorMessage ?? "Talos is preparing it"}`,
    );
  }
  return OK;
}

/** Waits until the data volumes of a node are mounted. */
export async function requireVolumes(
  cluster: Cluster,
  node: ClusterNode,
  volumes: readonly string[],
  timeoutSeconds: number,
): Promise<void> {
  if (volumes.length === 0) return;
  unwrap(
    await waitFor(timeoutSeconds, `the data volumes of ${node.name}`, () => areMounted(cluster, node, volumes)),
    (reason) =>
      `a data volume of ${node.name} is not mounted after ${timeoutSeconds}s: ${reason}. Until then, pods write to the root disk, which is deleted with the server. See 'talosctl get volumestatus' and 'talosctl get disks', repair that or revert the change, then apply again`,
  );
}

/** Fails if mounting a volume would hide files that pods have written to the root disk. */
export async function checkHiddenFiles(
  { talos }: Cluster,
  { name, address }: ClusterNode,
  volumes: readonly string[],
): Promise<void> {
  const hidesFiles = async (volume: string): Promise<Result<boolean>> => {
    const mounted = await talos.find(address, "mountstatus", `u-${volume}`);
    if (!mounted.ok) return mounted;
    if (mounted.value !== undefined) return ok(false);
    const files = await talos.listDirectory(address, `/var/mnt/${volume}`);
    if (files.ok) return ok(files.value.length > 0);
    // The directory does not exist until a pod uses it.
    return files.reason.includes("no such file or directory") ? ok(false) : files;
  };
  for (const volume of volumes) {
    const hides = unwrap(
      await waitFor(60, `the data volume ${volume} of ${name}`, () => hidesFiles(volume)),
      (reason) =>
        `the data volume ${volume} of ${name} cannot be checked: ${reason}. Apply again; ${name} is not touched`,
    );
    if (!hides) continue;
    throw new Failure(
      `the data volume ${volume} of ${name} is not mounted, and /var/mnt/${volume} has files on the root disk, which the volume would hide: move them to another directory with a pod that mounts /var/mnt, then apply again. ${name} is not touched`,
    );
  }
}
