import { type Json, valueAt } from "../../runtime/common/json";
import type { ResolvedPool } from "../config/nodes";

/** Addresses of a node's ports; all of them may be tokens. */
export interface PortsInApply {
  /** IPv4 address in the network of the cluster. */
  readonly address: string;
  /** MAC address of its port there. */
  readonly macAddress: string;
  /** MAC address of its port in an additional network, by the name of the network on the node. */
  readonly macAddressIn: (network: string) => string;
  /**
   * IPv4 address that control planes share.
   *
   * @default - none
   */
  readonly sharedAddress?: string | undefined;
}

/**
 * Settings of a node's ports for `ownPatches`, one per line; empty for most nodes.
 *
 * A node in several networks: its address in the cluster's network, and its MAC address in each of the others. A
 * control plane with a shared address: its MAC address, and the shared address.
 */
export const interfaces = (
  { networks, machineType }: Pick<ResolvedPool, "networks" | "machineType">,
  { address, macAddress, macAddressIn, sharedAddress }: PortsInApply,
): string =>
  [
    ...(networks.length > 0 ? [`address ${address}`] : []),
    ...networks.map(({ name }) => `further ${macAddressIn(name)}`),
    ...(sharedAddress !== undefined && machineType === "controlplane" ? [`shared ${macAddress} ${sharedAddress}`] : []),
  ].join("\n");

/**
 * Components that must get the node's address explicitly, for `ownPatches`, one per line. Otherwise Talos uses the
 * lowest address that it finds, which may belong to kube-vip.
 *
 * Components whose address is set in patches are left out: Talos would use both addresses.
 */
export const ownAddress = (
  machineType: ResolvedPool["machineType"],
  address: string,
  patches: readonly Json[],
): string => {
  const isSaid = (...path: string[]) => patches.some((patch) => valueAt(patch, path) !== undefined);
  // KubeNodeConfig is a document of Talos 1.14, which refuses it together with this key of the main document.
  const isKubelets =
    isSaid("machine", "kubelet", "nodeIP") || patches.some((patch) => valueAt(patch, ["kind"]) === "KubeNodeConfig");
  const etcd = ["advertisedSubnets", "subnet"].some((key) => isSaid("cluster", "etcd", key));
  return [
    ...(isKubelets ? [] : [`kubelet ${address}`]),
    ...(machineType === "worker" || etcd ? [] : [`etcd ${address}`]),
  ].join("\n");
};
