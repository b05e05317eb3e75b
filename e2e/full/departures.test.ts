import type { ClusterFile } from "../../constructs/config/cluster";
import { CLUSTER } from "../lab/cluster";
import { useRun } from "../lab/run";
import { takeInventory } from "../support/inventory";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { type Applied, apply, expectApply, listErrors, parseRolloutRows } from "./support/apply";
import { setPower, waitUntilUnreachable } from "./support/machines";
import { ProbedService } from "./support/probed-service";
import { report, secondsSince } from "./support/report";
import * as neutron from "../support/neutron";

const nameControlPlanes = (...numbers: number[]) => numbers.map((number) => `${CLUSTER}-control-plane-${number}`);
const nameWorkers = (...numbers: number[]) => numbers.map((number) => `${CLUSTER}-general-${number}`);
/** The node where somebody asks the Service: it stays to the end. */
const [PROBE_NODE = ""] = nameControlPlanes(3);
const OTHER_FLAVOR = "l2.c2r8.100";

/** What a step changes of the pools. */
interface Change {
  readonly controlPlane?: Partial<ClusterFile["controlPlane"]>;
  readonly general?: Partial<NonNullable<ClusterFile["workers"]>[string]>;
}

describe("nodes are removed one at a time, and replaced by name", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  const plans: string[][] = [];
  let file: ClusterFile;
  let client: ClusterClient;
  let service: ProbedService;
  let lastWorker: string;
  let known = new Map<string, string>();

  const serverIds = async () =>
    new Map(Array.from((await listServers(run.project.cloud)).values(), ({ name, id }) => [name, id]));

  /** Writes the changed file. */
  const change = async ({ controlPlane: ofControlPlane, general }: Change): Promise<void> => {
    file = {
      ...file,
      controlPlane: { ...file.controlPlane, ...ofControlPlane },
      workers: { general: { ...(file.workers?.["general"] ?? { flavor: "" }), ...general } },
    } as ClusterFile;
    await run.first.synth(file);
  };

  /** Expects exactly these nodes, healthy, in Kubernetes and etcd, and new servers for these only. */
  const expectNodes = async (nodes: readonly string[], replaced: readonly string[] = []): Promise<void> => {
    const there = await client.nodes();
    expect([...there.keys()].sort()).toEqual([...nodes].sort());
    expect([...there.values()].filter((node) => !isReady(node))).toEqual([]);
    const members = nodes.filter((name) => name.includes("control-plane"));
    const address = (await neutron.getNodeAddresses(run.project.cloud, members))[members[0] ?? ""] ?? "";
    const listed = (await client.talosctl("-n", address, "etcd", "members")).trim().split("\n").slice(1);
    expect(listed.map((line) => line.split(/\s+/)[2]).sort()).toEqual([...members].sort());
    const ids = await serverIds();
    expect(nodes.filter((name) => known.has(name) && known.get(name) !== ids.get(name))).toEqual(replaced);
    known = ids;
    await run.first.expectNoDiff();
  };

  /** Notes what became of an apply, and of the calls since the one before. None may fail unless a worker is down. */
  const row = async (what: string, applied: Applied, outcome: string, workerDown = false): Promise<void> => {
    const { calls, failed } = await service.takeStats();
    rows.push([what, `${applied.seconds}s`, outcome, `${failed.length} of ${calls}`]);
    const planRows = parseRolloutRows(applied.text).map((line) => `\`${line}\``);
    if (planRows.length > 0) plans.push([what, planRows.join("<br>")]);
    // For debugging: the output of commands is kept if the scenario fails.
    if (failed.length > 0) await client.kubectl("get", "events", "--sort-by=.lastTimestamp");
    if (!workerDown) expect(failed).toEqual([]);
  };

  const forcing = (...nodes: string[]) =>
    apply(run.project, run.first, [], undefined, { FORCE_NODES: nodes.join(" ") });

  step("a cluster of five control planes and four workers comes up, with a Service under constant load", async () => {
    file = {
      ...run.file,
      // The lab has four hypervisors, and Nova may choose the same one for two servers of a group that it makes at once.
      controlPlane: { ...run.file.controlPlane, count: 5, serverGroupPolicy: "soft-anti-affinity" },
      workers: { general: { ...run.file.workers.general, count: 4, serverGroupPolicy: "soft-anti-affinity" } },
      // etcd takes one new member after the other.
      timeouts: { ...run.file.timeouts, nodesReady: 900 },
    };
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    client = run.first.client();
    service = new ProbedService(client, run.project.directory);
    await service.start(PROBE_NODE);
    await expectNodes([...nameControlPlanes(0, 1, 2, 3, 4), ...nameWorkers(0, 1, 2, 3)]);
  });

  step("a worker listed in `without` leaves the cluster, and no request fails", async () => {
    await change({ general: { count: 3, without: nameWorkers(1) } });
    const plan = await run.first.tofu("plan", "-input=false");
    expect(plan).toMatch(new RegExp(`terraform_data\\.members_\\d\\["${CLUSTER}-general-1"\\] will be destroyed`));
    const applied = await expectApply(run.project, run.first);
    expect(listDepartedNodes(applied)).toEqual(nameWorkers(1));
    await expectNodes([...nameControlPlanes(0, 1, 2, 3, 4), ...nameWorkers(0, 2, 3)]);
    await row("`count: 3, without: [e2e-general-1]`, of four workers", applied, "it leaves, the others stay");
  });

  step("the first and the last of five control planes leave the cluster, and no request fails", async () => {
    await change({ controlPlane: { count: 3, without: nameControlPlanes(0, 4) } });
    const applied = await expectApply(run.project, run.first);
    expect(listDepartedNodes(applied).sort()).toEqual(nameControlPlanes(0, 4));
    await expectNodes([...nameControlPlanes(1, 2, 3), ...nameWorkers(0, 2, 3)]);
    await row(
      "`count: 3, without: [the first, the last]`, of five control planes",
      applied,
      listDepartedNodes(applied).join(", then "),
    );
  });

  step("a disruption budget blocks the removal of a worker until it allows an eviction", async () => {
    await service.setMinAvailable(3);
    await change({ general: { count: 2 } });
    await run.first.synth({ ...file, timeouts: { ...file.timeouts, drain: 40 } });
    const applied = await apply(run.project, run.first);
    const [output = ""] = listErrors(applied);
    expect([applied.code, output]).toEqual([1, expect.stringContaining("a disruption budget keeps default/web-")]);
    await client.kubectl("get", "node", ...nameWorkers(3));
    await row("a worker whose pods a disruption budget keeps", applied, output.replace(/web-\S+/g, "web-…"));
    await service.setMinAvailable(2);
    const again = await expectApply(run.project, run.first);
    await run.first.synth(file);
    await expectNodes([...nameControlPlanes(1, 2, 3), ...nameWorkers(0, 2)]);
    await row("the same, when the budget lets one go", again, "it leaves");
  });

  step("`replace` gives new servers to one control plane and to a whole pool with a new flavor", async () => {
    const replaced = [...nameControlPlanes(1), ...nameWorkers(0, 2)];
    await change({
      controlPlane: { replace: { [nameControlPlanes(1)[0] ?? ""]: 1 } },
      general: { flavor: OTHER_FLAVOR, replace: { all: 1 } },
    });
    const applied = await expectApply(run.project, run.first);
    expect(listDepartedNodes(applied).sort()).toEqual(replaced);
    await expectNodes([...nameControlPlanes(1, 2, 3), ...nameWorkers(0, 2)], replaced);
    const all = await listServers(run.project.cloud);
    expect(nameWorkers(0, 2).map((name) => all.get(name)?.flavor.original_name)).toEqual([OTHER_FLAVOR, OTHER_FLAVOR]);
    await row(
      "`replace` of the first control plane, and of `all` workers with another `flavor`",
      applied,
      `${listDepartedNodes(applied).join(", then ")}; new servers at their addresses`,
    );
  });

  step("`replace` gives a new server to a control plane that is down, and no request fails", async () => {
    const [dead = ""] = nameControlPlanes(2);
    await setPower(run.project.cloud, dead, "stop");
    await waitUntilUnreachable(run.project, dead);
    await change({ controlPlane: { replace: { [dead]: 1 } } });
    const applied = await expectApply(run.project, run.first, ["-refresh=false"]);
    await expectNodes([...nameControlPlanes(1, 2, 3), ...nameWorkers(0, 2)], [dead]);
    await row("`replace` of a control plane that is down", applied, "the others take it out of etcd");
  });

  step("a worker that is down is removed only with FORCE_NODES, and its pods start on another one", async () => {
    // The last drain has moved all pods to the worker that was replaced first, which may be either.
    const [dead = ""] = await service.listServingNodes();
    expect(nameWorkers(0, 2)).toContain(dead);
    lastWorker = nameWorkers(0, 2).find((name) => name !== dead) ?? "";
    await setPower(run.project.cloud, dead, "stop");
    await client.wait(180, "--for=condition=Ready=Unknown", `node/${dead}`);
    await change({ general: { count: 1, without: [...nameWorkers(1), dead] } });
    const refused = await apply(run.project, run.first);
    const [output = ""] = listErrors(refused);
    expect([refused.code, output]).toEqual([1, expect.stringMatching(`FORCE_NODES=${dead} tofu -chdir=/\\S+ apply`)]);
    await row("a worker that is down", refused, output, true);
    const applied = await forcing(dead);
    expect(applied.code).toBe(0);
    await expectNodes([...nameControlPlanes(1, 2, 3), lastWorker]);
    await service.waitForRecovery();
    expect(await service.listServingNodes()).toEqual([lastWorker, lastWorker, lastWorker]);
    await row("the same with `FORCE_NODES`", applied, "it goes as it is", true);
  });

  step("renaming a pool moves its pods to the new node, and no request fails", async () => {
    const { general } = file.workers ?? {};
    if (general === undefined) throw new Error("the cluster has no pool general");
    file = { ...file, workers: { renamed: { ...general, replace: {}, without: [] } } };
    await run.first.synth(file);
    const applied = await expectApply(run.project, run.first);
    expect(listDepartedNodes(applied)).toEqual([lastWorker]);
    await expectNodes([...nameControlPlanes(1, 2, 3), `${CLUSTER}-renamed-0`]);
    await row("a pool renamed", applied, "the new node comes, the old one leaves");
  });

  step("a running worker without a Node object is shut down before its server is replaced", async () => {
    const name = `${CLUSTER}-renamed-0`;
    const { renamed } = file.workers ?? {};
    if (renamed === undefined) throw new Error("the cluster has no pool renamed");
    // A kubelet registers only when it starts, so the node is now like one that is still booting.
    await client.kubectl("delete", "node", name);
    file = { ...file, workers: { renamed: { ...renamed, replace: { all: 1 } } } };
    await run.first.synth(file);
    const { text } = await expectApply(run.project, run.first);
    expect(text).toMatch(new RegExp(`${name} to shut down[^]*${name} is not in the cluster`));
    expect(text).not.toContain("has not shut down");
    await expectNodes([...nameControlPlanes(1, 2, 3), name], [name]);
  });

  step("a destroy with all control planes down leaves nothing behind", async () => {
    for (const name of nameControlPlanes(1, 2, 3)) await setPower(run.project.cloud, name, "stop");
    const start = Date.now();
    await run.first.tofu("destroy", "-input=false", "-auto-approve");
    rows.push(["`tofu destroy`, all control planes down", `${secondsSince(start)}s`, "nobody is waited for", "-"]);
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
    report(
      "departures",
      file,
      "From five control planes and four workers, one apply each. A pod on a node that stays asks a Service with three pods, five times a second; a disruption budget lets one of them go at a time. Calls fail while a worker is down: the scenario stops the one that has the pods of the Service.",
      { head: ["change", "apply took", "what happened", "failed calls"], rows },
      { head: ["change", "the plan's last lines"], rows: plans },
    );
  });
});

/** The nodes that have left, in order. */
const listDepartedNodes = ({ lines }: Applied): string[] =>
  lines.flatMap(({ text }) => / \(local-exec\): (\S+) has left the cluster/.exec(text)?.[1] ?? []);
