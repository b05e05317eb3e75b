import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Testing } from "cdktf";
import { parse } from "yaml";
import type { ResolvedFile } from "../constructs/config/cluster";
import { escapeTemplate } from "../constructs/core/escape";
import { loadConfig, loadText } from "../constructs/load";
import { buildClusterJsonSchema } from "../tools/schema/json-schema";
import { good } from "./config/good";
import { type Form, createForm, findUncoveredKeys, loadAccepted } from "./support/hostile-file";
import { TEXTS } from "./support/hostile-texts";
import { ROOT } from "./support/root";
import { createClusterStack } from "./support/synth";

/** The same texts at the same places each time; HOSTILE_SEED moves them, and HOSTILE_COUNT=55 puts every text at every place. */
const SEED = Number(process.env["HOSTILE_SEED"] ?? 0);
const COUNT = Number(process.env["HOSTILE_COUNT"] ?? 3);

const KINDS = Object.keys(TEXTS);
const SCHEMA = buildClusterJsonSchema();
const FIXTURES = join(ROOT, "__tests__", "fixtures");
const FULL = parse(readFileSync(join(FIXTURES, "full.yaml"), "utf8"), { merge: true }) as typeof good & {
  readonly workers: object;
};

const ports = { httpNodePort: 31080, httpsNodePort: 31443 };
const ingress = { pool: "general", ...ports, proxyProtocol: true, maxConnections: 100, idleSeconds: 60 };
const access = { ...good.access, ingress: ["192.0.2.0/24"] };
const names = { zone: "example.org", wildcard: "apps", names: ["api.example.org"], ttl: 60 };
const pool = { count: 1, flavor: "m1.large" };
const schematic = { extensions: ["siderolabs/gvisor"], kernelArgs: ["quiet"] };
const small = {
  ...good,
  controlPlane: pool,
  cni: { kind: "flannel" },
  manifests: { kubeletServingCertApprover: false, metricsServer: false },
};

/** Valid files that together have every key of the schema, those of each kind too. */
const FILES = {
  "with most keys": {
    ...FULL,
    // The stack has only the hash of a schematic that it does not register.
    image: { ...FULL.image, registerSchematic: true },
    dns: { ...FULL.dns, wildcard: "apps" },
    controlPlane: {
      ...FULL.controlPlane,
      count: 1,
      zones: ["az1"],
      without: ["full-control-plane-1"],
      replace: { "full-control-plane-0": 2 },
    },
    workers: { ...FULL.workers, general: { ...pool, count: 0, maxUnavailable: 2 } },
  },
  "with Cilium and an external load balancer": {
    ...small,
    $schema: "cluster.schema.json",
    talos: { allowReboots: true },
    image: { name: "talos" },
    network: { name: "nodes", cidr: "10.7.0.0/22", subnet: "lan" },
    loadBalancer: {
      kind: "external",
      addresses: ["192.0.2.20"],
      nodeAddress: "10.9.0.20",
      sources: ["10.9.0.0/24"],
      ingress: { pool: "general", ...ports },
    },
    dns: { kind: "designate", ...names },
    access,
    workers: { general: { ...pool, rootVolume: { sizeGiB: 20, type: "fast" }, patches: [{ debug: false }] } },
    cni: {
      kind: "cilium",
      cilium: {
        install: true,
        version: "1.18.0",
        chart: "oci://a.example.org/cilium",
        helmImage: "registry.example.org/helm:4.3.0",
        values: { a: ["b", { c: "d" }], e: "f" },
      },
    },
    cloudProvider: { loadBalancers: { kind: "cilium", addresses: 2, floatingIpPool: "public" } },
    state: { kind: "local", path: "states/full.tfstate", encryption: "migrate" },
  },
  "with HAProxy and a state in AWS": {
    ...small,
    image: { id: "5f1c2d3e-0000-4000-8000-0123456789ab" },
    network: { id: "5f1c2d3e-0000-4000-8000-0123456789ac", cidr: "10.7.0.0/22" },
    loadBalancer: {
      ...good.loadBalancer,
      zone: "az1",
      floatingIp: "203.0.113.7",
      bastion: { host: "jump.example.org", user: "ops" },
      ingress,
    },
    dns: { kind: "external", wildcard: "apps", names: ["api.example.org"] },
    access,
    controlPlane: { ...pool, image: { id: "5f1c2d3e-0000-4000-8000-0123456789ad" } },
    workers: { general: pool },
    state: { kind: "s3", bucket: "states", encrypt: true, kmsKeyId: "alias/a", acl: "private", region: "eu-west-1" },
  },
  "with Octavia and a command for DNS": {
    ...small,
    image: { file: "talos.raw", properties: { hw_a: "b" } },
    network: { name: "nodes", cidr: "10.7.0.0/22" },
    loadBalancer: {
      kind: "octavia",
      provider: "amphora",
      flavor: "5f1c2d3e-0000-4000-8000-0123456789ad",
      zone: "az1",
      floatingIpPool: "public",
      ingress,
    },
    dns: { kind: "command", ...names, script: "records.sh", callSeconds: 30 },
    access,
    controlPlane: { ...pool, image: { name: "talos-control-plane" } },
    workers: { general: { ...pool, image: { id: "5f1c2d3e-0000-4000-8000-0123456789ae" } } },
  },
  "without a load balancer and a name": {
    ...small,
    network: { name: "nodes", cidr: "10.7.0.0/22" },
    loadBalancer: { kind: "none", virtualAddress: true, floatingIp: "203.0.113.7" },
    dns: { kind: "none" },
    controlPlane: {
      ...pool,
      image: { schematic, architecture: "amd64", properties: { hw_a: "b" }, sha256: "0".repeat(64) },
      metadata: { team: "a" },
      volumes: [{ name: "data", sizeGiB: 10, type: "fast", zone: "az1", filesystem: "xfs", keep: true }],
      taints: [{ key: "example.org/a", value: "b", effect: "NoSchedule" }],
    },
    workers: { general: { ...pool, image: { name: "talos-gpu" } } },
  },
};

