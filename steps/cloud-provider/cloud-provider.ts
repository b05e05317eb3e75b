import { createHash } from "node:crypto";
import { applyObjects } from "../../runtime/cluster/apply";
import { Cluster, type ClusterInput } from "../../runtime/cluster/cluster";
import { refuseOverwriting, type TypedObject } from "../../runtime/cluster/foreign-objects";
import type { KubernetesObject } from "../../runtime/cluster/kubernetes";
import {
  PROGRAMS,
  refuseAddressPools,
  refuseSecond,
  refuseSecondSnapshotter,
  refuseServed,
} from "../../runtime/cluster/other-controllers";
import {
  applyClasses,
  refuseForeignClasses,
  refuseSecondDefault,
  type StorageClass,
} from "../../runtime/cluster/storage-classes";
import { areRolledOut } from "../../runtime/cluster/workloads";
import type { Json } from "../../runtime/common/json";
import { say } from "../../runtime/log";
import {
  applicationCredentials,
  type Consumer,
  deleteApplicationCredential,
} from "../../runtime/openstack/application-credentials";
import type { OpenStack } from "../../runtime/openstack/client";
import {
  adminRoleOf,
  type CredentialKey,
  denialOf,
  hasRole,
  leastCredential,
  loginWith,
  stillWorks,
  withoutRules,
  type Witness,
} from "../../runtime/openstack/consumers";
import { tryCredentialsFile } from "../../runtime/openstack/credentials-file";
import type { Port } from "../../runtime/openstack/made-by-kubernetes";
import { clusterWith, takenBalancers } from "../../runtime/openstack/ownership";
import { loginTo, type ProjectInput } from "../../runtime/openstack/project";
import { isDenied, Refusal } from "../../runtime/openstack/refusal";
import { volumeTopology } from "../../runtime/openstack/zones";
import { Failure, messageOf, orFail } from "../../runtime/result";
import { needOpentofu } from "../../runtime/supervisor";
import { waitFor } from "../../runtime/wait";
import { type BalancerInput, balancerSettings, refuseMissingOffers } from "./balancer-settings";
import { cloudConf, keyIn, type Settings } from "./cloud-conf";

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
  readonly seconds: number;
}

/** Annotation of a Secret: what its credential was made for. */
const MADE_FOR = "talos-openstack/credential";

/** Annotation of pods, which start anew when it changes. */
const SETTINGS = "talos-openstack/settings";

/**
 * Installs or updates the programs that create load balancers and volumes for Kubernetes, each with its own credential. It looks at what
 * is there, and tries the operator's credentials, before it changes anything.
 */
export async function cloudProvider(input: CloudProviderInput): Promise<void> {
  const { loadBalancers, volumes } = input;
  const cluster = await Cluster.open(input);
  await cluster.needKubeconfig(120);
  const cloud = await loginTo(input);
  const found = await cloud.find<{ readonly port: Port }>("network", `/v2.0/ports/${input.port}`);
  const place = { input, cluster, cloud, port: { ...found?.port, id: input.port } };
  const installations = [
    loadBalancers && (await prepareLoadBalancers(place, loadBalancers)),
    volumes && (await prepareVolumes(place, volumes)),
  ];
  for (const installation of installations) await installation?.();
}

async function prepareLoadBalancers(place: Place, program: NonNullable<CloudProviderInput["loadBalancers"]>) {
  const { input, cluster, cloud } = place;
  const { isInstalled, given } = await inspect(place, "cloud-controller", program);
  if (!isInstalled) {
    await refuseServed(cluster, "cloud-controller");
    await refuseAddressPools(cluster);
    await refuseNamesake(place, given?.login ?? cloud);
  }
  await refuseMissingOffers(given?.login ?? cloud, program);
  const conf = ["LoadBalancer", await balancerSettings(cloud, input.port, program)] as const;
  return () => install(place, "cloud-controller", program, given?.key, conf, {});
}

async function prepareVolumes(place: Place, program: NonNullable<CloudProviderInput["volumes"]>) {
  const { input, cluster, cloud } = place;
  const { given } = await inspect(place, "cinder-csi", program);
  await refuseSecondSnapshotter(cluster, objectsOf(program));
  const classes = program.classes as unknown as readonly StorageClass[];
  await refuseForeignClasses(cluster, classes);
  await refuseSecondDefault(cluster, classes);
  const { isPaired } = program;
  const { topology, ignoresVolumeZone } = await volumeTopology(cloud, cluster, classes, isPaired, input.poolZones);
  const conf = ["BlockStorage", ignoresVolumeZone ? { "ignore-volume-az": true } : {}] as const;
  return async () => {
    await install(place, "cinder-csi", program, given?.key, conf, { TOPOLOGY: String(topology) });
    await applyClasses(cluster, classes);
  };
}

