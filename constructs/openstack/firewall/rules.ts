import { canonicalize, isIpv4, isIpv6 } from "../../config/ip";
import type { IngressPorts, LoadBalancerSource } from "../../contracts";
import { ETCD_METRICS_PORT, KUBE_PROXY_METRICS_PORT } from "../../machine/metrics";
import type { NodeService, Protocol } from "../../machine/node-services";

/** Security groups of a cluster, with their descriptions in Neutron. Running clusters have these texts. */
export const GROUPS = {
  "load-balancer": "Kubernetes API and Talos API, from the admin networks and the nodes",
  nodes: "Every node of the cluster",
  "control-plane": "The nodes that run etcd and the Kubernetes API",
  workers: "The nodes that are no control planes, for rules of the cluster file",
} as const;

/** Name of a group. */
export type GroupName = keyof typeof GROUPS;

/** The other end of the traffic: always a network or a group. */
export type Remote = { readonly group: GroupName } | { readonly cidr: string; readonly key: string };

/** One rule of one group. */
export interface FirewallRule {
  readonly group: GroupName;
  readonly direction: "ingress" | "egress";
  readonly ethertype: "IPv4" | "IPv6";
  /** Service on the port; part of the rule's id. */
  readonly name: string;
  readonly description: string;
  readonly protocol?: Protocol;
  readonly ports?: readonly [number, number];
  readonly remote: Remote;
}

/**
 * Groups of a cluster: a load balancer outside this program has none, and workers have one if there is a rule for them.
 *
 * A group may be kept without a rule: OpenTofu deletes a group before it removes it from an existing port, which Neutron
 * refuses.
 */
export const listGroups = (inputs: FirewallInputs): readonly GroupName[] => [
  ...(inputs.loadBalancer === "security-group" || inputs.loadBalancer.keepsGroup === true
    ? (["load-balancer"] as const)
    : []),
  "nodes",
  "control-plane",
  ...(hasWorkerRules(inputs) || inputs.keepsWorkersGroup === true ? (["workers"] as const) : []),
];

/** True if a rule is for workers only. */
export const hasWorkerRules = ({ own = [] }: FirewallInputs): boolean => own.some(({ group }) => group === "workers");

/** Additional traffic that the cluster file allows. */
export interface OwnRule extends NodeService {
  /** Group whose ports accept the traffic. */
  readonly group: Exclude<GroupName, "load-balancer">;
  /**
   * Networks that the traffic comes from.
   *
   * @default - the nodes
   */
  readonly from?: readonly string[] | undefined;
}

/** Settings that determine the rules. */
export interface FirewallInputs {
  /** Networks with access to the APIs, to the load balancer by SSH, and to ports 80 and 443. Only its own group admits IPv6 ones. */
  readonly access: {
    readonly kubernetesApi: readonly string[];
    readonly talosApi: readonly string[];
    readonly ssh: readonly string[];
    readonly ingress: readonly string[];
  };
  /** Pod network, which determines the ports between nodes. */
  readonly cni: "cilium" | "flannel" | "none";
  /**
   * Additional services between the nodes.
   *
   * @default - none
   */
  readonly services?: readonly NodeService[];
  /**
   * Additional traffic that the cluster file allows.
   *
   * @default - none
   */
  readonly own?: readonly OwnRule[];
  /**
   * True if ports of workers get other groups too, so that the group for workers must outlive its last rule.
   *
   * @default false
   */
  readonly keepsWorkersGroup?: boolean;
  /**
   * True to let the nodes read each other's metrics.
   *
   * @default false
   */
  readonly monitoring?: boolean;
  /** Sources of the load balancer's connections to nodes. */
  readonly loadBalancer: LoadBalancerSource;
  /**
   * True if the load balancer has several servers with a shared address.
   *
   * @default false
   */
  readonly virtualAddress?: boolean;
  /**
   * Node ports for ports 80 and 443 of the load balancer.
   *
   * @default - closed
   */
  readonly ingress?: Pick<IngressPorts, "httpNodePort" | "httpsNodePort"> | undefined;
}

