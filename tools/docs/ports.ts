import { formatPort } from "../../bin/lib/cluster/open-ports";
import { listCiliumServices } from "../../constructs/machine/node-services";
import { buildOwnRules, buildServiceRules, NODE_PORTS } from "../../constructs/openstack/firewall/inputs";
import { buildFirewallRules, type FirewallInputs, type Remote } from "../../constructs/openstack/firewall/rules";

/** Placeholders for the networks of the cluster file; the rules only pass them on. */
const ACCESS: FirewallInputs["access"] = {
  ssh: ["`access.ssh`"],
  kubernetesApi: ["`access.kubernetesApi`"],
  talosApi: ["`access.talosApi`"],
  ingress: ["`access.ingress`"],
};
const OWN = { access: ACCESS, cni: "none", loadBalancer: "security-group" } as const;

/** Further ports for Cilium's values. */
const buildCiliumInputs = (values: unknown): FirewallInputs => ({
  ...OWN,
  cni: "cilium",
  services: listCiliumServices(values),
});

/** Every variant of the rules, with the setting that enables the rules that it adds. */
const VARIANTS: readonly (readonly [when: string, inputs: FirewallInputs])[] = [
  ["`cni.kind: cilium`", { ...OWN, cni: "cilium" }],
  ["`cni.kind: flannel`", { ...OWN, cni: "flannel" }],
  ["Flannel, [some values](#node-ports) of Cilium", { ...OWN, cni: "flannel", own: NODE_PORTS }],
  ["`cni.kind: none`", OWN],
  ...(
    [
      ["tunnelProtocol: geneve", { tunnelProtocol: "geneve" }],
      ["encryption.type: wireguard", { encryption: { enabled: true, type: "wireguard" } }],
      ["encryption.type: ipsec", { encryption: { enabled: true, type: "ipsec" } }],
      ["authentication.mutual", { authentication: { mutual: { spire: { enabled: true } } } }],
      ["prometheus.enabled", { prometheus: { enabled: true } }],
      ["operator.prometheus.enabled", { operator: { prometheus: { enabled: true } } }],
      ["envoy.prometheus.enabled", { envoy: { prometheus: { enabled: true } } }],
      ["hubble.metrics.enabled", { hubble: { metrics: { enabled: ["dns"] } } }],
    ] as const
  ).map(([value, values]) => [`\`cni.cilium.values\`: \`${value}\``, buildCiliumInputs(values)] as const),
  ["KubeSpan in a patch", { ...OWN, services: [{ name: "kubespan", protocol: "udp", ports: [51820, 51820] }] }],
  ["`access.nodePorts`", { ...OWN, own: buildOwnRules({ nodePorts: ["`access.nodePorts`"], rules: [] }) }],
  ["`access.monitoring`", { ...OWN, monitoring: true }],
  [
    "`cloudProvider.loadBalancers`",
    { ...OWN, own: buildOwnRules({ nodePorts: [], rules: [] }, ["the nodes' network"]) },
  ],
  ["`cloudProvider.loadBalancers`: `kind: cilium`", { ...OWN, own: buildServiceRules(ACCESS) }],
  ["`loadBalancer.virtualAddress`", { ...OWN, virtualAddress: true }],
  ["`loadBalancer.ingress`", { ...OWN, ingress: { httpNodePort: 30080, httpsNodePort: 30443 } }],
];

/** The table of open ports in `docs/network.md`, from the same rules that Neutron gets. */
export function renderPortsTable(): string {
  const always = new Set(
    listRuleLines(VARIANTS[0]).filter((line) => VARIANTS.every((v) => listRuleLines(v).includes(line))),
  );
  const rows = new Map([...always].map((line) => [line, "always"]));
  for (const variant of VARIANTS) {
    for (const line of listRuleLines(variant)) if (!rows.has(line)) rows.set(line, variant[0]);
  }
  return renderTable(
    ["Group", "From", "Port", "For", "When"],
    [...rows].map(([line, when]) => [...line.split(" | "), when]),
  );
}

/** A table with columns of equal width, as Prettier writes it. */
export function renderTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((title, i) => Math.max(title.length, ...rows.map((row) => row[i]?.length ?? 0)));
  const formatRow = (cells: readonly string[]) =>
    `| ${cells.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join(" | ")} |\n`;
  return [head, widths.map((width) => "-".repeat(width)), ...rows].map(formatRow).join("");
}

const listRuleLines = (variant: (typeof VARIANTS)[number] | undefined): string[] =>
  variant === undefined
    ? []
    : buildFirewallRules(variant[1])
        .filter(({ direction }) => direction === "ingress")
        .map((rule) => [rule.group, formatRemote(rule.remote), formatPort(rule), rule.name].join(" | "));

const formatRemote = (remote: Remote): string => ("group" in remote ? remote.group : remote.cidr);
