import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { Checkout } from "../lab/checkout";
import { CLUSTER, getFqdn } from "../lab/cluster";
import type { LabProject } from "../lab/project";
import { useRun } from "../lab/run";
import { resolveVersions } from "../lab/versions";
import { takeInventory } from "../support/inventory";
import { ClusterClient, isReady } from "../support/kubernetes";
import { listServerGroups } from "../support/nova";
import { createScenario } from "../support/scenario";
import { expectApply } from "./support/apply";
import { OWN_POD_NETWORK } from "./support/own-pod-network";
import { report } from "./support/report";
import * as neutron from "../support/neutron";

const CONTROL_PLANE = `${CLUSTER}-control-plane-0`;
const MTU = 1400;
const STATE = "kept/state/one.tfstate";
const DIRECTORIES = { talosconfig: "kept/talos", kubeconfigs: "kept/kube" };

describe("a cluster works with a local state, custom paths and no pod network", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  let operator: LabProject;
  let checkout: Checkout;
  let file: ClusterFile;
  let client: ClusterClient;
  let seconds: number;

  step("a cluster file with openstack.cloud synthesizes and initializes without OS_CLOUD", async () => {
    operator = { ...run.project, commands: run.project.commands.without("OS_CLOUD") };
    checkout = new Checkout(operator, "own");
    file = {
      ...run.file,
      openstack: { cloud: run.project.name },
      providers: { openstack: resolveVersions(run.file).openstack, null: "~> 3.2.0" },
      network: { create: { ...run.file.network.create, mtu: MTU } },
      controlPlane: { ...run.file.controlPlane, count: 1, serverGroupPolicy: "soft-affinity" },
      workers: {},
      cni: { kind: "none" },
      state: { kind: "local", path: STATE },
      directories: DIRECTORIES,
    };
    await checkout.prepare(file);
  });

  step("one apply brings up a control plane without a pod network", async () => {
    ({ seconds } = await expectApply(operator, checkout));
    client = new ClusterClient(operator.commands, {
      kubeconfig: join(checkout.directory, DIRECTORIES.kubeconfigs, `kubeconfig-${getFqdn(run.project)}`),
      talosconfig: join(checkout.directory, DIRECTORIES.talosconfig, "talosconfig"),
    });
    const nodes = await client.nodes();
    expect([...nodes].map(([name, node]) => [name, isReady(node)])).toEqual([[CONTROL_PLANE, false]]);
  });

  step("with cni.kind none, the node becomes Ready and runs pods once your own pod network is installed", async () => {
    const manifest = join(checkout.directory, "own-pod-network.yaml");
    writeFileSync(manifest, OWN_POD_NETWORK);
    await client.kubectl("apply", "-f", manifest);
    await client.wait(180, "--for=condition=Ready", `node/${CONTROL_PLANE}`);
    await client.wait(180, "--for=condition=Ready", "pod", "-n", "kube-system", "-l", "k8s-app=kube-dns");
  });

  check("the state, secrets and credentials are written only to the configured paths", () => {
    const state = JSON.parse(checkout.read(STATE)) as { resources: unknown[] };
    expect(state.resources.length).toBeGreaterThan(10);
    expect(run.project.bucket.keys()).toEqual([]);
    expect(readdirSync(join(checkout.directory, DIRECTORIES.talosconfig))).toContain("secrets.yaml");
    expect([checkout.talosconfigDir, checkout.kubeconfigsDir].filter(existsSync)).toEqual([]);
  });

  check("the lock file has the provider version constraints of the cluster file", () => {
    const lock = readFileSync(join(checkout.stack, ".terraform.lock.hcl"), "utf8");
    const constraints = Array.from(lock.matchAll(/constraints = "(.*)"/g), ([, constraint]) => constraint);
    expect(constraints.sort()).toEqual([file.providers?.openstack, file.providers?.null].sort());
  });

  check("the node has the MTU of its network", async () => {
    const [address = ""] = Object.values(await neutron.getNodeAddresses(run.project.cloud, [CONTROL_PLANE]));
    expect(Number(await client.talosctl("-n", address, "read", "/sys/class/net/eth0/mtu"))).toBe(MTU);
  });

  check("the control planes' server group has the configured policy, soft-affinity", async () => {
    const groups = await listServerGroups(run.project.cloud);
    expect([...groups.values()].map(({ policy }) => policy)).toEqual(["soft-affinity"]);
  });

  step("with a local state, a plan shows no changes, and a destroy leaves nothing in the cloud", async () => {
    await checkout.expectNoDiff();
    await checkout.tofu("destroy", "-input=false", "-auto-approve");
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
  });

  scenario.record(() => {
    report(
      "own-files",
      file,
      "One control plane. State, secrets and credentials are files of the operator's machine; the pod network is installed by hand after the apply.",
      {
        head: ["cluster", "nodes", "apply, in seconds"],
        rows: [["local state, `cni.kind: none`", "Ready by hand", seconds]],
      },
    );
  });
});
