import { isDeepStrictEqual } from "node:util";
import { parse } from "yaml";
import { renderClusterFile } from "../../../bin/lib/init/cluster-text";
import type { Offer } from "../../../bin/lib/init/offer";
import { type Answers, applyDefaults } from "../../../bin/lib/init/questions";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { NEW_CLUSTERS } from "../../../constructs/config/releases";
import { loadText, parseFile } from "../../../constructs/load";
import { updateAt, type KeyPath } from "../../../runtime/common/json";

const buildFlavor = (name: string, ram: number, disk = 40) => ({ id: name, name, vcpus: 4, ram, disk });
const buildNetwork = (name: string, isExternal: boolean, isOwn: boolean) => ({
  id: `id-of-${name}`,
  name,
  "router:external": isExternal,
  isOwn,
  cidrs: ["10.0.7.0/24"],
});
const cloud: Offer = {
  flavors: [buildFlavor("small", 2048), buildFlavor("huge", 65536), buildFlavor("large", 8192)],
  networks: [
    buildNetwork("public", true, false),
    buildNetwork("nodes", false, true),
    buildNetwork("shared", false, false),
  ],
  images: ["cirros", "debian-9", "debian-12", "ubuntu-24.04"],
  keyPairs: ["ops"],
  zones: ["az1", "az2", "az3"],
  volumeZones: ["nova"],
  balancers: ["ovn"],
  domains: ["example.org", "k8s.example.org"],
  address: "198.18.0.7/32",
};

const renderText = (given: Partial<Answers> = {}, offer = cloud) =>
  renderClusterFile(applyDefaults(given, offer), offer, { root: "..", cloud: undefined });
const buildFile = (given?: Partial<Answers>, offer?: Offer) => parse(renderText(given, offer)) as ClusterFile;

test("init defaults to what the cloud offers, the smallest sufficient flavor and the newest Debian", () => {
  expect(buildFile()).toEqual({
    name: "demo",
    domain: "example.org",
    talos: { version: NEW_CLUSTERS.talos },
    kubernetes: { version: NEW_CLUSTERS.kubernetes },
    network: { create: { externalNetwork: "public" } },
    loadBalancer: { flavor: "small", image: "debian-12", keyPair: "ops" },
    dns: { kind: "designate" },
    controlPlane: { flavor: "large", zones: ["az1", "az2", "az3"] },
    workers: { general: { count: 2, flavor: "large", zones: ["az1", "az2", "az3"] } },
    access: { kubernetesApi: ["198.18.0.7/32"], talosApi: ["198.18.0.7/32"] },
  });
});

test("init turns single addresses into /32 networks", () => {
  expect(buildFile({ access: "203.0.113.7, 198.18.0.0/15 198.51.100.9" }).access.talosApi).toEqual([
    "203.0.113.7/32",
    "198.18.0.0/15",
    "198.51.100.9/32",
  ]);
});

test("init adds root volumes for diskless flavors, and omits zones that Cinder lacks", () => {
  const diskless = { ...cloud, flavors: [buildFlavor("large", 8192, 0)] };
  expect(buildFile({}, diskless)).toMatchObject({
    loadBalancer: { rootVolume: { sizeGiB: 20 } },
    controlPlane: { flavor: "large", rootVolume: { sizeGiB: 20 } },
  });
  expect(renderText({}, diskless)).not.toContain("zones");
});

test("init adds a floating IP for the project's own network, but not for a shared one", () => {
  expect(buildFile({ network: "nodes" })).toMatchObject({
    network: { name: "nodes", cidr: "10.0.7.0/24" },
    loadBalancer: { floatingIpPool: "public" },
  });
  expect(buildFile({ network: "shared" }).loadBalancer).not.toHaveProperty("floatingIpPool");
});

test("init chooses Designate if the cloud has the domain's zone, and external DNS otherwise", () => {
  expect(buildFile({ domain: "prod.k8s.example.org" }).dns).toEqual({ kind: "designate", zone: "k8s.example.org" });
  expect(buildFile({ domain: "example.com" }).dns).toEqual({ kind: "external" });
  expect(buildFile({ domain: "none" })).not.toHaveProperty("domain");
});

