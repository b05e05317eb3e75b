import { readFileSync } from "node:fs";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { DEFAULT_VERSIONS } from "../../../constructs/config/releases";
import { programs } from "../../../runtime/exec";
import { ROOT } from "../../support/root";
import { Shell } from "../../support/shell";
import { matchAttention, matchNote, matchPassed, useTestbed } from "./support";

const testbed = useTestbed();
const { check } = testbed;

describe("a state in S3", () => {
  const listObjects = () => [...testbed.cloud.objects.keys()];

  test("preflight accepts a state store that locks, and removes its test object", async () => {
    expect(await check("state")).toEqual(matchPassed("s3://states: versioned, and locks"));
    expect(listObjects()).toEqual([]);
    expect(testbed.cloud.requests.filter((request) => request.startsWith("DELETE"))).toEqual([
      expect.stringMatching(/^DELETE \/s3\/states\/demo\/terraform\.tfstate\.preflight-[\w-]+\?versionId=v\d+$/),
    ]);
  });

  test("preflight reports a state store that ignores conditional writes", async () => {
    testbed.cloud.store.locks = false;
    expect(await check("state")).toEqual(
      matchAttention(
        "the store does not lock in a bucket that keeps versions: of two conditional writes, it accepts the second one too",
        "try a bucket that was never versioned; use a store that locks; or set state.lockFile: false",
      ),
    );
    expect(listObjects()).toEqual([]);
  });

  // Some stores lock only there.
  test("preflight accepts an unversioned state bucket outside AWS", async () => {
    testbed.cloud.store.versions = false;
    expect(await check("state")).toEqual(matchPassed("s3://states: keeps no versions, and locks"));
    expect(listObjects()).toEqual([]);
  });

  test("an unversioned state bucket on AWS needs attention", async () => {
    // A file that names no endpoint means AWS; the variables lead it to the stub.
    process.env["AWS_ENDPOINT_URL_S3"] = `${testbed.cloud.url}/s3`;
    process.env["AWS_ENDPOINT_URL_STS"] = `${testbed.cloud.url}/sts`;
    const state = { kind: "s3" as const, bucket: "states", pathStyle: true };
    expect(await check("state", { state })).toEqual(matchPassed("s3://states: versioned, and locks"));
    testbed.cloud.store.versions = false;
    expect(await check("state", { state })).toEqual(
      matchAttention(
        "bucket states keeps no versions, so a damaged or deleted state is lost",
        "run npm run bucket, which turns versioning on",
      ),
    );
  });

  const STATE = "/s3/states/demo/terraform.tfstate";
  const LOCK = `${STATE}.tflock`;
  /** What OpenTofu 1.12.6 writes, made at another time. */
  const formatLock = (minutes: number) =>
    JSON.stringify({
      ID: "5f1c2d3e-0000-4000-8000-0123456789ab",
      Operation: "OperationTypeApply",
      Info: "",
      Who: "ops@runner",
      Version: "1.12.6",
      Created: new Date(Date.now() - minutes * 60_000).toISOString(),
      Path: "states/demo/terraform.tfstate",
    });
  const listWrites = () => testbed.cloud.requests.filter((request) => !/^(GET|HEAD|POST) /.test(request));

  test("preflight accepts a recent state lock, and does not touch it", async () => {
    testbed.cloud.objects.set(LOCK, formatLock(5));
    expect(await check("state")).toMatchObject({
      status: "well",
      text: expect.stringMatching(
        /^s3:\/\/states: versioned, and locked at this moment by ops@runner since .* \(apply\)/,
      ) as unknown,
    });
    expect(testbed.cloud.objects.get(LOCK)).toMatch(/OperationTypeApply/);
    expect(listWrites().filter((request) => request.includes(".tflock"))).toEqual([]);
  });

  test("preflight reports a stale state lock, and suggests force-unlock", async () => {
    testbed.cloud.objects.set(LOCK, formatLock(90));
    expect(await check("state")).toEqual(
      matchAttention("it is locked by ops@runner since", "tofu force-unlock 5f1c2d3e-0000-4000-8000-0123456789ab"),
    );
  });

  describe("credentials that may write only the state and its lock", () => {
    beforeEach(() => {
      testbed.cloud.store.refuses = ({ path }) => path !== "/s3/states" && path !== STATE && path !== LOCK;
    });

    test("with narrow S3 credentials, preflight tests the real state lock and releases it", async () => {
      expect(await check("state")).toEqual(matchPassed("s3://states: versioned, and locks"));
      expect(listWrites().filter((request) => request.includes(".tflock"))).toEqual([
        `PUT ${LOCK}`,
        `PUT ${LOCK}`,
        expect.stringMatching(/^DELETE .*\.tflock\?versionId=v\d+$/),
      ]);
      expect(listObjects()).toEqual([]);
    });

    test("preflight leaves a state lock that is acquired between its read and its write", async () => {
      testbed.cloud.answers.set(LOCK, () => {
        testbed.cloud.answers.delete(LOCK);
        setImmediate(() => testbed.cloud.objects.set(LOCK, formatLock(0)));
        return 404;
      });
      expect(await check("state")).toMatchObject({ status: "well" });
      expect(testbed.cloud.objects.get(LOCK)).toMatch(/OperationTypeApply/);
    });

    test("with narrow S3 credentials, preflight does not write a state lock that is held", async () => {
      testbed.cloud.objects.set(LOCK, formatLock(5));
      expect(await check("state")).toMatchObject({ status: "well" });
      expect(listWrites().filter((request) => request.includes(".tflock"))).toEqual([]);
    });

    test("with narrow S3 credentials and lockFile: false, the state check is unknown", async () => {
      const state = { ...testbed.file().state, kind: "s3" as const, bucket: "states", lockFile: false };
      expect(await check("state", { state })).toMatchObject({ status: "unknown" });
      expect(listWrites()).toHaveLength(1);
    });

    test("preflight reports S3 credentials that have no access to the state", async () => {
      testbed.cloud.store.refuses = ({ path }) => path !== "/s3/states";
      expect(await check("state")).toEqual(
        matchAttention(
          "s3://states cannot be written: 403",
          "demo/terraform.tfstate and demo/terraform.tfstate.tflock",
        ),
      );
    });
  });

  test("preflight sends the same encryption and checksum headers to S3 as OpenTofu", async () => {
    process.env["AWS_ENDPOINT_URL_S3"] = `${testbed.cloud.url}/s3`;
    process.env["AWS_ENDPOINT_URL_STS"] = `${testbed.cloud.url}/sts`;
    testbed.cloud.store.refuses = ({ method, headers }) =>
      method === "PUT" &&
      (headers["x-amz-server-side-encryption"] !== "aws:kms" ||
        headers["x-amz-server-side-encryption-aws-kms-key-id"] !== "alias/states" ||
        headers["x-amz-checksum-sha256"] === undefined);
    const state = { kind: "s3" as const, bucket: "states", pathStyle: true, encrypt: true, kmsKeyId: "alias/states" };
    expect(await check("state", { state })).toEqual(matchPassed("s3://states: versioned, and locks"));
  });

  test.each(["AWS_ENDPOINT_URL_S3", "AWS_S3_ENDPOINT", "AWS_ENDPOINT_URL"])(
    "preflight proposes state.endpoint if the S3 endpoint is set only by %s",
    async (name) => {
      process.env[name] = `${testbed.cloud.url}/s3`;
      const state = { kind: "s3" as const, bucket: "states", pathStyle: true };
      const found = await check("state", { state });
      expect(found).toEqual(matchAttention(`${name} sets the endpoint ${testbed.cloud.url}/s3`, `and unset ${name}`));
      expect(found?.troubles[0]?.changes).toEqual([{ path: ["state", "endpoint"], value: `${testbed.cloud.url}/s3` }]);
    },
  );

  test("the state check is unknown if the state is encrypted and cannot be read", async () => {
    jest.mocked(programs).run.mockResolvedValue({ status: 1, stdout: "", stderr: "Error: no key" });
    testbed.cloud.objects.set("/s3/states/demo/terraform.tfstate", JSON.stringify({ encrypted_data: "…" }));
    expect(await check("state")).toMatchObject({
      status: "unknown",
      text: expect.stringMatching(
        /^the state is encrypted: run npm run synth and .* with the key in TF_ENCRYPTION;/,
      ) as unknown,
    });
  });

  test("preflight reports a missing TF_ENCRYPTION if state encryption is required", async () => {
    const state = { ...testbed.file().state, kind: "s3" as const, bucket: "states", encryption: "required" as const };
    expect(await check("state", { state })).toEqual(matchAttention("TF_ENCRYPTION has no key"));
    process.env["TF_ENCRYPTION"] = "a key";
    expect(await check("state", { state })).toEqual(matchPassed("s3://states: versioned, and locks"));
  });

  test("preflight reports S3 credentials that cannot delete, and so could never release a lock", async () => {
    testbed.cloud.store.deletes = false;
    expect(await check("state")).toEqual(
      matchAttention("cannot be removed, and neither could a lock: 403", "remove this one"),
    );
  });

  test("preflight reports credentials that the state store refuses", async () => {
    process.env["AWS_ACCESS_KEY_ID"] = "nobody";
    expect(await check("state")).toEqual(matchAttention("s3://states cannot be written: 403"));
  });

  test("the state check is unknown without S3 credentials", async () => {
    delete process.env["AWS_ACCESS_KEY_ID"];
    expect(await check("state")).toMatchObject({
      status: "unknown",
      text: expect.stringContaining("/nonexistent/credentials has no keys of profile default") as unknown,
    });
  });
});

