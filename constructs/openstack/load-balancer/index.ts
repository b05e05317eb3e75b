import type { Construct } from "constructs";
import type { ResolvedLoadBalancer } from "../../config/sections/load-balancer";
import type { ILoadBalancer, LoadBalancerSource } from "../../contracts";
import { external } from "./external";
import { haproxy } from "./haproxy";
import type { LoadBalancerInputs, LoadBalancerKind } from "./kind";
import { none } from "./none";
import { octavia } from "./octavia";

/** Kinds of load balancers; the compiler reports a kind of the cluster file that is missing here. */
const KINDS = { haproxy, octavia, external, none } satisfies {
  readonly [K in ResolvedLoadBalancer["kind"]]: LoadBalancerKind<Extract<ResolvedLoadBalancer, { kind: K }>>;
};

const getKind = (settings: ResolvedLoadBalancer): LoadBalancerKind<ResolvedLoadBalancer> => KINDS[settings.kind];

/** Sources of the load balancer's connections to nodes, for the firewall, which is created before it. */
export const getLoadBalancerSource = (settings: ResolvedLoadBalancer): LoadBalancerSource =>
  getKind(settings).getSource(settings);

/** The load balancer that the cluster file describes. */
export const createLoadBalancer = (
  scope: Construct,
  settings: ResolvedLoadBalancer,
  inputs: LoadBalancerInputs,
): ILoadBalancer => getKind(settings).create(scope, settings, inputs);
