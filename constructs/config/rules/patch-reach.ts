/** Patches that cut a node off: Talos accepts them, and no later apply could reach the node to undo them. */
import { valueAt } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { isAddress4, isWithin, overlap } from "../ip";
import { nodeCount } from "../nodes";
import { itemsAt, lastAt, lastValue, ofKind, type PatchedNode } from "./patch-order";
import { nodeRule } from "./patch-results";
import { at, type PatchDocument } from "./patches";
import type { Rule } from "./rule";

const SECTIONS = ["network", "loadBalancer", "access", "cni"] as const;
type Sections = Pick<ResolvedClusterConfig, (typeof SECTIONS)[number] | "controlPlane" | "workers">;

const ANYWHERE = "0.0.0.0/0";

/** IPv4 network of a text with a network or an address; undefined for anything else. */
function network4(text: unknown): string | undefined {
  const [address = "", prefix = "32"] = String(text).split("/");
  return isAddress4(address) && /^([12]?\d|3[0-2])$/.test(prefix) ? `${address}/${prefix}` : undefined;
}

/** Traffic that a node must accept from some address in one of the networks. */
type Need = readonly [port: number, protocol: "tcp" | "udp", from: readonly string[]];

function tunnelPort({ cni }: Sections): number | undefined {
  if (cni.kind === "flannel") return 4789;
  const { routingMode, tunnelProtocol, tunnelPort: port } = cni.cilium.values;
  if (cni.kind === "none" || !cni.cilium.install || routingMode === "native") return undefined;
  return Number(port) || (tunnelProtocol === "geneve" ? 6081 : 8472);
}

/** https://docs.siderolabs.com/talos/v1.14/networking/ingress-firewall */
function* needsOf({ pool, documents }: PatchedNode, config: Sections): Iterable<Need> {
  const { loadBalancer, access, network, controlPlane } = config;
  const nodes = [network.cidr ?? ANYWHERE];
  const isControlPlane = pool.machineType === "controlplane";
  if (isControlPlane) {
    const isInside = loadBalancer.kind === "octavia" || (loadBalancer.kind === "haproxy" && loadBalancer.machines > 0);
    const from = (clients: readonly string[]) =>
      isInside ? nodes : loadBalancer.kind === "none" ? [...clients, ...nodes] : [ANYWHERE];
    yield [50000, "tcp", from(access.talosApi)];
    yield [6443, "tcp", from(access.kubernetesApi)];
  }
  // Talos accepts everything that comes through KubeSpan.
  const hasKubeSpan =
    lastValue(documents, ["machine", "network", "kubespan", "enabled"]) ??
    lastValue(documents, ["enabled"], { kind: "KubeSpanConfig" });
  if (nodeCount(config) === 1 || hasKubeSpan === true) return;
  const ports = [
    ...(isControlPlane ? [6443, ...(nodeCount(config) > controlPlane.nodes.length ? [50001] : [])] : []),
    ...(isControlPlane && controlPlane.nodes.length > 1 ? [2379, 2380] : []),
    ...(!isControlPlane || controlPlane.nodes.length > 1 ? [50000, 10250] : []),
  ];
  for (const port of ports) yield [port, "tcp", nodes];
  const tunnel = tunnelPort(config);
  if (tunnel !== undefined) yield [tunnel, "udp", nodes];
}

/** Rules of a node's firewall for a port, each with whether it lets some of the traffic in. */
const rulesFor = (documents: readonly PatchDocument[], [port, protocol, from]: Need) =>
  ofKind(documents, "NetworkRuleConfig").flatMap((document) => {
    const { content } = document;
    // Talos replaces these lists.
    const list = (...path: string[]): readonly unknown[] => [lastValue(documents, path, content) ?? []].flat();
    const hasPort = list("portSelector", "ports").some((range) => {
      const [first = 0, last = first] = String(range).split("-").map(Number);
      return first <= port && port <= last;
    });
    if (!hasPort || lastValue(documents, ["portSelector", "protocol"], content) !== protocol) return [];
    const networks = (key: string) => list("ingress").flatMap((source) => network4(valueAt(source, [key])) ?? []);
    const admits = from
      .flatMap((source) => network4(source) ?? [])
      .some(
        (source) =>
          networks("subnet").some((subnet) => overlap(subnet, source)) &&
          !networks("except").some((except) => isWithin(source, except)),
      );
    return [{ document, admits }];
  });

const named = (needs: readonly Need[]): string =>
  [...new Set(needs.map(([port, protocol]) => `${port}/${protocol}`))].join(", ");

const patchFirewall = nodeRule(
  "patch-firewall",
  function* (node, config) {
    const { documents, pool } = node;
    const action = lastAt(documents, ["ingress"], { kind: "NetworkDefaultActionConfig" });
    if (action === undefined && ofKind(documents, "NetworkRuleConfig").length === 0) return;
    const needs = [...needsOf(node, config)];
    const whom = pool.machineType === "worker" ? "workers" : "control planes";
    const from = config.network.cidr ?? "the network of the nodes";
    if (action?.content["ingress"] === "block") {
      const closed = needs.filter((need) => !rulesFor(documents, need).some(({ admits }) => admits));
      const advice = `add a NetworkRuleConfig that opens these ports to ${from}`;
      if (closed.length > 0)
        yield at(action, ["ingress"], `closes ${named(closed)} on ${whom}, which cuts them off; ${advice}`);
      return;
    }
    // By default, each rule closes its ports to all other sources.
    for (const { index, patch } of ofKind(documents, "NetworkRuleConfig")) {
      const closing = (need: Need) =>
        rulesFor(documents, need).find(
          ({ document, admits }) => !admits && document.patch === patch && document.index === index,
        );
      const closed = needs.filter(closing);
      const [first] = closed.map(closing);
      if (first === undefined) continue;
      yield at(
        first.document,
        ["ingress"],
        `closes ${named(closed)} to the other machines of the cluster; add ${from} as a subnet`,
      );
    }
  },
  SECTIONS,
);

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

const patchSubnets = nodeRule(
  "patch-subnets",
  function* ({ pool, documents }, { network: { cidr } }) {
    if (cidr === undefined || pool.networks.length > 0) return;
    for (const [who, path] of SUBNETS) {
      const items = itemsAt(documents, path);
      const texts = items.map(({ value }) => String(value));
      // Each entry adds addresses, or removes them if it begins with "!".
      const isFound = texts.reduce((found, text) => {
        const subnet = network4(text.replace(/^!/, ""));
        if (subnet === undefined) return found;
        return text.startsWith("!") ? found && !isWithin(cidr, subnet) : found || overlap(cidr, subnet);
      }, false);
      const last = items.at(-1);
      const isOpen = texts.every((text) => text.startsWith("!"));
      if (last === undefined || isFound || isOpen || hasOwnAddresses(documents)) continue;
      yield at(
        last.document,
        path,
        `${who} would find no address, since the nodes are in ${cidr}; remove it, or use that network`,
      );
    }
  },
  ["network"],
);

/** Rules about patches that cut a node off. */
export const PATCH_REACH_RULES: readonly Rule[] = [patchFirewall, patchSubnets];
