/** Names of resources in Horizon, kubectl and DNS, each built by one function. */

/** Name of the control plane's pool, reserved for it. */
export const CONTROL_PLANE = "control-plane";

/** Reserved word in ids of constructs: every JavaScript object has this property, and cdktf would find it there. */
export const RESERVED_WORD = "constructor";

/** `<name>.<domain>`: the cluster's name in DNS; without a domain, its name alone. */
export const formatFqdn = ({
  name,
  domain,
}: {
  readonly name: string;
  readonly domain?: string | undefined;
}): string => (domain === undefined ? name : `${name}.${domain}`);

/** True if a name is in a DNS zone, judged by the names only. */
export const isInZone = (name: string, zone: string): boolean => name === zone || name.endsWith(`.${zone}`);

/** `<cluster>-<pool>-<index>`: a node's server, port, machine config and Kubernetes name. */
export const formatNodeName = (cluster: string, pool: string, index: number): string => `${cluster}-${pool}-${index}`;

/** `<cluster>-lb`: the load balancer's server, port and floating IP; several servers also have a letter. */
export const formatLoadBalancerName = (cluster: string): string => `${cluster}-lb`;

/** `<cluster>-service-<letter>`: port of an address for Services. With a number, a node of a pool `service` could have this name. */
export const formatServiceAddressName = (cluster: string, index: number): string =>
  `${cluster}-service-${String.fromCharCode("a".charCodeAt(0) + index)}`;

/** `<cluster>-<pool>-group-<n>`: a server group of a pool. */
export const formatServerGroupName = (cluster: string, pool: string, group: number): string =>
  `${cluster}-${pool}-group-${group}`;

/** `<node>-root` and `<node>-<volume>`: a node's volumes. */
export const formatVolumeName = (node: string, volume: string): string => `${node}-${volume}`;

/** `<node>-<network>`: a node's port in an additional network; its port in the cluster's network has the name of the node. */
export const formatPortName = (node: string, network: string): string => `${node}-${network}`;

/** `<cluster>-talos-<version>-<architecture>`: the image in Glance. */
export const formatImageName = (cluster: string, talosVersion: string, architecture: string): string =>
  `${cluster}-talos-${talosVersion}-${architecture}`;
