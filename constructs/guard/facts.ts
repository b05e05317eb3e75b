import { type Postcondition, TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import { DataOpenstackNetworkingNetworkV2 } from "@cdktf/provider-openstack/data-openstack-networking-network-v2";
import type { ResolvedClusterConfig } from "../config/cluster";
import { describeFloatingIp, isShared } from "../config/sections/load-balancer";
import { isUuid } from "../config/texts";
import { escapeTemplate } from "../core/escape";
import { TerraformData } from "../core/terraform-data";
import type { ClusterGuardProps } from "./props";

/**
 * Facts about the cluster, stored in the state by its first apply; a plan with other facts fails.
 *
 * The stored facts do not change with the file until this resource is replaced; then the file's values are stored. In a
 * plan that destroys everything, OpenTofu only warns about failed conditions.
 */
export class ClusterFacts extends Construct {
  /** The resource, which gets a short name in the state. */
  public readonly resource: TerraformData;
  /** Reference to the ID of the project in which the cluster was created, without braces. */
  public readonly projectId: string;

  /** `check` is an additional condition of every plan. */
  public constructor(scope: Construct, id: string, props: ClusterGuardProps, check: Postcondition) {
    super(scope, id);
    const { cloud, ca } = props;
    const facts = {
      ...collectTextFacts(this, props),
      project: cloud.projectId,
      project_name: cloud.projectName,
      region: cloud.region,
    };
    const currentFacts = new TerraformLocal(this, "today", { ...facts, ca: ca.now });
    this.resource = new TerraformData(this, "Resource", {
      // Unknown while planning, so that the fingerprint is stored even if this apply creates the secrets, or the plan
      // was made on a machine without them.
      input: { ...facts, ca: ca.late },
    });
    const { address } = this.resource;
    this.resource.lifecycle = {
      ignoreChanges: ["input"],
      postcondition: [...buildChecks(currentFacts.fqn, address), check],
    };
    this.projectId = `${address}.input.project`;
  }
}

/**
 * Facts from the cluster file, each as one text. The state has them, so a changed text would refuse plans of existing
 * clusters.
 */
function collectTextFacts(scope: Construct, { config, networkId }: ClusterGuardProps) {
  const { name, domain, kubernetes, cni } = config;
  return {
    name,
    domain: domain ?? "none",
    network: describeNetwork(scope, config.network, networkId),
    pods: kubernetes.podCidr,
    services: kubernetes.serviceCidr,
    cni: cni.kind,
    dns: describeDns(config.dns),
    load_balancer: describeLoadBalancer(scope, config.loadBalancer),
  };
}

/** An existing network is compared by its ID, even if the file has its name. */
function describeNetwork(scope: Construct, network: ResolvedClusterConfig["network"], id: string): string {
  if (network.kind !== "create") return network.kind === "id" ? escapeTemplate(network.id) : id;
  const router = network.router === undefined ? "" : "an existing router of ";
  return `made with ${network.cidr}, behind ${router}${resolveNetworkName(scope, "external-network", network.externalNetwork)}`;
}

/** All other networks are compared by name, even if the file has an ID. */
const resolveNetworkName = (scope: Construct, id: string, network: string): string =>
  isUuid(network)
    ? new DataOpenstackNetworkingNetworkV2(scope, id, { networkId: network }).name
    : escapeTemplate(network);

const describeDns = (dns: ResolvedClusterConfig["dns"]): string =>
  "zone" in dns ? `${dns.kind}, zone ${dns.zone}` : dns.kind;

/** Settings that determine the address of the API. */
function describeLoadBalancer(scope: Construct, loadBalancer: ResolvedClusterConfig["loadBalancer"]): string {
  if (loadBalancer.kind === "external") return loadBalancer.kind;
  const { floatingIp, floatingIpPool: pool } = loadBalancer;
  const network = "network" in loadBalancer ? loadBalancer.network : undefined;
  return [
    loadBalancer.kind,
    ...(isShared(loadBalancer) ? ["with a virtual address"] : []),
    ...(network === undefined ? [] : [`in network ${resolveNetworkName(scope, "load-balancer-network", network)}`]),
    describeFloatingIp({ floatingIp, floatingIpPool: pool && resolveNetworkName(scope, "floating-ip-pool", pool) }),
  ].join(", ");
}

/** Fact, with the error message for a plan that has another one. */
interface Fact {
  readonly key: string;
  /** Explains the difference between the stored fact and the current one; `was` and `now` are expressions. */
  readonly describeChange: (was: string, now: string) => string;
  /** Remedy for an accidental edit; a movable fact has a second remedy. */
  readonly remedy: string;
  /** True if a running cluster can get the new value. */
  readonly movable: boolean;
  /**
   * Part of the fact that is not compared, as a regular expression.
   *
   * @default - all of it is compared
   */
  readonly except?: string;
}

/** In the order of the error messages. */
const FACTS: readonly Fact[] = [
  {
    key: "project",
    describeChange: (was, now) =>
      `is in project \${self.input.project_name} (${was}), but the credentials are for project \${TODAY.project_name} (${now})`,
    remedy: "use credentials of its project",
    movable: true,
  },
  {
    key: "region",
    describeChange: (was, now) => `is in region ${was}, but this plan is for region ${now}`,
    remedy: "set openstack.region or OS_REGION_NAME back",
    movable: true,
  },
  {
    key: "name",
    describeChange: (_, now) => `has the name ${now} in the file`,
    remedy: "set name back; another cluster needs its own file, and with it its own state",
    movable: false,
  },
  {
    key: "domain",
    describeChange: (was, now) => `has the domain ${was}, the only one in its certificates, but the file has ${now}`,
    remedy: "set domain back",
    movable: true,
  },
  {
    key: "network",
    describeChange: (was, now) =>
      `has the network ${was}, to which its nodes' addresses belong, but the file has ${now}`,
    remedy: "set network back",
    movable: true,
  },
  {
    key: "pods",
    describeChange: (was, now) => `has pods in ${was}, but the file has ${now}`,
    remedy: "set kubernetes.podCidr back; another range needs another cluster",
    movable: false,
  },
  {
    key: "services",
    describeChange: (was, now) => `has services in ${was}, but the file has ${now}`,
    remedy: "set kubernetes.serviceCidr back; another range needs another cluster",
    movable: false,
  },
  {
    key: "cni",
    describeChange: (was, now) =>
      `has the pod network ${was}, whose ports this plan would close, but the file has ${now}`,
    remedy: "set cni.kind back",
    movable: true,
  },
  {
    key: "dns",
    describeChange: (was, now) =>
      `has its DNS record from ${was}, which this plan would remove, but the file has ${now}`,
    remedy: "set dns back",
    movable: true,
  },
  {
    key: "load_balancer",
    describeChange: (was, now) => `has the load balancer ${was}, whose address the API uses, but the file has ${now}`,
    remedy: "set loadBalancer back",
    movable: true,
    // Both kinds can use the same port, one after the other.
    except: "/^(haproxy|octavia), /",
  },
  {
    key: "ca",
    describeChange: (was, now) =>
      `has an OS CA with SHA-256 ${was}, but that of secrets.yaml on this machine is ${now}`,
    remedy: "restore the cluster's own secrets.yaml",
    movable: true,
  },
];

/** Facts that may be unknown: a machine without secrets.yaml can plan as well. */
const MAY_BE_UNKNOWN: readonly string[] = ["region", "ca"];

/**
 * Postcondition for each fact, which compares the stored value with that in the local `today`.
 *
 * Facts that an older release did not store are not compared.
 */
const buildChecks = (currentFacts: string, address: string): Postcondition[] =>
  FACTS.map(({ key, describeChange, remedy, movable, except }) => {
    const [was, now] = [`self.input.${key}`, `${currentFacts}.${key}`];
    const unknown = MAY_BE_UNKNOWN.includes(key) ? `${was} == "" || ${now} == "" || ` : "";
    const overrideHint = movable
      ? `. If it is meant: add -replace=${address}, once, after reading "Protection" in docs/changes.md (installed: below node_modules/talos-openstack)`
      : "";
    const toComparable = (fact: string) => (except === undefined ? fact : `replace(${fact}, "${except}", "")`);
    return {
      condition: `\${try(${unknown}${toComparable(was)} == ${toComparable(now)}, true)}`,
      errorMessage: `cluster \${self.input.name} ${describeChange(`\${${was}}`, `\${${now}}`).replaceAll("TODAY", currentFacts)}: ${remedy}${overrideHint}`,
    };
  });
