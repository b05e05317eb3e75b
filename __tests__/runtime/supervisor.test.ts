import { execFileSync, spawn, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import type { StepInput, StepName } from "../../steps";
import { ROOT } from "../support/root";
import { Shell } from "../support/shell";

// Processes are seen in /proc.
const onLinux = existsSync("/proc/self/stat") ? test : test.skip;

let program: string;
let shell: Shell;
beforeAll(() => {
  // A clone may be behind a symbolic link, as all of /tmp is on macOS.
  const clone = join(mkdtempSync(join(tmpdir(), "link-")), "clone");
  symlinkSync(ROOT, clone);
  program = execFileSync(process.execPath, [join(clone, "steps", "bundle.mjs")], {
    encoding: "utf8",
    maxBuffer: 2 ** 25,
  });
  rmSync(dirname(clone), { recursive: true });
});
beforeEach(() => {
  shell = new Shell();
  shell.write("steps.cjs", program);
});
afterEach(() => {
  shell.remove();
});

/** What OpenTofu has in the environment of a step. */
const buildEnvironment = <Name extends StepName>(input: StepInput<Name>) => ({
  PATH: shell.path("bin"),
  HERE: shell.directory,
  STEP_INPUT: gzipSync(JSON.stringify(input)).toString("base64"),
});

const run = <Name extends StepName>(name: Name, input: StepInput<Name>) =>
  spawnSync(process.execPath, ["steps.cjs", name], {
    cwd: shell.directory,
    encoding: "utf8",
    env: buildEnvironment(input),
  });

/** A load balancer, for whose configuration `ssh` works in a directory with keys. */
const LOAD_BALANCER: StepInput<"configure-load-balancer"> = {
  host: "192.0.2.10",
  server: "0d7a",
  resource: "openstack_compute_instance_v2.lb",
  user: "debian",
  keyFile: "",
  entrance: "",
  knownHosts: "talos",
  timeoutSeconds: 60,
  bastion: { host: "", user: "", port: "" },
  haproxy: { configuration: "", script: "" },
};

/** A command for a stub: a process that can be found by its mark, and that does not hold the stub's output open. */
const buildMarkedCommand = (mark: string) => `(exec -a mark-${mark} /bin/sleep 60) >/dev/null 2>&1`;

/** Processes that a stub has started. */
const findMarkedProcesses = (mark: string) =>
  readdirSync("/proc").filter((pid) => /^\d+$/.test(pid) && readCommandLine(pid).startsWith(`mark-${mark}`));

function readCommandLine(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8");
  } catch {
    return "";
  }
}

async function waitUntil(condition: () => boolean): Promise<void> {
  for (let tries = 0; !condition(); tries++) {
    if (tries > 200) throw new Error(`not seen in twenty seconds: ${condition.toString()}`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

// As OpenTofu does it at Ctrl-C, and as a machine that runs out of memory does it to OpenTofu.
onLinux.each(["step", "opentofu"] as const)(
  "when the %s process is killed, its child processes end and the work directory is removed",
  async (victim) => {
    const mark = String(Math.random()).slice(2);
    // One of them ignores SIGTERM.
    shell.stub(
      "ssh",
      `echo secret >key; ${buildMarkedCommand(mark)} & (trap '' TERM; ${buildMarkedCommand(mark)}) & : >"$HERE/begun"; wait`,
    );
    const opentofu = spawn(
      "/bin/bash",
      ["-c", `"${process.execPath}" steps.cjs configure-load-balancer & echo $! >step; wait`],
      { cwd: shell.directory, stdio: "ignore", env: buildEnvironment(LOAD_BALANCER) },
    );
    await waitUntil(() => shell.exists("begun") && findMarkedProcesses(mark).length === 2);
    expect(readdirSync(shell.path("talos", ".work"))).toHaveLength(1);
    process.kill(victim === "step" ? Number(shell.read("step")) : (opentofu.pid ?? 0), "SIGKILL");
    await waitUntil(
      () => findMarkedProcesses(mark).length === 0 && readdirSync(shell.path("talos", ".work")).length === 0,
    );
  },
  60_000,
);

onLinux("a failing step exits with status 1 and ends its remaining child processes", () => {
  shell.stub("ssh", `${buildMarkedCommand("left")} & umask >"$HERE/umask"; echo "Host key changed" >&2; exit 255`);
  const { status, stderr } = run("configure-load-balancer", LOAD_BALANCER);
  expect([status, stderr]).toEqual([
    1,
    expect.stringMatching(/^error: the load balancer 192\.0\.2\.10 has another host key than before: .*\n$/),
  ]);
  // Files of programs are for their owner only.
  expect(shell.read("umask")).toBe("0077\n");
  expect([findMarkedProcesses("left"), readdirSync(shell.path("talos", ".work"))]).toEqual([[], []]);
});

test("a successful step prints only its own output, and nothing from the supervisor", () => {
  shell.write("talos.raw", "\0talos\n");
  const sha256 = "d19b92ca8db2eec3a014bcc2099a6cbd984443ccc6b7db6bea351178856bb11d";
  expect(
    run("check-image", { image: "5f1c", format: "raw", source: "", file: "talos.raw", cache: "", sha256 }),
  ).toMatchObject({ status: 0, stdout: "the image 5f1c has the SHA-256 that image.sha256 names\n", stderr: "" });
});

test("an unknown step name is refused with the list of valid steps", () => {
  const { status, stderr } = run("toString" as "checkpoint", {} as StepInput<"checkpoint">);
  expect([status, stderr]).toEqual([
    1,
    expect.stringMatching(/^error: unknown step toString; the steps are register-schematic, /),
  ]);
});
