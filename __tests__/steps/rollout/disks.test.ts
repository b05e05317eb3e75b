import { stringify } from "yaml";
import { render } from "../../../runtime/node/render";
import type { WantedNode } from "../../../runtime/node/spec";
import { volumesIn } from "../../../runtime/node/volume-layout";
import { CONFIG, FakeCluster } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import { type RolloutChanges, runRollout } from "../../support/rollout";
import { WANTED } from "../../support/wanted";

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
});
afterEach(() => {
  cluster.operator.leave();
});

const PASSPHRASE = "correct-horse";
const BY_ID = { slot: 0, nodeID: {} };
const typed = (slot: number, passphrase = PASSPHRASE) => ({ slot, static: { passphrase } });
const luks = (...keys: readonly object[]) => ({ encryption: { provider: "luks2", keys } });
const document = (kind: string, name: string, settings: object = {}) =>
  `---\n${stringify({ apiVersion: "v1alpha1", kind, name, ...settings })}`;
const system = (name: string, settings: object) => document("VolumeConfig", name, settings);
const data = (settings: object = {}) => document("UserVolumeConfig", "data", settings);
const state = (...keys: readonly object[]) => system("STATE", luks(...keys));
const inMachine = (key: string, value: unknown) => `  ${key}: ${JSON.stringify(value)}\n`;
const legacy = inMachine("systemDiskEncryption", { state: luks(BY_ID).encryption });
const disk = (...partitions: readonly object[]) => inMachine("disks", [{ device: "/dev/vdb", partitions }]);
const [A, B] = [
  { mountpoint: "/var/mnt/a", size: "1GB" },
  { mountpoint: "/var/mnt/b", size: "1GB" },
];
const OWN = { provisioning: { maxSize: "10GiB" } };

/** Has Talos report a volume that it opened at its boot. */
function onDisk(id: string, status: object): void {
  const spec = { phase: "ready", type: "partition", ...status };
  cluster.answers.unshift(["get volumestatus --output", `${JSON.stringify({ metadata: { id }, spec })}\n`]);
}
const opened = (...kinds: readonly string[]) => ({ encryptionProvider: "luks2", configuredEncryptionKeys: kinds });

function change(running: string, wanted: string, changes: RolloutChanges = {}) {
  cluster.node("w-0").config = CONFIG + running;
  cluster.rendered = CONFIG + wanted;
  return runRollout(cluster, { only: ["w-0"], ...changes });
}

describe.each([
  ["alone", {}],
  ["with an upgrade of Talos", { wanted: { version: "v1.14.1" } }],
])("disk changes that a running node cannot make, %s", (_, changes) => {
  test.each([
    ["STATE encrypted by a document", "", state(typed(0)), /^STATE of w-0 is not encrypted.* replace: \{ w-0: 1 \}/],
    ["STATE encrypted in the main document", "", legacy, /^STATE of w-0 is not encrypted/],
    ["EPHEMERAL encrypted", legacy, legacy + system("EPHEMERAL", luks(BY_ID)), /^EPHEMERAL of w-0 is not encrypted/],
    ["encryption removed", state(typed(0)), "", /^the root disk of w-0 is encrypted.* in the same apply/],
    ["another passphrase", state(typed(0)), state(typed(0, `${PASSPHRASE}2`)), /would keep no key/],
    ["a key in another slot", state(typed(0)), state(typed(1)), /would keep no key/],
    ["a key locked to STATE", data(luks(BY_ID)), data(luks({ ...BY_ID, lockToState: true })), /would keep no key/],
    ["a document that overrides the main one", legacy, legacy + state(typed(0)), /would keep no key/],
    ["a partition for etcd", "", system("ETCD", OWN), /^ETCD of w-0 is a directory, and cannot become a partition/],
    ["no partition for the kubelet", system("KUBELET", OWN), "", /^KUBELET of w-0 is a partition/],
    ["etcd encrypted", system("ETCD", OWN), system("ETCD", { ...OWN, ...luks(BY_ID) }), /is not encrypted/],
    ["another filesystem", data(), data({ filesystem: { type: "ext4" } }), /filesystem xfs.* another name/],
    ["another type", data(), data({ volumeType: "disk" }), /is a partition, and cannot become a disk/],
    ["a data volume encrypted", data(), data(luks(typed(0))), /^the volume data of w-0 is not encrypted/],
    [
      "a raw volume encrypted",
      document("RawVolumeConfig", "r"),
      document("RawVolumeConfig", "r", luks(BY_ID)),
      /is not/,
    ],
    ["swap decrypted", document("SwapVolumeConfig", "s", luks(BY_ID)), document("SwapVolumeConfig", "s"), /is encr/],
    ["partitions in another order", disk(A, B), disk(B), /^\/var\/mnt\/b of w-0 is on partition 2 of \/dev\/vdb/],
    ["a full disk divided", disk({ mountpoint: A.mountpoint }), disk(A, B), /cannot get another size/],
  ])("an impossible disk change is refused before any node is touched: %s", async (_, running, wanted, message) => {
    const { failure, said } = await change(running, wanted, { allowReboots: true, ...changes });
    expect(failure).toMatch(message);
    expect(`${failure}${said}`).not.toContain(PASSPHRASE);
    expect(cluster.changes).toEqual([]);
  });
});

