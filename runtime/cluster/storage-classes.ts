import { isDeepStrictEqual } from "node:util";
import type { Json } from "../common/json";
import { isOwned } from "../common/labels";
import { log } from "../log";
import { Failure, unwrap } from "../result";
import { listOrFail } from "../wait";
import { applyObjects } from "./apply";
import type { Cluster } from "./cluster";
import { listCustomObjects } from "./foreign-objects";
import type { KubernetesObject } from "./kubernetes";

/** Fields of a StorageClass that an apply reads. */
export interface StorageClass extends KubernetesObject {
  readonly kind: string;
  readonly parameters?: { readonly availability?: string };
  readonly reclaimPolicy?: string;
  readonly allowedTopologies?: unknown;
  /** Only of a VolumeSnapshotClass. */
  readonly driver?: string;
}

interface Claim extends KubernetesObject {
  readonly spec: { readonly storageClassName?: string };
}

/** Marks the class of claims that name none; Kubernetes takes the newest class with it. */
const DEFAULT = "storageclass.kubernetes.io/is-default-class";

const isDefault = ({ metadata: { annotations = {} } }: KubernetesObject): boolean =>
  [annotations[DEFAULT], annotations["storageclass.beta.kubernetes.io/is-default-class"]].includes("true");

/**
 * Applies the classes of the cluster file, and deletes those that it no longer has and no claim names: without their class, volumes
 * cannot grow. Volumes keep what they got from their class.
 */
export async function applyClasses(cluster: Cluster, classes: readonly StorageClass[]): Promise<void> {
  const { kubernetes } = cluster;
  // Minutes may have passed since the first check.
  await refuseForeignClasses(cluster, classes);
  const present = await listStorageClasses(cluster);
  const findDesired = ({ metadata: { name } }: StorageClass) =>
    classes.find(({ kind, metadata }) => kind === "StorageClass" && metadata.name === name);
  const isRemoved = (one: StorageClass) => isOwned(one.metadata.labels) && findDesired(one) === undefined;
  const used = present.some(isRemoved) ? await listClaimedClasses(cluster) : new Set();
  for (const one of present) {
    const desired = findDesired(one);
    if (!isOwned(one.metadata.labels) || (desired !== undefined && isSame(one, desired))) continue;
    if (desired === undefined && used.has(one.metadata.name)) {
      await retainClass(cluster, one.metadata.name);
      continue;
    }
    unwrap(
      await kubernetes.do(["delete", "storageclass", one.metadata.name, "--ignore-not-found"]),
      (reason) => `the StorageClass ${one.metadata.name} cannot be deleted: ${reason}. Apply again`,
    );
  }
  await applyObjects(cluster, "the StorageClasses", classes as unknown as readonly Json[]);
}

const listStorageClasses = ({ kubernetes }: Cluster) =>
  listOrFail("the StorageClasses", () => kubernetes.list<StorageClass>(["storageclass"]));

/** Kubernetes allows no change of what a class says about new volumes. */
const getImmutableFields = (one: StorageClass) => [one.parameters, one.reclaimPolicy, one.allowedTopologies];
const isSame = (a: StorageClass, b: StorageClass): boolean =>
  isDeepStrictEqual(getImmutableFields(a), getImmutableFields(b));

/** Names of the StorageClasses that the cluster already has as desired. */
export async function listInstalledClasses(
  cluster: Cluster,
  classes: readonly StorageClass[],
): Promise<readonly string[]> {
  const isDesired = (one: StorageClass) =>
    classes.some((own) => own.kind === "StorageClass" && own.metadata.name === one.metadata.name && isSame(one, own));
  return (await listStorageClasses(cluster)).filter(isDesired).map(({ metadata }) => metadata.name);
}

/** Marks the class of snapshots that name none; with two for one driver, such snapshots fail. */
const DEFAULT_SNAPSHOT_CLASS = "snapshot.storage.kubernetes.io/is-default-class";

/** Refuses to overwrite a class that it does not own, or to add a second default class of snapshots. */
export async function refuseForeignClasses(cluster: Cluster, classes: readonly StorageClass[]): Promise<void> {
  const findNameConflict = (kind: string, present: readonly StorageClass[]) =>
    present.find(
      ({ metadata: { name, labels } }) =>
        !isOwned(labels) && classes.some((one) => one.kind === kind && one.metadata.name === name),
    )?.metadata.name;
  const volumeClass = findNameConflict("StorageClass", await listStorageClasses(cluster));
  if (volumeClass !== undefined) {
    throw new Failure(
      `the cluster already has a StorageClass ${volumeClass} that this program did not create: delete it, which keeps its volumes, or rename that of cloudProvider.volumes.classes; then apply again`,
    );
  }
  const present = await listCustomObjects<StorageClass>(cluster, "the VolumeSnapshotClasses", "volumesnapshotclass");
  const snapshotClass = findNameConflict("VolumeSnapshotClass", present);
  if (snapshotClass !== undefined) {
    throw new Failure(
      `the cluster already has a VolumeSnapshotClass ${snapshotClass} that this program did not create: create it again with another name and delete this one, which keeps its snapshots; then apply again`,
    );
  }
  const own = classes.find(({ kind }) => kind === "VolumeSnapshotClass");
  if (own === undefined || present.some(({ metadata }) => metadata.name === own.metadata.name)) return;
  const other = present.find(
    ({ driver, metadata }) => driver === own.driver && metadata.annotations?.[DEFAULT_SNAPSHOT_CLASS] === "true",
  )?.metadata.name;
  if (other === undefined) return;
  throw new Failure(
    `snapshots without a class use the VolumeSnapshotClass ${other}, and would fail with ${own.metadata.name} of cloudProvider.volumes as a second default: run 'kubectl annotate volumesnapshotclass ${other} ${DEFAULT_SNAPSHOT_CLASS}=false --overwrite', then apply again`,
  );
}

/** Refuses to move new claims to another storage than the current default. */
export async function refuseSecondDefault(cluster: Cluster, classes: readonly StorageClass[]): Promise<void> {
  const own = classes.find((one) => one.kind === "StorageClass" && isDefault(one))?.metadata.name;
  if (own === undefined) return;
  const present = (await listStorageClasses(cluster)).filter(isDefault);
  if (present.some(({ metadata }) => isOwned(metadata.labels))) return;
  const other = present.find(({ metadata }) => metadata.name !== own)?.metadata.name;
  if (other === undefined) return;
  throw new Failure(
    `new claims without a class use the StorageClass ${other}, and ${own} of cloudProvider.volumes would take its place: set default: false for ${own}, or run 'kubectl annotate storageclass ${other} ${DEFAULT}=false --overwrite'; then apply again`,
  );
}

async function listClaimedClasses({ kubernetes }: Cluster): Promise<ReadonlySet<unknown>> {
  const claims = () => kubernetes.list<Claim>(["persistentvolumeclaims", "--all-namespaces"]);
  const all = await listOrFail("the claims of the cluster", claims);
  return new Set(all.map(({ spec }) => spec.storageClassName));
}

/** Keeps a class that has left the cluster file for the claims that name it. */
async function retainClass({ kubernetes }: Cluster, name: string): Promise<void> {
  unwrap(
    await kubernetes.do(["annotate", "storageclass", name, `${DEFAULT}=false`, "--overwrite"]),
    (reason) => `the StorageClass ${name} cannot be changed: ${reason}. Apply again`,
  );
  log.info(`the StorageClass ${name} has left the cluster file, and stays for the claims that name it`);
}
