import { ConfigError } from "../../constructs/config/reader/errors";
import type { ClusterFile } from "../../constructs/config/cluster";
import { parseFile } from "../../constructs/load";
import { good } from "./good";

/** A valid cluster with every section that can hold a mistake. */
const CLUSTER: ClusterFile = {
  ...good,
  network: { create: { externalNetwork: "public" } },
  workers: { general: { count: 2, flavor: "m1.large", volumes: [{ name: "data", sizeGiB: 10 }] } },
  // Small machine configs take less time.
  cni: { kind: "flannel" },
  manifests: { kubeletServingCertApprover: false, metricsServer: false },
  state: { kind: "s3", bucket: "states", endpoint: "https://s3.example.org" },
  openstack: { tags: ["team-a"] },
};

/** Errors of all kinds: the path, the invalid value, and the start of the message. */
const INVALID_VALUES: readonly (readonly [place: string, value: unknown, expected: string])[] = [
  ["name", "Demo", "name: must be a DNS label"],
  ["domain", "${domain}", "domain: must be a lower-case domain name"],
  ["talos.versoin", "v1.13.9", 'talos.versoin: unknown key "versoin"'],
  ["talos.version", "v1.9.0", "talos.version: must be 1.12"],
  ["kubernetes.podCidr", "10.0.0.0/33", "kubernetes.podCidr: must be an IPv4 network"],
  ["kubernetes.serviceCidr", "10.96.0.0/30", "kubernetes.serviceCidr: must be from /12 to /28"],
  ["image.id", 7, "image.id: must be text"],
  ["image.file", "talos.qcow2", "image.file: must be a raw image"],
  ["network.create.mtu", 100, "network.create.mtu: must be at least 1280"],
  ["network.create.dnsServers", "192.0.2.53", "network.create.dnsServers: must be a list"],
  ["loadBalancer.flavour", "m1.small", 'loadBalancer.flavour: unknown key "flavour"'],
  ["loadBalancer.floatingIpPool", "", "loadBalancer.floatingIpPool: must not be empty"],
  ["dns", { kind: "rfc2136", server: "a b" }, "dns.server: must be"],
  ["access.ssh", ["192.0.2.7/24"], "access.ssh[0]: must not have host bits set"],
  ["access.kubernetesApi", ["world"], "access.kubernetesApi[0]: must be an IPv4 network"],
  ["access.talosApi", ["0.0.0.0/0"], "access.talosApi[0]: opens the API to the world"],
  ["controlPlane.count", 2, "controlPlane.count: must be odd"],
  ["controlPlane.zones", [""], "controlPlane.zones[0]: must not be empty"],
  ["workers.general.count", "three", "workers.general.count: must be a number"],
  ["workers.general.labels", { "a b": "c" }, 'workers.general.labels["a b"]: must be name or domain/name'],
  ["workers.general.patches", [{ machin: {} }], 'workers.general.patches[0].machin: unknown key "machin"'],
  ["workers.gpu", { count: 1 }, "workers.gpu.flavor: is required"],
  ["cni.kind", "celium", "cni.kind: must be one of cilium"],
  ["manifests.extra", ["example.org"], "manifests.extra[0]: must be an http or https URL"],
  ["patches.global", [{ machine: { type: "worker" } }], "patches.global[0].machine.type: applies to nodes"],
  ["patches.worker", ["none.yaml"], "patches.worker[0]: file none.yaml does not exist"],
  ["state.acl", "private", "state.acl: is for AWS only"],
  ["state.lockFile", "maybe", "state.lockFile: must be true or false"],
  ["directories.kubeconfigs", "cdktf.out/kube", "directories.kubeconfigs: must not be inside cdktf.out"],
  ["timeouts.dns", 0, "timeouts.dns: must be at least 1"],
  ["openstack.tags", ["a/b"], "openstack.tags[0]: Nova allows"],
  ["openstack.region", "${region}", 'openstack.region: must not contain "${"'],
  ["providers.openstack", "latest", "providers.openstack: must be a version constraint"],
];

/** A copy of the cluster with these mistakes in it. */
function buildInvalidFile(invalidValues: readonly (typeof INVALID_VALUES)[number][]): ClusterFile {
  const file = structuredClone(CLUSTER) as unknown as Record<string, unknown>;
  for (const [place, value] of invalidValues) {
    const keys = place.split(".");
    const last = keys.pop() ?? "";
    const parent = keys.reduce((at, key) => (at[key] ??= {}) as Record<string, unknown>, file);
    parent[last] = value;
  }
  return file as unknown as ClusterFile;
}

function readOutput(file: ClusterFile): readonly string[] {
  try {
    parseFile(file);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return error.problems.map(({ path, message }) => `${path}: ${message}`);
  }
  return [];
}

const findUnreported = (
  file: ClusterFile,
  invalidValues: readonly (typeof INVALID_VALUES)[number][],
): readonly string[] => {
  const problems = readOutput(file);
  return invalidValues.map(([, , begin]) => begin).filter((begin) => !problems.some((text) => text.startsWith(begin)));
};

test("the base cluster file of the error tests is valid", () => {
  expect(readOutput(CLUSTER)).toEqual([]);
});

test.each(INVALID_VALUES)("an invalid %s is reported once, without follow-up errors", (...invalidValue) => {
  expect(readOutput(buildInvalidFile([invalidValue]))).toEqual([expect.stringContaining(invalidValue[2])]);
});

const PAIRS = INVALID_VALUES.flatMap((a, i) => INVALID_VALUES.slice(i + 1).map((b) => [a, b] as const));

test(`none of ${INVALID_VALUES.length} errors in the cluster file hides another in any pair`, () => {
  const hidden = PAIRS.flatMap((pair) =>
    findUnreported(buildInvalidFile(pair), pair).map(
      (begin) => `${pair.map(([place]) => place).join(" and ")} hide: ${begin}`,
    ),
  );
  expect(hidden).toEqual([]);
});

test("a cluster file with errors in every section gets them all reported in one run", () => {
  expect(findUnreported(buildInvalidFile(INVALID_VALUES), INVALID_VALUES)).toEqual([]);
});
