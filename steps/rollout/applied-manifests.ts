import { isDeepStrictEqual } from "node:util";
import { gunzipSync, gzipSync } from "node:zlib";
import { applyJson } from "../../runtime/cluster/apply";
import type { Cluster } from "../../runtime/cluster/cluster";
import type { KubernetesObject } from "../../runtime/cluster/kubernetes";
import { type AddedManifests, type Manifest, nameOf } from "../../runtime/cluster/manifests";
import { sha256 } from "../../runtime/common/text";
import { type Answer, known, type Yes } from "../../runtime/result";

/** Not a ConfigMap, since manifests may hold secrets. */
const SECRET = { name: "talos-openstack-manifests", namespace: "kube-system" };

/** Length of a manifest from which on only its hash is stored, and limit of the Secret, both in bytes. Kubernetes takes 1 MiB. */
const LARGE = 32_768;
const LIMIT = 1_000_000;

/** What the manifests were when they were applied last. */
export interface AppliedManifests {
  /** Names of the manifests, such as URLs. */
  readonly names: readonly string[];
  /** Objects as JSON, or the SHA-256 of that, by their names. */
  readonly objects: Readonly<Record<string, string>>;
}

interface Secret extends KubernetesObject {
  readonly data?: { readonly applied?: string };
}

/** Reads what was applied last; undefined in a cluster without a record. */
export async function readApplied({ kubernetes }: Cluster): Promise<Answer<AppliedManifests | undefined>> {
  const found = await kubernetes.find<Secret>(["secret", SECRET.name, "--namespace", SECRET.namespace]);
  if (!found.known) return found;
  const packed = found.value?.data?.applied;
  if (packed === undefined) return known(undefined);
  return known(JSON.parse(gunzipSync(Buffer.from(packed, "base64")).toString()) as AppliedManifests);
}

/** Stores what was applied last. */
export async function writeApplied(cluster: Cluster, { names, objects }: AppliedManifests): Promise<Yes> {
  const pack = (limit: number) => {
    const kept = Object.entries(objects).map(
      ([name, text]) => [name, text.length > limit ? sha256(text) : text] as const,
    );
    return gzipSync(JSON.stringify({ names, objects: Object.fromEntries(kept) }));
  };
  const whole = pack(LARGE);
  const applied = (whole.length < LIMIT ? whole : pack(64)).toString("base64");
  const secret = { apiVersion: "v1", kind: "Secret", metadata: SECRET, data: { applied } };
  return await applyJson(cluster, JSON.stringify(secret), "--field-manager=talos-openstack");
}

/** The record of manifests that the cluster has now. */
export const appliedNow = ({ names, objects }: AddedManifests): AppliedManifests => ({
  names,
  objects: Object.fromEntries(objects.map((object) => [nameOf(object), JSON.stringify(object)])),
});

const isText = (before: string | undefined, now: string): boolean => before === now || before === sha256(now);

/** Whether an object is what was applied last. */
export const isApplied = ({ objects }: AppliedManifests, object: Manifest): boolean =>
  isText(objects[nameOf(object)], JSON.stringify(object));

/** Whether all manifests are what was applied last. */
export function isSame(before: AppliedManifests, now: AppliedManifests): boolean {
  const objects = Object.entries(now.objects);
  return (
    isDeepStrictEqual(before.names, now.names) &&
    objects.length === Object.keys(before.objects).length &&
    objects.every(([name, text]) => isText(before.objects[name], text))
  );
}

/** An object as it was applied last; undefined if it was not, or is too large to be stored. */
export function lastApplied({ objects }: AppliedManifests, object: Manifest): unknown {
  const before = objects[nameOf(object)] ?? "";
  return before.startsWith("{") ? (JSON.parse(before) as unknown) : undefined;
}
