import { readScript, Shell } from "../../support/shell";

/** A store that is a directory. `rclone` gets places as `:s3:bucket/prefix/name`; encrypted content stands behind `:crypt:`. */
const RCLONE = `
printf '%s\n' "\${!AWS_@}" "\${!RCLONE_S3_@}" >variables
at() { case $1 in :crypt:*) printf 'store/%s.encrypted' "\${1#:crypt:}" ;; *) printf 'store/%s' "\${1#:s3:backups/demo/etcd/}" ;; esac; }
case $1 in
obscure) cat ;;
copyto) [ ! -e refuses ] || { echo "access denied" >&2; exit 1; }; cp "$2" "$(at "$3")" ;;
cat) if [ -e damaged ]; then cat damaged; else cat "$(at "$2")"; fi ;;
lsf) ls store ;;
deletefile) rm "$(at "$2")" ;;
esac`;

let shell: Shell;
beforeEach(() => {
  shell = new Shell();
  shell.stub("rclone", RCLONE);
  shell.write("snapshot", "content\n");
  shell.write("store/readme.txt", "");
});
afterEach(() => {
  shell.remove();
});

const SCRIPT = ["talos/in-cluster/store.sh", "talos/in-cluster/store-snapshot.sh"]
  .map(readScript)
  .join("")
  .replace("/snapshot/etcd.snapshot", "snapshot");

const store = (changes: Readonly<Record<string, string>> = {}) =>
  shell.runText(SCRIPT, {
    S3_ENDPOINT: "https://s3.example.org",
    S3_REGION: "site-1",
    S3_BUCKET: "backups",
    S3_PREFIX: "demo/etcd",

    S3_CREDENTIALS: "credentials",
    ENCRYPTION_KEY: "",
    KEEP: "2",
    REPORT: "report",
    ...changes,
  });
const listStored = () => shell.runText("ls store", {}).stdout.trimEnd().split("\n");
const NAME = /^etcd-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ\.snapshot$/;

test("an etcd snapshot is stored under a timestamped name and read back", () => {
  const { status, stdout } = store();
  expect([status, stdout]).toEqual([0, expect.stringMatching(/^stored and read back etcd-\S+, +8 bytes\n$/)]);
  expect(listStored()).toEqual([expect.stringMatching(NAME), "readme.txt"]);
  expect(shell.read("report")).toBe(stdout);
});

test("the backup script does not pass unrelated AWS and rclone variables on to rclone", () => {
  const names = ["AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY", "AWS_SECRET_KEY", "AWS_PROFILE", "AWS_WEB_IDENTITY_TOKEN_FILE"];
  const others = ["AWS_ENDPOINT_URL_S3", "AWS_ROLE_ARN", "RCLONE_S3_ACCESS_KEY_ID", "RCLONE_S3_PROFILE"];
  const foreign = Object.fromEntries([...names, ...others].map((name) => [name, "somebody else's\nAWS_X=1"]));
  expect(store(foreign).status).toBe(0);
  expect(shell.read("variables").split(/\s+/).filter(Boolean)).toEqual([
    "AWS_CONFIG_FILE",
    "AWS_EC2_METADATA_DISABLED",
    "AWS_SHARED_CREDENTIALS_FILE",
    "RCLONE_S3_ENDPOINT",
    "RCLONE_S3_ENV_AUTH",
    "RCLONE_S3_NO_CHECK_BUCKET",
    "RCLONE_S3_PROVIDER",
    "RCLONE_S3_REGION",
  ]);
});

test("with an encryption key, a snapshot is stored encrypted under a name ending in .encrypted", () => {
  shell.write("key", "password");
  expect(store({ ENCRYPTION_KEY: "key" }).status).toBe(0);
  expect(listStored()[0]).toMatch(/\.snapshot\.encrypted$/);
});

test("pruning keeps the newest snapshots, encrypted or not, and leaves other files alone", () => {
  for (const day of ["01", "02", "03"]) shell.write(`store/etcd-2020-01-${day}T00-00-00Z.snapshot`, "");
  shell.write("store/etcd-2020-01-04T00-00-00Z.snapshot.encrypted", "");
  expect(store().status).toBe(0);
  expect(listStored()).toEqual([
    "etcd-2020-01-04T00-00-00Z.snapshot.encrypted",
    expect.stringMatching(NAME),
    "readme.txt",
  ]);
});

test("a snapshot that reads back differently fails the backup, and no older snapshot is pruned", () => {
  for (const day of ["01", "02", "03"]) shell.write(`store/etcd-2020-01-${day}T00-00-00Z.snapshot`, "");
  shell.write("damaged", "other content\n");
  const { status, last } = store();
  expect([status, last]).toEqual([
    1,
    expect.stringMatching(/^error: etcd-\S+ cannot be read back from backups as it was written, so it is no backup/),
  ]);
  expect(listStored()).toHaveLength(4);
  expect(listStored().filter((name) => name.startsWith("etcd-2020"))).toHaveLength(3);
});

test("the backup fails when the store rejects the upload", () => {
  shell.write("refuses", "");
  expect(store()).toMatchObject({ status: 1, last: expect.stringContaining("cannot be stored in backups") as string });
});
