/** Makes a call, and says whether it succeeded. */
interface Client {
  readonly call: () => Promise<boolean>;
}

/** When a call began, and how it ended. */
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

/** Seconds by which `longestOutage` may exceed the real one: it begins with the call before, and ends with the call after. */
export const RESOLUTION = (2 * EVERY_MS) / 1000;

/** Calls that go on while something else happens. */
export class SteadyCalls {
  private readonly began = Date.now();
  private readonly calls: Promise<Call>[] = [];
  private readonly timer: NodeJS.Timeout;

  public constructor(client: Client) {
    const call = async (): Promise<Call> => {
      const began = Date.now();
      const good = await client.call();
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

/** Calls until the action has ended or failed. */
export async function callDuring(client: Client, action: () => Promise<void>): Promise<CallStats> {
  const steady = new SteadyCalls(client);
  await action().catch(async (error: unknown) => {
    await steady.end();
    throw error;
  });
  return steady.end();
}
