import { EventEmitter } from "node:events";
import { createRequire } from "node:module";
import { parse, parseAllDocuments, stringify } from "yaml";
import type { Call, Ended } from "../../steps/program";
import type { StubResponse } from "../support/cloud-stub";
import type { Disk } from "./disk";
import type { Scheduler } from "./scheduler";
import type { StepName, Steps } from "./steps";

/** An OpenTofu, or a command: what its steps share. */
export class Session {
  public readonly name: string;
  public readonly environment: Readonly<Record<string, string>>;
  /** Everything that its steps have printed, and the messages of those that have failed. */
  public output = "";
  public readonly errors: string[] = [];
  public isKilled = false;
  /** Until when its machine is suspended; 0 if it never was. */
  public resumesAt = 0;
  public readonly killed: Promise<void>;
  public kill: () => void = () => undefined;

  public constructor(name: string, environment: Readonly<Record<string, string>>) {
    this.name = name;
    this.environment = environment;
    this.killed = new Promise((resolve) => {
      this.kill = () => {
        this.isKilled = true;
        resolve();
      };
    });
  }
}

/** The process of a step. */
export interface StepProcess {
  readonly pid: number;
  readonly step: StepName;
  readonly session: Session;
  /** Lets something happen in the process later, unless it has ended by then. */
  readonly after: (seconds: number, happen: () => void) => void;
  isRunning: boolean;
  /** When its certificate for Talos begins to be valid, and when it has fetched its kubeconfig. */
  validFrom: number;
  kubeconfigAt: number;
}

/** What lies outside of the processes. */
export interface Outside {
  readonly scheduler: Scheduler;
  readonly disk: Disk;
  /** Seconds that the clock of a session's machine is ahead. */
  skewOf: (session: Session) => number;
  nextPid: () => number;
  run: (call: Call, process: StepProcess) => Promise<Ended>;
  request: (method: string, url: string, headers: object, body: string, process: StepProcess) => Promise<StubResponse | Error>;
}

const START = Date.UTC(2026, 0, 1);
const requireReal = createRequire(__filename);

/** Remembers results by their argument: steps parse the same few texts again and again. */
function cached<T>(compute: (text: string) => T): (text: string) => T {
  const results = new Map<string, T>();
  return (text) => {
    if (!results.has(text)) results.set(text, compute(text));
    return results.get(text) as T;
  };
}

const toYaml = cached((text) => stringify(JSON.parse(text), { lineWidth: 0 }));
const YAML = {
  parse: cached((text): unknown => parse(text)),
  stringify: (value: unknown) => toYaml(JSON.stringify(value)),
  parseAllDocuments: cached((text) =>
    parseAllDocuments(text).map((document) => {
      const value: unknown = document.toJS();
      return { toJS: () => value };
    }),
  ),
};
const real = cached((name): unknown => requireReal(name));

/** Runs a step in a process of its own. True if it succeeds; it never ends if its session is killed. */
export async function runStep(
  steps: Steps,
  outside: Outside,
  session: Session,
  step: StepName,
  input: unknown,
): Promise<boolean> {
  const { scheduler, disk } = outside;
  const after = (seconds: number, happen: () => void): void => {
    scheduler.after(seconds, () => {
      if (!own.isRunning || session.isKilled) return;
      if (scheduler.now < session.resumesAt) after(session.resumesAt - scheduler.now, happen);
      else happen();
    });
  };
  const own: StepProcess = { pid: outside.nextPid(), step, session, after, isRunning: true, validFrom: 0, kubeconfigAt: 0 };
  const stat = `/proc/${own.pid}/stat`;
  disk.write(stat, `${own.pid} (node) ${"1 ".repeat(20)}`);
  void session.killed.then(() => {
    disk.remove(stat);
  });
  const now = () => START + (scheduler.now + outside.skewOf(session)) * 1000;
  const output = { write: (text: string) => (session.output += text) };
  const http = { request: requestIn(outside, own) };
  const modules: Readonly<Record<string, unknown>> = {
    "node:fs": disk.fs,
    "node:os": { hostname: () => "runner", homedir: () => "/home" },
    "node:child_process": { spawnSync: () => ({ status: 0, stdout: "" }) },
    "node:timers/promises": { setTimeout: (ms: number) => new Promise<void>((wake) => after(ms / 1000, wake)) },
    "node:http": http,
    "node:https": http,
    "proxy-from-env": { getProxyForUrl: () => "" },
    yaml: YAML,
  };
  const nothing = () => undefined;
  const loaded = steps[step]({
    require: (name: string) => modules[name] ?? real(name),
    process: {
      pid: own.pid,
      ppid: 1,
      platform: "linux",
      env: { ...session.environment, TALOS_OPENSTACK_APPLY: session.name },
      stdout: output,
      stderr: output,
      cwd: () => "/",
      on: nothing,
      off: nothing,
      umask: nothing,
      exit: nothing,
    },
    performance: { now: () => scheduler.now * 1000 },
    Date: new Proxy(Date, {
      construct: (_, [time]: readonly (string | number)[]) => new Date(time ?? now()),
      get: (_, key): unknown => (key === "now" ? now : Reflect.get(Date, key)),
    }),
    setTimeout: (happen: () => void, ms: number) => {
      const handle = { isCleared: false, unref: (): object => handle };
      after(ms / 1000, () => {
        if (!handle.isCleared) happen();
      });
      return handle;
    },
    clearTimeout: (handle?: { isCleared: boolean }) => Object.assign(handle ?? {}, { isCleared: true }),
    AbortSignal: { timeout: () => ({ aborted: false }) },
  });
  loaded.programs.run = (call) => outside.run(call, own);
  let hasSucceeded = true;
  await loaded.guarded(async () => {
    try {
      await loaded.step(input);
    } catch (error) {
      // A mistake in the simulation or the steps, not a failure that they report.
      if (error instanceof TypeError || error instanceof ReferenceError) throw error;
      session.errors.push((error as Error).message);
      hasSucceeded = false;
    }
  });
  own.isRunning = false;
  disk.remove(stat);
  return hasSucceeded;
}

interface RequestOptions {
  readonly method?: string;
  readonly headers?: object;
  readonly host?: string;
  readonly path?: string;
}

type OnResponse = (response: EventEmitter) => void;

/** `request` of node:http, with a URL or without one. */
const requestIn =
  (outside: Outside, process: StepProcess) =>
  (...args: [string, RequestOptions, OnResponse] | [RequestOptions, OnResponse]) => {
    const [url, { method = "GET", headers = {} }, respond] =
      args.length === 3 ? args : [`https://${args[0].host ?? ""}${args[0].path ?? ""}`, ...args];
    const request = new EventEmitter();
    const end = async (body = "") => {
      const answer = await outside.request(method, url, headers, body, process);
      if (answer instanceof Error) {
        request.emit("error", answer);
        return;
      }
      const response = new EventEmitter();
      respond(Object.assign(response, { statusCode: answer.status, headers: answer.headers, resume: () => undefined }));
      response.emit("data", Buffer.from(answer.text));
      response.emit("end");
    };
    return Object.assign(request, { end });
  };
