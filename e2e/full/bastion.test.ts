import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { NEW_CLUSTERS } from "../../constructs/config/releases";
import { CLUSTER } from "../lab/cluster";
import { addImage, OPERATOR } from "../lab/project";
import { reaches } from "../lab/reach";
import { useRun } from "../lab/run";
import { takeInventory } from "../support/inventory";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { listServerGroups, readUserData, listServers } from "../support/nova";
import { probeMetadata } from "../support/pods";
import { createScenario } from "../support/scenario";
import { expectApply } from "./support/apply";
import { type Bastion, makeBastion } from "./support/bastion";
import { createExistingNetwork, type ExistingNetwork, type TeamNetwork } from "./support/existing-network";
import { makeZone, type OwnZone } from "./support/own-zone";
import { report } from "./support/report";
import * as neutron from "../support/neutron";

const CONTROL_PLANE = `${CLUSTER}-control-plane-0`;
const LOAD_BALANCER = `${CLUSTER}-lb`;
/** Of the load balancer; its user is not the usual one. */
const IMAGE = { name: "ubuntu-24.04", os_admin_user: "ubuntu" };
const TTL = 45;

describe("a cluster works with an external load balancer, a bastion and BIND", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  let nodeNetwork: ExistingNetwork;
  let front: TeamNetwork;
  let bastion: Bastion;
  let zone: OwnZone;
  let file: ClusterFile;
  let client: ClusterClient;
  let seconds: number;
  let address: string;

  step("the lab is set up with two networks on one router, a bastion, and a zone for signed updates", async () => {
    const { project, first } = run;
    nodeNetwork = await createExistingNetwork(project.cloud, "nodes", OPERATOR);
    front = await nodeNetwork.addNeighbour("front", "10.67.0.0/24");
    bastion = await makeBastion(project, front.id);
    zone = await makeZone(project, `${project.name}.test`, join(first.directory, "dns.key"));
    await addImage(project.cloud, IMAGE);
    file = buildDesired();
  });

  step("one apply through the bastion brings up a single Ready node", async () => {
    await run.first.prepare(file);
    ({ seconds } = await expectApply(run.project, run.first));
    client = run.first.client(apiName());
    address = await neutron.getFloatingIp(run.project.cloud);
    const nodes = await client.nodes();
    expect([...nodes].map(([name, node]) => [name, isReady(node)])).toEqual([[CONTROL_PLANE, true]]);
  });

  check("with a bastion, the operator reaches both APIs on the load balancer, but not SSH", async () => {
    expect(await Promise.all([6443, 50000, 22].map((port) => reaches(address, port)))).toEqual([true, true, false]);
  });

  check("the load balancer is in loadBalancer.network, and the node is in the cluster's network", async () => {
    const ports = await neutron.listPorts(run.project.cloud);
    expect(neutron.getPortAddress(ports.get(LOAD_BALANCER))).toMatch(/^10\.67\.0\./);
    expect(neutron.getPortAddress(ports.get(CONTROL_PLANE))).toMatch(/^10\.66\.0\./);
  });

  check("with packages: false, the load balancer's cloud-init installs no packages", async () => {
    const id = (await listServers(run.project.cloud)).get(LOAD_BALANCER)?.id ?? "";
    const firstBoot = await readUserData(run.project.admin, id);
    expect(firstBoot).toContain("haproxy.cfg");
    expect(firstBoot).not.toMatch(/^package/m);
  });

  check("the RFC 2136 zone has the API record and the wildcard record, with the configured TTL", async () => {
    const records = [`${TTL} ${address}`];
    expect(await zone.addresses(apiName())).toEqual(records);
    expect(await zone.addresses(`shop.apps.${apiName()}`)).toEqual(records);
    expect(await zone.addresses(`shop.${apiName()}`)).toEqual([]);
  });

  check("the RFC 2136 zone refuses an unsigned update", async () => {
    expect(await zone.updateWithoutKey(`other.${zone.name}`, "192.0.2.1")).toContain("REFUSED");
    expect(await zone.addresses(`other.${zone.name}`)).toEqual([]);
  });

  check("with metadataService: blocked, pods cannot reach the metadata service", async () => {
    const id = (await listServers(run.project.cloud)).get(CONTROL_PLANE)?.id ?? "";
    const answers = probeMetadata(id);
    expect(answers.length).toBeGreaterThan(1);
    expect(answers.map(({ status }) => status)).toEqual(answers.map(() => 0));
  });

  check("the control planes' server group has the configured policy, soft-anti-affinity", async () => {
    const groups = await listServerGroups(run.project.cloud);
    expect([...groups.values()].map(({ policy }) => policy)).toEqual(["soft-anti-affinity"]);
  });

  step("a plan of a cluster behind a bastion shows no changes", () => run.first.expectNoDiff());

  step("a destroy removes the DNS records, and leaves only the resources that existed before", async () => {
    await run.first.tofu("destroy", "-input=false", "-auto-approve");
    expect(await zone.addresses(apiName())).toEqual([]);
    expect(await zone.addresses(`shop.apps.${apiName()}`)).toEqual([]);
    await zone.delete();
    await bastion.delete();
    await nodeNetwork.delete();
    const { images, ...left } = await takeInventory(run.project.cloud);
    expect({ ...left, images: images?.filter((name) => name !== IMAGE.name) }).toEqual(run.before);
  });

  scenario.record(() => {
    report(
      "bastion",
      file,
      "One control plane in a network that exists; the load balancer is in another one, takes SSH from a bastion only, and has its name in a zone of BIND that wants signed updates.",
      {
        head: ["cluster", "nodes", "apply, in seconds"],
        rows: [["bastion, own network, `dns.kind: rfc2136`", "Ready", seconds]],
      },
    );
  });

  const apiName = () => `${CLUSTER}.team.${zone.name}`;

  const buildDesired = (): ClusterFile => ({
    ...run.file,
    domain: `team.${zone.name}`,
    talos: { version: NEW_CLUSTERS.talos, metadataService: "blocked" },
    network: { id: nodeNetwork.id, cidr: nodeNetwork.cidr, subnet: nodeNetwork.subnetId },
    loadBalancer: {
      ...run.file.loadBalancer,
      image: IMAGE.name,
      sshUser: IMAGE.os_admin_user,
      bastion: { host: bastion.address, user: bastion.user, port: bastion.port },
      network: front.name,
      floatingIpPool: "external",
      packages: false,
    },
    dns: { kind: "rfc2136", zone: zone.name, server: zone.server, keyFile: "dns.key", ttl: TTL, wildcard: "apps" },
    access: { ...run.file.access, ssh: [`${bastion.address}/32`] },
    controlPlane: { ...run.file.controlPlane, count: 1, serverGroupPolicy: "soft-anti-affinity" },
    workers: {},
  });
});
