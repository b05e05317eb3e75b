import { listBootOnlyChanges } from "../../../steps/rollout/at-boot";

const formatRegistryAuth = (password: string) =>
  `---\nkind: RegistryAuthConfig\nname: registry.example.org\nauth: ${password}\n`;
const formatTrustedRoots = (certificate: string) =>
  `---\nkind: TrustedRootsConfig\nname: cluster-file\ncertificates: |\n    ${certificate}\n`;
const formatProxy = (url: string) => `machine:\n    env:\n        https_proxy: ${url}\n`;
const formatQuota = (bytes: string) =>
  `cluster:\n    etcd:\n        extraArgs:\n            quota-backend-bytes: "${bytes}"\n`;
const formatMirror = (url: string) =>
  `---\nkind: RegistryMirrorConfig\nname: docker.io\nendpoints:\n    - url: ${url}\n`;
const formatAdvertisedSubnets = (subnet: string) =>
  `cluster:\n    etcd:\n        advertisedSubnets:\n            - ${subnet}\n`;
const formatFile = (content: string) => `machine:\n    files:\n        - path: /var/a\n          content: ${content}\n`;
const formatModuleParameters = (value: string) =>
  `machine:\n    kernel:\n        modules:\n            - name: nbd\n              parameters:\n                - max_part=${value}\n`;

const formatIsolation = (value: string) => `---\nkind: SecurityProfileConfig\nworkloadIsolation: ${value === "1"}\n`;
const formatModuleDocument = (value: string) =>
  `---\nkind: KernelModuleConfig\nname: nbd\nparameters:\n    - max_part=${value}\n`;

// The Talos sources of each version show which settings take effect without a reboot.
test.each([
  ["v1.12.11", formatRegistryAuth, ["the password of a registry"]],
  ["v1.13.9", formatRegistryAuth, ["the password of a registry"]],
  ["v1.14.1", formatRegistryAuth, []],
  ["v1.13.9", formatTrustedRoots, ["trusted CAs"]],
  ["v1.14.1", formatTrustedRoots, ["trusted CAs"]],
  ["v1.14.1", formatProxy, ["the environment of services"]],
  ["v1.12.11", formatQuota, ["settings of etcd"]],
  ["v1.14.1", formatFile, ["files"]],
  ["v1.14.1", formatModuleParameters, ["parameters of kernel modules"]],
  ["v1.14.1", formatModuleDocument, ["parameters of kernel modules"]],
  ["v1.14.1", formatIsolation, ["workload isolation"]],
  ["v1.13.9", formatMirror, []],
  ["v1.13.9", formatAdvertisedSubnets, []],
])("on Talos %s, a change made by %p needs a reboot for: %s", (version, config, expected) => {
  expect(listBootOnlyChanges(version, config("1"), config("2"))).toEqual(expected);
  expect(listBootOnlyChanges(version, config("1"), config("1"))).toEqual([]);
});

test("adding a parameter to a loaded kernel module needs a reboot, but adding a new module does not", () => {
  const nbd = "machine:\n    kernel:\n        modules:\n            - name: nbd\n";
  const withParameter = `${nbd}              parameters:\n                - max_part=16\n`;
  expect(listBootOnlyChanges("v1.14.1", nbd, withParameter)).toEqual(["parameters of kernel modules"]);
  expect(listBootOnlyChanges("v1.14.1", "machine: {}\n", withParameter)).toEqual([]);
});