const VARIANTS: readonly Partial<Answers>[] = [
  {},
  { domain: "none", network: "nodes", "control-planes": "1" },
  { domain: "prod.example.org", image: "ubuntu-24.04" },
  { "load-balancer": "octavia", workers: "0", zones: "any" },
  { "load-balancer": "none", network: "shared", domain: "example.com" },
  { volumes: "yes", "service-load-balancers": "yes", state: "https://s3.example.org" },
  { "load-balancer": "octavia", network: "nodes", "service-load-balancers": "yes" },
];

test.each(VARIANTS)("the file that init writes for %p is valid, and repeats no default", (given) => {
  const resolved = loadText(renderText(given), "cluster.yaml");
  const isRedundant = (path: KeyPath) => {
    try {
      return isDeepStrictEqual(parseFile(updateAt(buildFile(given), path, () => undefined) as ClusterFile), resolved);
    } catch {
      return false;
    }
  };
  expect(listPaths(buildFile(given)).filter(isRedundant)).toEqual([]);
});

/** The paths of all keys. */
const listPaths = (value: unknown): KeyPath[] =>
  typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.entries(value).flatMap(([key, inner]) => [[key], ...listPaths(inner).map((path) => [key, ...path])])
    : [];

test("init quotes names from the cloud, so they cannot inject YAML", () => {
  const name = "a\nprotect: false # ${b}";
  const keyPairs = [name];
  expect(buildFile({}, { ...cloud, keyPairs }).loadBalancer).toMatchObject({ keyPair: name });
});

test("init enables IPv6 on HAProxy if an access network is IPv6", () => {
  const { access, loadBalancer } = buildFile({ network: "shared", access: "198.18.0.7, 2001:db8::7, 2001:db8:1::/48" });
  expect(access.talosApi).toEqual(["198.18.0.7/32", "2001:db8::7/128", "2001:db8:1::/48"]);
  expect(loadBalancer).toMatchObject({ ipv6: true });
  expect(() => loadText(renderText({ network: "shared", access: "2001:db8::7" }), "cluster.yaml")).not.toThrow();
});

test("init writes cloudProvider and an S3 state if they are chosen", () => {
  const chosen = { volumes: "yes", "service-load-balancers": "yes", state: "https://s3.example.org" };
  expect(buildFile(chosen, { ...cloud, balancers: ["amphora", "ovn"] })).toMatchObject({
    cloudProvider: { volumes: {}, loadBalancers: {} },
    state: { kind: "s3", endpoint: "https://s3.example.org", bucket: "demo-state" },
  });
});

test("init admits the clients of Services to the node ports if Octavia has only ovn", () => {
  expect(buildFile({ "service-load-balancers": "yes" })).toMatchObject({
    cloudProvider: { loadBalancers: { provider: "ovn" } },
    access: { nodePorts: ["198.18.0.7/32"] },
  });
});

test("init writes the region of an endpoint of AWS", () => {
  expect(buildFile({ state: "https://s3.eu-central-1.amazonaws.com" }).state).toMatchObject({ region: "eu-central-1" });
});

test.each([
  ["a cloud", cloud],
  ["no cloud", {}],
])("with %s, the keys in init's comments give a valid file with cloudProvider and an S3 state", (_, offer) => {
  const text = renderText({}, offer).replace(/^( *)# (?=(cloudProvider|state|nodePorts):| {2}\w)/gm, "$1");
  const { config, settings } = loadText(text, "cluster.yaml");
  expect([config.cloudProvider.volumes, config.cloudProvider.loadBalancers]).not.toContain(undefined);
  expect(settings.state.kind).toBe("s3");
});

test("init does not mention cloudProvider on a cloud without Cinder and Octavia", () => {
  expect(renderText({}, { ...cloud, volumeZones: [], balancers: [] })).not.toContain("cloudProvider");
});
