import type { ApiProbeResult } from "./api";
import type { ExpiringCertificate } from "./certificates";
import { FREE_SPACE } from "./etcd-quota";
import { createFindings, describeExpiry, expiresSoon, type Finding, type Remark } from "./finding";
import type { Sources } from "./node";

/** Sources of the findings about a cluster as a whole. */
export interface ClusterSources extends Sources {
  /** Reason why the state cannot be read. */
  readonly stateError: string | undefined;
  /** True if an apply has created nodes. */
  readonly isCreated: boolean;
  readonly api: ApiProbeResult | undefined;
  readonly turn: { readonly node: string; readonly failed: boolean } | null;
  /** Reason why no node could be queried. */
  readonly queryError: string | undefined;
  readonly certificates: readonly ExpiringCertificate[];
}

/** All findings about a cluster as a whole. */
export const collectClusterFindings = (sources: ClusterSources): Finding[] => [
  ...createFindings(sources.config.name, [...checkSources(sources), ...checkAlarm(sources), ...checkApi(sources)]),
  ...checkLoadBalancers(sources),
  ...createFindings(sources.config.name, [...checkBackups(sources), ...checkPendingWork(sources)]),
];

function* checkSources({ directory, stateError, isCreated, queryError, servers }: ClusterSources): Iterable<Remark> {
  if (stateError !== undefined) {
    const remedy = `run npm run synth and tofu -chdir=${directory} init, with access to the state`;
    yield ["unknown", `the state cannot be read, so the nodes are not known: ${stateError}; ${remedy}`];
  } else if (!isCreated) yield ["attention", "no apply has created it yet"];
  if (queryError !== undefined) yield ["unknown", `the nodes could not be queried: ${queryError}`];
  if (servers && "reason" in servers) yield ["note", `the status of its servers is unknown: ${servers.reason}`];
}

function checkAlarm({ answers: { alarm = "" } }: ClusterSources): Remark[] {
  const remedy = alarm.includes("CORRUPT")
    ? 'see "The data of etcd is corrupt" in docs/backup.md'
    : `run npm run defragment; if that does not help, ${FREE_SPACE}`;
  return alarm === "" ? [] : [["attention", `etcd has the alarm ${alarm} and refuses every change; ${remedy}`]];
}

function checkApi({ stored: { host }, api, answers: { kubernetes } }: ClusterSources): Remark[] {
  if (api !== undefined && "reason" in api) {
    const hint = "check the load balancer and the control planes, and that access.kubernetesApi allows this machine";
    return [["attention", `the Kubernetes API at ${host}:6443 does not answer: ${api.reason}; ${hint}`]];
  }
  if (api !== undefined && expiresSoon(api.certificateEnds)) {
    const expiry = describeExpiry(api.certificateEnds);
    return [["attention", `the certificate of the Kubernetes API ${expiry}, and was not renewed`]];
  }
  return kubernetes === undefined ? [] : [["attention", `Kubernetes could not be queried: ${kubernetes}`]];
}

/** Reports each missing load balancer: the cluster works without one of them, but not if the next one fails too. */
function checkLoadBalancers({ config: { loadBalancer }, stored, servers }: ClusterSources): Finding[] {
  if (!("servers" in loadBalancer) || servers === undefined || "reason" in servers) return [];
  return loadBalancer.servers.flatMap(({ suffix }) => {
    const name = loadBalancer.name + suffix;
    const server = stored.findServer(name);
    const status = server === undefined ? "ACTIVE" : (servers.byId.get(server.id) ?? "gone");
    const text = `this load balancer is ${status}; the next apply restores it`;
    return status === "ACTIVE" ? [] : createFindings(name, [["attention", text]]);
  });
}

/** Milliseconds after which a running backup counts as failed. */
const BACKUP_TIMEOUT_MS = 3_600_000;

/** Reports missing backups, which would otherwise be noticed only when one is needed. */
function checkBackups({ config, answers: { backup } }: ClusterSources): Remark[] {
  if (config.backup.etcd === undefined || backup === undefined) return [];
  if (backup === null)
    return [["attention", "it takes no backups of etcd, although the file has backup.etcd: apply it"]];
  const { due = "", succeeded = "" } = backup;
  if (due === "" || due <= succeeded || Date.now() - Date.parse(due) < BACKUP_TIMEOUT_MS) return [];
  const last = succeeded === "" ? "and none has before" : `the last successful one is of ${succeeded}`;
  const hint = "see kubectl -n etcd-backup get jobs";
  return [["attention", `the backup of etcd that was due at ${due} has not succeeded, ${last}; ${hint}`]];
}

/** Manifests, applies, rotations and renewals that are due or unfinished. */
function* checkPendingWork({ directory, next, answers, turn, certificates }: ClusterSources): Iterable<Remark> {
  const { manifests } = answers;
  if (manifests?.ok === true) for (const text of manifests.value) yield ["attention", text];
  if (manifests?.ok === false) yield ["unknown", `its manifests are not checked: ${manifests.reason}`];
  if (next && "reason" in next) yield ["note", `the changes of the next apply are unknown: ${next.reason}`];
  else if (next && next.add + next.change + next.destroy > 0) {
    const sum = `${next.add} to add, ${next.change} to change, ${next.destroy} to destroy`;
    yield ["attention", `an apply is due: ${sum}; to see them: tofu -chdir=${directory} plan`];
  }
  if (answers.changed.some(({ isRotation }) => isRotation === true)) {
    const text =
      "a rotation of the CAs is running or was interrupted, and no apply can change a node; finish it: npm run rotate";
    yield ["attention", text];
  } else if (turn?.failed === true) {
    yield ["attention", `a change of ${turn.node} has failed; the next apply continues with that node`];
  } else if (turn !== null) yield ["note", `an apply is changing ${turn.node}, or was killed during the change`];
  for (const { name, ends, renew } of certificates) {
    if (expiresSoon(ends)) yield ["attention", `the ${name} ${describeExpiry(ends)}; ${renew}`];
  }
}
