import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ROOT } from "../../support/root";
import { Shell } from "../../support/shell";
import { getRecording } from "./support";

const STACK = "cdktf.out/stacks/demo";

let shell: Shell;
beforeEach(() => {
  shell = new Shell();
  shell.write("cluster.yaml", readFileSync(join(ROOT, "cluster.yaml")));
  shell.stub("tofu", `exec ${process.execPath} ${join(__dirname, "fake-tofu.cjs")} "$@"`);
});
afterEach(() => {
  shell.remove();
});

const buildState = (...addresses: readonly string[]) => ({
  stdout: JSON.stringify({
    outputs: {
      kubeconfig: { value: "../../../kubeconfigs/kubeconfig-demo" },
      talosconfig: { value: "../../../talosconfig/demo/talosconfig" },
    },
    resources: addresses.map((address) => {
      const [type, name] = address.split(".");
      return { mode: "managed", type, name, instances: [{ attributes: {} }] };
    }),
  }),
});
const BEFORE_ROLLOUT = ["openstack_compute_instance_v2.node", "null_resource.talos_secrets"];
const RUNNING = buildState(...BEFORE_ROLLOUT, "null_resource.rollout");

/** Starts a command for a running cluster, unless the answers of OpenTofu say otherwise. */
function start(line: string, answers: object = {}, input = "") {
  shell.write("tofu.json", JSON.stringify({ state: [RUNNING, RUNNING], ...answers }));
  const child = spawn(process.execPath, [join(ROOT, "bin/run.mjs"), "bin/talos-openstack.ts", ...line.split(" ")], {
    cwd: shell.directory,
    env: { PATH: shell.path("bin"), TMPDIR: shell.path("tmp"), HOME: shell.directory },
  });
  child.stdin.end(input);
  let text = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (part: Buffer) => (text += part.toString()));
  return { child, ended: once(child, "close").then(([status]) => ({ status: status as number, text })) };
}
const run = (...args: Parameters<typeof start>) => start(...args).ended;
const listCommands = () => shell.calls.map((call) => call.split(" ")[2]).filter((name) => name !== "state");
const findCall = (command: string) => shell.calls.find((call) => call.split(" ")[2] === command) ?? "";

async function waitForFile(name: string, text: string) {
  while (!shell.exists(name) || shell.read(name) !== text) await sleep(20);
}

test("apply synthesizes, initializes, plans, and after a yes applies that plan", async () => {
  const { status, text } = await run("apply -var protect=false -lock-timeout=1m", {}, "yes\n");
  expect([status, listCommands()]).toEqual([0, ["init", "plan", "show", "apply"]]);
  const [, plan = "no plan"] = / -out=(\S+) -var=protect=false -lock-timeout=1m$/.exec(findCall("plan")) ?? [];
  expect(findCall("apply")).toContain(` -lock-timeout=1m ${plan}`);
  expect(text).toContain(`\n  npx talos-openstack access\n  export KUBECONFIG=${shell.path("kubeconfigs")}/`);
  expect(text).not.toContain("secrets.yaml");
  expect(readdirSync(shell.path(STACK)).filter((name) => name.startsWith(".run-"))).toEqual([]);
  expect(shell.mode(`${STACK}/apply.log`)).toBe("600");
});

test.each(["", "y\n", "no\nyes\n"])("apply changes nothing after the answer %j", async (answer) => {
  const { status, text } = await run("apply", {}, answer);
  expect([status, listCommands()]).toEqual([1, ["init", "plan", "show"]]);
  expect(text).toContain("so nothing was changed");
});

test("apply does not ask if the plan has no changes", async () => {
  const { status, text } = await run("apply", { plan: [{ status: 0 }] });
  expect([status, listCommands()]).toEqual([0, ["init", "plan"]]);
  expect(text).toContain("demo: no changes");
});

const VOLUME = {
  address: "openstack_blockstorage_volume_v3.data",
  mode: "managed",
  type: "openstack_blockstorage_volume_v3",
  change: { actions: ["delete", "create"], before: { name: "demo-general-0-data" }, after: {} },
};

test("--yes does not apply a plan that the review refuses", async () => {
  const { status, text } = await run("apply --yes", { show: [{ changes: [VOLUME] }] });
  expect([status, listCommands()]).toEqual([1, ["init", "plan", "show"]]);
  expect(text).toContain("review.allow.volumes: [demo-general-0-data]");
});

