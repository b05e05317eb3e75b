import type { AnyCluster, FakeNode } from "./fake-cluster";

/** A pod of a Deployment. */
export interface FakePod {
  readonly name: string;
  /** Undefined while it is pending. */
  node: FakeNode | undefined;
  /** When it has started. */
  startedAt: number;
  isTerminating: boolean;
}

/** The pods of one Deployment with a disruption budget, which tolerate the taints of workers. */
export class Workloads {
  public pods: readonly FakePod[] = [];
  public minAvailable = 0;
  readonly #cluster: AnyCluster;
  #made = 0;

  public constructor(cluster: AnyCluster) {
    this.#cluster = cluster;
  }

  /** Puts a running pod on each of these nodes. */
  public deploy(minAvailable: number, nodes: readonly FakeNode[]): void {
    this.minAvailable = minAvailable;
    this.pods = nodes.map((node) => ({ ...this.#newPod(), node, startedAt: -Infinity }));
  }

  public podsOn(node: FakeNode): readonly FakePod[] {
    return this.pods.filter((pod) => pod.node === node);
  }

  /** The pods that Kubernetes counts as Ready; the node controller marks those of a node that is not (`MarkPodsNotReady`). */
  public get ready(): readonly FakePod[] {
    const { now } = this.#cluster;
    return this.pods.filter((pod) => pod.node?.ready?.[0] === "True" && pod.startedAt <= now && !pod.isTerminating);
  }

  /** A pod that is not Ready may go while the budget is met: `IfHealthyBudget` in pkg/registry/core/pod/storage/eviction.go. */
  public mayEvict(pod: FakePod): boolean {
    const { ready } = this;
    return pod.isTerminating || ready.length - Number(ready.includes(pod)) >= this.minAvailable;
  }

  /** Deletes a pod, for which its ReplicaSet makes another at once. False if no kubelet confirms its end. */
  public evict(pod: FakePod): boolean {
    const hasEnded =
      pod.node?.isDown === false && pod.node.services["kubelet"]?.[1] === "OK" && pod.node.lastHeartbeat === undefined;
    const successor = pod.isTerminating ? [] : [this.#newPod()];
    pod.isTerminating = true;
    this.pods = [...this.pods.filter((other) => other !== pod || !hasEnded), ...successor];
    this.schedule();
    return hasEnded;
  }

  /** Replaces the pods of Nodes that are gone (pkg/controller/podgc), and gives each pending pod the emptiest node that takes it. */
  public schedule(): void {
    const { nodes, delays, now } = this.#cluster;
    const isOrphan = ({ node }: FakePod) => node !== undefined && (node.ready === undefined || !nodes.includes(node));
    if (this.pods.some(isOrphan)) {
      this.pods = this.pods.flatMap((pod) => (isOrphan(pod) ? (pod.isTerminating ? [] : [this.#newPod()]) : [pod]));
    }
    for (const pod of this.pods) {
      if (pod.node !== undefined) continue;
      const takesPods = ({ ready, unschedulable, isForeign, isDown, machineType, taints }: FakeNode) =>
        ready?.[0] === "True" &&
        !unschedulable &&
        !isForeign &&
        !isDown &&
        (machineType === "worker" || taints.length === 0);
      [pod.node] = nodes.filter(takesPods).sort((a, b) => this.podsOn(a).length - this.podsOn(b).length);
      pod.startedAt = now + (delays?.podStart() ?? 0);
    }
  }

  #newPod(): FakePod {
    return { name: `db-${this.#made++}`, node: undefined, startedAt: Infinity, isTerminating: false };
  }
}
