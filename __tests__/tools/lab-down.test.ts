import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../support/root";

let lab: string;

// Should a script call the lab all the same, the call stays on this machine.
const run = (script: string, ...args: string[]) =>
  spawnSync("bash", [join(ROOT, "lab", script), ...args], {
    env: { ...process.env, LAB_DIR: lab, OPERATOR_ADDRESS: "127.0.0.1" },
    encoding: "utf8",
  });

beforeEach(() => {
  lab = mkdtempSync(join(tmpdir(), "lab-"));
});
afterEach(() => {
  rmSync(lab, { recursive: true });
});

test.each(["create", "delete"])("project.sh refuses to %s a project while the lab is down", (command) => {
  const result = run("openstack/project.sh", command, "mine");
  expect(result.status).toBe(1);
  expect(result.stderr).toContain("error: the lab is down; start it with: npm run lab");
});

test("lab.sh exec warns while the lab is down, and runs its command with this machine's name server", () => {
  const result = run("lab.sh", "exec", "sh", "-c", 'echo "$OS_CLOUD"');
  expect(result).toMatchObject({ status: 0, stdout: "lab-demo\n" });
  expect(result.stderr).toContain("warning: the lab is down");
  expect(readdirSync(lab)).not.toContain("resolv.conf");
});
