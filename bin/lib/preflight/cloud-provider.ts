import { rootCertificates } from "node:tls";
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { listNodes, listPoolZones, stripHost } from "../../../constructs/config/nodes";
import { bundleCertificates } from "../../../constructs/machine/system-patches";
import { hasProxy } from "../../../runtime/http";
import { ignoreDenied } from "../../../runtime/openstack/api-error";
import { type Consumer, listApplicationCredentials } from "../../../runtime/openstack/application-credentials";
import { OpenStack } from "../../../runtime/openstack/client";
import {
  adviseRoles,
  findAdminRole,
  findDeniedRequest,
  getGrantableRoles,
  UnusableCredentialError,
} from "../../../runtime/openstack/consumers";
import { tryCredentialsFile } from "../../../runtime/openstack/credentials-file";
import { isUntrusted } from "../../../runtime/openstack/keystone";
import { LoginError } from "../../../runtime/openstack/login";
import { listPorts } from "../../../runtime/openstack/made-by-kubernetes";
import { findMissingOffers } from "../../../runtime/openstack/octavia";
import { EMPTY_FOOTPRINT, listForeignBalancers, listLiveClusters } from "../../../runtime/openstack/ownership";
import { findStrandedClasses } from "../../../runtime/openstack/zones";
import { Failure } from "../../../runtime/result";
import { formatList } from "../cli/format";
import { type Problem, toOutcome } from "../cluster/checks";
import { listNetworks, listZones } from "../openstack/lists";
import { lookUp } from "../openstack/lookups";
import { getId } from "../openstack/resources/kind";
import type { JsonObject } from "../tofu/stack";
import { type CheckContext, type CloudCheck, sortUnique } from "./check";
import { hasRoute } from "./load-balancer";
import { matchNetworks } from "./networks";

const PARTS = [
  {
    key: "loadBalancers",
    consumer: "cloud-controller",
    service: "load-balancer",
    name: "Octavia",
    what: "load balancers",
  },
  { key: "volumes", consumer: "cinder-csi", service: "volumev3", name: "Cinder", what: "volumes" },
] as const;

/** Checks that the cloud has what `cloudProvider` needs, that its programs can get credentials, and that the cluster's name is free. */
export const cloudProviderCheck: CloudCheck = {
  name: "Kubernetes",
  isNeeded: ({ config: { cloudProvider } }) => (cloudProvider.loadBalancers ?? cloudProvider.volumes) !== undefined,
  run: async (context, cloud) => {
    const parts = PARTS.filter(({ key }) => context.config.cloudProvider[key] !== undefined);
    const problems = await Promise.all(parts.map((part) => checkPart(part, context, cloud).catch(toProblems)));
    // A later query that fails must not hide these problems.
    if (problems.flat().length > 0) return problems.flat();
    const unusable = await findUnusableClasses(cloud, context.config);
    if (unusable.length > 0 && !mayBeInstalled(context)) return unusable;
    const warnings = unusable.map(
      ({ text, remedy }) => `; warning: ${text}, and the apply refuses the class unless it is installed: ${remedy}`,
    );
    const successText = `can create ${parts.map(({ what }) => what).join(" and ")}${warnings.join("")}`;
    const untrusted = await checkPodTls(context, cloud);
    if (untrusted === undefined)
      return { note: `${successText}; not checked behind a proxy: whether pods trust the cloud's certificate` };
    return untrusted.length === 0 && warnings.length > 0 ? { note: successText } : toOutcome(untrusted, successText);
  },
};

/** Only the cluster knows which classes it has, and the preflight does not ask it. */
const mayBeInstalled = ({ state }: CheckContext): boolean =>
  state !== undefined && ("reason" in state || state.resources.some(({ name }) => name === "cloud_provider"));

function toProblems(error: unknown): readonly Problem[] {
  if (error instanceof UnusableCredentialError) return [{ text: error.text, remedy: error.remedy }];
  throw error;
}

async function checkPart(
  { key, consumer, service, name }: (typeof PARTS)[number],
  context: CheckContext,
  cloud: OpenStack,
): Promise<readonly Problem[]> {
  if (!cloud.has(service)) {
    const instead = key === "loadBalancers" ? ", or use kind: cilium, after docs/cloud-provider.md" : "";
    return [
      { text: `the cloud has no ${name}`, remedy: `remove cloudProvider.${key} from the cluster file${instead}` },
    ];
  }
  const file = context.config.cloudProvider[key]?.credentialsFile;
  if (file === undefined && !cloud.canCreateCredentials) {
    const remedy = `log in with a password, or set cloudProvider.${key}.credentialsFile`;
    return [{ text: "this login is an application credential, which must not create others", remedy }];
  }
  if (file === undefined) getGrantableRoles(cloud, consumer);
  const login =
    file === undefined ? cloud : (await tryCredentialsFile(await findSamplePort(cloud), consumer, file)).login;
  const denial = file === undefined ? await findDeniedRequest(cloud, consumer) : undefined;
  if (denial !== undefined) return [{ text: denial, remedy: adviseRoles(cloud, consumer) }];
  return [
    ...(await checkAdminRoles(cloud, context.config.name, consumer)),
    ...(key === "loadBalancers"
      ? [...(await checkNameConflicts(login, context)), ...(await checkBalancerNames(login, context.config))]
      : await checkClassNames(cloud, context.config)),
  ];
}

