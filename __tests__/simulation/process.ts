import { EventEmitter } from "node:events";
import { createRequire } from "node:module";
import { LineCounter, parse, parseAllDocuments, stringify, visit } from "yaml";
import type { Command, ExecResult } from "../../runtime/exec";
import type { StubResponse } from "../support/cloud-stub";
import type { Disk } from "./disk";
import type { Scheduler } from "./scheduler";
import type { LoadedStep, StepName, Steps } from "./steps";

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
  /** Seconds that a sleep takes at least. A machine may wake a step late, and fewer polls make a run cheaper. */
  readonly shortestSleep: number;
  /** Seconds that the clock of a session's machine is ahead. */
  skewOf: (session: Session) => number;
  run: (call: Command, process: StepProcess) => Promise<ExecResult>;
  request: (
    method: string,
    url: string,
    headers: object,
    body: string,
    process: StepProcess,
  ) => Promise<StubResponse | Error>;
}

const START = Date.UTC(2026, 0, 1);
const requireReal = createRequire(__filename);

/** Remembers results by their argument: steps parse the same few texts again and again. */
function memoize<T>(compute: (text: string) => T): (text: string) => T {
  const results = new Map<string, T>();
  return (text) => {
    let result = results.get(text);
    if (result !== undefined) return result;
    if (results.size > 5000) results.clear();
    results.set(text, (result = compute(text)));
    return result;
  };
}

const CACHED_JSON = { parse: memoize((text): unknown => JSON.parse(text)), stringify: JSON.stringify };
const toYaml = memoize((text) => stringify(JSON.parse(text), { lineWidth: 0 }));
const YAML = {
  LineCounter,
  visit,
  parse: memoize((text): unknown => parse(text)),
  stringify: (value: unknown) => toYaml(JSON.stringify(value)),
  parseAllDocuments: memoize((text) =>
    parseAllDocuments(text).map((document) => {
      const value: unknown = document.toJS();
      return Object.assign(document, { toJS: () => value });
    }),
  ),
};

/** A copy of a step's code with variables of its own. It serves one process at a time, and is used again, since that is much faster. */
class Instance {
  public readonly pid: number;
  /** The process that uses it. */
  public process: StepProcess | undefined;
  public outside: Outside;
  readonly #loaded: LoadedStep;
  readonly #fs = {};
  readonly #global;

