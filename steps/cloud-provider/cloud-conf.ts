import { ignoreDenied } from "../../runtime/openstack/api-error";
import type { OpenStack } from "../../runtime/openstack/client";
import type { CredentialKey } from "../../runtime/openstack/consumers";
import type { Port } from "../../runtime/openstack/made-by-kubernetes";
import { findMissingOffers } from "../../runtime/openstack/octavia";
import { Failure } from "../../runtime/result";

/** Keys of a section; undefined ones are left out. */
export type Settings = Readonly<Record<string, string | number | boolean | undefined>>;

/** https://pkg.go.dev/gopkg.in/gcfg.v1: quotes and backslashes are escaped by backslashes. */
const quote = (value: string): string => `"${value.replace(/["\\]/g, "\\$&")}"`;

const renderSection = (name: string, settings: Settings): string =>
  [
    `[${name}]`,
    ...Object.entries(settings).flatMap(([key, value]) =>
      value === undefined || value === "" ? [] : [`${key} = ${quote(String(value))}`],
    ),
    "",
  ].join("\n");

/**
 * Configuration of the programs of cloud-provider-openstack, with the login of a credential.
 *
 * https://github.com/kubernetes/cloud-provider-openstack/blob/v1.36.0/docs/openstack-cloud-controller-manager/using-openstack-cloud-controller-manager.md#config-openstack-cloud-controller-manager
 */
export function renderCloudConf(
  cloud: OpenStack,
  { id, secret }: CredentialKey,
  name: string,
  settings: Settings,
): string {
  const { credentials } = cloud;
  const global = {
    "auth-url": credentials.url,
    region: cloud.region,
    "os-endpoint-type": credentials.interface,
    "tls-insecure": credentials.verify === false ? true : undefined,
    "application-credential-id": id,
    "application-credential-secret": secret,
  };
  return renderSection("Global", global) + renderSection(name, settings);
}

/** The credential in a cloud.conf; undefined if it has none. */
export function parseCredentialKey(conf: string): CredentialKey | undefined {
  const readValue = (key: string) =>
    new RegExp(`^application-credential-${key} = "(.*)"$`, "m").exec(conf)?.[1]?.replace(/\\(.)/g, "$1");
  const [id, secret] = [readValue("id"), readValue("secret")];
  return id === undefined || secret === undefined ? undefined : { id, secret };
}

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

/** Refuses names with which the controller would start, and every Service stay pending. */
export async function refuseMissingOffers(cloud: OpenStack, desired: BalancerInput): Promise<void> {
  // The test of the credential tells more about a login that Octavia refuses.
  const [first] = await ignoreDenied(findMissingOffers(cloud, ["cloudProvider", "loadBalancers"], desired));
  if (first !== undefined) throw new Failure(`${first.text}: ${first.remedy}; then apply again`);
}

/** Settings of load balancers; they and the nodes are in the same subnet, since nodes have no provider ID to find it by. */
export async function buildBalancerSettings(
  cloud: OpenStack,
  port: string,
  { floatingIpPool: pool, floatingSubnet, provider, flavor, zone }: BalancerInput,
): Promise<Settings> {
  const { port: found } = await cloud.get<{ readonly port: Required<Port> }>("network", `/v2.0/ports/${port}`);
  const network = pool === "" ? undefined : await resolveId(cloud, "networks", pool, "&router:external=True");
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
      floatingSubnet === ""
        ? undefined
        : await resolveId(cloud, "subnets", floatingSubnet, `&network_id=${network ?? ""}`),
    // Without a network for floating IPs, the controller would take any external one that it finds.
    "internal-lb": network === undefined ? true : undefined,
    // Otherwise a node that has failed would get connections forever.
    "create-monitor": true,
  };
}

/** ID of a network or subnet, given by name or ID. */
async function resolveId(
  cloud: OpenStack,
  kind: "networks" | "subnets",
  name: string,
  filter: string,
): Promise<string> {
  const listBy = (key: string) =>
    cloud.list<{ readonly id: string }>("network", `/v2.0/${kind}?${key}=${encodeURIComponent(name)}${filter}`, kind);
  const named = await listBy("name");
  const found = named.length > 0 ? named : await listBy("id");
  if (found.length === 1 && found[0] !== undefined) return found[0].id;
  throw new Failure(
    `${found.length === 0 ? "no" : "more than one"} external ${kind === "networks" ? "network" : "subnet"} is called ${name}; cloudProvider.loadBalancers of the cluster file needs one: see 'openstack ${kind.slice(0, -1)} list'`,
  );
}
