import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { revokeCiliumRights, waitForCilium } from "../../runtime/cluster/cilium";
import type { Cluster } from "../../runtime/cluster/cluster";
import {
  explainMissingManifest,
  filterHiddenErrors,
  formatInstallFailure,
  readManifestErrors,
} from "../../runtime/cluster/manifest-errors";
import {
  type AddedManifests,
  forgetManifests,
  getForcedManifests,
  getManifestName,
  listAddedManifests,
} from "../../runtime/cluster/manifests";
import type { ClusterNode } from "../../runtime/cluster/nodes";
import { getHostAndPath } from "../../runtime/common/text";
import { readIfExists, writePrivate } from "../../runtime/files";
import { log } from "../../runtime/log";
import { type Check, err, Failure, isNo, no, OK, ok, type Result, unwrap } from "../../runtime/result";
import { clock, waitFor } from "../../runtime/wait";
import {
  type AppliedManifests,
  isApplied,
  isSame,
  readApplied,
  toAppliedManifests,
  writeApplied,
} from "./applied-manifests";
import { applyManifests } from "./apply-manifests";
import type { Rollout } from "./context";

/** Time limit in seconds for an answer of Kubernetes, and for control planes to fetch their manifests. */
const MANIFEST_TIMEOUT = 120;

/** Record of a cluster of which nothing is known, so that every object is applied. */
const EMPTY_RECORD: AppliedManifests = { names: [], objects: {} };

/** File that has the first record until Kubernetes takes it. */
const getDraftPath = ({ secrets }: Cluster): string => join(dirname(secrets.file), "manifests.before-rollout");

function readDraft(cluster: Cluster): AppliedManifests | undefined {
  const text = readIfExists(getDraftPath(cluster));
  return text === undefined ? undefined : (JSON.parse(text) as AppliedManifests);
}

/**
 * Stores the manifests before the first rollout changes them, since only what changes is applied. The cluster may come from an older
 * release without a record; in a new one, Talos has just created the objects. Does not wait for Kubernetes, since the rollout may repair
 * the node without which it does not answer.
 */
export async function recordInitialManifests({ cluster }: Pick<Rollout, "cluster">): Promise<void> {
  const applied = await readApplied(cluster);
  if (applied.ok && applied.value !== undefined) return;
  const first = readDraft(cluster) ?? (await readInstalled(cluster));
  if (applied.ok && (await writeApplied(cluster, first)).ok) return;
  writePrivate(getDraftPath(cluster), JSON.stringify(first));
}

/** The record in Kubernetes. A draft goes there first, since the next apply may run on another machine. */
export async function requireManifestRecord(cluster: Cluster): Promise<AppliedManifests> {
  const stored = unwrap(
    await waitFor(MANIFEST_TIMEOUT, "the manifests that were applied last", () => readApplied(cluster)),
    (reason) => `the manifests that were applied last cannot be read: ${reason}. Apply again`,
  );
  const before = stored ?? readDraft(cluster) ?? EMPTY_RECORD;
  if (stored === undefined) await store(cluster, before);
  rmSync(getDraftPath(cluster), { force: true });
  return before;
}

/** What Talos has installed: not the manifests that it has failed to fetch. */
async function readInstalled(cluster: Cluster): Promise<AppliedManifests> {
  const added = await waitForManifests(cluster, cluster.controlPlanes.slice(0, 1));
  if (!added.ok) return EMPTY_RECORD;
  const { names, missing } = added.value;
  return toAppliedManifests({ ...added.value, names: names.filter((name) => !missing.includes(name)) });
}

/** Manifests of the first of these control planes, after a wait for those that any of them still fetches; callers must look at `missing`. */
async function waitForManifests(cluster: Cluster, nodes: readonly ClusterNode[]): Promise<Result<AddedManifests>> {
  let seen: Result<AddedManifests> = err("the cluster has no control plane");
  await waitFor(MANIFEST_TIMEOUT, "control planes to fetch their manifests", async () => {
    const each = await Promise.all(nodes.map((node) => listAddedManifests(cluster, node)));
    const unreachable = each.find((added) => !added.ok);
    const missing = [...new Set(each.flatMap((added) => (added.ok ? added.value.missing : [])))];
    const [first = seen] = each;
    seen = unreachable ?? (first.ok ? ok({ ...first.value, missing }) : first);
    return seen.ok && missing.length > 0 ? err(`missing: ${missing.map(getHostAndPath).join(", ")}`) : seen;
  });
  return seen;
}

/**
 * Applies the manifests that differ from those applied last, since Talos only creates objects. Tries all of them before it fails, and
 * leaves those that are gone from the cluster file to their new owners. Returns the names of the manifests.
 */
