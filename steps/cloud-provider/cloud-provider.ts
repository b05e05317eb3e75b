import { applyObjects } from "../../runtime/cluster/apply";
import { Cluster, type ClusterInput } from "../../runtime/cluster/cluster";
import { refuseOverwriting, type TypedObject } from "../../runtime/cluster/foreign-objects";
import type { KubernetesObject } from "../../runtime/cluster/kubernetes";
import {
  PROGRAMS,
  refuseAddressPools,
  refuseSecondController,
  refuseSecondSnapshotter,
  refuseServedServices,
} from "../../runtime/cluster/other-controllers";
import {
  applyClasses,
  refuseForeignClasses,
  refuseSecondDefault,
  type StorageClass,
} from "../../runtime/cluster/storage-classes";
import { areRolledOut } from "../../runtime/cluster/workloads";
import type { Json } from "../../runtime/common/json";
import { fingerprint } from "../../runtime/common/text";
import { log } from "../../runtime/log";
import { hasStatus, isDenied, OpenStackApiError } from "../../runtime/openstack/api-error";
import {
  type Consumer,
  deleteApplicationCredential,
  listApplicationCredentials,
} from "../../runtime/openstack/application-credentials";
import type { OpenStack } from "../../runtime/openstack/client";
import {
  createMinimalCredential,
  type CredentialKey,
  findAdminRole,
  findDeniedRequest,
  formatNoRulesWarning,
  hasRole,
  isStillValid,
  loginWith,
  type ProbeTarget,
} from "../../runtime/openstack/consumers";
import { tryCredentialsFile } from "../../runtime/openstack/credentials-file";
import type { Port } from "../../runtime/openstack/made-by-kubernetes";
import { findClusterByPort, listForeignBalancers } from "../../runtime/openstack/ownership";
import { loginTo, type ProjectInput } from "../../runtime/openstack/project";
import { resolveVolumeTopology } from "../../runtime/openstack/zones";
import { Failure, getMessage, unwrap } from "../../runtime/result";
import { requireOpentofu } from "../../runtime/supervisor";
import { waitFor } from "../../runtime/wait";
import {
  type BalancerInput,
  buildBalancerSettings,
  parseCredentialKey,
  refuseMissingOffers,
  renderCloudConf,
  type Settings,
} from "./cloud-conf";

/** A program of the cluster that uses the cloud. */
interface Program {
  /** Its Kubernetes objects; the first one is its namespace. */
  readonly objects: readonly Json[];
  /** Path of a clouds.yaml with its credential; empty to make one. */
  readonly credentialsFile: string;
}

export interface CloudProviderInput extends ClusterInput, ProjectInput {
  /** ID of a node's port, whose subnet is that of the nodes. */
  readonly port: string;
  /** Certificates that the nodes trust; may be empty. */
  readonly trustedCAs: string;
  /** Version of the rights that the programs need. */
  readonly rights: number;
  /** Number that the cluster file changes to have new credentials. */
  readonly renewal: number;
  /**
   * Zones that pools name, with or without nodes; an empty text stands for Nova's choice.
   *
   * @default - only the zones of the servers count
   */
  readonly poolZones?: readonly string[];
  readonly loadBalancers?: Program & BalancerInput;
  readonly volumes?: Program & {
    /** StorageClasses and others. */
    readonly classes: readonly Json[];
    /** True if the classes say which nodes can attach their volumes. */
    readonly isPaired: boolean;
  };
  readonly timeoutSeconds: number;
}

/** Annotation of a Secret: what its credential was made for. */
const CREATED_FOR = "talos-openstack/credential";

/** Annotation of pods, which start anew when it changes. */
const SETTINGS = "talos-openstack/settings";

/**
 * Installs or updates the programs that create load balancers and volumes for Kubernetes, each with its own credential. It looks at what
 * is there, and tries the operator's credentials, before it changes anything.
 */
