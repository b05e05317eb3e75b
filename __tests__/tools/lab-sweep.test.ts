import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { ROOT } from "../support/root";

const ENDED = String(spawnSync(process.execPath, ["--version"]).pid);
// The lab runs only on Linux, and finds processes in /proc.
const onLinux = existsSync("/proc/self/stat") ? test : test.skip;
let lab: string;

function write(file: string, text: string) {
  mkdirSync(dirname(join(lab, file)), { recursive: true });
  writeFileSync(join(lab, file), text, { mode: 0o700 });
}

function addRun(name: string, pid: string) {
  write(`runs/${name}/pid`, pid);
  write(`clouds.d/${name}.yaml`, "");
}

function sweep({ isUp = true } = {}) {
  const script = `set -euo pipefail; has_address() { ${String(isUp)}; }; . "$0"; sweep`;
  const env = { ...process.env, LAB_DIR: lab };
  const result = spawnSync("bash", ["-c", script, join(ROOT, "lab/lib/runs.sh")], { env, encoding: "utf8" });
  expect(result.status).toBe(0);
  return { ...result, runs: readdirSync(join(lab, "runs")), projects: readdirSync(join(lab, "clouds.d")) };
}

beforeEach(() => {
  lab = mkdtempSync(join(tmpdir(), "lab-"));
  for (const directory of ["runs", "clouds.d"]) mkdirSync(join(lab, directory));
  write(
    "sources/openstack/project.sh",
    '#!/bin/sh\n[ "$1" = delete ] && [ "$2" != busy ] && rm "$LAB_DIR/clouds.d/$2.yaml"',
  );
});
afterEach(() => {
  rmSync(lab, { recursive: true });
});

test("the lab's sweep deletes the project and the files of a killed run", () => {
  addRun("killed", ENDED);
  expect(sweep()).toMatchObject({ runs: [], projects: [] });
});

test("the lab's sweep deletes the files of a failed run whose project is already gone", () => {
  write("runs/failed/pid", ENDED);
  expect(sweep()).toMatchObject({ runs: [], stderr: "" });
});

onLinux("the lab's sweep keeps a run whose process lives, and one that has just begun", () => {
  addRun("alive", String(process.pid));
  addRun("new", "");
  expect(sweep()).toMatchObject({ runs: ["alive", "new"], projects: ["alive.yaml", "new.yaml"] });
});

test("the lab's sweep warns of a project that it cannot delete, keeps its run, and goes on", () => {
  addRun("busy", ENDED);
  addRun("killed", ENDED);
  const result = sweep();
  expect(result).toMatchObject({ runs: ["busy"], projects: ["busy.yaml"] });
  expect(result.stderr).toContain("the project busy");
});

test("the lab's sweep does not call a lab that is down, and keeps the run for the next sweep", () => {
  addRun("killed", ENDED);
  const result = sweep({ isUp: false });
  expect(result).toMatchObject({ runs: ["killed"], projects: ["killed.yaml"] });
  expect(result.stderr).toContain("the project killed");
});

test("the lab's sweep says nothing when no test has run", () => {
  expect(sweep()).toMatchObject({ stdout: "", stderr: "" });
});
