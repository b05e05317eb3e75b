import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { type Command, type ExecResult, programs } from "../../runtime/exec";
import { removeWorkDir } from "../../runtime/files";
import { getMessage } from "../../runtime/result";
import { clock } from "../../runtime/wait";

export { refusal } from "./refusal";

/** What a program does: its output, or how it ends. */
export type Program = (
  args: readonly string[],
  call: Command,
) => string | Partial<ExecResult> | Promise<string | Partial<ExecResult>>;

/** How a step ended. */
export interface StepRun {
  /** Everything that it said. */
  readonly output: string;
  /** The message of its failure; undefined if it has none. */
  readonly failure: string | undefined;
}

/** The machine that runs an apply: a directory, programs that are functions, and a simulated clock. */
export class Operator {
  public readonly directory = mkdtempSync(join(tmpdir(), "steps-"));
  /** Comes before each call of a program; if it throws, the program does nothing. */
  public before: (call: string) => void | Promise<void> = () => undefined;
  /** Calls of programs so far, as they would be typed. */
  public readonly calls: string[] = [];
  private readonly programs = new Map<string, Program>();
  private readonly runHere = programs.run;
  private readonly home = process.cwd();
  private readonly sleepers: { readonly at: number; readonly wake: () => void }[] = [];
  private readonly repeated = new Set<{
    at: number;
    readonly seconds: number;
    readonly task: () => Promise<unknown>;
  }>();
  private now = 0;
  private output = "";

  public constructor() {
    process.chdir(this.directory);
    // Jest's own workers have a channel to a parent too, which is no OpenTofu.
    Object.assign(process, { connected: false });
    jest.spyOn(programs, "run").mockImplementation((call) => this.call(call));
    jest.spyOn(clock, "now").mockImplementation(() => this.now);
    jest.spyOn(clock, "sleep").mockImplementation((seconds) => this.sleep(seconds));
    jest.spyOn(clock, "every").mockImplementation((seconds, task) => {
      const entry = { at: this.now + seconds, seconds, task };
      this.repeated.add(entry);
      return () => this.repeated.delete(entry);
    });
    for (const output of [process.stdout, process.stderr]) {
      jest.spyOn(output, "write").mockImplementation((text) => {
        this.output += String(text);
        return true;
      });
    }
  }

  /** Seconds that steps have waited. */
  public get seconds(): number {
    return this.now;
  }

  /** Puts a program on the machine, in the place of one that it may have. */
  public install(name: string, program: Program): void {
    this.programs.set(name, program);
  }

  public remove(name: string): void {
    this.programs.delete(name);
  }

  /** Lets steps run a program of this machine. */
  public lend(name: string): void {
    this.programs.set(name, (_args, call) => this.runHere(call));
  }

  /** Gives the steps variables besides those of this process. */
  public export(variables: Readonly<Record<string, string>>): void {
    jest.replaceProperty(process, "env", { ...process.env, ...variables });
  }

  public write(path: string, content: string | Buffer = "", mode = 0o600): string {
    mkdirSync(dirname(resolve(this.directory, path)), { recursive: true });
    writeFileSync(resolve(this.directory, path), content, { mode });
    return path;
  }

  public read(path: string): string {
    return readFileSync(resolve(this.directory, path), "utf8");
  }

  public exists(path: string): boolean {
    return existsSync(resolve(this.directory, path));
  }

  /** Permissions of a file. */
  public mode(path: string): string {
    return (statSync(resolve(this.directory, path)).mode & 0o777).toString(8);
  }

  /** Runs a step to its end. */
  public async run(step: () => void | Promise<void>): Promise<StepRun> {
    this.output = "";
    let failure: string | undefined;
    try {
      await step();
    } catch (error) {
      failure = getMessage(error);
    }
    this.repeated.clear();
    removeWorkDir();
    return { output: this.output, failure };
  }

  /** Ends the test: everything is as it was. */
  public leave(): void {
    removeWorkDir();
    jest.restoreAllMocks();
    process.chdir(this.home);
    rmSync(this.directory, { recursive: true, force: true });
  }

  private async call(call: Command): Promise<ExecResult> {
    this.calls.push([call.program, ...call.args].join(" "));
    await this.before(this.calls.at(-1) ?? "");
    const program = this.programs.get(call.program);
    if (program === undefined) return { status: "missing", stdout: "", stderr: "" };
    const result = await program(call.args, call);
    const ended = { status: 0, stdout: "", stderr: "", ...(typeof result === "string" ? { stdout: result } : result) };
    if (call.logFile !== undefined) {
      appendFileSync(call.logFile, ended.stdout + ended.stderr);
      return { ...ended, stdout: "", stderr: "" };
    }
    if (call.onLine !== undefined) ended.stdout.trimEnd().split("\n").forEach(call.onLine);
    return ended;
  }

  /** The shortest sleep ends first, once all other work is done. */
  private sleep(seconds: number): Promise<void> {
    return new Promise((wake) => {
      this.sleepers.push({ at: this.now + seconds, wake });
      setImmediate(() => {
        this.sleepers.sort((a, b) => b.at - a.at);
        const next = this.sleepers.pop();
        this.now = Math.max(this.now, next?.at ?? 0);
        // Tasks in the background run while time passes, and let none pass themselves.
        for (const entry of [...this.repeated].filter(({ at }) => at <= this.now)) {
          entry.at = this.now + entry.seconds;
          entry.task().catch(() => undefined);
        }
        next?.wake();
      });
    });
  }
}
