import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadText } from "../../../constructs/load";

const directory = mkdtempSync(join(tmpdir(), "literals-"));
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const load = (more: string, pool = "") =>
  loadText(
    `name: demo
talos: { version: v1.14.1 }
kubernetes: { version: v1.37.3 }
network: { create: { externalNetwork: public } }
loadBalancer: { flavor: m1.small, image: debian-12, keyPair: demo }
dns: { kind: none }
controlPlane: { count: 1, flavor: m1.large, ${pool} }
workers: { patches: { count: 1, flavor: m1.large, ${pool} } }
access: { kubernetesApi: [192.0.2.0/24], talosApi: [192.0.2.0/24] }
${more}`,
    join(directory, "cluster.yaml"),
  );

const buildAnnotationPatch = (value: string) => `{ machine: { nodeAnnotations: { a: ${value} } } }`;
const buildFilePatch = (mode: string) =>
  `{ machine: { files: [{ op: create, path: /var/a, content: a, permissions: ${mode} }] } }`;
const buildKubeletPatch = (key: string) => (value: string) =>
  `{ machine: { kubelet: { ${key}: { maxPods: ${value} } } } }`;
const buildSysctlPatch = (value: string) => `{ machine: { sysctls: { kernel.shmmax: ${value} } } }`;
const buildServicePatch = (value: string) =>
  `{ apiVersion: v1alpha1, kind: ExtensionServiceConfig, name: a, configFiles: [{ mountPath: /a, content: ${value} }] }`;

/** The meanings are those of talosctl 1.14.1. */
describe.each<[string, (value: string) => string, string, unknown]>([
  ...["1.10", "0x1F", "1e3", "0644", "08", "+1", "1.", "-0", ".inf", "True", "1_000", "off"].map(
    (text): [string, typeof buildAnnotationPatch, string, string] => [
      "an annotation",
      buildAnnotationPatch,
      text,
      text,
    ],
  ),
  ["an annotation", buildAnnotationPatch, "1.5", 1.5],
  ["an annotation", buildAnnotationPatch, "true", true],
  ["a sysctl", buildSysctlPatch, "18446744073692774399", "18446744073692774399"],
  ["an argument", buildKubeletPatch("extraArgs"), "0110", "0110"],
  ["a list of arguments", buildKubeletPatch("extraArgs"), "[1.10]", ["1.10"]],
  ["a string in another document", buildServicePatch, "1.10", "1.10"],
  ["a mode", buildFilePatch, "0644", 420],
  ["a mode", buildFilePatch, "0o644", 420],
  ["a mode", buildFilePatch, "0b110_100_100", 420],
  ["a mode", buildFilePatch, "420", 420],
  ["the kubelet's config", buildKubeletPatch("extraConfig"), "0110", 72],
  ["the kubelet's config", buildKubeletPatch("extraConfig"), "1e2", 100],
  ["the kubelet's config", buildKubeletPatch("extraConfig"), '"0110"', "0110"],
])("%s", (_, patch, written, parsed) => {
  const expected = [
    JSON.parse(patch("0").replace(/[\w./]+/g, (word) => (word === "0" ? JSON.stringify(parsed) : `"${word}"`))),
  ];

  test(`the literal ${written} is read as ${JSON.stringify(parsed)}, in a patch file and inline`, () => {
    writeFileSync(join(directory, "patch.yaml"), patch(written));
    const { worker } = load(`patches: { worker: [patch.yaml, ${patch(written)}, [${patch(written)}]] }`).config.patches;
    expect(worker.map(({ documents }) => documents)).toEqual([expected, expected, expected]);
  });
});

test("the annotation 1.10 keeps its trailing zero in the patches of pools and nodes", () => {
  const list = `[${buildAnnotationPatch("1.10")}]`;
  const { config } = load(`patches: { nodes: { demo-patches-0: ${list} } }`, `patches: ${list}`);
  const lists = [config.controlPlane.patches, config.workers[0]?.patches, ...Object.values(config.patches.nodes)];
  expect(lists).toMatchObject(Array(3).fill([{ documents: [{ machine: { nodeAnnotations: { a: "1.10" } } }] }]));
});

test("a YAML alias in a patch is read as a string or a number depending on where it is used", () => {
  const { worker } = load(`patches: { worker: [${buildAnnotationPatch("&m 0644")}, ${buildFilePatch("*m")}] }`).config
    .patches;
  expect(JSON.stringify(worker)).toMatch(/"a":"0644".*"permissions":420/);
});

test("a number in a patch that would lose digits is refused unless Talos expects a string", () => {
  expect(() => load(`patches: { worker: [${buildKubeletPatch("extraConfig")("18446744073692774399")}] }`)).toThrow(
    "too many digits",
  );
});

test("numbers in Helm values are read as Helm reads them, with a warning if that changes the text", () => {
  const { config, remarks } = load('cni: { cilium: { values: { a: 1.10, b: 0644, c: 1.5, d: "1.10", e: off } } }');
  expect(config.cni.cilium.values).toEqual({ a: 1.1, b: 420, c: 1.5, d: "1.10", e: "off" });
  expect(remarks).toEqual([
    expect.stringMatching(/^cni.cilium.values.a: reaches Helm as a number.*put it in quotes/),
    expect.stringMatching(/^cni.cilium.values.b: reaches Helm as a number/),
    expect.stringMatching(/^cni.cilium.values.e: reaches Helm as text; write true or false/),
  ]);
});
