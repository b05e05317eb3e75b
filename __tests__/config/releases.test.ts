import {
  getVersionContract,
  DEFAULT_VERSIONS,
  findGateFate,
  isTooOldTalos,
  isUnknownTalos,
  NEW_CLUSTERS,
  checkKubernetesSupport,
} from "../../constructs/config/releases";

test.each([DEFAULT_VERSIONS, NEW_CLUSTERS])(
  "the shipped Talos and Kubernetes versions are supported and compatible",
  ({ talos, kubernetes }) => {
    expect([isTooOldTalos(talos), isUnknownTalos(talos), checkKubernetesSupport(talos, kubernetes)]).toEqual([
      false,
      false,
      undefined,
    ]);
  },
);

// New nodes of a running cluster would get another minor than the others.
test("a cluster file without versions defaults to those of the first release", () => {
  expect(DEFAULT_VERSIONS).toMatchObject({ talos: "v1.13.9", kubernetes: "v1.36.3" });
});

test.each([
  ["v1.12.3", "v1.12"],
  ["v1.13.9", "v1.13"],
  ["v1.14.0-beta.1", "v1.13"],
  ["v1.20.0", "v1.13"],
])("machine configs for Talos %s use the version contract %s", (talos, contract) => {
  expect(getVersionContract(talos)).toBe(contract);
});

test.each([
  ["UserNamespacesPodSecurityStandards", "v1.34.9", undefined],
  ["UserNamespacesPodSecurityStandards", "v1.35.0", "gone"],
  ["UserNamespacesSupport", "v1.35.9", undefined],
  ["UserNamespacesSupport", "v1.37.0", "locked to true"],
  ["TopologyAwareHints", "v1.35.9", "locked to true"],
  ["TopologyAwareHints", "v1.36.0", "gone"],
  ["GitRepoVolumeDriver", "v1.36.0", "locked to false"],
  ["toString", "v1.37.0", undefined],
])("feature gate %s in Kubernetes %s is %s", (gate, kubernetes, fate) => {
  expect(findGateFate(gate, kubernetes)?.fate).toBe(fate);
});
