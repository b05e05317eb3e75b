import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { CLUSTER } from "../lab/cluster";
import { OPERATOR } from "../lab/project";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { takeInventory } from "../support/inventory";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { ApiCalls } from "./support/api-calls";
import { expectApply } from "./support/apply";
import { addFloatingIp } from "./support/existing-network";
import { expectOperatorInHeader, HEADER_POD, renderHeaderService } from "./support/proxy-protocol";
import { report } from "./support/report";
import { callDuring } from "./support/steady-calls";
import * as neutron from "../support/neutron";

const INGRESS = { pool: "general", httpNodePort: 30081, httpsNodePort: 30444, proxyProtocol: true };
const NODES = [`${CLUSTER}-control-plane-0`, `${CLUSTER}-general-0`];
/** Seconds without an answer that docs/load-balancer.md gives at most for a switch of the kind. */
const MAX_OUTAGE = 120;

describe("the APIs work behind Octavia, behind HAProxy, and without a load balancer", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const made: (string | number)[][] = [];
  const switched: (string | number)[][] = [];
  let file: ClusterFile;
  let single: ClusterFile;
  let client: ClusterClient;
  let address: string;
  let nodeIds: readonly (string | undefined)[];
  let own: Awaited<ReturnType<typeof addFloatingIp>>;

  const expectReady = async (names: readonly string[]) => {
    const nodes = await client.nodes();
    expect([...nodes.keys()].sort()).toEqual(names);
    expect(names.filter((name) => !isReady(nodes.get(name)))).toEqual([]);
    await run.first.expectNoDiff();
  };
  const idsOfNodes = async () => {
    const found = await listServers(run.project.cloud);
    return NODES.map((name) => found.get(name)?.id);
  };
  const listListenerPorts = async () => {
    const { listeners } = await run.project.cloud.get<{ listeners: { protocol_port: number }[] }>(
      "load-balancer",
      "/v2/lbaas/listeners",
    );
    return listeners.map(({ protocol_port: port }) => port).sort((a, b) => a - b);
  };

  step("one apply brings up one control plane and one worker behind Octavia", async () => {
    file = {
      ...run.file,
      loadBalancer: { kind: "octavia", floatingIpPool: "external", ingress: INGRESS },
      access: { ...run.file.access, ingress: [`${OPERATOR}/32`] },
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: { general: { ...run.file.workers.general, count: 1, labels: { "example.org/tier": "general" } } },
    };
    await run.first.prepare(file);
    const { seconds } = await expectApply(run.project, run.first);
    client = run.first.client();
    await expectReady(NODES);
    address = await neutron.getFloatingIp(run.project.cloud);
    nodeIds = await idsOfNodes();
    expect(Object.keys(Object.fromEntries(await listServers(run.project.cloud))).sort()).toEqual(NODES);
    made.push(["`loadBalancer.kind: octavia`", "Ready", seconds]);
  });

  step("Octavia passes the client's address to a pod by the PROXY protocol, on ports 80 and 443", async () => {
    const path = join(run.project.directory, "header.yaml");
    writeFileSync(path, [HEADER_POD, renderHeaderService(INGRESS.httpNodePort, INGRESS.httpsNodePort)].join("---"));
    await client.kubectl("apply", "-f", path);
    await client.wait(120, "--for=condition=Ready", "pod/header");
    await expectOperatorInHeader(address);
  });

  step("removing ingress from a running Octavia and adding it again fails no API call", async () => {
    const withoutIngress: ClusterFile = {
      ...file,
      loadBalancer: { kind: "octavia", floatingIpPool: "external" },
      access: run.file.access,
    };
    for (const [desired, ports] of [
      [withoutIngress, [6443, 50000]],
      [file, [80, 443, 6443, 50000]],
    ] as const) {
      await run.first.synth(desired);
      const { failed } = await callDuring(new ApiCalls(address, client.kubeconfig), async () => {
        await expectApply(run.project, run.first);
      });
      expect([failed, await listListenerPorts()]).toEqual([0, ports]);
      await expectReady(NODES);
    }
    await expectOperatorInHeader(address);
  });

  step("switching from Octavia to HAProxy keeps the floating IP and the nodes", async () => {
    await switchLoadBalancer("octavia to haproxy", {
      ...file,
      loadBalancer: { ...run.file.loadBalancer, ingress: INGRESS },
    });
  });

  step("switching from HAProxy back to Octavia keeps the floating IP and the nodes", async () => {
    await switchLoadBalancer("haproxy to octavia", file);
  });

  step("a destroy leaves nothing behind", async () => {
    await destroyAndExpectEmpty(run);
  });

  step("a single node without a load balancer serves the API on an existing floating IP", async () => {
    own = await addFloatingIp(run.project.cloud);
    single = {
      ...run.file,
      loadBalancer: { kind: "none", floatingIp: own.address },
      controlPlane: { ...run.file.controlPlane, count: 1, schedulable: true },
      workers: {},
    };
    await run.first.prepare(single);
    const { seconds } = await expectApply(run.project, run.first);
    await expectReady(NODES.slice(0, 1));
    expect(await new ApiCalls(own.address, client.kubeconfig).call()).toBe(true);
    made.push(["`loadBalancer.kind: none`, `floatingIp`", "Ready", seconds]);
  });

  step("a destroy keeps the existing floating IP, and removes everything else", async () => {
    await run.first.tofu("destroy", "-input=false", "-auto-approve");
    expect((await takeInventory(run.project.cloud))["floating IPs"]).toEqual([own.address]);
    await run.project.cloud.send("DELETE", "network", `/v2.0/floatingips/${own.id}`);
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
    report(
      "octavia",
      file,
      "Calls of the Kubernetes API, each over a connection of its own, while another kind takes over the address. Octavia of the lab makes no amphora that boots, so a real one takes longer.",
      { head: ["cluster", "nodes", "apply, in seconds"], rows: made },
      { head: ["change", "apply, in seconds", "longest time without an answer, in seconds"], rows: switched },
    );
  });

  const switchLoadBalancer = async (what: string, desired: ClusterFile) => {
    await run.first.synth(desired);
    const calls = new ApiCalls(address, client.kubeconfig);
    let over = false;
    const watching = calls.measureOutage(() => over);
    const { seconds } = await expectApply(run.project, run.first);
    over = true;
    const outage = await watching;
    switched.push([what, seconds, Math.ceil(outage)]);
    expect(outage).toBeLessThan(MAX_OUTAGE);
    expect(await calls.call()).toBe(true);
    expect(await neutron.getFloatingIp(run.project.cloud)).toBe(address);
    expect(await idsOfNodes()).toEqual(nodeIds);
    // The lab's nodes have no discovery, so they were not Ready without the load balancer: the apply must have waited.
    await expectReady(NODES);
    await expectOperatorInHeader(address);
  };
});