export async function syncManifests(rollout: Rollout): Promise<readonly string[]> {
  const { cluster } = rollout;
  const before = await requireManifestRecord(cluster);
  const now = unwrap(
    await waitForManifests(cluster, cluster.controlPlanes),
    (reason) => `the control planes do not list their manifests: ${reason}. Apply again`,
  );
  await applyChanges(rollout, before, now);
  for (const node of cluster.controlPlanes.slice(0, 1)) {
    const installs = await waitFor(MANIFEST_TIMEOUT, "Talos to install the manifests", () =>
      hasInstalled(cluster, node, now),
    );
    unwrap(installs, (reason) =>
      isNo(installs) ? formatInstallFailure(reason) : `the log of ${node.name} cannot be read: ${reason}. Apply again`,
    );
  }
  return now.names;
}

/** Seconds within which a new try of Talos has failed, if it fails. */
const TRY_SECONDS = 10;

async function hasInstalled(cluster: Cluster, node: ClusterNode, { missing }: AddedManifests): Promise<Check> {
  for (let attempts = 1; ; attempts++) {
    const errors = await readManifestErrors(cluster, node);
    if (!errors.ok) return errors;
    const hidden = filterHiddenErrors(errors.value, missing);
    const reasons = hidden.flatMap(({ isCurrent, reason }) => (isCurrent ? reason : []));
    if (reasons.length > 0) return no(reasons.slice(0, 5).join("; "));
    if (hidden.length === 0 || attempts === 2) return OK;
    await clock.sleep(TRY_SECONDS);
  }
}

async function applyChanges(
  { cluster, timeoutSeconds }: Rollout,
  before: AppliedManifests,
  now: AddedManifests,
): Promise<void> {
  const desired = toAppliedManifests(now);
  if (isSame(before, desired) && now.missing.length === 0 && getForcedManifests().length === 0) return;
  const failures = new Map<string, string>();
  const logs = await Promise.all(
    (now.missing.length > 0 ? cluster.controlPlanes : []).map((node) => readManifestErrors(cluster, node)),
  );
  const errors = logs.flatMap((nodeLog) => (nodeLog.ok ? nodeLog.value : []));
  for (const name of now.missing) {
    // A URL that has stopped to answer since it was applied is no change of this apply.
    if (before.names.includes(name) && URL.canParse(name)) {
      log.info(
        `warning: what ${getHostAndPath(name)} installs may be missing or outdated, since control planes cannot fetch it; see manifests.extra`,
      );
    } else failures.set(name, explainMissingManifest(name, errors));
  }
  const due = now.objects.filter(
    (object) => !isApplied(before, object) || getForcedManifests().includes(getManifestName(object)),
  );
  for (const [name, reason] of await applyManifests(cluster, due, before)) failures.set(name, reason);
  const installer = due.find(({ kind, metadata }) => kind === "Job" && metadata.name.startsWith("cilium-install-"));
  if (installer !== undefined && !failures.has(getManifestName(installer))) {
    if (cluster.podNetwork) {
      const runs = await waitForCilium(cluster, installer.metadata.name, timeoutSeconds);
      if (!runs.ok) failures.set(getManifestName(installer), runs.reason);
    } else await revokeCiliumRights(cluster, timeoutSeconds);
  }
  unwrap(
    await waitFor(MANIFEST_TIMEOUT, "Talos to release objects without a manifest", () => forgetManifests(cluster)),
    (reason) => `objects that have left the manifests cannot be released: ${reason}. Apply again`,
  );
  const isKept = ([name]: readonly [string, unknown]) => now.missing.length > 0 || failures.has(name);
  const isDone = ([name]: readonly [string, unknown]) => !failures.has(name);
  await store(cluster, {
    names: desired.names.filter((name) => !failures.has(name)),
    objects: Object.fromEntries([
      ...Object.entries(before.objects).filter(isKept),
      ...Object.entries(desired.objects).filter(isDone),
    ]),
  });
  fail(failures);
}

const store = async (cluster: Cluster, applied: AppliedManifests): Promise<void> => {
  unwrap(
    await waitFor(MANIFEST_TIMEOUT, "Kubernetes to store the applied manifests", () => writeApplied(cluster, applied)),
    (reason) => `the applied manifests cannot be stored: ${reason}. Apply again`,
  );
};

function fail(failures: ReadonlyMap<string, string>): void {
  const [first, ...others] = [...new Set(failures.values())].map((reason) => {
    const names = [...failures].flatMap(([name, one]) => (one === reason ? [getHostAndPath(name)] : []));
    return `${names.join(", ")} ${names.length === 1 ? "does not follow its manifest" : "do not follow their manifests"}: ${reason}`;
  });
  if (first === undefined) return;
  if (others.length === 0) throw new Failure(first);
  for (const text of [first, ...others]) log.error(text);
  throw new Failure(
    `${failures.size} objects do not follow their manifests, see above. Resolve that, then apply again`,
  );
}