describe("the store of etcd's snapshots", () => {
  let shell: Shell;
  let credentialsFile: string;
  beforeEach(() => {
    shell = new Shell();
    credentialsFile = shell.write("keys.ini", "[default]\naws_access_key_id = access\naws_secret_access_key = s\n");
    // This machine's credentials differ from the cluster's.
    process.env["AWS_ACCESS_KEY_ID"] = "nobody";
  });
  afterEach(() => {
    shell.remove();
  });
  const withBackup = (keys: object = {}) => ({
    backup: { etcd: { s3: { endpoint: `${testbed.cloud.url}/s3`, bucket: "backups", credentialsFile }, ...keys } },
  });

  test("preflight lists, writes, reads and deletes in the backup bucket, and leaves nothing behind", async () => {
    expect(await check("backup", withBackup())).toEqual(matchPassed("s3://backups/demo/etcd"));
    const backupRequests = testbed.cloud.requests.filter((request) => request.includes("/s3/backups"));
    expect(backupRequests.map((request) => request.replace(/preflight-[\w-]+|v\d+$/g, "X"))).toEqual([
      "GET /s3/backups?max-keys=1&prefix=demo%2Fetcd",
      "PUT /s3/backups/demo/etcd/X",
      "GET /s3/backups/demo/etcd/X",
      "DELETE /s3/backups/demo/etcd/X?versionId=X",
    ]);
    expect([...testbed.cloud.objects.keys()]).toEqual([]);
  });

  test("preflight reports a missing backup bucket", async () => {
    testbed.cloud.answers.set("/s3/backups", 404);
    expect(await check("backup", withBackup())).toEqual(
      matchAttention("there is no bucket backups", "create it, or correct"),
    );
  });

  test("preflight reports backup credentials that are refused or cannot delete", async () => {
    testbed.cloud.store.deletes = false;
    expect(await check("backup", withBackup())).toEqual(
      matchAttention("cannot be removed, and neither could old snapshots"),
    );
    shell.write("keys.ini", "[default]\naws_access_key_id = other\naws_secret_access_key = s\n");
    expect(await check("backup", withBackup())).toEqual(matchAttention("s3://backups cannot be written: 403"));
  });

  test("preflight reports a missing backup key file, and a credentials file without keys", async () => {
    expect(await check("backup", withBackup({ encryptionKeyFile: "no-such.key" }))).toEqual(
      matchAttention("no-such.key is not on this machine", "correct backup.etcd.encryptionKeyFile"),
    );
    shell.write("keys.ini", "[other]\n");
    expect(await check("backup", withBackup())).toEqual(
      matchAttention('keys.ini has no keys of the profile "default"'),
    );
  });
});

