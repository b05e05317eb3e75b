import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { lockRotation } from "../../../bin/lib/rotate/processes";
import { getStartTime } from "../../../runtime/process";
import { ROOT } from "../../support/root";

// Notes each rotation, and goes on until it is ended; nodes answer meanwhile, as they do until the CAs are swapped.
const TALOSCTL = `#!/bin/sh
name=; last=; for word; do case $last in --name) name=$word;; --key) name=\${word%.key};; kubeconfig) echo x >"$word";; esac; last=$word; done
case "$*" in
"gen key"*|"gen csr"*|"gen crt"*) echo x >"$name.$2";;
*rotate-ca*) echo $$ >>"$NOTES"; exec sleep 120;;
esac
`;

jest.setTimeout(120_000);

let directory: string;
let commands: ChildProcess[];
let printed: string;
beforeEach(() => {
  [directory, commands, printed] = [mkdtempSync(join(tmpdir(), "rotate-")), [], ""];
  mkdirSync(join(directory, "bin"));
  writeFileSync(join(directory, "bin/talosctl"), TALOSCTL, { mode: 0o755 });
  // A cluster without a Lease, which takes one.
  writeFileSync(join(directory, "bin/kubectl"), "#!/bin/sh\n", { mode: 0o755 });
  writeFileSync(join(directory, "secrets.yaml"), "certs: { os: { crt: Y3J0, key: a2V5 } }\n");
});
afterEach(async () => {
  for (const command of commands) if (command.kill("SIGKILL")) await once(command, "exit");
  for (const pid of listStartedPids()) if (getStartTime(pid) !== "") process.kill(pid);
  rmSync(directory, { recursive: true });
});

function listStartedPids(): readonly number[] {
  const notes = join(directory, "notes");
  return existsSync(notes) ? readFileSync(notes, "utf8").split("\n").filter(Boolean).map(Number) : [];
}

function rotate(): ChildProcess {
  const secrets = join(directory, "secrets.yaml");
  const nodes = [{ name: "cp-0", machineType: "controlplane", pool: "cp", address: "127.0.0.1" }];
  const input = { cluster: "demo", endpoint: "127.0.0.1", secrets, nodes };
  const script = `require("./bin/lib/rotate/rotate").rotateCas(${JSON.stringify(input)})`;
  const PATH = `${join(directory, "bin")}:${process.env["PATH"] ?? ""}`;
  const env = { ...process.env, NOTES: join(directory, "notes"), PATH };
  const command = spawn(process.execPath, ["--import", "tsx", "-e", script], { cwd: ROOT, env });
  for (const output of [command.stdout, command.stderr]) output.on("data", (part) => (printed += String(part)));
  commands.push(command);
  return command;
}

async function pollUntil(isDone: () => boolean): Promise<void> {
  for (let i = 0; i < 600 && !isDone(); i++) await sleep(50);
}

test("rotate waits for the talosctl of a rotation whose terminal was closed, then resumes", async () => {
  const first = rotate();
  await pollUntil(() => listStartedPids().length === 1 && existsSync(join(directory, "rotate-ca.pid")));
  first.kill("SIGHUP");
  await once(first, "exit");
  rotate();
  await pollUntil(() => printed.includes("waiting for the talosctl") || listStartedPids().length > 1);
  expect([listStartedPids().length, printed]).toEqual([
    1,
    expect.stringContaining(`process ${listStartedPids().join()} is still`),
  ]);
  for (const pid of listStartedPids()) process.kill(pid);
  await pollUntil(() => listStartedPids().length > 1);
  expect(listStartedPids()).toHaveLength(2);
});

test("if two rotations start at once, one runs and the other is refused", async () => {
  rotate();
  rotate();
  await pollUntil(() => listStartedPids().length + Number(printed.includes("another rotation")) === 2);
  expect([listStartedPids().length, printed]).toEqual([
    1,
    expect.stringContaining("another rotation is running, as process"),
  ]);
});

test("a rotation lock from another machine counts as held until its file is deleted", () => {
  const file = join(directory, "rotate.lock/7.100.other.example.org");
  mkdirSync(join(directory, "rotate.lock"));
  writeFileSync(file, "");
  const lock = () => lockRotation(directory, join(directory, "work"));
  expect(lock).toThrow(
    `on other.example.org, as process 7. Run this there, or, if that process has ended, delete ${file}`,
  );
  rmSync(file);
  lock()();
  expect(existsSync(join(directory, "rotate.lock"))).toBe(false);
});

test("a zombie process does not count as running", async () => {
  const parent = spawn("sh", ["-c", "sleep 1 & echo $!; exec sleep 60"]);
  commands.push(parent);
  const pid = Number(String((await once(parent.stdout, "data"))[0]));
  await pollUntil(() => getStartTime(pid) === "");
  expect([getStartTime(pid), parent.exitCode]).toEqual(["", null]);
});
