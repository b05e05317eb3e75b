/** Patches that cut a node off: Talos accepts them, and no later apply could reach the node to undo them. */
import { getValueAt } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { isAddress4, isWithin, overlaps } from "../ip";
import { countNodes } from "../nodes";
import { findLastSetter, getMergedValue, listDocumentsOfKind, listMergedItems, type PatchedNode } from "./patch-order";
import { defineNodeRule } from "./patch-results";
import { createViolation, type PatchDocument } from "./patches";
import type { Rule } from "./rule";

const ANYWHERE = "0.0.0.0/0";

/** IPv4 network of a text with a network or an address; undefined for anything else. */
function parseIpv4Network(text: unknown): string | undefined {
  const [address = "", prefix = "32"] = String(text).split("/");
  return isAddress4(address) && /^([12]?\d|3[0-2])$/.test(prefix) ? `${address}/${prefix}` : undefined;
}

/** Traffic that a node must accept from some address in one of the networks. */
type RequiredTraffic = readonly [port: number, protocol: "tcp" | "udp", from: readonly string[]];

function getTunnelPort({ cni }: ResolvedClusterConfig): number | undefined {
  if (cni.kind === "flannel") return 4789;
  const { routingMode, tunnelProtocol, tunnelPort: port } = cni.cilium.values;
  if (cni.kind === "none" || !cni.cilium.install || routingMode === "native") return undefined;
  return Number(port) || (tunnelProtocol === "geneve" ? 6081 : 8472);
}

/** https://docs.siderolabs.com/talos/v1.14/networking/ingress-firewall */
function* listRequiredTraffic(
  { pool, documents }: PatchedNode,
  config: ResolvedClusterConfig,
): Iterable<RequiredTraffic> {
  const { loadBalancer, access, network, controlPlane } = config;
  const nodes = [network.cidr ?? ANYWHERE];
  const isControlPlane = pool.machineType === "controlplane";
  if (isControlPlane) {
    const isInside = loadBalancer.kind === "octavia" || (loadBalancer.kind === "haproxy" && loadBalancer.machines > 0);
    const listSources = (clients: readonly string[]) =>
      isInside ? nodes : loadBalancer.kind === "none" ? [...clients, ...nodes] : [ANYWHERE];
    yield [50000, "tcp", listSources(access.talosApi)];
    yield [6443, "tcp", listSources(access.kubernetesApi)];
  }
  // Talos accepts everything that comes through KubeSpan.
  const hasKubeSpan =
    getMergedValue(documents, ["machine", "network", "kubespan", "enabled"]) ??
    getMergedValue(documents, ["enabled"], { kind: "KubeSpanConfig" });
  if (countNodes(config) === 1 || hasKubeSpan === true) return;
  const ports = [
    ...(isControlPlane ? [6443, ...(countNodes(config) > controlPlane.nodes.length ? [50001] : [])] : []),
    ...(isControlPlane && controlPlane.nodes.length > 1 ? [2379, 2380] : []),
    ...(!isControlPlane || controlPlane.nodes.length > 1 ? [50000, 10250] : []),
  ];
  for (const port of ports) yield [port, "tcp", nodes];
  const tunnel = getTunnelPort(config);
  if (tunnel !== undefined) yield [tunnel, "udp", nodes];
}

/** Rules of a node's firewall for a port, each with whether it lets some of the traffic in. */
const findFirewallRules = (documents: readonly PatchDocument[], [port, protocol, from]: RequiredTraffic) =>
  listDocumentsOfKind(documents, "NetworkRuleConfig").flatMap((document) => {
    const { content } = document;
    // Talos replaces these lists.
    const getList = (...path: string[]): readonly unknown[] => [getMergedValue(documents, path, content) ?? []].flat();
    const hasPort = getList("portSelector", "ports").some((range) => {
      const [first = 0, last = first] = String(range).split("-").map(Number);
      return first <= port && port <= last;
    });
    if (!hasPort || getMergedValue(documents, ["portSelector", "protocol"], content) !== protocol) return [];
    const listNetworks = (key: string) =>
      getList("ingress").flatMap((source) => parseIpv4Network(getValueAt(source, [key])) ?? []);
    const admits = from
      .flatMap((source) => parseIpv4Network(source) ?? [])
      .some(
        (source) =>
          listNetworks("subnet").some((subnet) => overlaps(subnet, source)) &&
          !listNetworks("except").some((except) => isWithin(source, except)),
      );
    return [{ document, admits }];
  });

