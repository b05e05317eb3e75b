import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ConfigError } from "../constructs/config/reader/errors";
import { loadConfig, parseConfig, parseFile } from "../constructs/load";
import type { ClusterConfig, ClusterFile } from "../constructs/config/cluster";
import { good } from "./config/good";
import { generateIncompressible } from "./support/clusters";

const FIXTURES = join(__dirname, "fixtures");

const catchMessage = (action: () => unknown): string => {
  try {
    action();
  } catch (error) {
    if (error instanceof ConfigError) return error.message.replaceAll(`${FIXTURES}/`, "");
    throw error;
  }
  throw new Error("nothing was thrown");
};

test("the minimal cluster file resolves to the same config as its TypeScript equivalent", () => {
  const { config } = loadConfig(join(FIXTURES, "minimal.yaml"));
  expect(config).toEqual(parseConfig(good, { directory: FIXTURES }));
});

test("a cluster file with every key loads, including patches and YAML aliases", () => {
  const { config } = loadConfig(join(FIXTURES, "full.yaml"));
  expect(config.controlPlane.rootVolume).toEqual({ sizeGiB: 20, type: "fast" });
  expect(config.workers.map(({ name, flavor }) => [name, flavor])).toEqual([
    ["general", "m1.large"],
    ["storage", "m1.xlarge"],
  ]);
  expect(config.patches.global[0]).toEqual({
    source: join(FIXTURES, "patches/several-documents.yaml"),
    documents: [{ machine: { time: { disabled: true } } }, expect.objectContaining({ kind: "SysctlConfig" })],
  });
  expect(config.patches.worker[0]).toMatchObject({
    source: "patches.worker[0]",
    documents: [{}, { $patch: "delete" }],
  });
  expect(config.workers[1]?.nodes[1]?.patches).toBe(config.patches.nodes["full-storage-1"]);
});