test.each([
  ["the same key by a document", legacy, state(BY_ID)],
  ["keys in another order", state(BY_ID, typed(1)), state(typed(1), BY_ID)],
  ["one of two keys removed", state(BY_ID, typed(1)), state(BY_ID)],
  ["a new encrypted volume", "", data(luks(BY_ID))],
  ["the default filesystem by its name", data(), data({ filesystem: { type: "xfs" }, volumeType: "partition" })],
  ["options of a directory's mount", "", system("ETCD", { mount: { secure: true } })],
  ["one more partition", disk(A), disk(A, B)],
])("a running node accepts this disk change: %s", async (_, running, wanted) => {
  expect((await change(running, wanted)).failure).toBeUndefined();
  expect(cluster.node("w-0").config).toBe(CONFIG + wanted);
});

test("the apply reports disk settings that take effect only when the node is replaced", async () => {
  const { said } = await change("", system("EPHEMERAL", OWN), { wanted: { encryptsDisks: true, etcdVolumeGiB: 20 } });
  expect(said).toContain("w-0 keeps the disks of its first boot: it gets talos.diskEncryption when you replace it");
  expect(said).toContain("it gets controlPlane.etcdVolume when you replace it");
  expect(said).toContain("w-0 keeps the disk, format and cipher of EPHEMERAL");
});

test("talos.diskEncryption takes over from a patch with the same keys", async () => {
  expect((await change(state(BY_ID), legacy, { wanted: { encryptsDisks: true } })).failure).toBeUndefined();
  expect(cluster.patches).toContain("systemDiskEncryption");
});

describe("disk encryption keys, which are written at boot", () => {
  test("adding a disk encryption key needs no reboot, and takes effect at the next boot", async () => {
    onDisk("STATE", opened("nodeID"));
    const { failure, said } = await change(state(BY_ID), state(BY_ID, typed(1)));
    expect([failure, said]).toEqual([undefined, expect.stringContaining("the keys of STATE at its next boot")]);
  });

  test.each([
    ["before a boot has written the new one", opened("nodeID")],
    ["if Talos could not write the new one", { ...opened("nodeID", "static"), encryptionFailedSyncs: ["adding key slot 1 *"] }],
  ])("the old disk encryption key cannot be removed %s", async (_, status) => {
    onDisk("STATE", status);
    expect((await change(state(BY_ID, typed(1)), state(typed(1)))).failure).toMatch(/reboot the node, then remove/);
  });

  test("the old disk encryption key can be removed after a boot has written the new one", async () => {
    onDisk("STATE", opened("nodeID", "static"));
    expect((await change(state(BY_ID, typed(1)), state(typed(1)))).failure).toBeUndefined();
  });

  test("adding a second encryption key of the same kind needs a reboot, since Talos does not report it", async () => {
    onDisk("STATE", opened("static"));
    const both = state(typed(0), typed(1, "other"));
    expect((await change(state(typed(0)), both)).failure).toMatch(/would reboot .*\(keys of STATE\)/);
    expect((await change(state(typed(0)), both, { allowReboots: true })).failure).toBeUndefined();
    expect(cluster.node("w-0").boots).toBe(1);
  });
});

