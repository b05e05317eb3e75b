import { isDeepStrictEqual } from "node:util";
import type { Cluster } from "../../runtime/cluster/cluster";
import type { KubernetesObject } from "../../runtime/cluster/kubernetes";
import { redactValues } from "../../runtime/cluster/manifest-errors";
import {
  applyAsTalos,
  getForcedManifests,
  getManifestName,
  isManagedByTalos,
  isRefused,
  isTalos,
  type Manifest,
  reassignManagers,
  toReference,
} from "../../runtime/cluster/manifests";
import { log } from "../../runtime/log";
import { type Check, err, isNo, no, OK } from "../../runtime/result";
import { clock, waitFor } from "../../runtime/wait";
import { type AppliedManifests, getLastApplied } from "./applied-manifests";
import { getField, omitFields, parseConflicts } from "./field-path";

/** Time limit in seconds for all objects together that Kubernetes neither takes nor refuses. */
const APPLY_TIMEOUT = 120;

const FIRST = /^(Namespace|CustomResourceDefinition)$/;

/** An object of a kind that the cluster may get later, which is neither applied nor a failure. */
const LATER = "later";
type Outcome = Check | typeof LATER;

/** Applies objects, namespaces and definitions first. Tries all of them, and returns the reasons of those that fail, by their names. */
export async function applyManifests(
  cluster: Cluster,
  objects: readonly Manifest[],
  before: AppliedManifests,
): Promise<ReadonlyMap<string, string>> {
  const failures = new Map<string, string>();
  let remainingSeconds = APPLY_TIMEOUT;
  for (const isFirst of [true, false]) {
    let pending = objects.filter(({ kind }) => FIRST.test(kind) === isFirst);
    const done: string[] = [];
    const applyPending = async (): Promise<Check> => {
      const unanswered = new Map<Manifest, Check>();
      for (const object of pending) {
        const name = getManifestName(object);
        const outcome = await applyOne(cluster, object, getLastApplied(before, object));
        failures.delete(name);
        if (outcome === LATER) log.info(`${name} is created by Talos as soon as the cluster knows its kind`);
        else if (outcome.ok) done.push(name);
        else {
          failures.set(name, outcome.reason);
          if (!isNo(outcome)) unanswered.set(object, outcome);
        }
      }
      pending = [...unanswered.keys()];
      return [...unanswered.values()][0] ?? OK;
    };
    if (!(await applyPending()).ok && remainingSeconds > 0) {
      const start = clock.now();
      await waitFor(remainingSeconds, "Kubernetes to take the manifests", applyPending);
      remainingSeconds -= Math.ceil(clock.now() - start);
    }
    if (done.length > 0) log.info(`applied: ${done.join(", ")}`);
  }
  return failures;
}

async function applyOne(cluster: Cluster, object: Manifest, last: unknown): Promise<Outcome> {
  const { kubernetes } = cluster;
  const { kind, name, namespace } = toReference(object);
  const where = [kind, name, "--namespace", namespace || "default"];
  // Without a version, this finds the object in any.
  const found = await kubernetes.find([...where, "--show-managed-fields"]);
  if (!found.ok && !found.reason.includes("doesn't have a resource type")) return classifyError(object, found.reason);
  const live = found.ok ? found.value : undefined;
  const forced = getForcedManifests().includes(getManifestName(object)) ? ["--force-conflicts"] : [];
  const errorOutput =
    (await migrateFieldManagers(cluster, where, live)) ?? (await applyAsTalos(cluster, [object], ...forced));
  if (errorOutput?.includes("no matches for kind") === true) {
    // Only a definition can bring a kind or a version, and its group has a dot.
    const [group = ""] = object.apiVersion.split("/");
    const isBuiltIn = !group.includes(".") || (found.ok && group.endsWith(".k8s.io"));
    if (live === undefined && !isBuiltIn) return LATER;
    return no(
      `the cluster has no ${object.kind} in ${object.apiVersion}. Correct the manifest ('kubectl api-resources' lists the versions), then apply again`,
    );
  }
  const applied = errorOutput === undefined ? OK : await applyPreservingEdits(cluster, object, last, errorOutput);
  if (!applied.ok || object.kind !== "CustomResourceDefinition") return applied;
  const served = await kubernetes.do(["wait", "--for=condition=Established", "--timeout=20s", "crd", name]);
  return served.ok ? OK : err(`${served.reason}. See 'kubectl describe crd ${name}', then apply again`);
}

