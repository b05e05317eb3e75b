import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import type { OpenStack } from "../../../runtime/openstack/client";
import { findMissingOffers } from "../../../runtime/openstack/octavia";
import { Failure } from "../../../runtime/result";
import { type CheckOutcome, toOutcome } from "../cluster/checks";
import { listNetworks, type Network } from "../openstack/lists";
import { type CheckContext, type CloudCheck, filterByType } from "./check";
import { matchNetworks, type NamedNetwork, parseNameOrId } from "./networks";

/** Checks that Octavia has the provider, the flavor and the zone of the cluster file. */
export const octaviaCheck: CloudCheck = {
  name: "Octavia",
  isNeeded: ({ config }) => config.loadBalancer.kind === "octavia",
  run: async ({ config: { loadBalancer } }, cloud) =>
    loadBalancer.kind === "octavia"
      ? toOutcome(await findMissingOffers(cloud, ["loadBalancer"], loadBalancer), `provider ${loadBalancer.provider}`)
      : "",
};

const getFloatingIpPool = ({ loadBalancer }: ResolvedClusterConfig): string | undefined =>
  "floatingIpPool" in loadBalancer ? loadBalancer.floatingIpPool : undefined;

/** Existing network of the load balancer; undefined if the apply creates it. */
function getBalancerNetwork({ loadBalancer, network }: ResolvedClusterConfig): Partial<NamedNetwork> | undefined {
  if ("network" in loadBalancer && loadBalancer.network !== undefined) return parseNameOrId(loadBalancer.network);
  if (network.kind === "id") return { id: network.id };
  return network.kind === "name" ? { name: network.name } : undefined;
}

interface Router {
  readonly id: string;
  readonly external_gateway_info: { readonly network_id: string } | null;
}

interface FloatingIp {
  readonly floating_ip_address: string;
  readonly floating_network_id: string;
  readonly port_id: string | null;
}

/** Floating IP in the cluster file, which must exist. */
const getFloatingIp = ({ loadBalancer }: ResolvedClusterConfig): string | undefined =>
  "floatingIp" in loadBalancer ? loadBalancer.floatingIp : undefined;

/** Checks that the floating IP is available, and that a router connects its network to that of the load balancer. */
export const floatingIpCheck: CloudCheck = {
  name: "floating IP",
  isNeeded: ({ config }) => getFloatingIpPool(config) !== undefined || getFloatingIp(config) !== undefined,
  run: async (context, cloud) => {
    const address = getFloatingIp(context.config);
    return address === undefined
      ? checkRoute(context, cloud, parseNameOrId(getFloatingIpPool(context.config) ?? ""))
      : checkExistingIp(context, cloud, address);
  },
};

async function checkExistingIp(context: CheckContext, cloud: OpenStack, address: string): Promise<CheckOutcome> {
  const path = `/v2.0/floatingips?floating_ip_address=${address}`;
  const found = await cloud.list<FloatingIp>("network", path, "floatingips");
  const floatingIp = found.find((one) => one.floating_ip_address === address);
  if (floatingIp === undefined) {
    const remedy = "correct loadBalancer.floatingIp; openstack floating ip list shows the project's addresses";
    return [{ text: `the project has no floating IP ${address}`, remedy }];
  }
  const isNew = filterByType(context.missing, "openstack_networking_floatingip_associate_v2").length > 0;
  if (isNew && floatingIp.port_id !== null) {
    return [
      {
        text: `${address} belongs to port ${floatingIp.port_id}, which the state of this cluster does not have`,
        remedy: `use another one, or release it: openstack floating ip unset --port ${address}; if it belongs to this cluster: npm run adopt`,
      },
    ];
  }
  const outcome = await checkRoute(context, cloud, { id: floatingIp.floating_network_id });
  return typeof outcome === "string" ? address : outcome;
}

async function checkRoute(
  { config }: CheckContext,
  cloud: OpenStack,
  from: Partial<NamedNetwork>,
): Promise<CheckOutcome> {
  const existing = getBalancerNetwork(config);
  const networks = await listNetworks(cloud);
  const findExternal = (named: typeof from) => matchNetworks({ ...named, external: true }, networks)[0];
  const external = findExternal(from);
  const pool = from.name ?? from.id ?? "";
  if (existing === undefined) {
    const gateway = config.network.kind === "create" ? config.network.externalNetwork : pool;
    // One of them may be given by name, and the other by ID.
    if (gateway === pool || findExternal(parseNameOrId(gateway))?.id === (external?.id ?? from.id)) return `of ${pool}`;
    const text = `it comes from ${external?.name ?? pool}, but the router of the nodes leads to ${gateway}`;
    if (getFloatingIp(config) !== undefined) {
      return [{ text, remedy: `set loadBalancer.floatingIp to an address of ${gateway}` }];
    }
    const remedy = `set loadBalancer.floatingIpPool to ${gateway}, or remove it`;
    return [{ text, remedy, changes: [{ path: ["loadBalancer", "floatingIpPool"], value: gateway }] }];
  }
  const [network] = matchNetworks(existing, networks);
  if (network === undefined || external === undefined) throw new Failure("one of its networks does not exist");
  if (await hasRoute(cloud, network, external)) return `of ${pool}`;
  if (network.project_id !== cloud.project.id) {
    throw new Failure(`network ${network.name} belongs to another project, whose routers are not visible`);
  }
  const remedy = `openstack router add subnet ROUTER SUBNET, with a router whose gateway is ${external.name}; or use another network`;
  return [{ text: `no router leads from network ${network.name} to ${external.name}`, remedy }];
}

/** True if a router of the project connects a network to an external one. */
export async function hasRoute(cloud: OpenStack, network: Network, external: Network): Promise<boolean> {
  const [ports, routers] = await Promise.all([
    cloud.list<{ device_id: string }>("network", `/v2.0/ports?network_id=${network.id}`, "ports"),
    cloud.list<Router>("network", "/v2.0/routers", "routers"),
  ]);
  const inNetwork = new Set(ports.map(({ device_id: device }) => device));
  return routers.some(
    ({ id, external_gateway_info: gateway }) => inNetwork.has(id) && gateway?.network_id === external.id,
  );
}
