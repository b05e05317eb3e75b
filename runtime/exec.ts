import { spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { createInterface } from "node:readline";
import { err, Failure, ok, type Result } from "./result";

/** A program to run without a shell. */
export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  /** Timeout; `Infinity` for none. */
  readonly timeoutSeconds: number;
  readonly input?: string;
  /** Environment variables to add; undefined removes one. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly directory?: string;
  /** File for its output. The program then continues if this process is interrupted. */
  readonly logFile?: string;
  /** True to give it the terminal; its output is not read then. */
  readonly isInteractive?: boolean;
  /** Called with its PID as soon as it runs. */
  readonly onStart?: (pid: number) => void;
  /** Called for each line of output. */
  readonly onLine?: (line: string) => void;
  /** Uses the complete output as the reason of a failure instead of its last line. */
  readonly hasFullReason?: boolean;
}

/** Result of a program. */
export interface ExecResult {
  /** `missing` if it is not installed, `late` if it reached its time limit. */
  readonly status: number | "missing" | "late";
  readonly stdout: string;
  readonly stderr: string;
}

/** Milliseconds between SIGTERM and SIGKILL at the time limit. */
const KILL_DELAY_MS = 5_000;

/** Replaced in tests. */
export const programs = { run };

/** Runs a program until it ends or reaches its time limit. */
function run(command: Command): Promise<ExecResult> {
  const { program, args, timeoutSeconds, input, environment, directory, logFile, onStart, onLine } = command;
  const channel = logFile === undefined ? "pipe" : openSync(logFile, "a", 0o600);
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      cwd: directory,
      detached: logFile !== undefined,
      env: { ...process.env, ...environment },
      stdio: command.isInteractive === true ? "inherit" : [input === undefined ? "ignore" : "pipe", channel, channel],
    });
    if (child.pid !== undefined) onStart?.(child.pid);
    if (typeof channel === "number") closeSync(channel);
    const [stdoutParts, stderrParts]: [Buffer[], Buffer[]] = [[], []];
    child.stdout?.on("data", (part: Buffer) => stdoutParts.push(part));
    child.stderr?.on("data", (part: Buffer) => stderrParts.push(part));
    if (onLine !== undefined) {
      for (const output of [child.stdout, child.stderr]) {
        if (output !== null) createInterface({ input: output }).on("line", onLine);
      }
    }
    // A program may exit before it has read its input.
    child.stdin?.on("error", () => undefined).end(input);
    let status: ExecResult["status"] | undefined;
    const end = () => {
      timers.forEach(clearTimeout);
      child.stdout?.destroy();
      child.stderr?.destroy();
      const [stdout, stderr] = [Buffer.concat(stdoutParts).toString(), Buffer.concat(stderrParts).toString()];
      resolve({ status: status ?? 1, stdout, stderr });
    };
    const stop = () => {
      status = "late";
      child.kill();
      timers.push(
        setTimeout(() => {
          child.kill("SIGKILL");
          // A child process may keep stdout and stderr open.
          end();
        }, KILL_DELAY_MS),
      );
    };
    const timers = timeoutSeconds === Infinity ? [] : [setTimeout(stop, timeoutSeconds * 1000)];
    child.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOENT") {
        timers.forEach(clearTimeout);
        reject(error);
        return;
      }
      status = "missing";
      end();
    });
    child.on("exit", (code) => {
      status ??= code ?? 1;
    });
    child.on("close", end);
  });
}

/** Purposes of the required programs, for messages. */
const PURPOSES: Readonly<Record<string, string>> = {
  talosctl: "talk to the Talos API",
  kubectl: "talk to the Kubernetes API",
  ssh: "configure the load balancer",
  nsupdate: "update records of a zone",
  rclone: "fetch snapshots; https://rclone.org/install",
};

/** Runs a program and returns its output; the last line is the reason of a failure. */
export async function exec(command: Command): Promise<Result<string>> {
  const { program, timeoutSeconds, hasFullReason = false } = command;
  const { status, stdout, stderr } = await programs.run(command);
  if (status === 0) return ok(stdout);
  if (status === "missing") {
    throw new Failure(
      `${program} is not installed on this machine; it is needed to ${PURPOSES[program] ?? "continue"}`,
    );
  }
  // What a program had done until its time limit is no reason.
  const output = stderr.trim() !== "" ? stderr : status === "late" ? "" : stdout;
  const reason = hasFullReason ? output.trim().replace(/\s+/g, " ") : getLastLine(output);
  return err(reason || (status === "late" ? `${program} gave no answer in ${timeoutSeconds}s` : `${program} failed`));
}

/** Why a program has failed, for programs that mark their errors: the first line that begins with "error:", otherwise the last one. */
export function explainFailure(
  { program, timeoutSeconds }: Pick<Command, "program" | "timeoutSeconds">,
  result: ExecResult,
): string {
  if (result.status === "missing") return `${program} is not installed on this machine`;
  if (result.status === "late") return `${program} took longer than ${timeoutSeconds} seconds`;
  const lines = `${result.stderr}\n${result.stdout}`.split("\n").map((line) => line.replace(/^[│╷╵\s]+/, "").trim());
  const error = lines.find((line) => /^error: /i.test(line)) ?? lines.filter((line) => line !== "").at(-1);
  return (error ?? "it printed no reason").replace(/^error: /i, "");
}

/** Last non-empty line, without a list marker. */
export const getLastLine = (text: string): string =>
  text
    .trimEnd()
    .split("\n")
    .at(-1)
    ?.replace(/^\s*(\* )?/, "") ?? "";