describe("Image Factory", () => {
  const image = (changes: object) => ({
    image: { factoryUrl: `${testbed.cloud.url}/factory`, allowHttp: true, ...changes },
  });

  test("preflight reports a Talos version that the Image Factory lacks", async () => {
    testbed.cloud.answers.set("/factory/versions", ["v1.13.0"]);
    expect(await check("Image Factory")).toEqual(matchAttention(`it has no Talos ${DEFAULT_VERSIONS.talos}`));
  });

  test("preflight reports an extension that the Image Factory lacks", async () => {
    const schematic = { extensions: ["siderolabs/gvisor", "siderolabs/gvizor"] };
    expect(await check("Image Factory", image({ schematic }))).toEqual(
      matchAttention(`it has no extension siderolabs/gvizor for Talos ${DEFAULT_VERSIONS.talos}`),
    );
  });

  test("preflight reports an extension in a pool's image that the Image Factory lacks", async () => {
    const pool = { count: 1, flavor: "m1.large", image: { schematic: { extensions: ["siderolabs/gvizor"] } } };
    expect(await check("Image Factory", { workers: { gpu: pool } })).toEqual(
      matchAttention(
        `it has no extension siderolabs/gvizor for Talos ${DEFAULT_VERSIONS.talos}`,
        "correct workers.gpu.image.schematic.extensions",
      ),
    );
  });

  test("preflight says that the version of Talos is not checked if the factory has no list of versions", async () => {
    testbed.cloud.answers.set("/factory/versions", 404);
    expect(await check("Image Factory")).toEqual(matchNote("it has no list of versions"));
  });

  test("preflight says that extensions are not checked if the factory has no list of them", async () => {
    testbed.cloud.answers.set(`/factory/version/${DEFAULT_VERSIONS.talos}/extensions/official`, 404);
    const changes = image({ schematic: { extensions: ["siderolabs/gvisor"] } });
    expect(await check("Image Factory", changes)).toEqual(matchNote("it has no list of them"));
  });

  test("preflight reports a factoryUrl that returns a proxy's login page", async () => {
    testbed.cloud.answers.set("/factory/versions", "please log in");
    expect(await check("Image Factory")).toEqual(matchAttention("it is not an Image Factory"));
  });

  test("preflight reports an Image Factory mirror that lacks the image", async () => {
    expect(await check("Image Factory", image({ registerSchematic: false }))).toEqual(
      matchAttention("openstack-amd64.raw.xz returns HTTP 404", "put the image there"),
    );
  });
});