type Service = readonly [name: string, protocol: Protocol, from?: number, to?: number];

/** Ports between nodes by pod network. https://docs.cilium.io/en/stable/operations/system_requirements/ */
const CNI_SERVICES: Record<FirewallInputs["cni"], readonly Service[]> = {
  cilium: [
    ["cilium-vxlan", "udp", 8472],
    ["cilium-health", "tcp", 4240],
    ["cilium-health-ping", "icmp"],
    ["hubble", "tcp", 4244],
  ],
  flannel: [["flannel-vxlan", "udp", 4789]], // the port that Talos configures, not flannel's own 8472
  // It is unknown which ports the pod network will need, and all of these machines belong to the cluster.
  none: [
    ["any-tcp", "tcp", 1, 65535],
    ["any-udp", "udp", 1, 65535],
    ["any-icmp", "icmp"],
  ],
};

const KUBERNETES_API: Service = ["kubernetes-api", "tcp", 6443];
const TALOS_API: Service = ["talos-api", "tcp", 50000];

/** Ports of Talos and Kubernetes between the nodes. https://docs.siderolabs.com/talos/v1.13/networking/ingress-firewall/ */
const SERVICES: readonly (readonly [group: GroupName, from: GroupName, ...services: Service[]])[] = [
  ["control-plane", "nodes", KUBERNETES_API, ["trustd", "tcp", 50001]],
  ["control-plane", "control-plane", ["etcd", "tcp", 2379, 2380]],
  ["nodes", "control-plane", TALOS_API], // apid of a control plane forwards requests
  ["nodes", "nodes", ["kubelet", "tcp", 10250]],
];

/** Ports with metrics. Requests of a Prometheus in a pod have the address of its node. */
const METRICS: typeof SERVICES = [
  [
    "control-plane",
    "nodes",
    ["etcd-metrics", "tcp", ETCD_METRICS_PORT],
    ["kube-controller-manager", "tcp", 10257],
    ["kube-scheduler", "tcp", 10259],
  ],
  ["nodes", "nodes", ["node-exporter", "tcp", 9100], ["kube-proxy", "tcp", KUBE_PROXY_METRICS_PORT]],
];

const buildGroupRules = (table: typeof SERVICES): FirewallRule[] =>
  table.flatMap(([group, from, ...services]) => services.map((s) => buildIngressRule(group, { group: from }, s)));

/** All rules of a cluster: the services, and who may use them. */
export function buildFirewallRules(inputs: FirewallInputs): FirewallRule[] {
  const { cni, services: extraServices = [], own = [], monitoring = false } = inputs;
  return removeDuplicates([
    ...buildGroupRules(SERVICES),
    ...[...CNI_SERVICES[cni], ...extraServices.map(toService)].map((service) =>
      buildIngressRule("nodes", { group: "nodes" }, service),
    ),
    ...(inputs.loadBalancer === "security-group"
      ? buildOwnLoadBalancerRules(inputs)
      : buildExternalLoadBalancerRules(inputs, inputs.loadBalancer)),
    ...own.flatMap(expandOwnRule),
    // After the file's own rules: a running cluster that has opened one of these ports keeps its rule.
    ...(monitoring ? buildGroupRules(METRICS) : []),
    ...listGroups(inputs).flatMap(buildEgressRules),
  ]);
}

/** Removes duplicates, which Neutron refuses even if their descriptions differ. */
function removeDuplicates(rules: readonly FirewallRule[]): FirewallRule[] {
  const keys = rules.map((rule) => JSON.stringify({ ...rule, name: "", description: "" }));
  return rules.filter((_, i) => keys.indexOf(keys[i] ?? "") === i);
}

const toService = ({ name, protocol, ports }: NodeService): Service => [name, protocol, ...(ports ?? [])];

const expandOwnRule = ({ group, from, ...rule }: OwnRule): FirewallRule[] =>
  from === undefined
    ? [buildIngressRule(group, { group: "nodes" }, toService(rule))]
    : allowFromNetworks(group, from, toService(rule));

/** VRRP, which assigns the address to a server, and SSH to the others through that server. */
const SHARED_ADDRESS: readonly Service[] = [
  ["vrrp", "vrrp"],
  ["ssh", "tcp", 22],
];