export async function installCloudProvider(input: CloudProviderInput): Promise<void> {
  const { loadBalancers, volumes } = input;
  const cluster = await Cluster.open(input);
  await cluster.requireKubeconfig(120);
  const cloud = await loginTo(input);
  const found = await cloud.find<{ readonly port: Port }>("network", `/v2.0/ports/${input.port}`);
  const context = { input, cluster, cloud, port: { ...found?.port, id: input.port } };
  const installations = [
    loadBalancers && (await prepareLoadBalancers(context, loadBalancers)),
    volumes && (await prepareVolumes(context, volumes)),
  ];
  for (const installation of installations) await installation?.();
}

async function prepareLoadBalancers(context: InstallContext, program: Program & BalancerInput) {
  const { input, cluster, cloud } = context;
  const { isInstalled, provided } = await inspect(context, "cloud-controller", program);
  if (!isInstalled) {
    await refuseServedServices(cluster, "cloud-controller");
    await refuseAddressPools(cluster);
    await refuseSameName(context, provided?.login ?? cloud);
  }
  await refuseMissingOffers(provided?.login ?? cloud, program);
  const conf = ["LoadBalancer", await buildBalancerSettings(cloud, input.port, program)] as const;
  return () => install(context, "cloud-controller", program, provided?.key, conf, {});
}

async function prepareVolumes(context: InstallContext, program: NonNullable<CloudProviderInput["volumes"]>) {
  const { input, cluster, cloud } = context;
  const { provided } = await inspect(context, "cinder-csi", program);
  await refuseSecondSnapshotter(cluster, getObjects(program));
  const classes = program.classes as unknown as readonly StorageClass[];
  await refuseForeignClasses(cluster, classes);
  await refuseSecondDefault(cluster, classes);
  const zones = await resolveVolumeTopology(cloud, cluster, classes, program.isPaired, input.poolZones);
  const conf = ["BlockStorage", zones.ignoresVolumeZone ? { "ignore-volume-az": true } : {}] as const;
  return async () => {
    await install(context, "cinder-csi", program, provided?.key, conf, { TOPOLOGY: String(zones.topology) });
    await applyClasses(cluster, classes);
  };
}

/** Refuses a program that would fight with or overwrite what others have installed, or whose `credentialsFile` is of no use. */
async function inspect(context: InstallContext, consumer: Consumer, program: Program) {
  const { cluster } = context;
  const isInstalled = await refuseSecondController(cluster, consumer, getObjects(program));
  const secret = isInstalled ? undefined : await findSecret(cluster, consumer);
  if (secret !== undefined && secret.metadata.annotations?.[CREATED_FOR] === undefined) {
    throw new Failure(
      `the cluster already has another Secret cloud, which cloudProvider would overwrite: if nothing needs it, run 'kubectl delete secret cloud --namespace ${consumer}'; then apply again`,
    );
  }
  if (!isInstalled && secret === undefined) await refuseOverwriting(cluster, getObjects(program));
  const { credentialsFile: file } = program;
  return { isInstalled, provided: file === "" ? undefined : await tryCredentialsFile(context, consumer, file) };
}

/** The cloud controller finds the load balancer of a Service by its name, in the whole project. */
async function refuseSameName({ input: { cluster, port }, cloud }: InstallContext, login: OpenStack): Promise<void> {
  const { footprint } = await findClusterByPort(cloud, cluster, port);
  const taken = await listForeignBalancers(login, cluster, footprint).catch((error: unknown) => {
    const remedy = isDenied(error) ? "Ask the cloud's operator for the role load-balancer_member, then apply" : "Apply";
    throw new Failure(`the load balancers of the project cannot be listed: ${getMessage(error)}. ${remedy} again`);
  });
  if (taken.length === 0) return;
  throw new Failure(
    `load balancers of another cluster have the name ${cluster}, and the cloud controller would take them over: ${taken.join(", ")}. If their cluster is gone, delete them with 'openstack loadbalancer delete --cascade NAME'; otherwise remove cloudProvider.loadBalancers from the cluster file, or create this cluster again with another name`,
  );
}

