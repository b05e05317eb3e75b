import type { Backend, Backends } from "../../contracts";

/** Port of a load balancer with its backends. */
export interface Route {
  readonly name: "kubernetes-api" | "talos-api" | "ingress-http" | "ingress-https";
  readonly port: number;
  readonly nodes: readonly Backend[];
  /** Port of the nodes. */
  readonly to: number;
}

/** The ports of a cluster: both APIs and, if wanted, ingress. */
export function listRoutes({ controlPlanes, ingress }: Backends<Backend>): readonly Route[] {
  const apis: Route[] = [
    { name: "kubernetes-api", port: 6443, nodes: controlPlanes, to: 6443 },
    { name: "talos-api", port: 50000, nodes: controlPlanes, to: 50000 },
  ];
  if (ingress === undefined) return apis;
  return [
    ...apis,
    { name: "ingress-http", port: 80, nodes: ingress.nodes, to: ingress.httpNodePort },
    { name: "ingress-https", port: 443, nodes: ingress.nodes, to: ingress.httpsNodePort },
  ];
}

/** True for ports 80 and 443. */
export const isIngress = ({ name }: Route): boolean => name.startsWith("ingress-");
