import { readFileSync } from "node:fs";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { CLUSTER, CONTROL_PLANES, WORKERS } from "../../lab/cluster";
import type { Run } from "../../lab/run";
import { type ClusterClient, isReady } from "../../support/kubernetes";
import { deleteServers } from "../../support/nova";
import type { Scenario } from "../../support/scenario";
import { waitUntil } from "../../support/wait";
import { apply, expectApply, listErrors } from "../support/apply";
import { listObjects, makeObjects } from "../support/objects";
import { report, secondsSince } from "../support/report";
import * as neutron from "../../support/neutron";

const LOAD_BALANCER = `${CLUSTER}-lb`;
const [FIRST = "", , LAST = ""] = CONTROL_PLANES;
const NODES = [...CONTROL_PLANES, ...WORKERS.slice(0, 1)];

/** Loses servers of three control planes and a worker, and recovers as docs/backup.md says. It ends with an intact cluster. */
export function registerDisasters(scenario: Scenario, run: Run): void {
  const { step } = scenario;
  const rows: (string | number)[][] = [];
  let file: ClusterFile;
  let client: ClusterClient;
  let objects: string[];

  /** All nodes are Ready, all objects are there, and a plan finds nothing to do. */
  const expectIntact = async () => {
    const nodes = await client.nodes();
    expect([...nodes.keys()].sort()).toEqual([...NODES].sort());
    expect([...nodes.values()].filter((node) => !isReady(node))).toEqual([]);
    expect(await listObjects(client)).toEqual(objects);
    await run.first.expectNoDiff();
  };

  step("a cluster of three control planes and one worker is applied and filled with test objects", async () => {
    file = {
      ...run.file,
      workers: { general: { ...run.file.workers.general, count: 1 } },
      timeouts: { ...run.file.timeouts, talosApi: 600, kubernetesApi: 600, nodesReady: 600 },
    };
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    client = run.first.client();
    await makeObjects(client, 10);
    objects = await listObjects(client);
  });

  step("-replace=terraform_data.access renews the talosconfig and the kubeconfig", async () => {
    const before = [client.kubeconfig, client.talosconfig].map((path) => readFileSync(path, "utf8"));
    const { seconds } = await expectApply(run.project, run.first, ["-replace=terraform_data.access"]);
    const after = [client.kubeconfig, client.talosconfig].map((path) => readFileSync(path, "utf8"));
    expect(after.map((text, i) => text === before[i])).toEqual([false, false]);
    await client.talosctl("-n", await addressOf(FIRST), "version");
    await expectIntact();
    rows.push(["nothing; the credentials get old", "`tofu apply -replace=terraform_data.access`", seconds, "new ones"]);
  });

  step("an apply recreates a deleted load balancer with the same floating IP", async () => {
    const address = await neutron.getFloatingIp(run.project.cloud);
    await deleteServers(run.project.cloud, [LOAD_BALANCER]);
    await waitUntil("the API to be away", 60, () =>
      client.nodes().then(
        () => undefined,
        () => true,
      ),
    );
    const { seconds } = await expectApply(run.project, run.first);
    expect(await neutron.getFloatingIp(run.project.cloud)).toBe(address);
    await expectIntact();
    rows.push(["the load balancer", "`tofu apply`", seconds, "a new server behind the same address"]);
  });

  step("an apply replaces one deleted control plane out of three", async () => {
    await deleteServers(run.project.cloud, [FIRST]);
    const { seconds, text } = await expectApply(run.project, run.first);
    expect(text).toContain(`${FIRST} was down, and has left the cluster`);
    await expectIntact();
    rows.push([`${FIRST} of three`, "`tofu apply`", seconds, "the others take it out of etcd; a new one joins"]);
  });

  step("with two of three control planes deleted, an apply fails and suggests npm run restore", async () => {
    await deleteServers(run.project.cloud, [FIRST, CONTROL_PLANES[1] ?? ""]);
    const refused = await apply(run.project, run.first);
    expect(refused.code).toBe(1);
    expect(listErrors(refused).join("\n")).toMatch(/keeps its server, .*npm run restore/);
    rows.push(["two of three", "`tofu apply`", refused.seconds, "makes no server, and says what to do"]);
  });

  step("npm run restore recovers every object from the etcd data of the last control plane", async () => {
    const start = Date.now();
    await run.project.commands.run(
      "talosctl",
      ["--talosconfig", client.talosconfig, "-n", await addressOf(LAST), "cp", "/var/lib/etcd/member/snap/db", "."],
      { cwd: run.first.directory },
    );
    const restore = (...args: readonly string[]) =>
      run.project.commands.run("npm", ["run", "restore", "--", ...args], {
        cwd: run.first.directory,
        env: { TF_CLI_ARGS_apply: "-auto-approve -input=false -no-color" },
      });
    await restore("--to", "ready.snapshot", "db");
    await deleteServers(run.project.cloud, [LAST]);
    await restore("ready.snapshot");
    await expectIntact();
    const did = "`talosctl cp` of its data, its server deleted, `npm run restore`";
    rows.push(["the same", did, secondsSince(start), `all ${objects.length} objects of a list, with their UIDs`]);
  });

  scenario.record(() => {
    report(
      "disasters",
      file,
      "Three control planes and one worker. Servers are deleted in Nova, behind OpenTofu's back. After each row every node is Ready, the objects are compared, and a plan finds no difference.",
      { head: ["lost", "command", "seconds", "what happened"], rows },
    );
  });

  const addressOf = async (name: string) => (await neutron.getNodeAddresses(run.project.cloud, [name]))[name] ?? "";
}
