import { Resource } from "@cdktf/provider-null/lib/resource";
import type { ClusterFile } from "../../constructs/config/cluster";
import { EtcdBackup } from "../../constructs/talos/etcd-backup";
import { clusterApi, node } from "../support/api";
import { fileWith, inputOf, nameOf, only, synth } from "../support/synth";

const json = (backup: ClusterFile["backup"]) =>
  synth((stack) => {
    new EtcdBackup(stack, "backup", {
      api: clusterApi(stack, [node("control-plane")]),
      config: fileWith({ backup }).config,
      bootstrap: new Resource(stack, "bootstrap"),
      dependsOn: [new Resource(stack, "ready")],
    });
  });
const etcdBackup = (backup: ClusterFile["backup"]) => only(json(backup), "null_resource", "backup");
const ETCD = { s3: { bucket: "backups", credentialsFile: "keys/backup.ini" } };

test("the etcd-backup step runs after the nodes are ready", () => {
  expect(etcdBackup({ etcd: ETCD })["depends_on"]).toEqual([
    `null_resource.${nameOf(json({}), "null_resource", "ready")}`,
  ]);
});

test("the etcd-backup step runs again after a restore", () => {
  expect(etcdBackup({ etcd: ETCD })["lifecycle"]).toEqual({ replace_triggered_by: ["null_resource.bootstrap"] });
});

test("the etcd-backup step runs again when the backup section or the name of a key file changes", () => {
  const wanted = (changes: object) =>
    (etcdBackup({ etcd: { ...ETCD, ...changes } })["triggers"] as { wanted: string }).wanted;
  const all = [{}, { keep: 3 }, { s3: { ...ETCD.s3, credentialsFile: "other.ini" } }, { encryptionKeyFile: "key" }];
  expect(new Set(all.map(wanted)).size).toBe(4);
});

// Otherwise the CronJob would keep running, and keep failing.
test("removing backup.etcd triggers the etcd-backup step with no objects, which removes the backup", () => {
  expect(etcdBackup({})["triggers"]).toEqual({ wanted: "none" });
  expect(inputOf(etcdBackup({}), "etcd-backup")).toMatchObject({ objects: [], credentials: "" });
});

test("the etcd-backup step gets the paths of key files, relative to the stack, not their contents", () => {
  const backup = etcdBackup({ etcd: { ...ETCD, encryptionKeyFile: "keys/backup.key" } });
  expect(inputOf(backup, "etcd-backup")).toMatchObject({
    credentials: "../../../keys/backup.ini",
    encryptionKey: "../../../keys/backup.key",
  });
});
