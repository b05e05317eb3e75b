import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import type { Preflight } from "../bin/lib/preflight/preflight";
import type { ClusterFile } from "../constructs/config/cluster";
import { openStore } from "./full/support/store-door";
import { fqdnOf } from "./lab/cluster";
import { useRun } from "./lab/run";
import { credentialsFile, ec2Credential, S3_ENDPOINT } from "./lab/s3";
import { inventory } from "./support/inventory";
import { story } from "./support/story";

describe("a cloud that is asked whether an apply can work", () => {
  const tale = story();
  const { step, check } = tale;
  const run = useRun(tale);

  const path = () => join(run.first.directory, "cluster.yaml");
  /** Runs the command on the file with some keys changed: its exit status, and what needs attention, by check. */
  const ask = async (changes: Partial<ClusterFile> = {}) => {
    writeFileSync(path(), stringify({ ...run.file, ...changes }));
    const { code, text } = await run.first.preflight("--json");
    const { checks } = JSON.parse(text) as Preflight;
    const unknown = checks.filter(({ status }) => status === "unknown").map(({ name, text }) => `${name}: ${text}`);
    const troubles = checks.flatMap(({ name, troubles }) => troubles.map(({ text }) => `${name}: ${text}`));
    return { code, unknown, troubles };
  };
  /** What is expected where something is provoked, and nothing else is wrong. */
  const only = (trouble: string | RegExp) => ({
    code: 2,
    unknown: [],
    troubles: [expect.stringMatching(trouble) as unknown],
  });

  step("preflight passes for a valid cluster file, and leaves nothing in the cloud or the bucket", async () => {
    expect(await ask()).toEqual({ code: 0, unknown: [], troubles: [] });
    expect(await inventory(run.project.cloud)).toEqual(run.before);
    expect(run.project.bucket.keys()).toEqual([]);
  });

  check("preflight reports a state store that does not support locking", async () => {
    const door = await openStore();
    door.locks = false;
    try {
      const state = { ...run.file.state, endpoint: door.url };
      expect(await ask({ state })).toEqual(only(/^state: the store does not lock/));
    } finally {
      door.close();
    }
    expect(run.project.bucket.keys()).toEqual([]);
  });

  check(
    "preflight tests and releases the real lock if the credentials may write only the state and its lock",
    async () => {
      const door = await openStore();
      door.refuses = /preflight-/;
      try {
        const state = { ...run.file.state, endpoint: door.url };
        expect(await ask({ state })).toEqual({ code: 0, unknown: [], troubles: [] });
        door.locks = false;
        expect(await ask({ state })).toEqual(only(/^state: the store does not lock/));
      } finally {
        door.close();
      }
      expect(run.project.bucket.keys()).toEqual([]);
    },
  );

  check("preflight reports a flavor that does not exist", async () => {
    const controlPlane = { ...run.file.controlPlane, flavor: "m1.nowhere" };
    expect(await ask({ controlPlane })).toEqual(only(/^flavors: controlPlane: the cloud has no flavor m1\.nowhere$/));
  });

  check("preflight reports compute and volume zones that do not exist", async () => {
    const { general } = run.file.workers;
    const volumes = [{ name: "data", sizeGiB: 1, zone: "nowhere" }];
    expect(await ask({ workers: { general: { ...general, zones: ["elsewhere"], volumes } } })).toEqual({
      code: 2,
      unknown: [],
      troubles: [
        "compute zones: the cloud has no available compute zone elsewhere",
        "volume zones: the cloud has no available volume zone nowhere",
      ],
    });
  });

  check("preflight reports a compute quota that is too small", async () => {
    const { admin, cloud } = run.project;
    const path = `/os-quota-sets/${cloud.projectId}`;
    await admin.send("PUT", "compute", path, { quota_set: { cores: 3 } });
    try {
      expect(await ask()).toEqual(only(/^compute quota: cores: \d+ more needed, 3 of 3 free$/));
    } finally {
      await admin.send("DELETE", "compute", path);
    }
  });

  check("preflight reports that the cluster's DNS name is already taken", async () => {
    const { cloud, zone } = run.project;
    const { zones } = await cloud.get<{ zones: { id: string }[] }>("dns", `/v2/zones?name=${zone}.`);
    const record = { name: `${fqdnOf(run.project)}.`, type: "A", records: ["192.0.2.7"] };
    const made = await cloud.send<{ id: string }>("POST", "dns", `/v2/zones/${zones[0]?.id ?? ""}/recordsets`, record);
    expect(await ask()).toEqual(only(/^DNS: \S+ is taken: A 192\.0\.2\.7, which the state/));
    await cloud.send("DELETE", "dns", `/v2/zones/${zones[0]?.id ?? ""}/recordsets/${made.id}`);
  });

  check("preflight reports an Octavia quota that is too small", async () => {
    const { admin, cloud } = run.project;
    const quota = `/v2/lbaas/quotas/${cloud.projectId}`;
    await admin.send("PUT", "load-balancer", quota, { quota: { load_balancer: 0 } });
    try {
      expect(await ask({ loadBalancer: { kind: "octavia" } })).toEqual(
        only(/^load balancer quota: load balancers: 1 more needed, 0 of 0 free$/),
      );
    } finally {
      await admin.send("DELETE", "load-balancer", quota);
    }
  });

  check(
    "preflight --write replaces an unavailable Octavia provider, and changes no other line",
    async () => {
      expect(await ask({ loadBalancer: { kind: "octavia", provider: "ovn" } })).toEqual(
        only(/^Octavia: the cloud has no provider ovn$/),
      );
      const before = `# Ours.\n${readFileSync(path(), "utf8")}`;
      writeFileSync(path(), before);
      const { code, text } = await run.first.preflight("--write");
      expect([code, text]).toEqual([0, expect.stringContaining("cluster.yaml is written")]);
      expect(readFileSync(path(), "utf8")).toBe(before.replace("provider: ovn", "provider: amphora"));
    },
  );

  check("preflight checks the backup store's credentials and bucket, and leaves no object there", async () => {
    const { bucket, cloud } = run.project;
    const backup = (name: string) => ({
      etcd: { s3: { endpoint: S3_ENDPOINT, region: "RegionOne", bucket: name, credentialsFile: "backup.ini" } },
    });
    expect(await ask({ backup: backup(bucket.name) })).toEqual(only(/^backup: backup\.ini is not on this machine$/));
    const keys = credentialsFile(await ec2Credential(cloud));
    writeFileSync(join(run.first.directory, "backup.ini"), keys, { mode: 0o600 });
    expect(await ask({ backup: backup("nobody-has-this") })).toEqual(
      only(/^backup: there is no bucket nobody-has-this$/),
    );
    expect(await ask({ backup: backup(bucket.name) })).toEqual({ code: 0, unknown: [], troubles: [] });
    expect(bucket.keys()).toEqual([]);
  });

  check("npm run bucket creates the state bucket, and leaves versioning off if it would break locking", async () => {
    const state = { ...run.file.state, bucket: `${run.file.state.bucket}-new` };
    writeFileSync(path(), stringify({ ...run.file, state }));
    const ready = () =>
      run.project.commands.attempt("node", ["bin/run.mjs", "bin/bucket.ts"], { cwd: run.first.directory });
    const made = await ready();
    expect([made.code, made.text]).toEqual([0, expect.stringMatching(/made bucket[^]*left versions off[^]*and locks/)]);
    expect((await ready()).text).not.toContain("made bucket");
  });

  // What Ceph RGW 16.2 does, and nobody would expect.
  check("preflight reports a state store that does not lock in a versioned bucket", async () => {
    run.project.bucket.keepVersions();
    expect(await ask()).toEqual(only(/^state: the store does not lock in a bucket that keeps versions/));
  });
});
