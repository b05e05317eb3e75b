import { readFileSync, writeFileSync } from "node:fs";
import { fetchSnapshot, type Store, takeSnapshot } from "../../../bin/lib/cluster/snapshots";
import { type Command, programs } from "../../../runtime/exec";
import { FakeCluster, UNHEALTHY_SERVICE } from "../../support/fake-cluster";
import { Operator, refusal } from "../../support/operator";
import { createSnapshot } from "../../support/snapshot";

/** The last lines of rclone with a password that is not the one of the snapshot, and if a byte of the snapshot has changed. */
const BAD_PASSWORD = `2026/12/23 09:00:40 ERROR : Attempt 2/2 failed with 1 errors and: failed to authenticate decrypted block - bad password?
2026/12/23 09:00:40 NOTICE: Failed to copyto: failed to authenticate decrypted block - bad password?`;

describe("npm run backup", () => {
  const FILE = "safe/today.snapshot";
  let cluster: FakeCluster;
  let content: Buffer;
  beforeEach(() => {
    cluster = new FakeCluster();
    content = createSnapshot();
    cluster.answers.push([
      "etcd snapshot",
      (args) => {
        writeFileSync(args.at(-1) ?? "", content);
        return "etcd snapshot saved\nsnapshot info: revision 7, total keys 9\n";
      },
    ]);
  });
  afterEach(() => {
    cluster.operator.leave();
  });
  const run = (file?: string, seconds = 60) => cluster.operator.run(() => takeSnapshot(cluster.input, file, seconds));

  test("backup writes a snapshot from the first healthy control plane, with mode 600", async () => {
    cluster.node("cp-0").services.etcd = UNHEALTHY_SERVICE;
    const { output, failure } = await run(FILE);
    expect([failure, output]).toEqual([
      undefined,
      expect.stringContaining("cp-1: snapshot info: revision 7, total keys 9\nsnapshot of etcd: safe/today.snapshot\n"),
    ]);
    expect([cluster.operator.read(FILE), cluster.operator.mode(FILE)]).toEqual([content.toString(), "600"]);
  });

  test.each([
    [60, 600],
    [7200, 7200],
  ])("a snapshot's timeout is timeouts.nodesReady (%ds), but at least ten minutes", async (seconds, limit) => {
    await run(FILE, seconds);
    const calls = jest.mocked(programs.run).mock.calls.map(([call]) => call);
    expect(calls.find(({ args }) => args.includes("snapshot"))?.timeoutSeconds).toBe(limit);
  });

  test("backup fails on an incomplete snapshot, and does not keep it", async () => {
    content = content.subarray(0, 900);
    expect((await run(FILE)).failure).toMatch(
      /^there is no snapshot of etcd after 60s: \S+ is not a snapshot of etcd, or an incomplete one \(900/,
    );
    expect(cluster.operator.exists(FILE)).toBe(false);
  });

  test("backup without a file argument fails with advice if the cluster has no backup CronJob", async () => {
    expect((await run()).failure).toBe(
      "the cluster takes no backups yet: it has no CronJob etcd-backup. Apply the cluster file, or name a file: npm run backup -- FILE",
    );
  });
});

describe("a snapshot from the store", () => {
  const STORE: Store = {
    endpoint: "",
    region: "site-1",
    bucket: "backups",
    prefix: "demo/etcd",
    credentials: "backup.ini",
    encryptionKey: "",
  };
  let operator: Operator;
  let calls: Command[];
  let content: string | Buffer;
  let list: string | ReturnType<typeof refusal>;
  let rcloneError: string;
  let fetched: string;
  beforeEach(() => {
    operator = new Operator();
    operator.write("backup.ini", "[default]\n");
    operator.write("backup.key", "correct horse");
    [calls, content, rcloneError] = [[], createSnapshot(), ""];
    list = "etcd-1.snapshot\netcd-3.snapshot\netcd-2.snapshot.encrypted\nreadme\n";
    operator.install("rclone", (args, call) => {
      calls.push(call);
      if (args[0] === "lsf") return list;
      if (args[0] === "obscure") return `obscured ${call.input ?? ""}\n`;
      if (rcloneError !== "") return refusal(rcloneError);
      writeFileSync(args[2] ?? "", content);
      return "";
    });
  });
  afterEach(() => {
    operator.leave();
  });
  const run = (name: string, changes: Partial<Store> = {}) =>
    operator.run(async () => {
      fetched = await fetchSnapshot({ ...STORE, ...changes }, name, operator.directory);
    });

  test("the snapshot name latest fetches the newest snapshot from the store", async () => {
    expect((await run("latest")).output).toBe("fetching etcd-3.snapshot\nfetched and checked etcd-3.snapshot\n");
    expect(readFileSync(fetched).equals(Buffer.from(content))).toBe(true);
  });

  test("a damaged snapshot from the store is refused", async () => {
    content = "nothing";
    expect((await run("etcd-1.snapshot")).failure).toMatch(/^etcd-1\.snapshot is not a complete snapshot: /);
  });

  test("fetching a missing snapshot fails, and lists the newest ones", async () => {
    expect((await run("today")).failure).toMatch(
      /newest snapshots are etcd-3\.snapshot,etcd-2\.snapshot\.encrypted,etcd-1\.snapshot$/,
    );
  });

  test("an encrypted snapshot needs the key file, and the key appears on no command line", async () => {
    const name = "etcd-2.snapshot.encrypted";
    expect((await run(name)).failure).toMatch(/is encrypted; name the file .* backup\.etcd\.encryptionKeyFile$/);
    expect(await run(name, { encryptionKey: "backup.key" })).toMatchObject({ failure: undefined });
    expect(calls.at(-1)?.args.slice(0, 2)).toEqual(["copyto", ":crypt:etcd-2.snapshot"]);
    expect(calls.at(-1)?.environment).toMatchObject({ RCLONE_CRYPT_PASSWORD: "obscured correct horse" });
    expect(operator.calls.join("\n")).not.toContain("horse");
  });

  test("a snapshot that cannot be decrypted fails with the advice to use another key or snapshot", async () => {
    rcloneError = BAD_PASSWORD;
    const { failure } = await run("etcd-2.snapshot.encrypted", { encryptionKey: "backup.key" });
    expect(failure).toBe(
      "etcd-2.snapshot.encrypted was encrypted with another key than that in backup.key, or is damaged. Name the file with its key in backup.etcd.encryptionKeyFile, and run this again; or try another snapshot: etcd-3.snapshot,etcd-1.snapshot",
    );
  });

  test("fetching a snapshot fails with rclone's error if the store cannot be listed", async () => {
    list = refusal("NOTICE: access denied");
    expect((await run("latest")).failure).toBe("s3://backups/demo/etcd cannot be listed: NOTICE: access denied");
  });

  test("fetching a snapshot fails with the file's name if the credentials file is missing", async () => {
    expect((await run("latest", { credentials: "gone.ini" })).failure).toMatch(
      /^gone\.ini cannot be read on this machine; /,
    );
  });

  // They may be of another store.
  test("a snapshot is fetched with the cluster file's credentials, not those in the environment", async () => {
    operator.export({ AWS_ACCESS_KEY_ID: "another", AWS_ENDPOINT_URL: "https://example.com", RCLONE_S3_PROFILE: "x" });
    await run("latest");
    for (const { environment } of calls) {
      expect(environment).toMatchObject({ AWS_SHARED_CREDENTIALS_FILE: "backup.ini", RCLONE_S3_REGION: "site-1" });
      expect(environment).toHaveProperty("AWS_ACCESS_KEY_ID", undefined);
      expect(environment).toHaveProperty("AWS_ENDPOINT_URL", undefined);
      expect(environment).toHaveProperty("RCLONE_S3_PROFILE", undefined);
    }
    expect(calls).toHaveLength(2);
  });
});
