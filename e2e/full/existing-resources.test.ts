import type { ClusterFile } from "../../constructs/config/cluster";
import { NEW_CLUSTERS } from "../../constructs/config/releases";
import { CLUSTER, getFqdn } from "../lab/cluster";
import { addImage, OPERATOR } from "../lab/project";
import { useRun } from "../lab/run";
import { bumpVersion } from "../lab/versions";
import { takeInventory } from "../support/inventory";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { listServerGroups, type Server, listServers } from "../support/nova";
import { probeMetadata } from "../support/pods";
import { createScenario } from "../support/scenario";
import { apply, expectApply } from "./support/apply";
import { createExistingNetwork, type ExistingNetwork } from "./support/existing-network";
import { report } from "./support/report";
import * as neutron from "../support/neutron";

const CONTROL_PLANE = `${CLUSTER}-control-plane-0`;
const WORKER = `${CLUSTER}-general-0`;
/** Talos images that somebody has uploaded. */
const IMAGES = ["talos of the team", "talos of the cloud"] as const;
/** Object of the state. */
const STATE = "teams/one.tfstate";
/** The patch release after the default one, and addresses that are not the default ones. */
const KUBERNETES = {
  version: bumpVersion(NEW_CLUSTERS.kubernetes, "patch"),
  podCidr: "10.200.0.0/16",
  serviceCidr: "10.201.0.0/20",
};

describe("a cluster uses an existing image and network, by name and by ID", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let network: ExistingNetwork;
  let byName: ClusterFile;
  let byId: ClusterFile;
  let client: ClusterClient;
  let made: Server | undefined;

  step("the lab is set up with an existing network and two existing images", async () => {
    network = await createExistingNetwork(run.project.cloud, "team", OPERATOR);
    for (const name of IMAGES) await addImage(run.project.cloud, { name, lab_machine: "talos" });
    byName = namedFile();
  });

  step("an apply with an existing image and network, by name, succeeds without waiting for Ready nodes", async () => {
    await run.first.prepare(byName);
    const objects = new Set<string>();
    const applied = await apply(run.project, run.first, [], ({ text }) => {
      if (text.includes(": Creating...")) for (const key of run.project.bucket.keys()) objects.add(key);
    });
    expect(applied).toMatchObject({ code: 0 });
    expect(applied.text).toContain("cni.waitForReady is false: not waiting until the nodes are Ready");
    // Another one would be the lock.
    expect([...objects]).toEqual([STATE]);
    client = run.first.client();
    await client.wait(180, "--for=condition=Ready", `node/${CONTROL_PLANE}`);
    made = (await listServers(run.project.cloud)).get(CONTROL_PLANE);
    rows.push(["image and network by name, one control plane", "Ready", applied.seconds]);
  });

  check("the control plane boots from the named image, in the named network", async () => {
    expect(made?.image).toMatchObject({ id: await imageId(IMAGES[0]) });
    expect((await neutron.listPorts(run.project.cloud)).get(CONTROL_PLANE)).toMatchObject({ network_id: network.id });
  });

  check("without a config drive, the metadata service answers the node", () => {
    expect(made?.config_drive).toBe("");
    const answers = probeMetadata(made?.id ?? "");
    expect(answers.map(({ status }) => status)).toContain(200);
  });

  check("Kubernetes has the version, pod CIDR and service CIDR of the cluster file", async () => {
    const node = (await client.nodes()).get(CONTROL_PLANE);
    expect(node?.status.nodeInfo.kubeletVersion).toBe(KUBERNETES.version);
    expect(await client.kubectl("version")).toContain(`Server Version: ${KUBERNETES.version}`);
    expect(await client.kubectl("get", "service", "kubernetes", "-o", "jsonpath={.spec.clusterIP}")).toBe("10.201.0.1");
    await client.wait(120, "--for=condition=Ready", "pod", "-n", "kube-system", "-l", "k8s-app=kube-dns");
    const addresses = ["-l", "k8s-app=kube-dns", "-o", "jsonpath={.items[*].status.podIP}"];
    for (const address of (await client.kubectl("get", "pods", "-n", "kube-system", ...addresses)).split(" ")) {
      expect(address).toMatch(/^10\.200\./);
    }
  });

  check("names under the DNS wildcard resolve to the load balancer, and other subdomains do not resolve", async () => {
    const address = await neutron.getFloatingIp(run.project.cloud);
    const resolve = async (name: string) =>
      (await run.project.commands.run("dig", ["+short", `${name}.${getFqdn(run.project)}`, "A"])).trim();
    expect(await resolve("shop.apps")).toBe(address);
    expect(await resolve("shop")).toBe("");
  });

  step("an apply with an existing image and network, by ID, adds a Ready worker", async () => {
    byId = {
      ...byName,
      image: { id: await imageId(IMAGES[1]) },
      network: { id: network.id },
      workers: { general: { ...run.file.workers.general, count: 1, serverGroupPolicy: "none" } },
    };
    await run.first.synth(byId);
    const { seconds } = await expectApply(run.project, run.first);
    await client.wait(180, "--for=condition=Ready", `node/${WORKER}`);
    expect([...(await client.nodes()).values()].map(isReady)).toEqual([true, true]);
    rows.push(["the same by ID, a worker more", "Ready", seconds]);
  });

  check("a new worker boots from the changed image, and the control plane keeps its server", async () => {
    const all = await listServers(run.project.cloud);
    expect(all.get(WORKER)?.image).toMatchObject({ id: await imageId(IMAGES[1]) });
    expect(all.get(CONTROL_PLANE)).toMatchObject({ id: made?.id, image: made?.image });
    expect((await neutron.listPorts(run.project.cloud)).get(WORKER)).toMatchObject({ network_id: network.id });
  });

  check(
    "control planes get a server group with their policy, and a pool with the policy none gets no group",
    async () => {
      const groups = [...(await listServerGroups(run.project.cloud)).values()];
      expect(groups.map(({ policy, members }) => [policy, members])).toEqual([["affinity", [made?.id]]]);
    },
  );

  step("a plan shows no changes, and a destroy keeps the existing network and images", async () => {
    await run.first.expectNoDiff();
    await run.first.tofu("destroy", "-input=false", "-auto-approve");
    await network.delete();
    const images = [...(run.before["images"] ?? []), ...IMAGES].sort();
    expect(await takeInventory(run.project.cloud)).toEqual({ ...run.before, images });
  });

  scenario.record(() => {
    report(
      "existing-resources",
      byName,
      "Network and images exist. The machine config comes from the metadata service alone; Kubernetes has another version and other addresses than by default.",
      { head: ["cluster", "nodes", "apply, in seconds"], rows },
    );
  });

  const imageId = async (name: string): Promise<string> => {
    const { images } = await run.project.cloud.get<{ images: { id: string; name: string }[] }>("image", "/v2/images");
    return images.find((image) => image.name === name)?.id ?? "";
  };

  const namedFile = (): ClusterFile => ({
    ...run.file,
    talos: { ...run.file.talos, configDrive: false },
    kubernetes: KUBERNETES,
    image: { name: IMAGES[0] },
    network: { name: network.name, cidr: network.cidr },
    loadBalancer: { ...run.file.loadBalancer, floatingIpPool: "external" },
    dns: { ...run.file.dns, wildcard: "apps" },
    controlPlane: { ...run.file.controlPlane, count: 1, serverGroupPolicy: "affinity" },
    workers: {},
    cni: { kind: "flannel", waitForReady: false },
    state: { ...run.file.state, key: STATE, lockFile: false },
  });
});
