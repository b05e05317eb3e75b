import { AUTHENTICATION_FILE, FORMS } from "../../../constructs/config/rules/patch-forms";
import { configWarnings } from "../../../constructs/config/warnings";
import { flattenPatches } from "../../../constructs/machine/node-patches";
import { loadCase, PATCH_CASES, findCaseProblems } from "../../support/patch-cases";

test.each(PATCH_CASES.filter(([, { refused }]) => refused === undefined))("the synth accepts %s", (_, patched) => {
  expect(findCaseProblems(patched)).toEqual([]);
});

test.each(PATCH_CASES.filter(([, { refused }]) => refused !== undefined))(
  "the synth refuses %s, and accepts the file that follows its advice",
  (_, { refused = [], then, ...patched }) => {
    expect(findCaseProblems(patched)).toEqual([refused].flat().map((text): unknown => expect.stringContaining(text)));
    expect(then && findCaseProblems(then)).toEqual([]);
  },
);

test.each([...FORMS.keys()])("the patch cases cover %s, which replaces keys of the main document", (kind) => {
  expect(JSON.stringify(PATCH_CASES)).toContain(`"kind":"${String(kind)}"`);
});

test("a patch that Talos accepts as written is passed on unchanged", () => {
  const global = [
    { machine: { features: { hostDNS: { $patch: "delete" } }, sysctls: { b: "1", a: "2" } } },
    { apiVersion: "v1alpha1", kind: "ResolverConfig", hostDNS: { enabled: true } },
    {
      cluster: {
        apiServer: {
          admissionControl: [{ name: "PodSecurity", configuration: { exemptions: { namespaces: ["a"] } } }],
        },
      },
    },
  ];
  expect(JSON.stringify(flattenPatches(loadCase({ global }).patches.global))).toBe(JSON.stringify(global));
});

test("a secret in a Talos 1.14 document gets one warning, which names the key as written", () => {
  const controlPlane = { kind: "KubeAPIServerConfig", env: { PROXY: "https://ops:example@proxy.example.org" } };
  expect(configWarnings(loadCase({ controlPlane })).filter((text) => text.includes("secret"))).toEqual([
    expect.stringContaining("patches.controlPlane[0]: env.PROXY looks like a secret"),
  ]);
});

test.each([
  [["kube-system"], 0],
  [["ops"], 1],
])("access to the Talos API for %j gets %d warnings about kube-system", (allowedKubernetesNamespaces, count) => {
  const controlPlane = { machine: { features: { kubernetesTalosAPIAccess: { allowedKubernetesNamespaces } } } };
  expect(configWarnings(loadCase({ controlPlane })).filter((text) => text.includes("keep their access"))).toHaveLength(
    count,
  );
});

test("a patch that deletes KubeAuthenticationConfig is dropped, since no node has that document", () => {
  const global = { kind: "KubeAuthenticationConfig", $patch: "delete" };
  expect(flattenPatches(loadCase({ global }).patches.global)).toEqual([]);
});

test("a VolumeConfig patch that would keep etcd off its volume gets a warning", () => {
  const file = { controlPlane: { count: 3, flavor: "m1.large", etcdVolume: { sizeGiB: 20 } } };
  const controlPlane = { kind: "VolumeConfig", name: "ETCD", provisioning: { maxSize: "10GiB" } };
  expect(configWarnings(loadCase({ file, controlPlane }))).toContainEqual(expect.stringContaining("keeps etcd off"));
});

test("a KubeNodeConfig that would remove the control plane label or taint gets a warning", () => {
  const role = "node-role.kubernetes.io/control-plane";
  const deletion = { machine: { nodeLabels: { $patch: "delete" } } };
  const warnings = (...controlPlane: Record<string, unknown>[]) =>
    configWarnings(loadCase({ controlPlane })).filter((text) => text.includes(role));
  const plain = { kind: "KubeNodeConfig", labels: { a: "b" } };
  const labelled = { ...plain, labels: { [role]: "" } };
  expect(warnings(deletion, plain)).toEqual([
    expect.stringMatching(/^patches\.controlPlane\[1]: .* labels and taints;/),
  ]);
  expect(warnings(deletion, labelled)).toEqual([expect.stringContaining("from their taints;")]);
  expect(warnings(deletion, { ...labelled, taints: { [role]: "NoSchedule" } })).toEqual([]);
  expect(warnings(plain)).toEqual([]);
});

test("a KubeAuthenticationConfig is passed on unchanged if a patch refers to its file", () => {
  const controlPlane = [
    { apiVersion: "v1alpha1", kind: "KubeAuthenticationConfig", configuration: { jwt: [] } },
    { cluster: { apiServer: { extraArgs: { "authentication-config": AUTHENTICATION_FILE } } } },
  ];
  expect(JSON.stringify(flattenPatches(loadCase({ controlPlane }).patches.controlPlane))).toBe(
    JSON.stringify(controlPlane),
  );
});
