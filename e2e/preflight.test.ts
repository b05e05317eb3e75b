import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import type { Preflight } from "../bin/lib/preflight/preflight";
import type { ClusterFile } from "../constructs/config/cluster";
import { startStoreProxy } from "./full/support/store-proxy";
import { getFqdn } from "./lab/cluster";
import { useRun } from "./lab/run";
import { ensureEc2Credential, renderCredentialsFile, S3_ENDPOINT } from "./lab/s3";
import { takeInventory } from "./support/inventory";
import { createScenario } from "./support/scenario";

describe("preflight predicts whether an apply can work", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);

  const path = () => join(run.first.directory, "cluster.yaml");
  /** Runs the command on the file with some keys changed: its exit status, and what needs attention, by check. */
  const runPreflight = async (changes: Partial<ClusterFile> = {}) => {
    writeFileSync(path(), stringify({ ...run.file, ...changes }));
    const { code, text } = await run.first.preflight("--json");
    const { checks } = JSON.parse(text) as Preflight;
    const unknown = checks.filter(({ status }) => status === "unknown").map(({ name, text }) => `${name}: ${text}`);
    const problems = checks.flatMap(({ name, troubles: problems }) => problems.map(({ text }) => `${name}: ${text}`));
    return { code, unknown, troubles: problems };
  };
  /** What is expected where something is provoked, and nothing else is wrong. */
  const matchOnlyProblem = (problem: string | RegExp) => ({
    code: 2,
    unknown: [],
    troubles: [expect.stringMatching(problem) as unknown],
  });

  step("preflight passes for a valid cluster file, and leaves nothing in the cloud or the bucket", async () => {
    expect(await runPreflight()).toEqual({ code: 0, unknown: [], troubles: [] });
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
    expect(run.project.bucket.keys()).toEqual([]);
  });

  check("preflight reports a state store that does not support locking", async () => {
    const proxy = await startStoreProxy();
    proxy.locks = false;
    try {
      const state = { ...run.file.state, endpoint: proxy.url };
      expect(await runPreflight({ state })).toEqual(matchOnlyProblem(/^state: the store does not lock/));
    } finally {
      proxy.close();
    }
    expect(run.project.bucket.keys()).toEqual([]);
  });

  check(
    "preflight tests and releases the real lock if the credentials may write only the state and its lock",
    async () => {
      const proxy = await startStoreProxy();
      proxy.refuses = /preflight-/;
      try {
        const state = { ...run.file.state, endpoint: proxy.url };
        expect(await runPreflight({ state })).toEqual({ code: 0, unknown: [], troubles: [] });
        proxy.locks = false;
        expect(await runPreflight({ state })).toEqual(matchOnlyProblem(/^state: the store does not lock/));
      } finally {
        proxy.close();
      }
      expect(run.project.bucket.keys()).toEqual([]);
    },
  );

  check("preflight reports a flavor that does not exist", async () => {
    const controlPlane = { ...run.file.controlPlane, flavor: "m1.nowhere" };
    expect(await runPreflight({ controlPlane })).toEqual(
      matchOnlyProblem(/^flavors: controlPlane: the cloud has no flavor m1\.nowhere$/),
    );
  });

  check("preflight reports compute and volume zones that do not exist", async () => {
    const { general } = run.file.workers;
    const volumes = [{ name: "data", sizeGiB: 1, zone: "nowhere" }];
    expect(await runPreflight({ workers: { general: { ...general, zones: ["elsewhere"], volumes } } })).toEqual({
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
      expect(await runPreflight()).toEqual(matchOnlyProblem(/^compute quota: cores: \d+ more needed, 3 of 3 free$/));
    } finally {
      await admin.send("DELETE", "compute", path);
    }
  });

  check("preflight reports that the cluster's DNS name is already taken", async () => {
    const { cloud, zone } = run.project;
    const { zones } = await cloud.get<{ zones: { id: string }[] }>("dns", `/v2/zones?name=${zone}.`);
    const record = { name: `${getFqdn(run.project)}.`, type: "A", records: ["192.0.2.7"] };
    const made = await cloud.send<{ id: string }>("POST", "dns", `/v2/zones/${zones[0]?.id ?? ""}/recordsets`, record);
    expect(await runPreflight()).toEqual(matchOnlyProblem(/^DNS: \S+ is taken: A 192\.0\.2\.7, which the state/));
    await cloud.send("DELETE", "dns", `/v2/zones/${zones[0]?.id ?? ""}/recordsets/${made.id}`);
  });

  check("preflight reports an Octavia quota that is too small", async () => {
    const { admin, cloud } = run.project;
    const quota = `/v2/lbaas/quotas/${cloud.projectId}`;
    await admin.send("PUT", "load-balancer", quota, { quota: { load_balancer: 0 } });
    try {
      expect(await runPreflight({ loadBalancer: { kind: "octavia" } })).toEqual(
        matchOnlyProblem(/^load balancer quota: load balancers: 1 more needed, 0 of 0 free$/),
      );
    } finally {
      await admin.send("DELETE", "load-balancer", quota);
    }
  });

  check("preflight --write replaces an unavailable Octavia provider, and changes no other line", async () => {
    expect(await runPreflight({ loadBalancer: { kind: "octavia", provider: "ovn" } })).toEqual(
      matchOnlyProblem(/^Octavia: the cloud has no provider ovn$/),
    );
    const before = `# Ours.\n${readFileSync(path(), "utf8")}`;
    writeFileSync(path(), before);
    const { code, text } = await run.first.preflight("--write");
    expect([code, text]).toEqual([0, expect.stringContaining("cluster.yaml is written")]);
    expect(readFileSync(path(), "utf8")).toBe(before.replace("provider: ovn", "provider: amphora"));
  });

  check("preflight checks the backup store's credentials and bucket, and leaves no object there", async () => {
    const { bucket, cloud } = run.project;
    const backup = (name: string) => ({
      etcd: { s3: { endpoint: S3_ENDPOINT, region: "RegionOne", bucket: name, credentialsFile: "backup.ini" } },
    });
    expect(await runPreflight({ backup: backup(bucket.name) })).toEqual(
      matchOnlyProblem(/^backup: backup\.ini is not on this machine$/),
    );
    const keys = renderCredentialsFile(await ensureEc2Credential(cloud));
    writeFileSync(join(run.first.directory, "backup.ini"), keys, { mode: 0o600 });
    expect(await runPreflight({ backup: backup("nobody-has-this") })).toEqual(
      matchOnlyProblem(/^backup: there is no bucket nobody-has-this$/),
    );
    expect(await runPreflight({ backup: backup(bucket.name) })).toEqual({ code: 0, unknown: [], troubles: [] });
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
    expect(await runPreflight()).toEqual(
      matchOnlyProblem(/^state: the store does not lock in a bucket that keeps versions/),
    );
  });
});
