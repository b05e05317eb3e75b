import { get } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { waitUntil } from "../../support/wait";

/** Requests that fail do so within this time. */
const SECONDS = 5;

/** What became of the requests, and of the action beside them. */
export interface RequestStats<T> {
  readonly result: T;
  readonly calls: number;
  /** A line for each request that failed. */
  readonly failed: readonly string[];
}

/** Sends five requests a second to port 80 of an address, each over a new connection, until the action ends. */
export async function sendRequestsDuring<T>(address: string, action: () => Promise<T>): Promise<RequestStats<T>> {
  const sent: Promise<string | undefined>[] = [];
  const timer = setInterval(() => sent.push(request(address)), 200);
  const result = await action().finally(() => {
    clearInterval(timer);
  });
  const answers = await Promise.all(sent);
  return { result, calls: answers.length, failed: answers.filter((failure) => failure !== undefined) };
}

/** Waits until port 80 of an address answers every request for a second. */
export async function waitForAnswers(address: string, timeoutSeconds: number): Promise<void> {
  await waitUntil("the Service to answer from outside", timeoutSeconds, async () => {
    const { calls, failed } = await sendRequestsDuring(address, () => sleep(1000));
    return (calls > 0 && failed.length === 0) || undefined;
  });
}

/** Sends a request over a new connection. If it fails, returns the time and the reason. */
export const request = (host: string): Promise<string | undefined> =>
  new Promise((resolve) => {
    const began = new Date().toISOString();
    const asked = get({ host, port: 80, agent: false, timeout: SECONDS * 1000 }, (response) => {
      response.resume();
      response.on("end", () => {
        resolve(response.statusCode === 200 ? undefined : `${began} status ${response.statusCode}`);
      });
      response.on("error", ({ message }) => {
        resolve(`${began} ${message}`);
      });
    });
    asked.on("timeout", () => asked.destroy(new Error(`no answer within ${SECONDS}s`)));
    asked.on("error", ({ message }) => {
      resolve(`${began} ${message}`);
    });
  });
