import { findPhase } from "../../../bin/lib/apply/phases";
import { Progress } from "../../../bin/lib/apply/progress";
import { Screen } from "../../../bin/lib/apply/screen";
import { replayTerminal } from "../../../e2e/own-project/terminal";
import { listAddresses, loadFileAt, synthCluster } from "../../support/synth";

const SERVER = "openstack_compute_instance_v2.cluster_pools_general_0_9AB2A377";
const ROLLOUT = "null_resource.rollout";

/** An apply that creates a server and replaces the rollout. */
function startApply(isTTY: boolean) {
  const apply = { now: 0, text: "" };
  const resource_changes = [
    { address: SERVER, change: { actions: ["create"], after: { name: "demo-general-0" } } },
    { address: ROLLOUT, change: { actions: ["delete", "create"] } },
  ].map((one) => ({ ...one, mode: "managed", type: one.address.split(".")[0] ?? "" }));
  const screen = new Screen({ isTTY, columns: 60, rows: 24, write: (text) => (apply.text += text) }, {});
  const progress = new Progress({ format_version: "1.2", resource_changes }, screen, () => apply.now);
  const send = (at: number, type: string, addr: string, rest: object) => {
    apply.now = at;
    progress.handle({ type, hook: { resource: { addr }, ...rest } });
    progress.refresh();
  };
  send(0, "apply_start", ROLLOUT, { action: "delete" });
  send(0, "apply_complete", ROLLOUT, { action: "delete" });
  send(0, "apply_start", SERVER, { action: "create" });
  send(75, "apply_complete", SERVER, { action: "create" });
  send(80, "apply_start", ROLLOUT, { action: "create" });
  const log = (at: number, output: string) => {
    send(at, "provision_progress", ROLLOUT, { output });
  };
  return { apply, progress, send, log };
}

test("a terminal shows the running phase, what happens to a node, and what is being waited for", () => {
  const { apply, log } = startApply(true);
  log(81, "demo-general-0 is changed now (node 1 of 1)");
  log(82, "demo-general-0 reboots: at most 300s");
  log(92, "waiting for demo-general-0 to reboot: 10s of at most 300s (no answer)");
  expect(replayTerminal(apply.text)).toMatchInlineSnapshot(`
"       demo-general-0: server created
1/2    servers               1m15s
...    rollout                 12s
       demo-general-0 reboots: at most 300s
       waiting for demo-general-0 to reboot: 10s of at most"
`);
});

test("after an apply, a terminal keeps the phases and the results for nodes, but no waits", () => {
  const { apply, progress, send, log } = startApply(true);
  log(82, "demo-general-0 reboots: at most 300s");
  log(92, "waiting for demo-general-0 to reboot: 10s of at most 300s (no answer)");
  log(99, "demo-general-0 has what the cluster file says");
  send(100, "apply_complete", ROLLOUT, { action: "create" });
  progress.finish(true);
  expect(replayTerminal(apply.text).split("\n").slice(2)).toEqual([
    "       demo-general-0 has what the cluster file says",
    "2/2    rollout                 20s",
  ]);
});

test("a log gets plain lines, and a line about the same wait once a minute", () => {
  const { apply, log } = startApply(false);
  for (let at = 0; at <= 70; at += 10) log(80 + at, `waiting for etcd: ${at}s of at most 300s (no leader)`);
  expect(apply.text).not.toContain("\x1b");
  expect(apply.text.match(/waiting for etcd: \d+s/g)).toEqual(["waiting for etcd: 0s", "waiting for etcd: 60s"]);
});

test("a phase that has failed is never shown as complete", () => {
  const { apply, progress, send } = startApply(false);
  send(90, "apply_errored", ROLLOUT, { action: "create" });
  progress.finish(false);
  expect(apply.text).toMatch(/\nfailed rollout +10s\n$/);
  expect(apply.text).not.toContain("2/2");
});

test("a step cannot control the terminal", () => {
  const { apply, log } = startApply(false);
  log(81, "warning: \x1b[2J");
  expect(apply.text).toContain("warning: \\u001B[2J");
});

test.each(["cluster.yaml", "examples/enterprise.yaml", "examples/octavia.yaml", "examples/cloud-provider.yaml"])(
  "every step and every OpenStack resource of %s belongs to a phase",
  (file) => {
    const resources = listAddresses(synthCluster(loadFileAt(file))).filter((one) => /^(openstack|null)_/.test(one));
    expect(resources.length).toBeGreaterThan(20);
    expect(resources.filter((address) => findPhase(address, "create") === undefined)).toEqual([]);
  },
);
