import { isDeepStrictEqual } from "node:util";
import { gunzipSync, gzipSync } from "node:zlib";
import { applyJson } from "../../runtime/cluster/apply";
import type { Cluster } from "../../runtime/cluster/cluster";
import type { KubernetesObject } from "../../runtime/cluster/kubernetes";
import { type AddedManifests, getManifestName, type Manifest } from "../../runtime/cluster/manifests";
import { sha256 } from "../../runtime/common/text";
import { ok, type Result, type Status } from "../../runtime/result";

/** Not a ConfigMap, since manifests may hold secrets. */
const SECRET = { name: "talos-openstack-manifests", namespace: "kube-system" };

/** Length of a manifest from which on only its hash is stored, and limit of the Secret, both in bytes. Kubernetes takes 1 MiB. */
const MAX_MANIFEST_BYTES = 32_768;
const MAX_SECRET_BYTES = 1_000_000;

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
export async function readApplied({ kubernetes }: Cluster): Promise<Result<AppliedManifests | undefined>> {
  const found = await kubernetes.find<Secret>(["secret", SECRET.name, "--namespace", SECRET.namespace]);
  if (!found.ok) return found;
  const packed = found.value?.data?.applied;
  if (packed === undefined) return ok(undefined);
  return ok(JSON.parse(gunzipSync(Buffer.from(packed, "base64")).toString()) as AppliedManifests);
}

/** Stores what was applied last. */
export async function writeApplied(cluster: Cluster, { names, objects }: AppliedManifests): Promise<Status> {
  const pack = (limit: number) => {
    const kept = Object.entries(objects).map(
      ([name, text]) => [name, text.length > limit ? sha256(text) : text] as const,
    );
    return gzipSync(JSON.stringify({ names, objects: Object.fromEntries(kept) }));
  };
  const full = pack(MAX_MANIFEST_BYTES);
  const applied = (full.length < MAX_SECRET_BYTES ? full : pack(64)).toString("base64");
  const secret = { apiVersion: "v1", kind: "Secret", metadata: SECRET, data: { applied } };
  return await applyJson(cluster, JSON.stringify(secret), "--field-manager=talos-openstack");
}

/** The record of manifests that the cluster has now. */
export const toAppliedManifests = ({ names, objects }: AddedManifests): AppliedManifests => ({
  names,
  objects: Object.fromEntries(objects.map((object) => [getManifestName(object), JSON.stringify(object)])),
});

const matchesStored = (before: string | undefined, now: string): boolean => before === now || before === sha256(now);

/** Whether an object is what was applied last. */
export const isApplied = ({ objects }: AppliedManifests, object: Manifest): boolean =>
  matchesStored(objects[getManifestName(object)], JSON.stringify(object));

/** Whether all manifests are what was applied last. */
export function isSame(before: AppliedManifests, now: AppliedManifests): boolean {
  const objects = Object.entries(now.objects);
  return (
    isDeepStrictEqual(before.names, now.names) &&
    objects.length === Object.keys(before.objects).length &&
    objects.every(([name, text]) => matchesStored(before.objects[name], text))
  );
}

/** An object as it was applied last; undefined if it was not, or is too large to be stored. */
export function getLastApplied({ objects }: AppliedManifests, object: Manifest): unknown {
  const before = objects[getManifestName(object)] ?? "";
  return before.startsWith("{") ? (JSON.parse(before) as unknown) : undefined;
}