/** Refuses a program that would fight with or overwrite what others have installed, or whose `credentialsFile` is of no use. */
async function inspect(place: Place, consumer: Consumer, program: Program) {
  const { cluster } = place;
  const isInstalled = await refuseSecond(cluster, consumer, objectsOf(program));
  const secret = isInstalled ? undefined : await findSecret(cluster, consumer);
  if (secret !== undefined && secret.metadata.annotations?.[MADE_FOR] === undefined) {
    throw new Failure(
      `the cluster already has another Secret cloud, which cloudProvider would overwrite: if nothing needs it, run 'kubectl delete secret cloud --namespace ${consumer}'; then apply again`,
    );
  }
  if (!isInstalled && secret === undefined) await refuseOverwriting(cluster, objectsOf(program));
  const { credentialsFile: file } = program;
  return { isInstalled, given: file === "" ? undefined : await tryCredentialsFile(place, consumer, file) };
}

/** The cloud controller finds the load balancer of a Service by its name, in the whole project. */
async function refuseNamesake({ input: { cluster, port }, cloud }: Place, login: OpenStack): Promise<void> {
  const { footprint } = await clusterWith(cloud, cluster, port);
  const taken = await takenBalancers(login, cluster, footprint).catch((error: unknown) => {
    const remedy = isDenied(error) ? "Ask the cloud's operator for the role load-balancer_member, then apply" : "Apply";
    throw new Failure(`the load balancers of the project cannot be listed: ${messageOf(error)}. ${remedy} again`);
  });
  if (taken.length === 0) return;
  throw new Failure(
    `load balancers of another cluster have the name ${cluster}, and the cloud controller would take them over: ${taken.join(", ")}. If their cluster is gone, delete them with 'openstack loadbalancer delete --cascade NAME'; otherwise remove cloudProvider.loadBalancers from the cluster file, or create this cluster again with another name`,
  );
}

/** ConfigMap or Secret. */
interface WithData extends KubernetesObject {
  readonly data?: Readonly<Record<string, string>>;
}

const objectsOf = ({ objects }: Program) => objects as unknown as readonly TypedObject[];

interface Place extends Witness {
  readonly input: CloudProviderInput;
  readonly cluster: Cluster;
}

/**
 * Installs a program. Its pods use the new credential before the old one is deleted, so it works all the time, and an apply that is
 * killed leaves at most a credential too many, which the next one deletes.
 */
async function install(
  place: Place,
  consumer: Consumer,
  { objects }: Program,
  given: CredentialKey | undefined,
  conf: readonly [section: string, settings: Settings],
  settings: Readonly<Record<string, string>>,
): Promise<void> {
  const { input, cluster, cloud } = place;
  const metadata = { name: "cloud", namespace: consumer };
  await applyObjects(cluster, `the namespace ${consumer}`, objects.slice(0, 1));
  const wanted = given === undefined ? `${input.rights}.${input.renewal}` : "file";
  const secret = await findSecret(cluster, consumer);
  const used = given ?? (await credentialFor(place, consumer, secret));
  const data = {
    "cloud.conf": cloudConf(cloud, used, ...conf),
    "ca.pem": [input.trustedCAs, cloud.credentials.cacert ?? ""].filter((text) => text !== "").join("\n"),
  };
  await applyObjects(cluster, `the credential of ${consumer}`, [
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { ...metadata, annotations: { [MADE_FOR]: wanted } },
      data: Object.fromEntries(
        Object.entries(data).map(([name, text]) => [name, Buffer.from(text).toString("base64")]),
      ),
    },
  ]);
  const configMap = { CLUSTER: input.cluster, ...settings };
  const version = (await findSecret(cluster, consumer))?.metadata.resourceVersion ?? "";
  await applyObjects(cluster, `the objects of ${consumer}`, [
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings", namespace: consumer }, data: configMap },
    ...restarting(objects, version, JSON.stringify(configMap)),
  ]);
  orFail(
    await waitFor(input.seconds, `${consumer} to start`, () => areRolledOut(cluster.kubernetes, consumer)),
    (reason) =>
      `${consumer} does not run after ${input.seconds}s: ${reason}. See 'kubectl -n ${consumer} get pods' and their logs, then apply again; timeouts.nodesReady sets the timeout`,
  );
  await deleteOthers(place, consumer, used, storedIn(secret));
}

