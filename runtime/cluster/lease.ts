import { ok, type Result, type Status } from "../result";
import type { Cluster } from "./cluster";
import type { HealthExpectations } from "./health";
import type { KubernetesObject } from "./kubernetes";

/** Lease with the nodes that are being changed, or that an apply has left unhealthy. */
const NAME = "talos-openstack-turn";
const NODES = "talos-openstack/nodes";

/** Command that forgets these nodes, for messages. */
export const DELETE_LEASE = `kubectl -n kube-system delete lease ${NAME}`;

interface LeaseObject extends KubernetesObject {
  readonly spec: { readonly holderIdentity?: string; readonly leaseTransitions?: number };
}

/** A node that an apply has started to change, and has not seen healthy again. */
export interface ChangedNode extends HealthExpectations {
  readonly node: string;
  readonly apply: string;
  readonly hasFailed: boolean;
  /** Grows while its holder is at work. It is no time, since the clocks of machines differ. */
  readonly renewals?: number;
  /** True for maintenance, which leaves nothing to repair when it is killed. */
  readonly isMaintenance?: boolean;
  /** True for a rotation of the CAs, which goes on when it is killed, and which only another rotation may take over. */
  readonly isRotation?: boolean;
}

/** Content of the Lease. */
export interface Lease {
  /** Undefined if there is no Lease yet. */
  readonly version: string | undefined;
  /** Number of times that a node was locked. */
  readonly transitions: number;
  readonly nodes: readonly ChangedNode[];
}

/** Reads the Lease. Versions up to 60e8eaa stored a single node, and a worker that had let a control plane go first. */
export async function readLease({ kubernetes }: Cluster): Promise<Result<Lease>> {
  const result = await kubernetes.find<LeaseObject>(["lease", NAME, "--namespace", "kube-system"]);
  if (!result.ok) return result;
  if (result.value === undefined) return ok({ version: undefined, transitions: 0, nodes: [] });
  const { metadata, spec } = result.value;
  const { annotations = {} } = metadata;
  const written = annotations[NODES];
  const legacy = [
    { node: spec.holderIdentity ?? "", apply: annotations["talos-openstack/apply"] ?? "" },
    { node: annotations["talos-openstack/lender"] ?? "", apply: "another" },
  ]
    .filter(({ node }) => node !== "")
    .map((holder) => ({ ...holder, hasFailed: annotations["talos-openstack/state"] === "failed" }));
  const nodes = written === undefined ? legacy : (JSON.parse(written) as readonly ChangedNode[]);
  return ok({ version: metadata.resourceVersion, transitions: spec.leaseTransitions ?? 0, nodes });
}

/** Replaces the Lease, unless it has changed since it was read. */
export async function writeLease({ kubernetes }: Cluster, { version, transitions, nodes }: Lease): Promise<Status> {
  const holder = {
    holderIdentity: nodes.map(({ node }) => node).join(","),
    renewTime: new Date().toISOString().replace("Z", "000Z"),
  };
  const lease = {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: {
      name: NAME,
      namespace: "kube-system",
      ...(version === undefined ? {} : { resourceVersion: version }),
      annotations: { [NODES]: JSON.stringify(nodes) },
    },
    spec: { leaseTransitions: transitions, ...(nodes.length === 0 ? {} : holder) },
  };
  return await kubernetes.do([version === undefined ? "create" : "replace", "-f", "-"], JSON.stringify(lease));
}

/** Nodes in the Lease, for reports. */
export async function listChangedNodes(cluster: Cluster): Promise<Result<readonly ChangedNode[]>> {
  const lease = await readLease(cluster);
  return lease.ok ? ok(lease.value.nodes) : lease;
}
