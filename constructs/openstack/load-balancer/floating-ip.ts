import type { ITerraformDependable } from "cdktf";
import type { Construct } from "constructs";
import { DataOpenstackNetworkingFloatingipV2 } from "@cdktf/provider-openstack/data-openstack-networking-floatingip-v2";
import { DataOpenstackNetworkingNetworkV2 } from "@cdktf/provider-openstack/data-openstack-networking-network-v2";
import { NetworkingFloatingipAssociateV2 } from "@cdktf/provider-openstack/networking-floatingip-associate-v2";
import {
  NetworkingFloatingipV2,
  type NetworkingFloatingipV2Config,
} from "@cdktf/provider-openstack/networking-floatingip-v2";
import { stripBraces } from "../../core/expression";
import { lookupBy } from "../by-name-or-id";

interface FloatingIpProps {
  /** Description of a new floating IP. */
  readonly name: string;
  readonly portId: string;
  /** Resources that connect the port to the external network. */
  readonly ready: readonly ITerraformDependable[];
  /**
   * External network for a new floating IP, by name or ID.
   *
   * @default - no new floating IP
   */
  readonly floatingIpPool?: string | undefined;
  /**
   * Address of an existing floating IP.
   *
   * @default - no existing floating IP
   */
  readonly floatingIp?: string | undefined;
}

/** Floating IP of a port, new or existing; undefined for a port without one. */
export function attachFloatingIp(scope: Construct, props: FloatingIpProps): string | undefined {
  const { floatingIpPool: pool, floatingIp: address } = props;
  if (address !== undefined) return associateExisting(scope, address, props);
  if (pool === undefined) return undefined;
  return createFloatingIp(scope, resolveFloatingIpPool(scope, pool), props);
}

/** Creates a floating IP for a port. */
export const createFloatingIp = (
  scope: Construct,
  pool: FloatingIpPool,
  { name, portId, ready }: FloatingIpProps,
): string =>
  new NetworkingFloatingipV2(scope, "floating-ip", {
    ...pool,
    portId,
    description: name,
    lifecycle: { ignoreChanges: ["pool", "value_specs"] },
    dependsOn: [...ready],
  }).address;

/** Uses an existing floating IP, but refuses one of another port, from which Neutron would remove it. */
function associateExisting(scope: Construct, address: string, { portId, ready }: FloatingIpProps): string {
  const found = new DataOpenstackNetworkingFloatingipV2(scope, "given-floating-ip", { address });
  const port = `${stripBraces(found.fqn)}.port_id`;
  return new NetworkingFloatingipAssociateV2(scope, "floating-ip-association", {
    floatingIp: address,
    portId,
    lifecycle: {
      precondition: [
        {
          condition: `\${${port} == "" || ${port} == ${stripBraces(portId)}}`,
          errorMessage: `floating IP ${address} belongs to port \${${port}}, which is not the port of this cluster's API: use another floating IP, or release it with "openstack floating ip unset --port ${address}"`,
        },
      ],
    },
    dependsOn: [...ready],
  }).floatingIp;
}

/** Arguments for a floating IP from an external network. */
export type FloatingIpPool = Pick<NetworkingFloatingipV2Config, "pool" | "valueSpecs">;

/**
 * Arguments for a floating IP from an external network, by name or ID.
 *
 * The provider accepts pools by name only, and uses the first network with that name, which may be an internal one of
 * the project. The content of `value_specs` overrides this in the request.
 * https://github.com/terraform-provider-openstack/terraform-provider-openstack/blob/v1.54.1/openstack/util.go#L18
 */
export function resolveFloatingIpPool(scope: Construct, pool: string): FloatingIpPool {
  const { name, id } = new DataOpenstackNetworkingNetworkV2(scope, "floating-ip-pool", {
    ...lookupBy(pool, "networkId"),
    external: true,
  });
  return { pool: name, valueSpecs: { floating_network_id: id } };
}
