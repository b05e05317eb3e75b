import { isMapping } from "../common/json";
import { log } from "../log";
import { err, OK, ok, type Result, type Status } from "../result";
import type { Cluster } from "./cluster";
import type { FieldManager, KubernetesObject } from "./kubernetes";
import type { ClusterNode } from "./nodes";

/** Annotation with which Talos marks the objects that it applies. */
const OWNER = "config.k8s.io/owning-inventory";

/** Names of Talos as a field manager; before 1.13, an upgrade of Kubernetes used that of the program, such as talosctl-linux-amd64. */
export const isTalos = (manager: string): boolean => /^talos(ctl.*)?$/.test(manager);

/** Whether an entry has fields that Talos has set from a manifest. */
export const isManagedByTalos = ({ manager = "", subresource }: FieldManager): boolean =>
  isTalos(manager) && subresource === undefined;

/** Changes the entries of Talos. There must be only one for each manager, operation and version, so those that become equal are joined. */
export function reassignManagers(entries: readonly FieldManager[], change: FieldManager): readonly FieldManager[] {
  const getKey = ({ manager, operation, apiVersion, subresource }: FieldManager) =>
    // For an apply, Kubernetes does not tell versions apart.
    [manager, operation, operation === "Apply" ? "" : apiVersion, subresource].join(" ");
  const kept = new Map(entries.filter((entry) => !isManagedByTalos(entry)).map((entry) => [getKey(entry), entry]));
  for (const entry of entries.filter(isManagedByTalos).map((one) => ({ ...one, ...change }))) {
    const same = kept.get(getKey(entry));
    kept.set(
      getKey(entry),
      same === undefined ? entry : { ...same, fieldsV1: mergeFields(same.fieldsV1, entry.fieldsV1) },
    );
  }
  return [...kept.values()];
}

/** Joins two sets of fields. A member of a set is `{}`, or has the key "." if it has children there, too. */
function mergeFields(a: unknown, b: unknown): unknown {
  if (!isMapping(a) || !isMapping(b)) return a ?? b;
  const keys = [...new Set([...Object.keys(a), ...Object.keys(b)])];
  const isMember = keys.length > 0 && [a, b].some((set) => Object.keys(set).length === 0);
  return {
    ...(isMember ? { ".": {} } : {}),
    ...Object.fromEntries(keys.map((key) => [key, mergeFields(a[key], b[key])])),
  };
}

/**
 * Leaves an object to other tools: its fields are then recorded as set by kubectl instead of Talos. Flux takes such fields over, and
 * removes those that its own manifest lacks; from an unknown manager, or from none, it would leave them forever.
 *
 * https://github.com/fluxcd/kustomize-controller/blob/main/internal/controller/kustomization_controller.go
 *
 * @returns whether the object exists
 */
async function handOver(
  { kubernetes }: Cluster,
  kind: string,
  name: string,
  namespace: string,
): Promise<Result<boolean>> {
  const where = [kind, name, "--namespace", namespace];
  const found = await kubernetes.find([...where, "--show-managed-fields"]);
  if (!found.ok) return found;
  if (found.value === undefined) return ok(false);
  const { resourceVersion, annotations = {}, managedFields = [] } = found.value.metadata;
  const changes: object[] = [];
  if (managedFields.some(isManagedByTalos)) {
    const value = reassignManagers(managedFields, { manager: "kubectl" });
    changes.push({ op: "replace", path: "/metadata/managedFields", value });
  }
  if (OWNER in annotations) changes.push({ op: "remove", path: `/metadata/annotations/${OWNER.replace("/", "~1")}` });
  if (changes.length === 0) return ok(true);
  // Another client may change the object in between.
  const patch = JSON.stringify([{ op: "test", path: "/metadata/resourceVersion", value: resourceVersion }, ...changes]);
  const patched = await kubernetes.do(["patch", ...where, "--type", "json", "--patch", patch]);
  return patched.ok ? ok(true) : patched;
}

/**
 * ConfigMap in kube-system with the objects that Talos has applied, one key for each: namespace_name_group_Kind. Since Talos
 * 1.13, `talosctl upgrade-k8s` deletes the listed objects that are in no machine config.
 */
const INVENTORY = "talos-bootstrap-manifests-inventory";

/** An object that control planes apply to Kubernetes. */
export interface Manifest extends KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
}

