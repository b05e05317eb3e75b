import type { ClusterFile } from "../../constructs/config/cluster";
import { cinderCsi, cloudController, volumeClasses } from "../../constructs/machine/cloud-provider";
import { fileWith } from "../support/synth";

type Volumes = NonNullable<NonNullable<ClusterFile["cloudProvider"]>["volumes"]>;
const config = (volumes?: Volumes) => fileWith(volumes === undefined ? {} : { cloudProvider: { volumes } }).config;
const names = (objects: readonly unknown[]) =>
  (objects as readonly { kind: string; metadata: { name: string } }[]).map(({ kind, metadata }) =>
    [kind, metadata.name].join(" "),
  );

test("a cluster file without the section installs nothing", () => {
  expect([cloudController(config()), cinderCsi(config()), volumeClasses(config())]).toEqual([[], [], []]);
});

test("the snapshot controller is left out where another driver brings it", () => {
  const controller = "Deployment snapshot-controller";
  expect(names(cinderCsi(config({})))).toContain(controller);
  expect(names(cinderCsi(config({ snapshotController: false })))).not.toContain(controller);
});

test("nodes know how many volumes they can attach, and compare sizes before they grow a file system", () => {
  expect(cinderCsi(config({ maxPerNode: 7 }))).toContainEqual(
    expect.objectContaining({
      data: { "node.conf": "[BlockStorage]\nnode-volume-attach-limit = 7\nrescan-on-resize = true\n" },
    }),
  );
});

test("a StorageClass is the default one if it is the only one, or if the file says so", () => {
  const defaults = (classes: Volumes["classes"]) =>
    (volumeClasses(config(classes === undefined ? {} : { classes })) as { metadata: { annotations: object } }[])
      .slice(0, -1)
      .map(({ metadata }) => Object.values(metadata.annotations)[0] as string);
  expect(defaults(undefined)).toEqual(["true"]);
  expect(defaults({ a: {}, b: {} })).toEqual(["false", "false"]);
  expect(defaults({ a: {}, b: { default: true } })).toEqual(["false", "true"]);
});

test("a StorageClass has its type and its zones", () => {
  const [first] = volumeClasses(config({ classes: { a: { type: "ssd", zone: "ceph-1", nodeZones: ["az1"] } } }));
  expect(first).toMatchObject({
    allowVolumeExpansion: true,
    parameters: { type: "ssd", availability: "ceph-1", "csi.storage.k8s.io/fstype": "ext4" },
    allowedTopologies: [
      { matchLabelExpressions: [{ key: "topology.cinder.csi.openstack.org/zone", values: ["az1"] }] },
    ],
  });
});
