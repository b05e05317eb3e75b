/** Ports 80 and 443 of a load balancer. */
import { INGRESS_LIMITS, type ResolvedLoadBalancer } from "../../config/sections/load-balancer";
import type { Backends, INodePool } from "../../contracts";

/** Limits of the connections on ports 80 and 443. */
export interface IngressLimits {
  /** Maximum number of connections on each of the two ports; further ones wait. */
  readonly maxConnections: number;
  /** Idle timeout of a connection, in seconds. */
  readonly idleSeconds: number;
  /** Send the PROXY protocol, version 2, to the ingress controller. */
  readonly sendProxy: boolean;
}

/** Default limits. */
export const DEFAULT_LIMITS: IngressLimits = { ...INGRESS_LIMITS, sendProxy: false };

type Ingress = Extract<ResolvedLoadBalancer, { kind: "haproxy" | "octavia" }>["ingress"];

/** Limits of the cluster file. */
export const getIngressLimits = (ingress: Ingress): IngressLimits =>
  ingress === undefined
    ? DEFAULT_LIMITS
    : {
        maxConnections: ingress.maxConnections,
        idleSeconds: ingress.idleSeconds,
        sendProxy: ingress.proxyProtocol,
      };

/** Backends of ports 80 and 443: the nodes of the pool that the file names. */
export function getIngressBackends(
  ingress: ResolvedLoadBalancer["ingress"],
  pools: readonly INodePool[],
): Pick<Backends, "ingress"> {
  if (ingress === undefined) return {};
  const { pool: name, ...ports } = ingress;
  const pool = pools.find((one) => one.machineType === "worker" && one.name === name);
  return { ingress: { nodes: pool?.nodes ?? [], ...ports } };
}
