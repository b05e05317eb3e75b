import { existsSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { needCilium } from "../../runtime/cluster/cilium";
import type { Cluster } from "../../runtime/cluster/cluster";
import { hiddenErrors, manifestErrors, notInstalled, whyMissing } from "../../runtime/cluster/manifest-errors";
import {
  type AddedManifests,
  addedManifests,
  forcedManifests,
  forgetManifests,
  nameOf,
} from "../../runtime/cluster/manifests";
import type { ClusterNode } from "../../runtime/cluster/nodes";
import { placeOfUrl } from "../../runtime/common/text";
import { keep } from "../../runtime/files";
import { complain, say } from "../../runtime/log";
import { type Answer, type Check, Failure, isNo, known, no, orFail, unknown, YES } from "../../runtime/result";
import { clock, waitFor } from "../../runtime/wait";
import { type AppliedManifests, appliedNow, isApplied, isSame, readApplied, writeApplied } from "./applied-manifests";
import { applyManifests } from "./apply-manifests";
import type { Rollout } from "./context";

/** Time limit in seconds for an answer of Kubernetes, and for control planes to fetch their manifests. */
const SECONDS = 120;

/** Record of a cluster of which nothing is known, so that every object is applied. */
const NOTHING: AppliedManifests = { names: [], objects: {} };

/** File that has the first record until Kubernetes takes it. */
const draftOf = ({ secrets }: Cluster): string => join(dirname(secrets.file), "manifests.before-rollout");

const readDraft = (cluster: Cluster): AppliedManifests | undefined =>
  existsSync(draftOf(cluster)) ? (JSON.parse(readFileSync(draftOf(cluster), "utf8")) as AppliedManifests) : undefined;

/**
 * Stores the manifests before the first rollout changes them, since only what changes is applied. The cluster may come from an older
 * release without a record; in a new one, Talos has just created the objects. Does not wait for Kubernetes, since the rollout may repair
 * the node without which it does not answer.
 */
export async function rememberManifests({ cluster }: Pick<Rollout, "cluster">): Promise<void> {
  const applied = await readApplied(cluster);
  if (applied.known && applied.value !== undefined) return;
  const first = readDraft(cluster) ?? (await installed(cluster));
  if (applied.known && (await writeApplied(cluster, first)).known) return;
  keep(draftOf(cluster), JSON.stringify(first));
}

/** The record in Kubernetes. A draft goes there first, since the next apply may run on another machine. */
export async function needRecord(cluster: Cluster): Promise<AppliedManifests> {
  const stored = orFail(
    await waitFor(SECONDS, "the manifests that were applied last", () => readApplied(cluster)),
    (reason) => `the manifests that were applied last cannot be read: ${reason}. Apply again`,
  );
  const before = stored ?? readDraft(cluster) ?? NOTHING;
  if (stored === undefined) await store(cluster, before);
  rmSync(draftOf(cluster), { force: true });
  return before;
}

/** What Talos has installed: not the manifests that it has failed to fetch. */
async function installed(cluster: Cluster): Promise<AppliedManifests> {
  const added = await settled(cluster, cluster.controlPlanes.slice(0, 1));
  if (!added.known) return NOTHING;
  const { names, missing } = added.value;
  return appliedNow({ ...added.value, names: names.filter((name) => !missing.includes(name)) });
}

/** Manifests of the first of these control planes, after a wait for those that any of them still fetches; callers must look at `missing`. */
async function settled(cluster: Cluster, nodes: readonly ClusterNode[]): Promise<Answer<AddedManifests>> {
  let seen: Answer<AddedManifests> = unknown("the cluster has no control plane");
  await waitFor(SECONDS, "control planes to fetch their manifests", async () => {
    const each = await Promise.all(nodes.map((node) => addedManifests(cluster, node)));
    const silent = each.find((added) => !added.known);
    const missing = [...new Set(each.flatMap((added) => (added.known ? added.value.missing : [])))];
    const [first = seen] = each;
    seen = silent ?? (first.known ? known({ ...first.value, missing }) : first);
    return seen.known && missing.length > 0 ? unknown(`missing: ${missing.map(placeOfUrl).join(", ")}`) : seen;
  });
  return seen;
}

/**
 * Applies the manifests that differ from those applied last, since Talos only creates objects. Tries all of them before it fails, and
 * leaves those that are gone from the cluster file to their new owners. Returns the names of the manifests.
 */
export async function followManifests(rollout: Rollout): Promise<readonly string[]> {
  const { cluster } = rollout;
  const before = await needRecord(cluster);
  const now = orFail(
    await settled(cluster, cluster.controlPlanes),
    (reason) => `the control planes do not list their manifests: ${reason}. Apply again`,
  );
  await applyChanges(rollout, before, now);
  for (const node of cluster.controlPlanes.slice(0, 1)) {
    const installs = await waitFor(SECONDS, "Talos to install the manifests", () => hasInstalled(cluster, node, now));
    orFail(installs, (reason) =>
      isNo(installs) ? notInstalled(reason) : `the log of ${node.name} cannot be read: ${reason}. Apply again`,
    );
  }
  return now.names;
}

/** Seconds within which a new try of Talos has failed, if it fails. */
const TRY_SECONDS = 10;

async function hasInstalled(cluster: Cluster, node: ClusterNode, { missing }: AddedManifests): Promise<Check> {
  for (let looks = 1; ; looks++) {
    const errors = await manifestErrors(cluster, node);
    if (!errors.known) return errors;
    const hidden = hiddenErrors(errors.value, missing);
    const reasons = hidden.flatMap(({ isCurrent, reason }) => (isCurrent ? reason : []));
    if (reasons.length > 0) return no(reasons.slice(0, 5).join("; "));
    if (hidden.length === 0 || looks === 2) return YES;
    await clock.sleep(TRY_SECONDS);
  }
}

async function applyChanges(
  { cluster, seconds }: Rollout,
  before: AppliedManifests,
  now: AddedManifests,
): Promise<void> {
  const wanted = appliedNow(now);
  if (isSame(before, wanted) && now.missing.length === 0 && forcedManifests().length === 0) return;
  const failures = new Map<string, string>();
  const logs = await Promise.all(
    (now.missing.length > 0 ? cluster.controlPlanes : []).map((node) => manifestErrors(cluster, node)),
  );
  const errors = logs.flatMap((log) => (log.known ? log.value : []));
  for (const name of now.missing) {
    // A URL that has stopped to answer since it was applied is no change of this apply.
    if (before.names.includes(name) && URL.canParse(name)) {
      say(
        `warning: what ${placeOfUrl(name)} installs may be missing or outdated, since control planes cannot fetch it; see manifests.extra`,
      );
    } else failures.set(name, whyMissing(name, errors));
  }
  const due = now.objects.filter((object) => !isApplied(before, object) || forcedManifests().includes(nameOf(object)));
  for (const [name, reason] of await applyManifests(cluster, due, before)) failures.set(name, reason);
  const installer = due.find(({ kind, metadata }) => kind === "Job" && metadata.name.startsWith("cilium-install-"));
  if (installer !== undefined && cluster.podNetwork && !failures.has(nameOf(installer))) {
    const runs = await needCilium(cluster, installer.metadata.name, seconds);
    if (!runs.known) failures.set(nameOf(installer), runs.reason);
  }
  orFail(
    await waitFor(SECONDS, "Talos to release objects without a manifest", () => forgetManifests(cluster)),
    (reason) => `objects that have left the manifests cannot be released: ${reason}. Apply again`,
  );
  const isKept = ([name]: readonly [string, unknown]) => now.missing.length > 0 || failures.has(name);
  const isDone = ([name]: readonly [string, unknown]) => !failures.has(name);
  await store(cluster, {
    names: wanted.names.filter((name) => !failures.has(name)),
    objects: Object.fromEntries([
      ...Object.entries(before.objects).filter(isKept),
      ...Object.entries(wanted.objects).filter(isDone),
    ]),
  });
  fail(failures);
}

const store = async (cluster: Cluster, applied: AppliedManifests): Promise<void> => {
  orFail(
    await waitFor(SECONDS, "Kubernetes to store the applied manifests", () => writeApplied(cluster, applied)),
    (reason) => `the applied manifests cannot be stored: ${reason}. Apply again`,
  );
};

function fail(failures: ReadonlyMap<string, string>): void {
  const [first, ...others] = [...new Set(failures.values())].map((reason) => {
    const names = [...failures].flatMap(([name, one]) => (one === reason ? [placeOfUrl(name)] : []));
    return `${names.join(", ")} ${names.length === 1 ? "does not follow its manifest" : "do not follow their manifests"}: ${reason}`;
  });
  if (first === undefined) return;
  if (others.length === 0) throw new Failure(first);
  for (const text of [first, ...others]) complain(text);
  throw new Failure(
    `${failures.size} objects do not follow their manifests, see above. Resolve that, then apply again`,
  );
}