const findSecret = async ({ kubernetes }: Cluster, consumer: Consumer): Promise<WithData | undefined> =>
  orFail(
    await waitFor(60, `the Secret of ${consumer}`, () =>
      kubernetes.find<WithData>(["secret", "cloud", "--namespace", consumer]),
    ),
    (reason) => `the Secret of ${consumer} cannot be read: ${reason}. Apply again`,
  );

const storedIn = (secret: WithData | undefined): CredentialKey | undefined =>
  keyIn(Buffer.from(secret?.data?.["cloud.conf"] ?? "", "base64").toString());

/** The credential in the Secret if it is up to date, passes the tests and is not an administrator's, otherwise a new one. */
async function credentialFor(place: Place, consumer: Consumer, secret: WithData | undefined): Promise<CredentialKey> {
  const { input, cloud, port } = place;
  const stored = storedIn(secret);
  const madeFor = secret?.metadata.annotations?.[MADE_FOR] ?? "";
  if (stored !== undefined && (await stillWorks(cloud, stored))) {
    const login = await loginWith(cloud.credentials, stored);
    const admin = adminRoleOf(login.roles);
    const lacksReader = hasRole(cloud.roles, "reader") && !hasRole(login.roles, "reader");
    // Newer rights alone are no reason: the new credential would belong to whoever applies, and end with that user.
    const isWanted = madeFor.endsWith(`.${input.renewal}`) && !(lacksReader && cloud.makesCredentials);
    if (admin === undefined && isWanted && (await denialOf(login, consumer, place)) === undefined) return stored;
    if (admin !== undefined) {
      say(
        `warning: the application credential ${stored.id} of ${consumer} has the role ${admin}, and must be replaced`,
      );
    }
  }
  try {
    const made = await leastCredential(cloud, input.cluster, consumer, port);
    say(`made the application credential ${made.name}`);
    return made;
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    if (error.status >= 500) throw new Failure(`${consumer} cannot get a credential: ${error.message}. Apply again`);
    const key = `cloudProvider.${PROGRAMS[consumer][1]}.credentialsFile`;
    throw new Failure(
      `no application credential can be made for ${consumer}: ${error.message}. A login that is itself an application credential can make others only if it is unrestricted: log in with a password, or set ${key} to a clouds.yaml with one; then apply again`,
    );
  }
}

/** Deletes credentials that the pods no longer use: replaced ones, and those of applies that were killed. */
async function deleteOthers(
  { input, cloud }: Place,
  consumer: Consumer,
  used: CredentialKey,
  replaced: CredentialKey | undefined,
): Promise<void> {
  const all = await applicationCredentials(cloud, input.cluster, [consumer]).catch((error: unknown) => {
    // If listing them is forbidden, no apply has created one.
    if (error instanceof Refusal && error.status === 403) return [];
    throw new Failure(
      `application credentials that ${consumer} no longer uses may still be valid, since they cannot be listed: ${messageOf(error)}. Apply again`,
    );
  });
  const kept = all.find(({ id }) => id === used.id && id === replaced?.id);
  if (kept !== undefined && (kept.access_rules ?? []).length === 0) say(withoutRules(kept.name));
  const others = all.filter(({ id }) => id !== used.id);
  const hasNamesake = others.length > 0 && (await clusterWith(cloud, input.cluster, input.port)).hasNamesake;
  for (const one of others) {
    if (hasNamesake && one.id !== replaced?.id) {
      say(`the application credential ${one.name} stays, since another cluster is called ${input.cluster}`);
      continue;
    }
    await needOpentofu(`the application credential ${one.name}`);
    try {
      await deleteApplicationCredential(cloud, one.id);
      say(`deleted the application credential ${one.name}, which nothing uses any more`);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      say(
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
function restarting(documents: readonly Json[], secret: string, settings: string): readonly Json[] {
  const files = documents.filter((one) => (one as unknown as Workload).kind === "ConfigMap");
  const hashes: Readonly<Record<string, string>> = {
    Deployment: hashOf(`${secret} ${settings}`),
    DaemonSet: hashOf(`${JSON.stringify(files)} ${settings}`),
  };
  return documents.map((document) => {
    const { kind, spec, ...rest } = document as unknown as Workload;
    const hash = hashes[kind];
    if (hash === undefined) return document;
    const metadata = { ...spec.template.metadata, annotations: { [SETTINGS]: hash } };
    return { ...rest, kind, spec: { ...spec, template: { ...spec.template, metadata } } };
  });
}

const hashOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 16);
