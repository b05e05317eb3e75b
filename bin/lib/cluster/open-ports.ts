/** What the firewall admits, for the summary and the picture. */
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { listPools } from "../../../constructs/config/nodes";
import { buildFirewallInputs } from "../../../constructs/openstack/firewall/inputs";
import {
  buildFirewallRules,
  type FirewallInputs,
  type FirewallRule,
  type GroupName,
} from "../../../constructs/openstack/firewall/rules";

/** Names of groups for people. */
export const GROUP_LABELS: Readonly<Record<GroupName, string>> = {
  "load-balancer": "load balancer",
  "control-plane": "control planes",
  nodes: "all nodes",
  workers: "workers",
};

const listIngressRules = (inputs: FirewallInputs): readonly FirewallRule[] =>
  buildFirewallRules(inputs).filter(({ direction }) => direction === "ingress");

/** Rules for incoming traffic. Octavia and external load balancers have no security group of the cluster, and are shown as if they had. */
export function listEffectiveRules(config: ResolvedClusterConfig): readonly FirewallRule[] {
  const inputs = buildFirewallInputs(config);
  const rules = listIngressRules(inputs);
  if (inputs.loadBalancer === "security-group" || config.loadBalancer.kind === "none") return rules;
  const { cidrs } = inputs.loadBalancer;
  const shown = listIngressRules({ ...inputs, loadBalancer: "security-group", access: { ...inputs.access, ssh: [] } });
  const forwarded = shown.filter(({ remote }) => "group" in remote && remote.group === "load-balancer");
  const isForwarded = ({ group, name, remote }: FirewallRule) =>
    "cidr" in remote &&
    cidrs.includes(remote.cidr) &&
    forwarded.some((other) => other.group === group && other.name === name);
  return [...shown, ...rules.filter((rule) => !isForwarded(rule))];
}

/** A port with its protocol, for example `6443/tcp`. */
export function formatPort({ protocol, ports }: Pick<FirewallRule, "protocol" | "ports">): string {
  if (ports === undefined) return protocol ?? "any";
  const [first, last] = ports;
  return `${first === last ? first : `${first}-${last}`}/${protocol ?? "any"}`;
}

/** Services by the names of their rules, in the order of the summary. Any other rule is shown with its port. */
const SERVICE_LABELS: Readonly<Record<string, string>> = {
  "kubernetes-api": "Kubernetes API",
  "talos-api": "Talos API",
  ssh: "SSH of the load balancer",
  http: "ports 80 and 443",
  https: "ports 80 and 443",
  "node-ports-tcp": "node ports",
  "node-ports-udp": "node ports",
};

const describeService = (rule: FirewallRule): string =>
  SERVICE_LABELS[rule.name] ??
  `${rule.ports === undefined ? "protocol " : ""}${formatPort(rule)} of ${GROUP_LABELS[rule.group]}`;

/** A line for each service that is open to a network, and for what the cluster's own rules do not limit. */
export function describeOpenPorts(config: ResolvedClusterConfig): readonly string[] {
  const open = listEffectiveRules(config).flatMap((rule) =>
    "cidr" in rule.remote ? [{ service: describeService(rule), network: rule.remote.cidr }] : [],
  );
  const services = new Set([...Object.values(SERVICE_LABELS), ...open.map(({ service }) => service)]);
  const pools = listPools(config);
  const groups = new Set(pools.flatMap(({ securityGroups }) => securityGroups));
  const unfiltered = new Set(
    pools.flatMap(({ networks }) =>
      networks.filter(({ portSecurity }) => portSecurity === false).map(({ name }) => name),
    ),
  );
  return [
    ...[...services].flatMap((service) => {
      const networks = new Set(open.filter((one) => one.service === service).map(({ network }) => network));
      return networks.size === 0 ? [] : `${service} to ${[...networks].join(", ")}`;
    }),
    ...[...groups].map((group) => `whatever the security group ${group} admits`),
    ...[...unfiltered].map((name) => `all ports in the network ${name}, which has no port security`),
  ];
}