/** Identity of an object; the kind includes its API group. */
export interface Reference {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** Identity of the object of a manifest. */
export const toReference = ({ apiVersion, kind, metadata }: Manifest): Reference => {
  const group = apiVersion.includes("/") ? `.${apiVersion.split("/")[0] ?? ""}` : "";
  return { kind: kind + group, namespace: metadata.namespace ?? "", name: metadata.name };
};

const formatReference = ({ kind, namespace, name }: Reference): string => `${kind}/${namespace}/${name}`;

/** Name of an object in messages and in FORCE_MANIFESTS: `Deployment.apps/kube-system/metrics-server`. */
export const getManifestName = (manifest: Manifest): string => formatReference(toReference(manifest));

/** Objects that FORCE_MANIFESTS names, whose edits in Kubernetes are reset. */
export const getForcedManifests = (): readonly string[] =>
  (process.env["FORCE_MANIFESTS"] ?? "").split(/\s+/).filter((name) => name !== "");

/** All objects that a control plane applies, including Secrets. */
async function listManifests({ talos }: Cluster, { address }: ClusterNode): Promise<Result<readonly Manifest[]>> {
  const result = await talos.list<readonly Manifest[]>(address, "manifests");
  if (!result.ok) return result;
  const manifests = [...result.value.values()].flat();
  return manifests.length === 0 ? err("the control planes have no manifests") : ok(manifests);
}

/** Manifests besides those of Talos itself. */
export interface AddedManifests {
  readonly objects: readonly Manifest[];
  /** Names of the manifests; those given by URL are called like it. */
  readonly names: readonly string[];
  /** Names of those that the node has not fetched. After a boot, it has none at first. */
  readonly missing: readonly string[];
}

/** Manifests that the machine config of a control plane adds. */
export async function listAddedManifests(
  { talos }: Cluster,
  { address }: ClusterNode,
): Promise<Result<AddedManifests>> {
  const desired = await talos.get<{
    readonly extraManifests: readonly { readonly name: string; readonly priority: string }[] | null;
  }>(address, "extramanifestsconfig", "extra-manifests");
  if (!desired.ok) return desired;
  const fetched = await talos.list<readonly Manifest[]>(address, "manifests");
  if (!fetched.ok) return fetched;
  const added = (desired.value.extraManifests ?? []).map(
    ({ name, priority }) => [name, fetched.value.get(`${priority}-${name}`)] as const,
  );
  return ok({
    objects: added.flatMap(([, objects]) => objects ?? []),
    names: added.map(([name]) => name),
    missing: added.flatMap(([name, objects]) => (objects === undefined ? [name] : [])),
  });
}

/** An object of the inventory, by its key there. */
interface InventoryEntry extends Reference {
  readonly key: string;
}

/**
 * Objects applied by Talos that are no longer in any machine config. All control planes count, since one that is not updated yet
 * would apply the object again.
 */
async function listOrphanedManifests(cluster: Cluster): Promise<Result<readonly InventoryEntry[]>> {
  const inventory = await cluster.kubernetes.find<
    KubernetesObject & { readonly data?: Readonly<Record<string, string>> }
  >(["configmap", INVENTORY, "--namespace", "kube-system"]);
  if (!inventory.ok) return inventory;
  const applied = Object.keys(inventory.value?.data ?? {}).flatMap((key) => {
    const [, namespace = "", name = "", group = "", kind = ""] = /^([^ _]*)_([^ ]+)_([^ _]*)_([^ _]+)$/.exec(key) ?? [];
    // Keys encode a colon as two underscores.
    return kind === ""
      ? []
      : [{ key, kind: group === "" ? kind : `${kind}.${group}`, namespace, name: name.replaceAll("__", ":") }];
  });
  if (applied.length === 0) return ok([]);
  const desired = new Set<string>();
  for (const node of cluster.controlPlanes) {
    const added = await listAddedManifests(cluster, node);
    if (!added.ok) return added;
    if (added.value.missing.length > 0) return ok([]);
    const manifests = await listManifests(cluster, node);
    if (!manifests.ok) return manifests;
    for (const manifest of manifests.value) {
      const reference = toReference(manifest);
      desired.add(formatReference(reference)).add(formatReference({ ...reference, namespace: "" }));
    }
  }
  // A manifest may have no namespace, which Talos records as "default", or one for a cluster-scoped object.
  const isDesired = (entry: Reference) =>
    desired.has(formatReference(entry)) ||
    (entry.namespace === "default" && desired.has(formatReference({ ...entry, namespace: "" })));
  return ok(applied.filter((entry) => !isDesired(entry)));
}

/** Leftovers of the Job of another Cilium version, which may be deleted. */
const isCiliumInstaller = ({ kind, name }: Reference): boolean =>
  /^cilium-install/.test(name) && /^(Job\.batch|ServiceAccount|ClusterRoleBinding\..*)$/.test(kind);

/**
 * Removes objects that are no longer in the machine configs from Talos' list, so that no upgrade deletes them, and names those
 * that remain in the cluster.
 */
export async function forgetManifests(cluster: Cluster): Promise<Status> {
  const { kubernetes } = cluster;
  const orphaned = await listOrphanedManifests(cluster);
  if (!orphaned.ok) return orphaned;
  if (orphaned.value.length === 0) return OK;
  const remaining: string[] = [];
  for (const object of orphaned.value) {
    const { kind, namespace, name } = object;
    if (isCiliumInstaller(object)) {
      const deleted = await kubernetes.do(["delete", kind, name, "--namespace", "kube-system", "--ignore-not-found"]);
      if (!deleted.ok) return deleted;
    } else {
      const exists = await handOver(cluster, kind, name, namespace || "default");
      if (exists.ok && exists.value) remaining.push([kind, namespace, name].filter(Boolean).join("/"));
      // The CRD of the kind may have been deleted.
      else if (!exists.ok && !exists.reason.includes("doesn't have a resource type")) return exists;
    }
  }
  const data = Object.fromEntries(orphaned.value.map(({ key }) => [key, null]));
  const patch = ["--type", "merge", "--patch", JSON.stringify({ data })];
  const forgotten = await kubernetes.do(["patch", "configmap", INVENTORY, "--namespace", "kube-system", ...patch]);
  if (forgotten.ok && remaining.length > 0) {
    log.info(
      `these objects are no longer in the manifests; delete them if you do not need them: ${remaining.join(", ")}`,
    );
  }
  return forgotten;
}

/**
 * Applies objects as `talosctl upgrade-k8s` does, so that this finds no difference later. Returns the error of kubectl; undefined if
 * there is none.
 *
 * https://github.com/siderolabs/go-kubernetes/blob/v0.2.41/kubernetes/ssa/apply.go
 */
export function applyAsTalos(
  { kubernetes }: Cluster,
  objects: readonly Manifest[],
  ...options: readonly string[]
): Promise<string | undefined> {
  const items = objects.map((object) => {
    const { metadata } = object;
    return { ...object, metadata: { ...metadata, annotations: { ...metadata.annotations, [OWNER]: INVENTORY } } };
  });
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  return kubernetes.runForError(["apply", "--server-side", ...options, "--field-manager=talos", "-f", "-"], list, 120);
}

/** An object that was edited in Kubernetes, and by which field manager. */
export interface Edited {
  readonly object: string;
  readonly by: string;
}

/** Messages that mean a refused object; any other failure may pass. */
const REFUSED =
  /conflicts? with|is invalid|no matches for kind|denied the request|typed patch object|not declared in schema|error decoding|\((NotFound|Invalid|Forbidden|BadRequest|MethodNotAllowed)\)/;

/** Whether an error of kubectl means that Kubernetes refuses an object, and not that it does not answer. */
export const isRefused = (error: string): boolean => REFUSED.test(error);

/** Edited objects that an upgrade of Kubernetes would reset to their manifests. */
export async function listEditedManifests(cluster: Cluster, node: ClusterNode): Promise<Result<readonly Edited[]>> {
  const manifests = await listManifests(cluster, node);
  if (!manifests.ok) return manifests;
  const findConflict = (objects: readonly Manifest[]) => applyAsTalos(cluster, objects, "--dry-run=server");
  if ((await findConflict(manifests.value)) === undefined) return ok([]);
  const edited: Edited[] = [];
  for (const manifest of manifests.value) {
    const errorOutput = await findConflict([manifest]);
    if (errorOutput === undefined) continue;
    if (!isRefused(errorOutput)) return err(errorOutput);
    // Message: Apply failed with 1 conflict: conflict with "kubectl-edit" using v1: .data.Corefile
    const managers = [...errorOutput.matchAll(/conflicts? with "([^"]*)"/g)].map(([, manager = ""]) => manager);
    // A Job cannot be applied again at all, which is no edit.
    const others = [...new Set(managers.filter((manager) => !isTalos(manager)))].sort();
    if (others.length > 0) edited.push({ object: getManifestName(manifest), by: others.join(",") });
  }
  return ok(edited);
}
