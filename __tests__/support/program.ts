import { spawn } from "node:child_process";
import { join } from "node:path";
import { format } from "node:util";
import type { command as Command } from "../../bin/lib/cli/command";
import { ROOT } from "./root";
import type { Shell } from "./shell";

/** How a program ended. */
export interface Ended {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs a program as npm does, with no other commands than the stubs, and nothing else in the environment; whoever the test
 * itself plays can answer meanwhile.
 */
export function runProgram(
  shell: Shell,
  program: string,
  args: readonly string[] = [],
  environment: Readonly<Record<string, string>> = {},
): Promise<Ended> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [join(ROOT, "bin", "run.mjs"), program, ...args], {
      cwd: shell.directory,
      stdio: ["ignore", "pipe", "pipe"],
      env: { PATH: shell.path("bin"), TMPDIR: shell.path("tmp"), ...environment },
    });
    const [output, stderrChunks]: [Buffer[], Buffer[]] = [[], []];
    child.stdout.on("data", (part: Buffer) => output.push(part));
    child.stderr.on("data", (part: Buffer) => stderrChunks.push(part));
    child.on("error", reject);
    child.on("close", (status) => {
      resolve({ status, stdout: Buffer.concat(output).toString(), stderr: Buffer.concat(stderrChunks).toString() });
    });
  });
}

const COMMAND = "../../bin/lib/cli/command";
type Call = Parameters<typeof Command>;

/** How programs call `command`, by their paths. */
const calls = new Map<string, Call>();
let latest: Call | undefined;

/** Loads a program, once, without running it. */
function loadCommandCall(program: string): Call {
  if (!calls.has(program)) {
    jest.doMock(COMMAND, () => ({ command: (...call: Call) => (latest = call) }));
    jest.requireActual(join(ROOT, program));
    if (latest !== undefined) calls.set(program, latest);
  }
  const call = calls.get(program);
  if (call === undefined) throw new Error(`${program} runs no command`);
  return call;
}

/**
 * Runs a program's command in this process, which takes a tenth of the time of a start. What belongs to a process needs
 * `runProgram`, and so does one test of each program.
 */
export async function runCommand(
  directory: string,
  program: string,
  args: readonly string[] = [],
  environment: Readonly<Record<string, string>> = {},
): Promise<Ended> {
  const call = loadCommandCall(program);
  const { command } = jest.requireActual<{ readonly command: typeof Command }>(COMMAND);
  const output = { log: "", error: "" };
  const spies = [
    ...(["log", "error"] as const).map((channel) =>
      jest.spyOn(console, channel).mockImplementation((...printed) => {
        output[channel] += `${format(...printed)}\n`;
      }),
    ),
    // A process has one command, which listens once.
    jest.spyOn(process.stdout, "on").mockReturnThis(),
    jest.spyOn(process, "once").mockReturnThis(),
  ];
  const { argv, env } = process;
  const home = process.cwd();
  process.chdir(directory);
  Object.assign(process, { argv: [process.execPath, program, ...args], env: { ...environment } });
  try {
    await command(...call);
    return { status: Number(process.exitCode ?? 0), stdout: output.log, stderr: output.error };
  } finally {
    Object.assign(process, { argv, env, exitCode: undefined });
    process.chdir(home);
    for (const spy of spies) spy.mockRestore();
  }
}
