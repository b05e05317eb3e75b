import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import type { ResolvedPool } from "../../../constructs/config/nodes";
import type { ResolvedNode } from "../../../constructs/config/sections/pool";
import { diffConfigs, listNewNodeKeys } from "../../../runtime/node/differences";
import { parseExpiry } from "../cluster/certificate";
import type { NextApply } from "./next-apply";
import type { ObservedCluster } from "./query";
import type { StoredCluster, StoredServer } from "./stored-cluster";

/** A node in the output of `npm run status -- --json`; unknown values are null. */
export interface NodeStatus {
  readonly name: string;
  readonly pool: string;
  readonly machineType: string;
  readonly address: string | null;
  /** Health by the definition that an apply uses. */
  readonly healthy: boolean | null;
  /** Version of Talos. */
  readonly talos: string | null;
  /** ID of the schematic. */
  readonly schematic: string | null;
  /** Version of the kubelet. */
  readonly kubernetes: string | null;
  /** Membership of a control plane in etcd: voter, learner or missing. */
  readonly etcd: string | null;
  /** Keys in which its machine config differs from that of the cluster file. */
  readonly configDiffers: readonly string[] | null;
  /** Expiry of the kubelet's certificate. */
  readonly certificateEnds: string | null;
  readonly server: (StoredServer & { readonly status: string | null }) | null;
}

/** Status of the project's servers by ID, or the reason why it is unknown. */
export type Servers = { readonly byId: ReadonlyMap<string, string> } | { readonly reason: string };

/** Sources of a node's status. */
export interface Sources {
  readonly config: ResolvedClusterConfig;
  readonly stored: StoredCluster;
  /** Answers of Talos and Kubernetes; empty if they were not queried. */
  readonly answers: ObservedCluster;
  /** Answer of Nova; undefined if it was not queried. */
  readonly servers: Servers | undefined;
  /** Plan of the next apply; undefined if there is none. */
  readonly next: NextApply | undefined;
  /** Working directory of OpenTofu. */
  readonly directory: string;
}

/** Combines all sources into the status of a node. */
export function buildNodeStatus(
  pool: ResolvedPool,
  node: ResolvedNode,
  { config, stored, answers, servers }: Sources,
): NodeStatus {
  const { running, desired, health, unreachableReason, certificate, ...reported } = answers.nodes.get(node.name) ?? {};
  const server = stored.findServer(node.name);
  return {
    name: node.name,
    pool: pool.name,
    machineType: pool.machineType,
    address: stored.addresses[node.name] ?? null,
    healthy: unreachableReason === undefined ? (health?.ok ?? null) : false,
    talos: /v\d[\w.+-]*/.exec(reported.talos ?? "")?.[0] ?? null,
    schematic: reported.schematic ?? null,
    kubernetes: reported.kubelet ?? null,
    etcd: reported.etcd ?? null,
    configDiffers:
      running === undefined || desired === undefined
        ? null
        : diffConfigs(running, desired, listNewNodeKeys(running, config.talos.metadataService !== undefined)),
    certificateEnds: certificate === undefined ? null : parseExpiry(certificate).toISOString(),
    server: server === undefined ? null : { ...server, status: getServerStatus(server, servers) },
  };
}

const getServerStatus = ({ id }: StoredServer, servers: Servers | undefined): string | null =>
  (servers !== undefined && "byId" in servers ? servers.byId.get(id) : undefined) ?? null;
