import { isDeepStrictEqual } from "node:util";
import type { ResolvedClusterConfig, ResolvedFile } from "../../../constructs/config/cluster";
import { listPools, type ResolvedPool } from "../../../constructs/config/nodes";
import { describeFloatingIp } from "../../../constructs/config/sections/load-balancer";
import type { FirewallRule, GroupName } from "../../../constructs/openstack/firewall/rules";
import { formatPort, GROUP_LABELS, listEffectiveRules } from "../cluster/open-ports";
import { describeNetwork } from "../cluster/summary";

/** Change of an element between two cluster files. */
export type Change = "added" | "removed" | "changed";

/** An element with a key that identifies it in a difference, and the mark of its change. */
interface Keyed {
  readonly key: string;
  readonly change?: Change;
}

/** A piece of text. */
export interface Fact extends Keyed {
  readonly text: string;
  /** Previous text of a changed fact. */
  readonly was?: string;
}

/** Ports of a group that a sender may use. */
export interface Traffic extends Keyed {
  readonly from: GroupName | "outside";
  /** Sender: a network, or the name of a group. */
  readonly who: string;
  readonly to: GroupName;
  readonly ports: readonly Fact[];
}

/** Allowed traffic by sender and receiver, from the rules that Neutron gets. */
function listTraffic(config: ResolvedClusterConfig): readonly Traffic[] {
  const found = new Map<string, Traffic>();
  for (const rule of listEffectiveRules(config)) {
    const { remote, group: to } = rule;
    const sender =
      "cidr" in remote
        ? { from: "outside" as const, who: remote.cidr }
        : { from: remote.group, who: GROUP_LABELS[remote.group] };
    const key = `${sender.who} → ${to}`;
    const ports = found.get(key)?.ports ?? [];
    const port = toPortFact(rule);
    if (!ports.some((other) => other.key === port.key)) found.set(key, { key, ...sender, to, ports: [...ports, port] });
  }
  return [...found.values()];
}

/** A port with its purpose; ports that the cluster file opens by number have none. */
function toPortFact({ name, ...rule }: FirewallRule): Fact {
  const key = formatPort(rule);
  if (name.startsWith("own-")) return { key, text: rule.ports === undefined ? `protocol ${key}` : key };
  const [port, purpose] = [key.replace("/tcp", ""), name.replace(/-(tcp|udp|icmp)$/, "")];
  return { key, text: port === purpose ? port : `${port} ${purpose}` };
}

/** A server: its key is its name, its text the address if the file has one. */
export interface Machine extends Fact {
  /** Availability zone; undefined leaves the choice to Nova. */
  readonly zone: string | undefined;
}

/** The load balancer, the control plane, or a pool of workers. */
export interface Group extends Keyed {
  readonly facts: readonly Fact[];
  readonly machines: readonly Machine[];
}

/** Content of a cluster's picture, without its layout. */
export interface Diagram {
  /** True for a difference of two clusters, with marks for changes. */
  readonly isDifference: boolean;
  readonly name: Fact;
  readonly facts: readonly Fact[];
  readonly network: readonly Fact[];
  /** One or none. */
  readonly loadBalancers: readonly Group[];
  /** True if the load balancer is in the nodes' network. */
  readonly isInside: boolean;
  /** The control plane, then the workers. */
  readonly pools: readonly Group[];
  /** The pool behind ports 80 and 443 of the load balancer. */
  readonly ingressPool: string | undefined;
  readonly traffic: readonly Traffic[];
}

/** The diagram of a cluster file. */
export function buildDiagram({ config }: ResolvedFile): Diagram {
  const { loadBalancer, dns, talos, kubernetes, cni } = config;
  return {
    isDifference: false,
    name: createFact("name", config.name),
    facts: [
      ...(dns.hasName ? [createFact("api", `https://${config.fqdn}:6443`)] : []),
      createFact("talos", `Talos ${talos.version}`),
      createFact("kubernetes", `Kubernetes ${kubernetes.version}`),
      createFact("cni", `CNI ${cni.kind}`),
    ],
    network: splitIntoFacts(describeNetwork(config)),
    loadBalancers: loadBalancer.kind === "none" ? [] : [buildLoadBalancerGroup(loadBalancer)],
    isInside:
      loadBalancer.kind === "octavia" || (loadBalancer.kind === "haproxy" && loadBalancer.network === undefined),
    pools: listPools(config).map((pool) => buildPoolGroup(pool, config)),
    ingressPool: loadBalancer.ingress?.pool,
    traffic: listTraffic(config),
  };
}

