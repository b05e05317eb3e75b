import { stringify } from "yaml";
import { render } from "../../../runtime/node/render";
import type { NodeSpec } from "../../../runtime/node/spec";
import { parseVolumes } from "../../../runtime/node/volume-layout";
import { DESIRED_NODE } from "../../support/desired-node";
import { CONFIG, FakeCluster } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import { type RolloutChanges, runRollout } from "../../support/rollout";

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
});
afterEach(() => {
  cluster.operator.leave();
});

const PASSPHRASE = "correct-horse";
const BY_ID = { slot: 0, nodeID: {} };
const buildStaticKey = (slot: number, passphrase = PASSPHRASE) => ({ slot, static: { passphrase } });
const buildEncryption = (...keys: readonly object[]) => ({ encryption: { provider: "luks2", keys } });
const buildDocument = (kind: string, name: string, settings: object = {}) =>
  `---\n${stringify({ apiVersion: "v1alpha1", kind, name, ...settings })}`;
const buildSystemVolume = (name: string, settings: object) => buildDocument("VolumeConfig", name, settings);
const buildDataVolume = (settings: object = {}) => buildDocument("UserVolumeConfig", "data", settings);
const buildStateVolume = (...keys: readonly object[]) => buildSystemVolume("STATE", buildEncryption(...keys));
const formatMachineKey = (key: string, value: unknown) => `  ${key}: ${JSON.stringify(value)}\n`;
const legacy = formatMachineKey("systemDiskEncryption", { state: buildEncryption(BY_ID).encryption });
const formatDisk = (...partitions: readonly object[]) =>
  formatMachineKey("disks", [{ device: "/dev/vdb", partitions }]);
const [A, B] = [
  { mountpoint: "/var/mnt/a", size: "1GB" },
  { mountpoint: "/var/mnt/b", size: "1GB" },
];
const OWN = { provisioning: { maxSize: "10GiB" } };

/** Has Talos report a volume that it opened at its boot. */
function stubVolumeStatus(id: string, status: object): void {
  const spec = { phase: "ready", type: "partition", ...status };
  cluster.answers.unshift(["get volumestatus --output", `${JSON.stringify({ metadata: { id }, spec })}\n`]);
}
const buildOpenedStatus = (...kinds: readonly string[]) => ({
  encryptionProvider: "luks2",
  configuredEncryptionKeys: kinds,
});

function change(running: string, desired: string, changes: RolloutChanges = {}) {
  cluster.node("w-0").config = CONFIG + running;
  cluster.rendered = CONFIG + desired;
  return runRollout(cluster, { only: ["w-0"], ...changes });
}

describe.each([
  ["alone", {}],
  ["with an upgrade of Talos", { desired: { version: "v1.14.1" } }],
])("disk changes that a running node cannot make, %s", (_, changes) => {
  test.each([
    [
      "STATE encrypted by a document",
      "",
      buildStateVolume(buildStaticKey(0)),
      /^STATE of w-0 is not encrypted.* replace: \{ w-0: 1 \}/,
    ],
    ["STATE encrypted in the main document", "", legacy, /^STATE of w-0 is not encrypted/],
    [
      "EPHEMERAL encrypted",
      legacy,
      legacy + buildSystemVolume("EPHEMERAL", buildEncryption(BY_ID)),
      /^EPHEMERAL of w-0 is not encrypted/,
    ],
    [
      "encryption removed",
      buildStateVolume(buildStaticKey(0)),
      "",
      /^the root disk of w-0 is encrypted.* in the same apply/,
    ],
    [
      "another passphrase",
      buildStateVolume(buildStaticKey(0)),
      buildStateVolume(buildStaticKey(0, `${PASSPHRASE}2`)),
      /would keep no key/,
    ],
    [
      "a key in another slot",
      buildStateVolume(buildStaticKey(0)),
      buildStateVolume(buildStaticKey(1)),
      /would keep no key/,
    ],
    [
      "a key locked to STATE",
      buildDataVolume(buildEncryption(BY_ID)),
      buildDataVolume(buildEncryption({ ...BY_ID, lockToState: true })),
      /would keep no key/,
    ],
    [
      "a document that overrides the main one",
      legacy,
      legacy + buildStateVolume(buildStaticKey(0)),
      /would keep no key/,
    ],
    [
      "a partition for etcd",
      "",
      buildSystemVolume("ETCD", OWN),
      /^ETCD of w-0 is a directory, and cannot become a partition/,
    ],
    ["no partition for the kubelet", buildSystemVolume("KUBELET", OWN), "", /^KUBELET of w-0 is a partition/],
    [
      "etcd encrypted",
      buildSystemVolume("ETCD", OWN),
      buildSystemVolume("ETCD", { ...OWN, ...buildEncryption(BY_ID) }),
      /is not encrypted/,
    ],
    [
      "another filesystem",
      buildDataVolume(),
      buildDataVolume({ filesystem: { type: "ext4" } }),
      /filesystem xfs.* another name/,
    ],
    [
      "another type",
      buildDataVolume(),
      buildDataVolume({ volumeType: "disk" }),
      /is a partition, and cannot become a disk/,
    ],
    [
      "a data volume encrypted",
      buildDataVolume(),
      buildDataVolume(buildEncryption(buildStaticKey(0))),
      /^the volume data of w-0 is not encrypted/,
    ],
    [
      "a raw volume encrypted",
      buildDocument("RawVolumeConfig", "r"),
      buildDocument("RawVolumeConfig", "r", buildEncryption(BY_ID)),
      /is not/,
    ],
    [
      "swap decrypted",
      buildDocument("SwapVolumeConfig", "s", buildEncryption(BY_ID)),
      buildDocument("SwapVolumeConfig", "s"),
      /is encr/,
    ],
    [
      "partitions in another order",
      formatDisk(A, B),
      formatDisk(B),
      /^\/var\/mnt\/b of w-0 is on partition 2 of \/dev\/vdb/,
    ],
    ["a full disk divided", formatDisk({ mountpoint: A.mountpoint }), formatDisk(A, B), /cannot get another size/],
  ])("an impossible disk change is refused before any node is touched: %s", async (_, running, desired, message) => {
    const { failure, output } = await change(running, desired, { allowReboots: true, ...changes });
    expect(failure).toMatch(message);
    expect(`${failure}${output}`).not.toContain(PASSPHRASE);
    expect(cluster.changes).toEqual([]);
  });
});