interface Secret extends KubernetesObject {
  readonly data?: Readonly<Record<string, string>>;
}

const getObjects = ({ objects }: Program) => objects as unknown as readonly TypedObject[];

interface InstallContext extends ProbeTarget {
  readonly input: CloudProviderInput;
  readonly cluster: Cluster;
}

/**
 * Installs a program. Its pods use the new credential before the old one is deleted, so it works all the time, and an apply that is
 * killed leaves at most a credential too many, which the next one deletes.
 */
async function install(
  context: InstallContext,
  consumer: Consumer,
  { objects }: Program,
  provided: CredentialKey | undefined,
  conf: readonly [section: string, settings: Settings],
  settings: Readonly<Record<string, string>>,
): Promise<void> {
  const { input, cluster, cloud } = context;
  await applyObjects(cluster, `the namespace ${consumer}`, objects.slice(0, 1));
  const createdFor = provided === undefined ? `${input.rights}.${input.renewal}` : "file";
  const secret = await findSecret(cluster, consumer);
  const used = provided ?? (await ensureCredential(context, consumer, secret));
  const data = {
    "cloud.conf": toBase64(renderCloudConf(cloud, used, ...conf)),
    "ca.pem": toBase64([input.trustedCAs, cloud.credentials.cacert ?? ""].filter((text) => text !== "").join("\n")),
  };
  const metadata = { name: "cloud", namespace: consumer, annotations: { [CREATED_FOR]: createdFor } };
  await applyObjects(cluster, `the credential of ${consumer}`, [{ apiVersion: "v1", kind: "Secret", metadata, data }]);
  const configMap = { CLUSTER: input.cluster, ...settings };
  const version = (await findSecret(cluster, consumer))?.metadata.resourceVersion ?? "";
  await applyObjects(cluster, `the objects of ${consumer}`, [
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings", namespace: consumer }, data: configMap },
    ...addRestartAnnotations(objects, version, JSON.stringify(configMap)),
  ]);
  unwrap(
    await waitFor(input.timeoutSeconds, `${consumer} to start`, () => areRolledOut(cluster.kubernetes, consumer)),
    (reason) =>
      `${consumer} does not run after ${input.timeoutSeconds}s: ${reason}. See 'kubectl -n ${consumer} get pods' and their logs, then apply again; timeouts.nodesReady sets the timeout`,
  );
  await deleteOthers(context, consumer, used, readStoredCredential(secret));
}

const toBase64 = (text: string): string => Buffer.from(text).toString("base64");

const findSecret = async ({ kubernetes }: Cluster, consumer: Consumer): Promise<Secret | undefined> =>
  unwrap(
    await waitFor(60, `the Secret of ${consumer}`, () =>
      kubernetes.find<Secret>(["secret", "cloud", "--namespace", consumer]),
    ),
    (reason) => `the Secret of ${consumer} cannot be read: ${reason}. Apply again`,
  );

const readStoredCredential = (secret: Secret | undefined): CredentialKey | undefined =>
  parseCredentialKey(Buffer.from(secret?.data?.["cloud.conf"] ?? "", "base64").toString());

