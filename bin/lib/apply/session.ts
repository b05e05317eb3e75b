import { appendFileSync, closeSync, existsSync, mkdtempSync, openSync, readFileSync, readSync } from "node:fs";
import { renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { StringDecoder } from "node:string_decoder";
import { Failure } from "../../../runtime/result";
import { runTofu } from "../../../runtime/tofu";
import { INTERRUPTED } from "../cli/exit-status";

/** An error or a warning of OpenTofu. */
export interface Diagnostic {
  readonly severity: string;
  readonly summary: string;
  readonly detail: string;
  readonly address?: string;
}

/** A line of OpenTofu's JSON output. https://opentofu.org/docs/internals/machine-readable-ui/ */
export interface TofuEvent {
  readonly type?: string;
  readonly hook?: { readonly resource: { readonly addr: string }; readonly action?: string; readonly output?: string };
  readonly diagnostic?: Diagnostic;
}

/** How a call of OpenTofu has ended. */
export interface TofuResult {
  readonly status: number;
  readonly events: readonly TofuEvent[];
  /** What this call has written to the log. */
  readonly output: string;
}

const POLL_INTERVAL_MS = 200;
/** npm passes on a Ctrl-C that the terminal has sent here too, and OpenTofu would take the pair for an order to end at once. */
const DUPLICATE_SIGNAL_MS = 1000;

/**
 * The calls of OpenTofu for one command, with their log.
 *
 * OpenTofu writes to files and has its own process group, so that neither a closed pipe nor a doubled signal ends it before it has
 * saved the state.
 */
export class TofuSession {
  /** File with the whole output. */
  public readonly log: string;
  /** Private to this command, so that another one in the same stack cannot replace the plan that was reviewed. */
  public readonly scratch: string;
  public onInterrupt: (() => void) | undefined;
  private pid: number | undefined;
  private interruptedAt: number | undefined;

  public constructor(
    public readonly directory: string,
    command: string,
  ) {
    this.log = join(directory, `${command}.log`);
    if (existsSync(this.log)) renameSync(this.log, join(directory, `${command}.previous.log`));
    writeFileSync(this.log, "", { mode: 0o600 });
    this.scratch = mkdtempSync(resolve(directory, ".run-"));
    process.on("exit", () => {
      rmSync(this.scratch, { recursive: true, force: true });
    });
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
      process.on(signal, () => {
        this.interrupt(signal);
      });
    }
    // A terminal that was closed must not end this process before OpenTofu.
    for (const stream of [process.stdout, process.stderr])
      stream.removeAllListeners("error").on("error", () => undefined);
  }

  /** True once a signal has been passed on. OpenTofu may still have succeeded, if the signal came late. */
  public get isInterrupted(): boolean {
    return this.interruptedAt !== undefined;
  }

  /** Runs a command of OpenTofu, and reports its events while it runs. */
  public async run(
    command: string,
    args: readonly string[],
    onEvent?: (event: TofuEvent) => void,
  ): Promise<TofuResult> {
    const file = join(this.scratch, "events.json");
    const events: TofuEvent[] = [];
    const follower = followLines(file, (line) => {
      const event = JSON.parse(line) as TofuEvent;
      events.push(event);
      onEvent?.(event);
    });
    // Without its arguments, since a variable may hold a secret.
    appendFileSync(this.log, `\n$ tofu ${command}\n`);
    const start = statSync(this.log).size;
    const { status, stderr, reason } = await runTofu({
      args: [`-chdir=${this.directory}`, command, "-no-color", "-input=false", `-json-into=${file}`, ...args],
      timeoutSeconds: Infinity,
      logFile: this.log,
      onStart: (pid) => {
        this.pid = pid;
      },
    });
    this.pid = undefined;
    follower.close();
    if (typeof status !== "number") throw new Failure(`${reason ?? ""}: https://opentofu.org/docs/intro/install/`);
    return { status, events, output: stderr || readFileSync(this.log).subarray(start).toString() };
  }

  /** The saved plan, as `tofu show -json` prints it. */
  public async show(plan: string): Promise<unknown> {
    // Standard output may have warnings too.
    const file = join(this.scratch, "plan.json");
    const args = [`-chdir=${this.directory}`, "show", `-json-into=${file}`, plan];
    const { reason } = await runTofu({ args, environment: { TF_CLI_ARGS: "-no-color" }, timeoutSeconds: Infinity });
    if (reason !== undefined) throw new Failure(`tofu show cannot read the plan: ${reason}`);
    return JSON.parse(readFileSync(file, "utf8"));
  }

  private interrupt(signal: NodeJS.Signals): void {
    if (this.pid === undefined) process.exit(INTERRUPTED);
    const now = performance.now();
    // Only a second Ctrl-C is a decision to lose data: runners of pipelines send one signal after another.
    if (this.interruptedAt !== undefined && (signal !== "SIGINT" || now - this.interruptedAt < DUPLICATE_SIGNAL_MS))
      return;
    if (this.interruptedAt === undefined) this.onInterrupt?.();
    this.interruptedAt = now;
    try {
      process.kill(this.pid, "SIGINT");
    } catch {
      // It has just ended.
    }
  }
}

/** Empties a file, and calls back for each complete line that is written to it until `close`. */
function followLines(file: string, onLine: (line: string) => void): { readonly close: () => void } {
  const descriptor = openSync(file, "w+", 0o600);
  const [buffer, decoder] = [Buffer.alloc(65_536), new StringDecoder()];
  let pending = "";
  const read = () => {
    for (let size; (size = readSync(descriptor, buffer)) > 0;) {
      const lines = (pending + decoder.write(buffer.subarray(0, size))).split("\n");
      pending = lines.pop() ?? "";
      for (const line of lines) if (line.startsWith("{")) onLine(line);
    }
  };
  const timer = setInterval(read, POLL_INTERVAL_MS);
  return {
    close: () => {
      clearInterval(timer);
      read();
      closeSync(descriptor);
    },
  };
}
