import type { ResolvedFile } from "../../../constructs/config/cluster";
import { listPools } from "../../../constructs/config/nodes";
import { OpenStack } from "../../../runtime/openstack/client";
import { resolveCredentials } from "../../../runtime/openstack/clouds";
import { getMessage } from "../../../runtime/result";
import { runTofu } from "../../../runtime/tofu";
import { findWorstStatus } from "../cluster/checks";
import type { State } from "../tofu/stack";
import { StackDirectory } from "../tofu/stack-directory";
import { probeApi } from "./api";
import { listCertificates, readKubernetesCa } from "./certificates";
import { collectClusterFindings } from "./cluster-findings";
import { buildEtcdStatus, type EtcdStatus } from "./etcd-quota";
import type { Finding } from "./finding";
import { buildStatusInput } from "./input";
import { type KubernetesResources, listKubernetesResources } from "./made-by-kubernetes";
import { planNextApply } from "./next-apply";
import { buildNodeStatus, type NodeStatus, type Servers } from "./node";
import { collectNodeFindings } from "./node-findings";
import { type ObservedCluster, queryCluster } from "./query";
import { checkSourceRanges } from "./source-ranges";
import { StoredCluster } from "./stored-cluster";

/** Output of `npm run status -- --json`; unknown values are null. */
export interface ClusterStatus {
  /** Incremented when a key is removed or changes its meaning, but not for new keys. */
  readonly format: 1;
  readonly cluster: string;
  /** Worst level of the findings, without notes. */
  readonly status: "well" | "unknown" | "attention";
  readonly api: {
    readonly host: string | null;
    /** True if it answers this machine. */
    readonly answers: boolean | null;
    readonly certificateEnds: string | null;
  };
  /** Node that holds the lock of a rollout; null if none does, or if that is unknown. */
  readonly turn: { readonly node: string; readonly failed: boolean } | null;
  /** Number of resources that the next apply would create, change and destroy. */
  readonly nextApply: { readonly add: number; readonly change: number; readonly destroy: number } | null;
  readonly etcd: EtcdStatus | null;
  /** Certificates of the administrator and the CAs that this machine has. */
  readonly certificates: readonly { readonly name: string; readonly ends: string }[];
  readonly nodes: readonly NodeStatus[];
  /** Load balancers, floating IPs, volumes and snapshots that Kubernetes has created in the cloud. */
  readonly madeByKubernetes: KubernetesResources | null;
  readonly findings: readonly Finding[];
}

/** Queries all sources about a cluster in parallel; changes nothing. */
export async function queryClusterStatus(resolved: ResolvedFile): Promise<ClusterStatus> {
  const { config, settings } = resolved;
  const directory = new StackDirectory(config.name).path;
  const pulled = await runTofu({ args: [`-chdir=${directory}`, "state", "pull", "-no-color"], timeoutSeconds: 20 });
  const state =
    pulled.status === "late" || pulled.stdout.trim() === "" ? EMPTY_STATE : (JSON.parse(pulled.stdout) as State);
  const stored = new StoredCluster(config, state);
  const isCreated = Object.keys(stored.addresses).length > 0;
  let queryError: string | undefined;
  const query = () =>
    queryCluster(buildStatusInput(config, stored)).catch((error: unknown) => {
      queryError = getMessage(error);
      return NOTHING_OBSERVED;
    });
  const cloud = isCreated ? login(settings) : undefined;
  const [api, answers, servers, madeByKubernetes, next] = await Promise.all([
    stored.host === "" ? undefined : probeApi(stored.host, readKubernetesCa(config)),
    isCreated ? query() : NOTHING_OBSERVED,
    cloud && queryServers(cloud),
    cloud === undefined ? null : listKubernetesResources(cloud, config.name),
    pulled.reason === undefined ? planNextApply(resolved, directory) : undefined,
  ]);
  const { changed } = answers;
  const turn =
    changed.length === 0
      ? null
      : { node: changed.map(({ node }) => node).join(", "), failed: changed.some(({ hasFailed }) => hasFailed) };
  const certificates = listCertificates(config);
  const stateError = pulled.reason;
  const sources = { config, directory, stored, answers, servers, next };
  const nodes = (isCreated ? listPools(config) : []).flatMap((pool) =>
    pool.nodes.map((node) => {
      const status = buildNodeStatus(pool, node, sources);
      return { status, findings: collectNodeFindings(status, pool, node, sources) };
    }),
  );
  const findings = [
    ...collectClusterFindings({ ...sources, stateError, isCreated, api, turn, queryError, certificates }),
    ...nodes.flatMap((node) => node.findings),
    ...checkSourceRanges(config, answers.services),
  ];
  const apiEnds = api !== undefined && "certificateEnds" in api ? api.certificateEnds.toISOString() : null;
  return {
    format: 1,
    cluster: config.name,
    status: findWorstStatus(findings.map(({ level }) => ({ status: level }))),
    api: { host: stored.host || null, answers: api === undefined ? null : apiEnds !== null, certificateEnds: apiEnds },
    turn,
    nextApply:
      next === undefined || "reason" in next ? null : { add: next.add, change: next.change, destroy: next.destroy },
    etcd: buildEtcdStatus(answers),
    certificates: certificates.map(({ name, ends }) => ({ name, ends: ends.toISOString() })),
    nodes: nodes.map((node) => node.status),
    madeByKubernetes,
    findings,
  };
}

/** Time limit in seconds of a response, since it delays the whole status. */
const CLOUD_TIMEOUT = 10;

const login = async (settings: ResolvedFile["settings"]): Promise<OpenStack> =>
  OpenStack.login(resolveCredentials(settings), CLOUD_TIMEOUT);

async function queryServers(pending: Promise<OpenStack>): Promise<Servers> {
  try {
    const cloud = await pending;
    const servers = await cloud.list<{ id: string; status: string }>("compute", "/servers/detail", "servers");
    return { byId: new Map(servers.map(({ id, status }) => [id, status])) };
  } catch (error) {
    return { reason: getMessage(error) };
  }
}

/** Replaces the state before the first apply, or if it cannot be read. */
const EMPTY_STATE: State = { version: 4, serial: 0, lineage: "", resources: [] };

const NOTHING_OBSERVED: ObservedCluster = { changed: [], nodes: new Map() };
