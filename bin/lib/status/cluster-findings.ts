import type { ApiAnswer } from "./api";
import type { ExpiringCertificate } from "./certificates";
import { FREE_SPACE } from "./etcd-quota";
import { expiresSoon, expiryWords, type Finding, findingsAbout } from "./finding";
import type { Sources } from "./node";

/** Sources of the findings about a cluster as a whole. */
export interface ClusterSources extends Sources {
  /** Reason why the state cannot be read. */
  readonly stateTrouble: string | undefined;
  /** True if an apply has created nodes. */
  readonly isMade: boolean;
  readonly api: ApiAnswer | undefined;
  readonly turn: { readonly node: string; readonly failed: boolean } | null;
  /** Reason why no node could be queried. */
  readonly unasked: string | undefined;
  readonly certificates: readonly ExpiringCertificate[];
}

/** All findings about a cluster as a whole. */
export function clusterFindings(sources: ClusterSources): Finding[] {
  const { config, directory, stateTrouble, isMade, answers, servers, turn, unasked, certificates } = sources;
  const finding = findingsAbout(config.name);
  const found: Finding[] = [];
  if (stateTrouble !== undefined) {
    const way = `run npm run synth and tofu -chdir=${directory} init, with access to the state`;
    found.push(finding("unknown", `the state cannot be read, so the nodes are not known: ${stateTrouble}; ${way}`));
  } else if (!isMade) found.push(finding("attention", "no apply has created it yet"));
  if (unasked !== undefined) found.push(finding("unknown", `the nodes could not be queried: ${unasked}`));
  if (servers !== undefined && "reason" in servers) {
    found.push(finding("note", `the status of its servers is unknown: ${servers.reason}`));
  }
  const { alarm = "" } = answers;
  if (alarm !== "") {
    const way = alarm.includes("CORRUPT")
      ? 'see "The data of etcd is corrupt" in docs/backup.md'
      : `run npm run defragment; if that does not help, ${FREE_SPACE}`;
    found.push(finding("attention", `etcd has the alarm ${alarm} and refuses every change; ${way}`));
  }
  found.push(...apiFindings(sources), ...loadBalancerFindings(sources), ...backupFindings(sources));
  const { manifests } = answers;
  if (manifests?.known === true) found.push(...manifests.value.map((text) => finding("attention", text)));
  if (manifests?.known === false) found.push(finding("unknown", `its manifests are not checked: ${manifests.reason}`));
  found.push(...planFindings(sources));
  if (answers.changed.some(({ isRotation }) => isRotation === true)) {
    const text =
      "a rotation of the CAs is running or was interrupted, and no apply can change a node; finish it: npm run rotate";
    found.push(finding("attention", text));
  } else if (turn?.failed === true) {
    found.push(finding("attention", `a change of ${turn.node} has failed; the next apply continues with that node`));
  } else if (turn !== null) {
    found.push(finding("note", `an apply is changing ${turn.node}, or was killed during the change`));
  }
  for (const { name, ends: end, renew } of certificates) {
    if (expiresSoon(end)) found.push(finding("attention", `the ${name} ${expiryWords(end)}; ${renew}`));
  }
  return found;
}

function apiFindings({ config, stored: { host }, api, answers }: ClusterSources): Finding[] {
  const finding = findingsAbout(config.name);
  if (api !== undefined && "reason" in api) {
    const askNodes =
      "check the load balancer and the control planes, and that access.kubernetesApi allows this machine";
    return [finding("attention", `the Kubernetes API at ${host}:6443 does not answer: ${api.reason}; ${askNodes}`)];
  }
  if (api !== undefined && expiresSoon(api.certificateEnds)) {
    return [
      finding(
        "attention",
        `the certificate of the Kubernetes API ${expiryWords(api.certificateEnds)}, and was not renewed`,
      ),
    ];
  }
  const { kubernetes } = answers;
  return kubernetes === undefined ? [] : [finding("attention", `Kubernetes could not be queried: ${kubernetes}`)];
}

/** Reports each missing load balancer: the cluster works without one of them, but not if the next one fails too. */
function loadBalancerFindings({ config: { loadBalancer }, stored, servers }: ClusterSources): Finding[] {
  if (!("servers" in loadBalancer) || servers === undefined || "reason" in servers) return [];
  return loadBalancer.servers.flatMap(({ suffix }) => {
    const name = loadBalancer.name + suffix;
    const server = stored.server(name);
    const status = server === undefined ? "ACTIVE" : (servers.byId.get(server.id) ?? "gone");
    const text = `this load balancer is ${status}; the next apply restores it`;
    return status === "ACTIVE" ? [] : [findingsAbout(name)("attention", text)];
  });
}

/** Milliseconds after which a running backup counts as failed. */
const BACKUP_TIME = 3_600_000;

/** Reports missing backups, which would otherwise be noticed only when one is needed. */
function backupFindings({ config, answers }: ClusterSources): Finding[] {
  const { backup } = answers;
  if (config.backup.etcd === undefined || backup === undefined) return [];
  const finding = findingsAbout(config.name);
  if (backup === null)
    return [finding("attention", "it takes no backups of etcd, although the file has backup.etcd: apply it")];
  const { due = "", succeeded = "" } = backup;
  if (due === "" || due <= succeeded || Date.now() - Date.parse(due) < BACKUP_TIME) return [];
  const last = succeeded === "" ? "and none has before" : `the last successful one is of ${succeeded}`;
  const askNodes = "see kubectl -n etcd-backup get jobs";
  return [finding("attention", `the backup of etcd that was due at ${due} has not succeeded, ${last}; ${askNodes}`)];
}

function planFindings({ config, directory, next }: ClusterSources): Finding[] {
  const finding = findingsAbout(config.name);
  if (next === undefined) return [];
  if ("reason" in next) return [finding("note", `the changes of the next apply are unknown: ${next.reason}`)];
  const { add, change, destroy } = next;
  if (add + change + destroy === 0) return [];
  const sum = `${add} to add, ${change} to change, ${destroy} to destroy`;
  return [finding("attention", `an apply is due: ${sum}; to see them: tofu -chdir=${directory} plan`)];
}
