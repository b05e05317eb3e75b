import { setTimeout as sleep } from "node:timers/promises";
import type { LabProject } from "../../lab/project";
import type { ClusterClient } from "../../support/kubernetes";
import type { ApiCalls } from "./api-calls";
import type { Table } from "./report";
import { SteadyCalls } from "./steady-calls";
import { Watch } from "./watch";

/**
 * Calls that may fail when a machine is lost: those in flight, and those that it refuses while it ends, which is for a second
 * at most.
 */
export const IN_FLIGHT = 4;

/** What was noticed of an event. */
export interface Observation {
  readonly failed: number;
  /** Seconds of the longest time without an answer. */
  readonly longestOutage: number;
  /** Seconds from its end until the watch showed what was made after it. */
  readonly watched: number;
}

/** Somebody who calls the Kubernetes API 200 times a minute and has a watch open, while something happens to the cluster. */
export class AvailabilityMonitor {
  private readonly rows: (string | number)[][] = [];
  private readonly calls: ApiCalls;
  private readonly watch: Watch;

  public constructor(project: LabProject, client: ClusterClient, calls: ApiCalls) {
    this.calls = calls;
    this.watch = new Watch(project, client);
  }

  /** A row for each event. */
  public get table(): Table {
    return {
      head: ["event", "failed calls", "slowest good call, s", "longest time without an answer, s", "watch, s"],
      rows: this.rows,
    };
  }

  /** Looks on while something happens, and for 15 seconds after it. */
  public async observe(event: string, happens: () => Promise<unknown>): Promise<Observation> {
    const steady = new SteadyCalls(this.calls);
    await sleep(3000);
    await happens();
    const watched = await this.watch.seconds(`seen-${this.rows.length}`);
    await sleep(15_000);
    const { calls, failed, slowest, longestOutage } = await steady.end();
    this.rows.push([event, `${failed} of ${calls}`, slowest, longestOutage, watched]);
    return { failed, longestOutage, watched };
  }

  public end(): void {
    this.watch.end();
  }
}