describe("a node whose config does not match its disk", () => {
  test("a node whose config encrypts an unencrypted STATE partition fails the apply", async () => {
    onDisk("STATE", {});
    expect((await change(state(BY_ID), state(BY_ID))).failure).toMatch(/^STATE of w-0 is not encrypted/);
  });

  test.each([
    ["removing encryption that the disk never had", "STATE", {}, state(BY_ID), ""],
    ["restoring the encryption", "STATE", opened("nodeID"), "", state(BY_ID)],
    ["restoring the filesystem", "u-data", { phase: "failed" }, data({ filesystem: { type: "ext4" } }), data()],
  ])("a config that does not match the disk can be corrected by %s", async (_, id, status, running, wanted) => {
    onDisk(id, status);
    expect((await change(running, wanted, { allowReboots: true })).failure).toBeUndefined();
    expect(cluster.node("w-0").config).toBe(CONFIG + wanted);
  });
});

test("a node that does not list its volumes is not changed", async () => {
  cluster.answers.push(["get volumestatus", refusal("rpc error: code = Unavailable")]);
  expect((await change("", data())).failure).toMatch(/does not answer/);
  expect(cluster.changes).toEqual([]);
});

describe("a data volume that is removed from the config", () => {
  test("a removed data volume is unmounted by a reboot, after the node is drained", async () => {
    expect((await change(data(), "", { allowReboots: true })).failure).toBeUndefined();
    const order = cluster.changes.flatMap((call) => /^(drain|apply-config|reboot)/.exec(call)?.[1] ?? []);
    expect([order, cluster.node("w-0").config]).toEqual([["drain", "apply-config", "reboot"], CONFIG]);
  });

  test("removing a mounted data volume is refused without talos.allowReboots", async () => {
    expect((await change(data(), "")).failure).toMatch(/would reboot .*\(unmounting the volume data\)/);
    expect(cluster.changes).toEqual([]);
  });
});

describe("talos.diskEncryption with a volume for etcd", () => {
  const wanted = { encryptsDisks: true, etcdVolumeGiB: 20 };
  const plain = legacy + system("ETCD", OWN);
  const encrypted = (key: object) => legacy + system("ETCD", { ...OWN, ...luks(key) });
  const SYSCTL = inMachine("sysctls", { a: "1" });
  const etcdKeys = (config: string) =>
    volumesIn(config)
      .get("ETCD")
      ?.keys.map(({ kind }) => kind);
  const renderNew = async (rendered: string, facts = wanted) => {
    cluster.rendered = CONFIG + rendered;
    let config = "";
    await cluster.operator.run(async () => {
      config = await render({ ...WANTED, node: "cp-0", machineType: "controlplane", ...facts } as WantedNode);
    });
    return config;
  };

  test("talos.diskEncryption encrypts the etcd volume of a new node, but no data volume", async () => {
    expect(await renderNew(plain + data())).toBe(CONFIG + encrypted(BY_ID) + data());
  });

  test("talos.diskEncryption keeps the keys that a patch sets for the etcd volume", async () => {
    expect(etcdKeys(await renderNew(encrypted(typed(0))))).toEqual(["static"]);
  });

  test("the etcd volume is not encrypted without talos.diskEncryption", async () => {
    expect(etcdKeys(await renderNew(plain, { ...wanted, encryptsDisks: false }))).toEqual([]);
  });

  test.each([
    ["in use", {}],
    ["missing", { phase: "missing" }],
  ])("talos.diskEncryption leaves a running node's unencrypted etcd volume (%s) alone, without a reboot", async (_, status) => {
    onDisk("ETCD", status);
    const { failure, said } = await change(plain, SYSCTL + plain, { wanted });
    expect([failure, cluster.node("w-0").config, cluster.node("w-0").boots]).toEqual([
      undefined,
      CONFIG + SYSCTL + plain,
      0,
    ]);
    expect(said).toContain("it gets talos.diskEncryption when you replace it");
  });

  test("the etcd volume stays encrypted on a node that was created with encryption", async () => {
    onDisk("ETCD", opened("nodeID"));
    const { failure, said } = await change(encrypted(BY_ID), SYSCTL + plain, { wanted });
    expect([failure, cluster.node("w-0").config]).toEqual([undefined, CONFIG + SYSCTL + encrypted(BY_ID)]);
    expect(said).not.toContain("keeps the disk");
  });
});
