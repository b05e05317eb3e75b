import type { ResolvedClusterConfig, ResolvedFile } from "../../../constructs/config/cluster";
import { allPools } from "../../../constructs/config/nodes";
import { OpenStack } from "../../../runtime/openstack/client";
import { credentials } from "../../../runtime/openstack/clouds";
import { messageOf } from "../../../runtime/result";
import { runTofu } from "../../../runtime/tofu";
import type { State } from "../tofu/stack";
import { StackDirectory } from "../tofu/stack-directory";
import { statusInput } from "./answers";
import { askApi } from "./api";
import { expiringCertificates, kubernetesCa } from "./certificates";
import { clusterFindings } from "./cluster-findings";
import { type EtcdStatus, etcdStatus } from "./etcd-quota";
import type { Finding } from "./finding";
import { askMadeByKubernetes, type MadeByKubernetes } from "./made-by-kubernetes";
import { nextApply } from "./next-apply";
import { type NodeStatus, nodeStatus } from "./node";
import { nodeFindings } from "./node-findings";
import { askCluster, type ClusterAnswers } from "./query";
import { askServers } from "./servers";
import { sourceRangeFindings } from "./source-ranges";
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
  readonly madeByKubernetes: MadeByKubernetes | null;
  readonly findings: readonly Finding[];
}

/** Queries all sources about a cluster in parallel; changes nothing. */
export async function clusterStatus(resolved: ResolvedFile): Promise<ClusterStatus> {
  const { config, settings } = resolved;
  const directory = new StackDirectory(config.name).path;
  const pulled = await runTofu({ args: [`-chdir=${directory}`, "state", "pull", "-no-color"], seconds: 20 });
  const state = pulled.status === "late" || pulled.stdout.trim() === "" ? NOTHING : (JSON.parse(pulled.stdout) as State);
  const stored = new StoredCluster(config, state);
  const isMade = Object.keys(stored.addresses).length > 0;
  let unasked: string | undefined;
  const ask = () =>
    askCluster(statusInput(config, stored)).catch((error: unknown) => {
      unasked = messageOf(error);
      return NO_ANSWERS;
    });
  const cloud = isMade ? login(settings) : undefined;
  const [api, answers, servers, madeByKubernetes, next] = await Promise.all([
    stored.host === "" ? undefined : askApi(stored.host, kubernetesCa(config)),
    isMade ? ask() : NO_ANSWERS,
    cloud && askServers(cloud),
    cloud === undefined ? null : askMadeByKubernetes(cloud, config.name),
    pulled.reason === undefined ? nextApply(resolved, directory) : undefined,
  ]);
  const [first, ...others] = answers.changed;
  const turn =
    first === undefined
      ? null
      : {
          node: [first, ...others].map(({ node }) => node).join(", "),
          failed: [first, ...others].some(({ hasFailed }) => hasFailed),
        };
  const certificates = expiringCertificates(config);
  const about = { config, directory, stored, answers, servers, next };
  const nodes = isMade
    ? nodesOf(config).map(([pool, node]) => {
        const status = nodeStatus(pool, node, about);
        return { status, findings: nodeFindings(status, pool, node, about) };
      })
    : [];
  const findings = [
    ...clusterFindings({ ...about, stateTrouble: pulled.reason, isMade, api, turn, unasked, certificates }),
    ...nodes.flatMap((node) => node.findings),
    ...sourceRangeFindings(config, answers.services),
  ];
  const apiEnds = api !== undefined && "certificateEnds" in api ? api.certificateEnds.toISOString() : null;
  return {
    format: 1,
    cluster: config.name,
    status: worst(findings),
    api: { host: stored.host || null, answers: api === undefined ? null : apiEnds !== null, certificateEnds: apiEnds },
    turn,
    nextApply:
      next === undefined || "reason" in next ? null : { add: next.add, change: next.change, destroy: next.destroy },
    etcd: etcdStatus(answers),
    certificates: certificates.map(({ name, ends }) => ({ name, ends: ends.toISOString() })),
    nodes: nodes.map((node) => node.status),
    madeByKubernetes,
    findings,
  };
}

/** Time limit in seconds of a response, since it delays the whole status. */
const CLOUD_SECONDS = 10;

const login = async (settings: ResolvedFile["settings"]): Promise<OpenStack> =>
  OpenStack.login(credentials(settings), CLOUD_SECONDS);

/** Replaces the state before the first apply, or if it cannot be read. */
const NOTHING: State = { version: 4, serial: 0, lineage: "", resources: [] };

const NO_ANSWERS: ClusterAnswers = { changed: [], nodes: new Map() };

const nodesOf = (config: ResolvedClusterConfig) =>
  allPools(config).flatMap((pool) => pool.nodes.map((node) => [pool, node] as const));

const worst = (findings: readonly Finding[]): ClusterStatus["status"] =>
  (["attention", "unknown"] as const).find((level) => findings.some((finding) => finding.level === level)) ?? "well";
