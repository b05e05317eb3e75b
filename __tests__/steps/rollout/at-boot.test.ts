import { listBootOnlyChanges } from "../../../steps/rollout/at-boot";

const registry = (password: string) => `---\nkind: RegistryAuthConfig\nname: registry.example.org\nauth: ${password}\n`;
const trusted = (certificate: string) =>
  `---\nkind: TrustedRootsConfig\nname: cluster-file\ncertificates: |\n    ${certificate}\n`;
const proxy = (url: string) => `machine:\n    env:\n        https_proxy: ${url}\n`;
const quota = (bytes: string) =>
  `cluster:\n    etcd:\n        extraArgs:\n            quota-backend-bytes: "${bytes}"\n`;
const mirror = (url: string) => `---\nkind: RegistryMirrorConfig\nname: docker.io\nendpoints:\n    - url: ${url}\n`;
const advertised = (subnet: string) => `cluster:\n    etcd:\n        advertisedSubnets:\n            - ${subnet}\n`;
const file = (content: string) => `machine:\n    files:\n        - path: /var/a\n          content: ${content}\n`;
const parameters = (value: string) =>
  `machine:\n    kernel:\n        modules:\n            - name: nbd\n              parameters:\n                - max_part=${value}\n`;

const isolation = (value: string) => `---\nkind: SecurityProfileConfig\nworkloadIsolation: ${value === "1"}\n`;
const moduleDocument = (value: string) =>
  `---\nkind: KernelModuleConfig\nname: nbd\nparameters:\n    - max_part=${value}\n`;

// The Talos sources of each version show which settings take effect without a reboot.
test.each([
  ["v1.12.11", registry, ["the password of a registry"]],
  ["v1.13.9", registry, ["the password of a registry"]],
  ["v1.14.1", registry, []],
  ["v1.13.9", trusted, ["trusted CAs"]],
  ["v1.14.1", trusted, ["trusted CAs"]],
  ["v1.14.1", proxy, ["the environment of services"]],
  ["v1.12.11", quota, ["settings of etcd"]],
  ["v1.14.1", file, ["files"]],
  ["v1.14.1", parameters, ["parameters of kernel modules"]],
  ["v1.14.1", moduleDocument, ["parameters of kernel modules"]],
  ["v1.14.1", isolation, ["workload isolation"]],
  ["v1.13.9", mirror, []],
  ["v1.13.9", advertised, []],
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
