import { getValueAt, type KeyPath } from "../../runtime/common/json";
import type { ResolvedClusterConfig } from "../config/cluster";
import { listPools } from "../config/nodes";

/** Neutron's name of a protocol, or its number as text. */
export type Protocol = "tcp" | "udp" | "icmp" | "esp" | "vrrp" | `${number}`;

/** A port, or a protocol without ports, that nodes use. */
export interface NodeService {
  /** Purpose; part of the address of its rule in the state. */
  readonly name: string;
  readonly protocol: Protocol;
  /** First and last port; none for a protocol without ports. */
  readonly ports?: readonly [number, number];
}

type NodeServiceSections = Pick<ResolvedClusterConfig, "access" | "cni" | "controlPlane" | "workers" | "patches">;

/**
 * Ports between nodes for Cilium's values, KubeSpan in a patch, and `access.nodes`.
 *
 * These are in addition to the ports that are always open for the pod network: if the tunnel of a running cluster is
 * changed, both ports are needed for a while.
 */
export function listNodeServices(config: NodeServiceSections): readonly NodeService[] {
  return [
    ...(config.cni.kind === "cilium" ? listCiliumServices(config.cni.cilium.values) : []),
    ...(usesKubeSpan(config) ? [createPortService("kubespan", "udp", KUBESPAN_PORT)] : []),
    ...config.access.nodes.map(({ port, endPort, protocol }): NodeService => {
      const ports = endPort === undefined ? `${port}` : `${port}-${endPort}`;
      return { name: `own-${protocol}-${ports}`, protocol, ports: [port, endPort ?? port] };
    }),
  ];
}

/** https://docs.siderolabs.com/talos/v1.13/networking/kubespan/ */
const KUBESPAN_PORT = 51820;

const createPortService = (name: string, protocol: "tcp" | "udp", port: number): NodeService => ({
  name,
  protocol,
  ports: [port, port],
});

/**
 * Ports between nodes for Cilium's Helm values.
 *
 * Ports: https://docs.cilium.io/en/stable/operations/system_requirements/#firewall-rules
 * Values and their defaults: https://docs.cilium.io/en/stable/helm-reference/
 */
export function listCiliumServices(values: unknown): readonly NodeService[] {
  const getValue = (...path: KeyPath) => getValueAt(values, path);
  const isTrue = (...path: KeyPath) => getValue(...path) === true;
  const getPort = (fallback: number, ...path: KeyPath) => {
    const configured = Number(getValue(...path));
    return Number.isInteger(configured) && configured > 0 && configured < 65536 ? configured : fallback;
  };
  const services: NodeService[] = [];
  const geneve = getValue("tunnelProtocol") === "geneve";
  const tunnel = getPort(geneve ? 6081 : 8472, "tunnelPort");
  if (tunnel !== 8472) services.push(createPortService(geneve ? "cilium-geneve" : "cilium-tunnel", "udp", tunnel));
  // IPsec is the default type.
  if (isTrue("encryption", "enabled")) {
    services.push(
      getValue("encryption", "type") === "wireguard"
        ? createPortService("cilium-wireguard", "udp", 51871)
        : { name: "cilium-ipsec", protocol: "esp" },
    );
  }
  const addTcpPort = (name: string, fallback: number, ...section: KeyPath) =>
    services.push(createPortService(name, "tcp", getPort(fallback, ...section, "port")));
  if (isTrue("authentication", "mutual", "spire", "enabled"))
    addTcpPort("cilium-authentication", 4250, "authentication", "mutual");
  // Requests of a Prometheus in a pod have the address of its node.
  if (isTrue("prometheus", "enabled")) addTcpPort("cilium-metrics", 9962, "prometheus");
  if (isTrue("operator", "prometheus", "enabled"))
    addTcpPort("cilium-operator-metrics", 9963, "operator", "prometheus");
  if (isTrue("envoy", "prometheus", "enabled")) addTcpPort("cilium-envoy-metrics", 9964, "envoy", "prometheus");
  const metrics = getValue("hubble", "metrics", "enabled");
  if (Array.isArray(metrics) && metrics.length > 0) addTcpPort("hubble-metrics", 9965, "hubble", "metrics");
  return services;
}

/** True if any node has KubeSpan, in its own document or in the machine config. */
function usesKubeSpan(config: NodeServiceSections): boolean {
  const { global, controlPlane, worker } = config.patches;
  const patches = [
    ...[global, controlPlane, worker].flat(),
    ...listPools(config).flatMap((pool) => [...pool.patches, ...pool.nodes.flatMap((node) => node.patches)]),
  ];
  return patches.some(({ documents }) =>
    documents.some(
      (document) =>
        getValueAt(document, ["machine", "network", "kubespan", "enabled"]) === true ||
        (getValueAt(document, ["kind"]) === "KubeSpanConfig" && getValueAt(document, ["enabled"]) === true),
    ),
  );
}
