import type { OpenStack } from "../../runtime/openstack/client";
import { missingOffers } from "../../runtime/openstack/octavia";
import { unlessDenied } from "../../runtime/openstack/refusal";
import { Failure } from "../../runtime/result";
import type { Settings } from "./cloud-conf";

/** Load balancers that Kubernetes creates; an empty text leaves the choice to the cloud. */
export interface BalancerInput {
  /** External network, by name or ID; empty for load balancers without a floating IP. */
  readonly floatingIpPool: string;
  /** Subnet of it, by name or ID. */
  readonly floatingSubnet: string;
  readonly provider: "amphora" | "ovn";
  readonly flavor: string;
  readonly zone: string;
}

interface Port {
  readonly fixed_ips: readonly { readonly subnet_id: string; readonly ip_address: string }[];
}

/** Refuses names with which the controller would start, and every Service stay pending. */
export async function refuseMissingOffers(cloud: OpenStack, wanted: BalancerInput): Promise<void> {
  // The test of the credential tells more about a login that Octavia refuses.
  const [first] = await unlessDenied(missingOffers(cloud, ["cloudProvider", "loadBalancers"], wanted));
  if (first !== undefined) throw new Failure(`${first.text}: ${first.remedy}; then apply again`);
}

/** Settings of load balancers; they and the nodes are in the same subnet, since nodes have no provider ID to find it by. */
export async function balancerSettings(
  cloud: OpenStack,
  port: string,
  { floatingIpPool: pool, floatingSubnet, provider, flavor, zone }: BalancerInput,
): Promise<Settings> {
  const { port: found } = await cloud.get<{ readonly port: Port }>("network", `/v2.0/ports/${port}`);
  const network = pool === "" ? undefined : await idOf(cloud, "networks", pool, "&router:external=True");
  return {
    // Neutron may list an IPv6 address first.
    "subnet-id": found.fixed_ips.find((one) => !one.ip_address.includes(":"))?.subnet_id,
    "lb-provider": provider,
    // https://docs.openstack.org/ovn-octavia-provider/latest/admin/driver.html#limitations-of-the-ovn-provider-driver
    "lb-method": provider === "ovn" ? "SOURCE_IP_PORT" : undefined,
    "flavor-id": flavor,
    "availability-zone": zone,
    "floating-network-id": network,
    "floating-subnet-id":
      floatingSubnet === "" ? undefined : await idOf(cloud, "subnets", floatingSubnet, `&network_id=${network ?? ""}`),
    // Without a network for floating IPs, the controller would take any external one that it finds.
    "internal-lb": network === undefined ? true : undefined,
    // Otherwise a node that has failed would get connections for ever.
    "create-monitor": true,
  };
}

/** ID of a network or subnet, given by name or ID. */
async function idOf(cloud: OpenStack, kind: "networks" | "subnets", name: string, filter: string): Promise<string> {
  const by = (key: string) =>
    cloud.list<{ readonly id: string }>("network", `/v2.0/${kind}?${key}=${encodeURIComponent(name)}${filter}`, kind);
  const named = await by("name");
  const found = named.length > 0 ? named : await by("id");
  if (found.length === 1 && found[0] !== undefined) return found[0].id;
  throw new Failure(
    `${found.length === 0 ? "no" : "more than one"} external ${kind === "networks" ? "network" : "subnet"} is called ${name}; cloudProvider.loadBalancers of the cluster file needs one: see 'openstack ${kind.slice(0, -1)} list'`,
  );
}
