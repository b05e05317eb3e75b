import { type Check, err, no, OK, unwrap } from "../result";
import { waitFor } from "../wait";
import type { Cluster } from "./cluster";
import type { ClusterNode } from "./nodes";
import { describeService, type Service } from "./talos";
import { adviseReplace } from "./versions";

/** Beginning of the reason of `hasBooted` for a boot that waits. */
export const STILL_BOOTING = "Talos is still booting";

/** A service without a health check has the health "?" for good. */
const holdsUpBoot = ({ state, health }: Service): boolean =>
  state === "Running" ? health === "Fail" : !["Finished", "Skipped"].includes(state);

/**
 * Check that a node has ended its boot. Talos waits until each of its services has been up once, and reboots after 70 minutes without
 * that; meanwhile kubelet and etcd run. The stage needs etcd on a control plane, but no pod network, and stays until the next boot.
 * https://github.com/siderolabs/talos/blob/v1.14.1/internal/app/machined/pkg/controllers/runtime/machine_status.go
 */
export async function hasBooted({ talos }: Cluster, { address }: ClusterNode): Promise<Check> {
  const status = await talos.get<{ readonly stage: string }>(address, "machinestatus", "machine");
  if (!status.ok) return err(`its stage cannot be read: ${status.reason}`);
  const { stage } = status.value;
  if (stage === "running") return OK;
  if (stage !== "booting") return no(`Talos is in the stage ${stage}`);
  // The conditions in the status leave out a service that has never started.
  const services = await talos.listServices(address);
  const waiting = services.ok
    ? [...services.value].flatMap(([name, service]) =>
        holdsUpBoot(service) ? describeService(name, address, service) : [],
      )
    : [`its services cannot be listed: ${services.reason}`];
  return no([STILL_BOOTING, ...waiting].join("; "));
}

/** What ends a boot that waits, by the reason of `hasBooted`; empty if no extension is the cause. */
export function adviseBoot(node: string, reason: string): string {
  if (!reason.includes("; ext-")) return "";
  const remedy = reason.includes("org.qemu.guest_agent")
    ? `See that the image has the property hw_qemu_guest_agent=yes, and ${adviseReplace(node)}`
    : reason.includes("extension service config")
      ? "Add its ExtensionServiceConfig in a patch"
      : "Give the service what it waits for";
  return `Talos reboots a node after 70 minutes of this. ${remedy}, or take the extension out of image.schematic (if it is the last one, write extensions: [])`;
}

/** Waits until a node has ended its boot. */
export async function requireBooted(cluster: Cluster, node: ClusterNode, timeoutSeconds: number): Promise<void> {
  const { name, address } = node;
  unwrap(
    await waitFor(timeoutSeconds, `${name} to end its boot`, () => hasBooted(cluster, node)),
    (reason) =>
      `${name} has not ended its boot after ${timeoutSeconds}s: ${reason}. ${adviseBoot(name, reason) || `See its console and 'talosctl -n ${address} service', and repair it`}, or revert the change; then apply again`,
  );
}
