import type { ClusterFile } from "../../constructs/config/cluster";
import { CLUSTER } from "../lab/cluster";
import { OPERATOR } from "../lab/project";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { ApiCalls } from "./support/api-calls";
import { expectApply } from "./support/apply";
import { AvailabilityMonitor, IN_FLIGHT } from "./support/availability-monitor";
import { deleteServer, runOnLoadBalancer } from "./support/machines";
import { report } from "./support/report";
import { RESOLUTION } from "./support/steady-calls";
import * as neutron from "../support/neutron";

const WORKER = `${CLUSTER}-general-0`;
const NODES = [`${CLUSTER}-control-plane-0`, WORKER];
const BALANCERS = [`${CLUSTER}-lb-a`, `${CLUSTER}-lb-b`];
/** A kubelet renews its lease every ten seconds, and the monitor looks on for 15 after a failover. */
const MAX_LEASE_AGE_MS = 15_000;
/** Seconds without an answer that docs/load-balancer.md promises at most. */
const MAX_OUTAGE = { failover: 4, secondServer: 120 };

describe("two load balancers share a virtual address", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  let single: ClusterFile;
  let file: ClusterFile;
  let client: ClusterClient;
  let address: string;
  let monitor: AvailabilityMonitor;
  const leaseAges: { event: string; age: number }[] = [];

  const holder = async () => (await runOnLoadBalancer(run.project, "hostname")).trim();
  const nodeIds = async () => {
    const all = await listServers(run.project.cloud);
    return NODES.map((name) => all.get(name)?.id);
  };
  const readLeaseAge = async () => {
    const query = ["get", "lease", WORKER, "-n", "kube-node-lease", "-o", "jsonpath={.spec.renewTime}"];
    const renewed = await client.kubectl(...query);
    return Date.now() - Date.parse(renewed);
  };
  const observeFailover = async (event: string, happens: () => Promise<unknown>) => {
    const observation = await monitor.observe(event, happens);
    leaseAges.push({ event, age: await readLeaseAge() });
    expect(observation.longestOutage).toBeLessThanOrEqual(MAX_OUTAGE.failover + RESOLUTION);
    return observation;
  };

  step("a cluster with one load balancer is created", async () => {
    single = {
      ...run.file,
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: { general: { ...run.file.workers.general, count: 1 } },
    };
    await run.first.prepare(single);
    await expectApply(run.project, run.first);
    client = run.first.client();
    address = await neutron.getFloatingIp(run.project.cloud);
    monitor = new AvailabilityMonitor(run.project, client, new ApiCalls(address, client.kubeconfig));
  });

  step("adding a second load balancer keeps the floating IP and every node", async () => {
    const before = await nodeIds();
    file = { ...single, loadBalancer: { ...run.file.loadBalancer, count: 2, virtualAddress: true } };
    await run.first.synth(file);
    const { longestOutage } = await monitor.observe("1 → 2, an apply", async () => {
      await expectApply(run.project, run.first);
      // The worker has lost the API with the old server, and the apply must not end before it is back.
      expect(await readLeaseAge()).toBeLessThanOrEqual(MAX_LEASE_AGE_MS);
    });
    expect(longestOutage).toBeLessThanOrEqual(MAX_OUTAGE.secondServer);
    expect(await neutron.getFloatingIp(run.project.cloud)).toBe(address);
    expect(await nodeIds()).toEqual(before);
    expect([...(await listServers(run.project.cloud)).keys()].sort()).toEqual([...NODES, ...BALANCERS].sort());
    await run.first.expectNoDiff();
  });

  check("one of two load balancers holds the virtual address, and keepalived.conf lists both", async () => {
    expect(BALANCERS).toContain(await holder());
    const text = await runOnLoadBalancer(run.project, "cat /etc/keepalived/keepalived.conf");
    for (const name of BALANCERS) expect(text).toContain(`@^${name} `);
  });

  step("the virtual address fails over when either load balancer is deleted, and an apply recreates it", async () => {
    const lost = new Set<string>();
    while (lost.size < BALANCERS.length) {
      const name = await holder();
      expect(lost).not.toContain(name);
      lost.add(name);
      const { failed, watched } = await observeFailover(`${name}, which has the address, is lost`, () =>
        deleteServer(run.project.cloud, name),
      );
      expect(failed).toBeLessThanOrEqual(IN_FLIGHT);
      expect(watched).toBeLessThan(30);
      expect(await holder()).not.toBe(name);
      expect((await monitor.observe("it comes back, an apply", () => expectApply(run.project, run.first))).failed).toBe(
        0,
      );
      expect(await holder()).not.toBe(name);
    }
    expect([...lost].sort()).toEqual(BALANCERS);
    await run.first.expectNoDiff();
  });

  step("the virtual address fails over when HAProxy stops on a server that keeps running", async () => {
    const name = await holder();
    const { failed } = await observeFailover(`HAProxy of ${name} ends`, () =>
      runOnLoadBalancer(run.project, "systemctl stop haproxy"),
    );
    expect(await holder()).not.toBe(name);
    expect(failed).toBeLessThanOrEqual(IN_FLIGHT);
  });

  // A worker that is cut off turns NotReady only after 50 seconds, and may be back just before that.
  check("a worker without discovery keeps renewing its lease through each failover", () => {
    expect(leaseAges.filter(({ age }) => age <= MAX_LEASE_AGE_MS)).toEqual(leaseAges);
  });

  step("reconfiguring two load balancers fails no API call", async () => {
    file = {
      ...file,
      access: { ...run.file.access, ingress: [`${OPERATOR}/32`] },
      loadBalancer: { ...run.file.loadBalancer, count: 2, ingress: { pool: "general" } },
    };
    await run.first.synth(file);
    const { failed } = await monitor.observe("another configuration, an apply", () =>
      expectApply(run.project, run.first),
    );
    expect(failed).toBe(0);
    expect([...(await client.nodes()).values()].every(isReady)).toBe(true);
  });

  step("a destroy leaves nothing", async () => {
    monitor.end();
    await destroyAndExpectEmpty(run);
  });

  scenario.record(() => {
    report(
      "two-balancers",
      file,
      "One control plane and one worker. 200 calls a minute go through the floating IP meanwhile, each over a new connection. A watch begins anew when its connection ends; its seconds are those until it shows what was made after the event. A server that is deleted does not close its connections. They end when the client next sends something, which kubectl does after 30 seconds of silence.",
      monitor.table,
    );
  });
});
