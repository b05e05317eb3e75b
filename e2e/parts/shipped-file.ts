import { copyFileSync, existsSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import type { ClusterFile } from "../../constructs/config/cluster";
import { Checkout } from "../lab/checkout";
import {
  buildFlannelFile,
  buildShippedFile,
  CLUSTER,
  CONTROL_PLANES,
  getFqdn,
  NODES,
  TALOS_IMAGE,
  WORKERS,
} from "../lab/cluster";
import { recordVersions } from "../lab/ran";
import { useRunWith } from "../lab/run";
import { extractNeedles, readPublicOutputs, search } from "../lab/secrets";
import { STATE_KEY } from "../lab/state";
import { registerWorkloadChecks } from "../promises";
import { countDaysLeft, decodePem, fetchServerCertificate } from "../support/certificates";
import { takeInventory } from "../support/inventory";
import { type ClusterClient, getInternalAddress, isReady } from "../support/kubernetes";
import { createScenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import * as neutron from "../support/neutron";

interface Kubeconfig {
  readonly clusters: readonly { cluster: { server: string; "certificate-authority-data": string } }[];
  readonly users: readonly { user: { "client-certificate-data": string } }[];
}

interface Talosconfig {
  readonly context: string;
  readonly contexts: Readonly<Record<string, { endpoints: string[]; nodes: string[]; ca: string; crt: string }>>;
}

const readKubeconfig = (path: string) => parse(readFileSync(path, "utf8")) as Kubeconfig;
const readTalosconfig = (path: string) => parse(readFileSync(path, "utf8")) as Talosconfig;

/** Applies the shipped file with this pod network, checks everything that it promises, and destroys it. */
export function registerShippedFileTests(cni: "cilium" | "flannel"): void {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRunWith<ClusterFile>(cni === "cilium" ? buildShippedFile : buildFlannelFile, scenario);
  let client: ClusterClient;

  step("one apply brings up 3 control planes and 2 workers", async () => {
    await run.first.prepare(run.file);
    await run.first.tofu("apply", "-input=false", "-auto-approve");
    client = run.first.client();
  });

  check("kubectl lists five Ready nodes, each with the address of its Neutron port", async () => {
    const nodes = await client.nodes();
    const addresses = await neutron.getNodeAddresses(run.project.cloud, NODES);
    expect([...nodes.keys()].sort()).toEqual([...NODES].sort());
    expect(NODES.filter((name) => !isReady(nodes.get(name)))).toEqual([]);
    expect(Object.fromEntries(NODES.map((name) => [name, getInternalAddress(nodes.get(name))]))).toEqual(addresses);
    const kubeconfig = readKubeconfig(client.kubeconfig);
    expect(kubeconfig.clusters.map(({ cluster }) => cluster.server)).toEqual([`https://${getFqdn(run.project)}:6443`]);
    process.stdout.write(await client.kubectl("get", "nodes", "-o", "wide"));
  });

  check("every node has the node-role label of its role", async () => {
    const nodes = await client.nodes();
    for (const name of NODES) {
      const role = `node-role.kubernetes.io/${WORKERS.includes(name) ? "worker" : "control-plane"}`;
      expect(Object.keys(nodes.get(name)?.metadata.labels ?? {})).toContain(role);
    }
  });

  check("talosctl reaches every node with the written talosconfig, through the load balancer", async () => {
    const config = readTalosconfig(client.talosconfig);
    const addresses = await neutron.getNodeAddresses(run.project.cloud, NODES);
    expect(config.contexts[config.context]).toMatchObject({
      endpoints: [getFqdn(run.project)],
      nodes: CONTROL_PLANES.map((name) => addresses[name]),
    });
    expect((await client.talosctl("version", "--short")).match(/NODE:/g)).toHaveLength(CONTROL_PLANES.length);
    for (const name of NODES) {
      expect(await client.talosctl("-n", addresses[name] ?? "", "get", "hostname")).toContain(name);
    }
  });

  check("the certificates on ports 6443 and 50000 are valid for the floating IP and the DNS name", async () => {
    const address = await neutron.getFloatingIp(run.project.cloud);
    const kubernetesCa = readKubeconfig(client.kubeconfig).clusters[0]?.cluster["certificate-authority-data"];
    const talos = readTalosconfig(client.talosconfig);
    for (const [port, ca] of [
      [6443, kubernetesCa],
      [50000, talos.contexts[talos.context]?.ca],
    ] as const) {
      const certificate = await fetchServerCertificate(address, port, decodePem(ca ?? ""));
      expect(certificate.checkHost(getFqdn(run.project))).toBe(getFqdn(run.project));
      expect(certificate.checkIP(address)).toBe(address);
    }
  });

  check("the admin certificate expires in 90 days, and kubeconfig and talosconfig have mode 0600", () => {
    const certificate = readKubeconfig(client.kubeconfig).users[0]?.user["client-certificate-data"];
    expect(Math.abs(countDaysLeft(certificate ?? "") - 90)).toBeLessThan(0.1);
    for (const path of [client.kubeconfig, client.talosconfig]) expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  check("no cluster secret or client key appears in the state, cdktf.out or the logs", () => {
    const secrets = [
      ...extractNeedles(run.first.read("talosconfig", CLUSTER, "secrets.yaml")),
      ...extractNeedles(readFileSync(client.talosconfig, "utf8"), (path) => path.endsWith(".key")),
      ...extractNeedles(readFileSync(client.kubeconfig, "utf8"), (path) => path.endsWith("client-key-data")),
    ];
    expect(new Set(secrets.map(({ what }) => what.replace(/.*\./, "")))).toContain("client-key-data");
    expect(search(readPublicOutputs(run.project, run.first), secrets)).toEqual([]);
  });

  registerWorkloadChecks(
    scenario,
    () => ({ client, directory: run.project.directory }),
    () => run.project,
    { hasPolicies: cni === "cilium" },
  );

  check("the tested versions are recorded in e2e/ran.json", () => recordVersions(client, run.first.stack, run.file));

  step("a plan right after the first apply shows no changes", () => run.first.expectNoDiff());

  step("a plan in a fresh clone that has only the state shows no changes", async () => {
    const clone = new Checkout(run.project, "clone");
    await clone.prepare(run.file);
    await clone.expectNoDiff();
    expect(existsSync(clone.talosconfigDir)).toBe(false);
  });

  step("npm run access restores a working kubeconfig in a fresh clone that has secrets.yaml", async () => {
    const clone = new Checkout(run.project, "restored");
    await clone.prepare(run.file);
    mkdirSync(clone.talosconfigDir, { recursive: true, mode: 0o700 });
    copyFileSync(join(run.first.talosconfigDir, "secrets.yaml"), join(clone.talosconfigDir, "secrets.yaml"));
    const text = await run.project.commands.run("npm", ["run", "access"], { cwd: clone.directory });
    expect(text).toMatch(/kubeconfig expires .*\((89|90) days\)/);
    const nodes = await clone.client().nodes();
    expect(nodes.size).toBe(NODES.length);
    await clone.expectNoDiff();
  });

  check("etcd has the three control planes as voting members", async () => {
    // Talos adds one member at a time, and lets each learn for a minute or two before it votes.
    await waitUntil("three voting members of etcd", 400, async () => {
      const members = await client.talosctl("-n", await firstAddress(), "etcd", "members");
      const voters = members.split("\n").filter((line) => /\sfalse\s*$/.test(line));
      return CONTROL_PLANES.every((name) => voters.some((line) => line.includes(name))) ? voters : undefined;
    });
  });

  step("a destroy with protect=false leaves only the Talos image behind", async () => {
    await run.first.tofu("destroy", "-input=false", "-auto-approve", "-var=protect=false", "-suppress-forget-errors");
    const images = [...(run.before["images"] ?? []), TALOS_IMAGE].sort();
    expect(await takeInventory(run.project.cloud)).toEqual({ ...run.before, images });
    expect(JSON.parse(run.project.bucket.get(STATE_KEY) ?? "")).toMatchObject({ resources: [] });
  });

  const firstAddress = async () => {
    const addresses = await neutron.getNodeAddresses(run.project.cloud, CONTROL_PLANES);
    return addresses[`${CLUSTER}-control-plane-0`] ?? "";
  };
}
