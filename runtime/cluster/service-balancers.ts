/** Membership of nodes in the load balancers that the cloud controller has created for Services. */
import { log } from "../log";
import { err, OK, ok, type Result, type Status } from "../result";
import { waitFor } from "../wait";
import type { Cluster } from "./cluster";
import {
  getObjectId,
  type Kubernetes,
  type KubernetesEvent,
  type KubernetesNode,
  type KubernetesObject,
  reportsReady,
} from "./kubernetes";

/** Fields of a Service that an apply reads. */
export interface Service extends KubernetesObject {
  readonly spec: { readonly type?: string; readonly loadBalancerClass?: string };
  readonly status?: {
    readonly loadBalancer?: { readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[] };
  };
}

/** Annotation of Services that the cloud controller serves: `ServiceAnnotationLoadBalancerID` of its loadbalancer.go. */
export const SERVED = "loadbalancer.openstack.org/load-balancer-id";

/**
 * Label that takes a node out of these load balancers. A cordoned node stays in them, and so does one that is not Ready:
 * https://github.com/kubernetes/cloud-provider/blob/v0.36.0/controllers/service/controller.go, `stableNodeSetPredicates`.
 */
const EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";
/** Value of the label if an apply has set it. Every value but `false` excludes a node. */
const BY_APPLY = "talos-openstack";

/** Limit of each wait. The one for the controller may end without an event: Kubernetes drops those of a Service after 25 in a row. */
const WAIT_TIMEOUT = 60;

/** Number of nodes that are looked at first for one that takes connections. */
const SAMPLE_SIZE = 5;

/**
 * Takes a node out of the load balancers before it goes down; otherwise it gets connections until their health monitors notice.
 * Never fails, since that is all that is lost without it.
 */
export async function leaveBalancers(cluster: Cluster, node: string): Promise<void> {
  const left = await exclude(cluster, node);
  if (!left.ok) log.info(`load balancers of Services may still send connections to ${node}: ${left.reason}`);
}

/**
 * Lets a node into the load balancers again, if an apply has taken it out. A node that has rebooted is Ready before kube-proxy and
 * the pod network run, since the CNI's config is still on its disk.
 */
export async function rejoinBalancers(kubernetes: Kubernetes, { metadata }: KubernetesNode): Promise<Status> {
  if (metadata.labels?.[EXCLUDED] !== BY_APPLY) return OK;
  const runs = await waitFor(WAIT_TIMEOUT, `the network of ${metadata.name}`, () =>
    isNetworkReady(kubernetes, metadata.name),
  );
  if (!runs.ok) log.info(`${metadata.name} returns to the load balancers of Services, although ${runs.reason}`);
  return await kubernetes.do(["label", "nodes", metadata.name, `${EXCLUDED}-`]);
}

/** Check that a node's pods in the host's network are Ready: those of DaemonSets, as kube-proxy and every CNI have them. */
async function isNetworkReady(kubernetes: Kubernetes, node: string): Promise<Status> {
  const pods = await kubernetes.listDaemonPods(node);
  if (!pods.ok) return err(`its pods cannot be listed: ${pods.reason}`);
  const unready = pods.value.find((pod) => pod.spec.hostNetwork === true && !reportsReady(pod));
  return unready === undefined ? OK : err(`${getObjectId(unready)} is not Ready`);
}

async function exclude({ kubernetes, workers, controlPlanes }: Cluster, node: string): Promise<Status> {
  const services = await kubernetes.list<Service>(["services", "--all-namespaces"]);
  if (!services.ok) return services;
  const served = services.value.filter(isServed).map(getObjectId);
  if (served.length === 0) return OK;

  const others = [...workers, ...controlPlanes].flatMap(({ name }) => (name === node ? [] : [name]));
  const nodes = await kubernetes.getNodes([node, ...others.slice(0, SAMPLE_SIZE)]);
  if (!nodes.ok) return nodes;
  // A label that is there belongs to Talos or to the operator, or an earlier try has set it.
  if (nodes.value.get(node)?.metadata.labels?.[EXCLUDED] !== undefined) return OK;
  const isOther = (one: KubernetesNode) => one.metadata.name !== node && takesConnections(one);
  let hasOther = [...nodes.value.values()].some(isOther);
  if (!hasOther && others.length > SAMPLE_SIZE) {
    const rest = await kubernetes.getNodes(others.slice(SAMPLE_SIZE));
    if (!rest.ok) return rest;
    hasOther = [...rest.value.values()].some(isOther);
  }
  if (!hasOther) return err("no other node takes them");

  const before = await listBalancerUpdates(kubernetes);
  if (!before.ok) return before;
  const labelled = await kubernetes.do(["label", "nodes", node, `${EXCLUDED}=${BY_APPLY}`]);
  if (!labelled.ok) return labelled;
  return await waitFor(WAIT_TIMEOUT, `${node} to leave the load balancers of Services`, async () => {
    const now = await listBalancerUpdates(kubernetes);
    if (!now.ok) return now;
    const updated = new Set([...now.value].flatMap(([version, service]) => (before.value.has(version) ? [] : service)));
    const pending = served.filter((service) => !updated.has(service));
    return pending.length === 0 ? OK : err(`the cloud controller has reported no update of ${pending.join(", ")}`);
  });
}

/** A load balancer that has failed to start has an ID, but no address, and is never updated. */
const isServed = ({ metadata, spec, status }: Service): boolean =>
  spec.type === "LoadBalancer" &&
  metadata.annotations?.[SERVED] !== undefined &&
  status?.loadBalancer?.ingress?.[0] !== undefined;

const takesConnections = (node: KubernetesNode): boolean =>
  (node.metadata.labels?.[EXCLUDED] ?? "false") === "false" && reportsReady(node);

/** Services whose load balancers have got other nodes, by the version of the event, which changes when the event is repeated. */
async function listBalancerUpdates(kubernetes: Kubernetes): Promise<Result<ReadonlyMap<string | undefined, string>>> {
  const args = ["events", "--all-namespaces", "--field-selector", "reason=UpdatedLoadBalancer"];
  const events = await kubernetes.list<KubernetesEvent>(args);
  if (!events.ok) return events;
  return ok(
    new Map(events.value.map((one) => [one.metadata.resourceVersion, getObjectId({ metadata: one.involvedObject })])),
  );
}
