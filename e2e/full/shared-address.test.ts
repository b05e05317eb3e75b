import type { ClusterFile } from "../../constructs/config/cluster";
import { CLUSTER, CONTROL_PLANES } from "../lab/cluster";
import { OPERATOR } from "../lab/project";
import { hasAddress } from "../lab/reach";
import { useRun } from "../lab/run";
import { takeInventory } from "../support/inventory";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import { ApiCalls } from "./support/api-calls";
import { expectApply } from "./support/apply";
import { createExistingNetwork, type ExistingNetwork } from "./support/existing-network";
import { deleteServer, switchOff, switchOn } from "./support/machines";
import { addPrivateRoute } from "./support/private-route";
import { report } from "./support/report";
import { callDuring, RESOLUTION } from "./support/steady-calls";
import * as neutron from "../support/neutron";

/**
 * Seconds without an answer that docs/load-balancer.md promises at most. A lost holder's lease in etcd lasts 60 seconds, which begin
 * anew if etcd has to elect a leader.
 */
const MAX_OUTAGE = { shutdown: 5, loss: 70 };

describe("control planes share a virtual address, without a load balancer", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  let team: ExistingNetwork;
  let removeRoute: (() => void) | undefined;
  let file: ClusterFile;
  let client: ClusterClient;
  let seconds: number;
  const outages: (string | number)[][] = [];

  /** The control plane that has the address now; undefined while none has it. */
  const holder = async () => {
    const shared = neutron.getPortAddress((await neutron.listPorts(run.project.cloud)).get(`${CLUSTER}-lb`));
    const all = await listServers(run.project.cloud);
    return CONTROL_PLANES.find((name) => hasAddress(all.get(name)?.id ?? "", shared));
  };
  /** Calls the API while the holder goes, until another control plane answers; returns the one that went. */
  const takeOver = async (what: string, maxOutage: number, go: typeof switchOff) => {
    const before = (await holder()) ?? "";
    expect(CONTROL_PLANES).toContain(before);
    const calls = new ApiCalls(await neutron.getFloatingIp(run.project.cloud), client.kubeconfig);
    const { longestOutage } = await callDuring(calls, async () => {
      await go(run.project.cloud, before);
      expect(await waitUntil("another control plane to have the address", 180, holder)).not.toBe(before);
      await waitUntil("the API to answer again", 60, async () => (await calls.call()) || undefined);
    });
    outages.push([what, longestOutage]);
    expect(longestOutage).toBeLessThanOrEqual(maxOutage + RESOLUTION);
    return before;
  };

  step("the lab is set up with an existing network that is routed from the operator's machine", async () => {
    team = await createExistingNetwork(run.project.cloud, "team", OPERATOR);
    removeRoute = addPrivateRoute(team.cidr, await neutron.getRouterAddress(run.project.cloud));
  });

  step("one apply brings up three control planes, one of which holds the virtual address", async () => {
    file = {
      ...run.file,
      network: { name: team.name, cidr: team.cidr },
      loadBalancer: { kind: "none", virtualAddress: true, floatingIpPool: "external" },
      controlPlane: { ...run.file.controlPlane, schedulable: true },
      workers: {},
    };
    await run.first.prepare(file);
    ({ seconds } = await expectApply(run.project, run.first));
    client = run.first.client();
    const nodes = await client.nodes();
    expect([...nodes.keys()].sort()).toEqual(CONTROL_PLANES);
    expect([...nodes.values()].filter((node) => !isReady(node))).toEqual([]);
    expect(await holder()).toBeDefined();
    await run.first.expectNoDiff();
  });

  step("the virtual address moves to another control plane when its holder is switched off", async () => {
    const before = await takeOver("shuts down", MAX_OUTAGE.shutdown, switchOff);
    const switchedOn = Date.now();
    await switchOn(run.project.cloud, before);
    // After so short a stop, the Node may never have ceased to be Ready.
    await waitUntil(`the new kubelet of ${before} to report Ready`, 300, async () => {
      const query = 'jsonpath={range .status.conditions[?(@.type=="Ready")]}{.status} {.lastHeartbeatTime}{end}';
      const [status, heartbeat = ""] = (await client.kubectl("get", "node", before, "-o", query)).split(" ");
      return (status === "True" && Date.parse(heartbeat) > switchedOn) || undefined;
    });
    // The next step needs this member for the majority.
    const address = neutron.getPortAddress((await neutron.listPorts(run.project.cloud)).get(before));
    await waitUntil(
      `etcd of ${before} to be healthy`,
      300,
      async () => /^HEALTH +OK/m.test(await client.talosctl("-n", address, "service", "etcd")) || undefined,
    );
  });

  step("the virtual address moves to another control plane when its holder is lost", async () => {
    await takeOver("is lost", MAX_OUTAGE.loss, deleteServer);
  });

  step("a destroy leaves only the existing network behind", async () => {
    await run.first.tofu("destroy", "-input=false", "-auto-approve");
    await team.delete();
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
    report(
      "shared-address",
      file,
      "Three control planes in a network that exists, with a floating IP on the address that they share. Nova presses the power button of the one that has it, and later deletes the next one; calls of the Kubernetes API go on meanwhile, each over a connection of its own.",
      {
        head: ["cluster", "nodes", "apply, in seconds"],
        rows: [["`loadBalancer.kind: none`, `virtualAddress`", "Ready", seconds]],
      },
      { head: ["the holder of the address", "longest time without an answer, in seconds"], rows: outages },
    );
  });

  afterAll(() => {
    removeRoute?.();
  });
});