/** Any server of the project shows what a credential will see of the nodes, which may not exist yet. */
async function findSamplePort(cloud: OpenStack) {
  const port = (await listPorts(cloud)).find(({ device_owner: owner = "" }) => owner.startsWith("compute:"));
  return { cloud, port: port ?? {} };
}

/** A server demands a client certificate with an alert of TLS, or with a status; 496 is that of nginx. */
const requiresCertificate = ({ status, text }: LoginError): boolean =>
  status === undefined
    ? /alert (certificate required|bad certificate|handshake failure)/.test(text)
    : [400, 401, 403, 496].includes(status);

/** Logs in as the pods would: without the CAs of this machine, and without its client certificate. Undefined if that cannot be tried. */
async function checkPodTls(
  { config }: CheckContext,
  { credentials }: OpenStack,
): Promise<readonly Problem[] | undefined> {
  if (!credentials.url.startsWith("https:")) return [];
  // Pods use no proxy, and one that inspects TLS hides the certificate that they would see.
  if (hasProxy(credentials.url)) return undefined;
  const cacert = credentials.cacert ?? [...rootCertificates, bundleCertificates(config.talos.trustedCAs)].join("\n");
  const tries = [
    {
      changes: { cacert },
      isNo: isUntrusted,
      text: "pods do not have the CAs of this machine",
      remedy: "set cacert in clouds.yaml or OS_CACERT to the file with the certificate of the cloud's CA",
    },
    {
      changes: { cacert, cert: undefined, key: undefined },
      isNo: requiresCertificate,
      text: "pods do not get the client certificate of this login",
      remedy: "ask the cloud's operator for endpoints that need none, or remove cloudProvider",
    },
  ].slice(0, credentials.cert === undefined ? 1 : 2);
  for (const { changes, isNo, text, remedy } of tries) {
    try {
      await OpenStack.login({ ...credentials, ...changes });
    } catch (error) {
      if (!(error instanceof LoginError)) throw error;
      if (!isNo(error)) throw new Failure(`the login that tries the TLS settings of pods has failed: ${error.text}`);
      return [{ text: `${text}, and cannot log in: ${error.text}`, remedy }];
    }
  }
  return [];
}

/** Earlier releases could give a program all roles of the login, and an apply looks at them only when `cloudProvider` changes. */
async function checkAdminRoles(cloud: OpenStack, cluster: string, consumer: Consumer): Promise<readonly Problem[]> {
  const created = await ignoreDenied(listApplicationCredentials(cloud, cluster, [consumer]));
  return created.flatMap(({ name, roles = [] }) => {
    const admin = findAdminRole(roles);
    const remedy = "write another number into cloudProvider.renewal, and apply";
    return admin === undefined ? [] : [{ text: `the application credential ${name} has the role ${admin}`, remedy }];
  });
}

async function checkNameConflicts(
  cloud: OpenStack,
  { config: { name }, state }: CheckContext,
): Promise<readonly Problem[]> {
  const [footprint = EMPTY_FOOTPRINT] = state === undefined ? [] : await listLiveClusters(cloud, name);
  const taken = await listForeignBalancers(cloud, name, footprint);
  if (taken.length === 0) return [];
  return [
    {
      text: `load balancers of another cluster have the name ${name}, and the cloud controller would take them over: ${formatList(taken)}`,
      remedy: "give a new cluster another name, or delete them if their cluster is gone",
    },
  ];
}

interface Named {
  readonly id: string;
  readonly name: string;
}

const isAmong = (nameOrId: string, all: readonly Named[]) => all.some(({ id, name }) => [id, name].includes(nameOrId));
const listNames = (all: readonly Named[]) => all.map(({ id, name }) => name || id);

const toNotFoundProblem = (what: string, name: string, key: string, available: readonly string[]): Problem => ({
  text: `the cloud has no ${what} ${name}`,
  remedy:
    available.length === 0
      ? `remove cloudProvider.${key}`
      : `set cloudProvider.${key} to one of ${formatList(available)}`,
});

/** Checks the provider, flavor and zone of load balancers, and where their floating IPs come from. */
async function checkBalancerNames(cloud: OpenStack, config: ResolvedClusterConfig): Promise<readonly Problem[]> {
  const { loadBalancers } = config.cloudProvider;
  if (loadBalancers === undefined) return [];
  const { floatingIpPool: pool, floatingSubnet: subnet } = loadBalancers;
  return [
    ...(await findMissingOffers(cloud, ["cloudProvider", "loadBalancers"], loadBalancers)),
    ...(pool === undefined ? [] : await checkFloatingIps(cloud, config, pool, subnet)),
  ];
}

