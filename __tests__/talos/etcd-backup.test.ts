import { Resource } from "@cdktf/provider-null/lib/resource";
import type { ClusterFile } from "../../constructs/config/cluster";
import { EtcdBackup } from "../../constructs/talos/etcd-backup";
import { createClusterApi, createTestNode } from "../support/api";
import { buildFile, getBlockName, getStepInput, findOnly, synth } from "../support/synth";

const synthStack = (backup: ClusterFile["backup"]) =>
  synth((stack) => {
    new EtcdBackup(stack, "backup", {
      api: createClusterApi(stack, [createTestNode("control-plane")]),
      config: buildFile({ backup }).config,
      bootstrap: new Resource(stack, "bootstrap"),
      dependsOn: [new Resource(stack, "ready")],
    });
  });
const synthBackup = (backup: ClusterFile["backup"]) => findOnly(synthStack(backup), "null_resource", "backup");
const ETCD = { s3: { bucket: "backups", credentialsFile: "keys/backup.ini" } };

test("the etcd-backup step runs after the nodes are ready", () => {
  expect(synthBackup({ etcd: ETCD })["depends_on"]).toEqual([
    `null_resource.${getBlockName(synthStack({}), "null_resource", "ready")}`,
  ]);
});

test("the etcd-backup step runs again after a restore", () => {
  expect(synthBackup({ etcd: ETCD })["lifecycle"]).toEqual({ replace_triggered_by: ["null_resource.bootstrap"] });
});

test("the etcd-backup step runs again when the backup section or the name of a key file changes", () => {
  const buildDesired = (changes: object) =>
    (synthBackup({ etcd: { ...ETCD, ...changes } })["triggers"] as { wanted: string }).wanted;
  const all = [{}, { keep: 3 }, { s3: { ...ETCD.s3, credentialsFile: "other.ini" } }, { encryptionKeyFile: "key" }];
  expect(new Set(all.map(buildDesired)).size).toBe(4);
});

// Otherwise the CronJob would keep running, and keep failing.
test("removing backup.etcd triggers the etcd-backup step with no objects, which removes the backup", () => {
  expect(synthBackup({})["triggers"]).toEqual({ wanted: "none" });
  expect(getStepInput(synthBackup({}), "etcd-backup")).toMatchObject({ objects: [], credentials: "" });
});

test("the etcd-backup step gets the paths of key files, relative to the stack, not their contents", () => {
  const backup = synthBackup({ etcd: { ...ETCD, encryptionKeyFile: "keys/backup.key" } });
  expect(getStepInput(backup, "etcd-backup")).toMatchObject({
    credentials: "../../../keys/backup.ini",
    encryptionKey: "../../../keys/backup.key",
  });
});
