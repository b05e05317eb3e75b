import type { ClusterFile } from "../../constructs/config/cluster";
import { CONTROL_PLANES, getFqdn } from "../lab/cluster";
import { OPERATOR } from "../lab/project";
import { serverReaches } from "../lab/reach";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import { ApiCalls } from "./support/api-calls";
import { expectApply } from "./support/apply";
import { AvailabilityMonitor, IN_FLIGHT } from "./support/availability-monitor";
import { deleteServer, switchOff, switchOn } from "./support/machines";
import { report } from "./support/report";
import * as neutron from "../support/neutron";

describe("a cluster survives the loss of any one machine, behind each kind of load balancer", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  let monitor: AvailabilityMonitor;
  let client: ClusterClient;
  let file: ClusterFile;

  const haproxy = (more: object) => ({ ...run.file.loadBalancer, ...more });
  const kinds = [
    { name: "two HAProxy, an address each", choose: () => haproxy({ count: 2, virtualAddress: false }) },
    { name: "two HAProxy, a virtual address", choose: () => haproxy({ count: 2 }) },
    { name: "Octavia", choose: () => ({ kind: "octavia" as const }) },
  ];

  step("a cluster of three control planes without workers is created", async () => {
    file = {
      ...run.file,
      controlPlane: { ...run.file.controlPlane, schedulable: true },
      workers: {},
      timeouts: { ...run.file.timeouts, talosApi: 600, kubernetesApi: 600, nodesReady: 600 },
    };
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    client = run.first.client();
    monitor = new AvailabilityMonitor(
      run.project,
      client,
      new ApiCalls(getFqdn(run.project), client.kubeconfig, OPERATOR),
    );
  });

  step("the API stays available when etcd's leader is lost without a shutdown, and an apply replaces it", async () => {
    const leader = await findLeader();
    const { failed, watched } = await monitor.observe(`**one HAProxy**: ${leader}, etcd's leader, is lost`, () =>
      deleteServer(run.project.cloud, leader),
    );
    process.stderr.write(`${monitor.table.rows.at(-1)?.join(" | ") ?? ""}\n`);
    expect(failed).toBeLessThanOrEqual(IN_FLIGHT);
    expect(watched).toBeLessThan(30);
    const replacement = await monitor.observe("… and replaced, an apply", () => expectApply(run.project, run.first));
    expect(replacement.failed).toBe(0);
    await waitForAllMachines();
    await run.first.expectNoDiff();
  });

  describe.each(kinds)("$name", ({ name, choose }) => {
    step(
      "one apply switches the cluster to another kind of load balancer, and the next plan shows no changes",
      async () => {
        await run.first.synth({ ...file, loadBalancer: choose() });
        await monitor.observe(`**${name}**: the apply that makes it`, () => expectApply(run.project, run.first));
        await run.first.expectNoDiff();
      },
    );

    step("the API stays available while each server is switched off and on again", async () => {
      for (const machine of [...(await listServers(run.project.cloud)).keys()].sort()) {
        const { failed } = await monitor.observe(`${machine} is switched off`, () =>
          switchOff(run.project.cloud, machine),
        );
        await monitor.observe("… and on", () => switchOn(run.project.cloud, machine));
        await waitForAllMachines();
        // With an address each, a client may have to wait for the one that is gone.
        if (name !== kinds[0]?.name) expect(failed).toBeLessThanOrEqual(IN_FLIGHT);
      }
    });
  });

  step("a destroy leaves nothing", async () => {
    monitor.end();
    await destroyAndExpectEmpty(run);
    report(
      "machine-loss",
      file,
      "Three control planes. 200 calls a minute go through the cluster's name meanwhile, each over a new connection that tries one address after the other, as kubectl does. A watch begins anew when its connection ends; its seconds are those until it shows what was made after the event. A machine that is lost closes no connection. One that is switched off may end its services first. Octavia of the lab is a HAProxy that nobody can switch off.",
      monitor.table,
    );
  });

  const findLeader = async () => {
    for (const [name, address] of Object.entries(await neutron.getNodeAddresses(run.project.cloud, CONTROL_PLANES))) {
      // The leader's row has the same ID in the columns MEMBER and LEADER.
      if (/ ([0-9a-f]{16}) .* \1 /.test(await client.talosctl("-n", address, "etcd", "status"))) return name;
    }
    throw new Error("etcd has no leader");
  };

  /** Every machine serves the API: load balancers, and control planes, which do so with their own member of etcd only. */
  const waitForAllMachines = () =>
    waitUntil("all machines to run again", 300, async () => {
      const all = await listServers(run.project.cloud);
      const addresses = Object.values(await neutron.getNodeAddresses(run.project.cloud, [...all.keys()]));
      const probeServer = all.get(CONTROL_PLANES[0] ?? "")?.id ?? "";
      if (!addresses.every((address) => serverReaches(probeServer, address, 6443))) return undefined;
      return [...(await client.nodes()).values()].every(isReady) || undefined;
    });
});