describe("a factory with its own CA", () => {
  const readPem = (name: string) => readFileSync(join(ROOT, "__tests__", "fixtures", "cloud", `${name}.pem`), "utf8");
  /** Any other authority. */
  const [cloud = ""] = rootCertificates;
  let shell: Shell;
  let factory: Server;
  beforeEach(async () => {
    shell = new Shell();
    factory = createServer({ cert: readPem("certificate"), key: readPem("key") }, (_, response) => {
      response.end(JSON.stringify([DEFAULT_VERSIONS.talos]));
    });
    await new Promise<void>((resolve) => factory.listen(0, "127.0.0.1", resolve));
  });
  afterEach(() => {
    factory.closeAllConnections();
    factory.close();
    shell.remove();
  });
  const image = (keys: object = {}) => ({
    image: { factoryUrl: `https://127.0.0.1:${(factory.address() as AddressInfo).port}`, ...keys },
  });

  test("preflight reports an Image Factory whose CA is missing from OS_CACERT", async () => {
    process.env["OS_CACERT"] = shell.write("cloud.pem", cloud);
    expect(await check("Image Factory", image())).toEqual(
      matchAttention("the apply could not download the image", "cat cloud-ca.pem /etc/ssl/certs/ca-certificates.crt"),
    );
    process.env["OS_CACERT"] = shell.write("all.pem", `${cloud}\n${readPem("authority")}`);
    expect(await check("Image Factory", image())).toMatchObject({ status: "well" });
  });

  test("preflight requires image.sha256 if clouds.yaml has verify: false", async () => {
    const auth = { auth_url: testbed.cloud.environment["OS_AUTH_URL"], username: "ops", password: "a secret" };
    const entry = {
      auth: { ...auth, project_name: "prod", user_domain_name: "Default", project_domain_name: "Default" },
    };
    process.env["OS_CLIENT_CONFIG_FILE"] = shell.write(
      "clouds.yaml",
      JSON.stringify({ clouds: { prod: { ...entry, verify: false } } }),
    );
    process.env["OS_CLOUD"] = "prod";
    expect(await check("Image Factory", image())).toEqual(
      matchAttention("the certificate of https://", "set image.sha256"),
    );
    expect(await check("Image Factory", image({ sha256: "a".repeat(64) }))).toMatchObject({ status: "well" });
  });
});