const createFact = (key: string, text: string): Fact => ({ key, text });

/** Splits a phrase at its commas, so that a difference shows only the changed parts. */
const splitIntoFacts = (description: string): readonly Fact[] =>
  description.split(", ").map((text) => createFact(text, text));

const buildLoadBalancerGroup = (settings: ResolvedClusterConfig["loadBalancer"]): Group => ({
  key: "load balancer",
  facts: [
    ...splitIntoFacts(settings.summary),
    ...(settings.kind === "external"
      ? settings.sources.map((source) => createFact(source, `comes from ${source}`))
      : []),
  ],
  machines:
    settings.kind === "haproxy"
      ? settings.servers.map(({ suffix, zone }) => ({ key: `${settings.name}${suffix}`, text: "", zone }))
      : [],
});

function buildPoolGroup(pool: ResolvedPool, { loadBalancer }: ResolvedClusterConfig): Group {
  const { name, nodes, flavor, rootVolume, etcdVolume, volumes, networks, machineType } = pool;
  const web = loadBalancer.ingress?.pool === name ? loadBalancer.ingress : undefined;
  return {
    key: name,
    facts: [
      createFact("nodes", `${nodes.length} × ${flavor}`),
      ...(loadBalancer.kind === "none" && machineType === "controlplane"
        ? [createFact("address", describeFloatingIp(loadBalancer))]
        : []),
      ...(rootVolume === undefined ? [] : [createFact("root", `root volume ${rootVolume.sizeGiB} GiB`)]),
      ...(etcdVolume === undefined ? [] : [createFact("etcd", `etcd volume ${etcdVolume.sizeGiB} GiB`)]),
      ...volumes.map((volume) => createFact(`volume ${volume.name}`, `volume ${volume.name} ${volume.sizeGiB} GiB`)),
      ...networks.map((further) => createFact(`network ${further.name}`, `also in ${further.network ?? further.name}`)),
      ...(web === undefined
        ? []
        : [createFact("web", `ports 80 and 443 at ${web.httpNodePort} and ${web.httpsNodePort}`)]),
    ],
    machines: nodes.map((node) => ({ key: node.name, text: node.address ?? "", zone: node.zone })),
  };
}

/** Combines the diagrams of two clusters: the new one, with removed parts, and marks for all changes. */
export const diffDiagrams = (old: Diagram, now: Diagram): Diagram => ({
  ...now,
  isDifference: true,
  name: diffFact(old.name, now.name),
  facts: mergeByKey(old.facts, now.facts, diffFact),
  network: mergeByKey(old.network, now.network, diffFact),
  loadBalancers: mergeByKey(old.loadBalancers, now.loadBalancers, diffGroup),
  pools: mergeByKey(old.pools, now.pools, diffGroup),
  traffic: mergeByKey(old.traffic, now.traffic, diffTraffic),
});

/** New elements in their order; removed ones keep their old place. */
function mergeByKey<T extends Keyed>(old: readonly T[], now: readonly T[], diff: (old: T, now: T) => T): readonly T[] {
  const before = new Map(old.map((one) => [one.key, one]));
  const all = now.map((one): T => {
    const same = before.get(one.key);
    return same === undefined ? { ...one, change: "added" } : diff(same, one);
  });
  for (const [i, one] of old.entries()) {
    if (all.some(({ key }) => key === one.key)) continue;
    const previous = all.findIndex(({ key }) => key === old[i - 1]?.key);
    all.splice(previous + 1, 0, { ...one, change: "removed" });
  }
  return all;
}

const diffFact = (old: Fact, now: Fact): Fact =>
  old.text === now.text ? now : { ...now, change: "changed", was: old.text };

const diffMachine = (old: Machine, now: Machine): Machine =>
  isDeepStrictEqual(old, now)
    ? now
    : { ...now, change: "changed", was: [old.zone, old.text].filter(Boolean).join(" ") || "not fixed" };

const diffGroup = (old: Group, now: Group): Group => ({
  ...now,
  facts: mergeByKey(old.facts, now.facts, diffFact),
  machines: mergeByKey(old.machines, now.machines, diffMachine),
});

const diffTraffic = (old: Traffic, now: Traffic): Traffic => ({
  ...now,
  ports: mergeByKey(old.ports, now.ports, diffFact),
});
