import { BlockList, isIP } from "node:net";
import type { Json } from "../common/json";
import type { KubernetesObject } from "./kubernetes";

/** Cilium's resource for addresses that Services can get. */
export const POOLS = "ciliumloadbalancerippools.cilium.io";

/** Annotation of a pool, for people and for `npm run check`. */
const FLOATING_IP = "talos-openstack/floating-ip";

/** An address for Services. */
export interface ServiceAddress {
  /** Name of its port in Neutron, and of its pool. */
  readonly name: string;
  readonly address: string;
  /** Empty if it has none. */
  readonly floatingIp: string;
}

/** Fields of a pool that are read. */
export interface AddressPool extends KubernetesObject {
  readonly spec: {
    readonly blocks?: readonly { readonly cidr?: string; readonly start?: string; readonly stop?: string }[];
  };
}

/** The pool of one address. */
export const buildAddressPool = (
  { name, address, floatingIp }: ServiceAddress,
  labels: Readonly<Record<string, string>>,
): Json => ({
  apiVersion: "cilium.io/v2",
  kind: "CiliumLoadBalancerIPPool",
  metadata: { name, labels: { ...labels }, annotations: floatingIp === "" ? {} : { [FLOATING_IP]: floatingIp } },
  spec: { blocks: [{ cidr: `${address}/32` }] },
});

/** True if an address is in one of the pools. */
export function isInPools(pools: readonly AddressPool[], address: string): boolean {
  const family = isIP(address) === 6 ? "ipv6" : "ipv4";
  const list = new BlockList();
  for (const { cidr = "", start = "", stop = start } of pools.flatMap(({ spec }) => spec.blocks ?? [])) {
    const [first = "", prefix] = (cidr || start).split("/");
    if (isIP(first) === 0 || isIP(first) !== isIP(address)) continue;
    if (prefix === undefined) list.addRange(first, stop || first, family);
    else list.addSubnet(first, Number(prefix), family);
  }
  return list.check(address, family);
}

/** Floating IP of a Service's address; undefined if it has none. */
export const findFloatingIp = (pools: readonly AddressPool[], address: string): string | undefined =>
  pools.find(({ spec }) => spec.blocks?.some(({ cidr }) => cidr === `${address}/32`))?.metadata.annotations?.[
    FLOATING_IP
  ];
