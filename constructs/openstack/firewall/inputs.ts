import { getValueAt } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../../config/cluster";
import { isIpv6 } from "../../config/ip";
import { listPools } from "../../config/nodes";
import { NODE_PORT_RANGE } from "../../config/primitives";
import { listNodeServices, type Protocol } from "../../machine/node-services";
import { getLoadBalancerSource } from "../load-balancer";
import type { FirewallInputs, OwnRule } from "./rules";

/** Inputs of the rules, from the config of a cluster and the IDs of more groups for its workers. */
export const buildFirewallInputs = (
  config: ResolvedClusterConfig,
  extraWorkerGroupIds: readonly string[] = [],
): FirewallInputs => ({
  access: config.access,
  cni: config.cni.kind,
  services: listNodeServices(config),
  own: [
    ...buildOwnRules(config.access, config.cloudProvider.loadBalancers?.sources),
    // After the file's own rules: a running cluster that has opened one of these ports keeps its rule.
    ...(config.cloudProvider.serviceAddresses === undefined ? [] : buildServiceRules(config.access)),
    ...(sendsToNodePorts(config.cni) ? NODE_PORTS : []),
  ],
  keepsWorkersGroup:
    (extraWorkerGroupIds.length > 0 || config.workers.some(({ securityGroups }) => securityGroups.length > 0)) &&
    // The provider looks groups up by name, and fails if two have it.
    !listPools(config).some(({ securityGroups }) => securityGroups.includes(`${config.name}-workers`)),
  monitoring: config.access.monitoring,
  loadBalancer: getLoadBalancerSource(config.loadBalancer),
  virtualAddress: "virtualAddress" in config.loadBalancer && config.loadBalancer.virtualAddress,
  ingress: config.loadBalancer.ingress,
});

/** Node ports, from the nodes. */
export const NODE_PORTS: readonly OwnRule[] = (["tcp", "udp"] as const).map((protocol) => ({
  group: "nodes",
  name: `node-ports-${protocol}`,
  protocol,
  ports: NODE_PORT_RANGE,
}));

/**
 * True if a pod's packets for a node port of another node go there. By default, Cilium connects the pod's socket to an
 * endpoint instead.
 */
const sendsToNodePorts = ({ kind, cilium: { values } }: ResolvedClusterConfig["cni"]): boolean =>
  kind === "flannel" ||
  (kind === "cilium" &&
    (values["kubeProxyReplacement"] === false || getValueAt(values, ["socketLB", "hostNamespaceOnly"]) === true));

const GROUP_BY_TARGET = { nodes: "nodes", controlPlanes: "control-plane", workers: "workers" } as const;

/**
 * Neutron treats a protocol's number like its name. ESP gets the name, which Cilium's own rule has, so that duplicates
 * are found.
 */
const toProtocol = (protocol: "tcp" | "udp" | "icmp" | number): Protocol =>
  typeof protocol === "number" ? (protocol === 50 ? "esp" : `${protocol}`) : protocol;

/**
 * Traffic to addresses that workers have for Services. A rule cannot tell these from a node's own address, so only ports are open on
 * which nodes serve nothing themselves.
 */
export const buildServiceRules = ({
  ingress: from,
}: Pick<ResolvedClusterConfig["access"], "ingress">): readonly OwnRule[] =>
  from.every(isIpv6)
    ? []
    : [
        { group: "workers", name: "http", protocol: "tcp", ports: [80, 80], from },
        { group: "workers", name: "https", protocol: "tcp", ports: [443, 443], from },
      ];

/** Traffic that `access.nodePorts` and `access.rules` allow, and that of load balancers which Kubernetes creates. */
export const buildOwnRules = (
  { nodePorts, rules }: Pick<ResolvedClusterConfig["access"], "nodePorts" | "rules">,
  loadBalancers: readonly string[] = [],
): readonly OwnRule[] => [
  ...NODE_PORTS.map((rule) => ({ ...rule, from: [...new Set([...nodePorts, ...loadBalancers])] })),
  ...rules.map(({ to, protocol, port, endPort = port, from }): OwnRule => {
    const ports = port === undefined || endPort === undefined ? undefined : ([port, endPort] as const);
    return {
      group: GROUP_BY_TARGET[to],
      name: ["own", protocol, ...new Set(ports)].join("-"),
      protocol: toProtocol(protocol),
      ...(ports === undefined ? {} : { ports }),
      from,
    };
  }),
];