  public constructor(steps: Steps, step: StepName, pid: number, outside: Outside) {
    this.pid = pid;
    this.outside = outside;
    this.#connect(outside);
    const after = (ms: number, happen: () => void) => this.process?.after(ms / 1000, happen);
    const session = () => this.process?.session as Session;
    const now = () => START + (this.outside.scheduler.now + (this.process ? this.outside.skewOf(session()) : 0)) * 1000;
    const output = { write: (text: string) => (session().output += text) };
    const http = { request: (...args: RequestArguments) => request(this.outside, this.process as StepProcess, args) };
    const modules: Readonly<Record<string, unknown>> = {
      "node:fs": this.#fs,
      "node:os": { hostname: () => "runner", homedir: () => "/home" },
      "node:child_process": { spawnSync: () => ({ status: 0, stdout: "" }) },
      "node:timers/promises": {
        setTimeout: (ms: number) =>
          new Promise<void>((wake) => after(Math.max(ms, this.outside.shortestSleep * 1000), wake)),
      },
      "node:http": http,
      "node:https": http,
      "proxy-from-env": { getProxyForUrl: () => "" },
      yaml: YAML,
    };
    const nothing = () => undefined;
    const events = { on: nothing, off: nothing, umask: nothing, exit: nothing };
    this.#global = {
      pid,
      ppid: 1,
      platform: "linux",
      env: {},
      stdout: output,
      stderr: output,
      cwd: () => "/",
      ...events,
    };
    this.#loaded = steps[step]({
      require: (name: string) => modules[name] ?? (requireReal(name) as unknown),
      process: this.#global,
      performance: { now: () => this.outside.scheduler.now * 1000 },
      Date: class extends Date {
        public static override now = now;
        public constructor(time: string | number = now()) {
          super(time);
        }
      },
      setTimeout: (happen: () => void, ms: number) => {
        const handle = { isCleared: false, unref: (): object => handle };
        after(ms, () => {
          if (!handle.isCleared) happen();
        });
        return handle;
      },
      clearTimeout: (handle?: { isCleared: boolean }) => Object.assign(handle ?? {}, { isCleared: true }),
      JSON: CACHED_JSON,
      AbortSignal: { timeout: () => ({ aborted: false }) },
    });
    this.#loaded.programs.run = (call) => this.outside.run(call, this.process as StepProcess);
  }

  /** Whether no process of this run has it. One that was killed keeps it, as its PID is not given out again. */
  public isFreeIn(outside: Outside): boolean {
    return this.outside !== outside || this.process?.isRunning !== true;
  }

  public async run(outside: Outside, process: StepProcess, input: unknown): Promise<boolean> {
    const { session } = process;
    this.process = process;
    const stat = this.#connect(outside);
    void session.killed.then(() => {
      outside.disk.remove(stat);
    });
    this.#global.env = { ...session.environment, TALOS_OPENSTACK_APPLY: session.name };
    this.#loaded.removeWork();
    let hasSucceeded = true;
    await this.#loaded.guarded(async () => {
      try {
        await this.#loaded.step(input);
      } catch (error) {
        // A mistake in the simulation or the steps, not a failure that they report.
        if (error instanceof TypeError || error instanceof ReferenceError) throw error;
        session.errors.push((error as Error).message);
        hasSucceeded = false;
      }
    });
    process.isRunning = false;
    outside.disk.remove(stat);
    return hasSucceeded;
  }

  /** Gives it the disk of a run. Returns the file by which steps know that a process lives. */
  #connect(outside: Outside): string {
    this.outside = outside;
    Object.assign(this.#fs, outside.disk.fs);
    const stat = `/proc/${this.pid}/stat`;
    outside.disk.write(stat, `${this.pid} (node) ${"1 ".repeat(20)}`);
    return stat;
  }
}

const instances = new WeakMap<Steps[StepName], Instance[]>();

/** Runs a step in a process of its own. True if it succeeds; it never ends if its session is killed. */
export function runStep(
  steps: Steps,
  outside: Outside,
  session: Session,
  step: StepName,
  input: unknown,
): Promise<boolean> {
  const { scheduler } = outside;
  const all = instances.get(steps[step]) ?? [];
  instances.set(steps[step], all);
  let instance = all.find((one) => one.isFreeIn(outside));
  if (instance === undefined) {
    const pid = 1000 * (1 + Object.keys(steps).indexOf(step)) + all.length;
    all.push((instance = new Instance(steps, step, pid, outside)));
  }
  const after = (seconds: number, happen: () => void): void => {
    scheduler.after(seconds, () => {
      if (!process.isRunning || session.isKilled) return;
      if (scheduler.now < session.resumesAt) after(session.resumesAt - scheduler.now, happen);
      else happen();
    });
  };
  const process: StepProcess = { step, session, after, isRunning: true, validFrom: 0, kubeconfigAt: 0 };
  return instance.run(outside, process, input);
}

interface RequestOptions {
  readonly method?: string;
  readonly headers?: object;
  readonly host?: string;
  readonly path?: string;
}

type OnResponse = (response: EventEmitter) => void;

type RequestArguments = [string, RequestOptions, OnResponse] | [RequestOptions, OnResponse];

/** `request` of node:http, with a URL or without one. */
function request(outside: Outside, process: StepProcess, args: RequestArguments): EventEmitter {
  const [url, { method = "GET", headers = {} }, respond] =
    args.length === 3 ? args : [`https://${args[0].host ?? ""}${args[0].path ?? ""}`, ...args];
  const sent = new EventEmitter();
  const end = async (body = "") => {
    const result = await outside.request(method, url, headers, body, process);
    if (result instanceof Error) {
      sent.emit("error", result);
      return;
    }
    const response = new EventEmitter();
    respond(Object.assign(response, { statusCode: result.status, headers: result.headers, resume: () => undefined }));
    response.emit("data", Buffer.from(result.text));
    response.emit("end");
  };
  return Object.assign(sent, { end });
}
