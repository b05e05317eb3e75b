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

test("comes after the nodes", () => {
  expect(etcdBackup({ etcd: ETCD })["depends_on"]).toEqual([
    `null_resource.${nameOf(json({}), "null_resource", "ready")}`,
  ]);
});

test("comes back after a restore of a snapshot that lacks it", () => {
  expect(etcdBackup({ etcd: ETCD })["lifecycle"]).toEqual({ replace_triggered_by: ["null_resource.bootstrap"] });
});

test("runs again when the backup changes, or the files of its keys have other names", () => {
  const wanted = (changes: object) =>
    (etcdBackup({ etcd: { ...ETCD, ...changes } })["triggers"] as { wanted: string }).wanted;
  const all = [{}, { keep: 3 }, { s3: { ...ETCD.s3, credentialsFile: "other.ini" } }, { encryptionKeyFile: "key" }];
  expect(new Set(all.map(wanted)).size).toBe(4);
});

// Otherwise a CronJob would go on that nobody wants, and fail for ever.
test("a section that is gone is a change too, which removes the backup", () => {
  expect(etcdBackup({})["triggers"]).toEqual({ wanted: "none" });
  expect(inputOf(etcdBackup({}), "etcd-backup")).toMatchObject({ objects: [], credentials: "" });
});

test("the step gets the paths of the keys, as OpenTofu sees them, and not what is in them", () => {
  const backup = etcdBackup({ etcd: { ...ETCD, encryptionKeyFile: "keys/backup.key" } });
  expect(inputOf(backup, "etcd-backup")).toMatchObject({
    credentials: "../../../keys/backup.ini",
    encryptionKey: "../../../keys/backup.key",
  });
});
