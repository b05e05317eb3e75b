import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { runProgram } from "../../support/program";
import { ROOT } from "../../support/root";
import { Shell } from "../../support/shell";

const STACK = "cdktf.out/stacks/demo";
const STORE = "\nbackup: { etcd: { s3: { bucket: backups, credentialsFile: backup.ini } } }\n";
const SNAPSHOT = "etcd-2026-12-23T06-00-00Z.snapshot";

let shell: Shell;
beforeEach(() => {
  shell = new Shell();
  shell.write("cluster.yaml", readFileSync(join(ROOT, "cluster.yaml"), "utf8") + STORE);
  shell.write("backup.ini", "[default]\n");
  shell.write("etcd.snapshot", gunzipSync(readFileSync(join(ROOT, "__tests__/fixtures/etcd.snapshot.gz"))));
  const configs = { config_0: { triggers: { file: "x/nodes/demo-control-plane-0.yaml" } } };
  shell.write(
    `${STACK}/cdk.tf.json`,
    JSON.stringify({ resource: { null_resource: { talos_bootstrap: {}, ...configs } } }),
  );
  shell.stub("tofu", '[ -s "$RESTORE_FROM" ] && echo "from $RESTORE_FROM"; eval "$MEANWHILE"; exit "${STATUS:-0}"');
  shell.stub("rclone", `case $1 in lsf) echo ${SNAPSHOT} ;; copyto) cp "${shell.path("etcd.snapshot")}" "$3" ;; esac`);
});
afterEach(() => {
  shell.remove();
});

const restore = (snapshot: string, environment: Readonly<Record<string, string>> = {}, ...options: readonly string[]) =>
  runProgram(shell, "bin/restore.ts", [snapshot, ...options], environment);

/** Snapshots below the directory of the cluster's secrets. */
const listSnapshots = () =>
  readdirSync(shell.path("talosconfig"), { recursive: true, encoding: "utf8" }).filter((name) =>
    name.includes("snapshot"),
  );

test("restore applies with the bumped snapshot, and replaces the bootstrap and missing configs", async () => {
  const { status, stdout, stderr } = await restore("etcd.snapshot");
  expect([status, stderr]).toEqual([0, ""]);
  expect(stdout).toMatch(/^from \/\S+\/talosconfig\/demo\/\.work\/\S+\/bumped\.snapshot\nNext: npm run status\n$/);
  expect(shell.calls).toEqual([
    `tofu -chdir=${STACK} apply -replace=null_resource.talos_bootstrap -replace=null_resource.config_0`,
  ]);
});

test.each([
  ["succeeds", "", 0],
  ["fails", "exit 4", 4],
  ["is interrupted and OpenTofu exits gracefully", "kill -INT $PPID; sleep 1; exit 1", 1],
])("restore leaves no snapshot behind if the apply %s", async (_name, meanwhile, expected) => {
  const listCommand = `ls "\${RESTORE_FROM%/*}" >"${shell.path("meanwhile")}"`;
  const { status } = await restore("latest", { MEANWHILE: `${listCommand}; ${meanwhile}` });
  expect([status, listSnapshots()]).toEqual([expected, []]);
  // The fetched one is not needed any more.
  expect(shell.read("meanwhile")).toBe("bumped.snapshot\n");
});

test("restore fails on an invalid snapshot, and leaves no copy behind", async () => {
  shell.write("etcd.snapshot", "nothing");
  expect((await restore("latest")).stderr).toMatch(/^error: \S+ is not a complete snapshot: /);
  expect(listSnapshots()).toEqual([]);
});

test("restore says how to resume after a failed apply", async () => {
  const { stdout, stderr } = await restore("latest", { STATUS: "1" });
  expect(stdout).not.toContain("Next");
  expect(stderr).toBe(
    `error: the restore is not complete. To continue: npm run restore -- latest. If that says that a control plane has data of etcd: tofu -chdir=${STACK} apply\n`,
  );
});

test("restore --to writes the snapshot for a manual apply, and runs nothing", async () => {
  const { status, stdout } = await restore("etcd.snapshot", {}, "--to", "ready.snapshot");
  expect([status, stdout]).toEqual([0, `Next: RESTORE_FROM=${shell.path("ready.snapshot")} tofu apply\n`]);
  expect([shell.mode("ready.snapshot"), shell.calls]).toEqual(["600", []]);
});