test.each([
  ["the same key by a document", legacy, buildStateVolume(BY_ID)],
  ["keys in another order", buildStateVolume(BY_ID, buildStaticKey(1)), buildStateVolume(buildStaticKey(1), BY_ID)],
  ["one of two keys removed", buildStateVolume(BY_ID, buildStaticKey(1)), buildStateVolume(BY_ID)],
  ["a new encrypted volume", "", buildDataVolume(buildEncryption(BY_ID))],
  [
    "the default filesystem by its name",
    buildDataVolume(),
    buildDataVolume({ filesystem: { type: "xfs" }, volumeType: "partition" }),
  ],
  ["options of a directory's mount", "", buildSystemVolume("ETCD", { mount: { secure: true } })],
  ["one more partition", formatDisk(A), formatDisk(A, B)],
])("a running node accepts this disk change: %s", async (_, running, desired) => {
  expect((await change(running, desired)).failure).toBeUndefined();
  expect(cluster.node("w-0").config).toBe(CONFIG + desired);
});

test("the apply reports disk settings that take effect only when the node is replaced", async () => {
  const { output } = await change("", buildSystemVolume("EPHEMERAL", OWN), {
    desired: { encryptsDisks: true, etcdVolumeGiB: 20 },
  });
  expect(output).toContain("w-0 keeps the disks of its first boot: it gets talos.diskEncryption when you replace it");
  expect(output).toContain("it gets controlPlane.etcdVolume when you replace it");
  expect(output).toContain("w-0 keeps the disk, format and cipher of EPHEMERAL");
});

test("talos.diskEncryption takes over from a patch with the same keys", async () => {
  expect((await change(buildStateVolume(BY_ID), legacy, { desired: { encryptsDisks: true } })).failure).toBeUndefined();
  expect(cluster.patches).toContain("systemDiskEncryption");
});

describe("disk encryption keys, which are written at boot", () => {
  test("adding a disk encryption key needs no reboot, and takes effect at the next boot", async () => {
    stubVolumeStatus("STATE", buildOpenedStatus("nodeID"));
    const { failure, output } = await change(buildStateVolume(BY_ID), buildStateVolume(BY_ID, buildStaticKey(1)));
    expect([failure, output]).toEqual([undefined, expect.stringContaining("the keys of STATE at its next boot")]);
  });

  test.each([
    ["before a boot has written the new one", buildOpenedStatus("nodeID")],
    [
      "if Talos could not write the new one",
      { ...buildOpenedStatus("nodeID", "static"), encryptionFailedSyncs: ["adding key slot 1 *"] },
    ],
  ])("the old disk encryption key cannot be removed %s", async (_, status) => {
    stubVolumeStatus("STATE", status);
    expect(
      (await change(buildStateVolume(BY_ID, buildStaticKey(1)), buildStateVolume(buildStaticKey(1)))).failure,
    ).toMatch(/reboot the node, then remove/);
  });

  test("the old disk encryption key can be removed after a boot has written the new one", async () => {
    stubVolumeStatus("STATE", buildOpenedStatus("nodeID", "static"));
    expect(
      (await change(buildStateVolume(BY_ID, buildStaticKey(1)), buildStateVolume(buildStaticKey(1)))).failure,
    ).toBeUndefined();
  });

  test("adding a second encryption key of the same kind needs a reboot, since Talos does not report it", async () => {
    stubVolumeStatus("STATE", buildOpenedStatus("static"));
    const both = buildStateVolume(buildStaticKey(0), buildStaticKey(1, "other"));
    expect((await change(buildStateVolume(buildStaticKey(0)), both)).failure).toMatch(
      /would reboot .*\(keys of STATE\)/,
    );
    expect((await change(buildStateVolume(buildStaticKey(0)), both, { allowReboots: true })).failure).toBeUndefined();
    expect(cluster.node("w-0").boots).toBe(1);
  });
});

