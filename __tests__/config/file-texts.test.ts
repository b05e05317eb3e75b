import { findTemplates } from "../../constructs/config/file-texts";
import { parseFile } from "../../constructs/load";
import { buildPool } from "../support/clusters";
import { good } from "./good";

const findTemplatePaths = (raw: unknown) => [...findTemplates(raw)].map(({ path }) => path.join("."));

test.each<[string, object, string]>([
  ["a value", { openstack: { tags: ["${a}"] } }, "openstack.tags.0"],
  ["a directive", { controlPlane: { flavor: "%{ if true }" } }, "controlPlane.flavor"],
  ["a key of a mapping", { image: { properties: { 'x${file("/etc/hostname")}': "y" } } }, "image.properties.x${file"],
  ["a value of a mapping", { image: { properties: { a: "${a}" } } }, "image.properties.a"],
  ["the name of a pool", { workers: { "${a}": buildPool() } }, "workers.${a}"],
  ["a section with an explicit kind", { dns: { kind: "rfc2136", server: "${a}" } }, "dns.server"],
  ["a section of the default kind", { loadBalancer: { flavor: "${a}" } }, "loadBalancer.flavor"],
  ["an unknown key", { unknown: { deep: ["${a}"] } }, "unknown.deep.0"],
])("OpenTofu template syntax is detected in %s", (_name, file, path) => {
  expect(findTemplatePaths({ ...good, ...file })).toEqual([expect.stringContaining(path)]);
});

test.each<[string, object]>([
  ["patches", { patches: { global: [{ "${a}": "${b}" }], nodes: { n: [[{ a: ["${b}"] }]] } } }],
  ["the control plane's patches", { controlPlane: { flavor: "a", patches: [{ a: "${b}" }] } }],
  ["Helm values", { cni: { cilium: { values: { "${a}": ["${b}"] } } } }],
  [
    "labels, annotations and taints",
    {
      workers: {
        general: buildPool({
          labels: { "${a}": "${b}" },
          annotations: { a: "${b}" },
          taints: [{ key: "${a}", value: "${b}", effect: "NoSchedule" }],
        }),
      },
    },
  ],
  ["kernel arguments", { image: { schematic: { kernelArgs: ["a=${b}"] } } }],
])("OpenTofu template syntax is allowed in %s, which are escaped", (_name, file) => {
  expect(findTemplatePaths({ ...good, ...file })).toEqual([]);
});

test("OpenTofu template syntax is reported even in a section that has a schema error", () => {
  const parse = () => parseFile({ ...good, controlPlane: { flavor: "${a}", cuont: 3 } as typeof good.controlPlane });
  expect(parse).toThrow(/controlPlane\.flavor: must not contain/);
});