test.each([
  ["little-endian, as Notepad saves Unicode", (text: string) => Buffer.from(`\ufeff${text}`, "utf16le")],
  ["big-endian", (text: string) => Buffer.from(`\ufeff${text}`, "utf16le").swap16()],
  ["without a byte order mark", (text: string) => Buffer.from(text, "utf16le")],
])("a cluster file in UTF-16 is reported as a single problem: %s", (_, encode) => {
  const directory = mkdtempSync(join(tmpdir(), "load-"));
  try {
    const file = join(directory, "cluster.yaml");
    writeFileSync(file, encode("name: demo\n"));
    expect(catchMessage(() => loadConfig(file))).toBe(
      `${file}: 1 problem\n${file}  ${file} is saved as UTF-16; save it as UTF-8`,
    );
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("names with copy-and-paste artifacts are accepted, with a remark that names the key", () => {
  const { remarks, config } = parseFile({
    ...good,
    network: { create: { externalNetwork: "public\u00a0" } },
    controlPlane: { ...good.controlPlane, flavor: "“m1.large”" },
    workers: { general: { count: 1, flavor: "m1.large ", metadata: { note: "ours – not theirs" } } },
  });
  expect(config.controlPlane.flavor).toBe("“m1.large”");
  expect(remarks).toEqual([
    'network.create.externalNetwork: "public\\u00a0" contains a special space; type the name instead of pasting it',
    'controlPlane.flavor: "“m1.large”" has typographic quotes, which are part of the name; remove them',
    'workers.general.flavor: "m1.large " begins or ends with a space; remove it',
  ]);
  expect(parseFile(good).remarks).toBeUndefined();
});

test("relative paths are resolved from the directory of the cluster file", () => {
  const { config } = loadConfig(join(FIXTURES, "full.yaml"));
  expect(config.loadBalancer).toMatchObject({ sshPrivateKeyFile: join(FIXTURES, "keys/ops") });
  expect(config.directories).toEqual({ talosconfig: "/var/lib/talos/full", kubeconfigs: join(FIXTURES, "../kube") });
});

test("loadConfig reports all problems at once, in file order, without secrets", () => {
  expect(catchMessage(() => loadConfig(join(FIXTURES, "many-problems.yaml")))).toMatchInlineSnapshot(`
    "many-problems.yaml: 13 problems
    many-problems.yaml:5:3  network.crate: unknown key "crate"; did you mean "create"? allowed: name, id, cidr, subnet, create
    many-problems.yaml:7:1  loadBalancer.keyPair: is required: Existing key pair for the SSH user
    many-problems.yaml:12:3  dns.zone: must contain demo.k8s.example.org; got "example.com"; use k8s.example.org or a parent of it
    many-problems.yaml:14:19  access.kubernetesApi[0]: opens the API to the world; got 0.0.0.0/0; list your networks, or confirm with access.allowWorld: true
    many-problems.yaml:15:14  access.talosApi[0]: must not have host bits set; got 192.0.2.7/24; use 192.0.2.0/24, or /32 for one address
    many-problems.yaml:17:3  controlPlane.count: must be odd so that etcd keeps quorum; got 4; use 1, 3, 5, 7 or 9
    many-problems.yaml:26:7  workers.general.labels["node-role.kubernetes.io/worker"]: Kubernetes refuses node-role.kubernetes.io/worker from the node itself (NodeRestriction), and every other label with it; remove it: the role label of workers is set after the bootstrap
    many-problems.yaml:28:3  kubernetes.version: Talos 1.13 runs Kubernetes 1.31 to 1.36; got v1.38.0; change it, or talos.version
    many-problems.yaml:29:3  kubernetes.serviceCidr: must not overlap kubernetes.podCidr (10.244.0.0/16); got 10.244.0.0/16; change one of them
    many-problems.yaml:32:5  patches.nodes.demo-control-plain-0: there is no node "demo-control-plain-0"; did you mean "demo-control-plane-0"? nodes: demo-control-plane-0, demo-control-plane-1, demo-control-plane-2, demo-control-plane-3, demo-general-0, demo-general-1
    many-problems.yaml:33:9  patches.nodes.demo-control-plain-0[0]: file patches/none.yaml does not exist; paths are relative to the cluster file
    many-problems.yaml:38:3  cni.kind: must be one of cilium, flannel, none; got "celium"; did you mean "cilium"?
    patches/gates.yaml:9:9  machine.kubelet.extraConfig.featureGates.UserNamespacesPodSecurityStandards: feature gate UserNamespacesPodSecurityStandards is gone since Kubernetes 1.35; Kubernetes v1.38.0 would not start; remove it"
  `);
});

test("loadConfig fails when the cluster file does not exist", () => {
  expect(catchMessage(() => loadConfig(join(FIXTURES, "none.yaml")))).toBe(
    "none.yaml: 1 problem\nnone.yaml  file none.yaml does not exist",
  );
});

test("parseConfig reports problems without line numbers for a config written in TypeScript", () => {
  const config: ClusterConfig = { ...good, controlPlane: { flavor: "m1.large", count: 2, patches: [{ machin: {} }] } };
  expect(catchMessage(() => parseConfig(config, { source: "demo" }))).toMatchInlineSnapshot(`
       "demo: 2 problems
       demo  controlPlane.count: must be odd so that etcd keeps quorum; got 2; use 1, 3, 5, 7 or 9
       demo  controlPlane.patches[0].machin: unknown key "machin"; did you mean "machine"? allowed: version, debug, persist, machine, cluster, or a document with a kind"
    `);
});

test("parseConfig refuses stack-level keys such as state in a composed cluster", () => {
  const file: ClusterFile = { ...good, state: { kind: "local" }, openstack: { cloud: "example", tags: ["team-a"] } };
  expect(catchMessage(() => parseConfig(file))).toMatchInlineSnapshot(`
    "config: 2 problems
    config  state: belongs to your own stack, not to the cluster in it; remove it
    config  openstack.cloud: belongs to your own stack, not to the cluster in it; remove it"
  `);
});

test("parseConfig refuses a cluster whose machine configs do not fit into user data", () => {
  const patches = { controlPlane: [{ machine: { env: { BIG: generateIncompressible(85_000) } } }] };
  expect(catchMessage(() => parseConfig({ ...good, patches }))).toMatch(
    /^config: 1 problem\nconfig {2}controlPlane: the machine config of its nodes will take about/,
  );
});

test("loadConfig writes no files, whether it succeeds or fails", () => {
  const directory = mkdtempSync(join(tmpdir(), "config-"));
  try {
    cpSync(FIXTURES, directory, { recursive: true });
    const before = readdirSync(directory, { recursive: true });
    loadConfig(join(directory, "full.yaml"));
    expect(() => loadConfig(join(directory, "many-problems.yaml"))).toThrow(ConfigError);
    expect(readdirSync(directory, { recursive: true })).toEqual(before);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
