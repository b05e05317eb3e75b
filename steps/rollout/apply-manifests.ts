import { isDeepStrictEqual } from "node:util";
import { withoutValues } from "../../runtime/cluster/api-errors";
import type { Cluster } from "../../runtime/cluster/cluster";
import { isOfTalos, isTalos, type ManagedObject, reassigned } from "../../runtime/cluster/field-managers";
import {
  applyAsTalos,
  forcedManifests,
  isRefused,
  type Manifest,
  nameOf,
  referenceTo,
} from "../../runtime/cluster/manifests";
import { say } from "../../runtime/log";
import { type Check, isNo, no, unknown, YES } from "../../runtime/result";
import { clock, waitFor } from "../../runtime/wait";
import { type AppliedManifests, lastApplied } from "./applied-manifests";
import { conflictsIn, fieldOf, withoutFields } from "./field-path";

/** Time limit in seconds for all objects together that Kubernetes neither takes nor refuses. */
const SECONDS = 120;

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
  let seconds = SECONDS;
  for (const isFirst of [true, false]) {
    let open = objects.filter(({ kind }) => FIRST.test(kind) === isFirst);
    const done: string[] = [];
    const applyOpen = async (): Promise<Check> => {
      const unanswered = new Map<Manifest, Check>();
      for (const object of open) {
        const name = nameOf(object);
        const outcome = await applyOne(cluster, object, lastApplied(before, object));
        failures.delete(name);
        if (outcome === LATER) say(`${name} is created by Talos as soon as the cluster knows its kind`);
        else if (outcome.known) done.push(name);
        else {
          failures.set(name, outcome.reason);
          if (!isNo(outcome)) unanswered.set(object, outcome);
        }
      }
      open = [...unanswered.keys()];
      return [...unanswered.values()][0] ?? YES;
    };
    if (!(await applyOpen()).known && seconds > 0) {
      const start = clock.now();
      await waitFor(seconds, "Kubernetes to take the manifests", applyOpen);
      seconds -= Math.ceil(clock.now() - start);
    }
    if (done.length > 0) say(`applied: ${done.join(", ")}`);
  }
  return failures;
}

async function applyOne(cluster: Cluster, object: Manifest, last: unknown): Promise<Outcome> {
  const { kubernetes } = cluster;
  const { kind, name, namespace } = referenceTo(object);
  const where = [kind, name, "--namespace", namespace || "default"];
  // Without a version, this finds the object in any.
  const found = await kubernetes.find<ManagedObject>([...where, "--show-managed-fields"]);
  if (!found.known && !found.reason.includes("doesn't have a resource type")) return outcomeOf(object, found.reason);
  const live = found.known ? found.value : undefined;
  const forced = forcedManifests().includes(nameOf(object)) ? ["--force-conflicts"] : [];
  const refusal = (await asApplied(cluster, where, live)) ?? (await applyAsTalos(cluster, [object], ...forced));
  if (refusal?.includes("no matches for kind") === true) {
    // Only a definition can bring a kind or a version, and its group has a dot.
    const [group = ""] = object.apiVersion.split("/");
    const isBuiltIn = !group.includes(".") || (found.known && group.endsWith(".k8s.io"));
    if (live === undefined && !isBuiltIn) return LATER;
    return no(
      `the cluster has no ${object.kind} in ${object.apiVersion}. Correct the manifest ('kubectl api-resources' lists the versions), then apply again`,
    );
  }
  const applied = refusal === undefined ? YES : await besideEdits(cluster, object, last, refusal);
  if (!applied.known || object.kind !== "CustomResourceDefinition") return applied;
  const served = await kubernetes.do(["wait", "--for=condition=Established", "--timeout=20s", "crd", name]);
  return served.known ? YES : unknown(`${served.reason}. See 'kubectl describe crd ${name}', then apply again`);
}

/**
 * Records the fields of Talos as applied; returns the error of kubectl, if any. Before 1.13 Talos creates and updates objects, and an
 * apply would not remove the fields that have left the manifest.
 */
async function asApplied(
  { kubernetes }: Cluster,
  where: readonly string[],
  live: ManagedObject | undefined,
): Promise<string | undefined> {
  const { resourceVersion, managedFields = [] } = live?.metadata ?? {};
  if (!managedFields.some((entry) => isOfTalos(entry) && entry.operation === "Update")) return undefined;
  const value = reassigned(managedFields, { manager: "talos", operation: "Apply" });
  const patch = JSON.stringify([
    { op: "replace", path: "/metadata/managedFields", value },
    // Kubernetes answers with a conflict if another client has changed the object in between.
    { op: "replace", path: "/metadata/resourceVersion", value: resourceVersion },
  ]);
  return await kubernetes.refusal(["patch", ...where, "--type", "json", "--patch", patch]);
}

/** Applies a refused object again. What was edited in Kubernetes stays, unless the manifest has changed there, too. */
async function besideEdits(cluster: Cluster, object: Manifest, last: unknown, refusal: string): Promise<Check> {
  const name = nameOf(object);
  const conflicts = conflictsIn(refusal);
  if (conflicts.length === 0) return outcomeOf(object, refusal);
  const edits = conflicts.filter(({ manager }) => !isTalos(manager));
  const isLeft = (path: string) => {
    const value = fieldOf(object, path);
    return value !== undefined && isDeepStrictEqual(value, fieldOf(last, path));
  };
  const clashes = edits.filter(({ path }) => !isLeft(path));
  if (clashes.length > 0) {
    const words = clashes.map(({ path, manager }) => `${path} (by ${manager})`).join(", ");
    return no(
      `it was edited in Kubernetes where the manifest has changed: ${words}. To lose the edit: FORCE_MANIFESTS="${name}" tofu apply; to keep it, see docs/changes.md`,
    );
  }
  if (edits.length > 0) {
    say(`${name} keeps what was edited in Kubernetes: ${edits.map(({ path }) => path).join(", ")}`);
  }
  const paths = edits.map(({ path }) => path);
  const rest = await applyAsTalos(cluster, [withoutFields(object, paths)], "--force-conflicts");
  return rest === undefined ? YES : outcomeOf(object, rest);
}

/** An error of kubectl as a refusal or as no answer, with advice, and without values, which may be secrets. */
function outcomeOf({ kind, metadata: { name, namespace } }: Manifest, error: string): Check {
  const line = error.replace(/\s+/g, " ");
  const [, webhook] = /failed calling webhook ("[^"]*")/.exec(error) ?? [];
  if (webhook !== undefined) {
    return unknown(
      `${line.slice(0, 300)}. Repair the admission webhook ${webhook}, or remove its configuration, then apply again`,
    );
  }
  if (!isRefused(error)) return unknown(`${line.slice(0, 300)}. Resolve that, then apply again`);
  const [, prefix = "", rest = ""] = /^(?:(Error from server[^:]*|error): )?(.*)/.exec(line) ?? [];
  const reason = withoutValues(prefix, rest, "'kubectl apply --server-side --dry-run=server' with the manifest");
  const where = namespace === undefined ? "" : ` --namespace ${namespace}`;
  return error.includes("immutable")
    ? no(`${reason}. Delete it with 'kubectl delete ${kind} ${name}${where}', then apply again`)
    : no(`${reason}. Correct the manifest, then apply again`);
}
