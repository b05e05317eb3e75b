import { Resource } from "@cdktf/provider-null/lib/resource";
import type { ClusterFile } from "../../constructs/config/cluster";
import { CloudProvider } from "../../constructs/talos/cloud-provider";
import { getValueAt, type Json } from "../../runtime/common/json";
import { createClusterApi, createTestNode } from "../support/api";
import { listAddresses, buildFile, getStepInput, findOnly, synth, synthCluster } from "../support/synth";

const CLIENTS = { access: { kubernetesApi: ["10.0.0.0/8"], talosApi: ["10.0.0.0/8"], nodePorts: ["10.0.0.0/24"] } };
const buildProviderFile = (cloudProvider: ClusterFile["cloudProvider"], changes: Partial<ClusterFile> = {}) =>
  buildFile({ ...CLIENTS, cloudProvider, ...changes });
const synthProvider = (cloudProvider: ClusterFile["cloudProvider"], changes?: Partial<ClusterFile>) =>
  findOnly(
    synth((stack) => {
      const nodes = [createTestNode("control-plane")];
      new CloudProvider(stack, "provider", {
        api: createClusterApi(stack, nodes),
        config: buildProviderFile(cloudProvider, changes).config,
        node: { portId: "port" },
        cloud: { projectId: "p1", region: "north" },
        provider: () => ({ cloud: "prod", endpoints: {} }),
        bootstrap: new Resource(stack, "bootstrap"),
        dependsOn: [new Resource(stack, "ready")],
      });
    }),
    "null_resource",
    "provider",
  );

test("the cloud provider resource exists only when a component is enabled", () => {
  const changed = (cloudProvider: ClusterFile["cloudProvider"]) =>
    listAddresses(synthCluster(buildProviderFile(cloudProvider))).filter((address) => /cloud.provider/.test(address));
  expect(changed(undefined)).toEqual([]);
  expect(changed({ renewal: 3 })).toEqual([]);
  expect(changed({ volumes: {} })).toContain("null_resource.cloud_provider");
});

test("the cloud-provider step runs again when its section changes, and gets credentials only as a path", () => {
  const getTrigger = (cloudProvider: ClusterFile["cloudProvider"]) =>
    (synthProvider(cloudProvider)["triggers"] as { wanted: string }).wanted;
  const all = [
    { volumes: {} },
    { volumes: {}, renewal: 1 },
    { volumes: { maxPerNode: 3 } },
    { volumes: { credentialsFile: "keys/cinder.yaml" } },
    { volumes: { classes: { fast: { type: "ssd" } } } },
    { loadBalancers: {} },
    { loadBalancers: { floatingIpPool: "other" } },
  ];
  expect(new Set(all.map(getTrigger)).size).toBe(all.length);
  expect(getStepInput(synthProvider(all[3]), "cloud-provider")).toMatchObject({
    volumes: { credentialsFile: "../../../keys/cinder.yaml" },
  });
});

test("the cloud-provider step runs again when a pool's zone changes, but not when the pool grows", () => {
  const getTrigger = (count: number, zone: string) =>
    synthProvider({ volumes: {} }, { workers: { general: { count, flavor: "m1.large", zones: [zone] } } })["triggers"];
  expect(getTrigger(1, "az1")).toEqual(getTrigger(2, "az1"));
  expect(getTrigger(1, "az1")).not.toEqual(getTrigger(1, "az2"));
});

test("the cloud-provider step gets the zones of empty pools, and an empty zone where Nova chooses", () => {
  const workers = { spare: { count: 0, flavor: "m1.large", zones: ["az3"] } };
  expect(getStepInput(synthProvider({ volumes: {} }, { workers }), "cloud-provider")).toMatchObject({
    poolZones: ["", "az3"],
  });
});

test("the cloud-provider step runs again after a restore", () => {
  expect(synthProvider({ volumes: {} })["lifecycle"]).toEqual({ replace_triggered_by: ["null_resource.bootstrap"] });
});

test("the cloud-provider step gets the provider's cloud and the objects of enabled components only", () => {
  const input = getStepInput(synthProvider({ volumes: {} }), "cloud-provider");
  expect(input).toMatchObject({ cloud: "prod", region: "north", project: "p1", port: "port" });
  expect(input).not.toHaveProperty("loadBalancers");
  const kinds = (objects: readonly Json[] = []) => objects.map((object) => getValueAt(object, ["kind"]));
  expect(kinds(input.volumes?.objects)[0]).toBe("Namespace");
  expect(kinds(input.volumes?.classes)).toEqual(["StorageClass", "VolumeSnapshotClass"]);
});
