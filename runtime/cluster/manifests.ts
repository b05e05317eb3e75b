import { say } from "../log";
import { type Answer, known, unknown, YES, type Yes } from "../result";
import type { Cluster } from "./cluster";
import { isTalos } from "./field-managers";
import { handOver, OWNER } from "./hand-over";
import type { KubernetesObject } from "./kubernetes";
import type { ClusterNode } from "./nodes";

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
export const referenceTo = ({ apiVersion, kind, metadata }: Manifest): Reference => {
  const group = apiVersion.includes("/") ? `.${apiVersion.split("/")[0] ?? ""}` : "";
  return { kind: kind + group, namespace: metadata.namespace ?? "", name: metadata.name };
};

const inWords = ({ kind, namespace, name }: Reference): string => `${kind}/${namespace}/${name}`;

/** Name of an object in messages and in FORCE_MANIFESTS: `Deployment.apps/kube-system/metrics-server`. */
export const nameOf = (manifest: Manifest): string => inWords(referenceTo(manifest));

/** Objects that FORCE_MANIFESTS names, whose edits in Kubernetes are reset. */
export const forcedManifests = (): readonly string[] =>
  (process.env["FORCE_MANIFESTS"] ?? "").split(/\s+/).filter((name) => name !== "");

/** All objects that a control plane applies, including Secrets. */
async function manifestsOf({ talos }: Cluster, { address }: ClusterNode): Promise<Answer<readonly Manifest[]>> {
  const answer = await talos.list<readonly Manifest[]>(address, "manifests");
  if (!answer.known) return answer;
  const manifests = [...answer.value.values()].flat();
  return manifests.length === 0 ? unknown("the control planes have no manifests") : known(manifests);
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
export async function addedManifests({ talos }: Cluster, { address }: ClusterNode): Promise<Answer<AddedManifests>> {
  const wanted = await talos.get<{
    readonly extraManifests: readonly { readonly name: string; readonly priority: string }[] | null;
  }>(address, "extramanifestsconfig", "extra-manifests");
  if (!wanted.known) return wanted;
  const fetched = await talos.list<readonly Manifest[]>(address, "manifests");
  if (!fetched.known) return fetched;
  const added = (wanted.value.extraManifests ?? []).map(
    ({ name, priority }) => [name, fetched.value.get(`${priority}-${name}`)] as const,
  );
  return known({
    objects: added.flatMap(([, objects]) => objects ?? []),
    names: added.map(([name]) => name),
    missing: added.flatMap(([name, objects]) => (objects === undefined ? [name] : [])),
  });
}

/** An object of the inventory, by its key there. */
interface Left extends Reference {
  readonly key: string;
}

/**
 * Objects applied by Talos that are no longer in any machine config. All control planes count, since one that is not updated yet
 * would apply the object again.
 */
async function leftManifests(cluster: Cluster): Promise<Answer<readonly Left[]>> {
  const inventory = await cluster.kubernetes.find<
    KubernetesObject & { readonly data?: Readonly<Record<string, string>> }
  >([...["configmap", INVENTORY, "--namespace", "kube-system"]]);
  if (!inventory.known) return inventory;
  const applied = Object.keys(inventory.value?.data ?? {}).flatMap((key) => {
    const [, namespace = "", name = "", group = "", kind = ""] = /^([^ _]*)_([^ ]+)_([^ _]*)_([^ _]+)$/.exec(key) ?? [];
    // Keys encode a colon as two underscores.
    return kind === ""
      ? []
      : [{ key, kind: group === "" ? kind : `${kind}.${group}`, namespace, name: name.replaceAll("__", ":") }];
  });
  if (applied.length === 0) return known([]);
  const wanted = new Set<string>();
  for (const node of cluster.controlPlanes) {
    const added = await addedManifests(cluster, node);
    if (!added.known) return added;
    if (added.value.missing.length > 0) return known([]);
    const manifests = await manifestsOf(cluster, node);
    if (!manifests.known) return manifests;
    for (const manifest of manifests.value) {
      const reference = referenceTo(manifest);
      wanted.add(inWords(reference)).add(inWords({ ...reference, namespace: "" }));
    }
  }
  // A manifest may have no namespace, which Talos records as "default", or one for a cluster-scoped object.
  const isWanted = (left: Left) =>
    wanted.has(inWords(left)) || (left.namespace === "default" && wanted.has(inWords({ ...left, namespace: "" })));
  return known(applied.filter((left) => !isWanted(left)));
}

/** Leftovers of the Job of another Cilium version, which may be deleted. */
const installedCilium = ({ kind, name }: Reference): boolean =>
  /^cilium-install/.test(name) && /^(Job\.batch|ServiceAccount|ClusterRoleBinding\..*)$/.test(kind);

/**
 * Removes objects that are no longer in the machine configs from Talos' list, so that no upgrade deletes them, and names those
 * that remain in the cluster.
 */
export async function forgetManifests(cluster: Cluster): Promise<Yes> {
  const { kubernetes } = cluster;
  const left = await leftManifests(cluster);
  if (!left.known) return left;
  if (left.value.length === 0) return YES;
  const stay: string[] = [];
  for (const object of left.value) {
    const { kind, namespace, name } = object;
    if (installedCilium(object)) {
      const deleted = await kubernetes.do(["delete", kind, name, "--namespace", "kube-system", "--ignore-not-found"]);
      if (!deleted.known) return deleted;
    } else {
      const isThere = await handOver(cluster, kind, name, namespace || "default");
      if (isThere.known && isThere.value) stay.push([kind, namespace, name].filter(Boolean).join("/"));
      // The CRD of the kind may have been deleted.
      else if (!isThere.known && !isThere.reason.includes("doesn't have a resource type")) return isThere;
    }
  }
  const data = Object.fromEntries(left.value.map(({ key }) => [key, null]));
  const patch = ["--type", "merge", "--patch", JSON.stringify({ data })];
  const forgotten = await kubernetes.do(["patch", "configmap", INVENTORY, "--namespace", "kube-system", ...patch]);
  if (forgotten.known && stay.length > 0) {
    say(`these objects are no longer in the manifests; delete them if you do not need them: ${stay.join(", ")}`);
  }
  return forgotten;
}

/** Conflict that Kubernetes reports if Talos applies these objects; undefined if there is none. */
const conflict = (cluster: Cluster, objects: readonly Manifest[]): Promise<string | undefined> =>
  applyAsTalos(cluster, objects, "--dry-run=server");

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
  return kubernetes.refusal(["apply", "--server-side", ...options, "--field-manager=talos", "-f", "-"], list, 120);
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
export async function editedManifests(cluster: Cluster, node: ClusterNode): Promise<Answer<readonly Edited[]>> {
  const manifests = await manifestsOf(cluster, node);
  if (!manifests.known) return manifests;
  if ((await conflict(cluster, manifests.value)) === undefined) return known([]);
  const edited: Edited[] = [];
  for (const manifest of manifests.value) {
    const refusal = await conflict(cluster, [manifest]);
    if (refusal === undefined) continue;
    if (!isRefused(refusal)) return unknown(refusal);
    // Message: Apply failed with 1 conflict: conflict with "kubectl-edit" using v1: .data.Corefile
    const managers = [...refusal.matchAll(/conflicts? with "([^"]*)"/g)].map(([, manager = ""]) => manager);
    // A Job cannot be applied again at all, which is no edit.
    const others = [...new Set(managers.filter((manager) => !isTalos(manager)))].sort();
    if (others.length > 0) edited.push({ object: inWords(referenceTo(manifest)), by: others.join(",") });
  }
  return known(edited);
}
