import { Construct } from "constructs";
import type { ResolvedLoadBalancer } from "../../config/sections/load-balancer";
import type { Backends, IApiEndpoint, INodeNetwork, ServedEndpoint } from "../../contracts";
import { toStackPath } from "../../core/paths";
import { selectByNameOrId } from "../by-name-or-id";
import { ExistingNetwork } from "../network/existing";
import { createServerGroup } from "../server";
import { selectClientAddress } from "./address";
import { PortEndpoint, type PortEndpointProps } from "./endpoint";
import { HaproxyServer, type HaproxyServerProps } from "./haproxy-server";
import { getIngressLimits } from "./ingress";
import type { LoadBalancerInputs, LoadBalancerKind } from "./kind";

type Settings = Extract<ResolvedLoadBalancer, { kind: "haproxy" }>;

/** One to three servers that run HAProxy, for clouds without a load balancer service. */
export const haproxy: LoadBalancerKind<Settings> = {
  getSource: () => "security-group",
  create(scope, settings, inputs) {
    const port = { network: resolveNetwork(scope, settings, inputs), securityGroupIds: inputs.securityGroupIds };
    const instances = (settings.virtualAddress ? createSharedAddress : createOwnAddresses)(scope, settings, port);
    return { endpoint: instances.endpoint, serve: (backends) => serve(instances, settings, inputs, backends) };
  },
};

/** Network of the nodes, or another existing network that is connected to it. */
const resolveNetwork = (scope: Construct, { network }: Settings, inputs: LoadBalancerInputs): INodeNetwork =>
  network === undefined
    ? inputs.network
    : new ExistingNetwork(scope, "load-balancer-network", selectByNameOrId(network, "networkId", "name"));

/** Name, port and address of one HAProxy server. */
type Instance = Pick<HaproxyServerProps, "name" | "zone" | "endpoint" | "virtualAddress" | "entrance"> & {
  /** Suffix of its name. */
  readonly suffix: string;
};

/** Settings of a load balancer's servers, with their common endpoint. */
interface Instances {
  readonly endpoint: IApiEndpoint;
  /** Scope of the servers. */
  readonly scope: Construct;
  readonly instances: readonly Instance[];
}

type PortSettings = Pick<PortEndpointProps, "network" | "securityGroupIds">;

/** Each server has its own address, and the cluster's name resolves to all of them. */
function createOwnAddresses(scope: Construct, settings: Settings, port: PortSettings): Instances {
  const { floatingIpPool, floatingIp, ipv6 } = settings;
  const instances = settings.servers.map(({ suffix, zone }) => {
    const name = settings.name + suffix;
    const props = { ...port, name, floatingIpPool, floatingIp, ipv6, servedBy: "haproxy" };
    return { suffix, zone, name, endpoint: new PortEndpoint(scope, `api${suffix}`, props) };
  });
  const [nodeAddress = "", ...otherNodeAddresses] = instances.map(({ endpoint }) => endpoint.nodeAddress);
  const addresses = instances.flatMap(({ endpoint }) => endpoint.addresses);
  const ipv6Props = ipv6 ? { ipv6Addresses: instances.flatMap(({ endpoint }) => endpoint.ipv6Addresses ?? []) } : {};
  return { endpoint: { addresses, ...ipv6Props, nodeAddress, otherNodeAddresses }, scope, instances };
}

/**
 * One address that moves between the servers. It belongs to a port without a server, so that OVN allows the move; each
 * server has its own port, which may use the address too.
 * https://docs.openstack.org/neutron/latest/admin/ovn/virtual_ips.html
 */
function createSharedAddress(parent: Construct, settings: Settings, port: PortSettings): Instances {
  const { name: balancer, floatingIpPool, floatingIp } = settings;
  const outside = { floatingIpPool, floatingIp };
  const endpoint = new PortEndpoint(parent, "api", { ...port, ...outside, name: balancer, servedBy: "keepalived" });
  // A separate scope: a single server uses the endpoint's port itself, and so cannot become one of these.
  const scope = new Construct(parent, "virtual-address");
  const network = { ...port.network, ready: endpoint.ready };
  const servers = settings.servers.map(({ suffix, zone }) => {
    const name = balancer + suffix;
    const props = { ...port, network, name, servedBy: "haproxy", mayUse: endpoint.nodeAddress };
    return { suffix, zone, name, endpoint: new PortEndpoint(scope, `api${suffix}`, props) };
  });
  const members = servers.map((server) => ({ name: server.name, address: server.endpoint.nodeAddress }));
  const virtualAddress = { address: endpoint.nodeAddress, members };
  const entrance = (floatingIpPool ?? floatingIp) === undefined ? undefined : endpoint.addresses[0];
  return { endpoint, scope, instances: servers.map((server) => ({ ...server, virtualAddress, entrance })) };
}

/** Creates the servers. Each one gets a new configuration after the previous one has loaded its own. */
function serve(
  { scope, instances }: Instances,
  settings: Settings,
  inputs: LoadBalancerInputs,
  backends: Backends,
): ServedEndpoint {
  const { name, sshPrivateKeyFile: key, serverGroupPolicy: policy } = settings;
  // A single server with its own address has no group, since it could not join one later.
  const hasGroup = policy !== "none" && (instances.length > 1 || settings.virtualAddress);
  const serverGroupId = hasGroup ? createServerGroup(scope, "load-balancer-group", name, policy) : undefined;
  const servers: HaproxyServer[] = [];
  for (const { suffix, ...instance } of instances) {
    const server = new HaproxyServer(scope, `load-balancer${suffix}`, {
      ...settings,
      ...instance,
      ...inputs.deletion,
      virtualAddress: instance.virtualAddress,
      sshHost: selectClientAddress(instance.endpoint, inputs.access, "ssh"),
      sshPrivateKeyFile: key === undefined ? undefined : toStackPath(scope, key),
      serverGroupId,
      backends,
      ingressLimits: getIngressLimits(settings.ingress),
      after: servers.slice(-1).map(({ done }) => done),
      knownHostsDir: inputs.knownHostsDir,
      timeoutSeconds: inputs.timeoutSeconds,
    });
    servers.push(server);
  }
  const last = servers.at(-1);
  if (last === undefined) throw new Error("a load balancer needs a server");
  const named = servers.map(({ done }, i) => [`apply_haproxy_config${i === 0 ? "" : `_${i + 1}`}`, done] as const);
  return {
    resources: servers.flatMap(({ resources }) => resources),
    done: last.done,
    newServers: servers.flatMap(({ newServers }) => newServers),
    known: Object.fromEntries(named),
  };
}
