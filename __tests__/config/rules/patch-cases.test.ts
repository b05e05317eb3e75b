import { AUTHENTICATION_FILE, FORMS } from "../../../constructs/config/rules/patch-forms";
import { configWarnings } from "../../../constructs/config/warnings";
import { documentsOf } from "../../../constructs/machine/node-patches";
import { configOf, PATCH_CASES, problemsOf } from "../../support/patch-cases";

test.each(PATCH_CASES.filter(([, { refused }]) => refused === undefined))("the synth accepts %s", (_, patched) => {
  expect(problemsOf(patched)).toEqual([]);
});

test.each(PATCH_CASES.filter(([, { refused }]) => refused !== undefined))(
  "the synth refuses %s, and accepts the file that follows its advice",
  (_, { refused = [], then, ...patched }) => {
    expect(problemsOf(patched)).toEqual([refused].flat().map((text): unknown => expect.stringContaining(text)));
    expect(then && problemsOf(then)).toEqual([]);
  },
);

test.each([...FORMS.keys()])("there is a case for %s, which replaces keys of the main document", (kind) => {
  expect(JSON.stringify(PATCH_CASES)).toContain(`"kind":"${String(kind)}"`);
});

test("a patch that Talos accepts as it is written reaches it unchanged", () => {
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
  expect(JSON.stringify(documentsOf(configOf({ global }).patches.global))).toBe(JSON.stringify(global));
});

test("a secret in a document of Talos 1.14 is named once, by the key that is written", () => {
  const controlPlane = { kind: "KubeAPIServerConfig", env: { PROXY: "https://ops:example@proxy.example.org" } };
  expect(configWarnings(configOf({ controlPlane })).filter((text) => text.includes("secret"))).toEqual([
    expect.stringContaining("patches.controlPlane[0]: env.PROXY looks like a secret"),
  ]);
});

test.each([
  [["kube-system"], 0],
  [["ops"], 1],
])("access to the Talos API for %j gets %d warnings about kube-system", (allowedKubernetesNamespaces, count) => {
  const controlPlane = { machine: { features: { kubernetesTalosAPIAccess: { allowedKubernetesNamespaces } } } };
  expect(configWarnings(configOf({ controlPlane })).filter((text) => text.includes("keep their access"))).toHaveLength(
    count,
  );
});

test("deleting the document for authentication, which no node has, adds nothing to a config", () => {
  const global = { kind: "KubeAuthenticationConfig", $patch: "delete" };
  expect(documentsOf(configOf({ global }).patches.global)).toEqual([]);
});

test("a patch that would take the disk from etcd's volume gets a warning", () => {
  const file = { controlPlane: { count: 3, flavor: "m1.large", etcdVolume: { sizeGiB: 20 } } };
  const controlPlane = { kind: "VolumeConfig", name: "ETCD", provisioning: { maxSize: "10GiB" } };
  expect(configWarnings(configOf({ file, controlPlane }))).toContainEqual(expect.stringContaining("keeps etcd off"));
});

test("a KubeNodeConfig that would take the label or the taint from control planes gets a warning", () => {
  const role = "node-role.kubernetes.io/control-plane";
  const deletion = { machine: { nodeLabels: { $patch: "delete" } } };
  const warnings = (...controlPlane: Record<string, unknown>[]) =>
    configWarnings(configOf({ controlPlane })).filter((text) => text.includes(role));
  const plain = { kind: "KubeNodeConfig", labels: { a: "b" } };
  const labelled = { ...plain, labels: { [role]: "" } };
  expect(warnings(deletion, plain)).toEqual([
    expect.stringMatching(/^patches\.controlPlane\[1]: .* labels and taints;/),
  ]);
  expect(warnings(deletion, labelled)).toEqual([expect.stringContaining("from their taints;")]);
  expect(warnings(deletion, { ...labelled, taints: { [role]: "NoSchedule" } })).toEqual([]);
  expect(warnings(plain)).toEqual([]);
});

test("a document for authentication reaches Talos unchanged where a patch names its file", () => {
  const controlPlane = [
    { apiVersion: "v1alpha1", kind: "KubeAuthenticationConfig", configuration: { jwt: [] } },
    { cluster: { apiServer: { extraArgs: { "authentication-config": AUTHENTICATION_FILE } } } },
  ];
  expect(JSON.stringify(documentsOf(configOf({ controlPlane }).patches.controlPlane))).toBe(
    JSON.stringify(controlPlane),
  );
});
