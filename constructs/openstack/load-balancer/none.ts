import { Lazy } from "cdktf";
import { Construct } from "constructs";
import type { ResolvedLoadBalancer } from "../../config/sections/load-balancer";
import type { Backends, ILoadBalancer, ServedEndpoint } from "../../contracts";
import { TerraformData } from "../../core/terraform-data";
import { PortEndpoint } from "./endpoint";
import { attachFloatingIp } from "./floating-ip";
import type { LoadBalancerInputs, LoadBalancerKind } from "./kind";

type Settings = Extract<ResolvedLoadBalancer, { kind: "none" }>;

/** No load balancer: the APIs are at the control planes. */
export const none: LoadBalancerKind<Settings> = {
  // The access lists apply to the control planes.
  getSource: () => ({ cidrs: [] }),
  create: (scope, settings, inputs) =>
    (settings.virtualAddress ? createSharedEndpoint : createSingleEndpoint)(scope, settings, inputs),
};

/** The port of the only control plane, or a floating IP on it. */
function createSingleEndpoint(scope: Construct, settings: Settings, inputs: LoadBalancerInputs): ILoadBalancer {
  // The port is created after everything that needs its addresses.
  let addresses = { inside: "", outside: "" };
  const nodeAddress = Lazy.stringValue({ produce: () => addresses.inside });
  const hasFloatingIp = settings.floatingIp !== undefined || settings.floatingIpPool !== undefined;
  return {
    endpoint: {
      addresses: [hasFloatingIp ? Lazy.stringValue({ produce: () => addresses.outside }) : nodeAddress],
      nodeAddress,
    },
    serve(backends) {
      const { address: inside = "", portId = "" } = backends.controlPlanes[0] ?? {};
      const floatingIp = attachFloatingIp(new Construct(scope, "api"), {
        ...settings,
        portId,
        ready: inputs.network.ready,
      });
      addresses = { inside, outside: floatingIp ?? inside };
      return awaitServers(scope, backends);
    },
  };
}

/**
 * Address that the control planes share. It belongs to a port without a server, so that OVN allows it to move.
 * https://docs.openstack.org/neutron/latest/admin/ovn/virtual_ips.html
 */
function createSharedEndpoint(scope: Construct, settings: Settings, inputs: LoadBalancerInputs): ILoadBalancer {
  const { network, securityGroupIds } = inputs;
  const endpoint = new PortEndpoint(scope, "api", {
    ...settings,
    network,
    securityGroupIds,
    servedBy: "control planes",
  });
  return { endpoint, sharedAddress: endpoint.nodeAddress, serve: (backends) => awaitServers(scope, backends) };
}

const awaitServers = (scope: Construct, { servers = [] }: Backends): ServedEndpoint => ({
  resources: [],
  done: new TerraformData(scope, "load-balancer", { dependsOn: [...servers] }),
  known: {},
});
