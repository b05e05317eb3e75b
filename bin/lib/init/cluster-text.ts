import { isIpv6, toHostNetwork } from "../../../constructs/config/ip";
import { NEW_CLUSTERS } from "../../../constructs/config/releases";
import { isUuid } from "../../../constructs/config/texts";
import { toInlineYaml } from "../cluster/edited-text";
import { PLACEHOLDER_CIDR } from "../cluster/this-machine";
import {
  ANY_ZONE,
  detectDistribution,
  findNetwork,
  getNetworkReference,
  isDiskless,
  isExternal,
  NO_DOMAIN,
  pickSmallFlavor,
} from "./choices";
import type { Offer } from "./offer";
import type { Answers } from "./questions";
import { hasOnlyOvn, renderCloudProvider, renderNodePorts, renderState } from "./services";

/** Values of a cluster file that are not answers. */
export interface FileContext {
  /** Directory of the package, relative to the file. */
  readonly root: string;
  /** Entry of clouds.yaml, if the environment does not select it. */
  readonly cloud: string | undefined;
  /** Region, if the cloud has several and the environment does not select one. */
  readonly region?: string | undefined;
}

/** Text of a cluster file with the answers and comments, without defaults. */
export function renderClusterFile(answers: Answers, offer: Offer, { root, cloud, region }: FileContext): string {
  const sections = [
    [
      ...(cloud === undefined && region === undefined ? [] : ["openstack:"]),
      ...(cloud === undefined ? [] : [`  cloud: ${toInlineYaml(cloud)} # the entry of clouds.yaml`]),
      ...(region === undefined ? [] : [`  region: ${toInlineYaml(region)}`]),
    ],
    renderNetwork(answers, offer),
    renderBalancer(answers, offer),
    renderDns(answers, offer),
    ...renderPools(answers, offer),
    renderAccess(answers, offer),
    renderCloudProvider(answers, offer, root),
    renderState(answers, offer, root),
  ];
  return `# yaml-language-server: $schema=${root}/cluster.schema.json
# One file, one cluster. All other keys have defaults: ${root}/docs/cluster-file.md
name: ${toInlineYaml(answers.name)}
${answers.domain === NO_DOMAIN ? "" : `domain: ${toInlineYaml(answers.domain)} # the API will be https://${answers.name}.${answers.domain}:6443\n`}talos: { version: ${NEW_CLUSTERS.talos} } # the next apply upgrades nodes to the version that you write here
kubernetes: { version: ${NEW_CLUSTERS.kubernetes} }

${sections
  .filter(({ length }) => length > 0)
  .map((lines) => `${lines.join("\n")}\n`)
  .join("\n")}`;
}

/** Converts a comma-separated text to a list on one line. */
const toYamlList = (text: string): string => {
  const items = text.split(",").map((item) => toInlineYaml(item.trim()));
  return `[${items.join(", ")}]`;
};

/** Pool of floating IPs for an existing network of this project; others cannot get a router to it. */
function findFloatingIpPool({ network }: Answers, offer: Offer): string | undefined {
  const found = findNetwork(network, offer);
  const external = offer.networks?.find(isExternal);
  return found?.isOwn === true && !isExternal(found) && external !== undefined
    ? getNetworkReference(external, offer)
    : undefined;
}

function renderNetwork({ network }: Answers, offer: Offer): readonly string[] {
  const found = findNetwork(network, offer);
  if (found === undefined || isExternal(found)) {
    return [
      "network:",
      "  create:",
      `    externalNetwork: ${toInlineYaml(network)} # for floating IPs and access to the internet`,
    ];
  }
  const [cidr, ...others] = found.cidrs;
  return [
    "network:",
    `  ${isUuid(network) ? "id" : "name"}: ${toInlineYaml(network)}`,
    ...(cidr === undefined || others.length > 0 ? [] : [`  cidr: ${toInlineYaml(cidr)}`]),
  ];
}

