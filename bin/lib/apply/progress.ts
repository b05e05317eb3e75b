import type { Plan } from "../../../constructs/review/plan";
import { countOperations, findPhase, listServerNames } from "./phases";
import type { Screen } from "./screen";
import type { TofuEvent } from "./session";

interface Phase {
  readonly total: number;
  done: number;
  /** Addresses of the resources that it works on now. */
  readonly running: Set<string>;
  /** Time in which something of it ran: phases overlap, and wait for each other. */
  seconds: number;
  state: "pending" | "started" | "failed" | "ended";
}

/** Lines of steps that only the log needs. Errors and advice are printed at the end. */
const HIDDEN =
  /^(Executing: |error: |Next: |rendered the machine config |talosctl accepts |Image Factory knows |(talos|kube)config: )| exists and is used$|: done after \d+s$/;
/** Lines that hold only until the next one about the same thing. */
const TRANSIENT = /^waiting |: at most \d+s$| is changed now \(| is cordoned, /;
const SERVER_ACTIONS: Readonly<Record<string, string>> = { create: "created", update: "changed", delete: "deleted" };
/** A log gets a line about the same wait only this often. */
const REPEAT_SECONDS = 60;

/** A duration for people: `42s`, `3m07s`. */
export function formatDuration(seconds: number): string {
  const whole = Math.round(seconds);
  return whole < 60 ? `${whole}s` : `${Math.floor(whole / 60)}m${String(whole % 60).padStart(2, "0")}s`;
}

/** Turns the events of an apply into phases with their times, lines about nodes, and what is being waited for. */
export class Progress {
  private readonly phases: ReadonlyMap<string, Phase>;
  private readonly servers: ReadonlyMap<string, string>;
  /** The latest transient line of each resource and subject. */
  private readonly activities = new Map<string, { address: string; text: string; printedAt: number }>();
  private time: number;
  private ended = 0;

  /** `now` returns seconds. */
  public constructor(
    plan: Plan,
    private readonly screen: Screen,
    private readonly now = () => performance.now() / 1000,
  ) {
    this.phases = new Map(
      Array.from(countOperations(plan), ([name, total]) => [
        name,
        { total, done: 0, running: new Set<string>(), seconds: 0, state: "pending" },
      ]),
    );
    this.servers = listServerNames(plan);
    this.time = now();
  }

  public handle({ type = "", hook }: TofuEvent): void {
    if (hook === undefined) return;
    this.advance();
    const { resource, action = "", output = "" } = hook;
    if (type === "provision_progress") this.handleLine(resource.addr, output);
    else if (type === "apply_start") this.start(resource.addr, action);
    else if (type === "apply_complete" || type === "apply_errored")
      this.complete(resource.addr, action, type === "apply_complete");
  }

  /** Shows what runs now; to be called every second. */
  public refresh(): void {
    this.advance();
    const running = [...this.phases].filter(([, { running }]) => running.size > 0);
    this.screen.setStatus([
      ...running.map(([name, phase]) => {
        const count = phase.total > 1 ? `  ${phase.done} of ${phase.total}` : "";
        return `${formatPhase("...", name, phase)}${count}`;
      }),
      ...Array.from(this.activities.values(), ({ text }) => `       ${text}`),
    ]);
  }

  /** Ends the display. OpenTofu reports nothing for a change that turns out to be none, so phases may still be open. */
  public finish(isSuccess: boolean): void {
    this.advance();
    this.screen.setStatus([]);
    for (const [name, phase] of this.phases) {
      if (phase.state === "failed") this.screen.print(formatPhase("failed", name, phase));
      else if (phase.state === "started" && isSuccess) this.end(name, phase);
    }
  }

  private advance(): void {
    const now = this.now();
    for (const phase of this.phases.values()) if (phase.running.size > 0) phase.seconds += now - this.time;
    this.time = now;
  }

  private start(address: string, action: string): void {
    const name = findPhase(address, action) ?? "";
    const phase = this.phases.get(name);
    if (phase === undefined) return;
    phase.running.add(address);
    if (phase.state !== "pending") return;
    phase.state = "started";
    if (!this.screen.isLive) this.screen.print(`...    ${name}`);
  }

  private complete(address: string, action: string, isSuccess: boolean): void {
    this.clearActivities((activity) => activity.address === address);
    const server = this.servers.get(address);
    if (server !== undefined && isSuccess)
      this.screen.print(`       ${server}: server ${SERVER_ACTIONS[action] ?? action}`);
    const name = findPhase(address, action) ?? "";
    const phase = this.phases.get(name);
    if (phase === undefined) return;
    phase.running.delete(address);
    if (!isSuccess) phase.state = "failed";
    else if (++phase.done === phase.total && phase.state === "started") this.end(name, phase);
  }

  private end(name: string, phase: Phase): void {
    phase.state = "ended";
    this.screen.print(formatPhase(`${++this.ended}/${this.phases.size}`, name, phase));
  }

  private handleLine(address: string, line: string): void {
    const [, finished] = /^(.*): done after \d+s$/.exec(line) ?? [];
    if (finished !== undefined) this.clearActivities(({ text }) => text.startsWith(`waiting for ${finished}: `));
    if (HIDDEN.test(line)) return;
    // A wait is known by what it waits for, and other lines by their first word, which is the name of a node.
    const key = `${address} ${/^waiting for .*?(?=: \d+s)|^\S+/.exec(line)?.[0] ?? ""}`;
    if (!TRANSIENT.test(line)) {
      this.activities.delete(key);
      this.screen.print(`       ${line}`);
      return;
    }
    const before = this.activities.get(key);
    const isRepeated =
      line.startsWith("waiting ") && before !== undefined && this.time - before.printedAt < REPEAT_SECONDS;
    this.activities.set(key, { address, text: line, printedAt: isRepeated ? before.printedAt : this.time });
    if (!this.screen.isLive && !isRepeated) this.screen.print(`       ${line}`);
  }

  private clearActivities(isOver: (activity: { readonly address: string; readonly text: string }) => boolean): void {
    for (const [key, activity] of this.activities) if (isOver(activity)) this.activities.delete(key);
  }
}

const formatPhase = (mark: string, name: string, { seconds }: Phase): string =>
  `${mark.padEnd(6)} ${name.padEnd(20)} ${formatDuration(seconds).padStart(6)}`;
