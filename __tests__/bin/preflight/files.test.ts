import type { ClusterFile } from "../../../constructs/config/cluster";
import { isPathSchema, listSchemaKeys } from "../../support/schema-keys";
import { useTestbed } from "./support";

const testbed = useTestbed();

const ABSENT = "absent-file";
const s3 = { endpoint: "http://127.0.0.1:1", bucket: "backups" };

/** For each key whose file only an apply reads, a cluster file in which that file is missing. */
const READ_BY_APPLY: Readonly<Record<string, Partial<ClusterFile>>> = {
  "image.file": { image: { file: ABSENT } },
  "loadBalancer.sshPrivateKeyFile": {
    loadBalancer: { flavor: "m1.small", image: "debian-12", keyPair: "demo", sshPrivateKeyFile: ABSENT },
  },
  "dns.keyFile": { dns: { kind: "rfc2136", server: "127.0.0.1:1", keyFile: ABSENT } },
  "registries.<name>.credentialsFile": { registries: { "registry.example.org": { credentialsFile: ABSENT } } },
  "cloudProvider.loadBalancers.credentialsFile": { cloudProvider: { loadBalancers: { credentialsFile: ABSENT } } },
  "cloudProvider.volumes.credentialsFile": { cloudProvider: { volumes: { credentialsFile: ABSENT } } },
  "patches.secret": { patches: { secret: [ABSENT] } },
  "backup.etcd.encryptionKeyFile": {
    backup: { etcd: { encryptionKeyFile: ABSENT, s3: { ...s3, credentialsFile: "other" } } },
  },
  "backup.etcd.s3.credentialsFile": { backup: { etcd: { s3: { ...s3, credentialsFile: ABSENT } } } },
};

/** The synth refuses these if they are missing, or the apply writes them. */
const OTHERS = /^(talos\.trustedCAs|dns\.script|state\.path|directories\..*|.*\.patches|patches\.(?!secret).*)$/;

test("the test of missing files covers every path in the schema that only an apply reads", () => {
  const keys = listSchemaKeys(isPathSchema).filter((key) => !OTHERS.test(key));
  expect(Object.keys(READ_BY_APPLY).sort()).toEqual([...keys].sort());
});

test.each(Object.entries(READ_BY_APPLY))("preflight reports that the file of %s is missing", async (_, changes) => {
  const { checks } = await testbed.ask(changes);
  const problems = checks.flatMap(({ troubles }) => troubles.map(({ text }) => text));
  expect(problems).toContainEqual(expect.stringContaining(`${ABSENT} is not on this machine`));
});