/**
 * Records the fields of Talos as applied; returns the error of kubectl, if any. Before 1.13 Talos creates and updates objects, and an
 * apply would not remove the fields that have left the manifest.
 */
async function migrateFieldManagers(
  { kubernetes }: Cluster,
  where: readonly string[],
  live: KubernetesObject | undefined,
): Promise<string | undefined> {
  const { resourceVersion, managedFields = [] } = live?.metadata ?? {};
  if (!managedFields.some((entry) => isManagedByTalos(entry) && entry.operation === "Update")) return undefined;
  const value = reassignManagers(managedFields, { manager: "talos", operation: "Apply" });
  const patch = JSON.stringify([
    { op: "replace", path: "/metadata/managedFields", value },
    // Kubernetes answers with a conflict if another client has changed the object in between.
    { op: "replace", path: "/metadata/resourceVersion", value: resourceVersion },
  ]);
  return await kubernetes.runForError(["patch", ...where, "--type", "json", "--patch", patch]);
}

/** Applies a refused object again. What was edited in Kubernetes stays, unless the manifest has changed there, too. */
async function applyPreservingEdits(
  cluster: Cluster,
  object: Manifest,
  last: unknown,
  errorOutput: string,
): Promise<Check> {
  const name = getManifestName(object);
  const conflicts = parseConflicts(errorOutput);
  if (conflicts.length === 0) return classifyError(object, errorOutput);
  const edits = conflicts.filter(({ manager }) => !isTalos(manager));
  const isUnchanged = (path: string) => {
    const value = getField(object, path);
    return value !== undefined && isDeepStrictEqual(value, getField(last, path));
  };
  const clashes = edits.filter(({ path }) => !isUnchanged(path));
  if (clashes.length > 0) {
    const details = clashes.map(({ path, manager }) => `${path} (by ${manager})`).join(", ");
    return no(
      `it was edited in Kubernetes where the manifest has changed: ${details}. To lose the edit: FORCE_MANIFESTS="${name}" tofu apply; to keep it, see docs/manifests.md`,
    );
  }
  const paths = edits.map(({ path }) => path);
  if (paths.length > 0) log.info(`${name} keeps what was edited in Kubernetes: ${paths.join(", ")}`);
  const rest = await applyAsTalos(cluster, [omitFields(object, paths)], "--force-conflicts");
  return rest === undefined ? OK : classifyError(object, rest);
}

/** An error of kubectl as a refusal or as no answer, with advice, and without values, which may be secrets. */
function classifyError({ kind, metadata: { name, namespace } }: Manifest, error: string): Check {
  const line = error.replace(/\s+/g, " ");
  const [, webhook] = /failed calling webhook ("[^"]*")/.exec(error) ?? [];
  if (webhook !== undefined) {
    return err(
      `${line.slice(0, 300)}. Repair the admission webhook ${webhook}, or remove its configuration, then apply again`,
    );
  }
  if (!isRefused(error)) return err(`${line.slice(0, 300)}. Resolve that, then apply again`);
  const [, prefix = "", rest = ""] = /^(?:(Error from server[^:]*|error): )?(.*)/.exec(line) ?? [];
  const reason = redactValues(prefix, rest, "'kubectl apply --server-side --dry-run=server' with the manifest");
  const where = namespace === undefined ? "" : ` --namespace ${namespace}`;
  return error.includes("immutable")
    ? no(`${reason}. Delete it with 'kubectl delete ${kind} ${name}${where}', then apply again`)
    : no(`${reason}. Correct the manifest, then apply again`);
}
