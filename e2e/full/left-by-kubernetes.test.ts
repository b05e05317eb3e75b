import type { ClusterFile } from "../../constructs/config/cluster";
import { CLUSTER } from "../lab/cluster";
import { OPERATOR } from "../lab/project";
import { useRun } from "../lab/run";
import { type Inventory, takeInventory } from "../support/inventory";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { expectApply } from "./support/apply";
import { createExistingNetwork } from "./support/existing-network";
import { switchOff } from "./support/machines";
import {
  createIsolatedSubnet,
  deleteService,
  findClusterSubnet,
  makeClaim,
  makeService,
  type ServiceResources,
} from "./support/made-by-kubernetes";
import { report, secondsSince } from "./support/report";

/** Its name begins like the cluster's. */
const NEIGHBOUR = `${CLUSTER}_2`;

describe("a destroy removes what Kubernetes has made in the cloud, and nothing of another cluster", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let file: ClusterFile;
  let before: Inventory;
  /** The Service of another installer's cluster with the same name, and the project without it. */
  let namesake: ServiceResources;
  let withoutNamesake: Inventory;

  const expectLeft = async (volumes: readonly string[], snapshots: readonly string[]) => {
    expect(await takeInventory(run.project.cloud)).toEqual({
      ...before,
      volumes: [...(before["volumes"] ?? []), ...volumes].sort(),
      "volume snapshots": [...(before["volume snapshots"] ?? []), ...snapshots].sort(),
    });
  };

  /** Destroys the cluster; the result is what OpenTofu printed. */
  const destroy = async (what: string): Promise<string> => {
    const start = Date.now();
    const output = await run.first.tofu("destroy", "-input=false", "-auto-approve");
    rows.push([what, secondsSince(start)]);
    return output;
  };

  step("the lab is set up with a Service and a volume that belong to another cluster", async () => {
    const { cloud } = run.project;
    await makeService(cloud, NEIGHBOUR, await createIsolatedSubnet(cloud, "neighbour"));
    await makeClaim(cloud, NEIGHBOUR, "neighbour");
  });

  step("the lab is set up with a load balancer of an unrelated cluster that has the same name", async () => {
    const { cloud } = run.project;
    const { subnetId } = await createExistingNetwork(cloud, "namesake", OPERATOR);
    withoutNamesake = await takeInventory(cloud);
    namesake = await makeService(cloud, CLUSTER, { subnetId, isRouted: true }, "ingress");
    before = await takeInventory(cloud);
  });

  step("a plan shows no changes after Kubernetes creates load balancers and a volume", async () => {
    file = {
      ...run.file,
      controlPlane: { ...run.file.controlPlane, count: 1, schedulable: true },
      workers: {},
    };
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    const { cloud } = run.project;
    const place = await findClusterSubnet(cloud, CLUSTER);
    await makeService(cloud, CLUSTER, place);
    await makeService(cloud, "kubernetes", { ...place, isRouted: false });
    await makeClaim(cloud, CLUSTER, "kept");
    await run.first.expectNoDiff();
  });

  step("a destroy keeps the cluster's PersistentVolume and snapshot, and prints how to delete the volume", async () => {
    const output = await destroy("the cluster runs");
    expect(output).toMatch(
      /volume kept-volume \(1 GiB, default\/data\) stays; if no other cluster needs it: openstack volume delete /,
    );
    expect(output).toContain(`kube_service_${CLUSTER}_default_ingress stays, since it is in another network`);
    // Without a load balancer, nothing tells whose floating IP and security group of a cluster "kubernetes" these are.
    await removeOfKubernetes();
    await expectLeft(["kept-volume"], ["kept-snapshot"]);
  });

  step("the load balancer of an unrelated cluster with the same name survives the destroy", async () => {
    const { cloud } = run.project;
    expect(await cloud.get("load-balancer", `/v2/lbaas/loadbalancers/${namesake.loadBalancer}`)).toMatchObject({
      loadbalancer: { provisioning_status: "ACTIVE" },
    });
    expect(await cloud.get("network", `/v2.0/floatingips/${namesake.floatingIp}`)).toMatchObject({
      floatingip: { port_id: namesake.port },
    });
    // Beside it, the next destroy would delete no volume.
    await deleteService(cloud, namesake);
    before = withoutNamesake;
  });

  step("with keepPersistentVolumes: false, a destroy of a stopped cluster deletes only its own volume", async () => {
    await run.first.prepare({ ...file, openstack: { ...file.openstack, keepPersistentVolumes: false } });
    await expectApply(run.project, run.first);
    const { cloud } = run.project;
    await makeService(cloud, CLUSTER, await findClusterSubnet(cloud, CLUSTER));
    await makeClaim(cloud, CLUSTER, "deleted");
    for (const name of (await listServers(cloud)).keys()) await switchOff(cloud, name);
    await destroy("all servers are off");
    await expectLeft(["kept-volume"], ["kept-snapshot"]);
    report(
      "left-by-kubernetes",
      file,
      "One control plane, a load balancer with a floating IP, a volume and a snapshot, made with the names and the metadata of OpenStack's cloud controller and of Cinder's storage driver.",
      { head: ["`tofu destroy` while", "s"], rows },
    );
  });

  /** Deletes what the destroy may not touch. */
  const removeOfKubernetes = async () => {
    const { cloud } = run.project;
    for (const [path, key] of [
      ["floatingips", "floatingips"],
      ["security-groups", "security_groups"],
    ] as const) {
      const all = await cloud.get<Record<string, { id: string; description: string }[]>>(
        ...(["network", `/v2.0/${path}?project_id=${cloud.projectId}`] as const),
      );
      for (const { id, description } of all[key] ?? []) {
        if (description.endsWith(" cluster kubernetes")) await cloud.send("DELETE", "network", `/v2.0/${path}/${id}`);
      }
    }
  };
});
