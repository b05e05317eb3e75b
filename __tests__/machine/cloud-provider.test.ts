import type { ClusterFile } from "../../constructs/config/cluster";
import { cinderCsi, cloudController, volumeClasses } from "../../constructs/machine/cloud-provider";
import { fileWith } from "../support/synth";

type Volumes = NonNullable<NonNullable<ClusterFile["cloudProvider"]>["volumes"]>;
const config = (volumes?: Volumes) => fileWith(volumes === undefined ? {} : { cloudProvider: { volumes } }).config;
const names = (objects: readonly unknown[]) =>
  (objects as readonly { kind: string; metadata: { name: string } }[]).map(({ kind, metadata }) =>
    [kind, metadata.name].join(" "),
  );

test("no cloud provider component is installed without a cloudProvider section", () => {
  expect([cloudController(config()), cinderCsi(config()), volumeClasses(config())]).toEqual([[], [], []]);
});

test("the snapshot controller is omitted when snapshotController is false", () => {
  const controller = "Deployment snapshot-controller";
  expect(names(cinderCsi(config({})))).toContain(controller);
  expect(names(cinderCsi(config({ snapshotController: false })))).not.toContain(controller);
});

test("the Cinder CSI node config has the attach limit and enables rescan-on-resize", () => {
  expect(cinderCsi(config({ maxPerNode: 7 }))).toContainEqual(
    expect.objectContaining({
      data: { "node.conf": "[BlockStorage]\nnode-volume-attach-limit = 7\nrescan-on-resize = true\n" },
    }),
  );
});

test("a StorageClass is the default if it is the only one or has default: true", () => {
  const defaults = (classes: Volumes["classes"]) =>
    (volumeClasses(config(classes === undefined ? {} : { classes })) as { metadata: { annotations: object } }[])
      .slice(0, -1)
      .map(({ metadata }) => Object.values(metadata.annotations)[0] as string);
  expect(defaults(undefined)).toEqual(["true"]);
  expect(defaults({ a: {}, b: {} })).toEqual(["false", "false"]);
  expect(defaults({ a: {}, b: { default: true } })).toEqual(["false", "true"]);
});

test("a StorageClass gets the volume type and the zones from the cluster file", () => {
  const [first] = volumeClasses(config({ classes: { a: { type: "ssd", zone: "ceph-1", nodeZones: ["az1"] } } }));
  expect(first).toMatchObject({
    allowVolumeExpansion: true,
    parameters: { type: "ssd", availability: "ceph-1", "csi.storage.k8s.io/fstype": "ext4" },
    allowedTopologies: [
      { matchLabelExpressions: [{ key: "topology.cinder.csi.openstack.org/zone", values: ["az1"] }] },
    ],
  });
});