/** The credential in the Secret if it is up to date, passes the tests and is not an administrator's, otherwise a new one. */
async function ensureCredential(
  context: InstallContext,
  consumer: Consumer,
  secret: Secret | undefined,
): Promise<CredentialKey> {
  const { input, cloud, port } = context;
  const stored = readStoredCredential(secret);
  const createdFor = secret?.metadata.annotations?.[CREATED_FOR] ?? "";
  if (stored !== undefined && (await isStillValid(cloud, stored))) {
    const login = await loginWith(cloud.credentials, stored);
    const admin = findAdminRole(login.roles);
    const lacksReader = hasRole(cloud.roles, "reader") && !hasRole(login.roles, "reader");
    // Newer rights alone are no reason: the new credential would belong to whoever applies, and end with that user.
    const isCurrent = createdFor.endsWith(`.${input.renewal}`) && !(lacksReader && cloud.canCreateCredentials);
    if (admin === undefined && isCurrent && (await findDeniedRequest(login, consumer, context)) === undefined)
      return stored;
    if (admin !== undefined) {
      log.info(
        `warning: the application credential ${stored.id} of ${consumer} has the role ${admin}, and must be replaced`,
      );
    }
  }
  try {
    const created = await createMinimalCredential(cloud, input.cluster, consumer, port);
    log.info(`made the application credential ${created.name}`);
    return created;
  } catch (error) {
    if (!(error instanceof OpenStackApiError)) throw error;
    if (error.status >= 500) throw new Failure(`${consumer} cannot get a credential: ${error.message}. Apply again`);
    const key = `cloudProvider.${PROGRAMS[consumer][1]}.credentialsFile`;
    throw new Failure(
      `no application credential can be made for ${consumer}: ${error.message}. A login that is itself an application credential can make others only if it is unrestricted: log in with a password, or set ${key} to a clouds.yaml with one; then apply again`,
    );
  }
}

/** Deletes credentials that the pods no longer use: replaced ones, and those of applies that were killed. */
async function deleteOthers(
  { input, cloud }: InstallContext,
  consumer: Consumer,
  used: CredentialKey,
  replaced: CredentialKey | undefined,
): Promise<void> {
  const all = await listApplicationCredentials(cloud, input.cluster, [consumer]).catch((error: unknown) => {
    // If listing them is forbidden, no apply has created one.
    if (hasStatus(error, 403)) return [];
    throw new Failure(
      `application credentials that ${consumer} no longer uses may still be valid, since they cannot be listed: ${getMessage(error)}. Apply again`,
    );
  });
  const kept = all.find(({ id }) => id === used.id && id === replaced?.id);
  if (kept !== undefined && (kept.access_rules ?? []).length === 0) log.info(formatNoRulesWarning(kept.name));
  const others = all.filter(({ id }) => id !== used.id);
  const isNameShared = others.length > 0 && (await findClusterByPort(cloud, input.cluster, input.port)).isNameShared;
  for (const one of others) {
    if (isNameShared && one.id !== replaced?.id) {
      log.info(`the application credential ${one.name} stays, since another cluster is called ${input.cluster}`);
      continue;
    }
    await requireOpentofu(`the application credential ${one.name}`);
    try {
      await deleteApplicationCredential(cloud, one.id);
      log.info(`deleted the application credential ${one.name}, which nothing uses any more`);
    } catch (error) {
      if (!(error instanceof OpenStackApiError)) throw error;
      log.info(
        `warning: nothing uses the application credential ${one.name} any more, and it cannot be deleted: ${error.message}`,
      );
    }
  }
}

interface Workload {
  readonly kind: string;
  readonly spec: { readonly template: { readonly metadata: object } };
}

/** Objects whose pods start anew when their settings change. Those of nodes do not use the Secret. */
function addRestartAnnotations(documents: readonly Json[], secret: string, settings: string): readonly Json[] {
  const files = documents.filter((one) => (one as unknown as Workload).kind === "ConfigMap");
  const hashes: Readonly<Record<string, string>> = {
    Deployment: fingerprint(`${secret} ${settings}`),
    DaemonSet: fingerprint(`${JSON.stringify(files)} ${settings}`),
  };
  return documents.map((document) => {
    const { kind, spec, ...rest } = document as unknown as Workload;
    const hash = hashes[kind];
    if (hash === undefined) return document;
    const metadata = { ...spec.template.metadata, annotations: { [SETTINGS]: hash } };
    return { ...rest, kind, spec: { ...spec, template: { ...spec.template, metadata } } };
  });
}
