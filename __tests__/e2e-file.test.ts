import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { getAssetPath } from "../constructs/assets";
import { replaceCommonConfig } from "../e2e/full/support/example";
import { buildClusterFile, buildFlannelFile, buildShippedFile } from "../e2e/lab/cluster";
import type { LabProject } from "../e2e/lab/project";

/** What a cluster file takes from the project. */
const PROJECT = {
  name: "e2e-1",
  zone: "e2e-1.example",
  privateKey: "/key",
  bucket: { name: "e2e-1-state" },
} as unknown as LabProject;
const FACTORY = "http://127.0.0.1:8080";

/** Paths of the keys that a file has and another one has not, or has with another value. */
function findDifferences(file: unknown, other: unknown, path: readonly string[] = []): string[] {
  if (JSON.stringify(file) === JSON.stringify(other)) return [];
  if (!isMapping(file) || !isMapping(other)) return [path.join(".")];
  return Object.keys({ ...file, ...other }).flatMap((key) => findDifferences(file[key], other[key], [...path, key]));
}

const isMapping = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const shipped: unknown = parse(readFileSync(getAssetPath("cluster.yaml"), "utf8"));

test("the e2e cluster file differs from the shipped one only in lab-specific keys", () => {
  expect(findDifferences(buildShippedFile(PROJECT, FACTORY), shipped).sort()).toEqual([
    "access.kubernetesApi",
    "access.talosApi",
    "cni", // the lab's own build of the installer's image has another digest
    "controlPlane.flavor",
    "dns.zone",
    "domain",
    "image", // its factory, and which machine the lab puts behind a server
    "loadBalancer.flavor",
    "loadBalancer.keyPair",
    "loadBalancer.sshPrivateKeyFile",
    "name",
    "network.create.dnsServers",
    "network.create.externalNetwork",
    "patches", // registries' mirrors, and neither time nor discovery from the internet
    "state", // the lab's object storage
    "workers.general.flavor",
  ]);
});

test("the e2e cluster file sets only lab-specific keys under cni, image and patches", () => {
  const { cni, image, patches } = buildShippedFile(PROJECT, FACTORY);
  expect(Object.keys(cni.cilium)).toEqual(["helmImage"]);
  expect(Object.keys(image)).toEqual(["factoryUrl", "allowHttp", "properties"]);
  expect(Object.keys(patches)).toEqual(["global"]);
  expect(patches.global.flatMap(({ machine, ...rest }) => [...Object.keys(machine), ...Object.keys(rest)])).toEqual([
    "kubelet", // a share of the disk says nothing where all nodes have the machine's
    "registries",
    "time",
    "cluster", // no discovery by the internet
  ]);
});

test("the other e2e cluster files differ from their base file only in the listed keys", () => {
  const base = buildShippedFile(PROJECT, FACTORY);
  expect(findDifferences(buildFlannelFile(PROJECT, FACTORY), base)).toEqual(["cni.kind"]);
  expect(findDifferences(buildClusterFile(PROJECT, FACTORY), buildFlannelFile(PROJECT, FACTORY)).sort()).toEqual([
    "dns.ttl",
    "image.keep",
    "image.properties.lab_schematic",
    "image.schematic",
    "network.create.cidr",
    "protect",
    "timeouts",
    "workers.general.labels",
    "workers.general.taints",
  ]);
});

test("onAnotherCloud replaces every cloud-specific name in the two-clusters example", () => {
  const example = readFileSync(getAssetPath("examples/two-clusters.ts"), "utf8");
  const names = /m1\.|"public"|debian|example\.org|192\.0\.2/;
  expect(example).toMatch(names);
  expect(replaceCommonConfig(example, {})).not.toMatch(names);
});
