import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import renovate from "../../renovate.json";
import { NEW_CLUSTERS } from "../../constructs/config/releases";
import { BOUND_PROVIDER } from "../../tools/bindings/resources";
import { readPinnedVersion, PINS } from "../../tools/pins";
import { ROOT } from "../support/root";

const BINDINGS = "tools/bindings/resources.ts";
const pins = [
  ...Object.entries(PINS).map(([name, pin]) => [name, pin.source[0], readPinnedVersion(pin)] as const),
  ["openstack", BINDINGS, BOUND_PROVIDER.version] as const,
];
const files = [
  ...new Set([
    ...pins.map(([, file]) => file),
    ...readdirSync(join(ROOT, "manifests")).map((name) => `manifests/${name}`),
  ]),
];

/** Versions that the custom managers find in a file, as Renovate searches, by what they are of. */
const findVersions = (file: string, text: string): (readonly [name: string | undefined, version: string])[] =>
  renovate.customManagers
    .filter(({ managerFilePatterns }) =>
      managerFilePatterns.some((pattern) => new RegExp(pattern.slice(1, -1)).test(file)),
    )
    .flatMap(({ matchStrings, depNameTemplate }) =>
      matchStrings
        .flatMap((pattern) => [...text.matchAll(new RegExp(pattern, "g"))])
        .map(({ groups: { depName, currentValue, currentDigest } = {} }) => {
          const version = [currentValue, currentDigest].filter((part) => part !== undefined).join("@");
          return [depNameTemplate ?? depName, version];
        }),
    );

/** What a file holds twice, Renovate changes in both places. */
const found = files.flatMap((file) => {
  const versions = findVersions(file, readFileSync(join(ROOT, file), "utf8")).map(([, version]) => version);
  return [...new Set(versions)].map((version) => [file, version] as const);
});

test.each(pins)("Renovate finds the version of %s once", (_, file, version) => {
  expect(found.filter((one) => one[0] === file && one[1] === version)).toHaveLength(1);
});

test("Renovate finds no versions other than the known pins", () => {
  expect(found).toHaveLength(pins.length);
});

test("Renovate finds the Talos and Kubernetes versions in the shipped cluster.yaml", () => {
  expect(findVersions("cluster.yaml", readFileSync(join(ROOT, "cluster.yaml"), "utf8"))).toEqual([
    ["siderolabs/talos", NEW_CLUSTERS.talos],
    ["kubernetes/kubernetes", NEW_CLUSTERS.kubernetes],
  ]);
});

test("Renovate finds the Talos, Kubernetes and Cilium versions in a user's cluster file", () => {
  const text = `name: prod
talos:
  discovery: false

  version: v1.13.9 # a comment
kubernetes: { oidc: {} }
cni:
  kind: cilium
  cilium:
    install: true
    version: 1.20.2
image:
  version: v9.9.9
`;
  expect(findVersions("clusters/prod.yaml", text)).toEqual([
    ["siderolabs/talos", "v1.13.9"],
    ["quay.io/cilium/charts/cilium", "1.20.2"],
  ]);
  expect(findVersions("cluster.yaml", readFileSync(join(ROOT, "__tests__/fixtures/full.yaml"), "utf8"))).toEqual([
    ["siderolabs/talos", "1.14.0"],
    ["kubernetes/kubernetes", "1.35.4"],
  ]);
});
