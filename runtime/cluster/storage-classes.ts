import { isDeepStrictEqual } from "node:util";
import type { Json } from "../common/json";
import { isOwned } from "../common/labels";
import { say } from "../log";
import { Failure, orFail } from "../result";
import { listed } from "../wait";
import { applyObjects } from "./apply";
import type { Cluster } from "./cluster";
import { customObjects } from "./foreign-objects";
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
  const present = await storageClasses(cluster);
  const wantedFor = ({ metadata: { name } }: StorageClass) =>
    classes.find(({ kind, metadata }) => kind === "StorageClass" && metadata.name === name);
  const hasLeft = (one: StorageClass) => isOwned(one.metadata.labels) && wantedFor(one) === undefined;
  const used = present.some(hasLeft) ? await namedByClaims(cluster) : new Set();
  for (const one of present) {
    const wanted = wantedFor(one);
    const isOurs = isOwned(one.metadata.labels);
    if (!isOurs || (wanted !== undefined && isSame(one, wanted))) continue;
    if (wanted === undefined && used.has(one.metadata.name)) {
      await keep(cluster, one.metadata.name);
      continue;
    }
    orFail(
      await kubernetes.do(["delete", "storageclass", one.metadata.name, "--ignore-not-found"]),
      (reason) => `the StorageClass ${one.metadata.name} cannot be deleted: ${reason}. Apply again`,
    );
  }
  await applyObjects(cluster, "the StorageClasses", classes as unknown as readonly Json[]);
}

const storageClasses = ({ kubernetes }: Cluster) =>
  listed("the StorageClasses", () => kubernetes.list<StorageClass>(["storageclass"]));

/** Kubernetes allows no change of what a class says about new volumes. */
const fixed = (one: StorageClass) => [one.parameters, one.reclaimPolicy, one.allowedTopologies];
const isSame = (a: StorageClass, b: StorageClass): boolean => isDeepStrictEqual(fixed(a), fixed(b));

/** Names of the StorageClasses that the cluster already has as desired. */
export async function installedClasses(cluster: Cluster, classes: readonly StorageClass[]): Promise<readonly string[]> {
  const isWanted = (one: StorageClass) =>
    classes.some((own) => own.kind === "StorageClass" && own.metadata.name === one.metadata.name && isSame(one, own));
  return (await storageClasses(cluster)).filter(isWanted).map(({ metadata }) => metadata.name);
}

/** Marks the class of snapshots that name none; with two for one driver, such snapshots fail. */
const DEFAULT_OF_SNAPSHOTS = "snapshot.storage.kubernetes.io/is-default-class";

/** Refuses to overwrite a class that it does not own, or to add a second default class of snapshots. */
export async function refuseForeignClasses(cluster: Cluster, classes: readonly StorageClass[]): Promise<void> {
  const takenAmong = (kind: string, present: readonly StorageClass[]) =>
    present.find(
      ({ metadata: { name, labels } }) =>
        !isOwned(labels) && classes.some((one) => one.kind === kind && one.metadata.name === name),
    )?.metadata.name;
  const ofVolumes = takenAmong("StorageClass", await storageClasses(cluster));
  if (ofVolumes !== undefined) {
    throw new Failure(
      `the cluster already has a StorageClass ${ofVolumes} of somebody else: delete it, which keeps its volumes, or rename that of cloudProvider.volumes.classes; then apply again`,
    );
  }
  const present = await customObjects<StorageClass>(cluster, "the VolumeSnapshotClasses", "volumesnapshotclass");
  const ofSnapshots = takenAmong("VolumeSnapshotClass", present);
  if (ofSnapshots !== undefined) {
    throw new Failure(
      `the cluster already has a VolumeSnapshotClass ${ofSnapshots} of somebody else: create it again with another name and delete this one, which keeps its snapshots; then apply again`,
    );
  }
  const own = classes.find(({ kind }) => kind === "VolumeSnapshotClass");
  if (own === undefined || present.some(({ metadata }) => metadata.name === own.metadata.name)) return;
  const other = present.find(
    ({ driver, metadata }) => driver === own.driver && metadata.annotations?.[DEFAULT_OF_SNAPSHOTS] === "true",
  )?.metadata.name;
  if (other === undefined) return;
  throw new Failure(
    `snapshots without a class use the VolumeSnapshotClass ${other}, and would fail with ${own.metadata.name} of cloudProvider.volumes as a second default: run 'kubectl annotate volumesnapshotclass ${other} ${DEFAULT_OF_SNAPSHOTS}=false --overwrite', then apply again`,
  );
}

/** Refuses to move new claims to another storage than the current default. */
export async function refuseSecondDefault(cluster: Cluster, classes: readonly StorageClass[]): Promise<void> {
  const own = classes.find((one) => one.kind === "StorageClass" && isDefault(one))?.metadata.name;
  if (own === undefined) return;
  const present = (await storageClasses(cluster)).filter(isDefault);
  if (present.some(({ metadata }) => isOwned(metadata.labels))) return;
  const other = present.find(({ metadata }) => metadata.name !== own)?.metadata.name;
  if (other === undefined) return;
  throw new Failure(
    `new claims without a class use the StorageClass ${other}, and ${own} of cloudProvider.volumes would take its place: set default: false for ${own}, or run 'kubectl annotate storageclass ${other} ${DEFAULT}=false --overwrite'; then apply again`,
  );
}

/** StorageClasses that claims name. */
async function namedByClaims({ kubernetes }: Cluster): Promise<ReadonlySet<unknown>> {
  const claims = () => kubernetes.list<Claim>(["persistentvolumeclaims", "--all-namespaces"]);
  const all = await listed("the claims of the cluster", claims);
  return new Set(all.map(({ spec }) => spec.storageClassName));
}

/** Keeps a class that has left the cluster file for the claims that name it. */
async function keep({ kubernetes }: Cluster, name: string): Promise<void> {
  orFail(
    await kubernetes.do(["annotate", "storageclass", name, `${DEFAULT}=false`, "--overwrite"]),
    (reason) => `the StorageClass ${name} cannot be changed: ${reason}. Apply again`,
  );
  say(`the StorageClass ${name} has left the cluster file, and stays for the claims that name it`);
}
