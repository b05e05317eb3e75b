import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import type { ResolvedPool } from "../../../constructs/config/nodes";
import type { ResolvedNode } from "../../../constructs/config/sections/pool";
import { differences, ofNewNodes } from "../../../runtime/node/differences";
import { expiryOf } from "../cluster/certificate";
import type { NextApply } from "./next-apply";
import type { ClusterAnswers } from "./query";
import type { Servers } from "./servers";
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

/** Sources of a node's status. */
export interface Sources {
  readonly config: ResolvedClusterConfig;
  readonly stored: StoredCluster;
  /** Answers of Talos and Kubernetes; empty if they were not queried. */
  readonly answers: ClusterAnswers;
  /** Answer of Nova; undefined if it was not queried. */
  readonly servers: Servers | undefined;
  /** Plan of the next apply; undefined if there is none. */
  readonly next: NextApply | undefined;
  /** Working directory of OpenTofu. */
  readonly directory: string;
}

/** Combines all sources into the status of a node. */
export function nodeStatus(
  pool: ResolvedPool,
  node: ResolvedNode,
  { config, stored, answers, servers }: Sources,
): NodeStatus {
  const { running, wanted, health, silence, certificate, ...said } = answers.nodes.get(node.name) ?? {};
  const server = stored.server(node.name);
  return {
    name: node.name,
    pool: pool.name,
    machineType: pool.machineType,
    address: stored.addresses[node.name] ?? null,
    healthy: silence === undefined ? (health?.known ?? null) : false,
    talos: /v\d[\w.+-]*/.exec(said.talos ?? "")?.[0] ?? null,
    schematic: said.schematic ?? null,
    kubernetes: said.kubelet ?? null,
    etcd: said.etcd ?? null,
    configDiffers:
      running === undefined || wanted === undefined
        ? null
        : differences(running, wanted, ofNewNodes(running, config.talos.metadataService !== undefined)),
    certificateEnds: certificate === undefined ? null : expiryOf(certificate).toISOString(),
    server: server === undefined ? null : { ...server, status: statusOf(server, servers) },
  };
}

const statusOf = ({ id }: StoredServer, servers: Servers | undefined): string | null =>
  (servers !== undefined && "byId" in servers ? servers.byId.get(id) : undefined) ?? null;