test("a preflight that needs attention stops a first apply before the plan", async () => {
  shell.write("cluster.yaml", `${shell.read("cluster.yaml")}\nimage: { name: talos }\n`);
  const { status, text } = await run("apply --yes", { state: [] });
  expect([status, listCommands().includes("plan")]).toEqual([1, false]);
  expect(text).toMatch(/attention +credentials[^]*npx talos-openstack apply --skip-preflight\n$/);
});

test("a first apply ends with the path of secrets.yaml", async () => {
  const { status, text } = await run("apply --skip-preflight --yes", { state: [{}, RUNNING] });
  expect(status).toBe(0);
  expect(text).toContain(`every key of the cluster:\n  ${shell.path("talosconfig/demo/secrets.yaml")}\n`);
});

test.each([
  ["a resumed first apply ends with", true],
  ["a resumed upgrade ends without", false],
])("%s the advice to copy secrets.yaml", async (_name, isFirst) => {
  if (isFirst) shell.write(`${STACK}/.first-apply-demo`, "");
  const { status, text } = await run("apply --yes", { state: [buildState(...BEFORE_ROLLOUT), RUNNING] });
  expect([status, text.includes("safe place")]).toEqual([0, isFirst]);
});

test("a failed apply ends with its cause, once, and with OpenTofu's status", async () => {
  const { status, text } = await run("apply --yes", { apply: [{ status: 7, events: getRecording("step-fails") }] });
  expect([status, text.match(/error:/g)]).toEqual([7, ["error:"]]);
  expect(text).toMatch(/apply\.log\nerror: the Talos API does not answer: check access\.talosApi\n$/);
});

test("plan runs tofu init again only if OpenTofu asks for it", async () => {
  shell.write(`${STACK}/.terraform/terraform.tfstate`, "{}");
  const { status } = await run("plan", { plan: [{ status: 1, stdout: 'please run "tofu init"' }] });
  expect([status, listCommands()]).toEqual([0, ["plan", "init", "plan", "show"]]);
});

test("plan -detailed-exitcode ends with 2 if there are changes", async () => {
  expect((await run("plan -- -detailed-exitcode")).status).toBe(2);
});

test("destroy names what it deletes and what it keeps", async () => {
  const image = {
    ...VOLUME,
    type: "openstack_images_image_v2",
    change: { actions: ["forget"], before: { name: "talos" } },
  };
  const changes = [{ ...VOLUME, change: { ...VOLUME.change, actions: ["delete"] } }, image];
  const { status, text } = await run("destroy -var protect=false --yes", { show: [{ changes }] });
  expect(status).toBe(0);
  expect(text).toContain("deleted  volumes  demo-general-0-data\nkept     images   talos\n");
  expect(findCall("plan")).toContain(" -destroy -var=protect=false");
  expect(findCall("apply")).toContain(" -suppress-forget-errors ");
});

test("OpenTofu gets one signal for a Ctrl-C that arrives twice, none for a later SIGTERM, and one for a later Ctrl-C", async () => {
  const { child, ended } = start("apply --yes", {
    apply: [{ status: 1, waits: true, events: getRecording("interrupted") }],
  });
  await waitForFile("signals", "");
  child.kill("SIGINT");
  await sleep(50);
  child.kill("SIGINT");
  await sleep(1500);
  child.kill("SIGTERM");
  await sleep(200);
  expect(shell.read("signals")).toBe("SIGINT\n");
  child.kill("SIGINT");
  await waitForFile("signals", "SIGINT\nSIGINT\n");
  shell.write("end", "");
  const { status, text } = await ended;
  expect(status).toBe(1);
  expect(text).toMatch(/\nerror: the apply was interrupted; run the apply again to continue\n$/);
});

test("a plan that completes despite a Ctrl-C is not applied", async () => {
  const { child, ended } = start("apply --yes", { plan: [{ waits: true }] });
  await waitForFile("signals", "");
  child.kill("SIGINT");
  await waitForFile("signals", "SIGINT\n");
  shell.write("end", "");
  expect([(await ended).status, listCommands()]).toEqual([1, ["init", "plan"]]);
});