const formatPorts = (needs: readonly RequiredTraffic[]): string =>
  [...new Set(needs.map(([port, protocol]) => `${port}/${protocol}`))].join(", ");

const patchFirewall = defineNodeRule("patch-firewall", function* (node, config) {
  const { documents, pool } = node;
  const action = findLastSetter(documents, ["ingress"], { kind: "NetworkDefaultActionConfig" });
  const firewallRules = listDocumentsOfKind(documents, "NetworkRuleConfig");
  if (action === undefined && firewallRules.length === 0) return;
  const needs = [...listRequiredTraffic(node, config)];
  const role = pool.machineType === "worker" ? "workers" : "control planes";
  const from = config.network.cidr ?? "the network of the nodes";
  if (action?.content["ingress"] === "block") {
    const closed = needs.filter((need) => !findFirewallRules(documents, need).some(({ admits }) => admits));
    const advice = `add a NetworkRuleConfig that opens these ports to ${from}`;
    if (closed.length > 0)
      yield createViolation(
        action,
        ["ingress"],
        `closes ${formatPorts(closed)} on ${role}, which cuts them off; ${advice}`,
      );
    return;
  }
  // By default, each rule closes its ports to all other sources.
  for (const document of firewallRules) {
    const isClosed = (need: RequiredTraffic) =>
      findFirewallRules(documents, need).some((one) => one.document === document && !one.admits);
    const closed = needs.filter(isClosed);
    if (closed.length === 0) continue;
    yield createViolation(
      document,
      ["ingress"],
      `closes ${formatPorts(closed)} to the other machines of the cluster; add ${from} as a subnet`,
    );
  }
});

const SUBNETS = [
  ["the kubelet", ["machine", "kubelet", "nodeIP", "validSubnets"]],
  ["etcd", ["cluster", "etcd", "advertisedSubnets"]],
  ["etcd", ["cluster", "etcd", "listenSubnets"]],
] as const;

/** True if patches may give a node addresses that Neutron does not know: static ones, or those of a VPN. */
const hasOwnAddresses = (documents: readonly PatchDocument[]): boolean =>
  documents.some(({ content }) =>
    /"(addresses|vlans)":|"kind":"(ExtensionService|VLAN|Container)Config"/.test(JSON.stringify(content)),
  );

const patchSubnets = defineNodeRule("patch-subnets", function* ({ pool, documents }, { network: { cidr } }) {
  if (cidr === undefined || pool.networks.length > 0) return;
  for (const [component, path] of SUBNETS) {
    const items = listMergedItems(documents, path);
    const texts = items.map(({ value }) => String(value));
    // Each entry adds addresses, or removes them if it begins with "!".
    const isFound = texts.reduce((found, text) => {
      const subnet = parseIpv4Network(text.replace(/^!/, ""));
      if (subnet === undefined) return found;
      return text.startsWith("!") ? found && !isWithin(cidr, subnet) : found || overlaps(cidr, subnet);
    }, false);
    const last = items.at(-1);
    const isOpen = texts.every((text) => text.startsWith("!"));
    if (last === undefined || isFound || isOpen || hasOwnAddresses(documents)) continue;
    yield createViolation(
      last.document,
      path,
      `${component} would find no address, since the nodes are in ${cidr}; remove it, or use that network`,
    );
  }
});

/** Rules about patches that cut a node off. */
export const PATCH_REACH_RULES: readonly Rule[] = [patchFirewall, patchSubnets];
