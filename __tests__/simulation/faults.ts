import { HEALTHY_SERVICE } from "../support/fake-cluster";
import type { Session } from "./process";
import type { CallFault, Fault, Item, Scenario } from "./scenario";
import type { World } from "./world";

/** What has happened to the calls of a session. */
interface History {
  readonly apply: number;
  readonly counts: Map<string, number>;
  readonly failing: Map<string, CallFault>;
  outage: { readonly fault: CallFault; readonly until: number } | undefined;
}

/** The faults of a scenario. They end with the second apply. */
export class Faults {
  /** The faults at calls that have occurred, with the name of the call. */
  public readonly named = new Map<Item, CallFault>();
  readonly #faults: readonly Fault[];
  readonly #world: World;
  readonly #histories = new Map<Session, History>();
  #drains = 0;

  public constructor({ items }: Scenario, world: World) {
    this.#faults = items.filter((item) => "fault" in item);
    this.#world = world;
  }

  /** Lets the faults of the nth apply hit a session. */
  public aimAt(session: Session, apply: number): void {
    if (apply <= 2) this.#histories.set(session, { apply, counts: new Map(), failing: new Map(), outage: undefined });
  }

  public skewOf(session: Session): number {
    const ahead = this.#faults.find(({ fault }) => fault === "clock ahead");
    return ahead !== undefined && "seconds" in ahead && this.#histories.get(session)?.apply === 1 ? ahead.seconds : 0;
  }

  /** The fault that hits a call, if any. */
  public at(kind: string, session: Session, now: number): CallFault | undefined {
    const history = this.#histories.get(session);
    if (history === undefined) return undefined;
    const { counts, failing, outage } = history;
    const nth = (counts.get(kind) ?? 0) + 1;
    counts.set(kind, nth);
    for (const fault of this.#faults) {
      if (!("call" in fault) || fault.apply !== history.apply) continue;
      if (nth === 1 && fault.call === counts.size) this.named.set(fault, { ...fault, call: kind });
      if ((this.named.get(fault) ?? fault).call !== kind || fault.nth !== nth) continue;
      if (fault.fault === "fails for good") failing.set(kind, fault);
      if (fault.fault === "begins an outage") history.outage = { fault, until: now + fault.seconds };
      return fault;
    }
    return failing.get(kind) ?? (outage !== undefined && now < outage.until ? outage.fault : undefined);
  }

  /** A drain is the longest call, so this is when the world changes behind a step's back. */
  public duringDrain(session: Session, now: number): void {
    if (!this.#histories.has(session)) return;
    const { cluster, failures } = this.#world;
    this.#drains += 1;
    for (const fault of this.#faults) {
      if (fault.fault === "suspended in a drain" && fault.nth === this.#drains) session.resumesAt = now + fault.seconds;
      if (fault.fault !== "node fails in a drain" || fault.nth !== this.#drains) continue;
      const node = this.#world.find(fault.node);
      if (node === undefined || node.isDown || failures.has(node.name)) continue;
      const runs = (address: string) =>
        cluster.nodes.some((one) => one.address === address && !one.isDown && one.services["etcd"] === HEALTHY_SERVICE);
      const voters = cluster.members.filter(([, isLearner]) => isLearner !== true);
      // No step could keep a majority that the failure itself ends.
      if (node.machineType === "worker") this.#world.fail(node, "dead kubelet");
      else if (voters.length >= 3 && voters.every(([address]) => runs(address))) this.#world.fail(node, "shut off");
    }
  }
}
