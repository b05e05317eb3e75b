import type { ClusterFile } from "../../constructs/config/cluster";
import { CLUSTER } from "../lab/cluster";
import { OPERATOR } from "../lab/project";
import { useRun } from "../lab/run";
import { takeInventory } from "../support/inventory";
import { getInternalAddress } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createResource, findId } from "../support/openstack";
import { createScenario } from "../support/scenario";
import { expectApply } from "./support/apply";
import {
  createExistingNetwork,
  type ExistingNetwork,
  findExternalNetwork,
  type TeamNetwork,
} from "./support/existing-network";
import { report } from "./support/report";
import * as neutron from "../support/neutron";

const WORKER = `${CLUSTER}-general-0`;
/** What a controller in the cluster would announce. */
const PAIR = "10.0.0.200";
/** Of the worker, for whoever knows it by that; the network is made without it in its pool. */
const ADDRESS = "10.77.0.50";

describe("a cluster uses an existing router, resources by ID and shared ports", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  let team: ExistingNetwork;
  let front: TeamNetwork;
  let monitoring: string;
  let controller: string;
  let storage: string;
  let file: ClusterFile;
  let seconds: number;

  step("the lab is set up with a router, routed and isolated networks, and two security groups", async () => {
    team = await createExistingNetwork(run.project.cloud, "team", OPERATOR);
    front = await team.addNeighbour("front", "10.67.0.0/24");
    monitoring = await securityGroup("monitoring");
    controller = await securityGroup("controller");
    storage = await makeInNeutron("network", "networks", { name: "storage" });
    for (const [name, cidr] of [
      ["offices", "10.69.0.0/24"],
      ["disks", "10.68.0.0/24"],
    ]) {
      await makeInNeutron("subnet", "subnets", { network_id: storage, name, ip_version: 4, cidr, gateway_ip: null });
    }
  });

  step(
    "one apply brings up a cluster behind an existing router, with the load balancer in another network",
    async () => {
      const external = (await findExternalNetwork(run.project.cloud)) ?? "";
      const flavorOf = ({ flavor }: { readonly flavor: string }) =>
        findId(run.project.cloud, "compute", "/flavors", "flavors", flavor);
      const { general } = run.file.workers;
      file = {
        ...run.file,
        network: {
          create: { ...run.file.network.create, externalNetwork: external, router: "team", portSecurity: true },
        },
        loadBalancer: {
          ...run.file.loadBalancer,
          flavor: await flavorOf(run.file.loadBalancer),
          network: front.id,
          floatingIpPool: external,
        },
        access: {
          ...run.file.access,
          nodePorts: [front.cidr],
          rules: [
            { protocol: 4 },
            { to: "workers", protocol: 112 },
            { to: "controlPlanes", protocol: "tcp", port: 179, endPort: 180, from: [front.cidr] },
          ],
        },
        controlPlane: {
          ...run.file.controlPlane,
          flavor: await flavorOf(run.file.controlPlane),
          count: 1,
          securityGroups: ["monitoring"],
          addressPairs: [`${PAIR}/32`],
        },
        workers: {
          general: {
            ...general,
            flavor: await flavorOf(general),
            count: 1,
            securityGroups: ["monitoring"],
            addresses: { [WORKER]: ADDRESS },
            networks: [{ name: "disks", network: "storage", subnet: "disks", portSecurity: false }],
          },
        },
        openstack: { tags: false },
      };
      await run.first.prepare(file);
      ({ seconds } = await expectApply(run.project, run.first));
    },
  );

  check("Neutron has the security group rules from access.nodePorts and access.rules", async () => {
    expect(await neutron.listRules(run.project.cloud)).toEqual(
      expect.arrayContaining([
        `${CLUSTER}-nodes ingress IPv4 tcp 30000-32767 ${front.cidr}`,
        `${CLUSTER}-nodes ingress IPv4 udp 30000-32767 ${front.cidr}`,
        `${CLUSTER}-nodes ingress IPv4 4 all ${CLUSTER}-nodes`,
        `${CLUSTER}-workers ingress IPv4 112 all ${CLUSTER}-nodes`,
        `${CLUSTER}-control-plane ingress IPv4 tcp 179-180 ${front.cidr}`,
      ]),
    );
  });

  check("a worker's port is in the nodes and workers security groups, and in the pool's extra group", async () => {
    const names = await neutron.listGroupNames(run.project.cloud);
    const groups = (await worker()).security_groups.map((id) => names.get(id));
    expect(groups.sort()).toEqual([`${CLUSTER}-nodes`, `${CLUSTER}-workers`, "monitoring"]);
  });

  check("a worker has its fixed address as InternalIP, and a second port in the storage network", async () => {
    const ports = await neutron.listPorts(run.project.cloud);
    const [own, further] = [ports.get(WORKER), ports.get(`${WORKER}-disks`)];
    expect(neutron.getPortAddress(own)).toBe(ADDRESS);
    expect(neutron.getPortAddress(further)).toMatch(/^10\.68\.0\./);
    expect(further?.port_security_enabled).toBe(false);
    expect(further?.device_id).toBe((await listServers(run.project.cloud)).get(WORKER)?.id);
    expect(getInternalAddress((await run.first.client().nodes()).get(WORKER))).toBe(ADDRESS);
  });

  step("a plan shows no changes after a controller adds a security group and an address pair to a port", async () => {
    await run.first.expectNoDiff();
    const { id, security_groups: groups } = await worker();
    await run.project.cloud.send("PUT", "network", `/v2.0/ports/${id}`, {
      port: { security_groups: [...groups, controller], allowed_address_pairs: [{ ip_address: PAIR }] },
    });
    await run.first.expectNoDiff();
  });

  step("removing the last rule for workers detaches only the workers security group from their ports", async () => {
    const rules = (file.access.rules ?? []).filter(({ to }) => to !== "workers");
    await run.first.prepare({ ...file, access: { ...file.access, rules } });
    await expectApply(run.project, run.first);
    const { security_groups: groups } = await worker();
    expect(groups).toEqual(expect.arrayContaining([monitoring, controller]));
    const names = await neutron.listGroupNames(run.project.cloud);
    expect(groups.map((id) => names.get(id))).not.toContain(`${CLUSTER}-workers`);
  });

  step("changing a pool's securityGroups keeps the group and the address pair that a controller added", async () => {
    const { general } = file.workers ?? {};
    if (general === undefined) throw new Error("the cluster has no pool general");
    await run.first.prepare({ ...file, workers: { general: { ...general, securityGroups: [] } } });
    await expectApply(run.project, run.first);
    const { security_groups: groups, allowed_address_pairs: pairs } = await worker();
    expect(groups).toContain(controller);
    expect(groups).not.toContain(monitoring);
    expect(pairs).toMatchObject([{ ip_address: PAIR }]);
  });

  step("a destroy leaves only the existing router, networks and security groups", async () => {
    await run.first.tofu("destroy", "-input=false", "-auto-approve");
    for (const id of [monitoring, controller]) {
      await run.project.cloud.send("DELETE", "network", `/v2.0/security-groups/${id}`);
    }
    await run.project.cloud.send("DELETE", "network", `/v2.0/networks/${storage}`);
    await team.delete();
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
  });

  scenario.record(() => {
    report(
      "networks",
      file,
      "One control plane and one worker in a network that is made behind a team's router, the load balancer in another one behind it. The worker has a fixed address, and is in a third network. Flavors and networks are named by their IDs; nothing has tags.",
      {
        head: ["cluster", "nodes", "apply, in seconds"],
        rows: [["an existing router, networks and flavors by ID", "Ready", seconds]],
      },
    );
  });

  const securityGroup = (name: string) => makeInNeutron("security_group", "security-groups", { name });

  /** Makes something in Neutron by hand; its ID. */
  function makeInNeutron(kind: string, path: string, body: object): Promise<string> {
    return createResource(run.project.cloud, "network", `/v2.0/${path}`, { [kind]: body });
  }

  async function worker(): Promise<neutron.Port> {
    const port = (await neutron.listPorts(run.project.cloud)).get(WORKER);
    if (port === undefined) throw new Error(`${WORKER} has no port`);
    return port;
  }
});