describe("tools", () => {
  const VERSIONS = {
    tofu: "OpenTofu v1.12.0",
    talosctl: `Client:\n\tTag: ${DEFAULT_VERSIONS.talos}`,
    kubectl: DEFAULT_VERSIONS.kubernetes,
    node: "v20.9.0",
  };
  let shell: Shell;
  beforeEach(() => {
    jest.mocked(programs.run).mockRestore();
    shell = new Shell();
    for (const [tool, version] of Object.entries(VERSIONS)) shell.stub(tool, `printf '${version}\\n'`);
    shell.stub("ssh", "echo OpenSSH_9.2p1 Debian-2+deb12u6, OpenSSL 3.0.19 27 Jan 2026 >&2");
    process.env["PATH"] = shell.path("bin");
  });
  afterEach(() => {
    shell.remove();
  });

  test("the tools check passes if all tools are installed", async () => {
    expect(await check("tools")).toEqual(matchPassed("tofu, talosctl, kubectl, node, ssh"));
  });

  test("preflight reports a tofu, talosctl or node that is too old", async () => {
    shell.stub("tofu", "echo OpenTofu v1.11.3");
    expect(await check("tools")).toEqual(
      matchAttention("tofu has version 1.11.3, but must be >= 1.12.0", "https://opentofu.org"),
    );
    shell.stub("tofu", "echo OpenTofu v1.12.3");
    shell.stub("talosctl", "echo Tag: v1.12.1");
    expect(await check("tools")).toEqual(matchAttention("talosctl has version 1.12.1, but must be >=1.13.0"));
    shell.stub("talosctl", `echo Tag: ${DEFAULT_VERSIONS.talos}`);
    shell.stub("node", "echo v18.20.8");
    expect(await check("tools")).toEqual(
      matchAttention("node has version 18.20.8, but must be >=20.9.0", "https://nodejs.org"),
    );
  });

  test("preflight reports an ssh that lacks the options of the apply", async () => {
    shell.stub("ssh", "echo OpenSSH_7.4p1, OpenSSL 1.0.2k-fips >&2");
    expect(await check("tools")).toEqual(matchAttention("ssh has version 7.4.0, but must be >=7.6.0"));
  });

  test("preflight does not call a tool ok whose version it cannot read", async () => {
    shell.stub("talosctl", "echo Tag: latest");
    expect(await check("tools")).toEqual(matchNote("not checked: the version of talosctl"));
  });

  test("preflight only warns about a kubectl that is several minor versions from the cluster", async () => {
    shell.stub("kubectl", "echo Client Version: v1.30.2");
    expect(await check("tools")).toEqual(matchNote("warning: kubectl 1.30.2 is more than one minor version from"));
  });

  test("preflight reports a tool that fails to run or is not installed", async () => {
    shell.stub("ssh", "echo No user exists for uid 1234 >&2; exit 255");
    expect(await check("tools")).toEqual(
      matchAttention("ssh does not run: No user exists for uid 1234", "correct that"),
    );
    shell.stub("ssh", "");
    shell.runText("rm bin/kubectl", {});
    expect(await check("tools")).toEqual(
      matchAttention("kubectl is not installed on this machine", "install it: https://"),
    );
  });
});

test("preflight reports missing files that only an apply would read", async () => {
  const registries = { "registry.example.org": { credentialsFile: "keys/registry" } };
  expect(await check("files")).toBeUndefined();
  const { troubles: problems } = (await check("files", { registries, patches: { secret: ["keys/patch.yaml"] } })) ?? {};
  expect(problems?.map(({ text, remedy }) => `${text}: ${remedy}`)).toEqual([
    expect.stringMatching(/keys\/patch\.yaml is not on this machine: put it there, or correct patches\.secret\[0\]$/),
    expect.stringMatching(
      /keys\/registry is not on this machine: .* registries\["registry\.example\.org"\]\.credentialsFile$/,
    ),
  ]);
});

test("preflight reports an unreachable name server and a missing key file", async () => {
  const dns = { kind: "rfc2136" as const, server: "127.0.0.1:1", keyFile: "no-such.key" };
  const { troubles: problems } = (await check("DNS", { dns })) ?? {};
  expect(problems?.map(({ text }) => text)).toEqual([
    expect.stringMatching(/no-such\.key is not on this machine$/),
    expect.stringMatching(/^127\.0\.0\.1:1 does not answer for zone k8s\.example\.org: /),
  ]);
});
