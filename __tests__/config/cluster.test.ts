import { homedir } from "node:os";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { loadConfig, parseFile } from "../../constructs/load";
import { good } from "./good";

const resolveConfig = (file: ClusterFile) => parseFile(file).config;
const resolveSettings = (file: ClusterFile) => parseFile(file).settings;

const designate: ClusterFile = {
  ...good,
  network: { create: { externalNetwork: "public" } },
  dns: { kind: "designate" },
  access: { kubernetesApi: ["10.0.0.0/8"], talosApi: ["192.0.2.0/24"] },
};

test("defaults such as the FQDN, DNS zone and state path are derived from other keys", () => {
  const config = resolveConfig(designate);
  expect(config.fqdn).toBe("demo.k8s.example.org");
  expect(config.talos.contract).toBe("v1.13");
  expect(config.dns).toMatchObject({ zone: "k8s.example.org" });
  expect(config.access.ssh).toEqual(["192.0.2.0/24"]);
  expect(config.loadBalancer).toMatchObject({ floatingIpPool: "public" });
  expect(config.directories).toEqual({ talosconfig: "talosconfig/demo", kubeconfigs: "kubeconfigs" });
  expect(resolveSettings(designate).state).toMatchObject({ kind: "local", path: "terraform.demo.tfstate" });
});

test("~ in a path expands to the home directory of the user who runs synth", () => {
  const loadBalancer = { ...designate.loadBalancer, sshPrivateKeyFile: "~/.ssh/id_ed25519" };
  const config = resolveConfig({ ...designate, loadBalancer });
  expect(config.loadBalancer).toMatchObject({ sshPrivateKeyFile: join(homedir(), ".ssh", "id_ed25519") });
});

test("Talos and Kubernetes versions get a leading v if it is missing", () => {
  const config = resolveConfig({ ...designate, talos: { version: "1.12.3" }, kubernetes: { version: "1.33.0" } });
  expect(config.talos).toMatchObject({ version: "v1.12.3", contract: "v1.12" });
  expect(config.kubernetes.version).toBe("v1.33.0");
});

test("a custom S3 endpoint turns on path-style addressing", () => {
  const state = { kind: "s3", bucket: "states" } as const;
  expect(resolveSettings({ ...designate, state }).state).toMatchObject({
    pathStyle: false,
    key: "demo/terraform.tfstate",
  });
  expect(
    resolveSettings({ ...designate, state: { ...state, endpoint: "https://s3.example.org" } }).state,
  ).toMatchObject({
    pathStyle: true,
  });
});

test("a load balancer in another network gets a floating IP only if floatingIpPool is set", () => {
  const other = { ...designate.loadBalancer, network: "front" };
  const file = { ...designate, network: { create: { externalNetwork: "public", router: "main" } } };
  expect(resolveConfig({ ...file, loadBalancer: other }).loadBalancer).toMatchObject({ floatingIpPool: undefined });
  const both = { ...other, floatingIpPool: "public" };
  expect(resolveConfig({ ...file, loadBalancer: both }).loadBalancer).toMatchObject({ floatingIpPool: "public" });
});

test("nodes are spread over zones round-robin, and fill server groups in order", () => {
  const { controlPlane, workers } = loadConfig(join(__dirname, "..", "fixtures", "full.yaml")).config;
  expect(controlPlane.nodes.map(({ name, zone, group }) => [name, zone, group])).toEqual([
    ["full-control-plane-0", "az1", 0],
    ["full-control-plane-1", "az2", 0],
    ["full-control-plane-2", "az1", 0],
    ["full-control-plane-3", "az2", 1],
    ["full-control-plane-4", "az1", 1],
  ]);
  expect(workers[0]?.nodes.map(({ group }) => group)).toEqual([0, 0, 0, 1, 1, 1, 2]);
  expect(workers[0]?.nodes[0]?.zone).toBeUndefined();
});

test("the order of pools does not depend on their order in the file", () => {
  const pool = { count: 1, flavor: "m1.large" };
  const names = (workers: ClusterFile["workers"]) =>
    resolveConfig({ ...designate, workers }).workers.map(({ name }) => name);
  expect(names({ b: pool, a: pool })).toEqual(names({ a: pool, b: pool }));
});

test.each([
  [undefined, 7, 1],
  [3, 7, 3],
  ["30%", 7, 2],
  ["10%", 7, 1],
  ["100%", 7, 7],
  ["50%", 0, 1],
])("maxUnavailable %s in a pool of %i workers lets %i change at once", (maxUnavailable, count, atOnce) => {
  const workers = { general: { count, flavor: "m1.large", maxUnavailable } };
  expect(resolveConfig({ ...designate, workers }).workers.map((pool) => pool.maxUnavailable)).toEqual([atOnce]);
});

test("keys that only the stack needs are parsed into settings, separate from the cluster's config", () => {
  const { config, settings } = parseFile({ ...designate, openstack: { cloud: "example", region: "a", tags: ["t"] } });
  expect(settings).toMatchObject({ cloud: "example", region: "a", providers: { openstack: "~> 3.4" } });
  expect(config).not.toHaveProperty("state");
  expect(config.openstack).toEqual({
    detachPorts: false,
    keepPersistentVolumes: true,
    serverGroupSize: 5,
    tags: ["t"],
  });
});
