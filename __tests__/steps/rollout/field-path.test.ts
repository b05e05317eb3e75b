import { parseConflicts, getField, omitFields } from "../../../steps/rollout/field-path";

/** What Kubernetes 1.34 and kubectl say of a Deployment that was scaled and edited. */
const CONFLICT_OUTPUT = `error: Apply failed with 3 conflicts: conflicts with "kubectl" with subresource "scale" using apps/v1:
- .spec.replicas
conflicts with "kubectl-edit" using apps/v1:
- .spec.template.spec.containers[name="ms"].args
- .spec.template.spec.containers[name="ms"].env[name="E"].value
Please review the fields above--they currently have other managers. Here
are the ways you can resolve this warning:
* If you intend to manage all of these fields, please re-run the apply
  command with the \`--force-conflicts\` flag.
`;

test("server-side apply conflicts are parsed into field paths and their managers", () => {
  expect(parseConflicts(CONFLICT_OUTPUT)).toEqual([
    { manager: "kubectl", path: ".spec.replicas" },
    { manager: "kubectl-edit", path: '.spec.template.spec.containers[name="ms"].args' },
    { manager: "kubectl-edit", path: '.spec.template.spec.containers[name="ms"].env[name="E"].value' },
  ]);
  const one =
    'error: Apply failed with 1 conflict: conflict with "kubectl-edit" using v1: .data.Corefile\nPlease review';
  expect(parseConflicts(one)).toEqual([{ manager: "kubectl-edit", path: ".data.Corefile" }]);
  expect(parseConflicts("Error from server (NotFound): namespaces not found")).toEqual([]);
});

const OBJECT = {
  metadata: { annotations: { "example.org/a": "1", "example.org/a.b": "2" }, finalizers: ["a.org/x", "b.org/y"] },
  spec: { ports: [{ port: 80 }, { port: 443, protocol: "TCP", name: "a]b" }], list: ["x", "y"] },
};

test.each([
  [".metadata.annotations.example.org/a", "1"],
  [".metadata.annotations.example.org/a.b", "2"],
  ['.metadata.finalizers[="b.org/y"]', "b.org/y"],
  ['.spec.ports[port=443,protocol="TCP"].name', "a]b"],
  // Kubernetes has added the protocol.
  ['.spec.ports[port=80,protocol="TCP"].port', 80],
  ['.spec.ports[name="a]b"].port', 443],
  [".spec.list[1]", "y"],
  [".spec.missing", undefined],
  [".spec.ports[port=1].port", undefined],
])("the field path %s resolves to its value, or to undefined if there is none", (path, value) => {
  expect(getField(OBJECT, path)).toBe(value);
});

test("withoutFields removes fields from a copy and leaves the original unchanged", () => {
  expect(omitFields(OBJECT, [".metadata", ".spec.ports[port=443]", ".spec.list[0]", ".spec.missing"])).toEqual({
    spec: { ports: [{ port: 80 }], list: ["y"] },
  });
  expect(OBJECT.spec.list).toEqual(["x", "y"]);
});