/** The access lists apply to the load balancer, which has its own group. */
function buildOwnLoadBalancerRules({ access, virtualAddress = false, ingress: ports }: FirewallInputs): FirewallRule[] {
  const allowClients = (cidrs: readonly string[], service: Service) =>
    allowFromNetworks("load-balancer", cidrs, service);
  return [
    ...(virtualAddress ? SHARED_ADDRESS : []).map((service) =>
      buildIngressRule("load-balancer", { group: "load-balancer" }, service),
    ),
    buildIngressRule("load-balancer", { group: "nodes" }, KUBERNETES_API),
    ...[KUBERNETES_API, TALOS_API].map((api) => buildIngressRule("control-plane", { group: "load-balancer" }, api)),
    ...allowClients(access.ssh, ["ssh", "tcp", 22]),
    ...allowClients(access.kubernetesApi, KUBERNETES_API),
    ...allowClients(access.talosApi, TALOS_API),
    ...(ports === undefined
      ? []
      : [
          ...allowClients(access.ingress, ["http", "tcp", 80]),
          ...allowClients(access.ingress, ["https", "tcp", 443]),
          ...listNodePortServices(ports).map((port) => buildIngressRule("nodes", { group: "load-balancer" }, port)),
        ]),
  ];
}

/**
 * The access lists apply to the control planes, since a load balancer outside this program may keep the addresses of
 * clients. If it hides them, node ports are closed to clients, which could forge the header of the PROXY protocol there.
 */
function buildExternalLoadBalancerRules(
  { access, ingress: ports }: FirewallInputs,
  { cidrs: sources, hidesClients = false }: Exclude<LoadBalancerSource, string>,
): FirewallRule[] {
  const addSources = (cidrs: readonly string[]) => [...new Set([...sources, ...cidrs])];
  const ingressSources = addSources(hidesClients ? [] : access.ingress);
  return [
    ...allowFromNetworks("control-plane", addSources(access.kubernetesApi), KUBERNETES_API),
    ...allowFromNetworks("control-plane", addSources(access.talosApi), TALOS_API),
    ...(ports ? listNodePortServices(ports) : []).flatMap((port) => allowFromNetworks("nodes", ingressSources, port)),
  ];
}

const listNodePortServices = (ports: Pick<IngressPorts, "httpNodePort" | "httpsNodePort">): readonly Service[] => [
  ["ingress-http", "tcp", ports.httpNodePort],
  ["ingress-https", "tcp", ports.httpsNodePort],
];

/** IPv6 ends at the load balancer: nodes may have public IPv6 addresses, which stay closed. */
const allowFromNetworks = (group: GroupName, cidrs: readonly string[], service: Service): FirewallRule[] =>
  cidrs
    .filter((cidr) => group === "load-balancer" || isIpv4(cidr))
    .map(canonicalize)
    .map((cidr) => buildIngressRule(group, { cidr, key: formatCidrKey(cidr) }, service));

/** Part of a rule's address in the state. */
const formatCidrKey = (cidr: string): string =>
  isIpv6(cidr) ? `ipv6-${cidr.replace(/\W/g, "-")}` : cidr.replace(/\D/g, "-");

const buildIngressRule = (
  group: GroupName,
  remote: Remote,
  [name, protocol, from, to = from]: Service,
): FirewallRule => ({
  group,
  direction: "ingress",
  ethertype: "cidr" in remote && isIpv6(remote.cidr) ? "IPv6" : "IPv4",
  name,
  description: name,
  protocol,
  ...(from === undefined || to === undefined ? {} : { ports: [from, to] as const }),
  remote,
});

const buildEgressRules = (group: GroupName): FirewallRule[] =>
  (["IPv4", "IPv6"] as const).map((ethertype) => ({
    group,
    direction: "egress",
    ethertype,
    name: "any",
    description: "everything may leave",
    remote: { cidr: ethertype === "IPv4" ? "0.0.0.0/0" : "::/0", key: ethertype.toLowerCase() },
  }));
