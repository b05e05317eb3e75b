import type { ApiProbeResult } from "./api";
import type { ExpiringCertificate } from "./certificates";
import { FREE_SPACE } from "./etcd-quota";
import { createFindingFactory, describeExpiry, expiresSoon, type Finding } from "./finding";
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
export function collectClusterFindings(sources: ClusterSources): Finding[] {
  const { config, directory, stateError, isCreated, answers, servers, turn, queryError, certificates } = sources;
  const createFinding = createFindingFactory(config.name);
  const found: Finding[] = [];
  if (stateError !== undefined) {
    const remedy = `run npm run synth and tofu -chdir=${directory} init, with access to the state`;
    found.push(
      createFinding("unknown", `the state cannot be read, so the nodes are not known: ${stateError}; ${remedy}`),
    );
  } else if (!isCreated) found.push(createFinding("attention", "no apply has created it yet"));
  if (queryError !== undefined) found.push(createFinding("unknown", `the nodes could not be queried: ${queryError}`));
  if (servers !== undefined && "reason" in servers) {
    found.push(createFinding("note", `the status of its servers is unknown: ${servers.reason}`));
  }
  const { alarm = "" } = answers;
  if (alarm !== "") {
    const remedy = alarm.includes("CORRUPT")
      ? 'see "The data of etcd is corrupt" in docs/backup.md'
      : `run npm run defragment; if that does not help, ${FREE_SPACE}`;
    found.push(createFinding("attention", `etcd has the alarm ${alarm} and refuses every change; ${remedy}`));
  }
  found.push(...checkApi(sources), ...checkLoadBalancers(sources), ...checkBackups(sources));
  const { manifests } = answers;
  if (manifests?.ok === true) found.push(...manifests.value.map((text) => createFinding("attention", text)));
  if (manifests?.ok === false)
    found.push(createFinding("unknown", `its manifests are not checked: ${manifests.reason}`));
  found.push(...checkPlan(sources));
  if (answers.changed.some(({ isRotation }) => isRotation === true)) {
    const text =
      "a rotation of the CAs is running or was interrupted, and no apply can change a node; finish it: npm run rotate";
    found.push(createFinding("attention", text));
  } else if (turn?.failed === true) {
    found.push(
      createFinding("attention", `a change of ${turn.node} has failed; the next apply continues with that node`),
    );
  } else if (turn !== null) {
    found.push(createFinding("note", `an apply is changing ${turn.node}, or was killed during the change`));
  }
  for (const { name, ends: end, renew } of certificates) {
    if (expiresSoon(end)) found.push(createFinding("attention", `the ${name} ${describeExpiry(end)}; ${renew}`));
  }
  return found;
}

function checkApi({ config, stored: { host }, api, answers }: ClusterSources): Finding[] {
  const createFinding = createFindingFactory(config.name);
  if (api !== undefined && "reason" in api) {
    const hint = "check the load balancer and the control planes, and that access.kubernetesApi allows this machine";
    return [createFinding("attention", `the Kubernetes API at ${host}:6443 does not answer: ${api.reason}; ${hint}`)];
  }
  if (api !== undefined && expiresSoon(api.certificateEnds)) {
    return [
      createFinding(
        "attention",
        `the certificate of the Kubernetes API ${describeExpiry(api.certificateEnds)}, and was not renewed`,
      ),
    ];
  }
  const { kubernetes } = answers;
  return kubernetes === undefined ? [] : [createFinding("attention", `Kubernetes could not be queried: ${kubernetes}`)];
}

/** Reports each missing load balancer: the cluster works without one of them, but not if the next one fails too. */
function checkLoadBalancers({ config: { loadBalancer }, stored, servers }: ClusterSources): Finding[] {
  if (!("servers" in loadBalancer) || servers === undefined || "reason" in servers) return [];
  return loadBalancer.servers.flatMap(({ suffix }) => {
    const name = loadBalancer.name + suffix;
    const server = stored.findServer(name);
    const status = server === undefined ? "ACTIVE" : (servers.findById.get(server.id) ?? "gone");
    const text = `this load balancer is ${status}; the next apply restores it`;
    return status === "ACTIVE" ? [] : [createFindingFactory(name)("attention", text)];
  });
}

/** Milliseconds after which a running backup counts as failed. */
const BACKUP_TIMEOUT_MS = 3_600_000;

/** Reports missing backups, which would otherwise be noticed only when one is needed. */
function checkBackups({ config, answers }: ClusterSources): Finding[] {
  const { backup } = answers;
  if (config.backup.etcd === undefined || backup === undefined) return [];
  const createFinding = createFindingFactory(config.name);
  if (backup === null)
    return [createFinding("attention", "it takes no backups of etcd, although the file has backup.etcd: apply it")];
  const { due = "", succeeded = "" } = backup;
  if (due === "" || due <= succeeded || Date.now() - Date.parse(due) < BACKUP_TIMEOUT_MS) return [];
  const last = succeeded === "" ? "and none has before" : `the last successful one is of ${succeeded}`;
  const hint = "see kubectl -n etcd-backup get jobs";
  return [createFinding("attention", `the backup of etcd that was due at ${due} has not succeeded, ${last}; ${hint}`)];
}

function checkPlan({ config, directory, next }: ClusterSources): Finding[] {
  const createFinding = createFindingFactory(config.name);
  if (next === undefined) return [];
  if ("reason" in next) return [createFinding("note", `the changes of the next apply are unknown: ${next.reason}`)];
  const { add, change, destroy } = next;
  if (add + change + destroy === 0) return [];
  const sum = `${add} to add, ${change} to change, ${destroy} to destroy`;
  return [createFinding("attention", `an apply is due: ${sum}; to see them: tofu -chdir=${directory} plan`)];
}