function renderBalancer(answers: Answers, offer: Offer): readonly string[] {
  const { "load-balancer": kind, image, "key-pair": keyPair } = answers;
  const pool = findFloatingIpPool(answers, offer);
  const address =
    pool === undefined ? [] : [`  floatingIpPool: ${toInlineYaml(pool)} # source of the APIs' public address`];
  if (kind !== "haproxy") {
    const isOvn = kind === "octavia" && hasOnlyOvn(offer);
    return ["loadBalancer:", `  kind: ${toInlineYaml(kind)}`, ...(isOvn ? ["  provider: ovn"] : []), ...address];
  }
  const flavor = pickSmallFlavor(offer);
  return [
    "loadBalancer: # a server with HAProxy, in front of the APIs",
    `  flavor: ${toInlineYaml(flavor)}`,
    ...renderRootVolume(flavor, offer, "  "),
    `  image: ${toInlineYaml(image)}`,
    ...(detectDistribution(image) === "ubuntu" ? ["  sshUser: ubuntu"] : []),
    `  keyPair: ${toInlineYaml(keyPair)} # the apply needs its private key: in the SSH agent, as a default key of ssh, or in sshPrivateKeyFile`,
    ...(parseNetworks(answers.access).some(isIpv6) ? ["  ipv6: true # for the IPv6 networks of access"] : []),
    ...address,
  ];
}

const renderRootVolume = (flavor: string, offer: Offer, indent: string): readonly string[] =>
  isDiskless(flavor, offer) ? [`${indent}rootVolume: { sizeGiB: 20 } # the flavor has no disk`] : [];

function renderDns({ domain }: Answers, { domains = [] }: Offer): readonly string[] {
  if (domain === NO_DOMAIN) return ["dns:", "  kind: none # the API has only an address"];
  const [zone] = domains.filter((one) => `.${domain}`.endsWith(`.${one}`)).sort((a, b) => b.length - a.length);
  if (zone === undefined)
    return ["dns:", "  kind: external # you create the record; the apply prints it, and waits for it"];
  return ["dns:", "  kind: designate", ...(zone === domain ? [] : [`  zone: ${toInlineYaml(zone)}`])];
}

function renderPools(answers: Answers, offer: Offer): readonly (readonly string[])[] {
  const { flavor, zones, workers, "load-balancer": balancer } = answers;
  const count = balancer === "none" ? "1" : answers["control-planes"];
  const renderMachine = (indent: string) => [
    `${indent}flavor: ${toInlineYaml(flavor)}`,
    ...renderRootVolume(flavor, offer, indent),
    ...(zones === "" || zones === ANY_ZONE ? [] : [`${indent}zones: ${toYamlList(zones)}`]),
  ];
  const hasWorkers = workers !== "0";
  return [
    [
      `controlPlane:${count === "3" ? " # three nodes" : ""}`,
      ...(count === "3" ? [] : [`  count: ${toYamlNumber(count)}`]),
      ...renderMachine("  "),
      ...(hasWorkers ? [] : ["  schedulable: true # pods run here, since there are no workers"]),
    ],
    hasWorkers
      ? [
          "workers:",
          "  general: # a pool; add others beside it",
          `    count: ${toYamlNumber(workers)}`,
          ...renderMachine("    "),
        ]
      : [],
  ];
}

/** Converts a numeric text to a number; the schema refuses anything else. */
const toYamlNumber = (text: string): string => toInlineYaml(/^\d+$/.test(text) ? Number(text) : text);

/** Networks of an answer. A single address is accepted too, as services such as ifconfig.me return it. */
const parseNetworks = (access: string): readonly string[] =>
  access.split(/[\s,]+/).flatMap((text) => (text === "" ? [] : (toHostNetwork(text) ?? text)));

function renderAccess(answers: Answers, offer: Offer): readonly string[] {
  const { access } = answers;
  const list = toYamlList(parseNetworks(access).join());
  return [
    `access: # who may use the APIs${access === PLACEHOLDER_CIDR ? "; replace this documentation network with yours" : ""}`,
    `  kubernetesApi: ${list}`,
    `  talosApi: ${list}`,
    ...renderNodePorts(answers, offer, parseNetworks(access)),
  ];
}