async function checkFloatingIps(
  cloud: OpenStack,
  { network }: ResolvedClusterConfig,
  pool: string,
  subnet: string | undefined,
): Promise<readonly Problem[]> {
  const key = "loadBalancers.floatingIpPool";
  const networks = await listNetworks(cloud);
  const findExternal = async (name: string) => {
    const ids = await lookUpIds(cloud, "network", name, { external: true });
    return networks.filter(({ id }) => ids.includes(id));
  };
  const [external, second] = await findExternal(pool);
  if (external === undefined) {
    const available = listNames(networks.filter((one) => one["router:external"] === true));
    return [toNotFoundProblem("external network", pool, key, available)];
  }
  if (second !== undefined) {
    return [
      { text: `several external networks are called ${pool}`, remedy: `set cloudProvider.${key} to the ID of one` },
    ];
  }
  const reportNoRoute = (remedy: string) => [{ text: `no router leads from the nodes' network to ${pool}`, remedy }];
  if (network.kind === "create") {
    const gateway = network.externalNetwork;
    if ((await findExternal(gateway))[0]?.id !== external.id)
      return reportNoRoute(`set cloudProvider.${key} to ${gateway}`);
  } else {
    const named = network.kind === "id" ? { id: network.id } : { name: network.name };
    const [own] = matchNetworks(named, networks);
    // The routers of another project are not visible.
    if (own?.project_id === cloud.project.id && !(await hasRoute(cloud, own, external))) {
      return reportNoRoute(`set cloudProvider.${key} to the gateway of its router`);
    }
  }
  if (subnet === undefined) return [];
  const found = await lookUpIds(cloud, "subnet", subnet, { network_id: external.id });
  if (found.length === 1) return [];
  if (found.length > 1) {
    const remedy = `set cloudProvider.loadBalancers.floatingSubnet to one of ${formatList(found)}`;
    return [{ text: `several subnets of ${pool} are called ${subnet}`, remedy }];
  }
  const path = `/v2.0/subnets?network_id=${external.id}`;
  const all = await cloud.list<Named & { readonly network_id: string }>("network", path, "subnets");
  const subnets = all.filter((one) => one.network_id === external.id);
  return [
    toNotFoundProblem("visible subnet", `${subnet} in ${pool}`, "loadBalancers.floatingSubnet", listNames(subnets)),
  ];
}

/** Asks Neutron like the step of the apply: for the name, and then for the ID. */
async function lookUpIds(
  cloud: OpenStack,
  kind: "network" | "subnet",
  text: string,
  filter: JsonObject,
): Promise<readonly string[]> {
  const lookUpBy = (key: string) => lookUp(`openstack_networking_${kind}_v2`, { [key]: text, ...filter }, cloud);
  const named = await lookUpBy("name");
  return (named.length > 0 ? named : await lookUpBy(`${kind}_id`)).map(getId);
}

/** Checks the types and zones of StorageClasses. */
async function checkClassNames(cloud: OpenStack, config: ResolvedClusterConfig): Promise<readonly Problem[]> {
  const classes = config.cloudProvider.volumes?.classes ?? [];
  const uses = (key: "type" | "zone" | "nodeZones") => classes.some((one) => one[key] !== undefined);
  const types = uses("type") ? await cloud.list<Named>("volumev3", "/types", "volume_types") : [];
  const cinderZones = uses("zone") ? await listZones(cloud, "volumev3") : [];
  const novaZones = uses("nodeZones") ? await listZones(cloud, "compute") : [];
  return classes.flatMap(({ name, type, zone, nodeZones = [] }) => {
    const key = `volumes.classes.${name}`;
    return [
      ...(type === undefined || isAmong(type, types)
        ? []
        : [toNotFoundProblem("volume type", type, `${key}.type`, listNames(types))]),
      ...(zone === undefined || cinderZones.includes(zone)
        ? []
        : [toNotFoundProblem("available volume zone", zone, `${key}.zone`, cinderZones)]),
      ...nodeZones
        .filter((one) => !novaZones.includes(one))
        .map((one) => toNotFoundProblem("available compute zone", one, `${key}.nodeZones`, novaZones)),
    ];
  });
}

/** StorageClasses that no pool of the cluster file can use. */
async function findUnusableClasses(cloud: OpenStack, config: ResolvedClusterConfig): Promise<readonly Problem[]> {
  const classes = (config.cloudProvider.volumes?.classes ?? []).filter(({ zone }) => zone !== undefined);
  const zonesOfPools = listPoolZones(config);
  // If Nova chooses the zone, only the apply can check this.
  if (classes.length === 0 || classes.some(({ nodeZones }) => nodeZones !== undefined) || zonesOfPools.includes(""))
    return [];
  const zonesOfNodes = sortUnique(listNodes(config).map(({ zone = "" }) => stripHost(zone)));
  const stranded = findStrandedClasses(classes, zonesOfNodes, zonesOfPools, await listZones(cloud, "volumev3"));
  return stranded.map(({ text, remedy }) => ({ text, remedy }));
}
