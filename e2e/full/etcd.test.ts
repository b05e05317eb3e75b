import { randomBytes } from "node:crypto";
import type { ClusterFile } from "../../constructs/config/cluster";
import { CONTROL_PLANES } from "../lab/cluster";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import type { ClusterClient } from "../support/kubernetes";
import { getNodeAddresses } from "../support/neutron";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { apply, expectApply } from "./support/apply";
import { compactEtcd } from "./support/compaction";
import { applyObjects } from "./support/objects";
import { report, secondsSince } from "./support/report";

/** So small that a test can fill it. */
const QUOTA = 48 * 1024 ** 2;
const IMAGE = "docker.io/library/busybox:1";
const BIG = { labels: { big: "true" } };

describe("a full etcd is reported and defragmented", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let file: ClusterFile;
  let client: ClusterClient;
  let made = 0;

  const program = (name: string, ...options: readonly string[]) => ({
    args: ["bin/run.mjs", `bin/${name}.ts`, ...options],
    cwd: run.first.directory,
  });
  const command = (...what: Parameters<typeof program>) => {
    const { args, cwd } = program(...what);
    return run.project.commands.attempt("node", args, { cwd });
  };
  const etcd = async () => {
    const { code, text } = await command("status", "--json");
    const { etcd: found } = JSON.parse(text.slice(text.indexOf("{"))) as {
      etcd: { sizeBytes: number; inUseBytes: number; quotaBytes: number; alarms: string[] };
    };
    return { code, ...found };
  };
  const note = async (what: string, start: number) => {
    const { sizeBytes, inUseBytes, alarms } = await etcd();
    const megabytes = (bytes: number) => Math.round(bytes / 1e6);
    rows.push([what, secondsSince(start), megabytes(sizeBytes), megabytes(inUseBytes), alarms.join(", ")]);
  };
  /** Runs the command, which ends with this code and says this. */
  const defragmented = async (code: number, output: string) => {
    const start = Date.now();
    const ended = await command("defragment");
    process.stderr.write(ended.text);
    expect(ended).toEqual({ code, text: expect.stringContaining(output) as string });
    await note(`\`npm run defragment\`: ${output}`, start);
  };
  const add = () =>
    applyObjects(client, run.project.directory, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: `big-${made++}`, ...BIG },
      immutable: true,
      data: { text: randomBytes(450_000).toString("hex") },
    });
  /** Adds objects until etcd refuses one. */
  const fill = () =>
    expect(
      (async () => {
        for (let count = 0; count < 100; count++) await add();
      })(),
    ).rejects.toThrow(/database space exceeded/);
  const remove = () => client.kubectl("delete", "configmap", "-l", "big=true");

  step("three control planes with a small etcd quota come up without an alarm", async () => {
    const { controlPlane, patches } = run.file;
    file = {
      ...run.file,
      controlPlane: { ...controlPlane, schedulable: true },
      workers: {},
      access: { ...run.file.access, monitoring: true },
      patches: {
        ...patches,
        controlPlane: [{ cluster: { etcd: { extraArgs: { "quota-backend-bytes": String(QUOTA) } } } }],
      },
    };
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    client = run.first.client();
    expect(await etcd()).toMatchObject({ code: 0, quotaBytes: QUOTA, alarms: [] });
  });

  step("npm run defragment is refused while a rollout changes control planes", async () => {
    const sysctls = { "vm.max_map_count": "262144" };
    file = {
      ...file,
      patches: { ...file.patches, global: [...(file.patches?.global ?? []), { machine: { sysctls } }] },
    };
    await run.first.synth(file);
    let meanwhile: ReturnType<typeof command> | undefined;
    const { seconds } = await expectApply(run.project, run.first, [], ({ text }) => {
      if (/is changed now/.test(text)) meanwhile ??= command("defragment");
    });
    const { code, text } = (await meanwhile) ?? { code: 0, text: "no control plane has changed" };
    expect(text).toMatch(/defragmented: /);
    expect(code).toBe(1);
    await note("three control planes get another machine config", Date.now() - seconds * 1000);
    await run.first.expectNoDiff();
  });

  step(
    "with access.monitoring, a pod reads etcd and kube-proxy metrics, and reaches the TLS metrics ports",
    async () => {
      const [address = ""] = Object.values(await getNodeAddresses(run.project.cloud, CONTROL_PLANES.slice(1)));
      const get = (port: number) =>
        `busybox wget -q -O - http://${address}:${port}/metrics 2>&1 | busybox grep -m 1 -e`;
      const script = [
        `${get(2381)} ^etcd_server_has_leader`,
        `${get(10249)} ^kubeproxy_sync`,
        // Both speak TLS only, and say so to whom the network lets through.
        `${get(10257)} 400`,
        `${get(10259)} 400`,
      ];
      const container = { name: "reader", image: IMAGE, command: ["busybox", "sh", "-c", script.join("\n")] };
      await applyObjects(client, run.project.directory, {
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: "reader" },
        spec: { restartPolicy: "Never", nodeName: CONTROL_PLANES[0], containers: [container] },
      });
      await client.wait(120, "--for=jsonpath={.status.phase}=Succeeded", "pod/reader");
      const lines = (await client.kubectl("logs", "reader")).trim().split("\n");
      expect(lines).toEqual(
        [/^etcd_server_has_leader 1/, /^kubeproxy_sync/, /400/, /400/].map(
          (one) => expect.stringMatching(one) as string,
        ),
      );
    },
  );

  step("npm run defragment recovers an etcd that is full of unused space, even after Ctrl-C", async () => {
    const start = Date.now();
    await fill();
    await remove();
    const [name = ""] = CONTROL_PLANES;
    const [address = ""] = Object.values(await getNodeAddresses(run.project.cloud, [name]));
    const serverId = (await listServers(run.project.cloud)).get(name)?.id ?? "";
    await compactEtcd(client, { serverId, address }, run.project.directory);
    await note("large objects are created and deleted", start);

    const { code, text } = await command("status");
    expect([code, text]).toEqual([2, expect.stringMatching(/etcd has the alarm NOSPACE.*npm run defragment/)]);
    const { cwd, args } = program("defragment");
    // At the first member, and then at the second, when the first has shrunk and the alarm still stands.
    for (const nth of [1, 2]) {
      const begun = run.project.commands.start("node", args, { cwd });
      let printed = "";
      begun.stdout?.on("data", (chunk: Buffer) => {
        printed += chunk.toString();
        if (!begun.killed && printed.split("defragmenting it").length > nth) begun.kill("SIGINT");
      });
      await new Promise((resolve) => begun.on("close", resolve));
      expect([begun.killed, printed.split(/the database has .* now/).length]).toEqual([true, nth]);
      expect(printed).not.toContain("etcd accepts changes again");
    }
    await defragmented(0, "etcd accepts changes again");
    expect((await etcd()).sizeBytes).toBeLessThan(QUOTA / 2);
    await add();
  });

  step("npm run defragment recovers an etcd that was full of data, once objects are deleted", async () => {
    await fill();
    await remove();
    await defragmented(0, "etcd accepts changes again");
    await add();
  });

  step("after etcd is defragmented, an apply succeeds and a destroy leaves nothing behind", async () => {
    expect((await apply(run.project, run.first)).code).toBe(0);
    await destroyAndExpectEmpty(run);
    report("etcd", file, `Three control planes with a quota of ${QUOTA / 1024 ** 2} MiB for etcd.`, {
      head: ["what", "seconds", "MB", "MB in use", "alarm"],
      rows,
    });
  });
});
