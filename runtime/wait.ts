import { setTimeout as sleep } from "node:timers/promises";
import { log } from "./log";
import { type Check, checkAll, type Result, unwrap } from "./result";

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

/** Repeats a probe until it succeeds or the clock reaches `end`; then returns its last failure. Calls `onWait` before each pause. */
export async function pollUntil<T>(
  end: number,
  probe: () => Promise<Result<T>>,
  onWait?: (reason: string) => void,
): Promise<Result<T>> {
  for (;;) {
    const result = await probe();
    if (result.ok || clock.now() >= end) return result;
    onWait?.(result.reason);
    await clock.sleep(SECONDS_BETWEEN_PROBES);
  }
}

/** Polls, and prints the reason for waiting every 10 seconds; prints nothing if the first check succeeds. */
export async function waitFor<T>(
  timeoutSeconds: number,
  what: string,
  probe: () => Promise<Result<T>>,
): Promise<Result<T>> {
  const start = clock.now();
  const getElapsed = () => Math.floor(clock.now() - start);
  const limit = timeoutSeconds === Infinity ? "" : ` of at most ${timeoutSeconds}s`;
  let lastLoggedAt = -SECONDS_BETWEEN_LINES;
  const result = await pollUntil(start + timeoutSeconds, probe, (reason) => {
    if (getElapsed() - lastLoggedAt < SECONDS_BETWEEN_LINES) return;
    lastLoggedAt = getElapsed();
    log.info(`waiting for ${what}: ${lastLoggedAt}s${limit} (${reason})`);
  });
  if (result.ok && lastLoggedAt >= 0) log.info(`${what}: done after ${getElapsed()}s`);
  return result;
}

/** Runs a check again after a pause, since a crashing pod is Ready for a moment after each start. */
export const checkTwice = (pauseSeconds: number, check: () => Promise<Check>): Promise<Check> =>
  checkAll(check, () => clock.sleep(pauseSeconds).then(check));

/** Asks up to three times, since a busy or new API server may not answer at first. */
export async function retryQuery<T>(query: () => Promise<Result<T>>, isOver = () => false): Promise<Result<T>> {
  for (let tries = 1; ; tries++) {
    const result = await query();
    if (result.ok || tries === 3) return result;
    await clock.sleep(SECONDS_BETWEEN_PROBES);
    if (isOver()) return result;
  }
}

/** What the cluster lists; fails if it gives no answer within a minute. */
export const listOrFail = async <T>(what: string, query: () => Promise<Result<T>>): Promise<T> =>
  unwrap(await waitFor(60, what, query), (reason) => `${what} cannot be listed: ${reason}. Apply again`);
