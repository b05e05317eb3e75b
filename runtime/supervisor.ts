import { type ChildProcess, spawn } from "node:child_process";
import { hostname } from "node:os";
import { removeWorkDir } from "./files";
import { getExecutable, getStartTime } from "./process";
import { Failure } from "./result";

/** Environment variable of the second process: name of the apply. */
const APPLY = "TALOS_OPENSTACK_APPLY";

/** Environment variable of the second process: PID of OpenTofu. */
const OPENTOFU = "TALOS_OPENSTACK_OPENTOFU";

/** Milliseconds that programs get to end by themselves after OpenTofu has gone. */
const GRACE_PERIOD_MS = 2_000;

let apply = `${hostname()}-${process.pid}`;
/** Name shared by all steps of one OpenTofu process, and by no others. */
export const getApplyName = (): string => apply;

/** The OpenTofu that runs this step, which need not be in PATH or be called `tofu`. A command has none. */
export const runningTofu: { program: string } = { program: "" };

/**
 * Runs a step that ends together with OpenTofu, even if OpenTofu is killed.
 *
 * An interrupted OpenTofu kills its provisioners by SIGKILL, and a killed one leaves them running; the programs started by a step
 * would continue in both cases. So there are two processes. OpenTofu starts the first one, which watches whether OpenTofu is
 * still running. The second one runs the step in its own process group, and loses its IPC channel when the first one ends.
 */
export async function runSupervised(work: () => Promise<void>): Promise<void> {
  const name = process.env[APPLY];
  if (name === undefined) {
    await watch();
    return;
  }
  apply = name;
  runningTofu.program = getExecutable(Number(process.env[OPENTOFU] ?? process.ppid));
  for (const own of [APPLY, OPENTOFU]) Reflect.deleteProperty(process.env, own);
  process.on("disconnect", terminateAll);
  // Programs started by a step write files with keys too.
  process.umask(0o077);
  await work();
  removeWorkDir();
  process.exit();
}

function watch(): Promise<void> {
  const parent = process.ppid;
  // An orphaned process gets a new parent.
  const isAlive = () => process.ppid === parent;
  const step = spawn(process.execPath, process.argv.slice(1), {
    detached: true,
    stdio: ["ignore", "inherit", "inherit", "ipc"],
    env: {
      ...process.env,
      [APPLY]: `${hostname()}-${parent}-${getStartTime(parent)}`.replace(/[^\w.-]/g, "_"),
      [OPENTOFU]: String(parent),
    },
  });
  step.on("message", () => step.send(isAlive()));
  const timer = setInterval(() => {
    if (!isAlive() && step.connected) step.disconnect();
  }, 1000);
  return new Promise((resolve, reject) => {
    step.on("error", reject);
    step.on("exit", (status) => {
      clearInterval(timer);
      killProcessGroup(step);
      process.exitCode = status ?? 1;
      resolve();
    });
  });
}

/** Ends processes that a step has left running. */
function killProcessGroup({ pid }: ChildProcess): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, "SIGKILL");
  } catch {
    // The group is empty.
  }
}

/**
 * Ends the step after OpenTofu has gone: SIGTERM for the programs it started, then SIGKILL for all. `Atomics.wait` blocks the
 * step itself in between, so that it changes nothing more.
 */
function terminateAll(): void {
  process.on("SIGTERM", () => undefined);
  process.kill(-process.pid, "SIGTERM");
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, GRACE_PERIOD_MS);
  try {
    removeWorkDir();
  } finally {
    process.kill(-process.pid, "SIGKILL");
  }
}

/** Called right before a permanent change, so that a killed apply makes none. */
export async function requireOpentofu(what: string): Promise<void> {
  if (!process.connected || process.send === undefined) return;
  const isAlive = new Promise((resolve) => process.once("message", resolve));
  process.send("lives");
  if ((await isAlive) === false) {
    throw new Failure(`${what} is not touched: the OpenTofu process of this apply has ended; apply again`);
  }
}
