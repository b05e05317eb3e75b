import type { ClusterFile } from "../../constructs/config/cluster";
import { buildCinderCsi, buildCloudController, buildVolumeClasses } from "../../constructs/machine/cloud-provider";
import { buildFile } from "../support/synth";

type Volumes = NonNullable<NonNullable<ClusterFile["cloudProvider"]>["volumes"]>;
const buildConfig = (volumes?: Volumes) =>
  buildFile(volumes === undefined ? {} : { cloudProvider: { volumes } }).config;
const listNames = (objects: readonly unknown[]) =>
  (objects as readonly { kind: string; metadata: { name: string } }[]).map(({ kind, metadata }) =>
    [kind, metadata.name].join(" "),
  );

test("no cloud provider component is installed without a cloudProvider section", () => {
  expect([
    buildCloudController(buildConfig()),
    buildCinderCsi(buildConfig()),
    buildVolumeClasses(buildConfig()),
  ]).toEqual([[], [], []]);
});

test("the snapshot controller is omitted when snapshotController is false", () => {
  const controller = "Deployment snapshot-controller";
  expect(listNames(buildCinderCsi(buildConfig({})))).toContain(controller);
  expect(listNames(buildCinderCsi(buildConfig({ snapshotController: false })))).not.toContain(controller);
});

test("the Cinder CSI node config has the attach limit and enables rescan-on-resize", () => {
  expect(buildCinderCsi(buildConfig({ maxPerNode: 7 }))).toContainEqual(
    expect.objectContaining({
      data: { "node.conf": "[BlockStorage]\nnode-volume-attach-limit = 7\nrescan-on-resize = true\n" },
    }),
  );
});

test("a StorageClass is the default if it is the only one or has default: true", () => {
  const defaults = (classes: Volumes["classes"]) =>
    (
      buildVolumeClasses(buildConfig(classes === undefined ? {} : { classes })) as {
        metadata: { annotations: object };
      }[]
    )
      .slice(0, -1)
      .map(({ metadata }) => Object.values(metadata.annotations)[0] as string);
  expect(defaults(undefined)).toEqual(["true"]);
  expect(defaults({ a: {}, b: {} })).toEqual(["false", "false"]);
  expect(defaults({ a: {}, b: { default: true } })).toEqual(["false", "true"]);
});

test("a StorageClass gets the volume type and the zones from the cluster file", () => {
  const [first] = buildVolumeClasses(
    buildConfig({ classes: { a: { type: "ssd", zone: "ceph-1", nodeZones: ["az1"] } } }),
  );
  expect(first).toMatchObject({
    allowVolumeExpansion: true,
    parameters: { type: "ssd", availability: "ceph-1", "csi.storage.k8s.io/fstype": "ext4" },
    allowedTopologies: [
      { matchLabelExpressions: [{ key: "topology.cinder.csi.openstack.org/zone", values: ["az1"] }] },
    ],
  });
});
