import { join } from "node:path";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { CLUSTER, CONTROL_PLANES, WORKERS } from "../../lab/cluster";
import type { Run } from "../../lab/run";
import { type ClusterClient, isReady } from "../../support/kubernetes";
import { listServers } from "../../support/nova";
import type { Scenario } from "../../support/scenario";
import { ApiCalls } from "../support/api-calls";
import { type Applied, apply, expectApply, listErrors } from "../support/apply";
import { expectNodes } from "../support/expect-nodes";
import { killAfterChanges } from "../support/intercept";
import { unlock } from "../support/kill";
import { report, secondsSince } from "../support/report";
import * as neutron from "../../support/neutron";

const SYSCTL = { machine: { sysctls: { "vm.max_map_count": "262144" } } };
/** Talos takes it over by a reboot only. */
const REBOOT = { machine: { env: { GRPC_GO_LOG_SEVERITY_LEVEL: "info" } } };
const BROKEN = { cluster: { apiServer: { extraArgs: { "no-such-flag": "true" } } } };
/** Longer without the Kubernetes API, and the quorum was lost. */
const MAX_OUTAGE_SECONDS = 30;

/** Adds, changes and removes control planes, one at a time. It begins and ends with a control plane and a worker. */
export function registerRollout(scenario: Scenario, run: Run): void {
  const { step } = scenario;
  const rows: (string | number)[][] = [];
  let file: ClusterFile;
  let client: ClusterClient;
  let ids: string[];

  /** The cluster file with these patches of control planes. */
  const patched = (controlPlane: readonly object[], more: Partial<ClusterFile> = {}): ClusterFile =>
    ({ ...file, ...more, patches: { ...file.patches, controlPlane } }) as ClusterFile;
  const rebooting = () => patched([SYSCTL, REBOOT], { talos: { ...file.talos, allowReboots: true } });
  const serverIds = async () => Array.from((await listServers(run.project.cloud)).values(), ({ id }) => id).sort();
  /** Which control planes have a text in their machine config. */
  const findNodesWith = async (text: string) => {
    const addresses = await neutron.getNodeAddresses(run.project.cloud, CONTROL_PLANES);
    const configs = await Promise.all(
      CONTROL_PLANES.map((name) => client.talosctl("-n", addresses[name] ?? "", "get", "mc", "-o", "yaml")),
    );
    return CONTROL_PLANES.filter((_, i) => configs[i]?.includes(text));
  };
  const expectHealthy = async () => {
    const nodes = await client.nodes();
    expect([...nodes.values()].map(isReady)).toEqual([...nodes.values()].map(() => true));
    expect(await serverIds()).toEqual(ids);
    await run.first.expectNoDiff();
  };

  step("a cluster of one control plane and one worker is applied", async () => {
    file = {
      ...run.file,
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: { general: { ...run.file.workers.general, count: 1 } },
    };
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    client = run.first.client();
    ids = await serverIds();
  });

  step("two added control planes join etcd, and the existing servers stay", async () => {
    file = { ...file, controlPlane: { ...run.file.controlPlane, count: 3 } };
    await run.first.synth(file);
    const { seconds } = await expectApply(run.project, run.first);
    expect(await serverIds()).toEqual(expect.arrayContaining(ids));
    ids = await serverIds();
    const addresses = Object.values(await neutron.getNodeAddresses(run.project.cloud, CONTROL_PLANES));
    const members = await client.talosctl("-n", addresses[0] ?? "", "etcd", "members");
    for (const name of CONTROL_PLANES) expect(members).toContain(name);
    for (const address of addresses) expect(run.first.read("talosconfig", CLUSTER, "talosconfig")).toContain(address);
    await expectHealthy();
    rows.push(["two control planes more", `${seconds}s`, "three members of etcd, the other servers untouched"]);
  });

  step("a control plane patch is rolled out to all three nodes, one at a time", async () => {
    const applied = await rollOut(patched([SYSCTL]));
    expect(parseChangedNodes(applied)).toHaveLength(3);
    expect(await findNodesWith("vm.max_map_count")).toEqual(CONTROL_PLANES);
    await expectHealthy();
    rows.push(["a patch of control planes (a sysctl)", `${applied.seconds}s`, "one after the other"]);
  });

  step("the rollout of a patch that breaks the API server stops at the first node", async () => {
    const broken = patched([SYSCTL, BROKEN], { timeouts: { ...file.timeouts, nodesReady: 60 } });
    await run.first.synth(broken);
    const applied = await apply(run.project, run.first);
    expect(applied.code).toBe(1);
    const [first = ""] = listErrors(applied);
    expect(first).toMatch(/^e2e-control-plane-\d is not healthy after 60s .*No other node is touched/);
    const touched = await findNodesWith("no-such-flag");
    expect(touched).toEqual([first.split(" ")[0]]);
    await client.kubectl("get", "nodes");
    rows.push(["a patch with which no API server starts", `${applied.seconds}s`, `stops: ${first}`]);
  });

  step("applying a broken patch again fails without touching a second node", async () => {
    const { code, seconds } = await apply(run.project, run.first);
    expect(code).toBe(1);
    expect(await findNodesWith("no-such-flag")).toHaveLength(1);
    rows.push(["the same applied again", `${seconds}s`, "stops, no other node touched"]);
  });

  step("reverting a broken patch repairs the affected node", async () => {
    const applied = await rollOut(patched([SYSCTL]));
    expect(await findNodesWith("no-such-flag")).toEqual([]);
    await expectHealthy();
    rows.push(["the patch taken back", `${applied.seconds}s`, "the node is mended, all healthy"]);
  });

  step("with allowReboots, control planes reboot one at a time, and any API outage is under 30 seconds", async () => {
    const calls = new ApiCalls(await neutron.getFloatingIp(run.project.cloud), client.kubeconfig);
    let over = false;
    const watching = calls.measureOutage(() => over);
    const applied = await rollOut(rebooting());
    over = true;
    const seconds = await watching;
    expect(parseChangedNodes(applied)).toHaveLength(3);
    expect(seconds).toBeLessThan(MAX_OUTAGE_SECONDS);
    expect(await findNodesWith("GRPC_GO_LOG_SEVERITY_LEVEL")).toEqual(CONTROL_PLANES);
    rows.push([
      "a patch that needs reboots (talos.allowReboots)",
      `${applied.seconds}s`,
      `one after the other; the Kubernetes API was never away for more than ${Math.ceil(seconds)}s`,
    ]);
  });

  step(
    "scaling from three control planes to one completes, although the apply is killed after every change",
    async () => {
      await run.first.synth({ ...rebooting(), controlPlane: { ...file.controlPlane, count: 1 } });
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
      await expectNodes(client, [CONTROL_PLANES[0] ?? "", WORKERS[0] ?? ""]);
      await run.first.expectNoDiff();
      rows.push([
        "three control planes to one, killed after each change",
        `${secondsSince(start)}s`,
        `${kills.calls().length} kills`,
      ]);
    },
  );

  scenario.record(() => {
    report("rollout", file, "The number of control planes and their patches change, one apply each.", {
      head: ["change", "apply took", "what happened"],
      rows,
    });
  });

  const rollOut = async (desired: ClusterFile): Promise<Applied> => {
    await run.first.synth(desired);
    return expectApply(run.project, run.first);
  };
}

/** The nodes that were changed, in order; none of them before the one before was done. */
function parseChangedNodes({ lines }: Applied): string[] {
  const events = lines.flatMap(({ text }) => {
    const [, begun] = /\(local-exec\): (\S+) is changed now/.exec(text) ?? [];
    const [, done] = /\(local-exec\): (\S+) has what the cluster file says/.exec(text) ?? [];
    return begun === undefined ? (done === undefined ? [] : [`${done} ends`]) : [`${begun} begins`];
  });
  const nodes = events.filter((_, i) => i % 2 === 0).map((event) => event.split(" ")[0] ?? "");
  expect(events).toEqual(nodes.flatMap((node) => [`${node} begins`, `${node} ends`]));
  return nodes;
}
