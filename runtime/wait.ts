import { setTimeout as sleep } from "node:timers/promises";
import { say } from "./log";
import { type Answer, orFail } from "./result";

/** Clock, replaced in tests. */
export const clock = {
  /** Seconds since an arbitrary moment. */
  now: (): number => performance.now() / 1000,
  sleep: (seconds: number): Promise<void> => sleep(seconds * 1000),
  /** Repeats a task in the background, with a pause before each run, until the returned function is called. */
  every: (seconds: number, task: () => Promise<unknown>): (() => void) => {
    let timer: NodeJS.Timeout | undefined;
    const schedule = () => setTimeout(run, seconds * 1000).unref();
    const run = () => {
      const next = () => (timer &&= schedule());
      task().then(next, next);
    };
    timer = schedule();
    return () => {
      clearTimeout(timer);
      timer = undefined;
    };
  },
};

const SECONDS_BETWEEN_PROBES = 2;
const SECONDS_BETWEEN_LINES = 10;

/**
 * Repeats a check until it succeeds or the time limit is reached. Prints the reason for waiting every 10 seconds, and nothing if
 * the first check succeeds.
 */
export async function waitFor<T>(seconds: number, what: string, probe: () => Promise<Answer<T>>): Promise<Answer<T>> {
  const start = clock.now();
  const passed = () => Math.floor(clock.now() - start);
  for (let told = -SECONDS_BETWEEN_LINES; ;) {
    const answer = await probe();
    if (answer.known && told >= 0) say(`${what}: done after ${passed()}s`);
    if (answer.known || passed() >= seconds) return answer;
    if (passed() - told >= SECONDS_BETWEEN_LINES) {
      told = passed();
      const limit = seconds === Infinity ? "" : ` of at most ${seconds}s`;
      say(`waiting for ${what}: ${told}s${limit} (${answer.reason})`);
    }
    await clock.sleep(SECONDS_BETWEEN_PROBES);
  }
}

/** Asks up to three times, since a busy or new API server may not answer at first. */
export async function insist<T>(ask: () => Promise<Answer<T>>, isOver = () => false): Promise<Answer<T>> {
  for (let tries = 1; ; tries++) {
    const answer = await ask();
    if (answer.known || tries === 3) return answer;
    await clock.sleep(SECONDS_BETWEEN_PROBES);
    if (isOver()) return answer;
  }
}

/** What the cluster lists; fails if it gives no answer within a minute. */
export const listed = async <T>(what: string, ask: () => Promise<Answer<T>>): Promise<T> =>
  orFail(await waitFor(60, what, ask), (reason) => `${what} cannot be listed: ${reason}. Apply again`);