describe("a node whose config does not match its disk", () => {
  test("a node whose config encrypts an unencrypted STATE partition fails the apply", async () => {
    stubVolumeStatus("STATE", {});
    expect((await change(buildStateVolume(BY_ID), buildStateVolume(BY_ID))).failure).toMatch(
      /^STATE of w-0 is not encrypted/,
    );
  });

  test.each([
    ["removing encryption that the disk never had", "STATE", {}, buildStateVolume(BY_ID), ""],
    ["restoring the encryption", "STATE", buildOpenedStatus("nodeID"), "", buildStateVolume(BY_ID)],
    [
      "restoring the filesystem",
      "u-data",
      { phase: "failed" },
      buildDataVolume({ filesystem: { type: "ext4" } }),
      buildDataVolume(),
    ],
  ])("a config that does not match the disk can be corrected by %s", async (_, id, status, running, desired) => {
    stubVolumeStatus(id, status);
    expect((await change(running, desired, { allowReboots: true })).failure).toBeUndefined();
    expect(cluster.node("w-0").config).toBe(CONFIG + desired);
  });
});

test("a node that does not list its volumes is not changed", async () => {
  cluster.answers.push(["get volumestatus", refusal("rpc error: code = Unavailable")]);
  expect((await change("", buildDataVolume())).failure).toMatch(/does not answer/);
  expect(cluster.changes).toEqual([]);
});

describe("a data volume that is removed from the config", () => {
  test("a removed data volume is unmounted by a reboot, after the node is drained", async () => {
    expect((await change(buildDataVolume(), "", { allowReboots: true })).failure).toBeUndefined();
    const order = cluster.changes.flatMap((call) => /^(drain|apply-config|reboot)/.exec(call)?.[1] ?? []);
    expect([order, cluster.node("w-0").config]).toEqual([["drain", "apply-config", "reboot"], CONFIG]);
  });

  test("removing a mounted data volume is refused without talos.allowReboots", async () => {
    expect((await change(buildDataVolume(), "")).failure).toMatch(/would reboot .*\(unmounting the volume data\)/);
    expect(cluster.changes).toEqual([]);
  });
});

describe("talos.diskEncryption with a volume for etcd", () => {
  const desired = { encryptsDisks: true, etcdVolumeGiB: 20 };
  const plain = legacy + buildSystemVolume("ETCD", OWN);
  const encrypted = (key: object) => legacy + buildSystemVolume("ETCD", { ...OWN, ...buildEncryption(key) });
  const SYSCTL = formatMachineKey("sysctls", { a: "1" });
  const listEtcdKeyKinds = (config: string) =>
    parseVolumes(config)
      .get("ETCD")
      ?.keys.map(({ kind }) => kind);
  const renderNew = async (rendered: string, facts = desired) => {
    cluster.rendered = CONFIG + rendered;
    let config = "";
    await cluster.operator.run(async () => {
      config = await render({ ...DESIRED_NODE, node: "cp-0", machineType: "controlplane", ...facts } as NodeSpec);
    });
    return config;
  };

  test("talos.diskEncryption encrypts the etcd volume of a new node, but no data volume", async () => {
    expect(await renderNew(plain + buildDataVolume())).toBe(CONFIG + encrypted(BY_ID) + buildDataVolume());
  });

  test("talos.diskEncryption keeps the keys that a patch sets for the etcd volume", async () => {
    expect(listEtcdKeyKinds(await renderNew(encrypted(buildStaticKey(0))))).toEqual(["static"]);
  });

  test("the etcd volume is not encrypted without talos.diskEncryption", async () => {
    expect(listEtcdKeyKinds(await renderNew(plain, { ...desired, encryptsDisks: false }))).toEqual([]);
  });

  test.each([
    ["in use", {}],
    ["missing", { phase: "missing" }],
  ])(
    "talos.diskEncryption leaves a running node's unencrypted etcd volume (%s) alone, without a reboot",
    async (_, status) => {
      stubVolumeStatus("ETCD", status);
      const { failure, output } = await change(plain, SYSCTL + plain, { desired });
      expect([failure, cluster.node("w-0").config, cluster.node("w-0").boots]).toEqual([
        undefined,
        CONFIG + SYSCTL + plain,
        0,
      ]);
      expect(output).toContain("it gets talos.diskEncryption when you replace it");
    },
  );

  test("the etcd volume stays encrypted on a node that was created with encryption", async () => {
    stubVolumeStatus("ETCD", buildOpenedStatus("nodeID"));
    const { failure, output } = await change(encrypted(BY_ID), SYSCTL + plain, { desired });
    expect([failure, cluster.node("w-0").config]).toEqual([undefined, CONFIG + SYSCTL + encrypted(BY_ID)]);
    expect(output).not.toContain("keeps the disk");
  });
});
