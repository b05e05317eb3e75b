import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { plan } from "../edits/plan";
import { Checkout } from "../lab/checkout";
import { CLUSTER, CONTROL_PLANES, NODES, WORKERS } from "../lab/cluster";
import { useRun } from "../lab/run";
import { inventory } from "../support/inventory";
import { type ClusterClient, internalAddress, isReady } from "../support/kubernetes";
import { servers } from "../support/nova";
import { story } from "../support/story";
import { apply, applyWell } from "./support/apply";
import { delayRemovals, killAfterChanges } from "./support/intercept";
import { unlock } from "./support/kill";
import { release } from "./support/releases";
import { report, secondsSince } from "./support/report";

const [FIRST = ""] = CONTROL_PLANES;
const [DEAD = ""] = WORKERS;

/** Talos takes it over by a reboot only. */
const REBOOT = { machine: { env: { GRPC_GO_LOG_SEVERITY_LEVEL: "info" } } };

describe("a cluster of c3bdb107 keeps its majority and its servers through hard changes", () => {
  const tale = story();
  const { step, check } = tale;
  const run = useRun(tale);
  const rows: (string | number)[][] = [];
  let file: ClusterFile;
  let client: ClusterClient;

  const note = (...row: (string | number)[]) => {
    rows.push(row);
    process.stderr.write(`${row.join(" | ")}\n`);
  };
  const addressOf = async (name: string) => internalAddress((await client.nodes()).get(name)) ?? "";
  const ids = async () =>
    Object.fromEntries(Array.from(await servers(run.project.cloud), ([name, { id }]) => [name, id]));
  /** From Talos: the kubelets of the lab all report the boot ID of the machine. */
  const boots = async () => {
    const addresses = [...(await client.nodes()).values()].map((node) => internalAddress(node) ?? "");
    return await Promise.all(
      addresses.map((address) => client.talosctl("-n", address, "read", "/proc/sys/kernel/random/boot_id")),
    );
  };
  const resize = (count: number) =>
    run.first.synth((file = { ...file, controlPlane: { ...file.controlPlane, count } }));

  /** Expects exactly these nodes: Ready and schedulable in Kubernetes, and in etcd, which takes a write. */
  async function expectNodes(names: readonly string[]): Promise<void> {
    const nodes = [...(await client.nodes()).values()];
    expect(nodes.map((node) => [node.metadata.name, isReady(node), node.spec.unschedulable ?? false])).toEqual(
      names.map((name) => [name, true, false]),
    );
    const members = (await client.talosctl("-n", await addressOf(FIRST), "etcd", "members"))
      .trim()
      .split("\n")
      .slice(1);
    expect(members.map((line) => line.split(/\s+/)[2]).sort()).toEqual(
      names.filter((name) => CONTROL_PLANES.includes(name)),
    );
    await client.kubectl("annotate", "namespace", "default", `written=${Date.now()}`, "--overwrite");
  }

  step("c3bdb107 applies three control planes and two workers", async () => {
    file = run.file;
    const released = new Checkout(run.project, "released", CLUSTER, release("c3bdb107", run.project.directory));
    await released.prepare(file);
    await applyWell(run.project, released);
    run.first.takeSecretsOf(released);
    client = released.client();
    await expectNodes(NODES);
  });

  step("today's program replaces nothing in OpenStack, and reboots no node", async () => {
    const before = [await ids(), await boots()];
    await run.first.prepare(file);
    const planned = await plan(run.project, run.first, file);
    expect(planned).toMatchObject({ passes: true, lost: [], kept: [] });
    const { seconds } = await applyWell(run.project, run.first);
    expect([await ids(), await boots()]).toEqual(before);
    await run.first.expectNoDiff();
    note("the same file, by today's program", seconds, /Plan: [^.]*/.exec(planned.text)?.[0] ?? "");
  });

  step("three control planes become one, although each removal from etcd is ten seconds late", async () => {
    const late = delayRemovals(join(run.project.directory, "late"));
    await resize(1);
    const { seconds } = await applyWell(run.project, run.first, [], undefined, late.env);
    expect(late.calls().length).toBeGreaterThanOrEqual(2);
    await expectNodes([FIRST, ...WORKERS]);
    note("three control planes to one, each removal from etcd 10 s late", seconds, `${late.calls().length} late calls`);
  });

  check("Talos reports the API server of a control plane as the repair of a rollout reads it", async () => {
    const id = `kube-system/kube-apiserver-${FIRST}`;
    const status = await client.talosctl("-n", await addressOf(FIRST), "get", "staticpodstatus", id, "-o", "json");
    expect(JSON.parse(status)).toMatchObject({
      spec: {
        conditions: expect.arrayContaining([expect.objectContaining({ type: "Ready", status: "True" })]) as unknown,
      },
    });
  });

  step("a worker whose kubelet is dead gets a new server without FORCE_NODES", async () => {
    const before = await ids();
    const pod = { spec: { nodeName: DEAD } };
    await client.kubectl("run", "stuck", "--image=registry.k8s.io/pause:3.10", `--overrides=${JSON.stringify(pod)}`);
    const broken = JSON.stringify({ machine: { kubelet: { extraArgs: { "no-such-option": "true" } } } });
    await client.talosctl("-n", await addressOf(DEAD), "patch", "machineconfig", "--patch", broken);
    await client.wait(180, "--for=condition=Ready=Unknown", `node/${DEAD}`);
    // By this event a rollout of a large pool learns of such a node.
    expect(
      await client.kubectl("get", "events", "-A", "--field-selector", "involvedObject.kind=Node,reason=NodeNotReady"),
    ).toContain(DEAD);
    await run.first.synth(
      (file = { ...file, workers: { general: { ...run.file.workers.general, replace: { [DEAD]: 1 } } } }),
    );
    const { seconds, text } = await applyWell(run.project, run.first);
    expect(text).toContain(`${DEAD} is not Ready, so its pods are not waited for`);
    const after = await ids();
    expect(Object.keys(after).filter((name) => after[name] !== before[name])).toEqual([DEAD]);
    await expectNodes([FIRST, ...WORKERS]);
    // It has no controller, so it would keep the new node from being drained.
    await client.kubectl("delete", "pod", "stuck", "--ignore-not-found");
    note("`replace` of a worker whose kubelet is dead", seconds, "it has a new server");
  });

  check("a patch reboots each node, the only control plane too", async () => {
    const before = await boots();
    const patches = { global: [...run.file.patches.global, REBOOT] };
    await run.first.synth((file = { ...file, talos: { ...file.talos, allowReboots: true }, patches }));
    const { seconds } = await applyWell(run.project, run.first);
    expect((await boots()).filter((id) => before.includes(id))).toEqual([]);
    await expectNodes([FIRST, ...WORKERS]);
    note("a patch that needs a reboot", seconds, "three nodes have rebooted");
  });

  step(
    "three control planes become one, although the apply is killed after each call that changes something",
    async () => {
      await resize(3);
      await applyWell(run.project, run.first);
      await expectNodes(NODES);
      await resize(1);
      const start = Date.now();
      const kills = killAfterChanges(join(run.project.directory, "kills"));
      for (let count = 0; ; count++) {
        const aim = (_: unknown, { pid = 0 }: { readonly pid?: number | undefined }) => {
          kills.aimAt(pid);
        };
        const { code, text } = await apply(run.project, run.first, [], aim, kills.env);
        if (code === 0) break;
        if (kills.calls().length <= count) throw new Error(`this apply has failed without a kill:\n${text}`);
        count = kills.calls().length - 1;
        process.stderr.write(`killed after: ${kills.calls().at(-1) ?? ""}\n`);
        await unlock(run.project, run.first);
      }
      expect(kills.calls().filter((call) => /etcd leave|shutdown|delete node/.test(call))).toHaveLength(6);
      await expectNodes([FIRST, ...WORKERS]);
      await run.first.expectNoDiff();
      note(
        "three control planes to one, killed after each change",
        secondsSince(start),
        `${kills.calls().length} kills`,
      );
    },
  );

  check("when a rotation is done, the API answers and CoreDNS trusts it", async () => {
    const start = Date.now();
    await run.project.commands.run("npm", ["run", "rotate", "--", CLUSTER], { cwd: run.first.directory });
    client = run.first.client();
    const seconds = secondsSince(start);
    await expectNodes([FIRST, ...WORKERS]);
    expect(await client.kubectl("-n", "kube-system", "logs", "-l", "k8s-app=kube-dns", "--tail=-1")).not.toContain(
      "failed to verify certificate",
    );
    note("`npm run rotate`", seconds, "CoreDNS trusts the new CA");
  });

  step("a destroy leaves nothing behind", async () => {
    await run.first.tofu("destroy", "-input=false", "-auto-approve");
    expect(await inventory(run.project.cloud)).toEqual(run.before);
    report("quorum", file, "A cluster of three control planes and two workers that commit c3bdb107 has applied.", {
      head: ["change", "s", "result"],
      rows,
    });
  });
});
