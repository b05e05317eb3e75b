import type { ClusterFile } from "../../constructs/config/cluster";
import { buildEtcdBackup } from "../../constructs/machine/etcd-backup";
import { buildFile } from "../support/synth";
import { getValuesAt } from "../support/machine";

const S3 = { bucket: "backups", credentialsFile: "keys/backup.ini" };
type Etcd = NonNullable<NonNullable<ClusterFile["backup"]>["etcd"]>;
const buildObjects = (etcd: Partial<Etcd> = {}) =>
  buildEtcdBackup(buildFile({ backup: { etcd: { s3: S3, ...etcd } } }).config);
const getValues = (path: string, etcd?: Partial<Etcd>) => getValuesAt(buildObjects(etcd), path);
const POD = "spec.jobTemplate.spec.template.spec";

test("no backup objects are rendered without backup.etcd", () => {
  expect(buildEtcdBackup(buildFile({}).config)).toEqual([]);
});

test("the backup pod has only the os:etcd:backup role and no service account token", () => {
  expect(getValues("spec.roles")).toEqual([["os:etcd:backup"]]);
  expect(getValues(`${POD}.automountServiceAccountToken`)).toEqual([false]);
});

test("the backup pod uses the talosctl image of the cluster's Talos version", () => {
  const { config } = buildFile({ talos: { version: "v1.13.2" }, backup: { etcd: { s3: S3 } } });
  expect(JSON.stringify(buildEtcdBackup(config))).toContain('"ghcr.io/siderolabs/talosctl:v1.13.2"');
});

test("the backup CronJob gets its schedule, prefix and retention from the cluster file", () => {
  const text = JSON.stringify(buildObjects({ schedule: "30 2 * * *", keep: 7 }));
  expect(getValues("spec.schedule", { schedule: "30 2 * * *" })).toEqual(["30 2 * * *"]);
  expect(text).toContain('{"name":"KEEP","value":"7"}');
  expect(text).toContain('{"name":"S3_PREFIX","value":"demo/etcd"}');
});

test("the backup deadline is one hour, or timeouts.nodesReady if that is longer", () => {
  const limit = (timeouts: ClusterFile["timeouts"]) =>
    getValuesAt(
      buildEtcdBackup(buildFile({ timeouts, backup: { etcd: { s3: S3 } } }).config),
      "spec.jobTemplate.spec.activeDeadlineSeconds",
    );
  expect([limit({ nodesReady: 60 }), limit({ nodesReady: 7200 })]).toEqual([[3600], [7200]]);
});

test("the backup objects contain no local paths of key files", () => {
  expect(JSON.stringify(buildObjects({ encryptionKeyFile: "keys/backup.key" }))).not.toContain("keys/");
});

test("the backup pod mounts talos.trustedCAs so that it trusts the store's certificate", () => {
  const { config } = buildFile({
    talos: { trustedCAs: ["__tests__/fixtures/ca.pem", "examples/ca.pem"] },
    backup: { etcd: { s3: S3 } },
  });
  const made = buildEtcdBackup(config);
  const [{ "ca.pem": certificates = "" } = {}] = getValuesAt(made, "data") as Record<string, string>[];
  expect(certificates.match(/^-----BEGIN CERTIFICATE-----$/gm)).toHaveLength(2);
  const [pod] = getValuesAt(made, POD);
  expect(pod).toMatchObject({
    containers: [
      {
        env: expect.arrayContaining([{ name: "SSL_CERT_DIR", value: "/trusted" }]) as unknown,
        volumeMounts: expect.arrayContaining([{ name: "trusted-cas", mountPath: "/trusted" }]) as unknown,
      },
    ],
    volumes: expect.arrayContaining([{ name: "trusted-cas", configMap: { name: "trusted-cas" } }]) as unknown,
  });
});

test("the backup pod mounts no CAs without talos.trustedCAs", () => {
  expect(JSON.stringify(buildObjects())).not.toMatch(/ConfigMap|SSL_CERT_DIR|trusted/);
});

// Kubernetes replaces $(NAME) in a command by the variable of that name.
test("the backup script contains nothing that Kubernetes would expand as a variable", () => {
  const names = [...JSON.stringify(buildObjects()).matchAll(/\{"name":"([A-Z0-9_]+)","value/g)].map(
    ([, name = ""]) => name,
  );
  expect(names).toContain("S3_BUCKET");
  const script = String((getValues(`${POD}.containers`)[0] as unknown as { command: string[] }[])[0]?.command[2]);
  expect(names.filter((name) => script.includes(`$(${name})`))).toEqual([]);
  expect(script).not.toContain("$$");
});
