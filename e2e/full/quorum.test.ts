import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { plan } from "../edits/plan";
import { Checkout } from "../lab/checkout";
import { CLUSTER, CONTROL_PLANES, NODES, WORKERS } from "../lab/cluster";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { type ClusterClient, getInternalAddress } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { expectApply } from "./support/apply";
import { expectNodes } from "./support/expect-nodes";
import { delayRemovals } from "./support/intercept";
import { checkOutRelease } from "./support/releases";
import { report } from "./support/report";

const [FIRST = ""] = CONTROL_PLANES;
const [DEAD = ""] = WORKERS;

/** Talos takes it over by a reboot only. */
const REBOOT = { machine: { env: { GRPC_GO_LOG_SEVERITY_LEVEL: "info" } } };

describe("a cluster of c3bdb107 keeps its majority and its servers through hard changes", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let file: ClusterFile;
  let client: ClusterClient;

  const note = (...row: (string | number)[]) => {
    rows.push(row);
    process.stderr.write(`${row.join(" | ")}\n`);
  };
  const addressOf = async (name: string) => getInternalAddress((await client.nodes()).get(name)) ?? "";
  const ids = async () =>
    Object.fromEntries(Array.from(await listServers(run.project.cloud), ([name, { id }]) => [name, id]));
  /** From Talos: the kubelets of the lab all report the boot ID of the machine. */
  const boots = async () => {
    const addresses = [...(await client.nodes()).values()].map((node) => getInternalAddress(node) ?? "");
    return await Promise.all(
      addresses.map((address) => client.talosctl("-n", address, "read", "/proc/sys/kernel/random/boot_id")),
    );
  };

  step("the release at commit c3bdb107 creates three control planes and two workers", async () => {
    file = run.file;
    const released = new Checkout(run.project, "released", CLUSTER, checkOutRelease("c3bdb107", run.project.directory));
    await released.prepare(file);
    await expectApply(run.project, released);
    run.first.copySecretsFrom(released);
    client = released.client();
    await expectNodes(client, NODES);
  });

  step("applying the current version to a cluster from c3bdb107 replaces no resource and reboots no node", async () => {
    const before = [await ids(), await boots()];
    await run.first.prepare(file);
    const planned = await plan(run.project, run.first, file);
    expect(planned).toMatchObject({ passes: true, lost: [], kept: [] });
    const { seconds } = await expectApply(run.project, run.first);
    expect([await ids(), await boots()]).toEqual(before);
    await run.first.expectNoDiff();
    note("the same file, by today's program", seconds, /Plan: [^.]*/.exec(planned.text)?.[0] ?? "");
  });

  step(
    "scaling from three control planes to one succeeds when each etcd removal is delayed by ten seconds",
    async () => {
      const late = delayRemovals(join(run.project.directory, "late"));
      await run.first.synth((file = { ...file, controlPlane: { ...file.controlPlane, count: 1 } }));
      const { seconds } = await expectApply(run.project, run.first, [], undefined, late.env);
      expect(late.calls().length).toBeGreaterThanOrEqual(2);
      await expectNodes(client, [FIRST, ...WORKERS]);
      note(
        "three control planes to one, each removal from etcd 10 s late",
        seconds,
        `${late.calls().length} late calls`,
      );
    },
  );

  check("Talos reports the API server's static pod as Ready in the format that a rollout reads", async () => {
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
    const { seconds, text } = await expectApply(run.project, run.first);
    expect(text).toContain(`${DEAD} is not Ready, so its pods are not waited for`);
    const after = await ids();
    expect(Object.keys(after).filter((name) => after[name] !== before[name])).toEqual([DEAD]);
    await expectNodes(client, [FIRST, ...WORKERS]);
    // It has no controller, so it would keep the new node from being drained.
    await client.kubectl("delete", "pod", "stuck", "--ignore-not-found");
    note("`replace` of a worker whose kubelet is dead", seconds, "it has a new server");
  });

  check("with allowReboots, a patch that needs a reboot restarts every node, even the only control plane", async () => {
    const before = await boots();
    const patches = { global: [...run.file.patches.global, REBOOT] };
    await run.first.synth((file = { ...file, talos: { ...file.talos, allowReboots: true }, patches }));
    const { seconds } = await expectApply(run.project, run.first);
    expect((await boots()).filter((id) => before.includes(id))).toEqual([]);
    await expectNodes(client, [FIRST, ...WORKERS]);
    note("a patch that needs a reboot", seconds, "three nodes have rebooted");
  });

  step("a destroy leaves nothing behind", async () => {
    await destroyAndExpectEmpty(run);
  });

  scenario.record(() => {
    report("quorum", file, "A cluster of three control planes and two workers that commit c3bdb107 has applied.", {
      head: ["change", "s", "result"],
      rows,
    });
  });
});
