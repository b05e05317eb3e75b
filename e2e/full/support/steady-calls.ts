import type { ApiCalls } from "./api-calls";

/** A call of the API: when it began and how it ended. */
interface Call {
  readonly began: number;
  readonly ended: number;
  readonly good: boolean;
}

/** What became of the calls. */
export interface CallStats {
  readonly calls: number;
  readonly failed: number;
  /** Seconds that the slowest good call took. */
  readonly slowest: number;
  /** Seconds of the longest time in which no call ended well. */
  readonly longestOutage: number;
}

/** 200 calls a minute, each over a connection of its own, whatever becomes of the ones before it. */
const EVERY_MS = 300;

/** Calls of the API that go on while something else happens. */
export class SteadyCalls {
  private readonly began = Date.now();
  private readonly calls: Promise<Call>[] = [];
  private readonly timer: NodeJS.Timeout;

  public constructor(api: ApiCalls) {
    const call = async (): Promise<Call> => {
      const began = Date.now();
      const good = await api.call();
      return { began, good, ended: Date.now() };
    };
    this.timer = setInterval(() => this.calls.push(call()), EVERY_MS);
  }

  /** Ends them, once the last has an answer. */
  public async end(): Promise<CallStats> {
    clearInterval(this.timer);
    const calls = await Promise.all(this.calls);
    const good = calls.filter((call) => call.good);
    const answers = [this.began, ...good.map(({ ended }) => ended).sort((a, b) => a - b), Date.now()];
    const seconds = (times: readonly number[]) => Math.round(Math.max(0, ...times) / 100) / 10;
    return {
      calls: calls.length,
      failed: calls.length - good.length,
      slowest: seconds(good.map(({ began, ended }) => ended - began)),
      longestOutage: seconds(answers.slice(1).map((at, i) => at - (answers[i] ?? at))),
    };
  }
}
