import { stringify } from "yaml";
import { good } from "../../config/good";
import { runProgram } from "../../support/program";
import { Shell } from "../../support/shell";

let shell: Shell;
beforeEach(() => {
  shell = new Shell();
  shell.write("cluster.yaml", stringify(good));
  shell.write("talosconfig/demo/secrets.yaml", stringify({ certs: { os: { crt: "Y3J0", key: "a2V5" } } }));
  // Makes every file that it is asked for.
  shell.stub(
    "talosctl",
    'for word; do case $word in */.work/*) for end in "" .key .csr .crt; do echo "server: https://x" >"$word$end"; done ;; esac; done',
  );
});
afterEach(() => {
  shell.remove();
});

const check = (...args: readonly string[]) => runProgram(shell, "bin/check.ts", args, { CONTROL_PLANES: "10.0.0.10" });

test("npm run check reports an unreachable API by exit status 2 and in its JSON", async () => {
  shell.stub("kubectl", 'echo "Unable to connect to the server: EOF" >&2; exit 1');
  const { status, stdout } = await check("--json");
  expect([status, JSON.parse(stdout)]).toMatchObject([2, { format: 1, status: "attention" }]);
});

test("npm run check removes its namespace on SIGTERM", async () => {
  // The check waits for a pod on this node.
  const status = { conditions: [{ type: "Ready", status: "True" }] };
  const nodes = JSON.stringify({ items: [{ metadata: { name: "w-0" }, status }] });
  shell.stub(
    "kubectl",
    `case "$*" in *"get nodes"*) echo '${nodes}' ;; *" apply "*) kill -TERM "$PPID" ;; *"get namespace "*) ;; *) echo '{"items":[]}' ;; esac`,
  );
  const ended = await check();
  const removals = shell.calls.filter((call) => / delete namespace talos-openstack-check-\w+ /.test(call));
  expect([ended.status, removals]).toEqual([143, [expect.any(String)]]);
});

test.each([
  ["--outside", "-x.example.org;"],
  ["--egress", "ghcr.io"],
  ["--image", "busy box"],
  ["--timeout", "5"],
])("npm run check %s=%s is a usage error", async (option, value) => {
  const { status, stderr } = await check(`${option}=${value}`);
  expect([status, stderr]).toEqual([2, expect.stringContaining(`error: ${option} must be `)]);
});
