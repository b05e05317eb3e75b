import { buildFile } from "../../support/synth";

const ARGUMENTS = { extraArgs: { "experimental-warning-apply-duration": "1s" } };

test.each([
  ["Talos 1.13, which has etcd 3.6", "v1.13.9", ARGUMENTS],
  ["your own etcd image", "v1.14.1", { ...ARGUMENTS, image: "registry.k8s.io/etcd:v3.6.12" }],
])("arguments that etcd 3.7 lacks are allowed with %s", (_name, version, etcd) => {
  expect(() => buildFile({ talos: { version }, patches: { controlPlane: [{ cluster: { etcd } }] } })).not.toThrow();
});
