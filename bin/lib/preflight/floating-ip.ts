import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import type { OpenStack } from "../../../runtime/openstack/client";
import { Failure } from "../../../runtime/result";
import type { Verdict } from "../cluster/trouble";
import { type Network, networksOf } from "../openstack/lists";
import type { CheckContext, CloudCheck } from "./check";
import { byNameOrId, meantBy, type NamedNetwork } from "./named-networks";
import { ofType } from "./wanted";

const poolOf = ({ loadBalancer }: ResolvedClusterConfig): string | undefined =>
  "floatingIpPool" in loadBalancer ? loadBalancer.floatingIpPool : undefined;

/** Existing network of the load balancer; undefined if the apply creates it. */
function networkOf({ loadBalancer, network }: ResolvedClusterConfig): Omit<NamedNetwork, "ports"> | undefined {
  const of = (named: Pick<NamedNetwork, "name" | "id">) => ({ ...named, external: false });
  if ("network" in loadBalancer && loadBalancer.network !== undefined) return of(byNameOrId(loadBalancer.network));
  if (network.kind === "id") return of({ id: network.id });
  return network.kind === "name" ? of({ name: network.name }) : undefined;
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
const addressOf = ({ loadBalancer }: ResolvedClusterConfig): string | undefined =>
  "floatingIp" in loadBalancer ? loadBalancer.floatingIp : undefined;

/** Checks that the floating IP is available, and that a router connects its network to that of the load balancer. */
export const floatingIpCheck: CloudCheck = {
  name: "floating IP",
  needed: ({ config }) => poolOf(config) !== undefined || addressOf(config) !== undefined,
  ask: async (context: CheckContext, cloud): Promise<Verdict> => {
    const address = addressOf(context.config);
    return address === undefined
      ? wayVerdict(context, cloud, byNameOrId(poolOf(context.config) ?? ""))
      : givenVerdict(context, cloud, address);
  },
};

async function givenVerdict(context: CheckContext, cloud: OpenStack, address: string): Promise<Verdict> {
  const path = `/v2.0/floatingips?floating_ip_address=${address}`;
  const found = await cloud.list<FloatingIp>("network", path, "floatingips");
  const given = found.find((one) => one.floating_ip_address === address);
  if (given === undefined) {
    const remedy = "correct loadBalancer.floatingIp; openstack floating ip list shows the project's addresses";
    return [{ text: `the project has no floating IP ${address}`, remedy }];
  }
  const isNew = ofType(context.missing, "openstack_networking_floatingip_associate_v2").length > 0;
  if (isNew && given.port_id !== null) {
    return [
      {
        text: `${address} belongs to port ${given.port_id}, which the state of this cluster does not have`,
        remedy: `use another one, or release it: openstack floating ip unset --port ${address}; if it belongs to this cluster: npm run adopt`,
      },
    ];
  }
  const said = await wayVerdict(context, cloud, { id: given.floating_network_id });
  return typeof said === "string" ? address : said;
}

async function wayVerdict(
  { config }: CheckContext,
  cloud: OpenStack,
  from: Pick<NamedNetwork, "name" | "id">,
): Promise<Verdict> {
  const existing = networkOf(config);
  const networks = await networksOf(cloud);
  const externalOf = (named: typeof from) => meantBy({ ...named, external: true }, networks)[0];
  const external = externalOf(from);
  const pool = from.name ?? from.id ?? "";
  if (existing === undefined) {
    const gateway = config.network.kind === "create" ? config.network.externalNetwork : pool;
    // One of them may be given by name, and the other by ID.
    if (gateway === pool || externalOf(byNameOrId(gateway))?.id === (external?.id ?? from.id)) return `of ${pool}`;
    const text = `it comes from ${external?.name ?? pool}, but the router of the nodes leads to ${gateway}`;
    if (addressOf(config) !== undefined) {
      return [{ text, remedy: `set loadBalancer.floatingIp to an address of ${gateway}` }];
    }
    const remedy = `set loadBalancer.floatingIpPool to ${gateway}, or remove it`;
    return [{ text, remedy, changes: [{ path: ["loadBalancer", "floatingIpPool"], value: gateway }] }];
  }
  const [network] = meantBy(existing, networks);
  if (network === undefined || external === undefined) throw new Failure("one of its networks does not exist");
  if (await hasWay(cloud, network, external)) return `of ${pool}`;
  if (network.project_id !== cloud.project.id) {
    throw new Failure(`network ${network.name} belongs to another project, whose routers are not visible`);
  }
  const remedy = `openstack router add subnet ROUTER SUBNET, with a router whose gateway is ${external.name}; or use another network`;
  return [{ text: `no router leads from network ${network.name} to ${external.name}`, remedy }];
}

/** True if a router of the project connects a network to an external one. */
export async function hasWay(cloud: OpenStack, network: Network, external: Network): Promise<boolean> {
  const [ports, routers] = await Promise.all([
    cloud.list<{ device_id: string }>("network", `/v2.0/ports?network_id=${network.id}`, "ports"),
    cloud.list<Router>("network", "/v2.0/routers", "routers"),
  ]);
  const inNetwork = new Set(ports.map(({ device_id: device }) => device));
  return routers.some(
    ({ id, external_gateway_info: gateway }) => inNetwork.has(id) && gateway?.network_id === external.id,
  );
}
