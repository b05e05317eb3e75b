import type { ClusterFile } from "../../constructs/config/cluster";
import {
  findAll,
  type Body,
  buildFile,
  getStepInput,
  getBlockName,
  findOnly,
  type StackJson,
  synthCluster,
} from "../support/synth";

const STEP = "remove-made-by-kubernetes";
const CLEANUP = "terraform_data.made_by_kubernetes";
const CREATED = { create: { externalNetwork: "public" } };

const synthStack = (changes: Partial<ClusterFile> = {}): StackJson => synthCluster(buildFile(changes));
const getCleanup = (json: StackJson): Body => findOnly(json, "terraform_data", "made_by_kubernetes");
const getDependencies = ({ depends_on: before = [] }: Body) => before as readonly string[];

test.each([
  ["a new network", CREATED],
  ["an existing network", { name: "nodes" }],
])("in %s, the cleanup of Kubernetes' cloud resources runs after all ports and servers are destroyed", (_, network) => {
  const json = synthStack({ network });
  for (const type of ["openstack_networking_port_v2", "openstack_compute_instance_v2"]) {
    const without = Object.entries(findAll(json, type)).filter(([, body]) => !getDependencies(body).includes(CLEANUP));
    expect(without.map(([name]) => name)).toEqual([]);
  }
});

test("the cleanup of Kubernetes' cloud resources runs before a new network and its router are destroyed", () => {
  const json = synthStack({ network: CREATED });
  const network = getBlockName(json, "openstack_networking_network_v2");
  expect(getCleanup(json)["input"]).toMatchObject({ network: `\${openstack_networking_network_v2.${network}.id}` });
  expect(getDependencies(getCleanup(json))).toEqual([
    `openstack_networking_subnet_v2.${getBlockName(json, "openstack_networking_subnet_v2")}`,
    `openstack_networking_router_interface_v2.${getBlockName(json, "openstack_networking_router_interface_v2")}`,
  ]);
});

test("the cleanup step gets an existing network as existing_network, not as a network to free", () => {
  expect(getCleanup(synthStack({ network: { name: "nodes" } }))["input"]).toMatchObject({
    network: "",
    existing_network: expect.stringMatching(/^\$\{data\.openstack_networking_network_v2\..*\.id\}$/) as string,
  });
});

test("the cleanup step gets a security group of the cluster, from which it derives the cluster's age", () => {
  expect(getCleanup(synthStack())["input"]).toMatchObject({
    group: expect.stringMatching(/^\$\{openstack_networking_secgroup_v2\..*\.id\}$/) as string,
  });
});

test("the cleanup step runs only at destroy and gets the provider's cloud and endpoints", () => {
  const endpoints = { loadBalancer: "https://lb.example.org/v2.0" };
  const json = synthStack({ openstack: { cloud: "example", provider: { endpoints } }, timeouts: { octavia: 7 } });
  expect((getCleanup(json)["provisioner"] as readonly Body[])[0]).toMatchObject({ "local-exec": { when: "destroy" } });
  expect(getStepInput(getCleanup(json), STEP)).toEqual({
    cluster: "demo",
    clusterMarker: `terraform_data.${getBlockName(json, "terraform_data", "whole")}`,
    cloud: "example",
    endpoints: { "load-balancer": "https://lb.example.org/v2.0/" },
    region: "${self.input.region}",
    project: "${self.input.project}",
    network: "${self.input.network}",
    existingNetwork: '${try(self.input.existing_network, "")}',
    group: '${try(self.input.group, "")}',
    keepVolumes: true,
    timeoutSeconds: 7,
  });
});

test("keepPersistentVolumes: false makes the cleanup step delete volumes", () => {
  const json = synthStack({ openstack: { keepPersistentVolumes: false } });
  expect(getStepInput(getCleanup(json), STEP).keepVolumes).toBe(false);
});

test("the cleanup resource has no replace trigger, so it cannot run while the cluster exists", () => {
  expect(getCleanup(synthStack())).not.toHaveProperty("triggers_replace");
});
