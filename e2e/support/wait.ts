import { setTimeout as sleep } from "node:timers/promises";

/** Time that the last probe has for its answer. */
const GRACE_MS = 60_000;

/** Asks every second or so until there is an answer; `undefined` and errors mean "not yet". */
export async function waitUntil<T>(what: string, seconds: number, probe: () => Promise<T | undefined>): Promise<T> {
  const end = Date.now() + seconds * 1000;
  for (;;) {
    let seen = "nothing";
    try {
      const result = await answerBy(end + GRACE_MS, probe());
      if (result !== undefined) return result;
    } catch (error) {
      seen = (error as Error).message;
    }
    if (Date.now() > end) throw new Error(`${what}: not after ${seconds}s; last seen: ${seen}`);
    await sleep(1000);
  }
}

/** A call such as `talosctl etcd members` has no time limit of its own. */
async function answerBy<T>(deadline: number, answer: Promise<T>): Promise<T> {
  const answered = new AbortController();
  const timeout = sleep(deadline - Date.now(), undefined, { signal: answered.signal }).then(() => {
    throw new Error("a call without an answer");
  });
  try {
    return await Promise.race([answer, timeout]);
  } finally {
    answered.abort();
  }
}