test("the files for hostile texts together cover every key of the schema", () => {
  expect(findUncoveredKeys(SCHEMA, Object.values(FILES))).toEqual([]);
});

/** The same text everywhere, of those that do the worst harm; then another one at each place. */
const ROUNDS = [
  ...["expression that reads a file", "token before an expression"].map((kind) => () => kind),
  ...Array.from({ length: COUNT }, (_, round) => (place: number) => KINDS[(place + SEED + round) % KINDS.length] ?? ""),
];

/** Beginnings of what OpenTofu would evaluate. */
const findExpressions = (json: string): string[] => [
  ...new Set(json.match(/(?<!\$)\$\{[^"{}\\]{0,30}|(?<!%)%\{[^"{}\\]{0,30}/g)),
];

/** Whether a text stands in JSON as itself: escaped for OpenTofu, and quoted in the documents that are texts themselves. */
function hasLiteral(json: string, text: string): boolean {
  let quoted = escapeTemplate(text);
  for (let depth = 0; depth < 6; depth++) {
    if (json.includes(quoted)) return true;
    quoted = JSON.stringify(quoted).slice(1, -1);
  }
  return false;
}

/** Puts texts at the places of a file, round after round; what is not refused is synthesized. */
function tryTexts(form: Form, read: (text: string) => ResolvedFile): void {
  const synth = (file: ResolvedFile) => Testing.synth(createClusterStack(file));
  const expected = findExpressions(synth(read(form.write(new Map()))));
  for (const kindAt of ROUNDS) {
    const texts = new Map(form.places.map((place, i) => [place, TEXTS[kindAt(i)] ?? ""]));
    const { accepted, loaded } = loadAccepted(form, texts, read);
    if (accepted.size === 0) continue;
    const json = synth(loaded);
    expect(findExpressions(json)).toEqual(expected);
    const lost = [...accepted]
      .filter(([, text]) => !hasLiteral(json, text))
      .map(([{ name }, text]) => `${name}: ${text}`);
    // Only editors read $schema, and only reviews their words; paths are made short.
    expect(lost.filter((one) => !/^(\$schema|review\.)|: (\.\.|~)\//.test(one))).toEqual([]);
  }
}

test.each(Object.entries(FILES))(
  "a hostile text in a cluster file %s is refused with its line number or kept literal",
  (_name, file) => {
    tryTexts(createForm(file, SCHEMA), (text) => loadText(text, join(FIXTURES, "cluster.yaml")));
  },
);

test("a hostile text in a patch file is refused with its line number or kept literal", () => {
  const directory = mkdtempSync(join(tmpdir(), "hostile-"));
  const cluster = join(directory, "cluster.yaml");
  // In one line, which is none of a text.
  writeFileSync(cluster, JSON.stringify({ ...small, patches: { global: ["patch.yaml"] } }));
  const env = Object.fromEntries(KINDS.map((_, i) => [`KEY_${i}`, "value"]));
  tryTexts(createForm({ machine: { env } }), (text) => {
    writeFileSync(join(directory, "patch.yaml"), text);
    return loadConfig(cluster);
  });
  rmSync(directory, { recursive: true });
});
