import { isLabelValue, isQualifiedName, checkNodeRestriction } from "../../constructs/config/kubernetes-names";

test.each([
  "disk",
  "example.org/disk",
  "node.kubernetes.io/pool",
  "sub.node.kubernetes.io/pool",
  "kubelet.kubernetes.io/pool",
  "topology.kubernetes.io/zone",
  "kubernetes.io/os",
  "notkubernetes.io/pool",
])("a kubelet may set the label %s on its node", (key) => {
  expect(checkNodeRestriction(key)).toBeUndefined();
});

test.each([
  ["node-role.kubernetes.io/worker", /remove it: the role label of workers is set after the bootstrap/],
  ["node-role.kubernetes.io/gpu", /your own domain/],
  ["node-restriction.kubernetes.io/pool", /NodeRestriction/],
  ["kubernetes.io/role", /NodeRestriction/],
  ["example.k8s.io/pool", /NodeRestriction/],
])("a kubelet may not set the label %s", (key, message) => {
  expect(checkNodeRestriction(key)).toMatch(message);
});

test.each([
  ["disk", true],
  ["example.org/disk", true],
  ["example.org/a/b", false],
  ["Example.org/disk", false],
  [`example.org/${"a".repeat(64)}`, false],
])("validating the label key %s returns %s", (key, expected) => {
  expect(isQualifiedName(key)).toBe(expected);
});

test.each([
  ["", true],
  ["fast_1.2", true],
  ["-fast", false],
  ["two words", false],
])("validating the label value %j returns %s", (value, expected) => {
  expect(isLabelValue(value)).toBe(expected);
});
