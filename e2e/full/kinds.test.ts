import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { CLUSTER, getFqdn } from "../lab/cluster";
import { OPERATOR } from "../lab/project";
import { useRun } from "../lab/run";
import { decodePem, fetchServerCertificate } from "../support/certificates";
import { takeInventory } from "../support/inventory";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { createScenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import { apply, expectApply } from "./support/apply";
import { createExistingNetwork, type ExistingNetwork } from "./support/existing-network";
import { OctaviaLoadBalancer, parsePortForward, type PortForward } from "./support/octavia";
import { HEADER_POD, readFirstBytes, renderHeaderService } from "./support/proxy-protocol";
import { setRecord } from "./support/records";
import { report } from "./support/report";
import * as neutron from "../support/neutron";

const NODES = [`${CLUSTER}-control-plane-0`, `${CLUSTER}-general-0`];
/** Without it, nodes find each other by nothing but the API's address. */
const NO_DISCOVERY = { cluster: { discovery: { enabled: false } } };
/** What ingress is behind. */
const NODE_PORTS = { httpNodePort: 30090, httpsNodePort: 30453 };
/** What stands before the cluster's name in the records that it needs. */
const RECORDS = ["", "*.apps."];

describe("the APIs work without DNS, and behind an external load balancer", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let network: ExistingNetwork;
  let unnamed: ClusterFile;
  let file: ClusterFile;
  let client: ClusterClient;
  let front: OctaviaLoadBalancer;

  /** One control plane and one worker in a network that exists, discovery off, open to this machine alone. */
  const smallCluster = (changes: Partial<ClusterFile>): ClusterFile => ({
    ...run.file,
    network: { name: network.name, cidr: network.cidr },
    controlPlane: { ...run.file.controlPlane, count: 1 },
    workers: { general: { ...run.file.workers.general, count: 1 } },
    patches: { global: [...run.file.patches.global, NO_DISCOVERY] },
    ...changes,
  });
  const expectReady = async () => {
    const nodes = await client.nodes();
    expect([...nodes.keys()].sort()).toEqual(NODES);
    expect(NODES.filter((name) => !isReady(nodes.get(name)))).toEqual([]);
  };

  describe("dns.kind none, with a floating IP on an existing network", () => {
    let address: string;

    step("the lab is set up with an existing network and router", async () => {
      network = await createExistingNetwork(run.project.cloud, "team", OPERATOR);
    });

    step("with dns.kind none and discovery off, one apply brings up Ready nodes", async () => {
      unnamed = smallCluster({
        domain: undefined,
        dns: { kind: "none" },
        loadBalancer: { ...run.file.loadBalancer, floatingIpPool: "external" },
      });
      await run.first.prepare(unnamed);
      const { seconds } = await expectApply(run.project, run.first);
      client = run.first.client(CLUSTER);
      address = await neutron.getFloatingIp(run.project.cloud);
      await expectReady();
      rows.push(["`dns.kind: none`, floating IP on an existing network", "Ready", seconds]);
    });

    check(
      "with dns.kind none, the kubeconfig, the talosconfig and the API certificate use the floating IP",
      async () => {
        const view = JSON.parse(await client.kubectl("config", "view", "--raw", "-o", "json")) as {
          clusters: { cluster: { server: string; "certificate-authority-data": string } }[];
        };
        const cluster = view.clusters[0]?.cluster;
        expect(cluster?.server).toBe(`https://${address}:6443`);
        const certificate = await fetchServerCertificate(
          address,
          6443,
          decodePem(cluster?.["certificate-authority-data"] ?? ""),
        );
        expect(certificate.checkIP(address)).toBe(address);
        expect(await client.talosctl("config", "info")).toContain(address);
        expect(await client.talosctl("version", "--short")).toContain("NODE:");
      },
    );

    step("with dns.kind none, a plan shows no changes, and npm run access writes a working kubeconfig", async () => {
      await run.first.expectNoDiff();
      const text = await run.project.commands.run("npm", ["run", "access"], { cwd: run.first.directory });
      expect(text).toMatch(/kubeconfig expires/);
      await expectReady();
    });

    step("a destroy leaves only the existing network behind", async () => {
      await run.first.tofu("destroy", "-input=false", "-auto-approve");
      await network.delete();
      expect(await takeInventory(run.project.cloud)).toEqual(run.before);
    });
  });

  describe("loadBalancer.kind external, with an existing Octavia load balancer", () => {
    step("the lab is set up with an external load balancer that has no backends", async () => {
      network = await createExistingNetwork(run.project.cloud, "team", OPERATOR);
      front = await OctaviaLoadBalancer.create(run.project.cloud, "front", network.subnetId);
      await front.listen(6443, 50000, 80, 443);
    });

    step("DNS records for the API and for ingress are pointed at the external load balancer", async () => {
      for (const name of RECORDS) await setRecord(run.project, `${name}${getFqdn(run.project)}`, [front.publicAddress]);
    });

    step(
      "the apply prints the backends for the external load balancer, and completes once they are added",
      async () => {
        file = smallCluster({
          loadBalancer: {
            kind: "external",
            addresses: [front.publicAddress],
            nodeAddress: front.address,
            sources: [network.cidr],
            ingress: { pool: "general", ...NODE_PORTS },
          },
          access: { ...run.file.access, ingress: [`${OPERATOR}/32`] },
          dns: { kind: "external", wildcard: "apps" },
        });
        await run.first.prepare(file);
        const desired: PortForward[] = [];
        let adding = Promise.resolve();
        const applied = await apply(run.project, run.first, [], ({ text }) => {
          const one = parsePortForward(text);
          if (one === undefined) return;
          desired.push(one);
          adding = adding.then(() => front.add(one));
        });
        await adding;
        expect(applied).toMatchObject({ code: 0 });
        const addresses = await neutron.getNodeAddresses(run.project.cloud, NODES);
        const [controlPlane, worker] = NODES.map((name) => addresses[name] ?? "");
        expect(desired).toEqual([
          { port: 6443, backends: [`${controlPlane}:6443`] },
          { port: 50000, backends: [`${controlPlane}:50000`] },
          { port: 80, backends: [`${worker}:${NODE_PORTS.httpNodePort}`] },
          { port: 443, backends: [`${worker}:${NODE_PORTS.httpsNodePort}`] },
        ]);
        client = run.first.client();
        await expectReady();
        rows.push(["`loadBalancer.kind: external`, Octavia in front", "Ready", applied.seconds]);
      },
    );

    check("with an external load balancer, the nodes are the only servers", async () => {
      const { servers } = await takeInventory(run.project.cloud);
      expect(servers).toEqual(NODES);
    });

    check("a pod responds on ports 80 and 443 of the external load balancer, under the wildcard name", async () => {
      const manifest = join(run.first.directory, "header.yaml");
      writeFileSync(
        manifest,
        [HEADER_POD, renderHeaderService(NODE_PORTS.httpNodePort, NODE_PORTS.httpsNodePort)].join("---"),
      );
      await client.kubectl("apply", "-f", manifest);
      await client.wait(120, "--for=condition=Ready", "pod/header");
      const [address = ""] = (
        await run.project.commands.run("dig", ["+short", `shop.apps.${getFqdn(run.project)}`])
      ).split("\n");
      for (const port of [80, 443]) {
        const output = await waitUntil(
          `port ${port} to reach the pod`,
          60,
          async () => (await readFirstBytes(address, port)) || undefined,
        );
        // Of this machine's own, with nothing before them.
        expect(output).toMatch(/^(2e){28}$/);
      }
    });

    step("a plan shows no changes, and a destroy keeps the external load balancer and its network", async () => {
      await run.first.expectNoDiff();
      await run.first.tofu("destroy", "-input=false", "-auto-approve");
      for (const name of RECORDS) await setRecord(run.project, `${name}${getFqdn(run.project)}`, []);
      await front.delete();
      await network.delete();
      expect(await takeInventory(run.project.cloud)).toEqual(run.before);
    });
  });

  afterAll(() => {
    if (!scenario.passed()) return;
    report(
      "kinds",
      file,
      "One control plane and one worker each; discovery is off, and the access lists name the operator only.",
      {
        head: ["cluster", "nodes", "apply, in seconds"],
        rows,
      },
    );
  });
});
