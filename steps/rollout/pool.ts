import type { Cluster } from "../../runtime/cluster/cluster";
import { listNotReady } from "../../runtime/cluster/health";
import type { KubernetesEvent } from "../../runtime/cluster/kubernetes";
import { type Check, no, OK, ok, type Result } from "../../runtime/result";

/** Size up to which a pool is read whole before each node, and number of nodes changed last that are read in a larger one. */
const WINDOW = 10;

/**
 * Counts the nodes of a pool that are not Ready. Reading a large pool whole before each node would make a rollout quadratic, so only
 * suspects are read: nodes that were not Ready, those that were changed last, and those that Kubernetes has since reported by an event.
 */
export class Pool {
  public readonly name: string;
  /** Number of nodes that may be changed or unhealthy at once. */
  public readonly maxUnavailable: number;
  readonly #cluster: Cluster;
  readonly #names: ReadonlySet<string>;
  readonly #seenEvents = new Set<string | undefined>();
  #recent: readonly string[] = [];
  /** Nodes that were not Ready at the last check; at first, all may be. */
  #suspects: readonly string[];

  public constructor(cluster: Cluster, name: string, maxUnavailable: number) {
    this.name = name;
    this.maxUnavailable = maxUnavailable;
    this.#cluster = cluster;
    this.#suspects = cluster.nodes.flatMap((node) => (node.pool === name ? [node.name] : []));
    this.#names = new Set(this.#suspects);
  }

  /** Notes a node that has been changed, and may fail later. */
  public recordChanged(name: string): void {
    this.#recent = [...this.#recent, name].slice(-WINDOW);
  }

  /** Check that the pool can do without a node, besides those that are locked or not Ready. */
  public async hasCapacityFor(name: string, locked: readonly string[] = []): Promise<Check> {
    const down = await this.#listNotReady();
    if (!down.ok) return down;
    const others = [...new Set([...down.value, ...locked])].filter((one) => one !== name && this.#names.has(one));
    if (down.value.includes(name) || others.length < this.maxUnavailable) return OK;
    return no(`not Ready or being changed: ${others.slice(0, 5).join(", ")}`);
  }

  async #listNotReady(): Promise<Result<readonly string[]>> {
    const events = this.#names.size <= WINDOW ? undefined : await this.#listNewEvents();
    if (events?.ok === false) return events;
    const reported = events?.value.map(({ involvedObject }) => involvedObject.name) ?? this.#names;
    const names = [...new Set([...this.#suspects, ...this.#recent, ...reported])];
    const down = await listNotReady(
      this.#cluster,
      names.filter((name) => this.#names.has(name)),
    );
    if (!down.ok) return down;
    // Parallel changes may have found more meanwhile.
    this.#suspects = [...this.#suspects.filter((name) => !names.includes(name)), ...down.value];
    for (const { metadata } of events?.value ?? []) this.#seenEvents.add(metadata.resourceVersion);
    return down;
  }

  /** Both the kubelet and the node controller record this event; it gets a new version when it is repeated, and lasts an hour. */
  async #listNewEvents(): Promise<Result<readonly KubernetesEvent[]>> {
    const selector = ["--field-selector", "involvedObject.kind=Node,reason=NodeNotReady"];
    const events = await this.#cluster.kubernetes.list<KubernetesEvent>(["events", "--all-namespaces", ...selector]);
    if (!events.ok) return events;
    return ok(events.value.filter(({ metadata }) => !this.#seenEvents.has(metadata.resourceVersion)));
  }
}
