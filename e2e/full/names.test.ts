import { cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { Checkout } from "../lab/checkout";
import { CLUSTER } from "../lab/cluster";
import { useRun } from "../lab/run";
import { takeInventory } from "../support/inventory";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { apply, listErrors } from "./support/apply";
import { createFreshRunner } from "./support/fresh-runner";
import { makeZone, type OwnZone } from "./support/own-zone";
import { report } from "./support/report";

const CONTROL_PLANE = `${CLUSTER}-control-plane-0`;
const SCRIPT = "dns/bind-records.sh";
const TTL = 45;
/** Of somebody else. */
const FOREIGN = "192.0.2.99";

describe("a DNS command creates records, and keeps those that it did not create", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let zone: OwnZone;
  let file: ClusterFile;
  let client: ClusterClient;
  let address: string;

  const own = () => `${CLUSTER}.team.${zone.name}`;
  const more = () => `api.${zone.name}`;
  const wildcard = () => `shop.apps.${own()}`;
  const program = () => ({ kind: "command", script: SCRIPT, zone: zone.name, ttl: TTL }) as const;
  const readOutput = async () => ({
    own: await zone.addresses(own()),
    more: await zone.addresses(more()),
    wildcard: await zone.addresses(wildcard()),
  });
  /** What the program needs of the operator, in whose environment it is. */
  const env = () => ({ BIND_KEY: join(run.first.directory, "dns.key") });
  const applied = (checkout: Checkout, options: readonly string[] = []) =>
    apply(run.project, checkout, options, undefined, env());
  const addProgram = ({ directory }: Checkout) => {
    mkdirSync(join(directory, "dns"));
    cpSync(join(__dirname, "support", "bind-records.sh"), join(directory, SCRIPT));
  };

  step("the lab is set up with a BIND zone in which one of the cluster's names is already taken", async () => {
    zone = await makeZone(run.project, `${run.project.name}.test`, env().BIND_KEY);
    await zone.set(more(), [FOREIGN]);
    addProgram(run.first);
    file = {
      ...run.file,
      domain: `team.${zone.name}`,
      dns: { ...program(), wildcard: "apps", names: [more()], callSeconds: 20 },
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: {},
    };
    await run.first.prepare(file);
  });

  step("an apply fails on a DNS name that is taken, prints its address, and leaves the record unchanged", async () => {
    const ended = await applied(run.first);
    expect(ended.code).toBe(1);
    expect(listErrors(ended)).toEqual([
      expect.stringMatching(new RegExp(`^${SCRIPT} did not create .* ${more()} .*: it is ${FOREIGN} already`)),
    ]);
    expect((await readOutput()).more).toEqual([`60 ${FOREIGN}`]);
    rows.push(["a name that somebody else has", "refused, and left as it is", ended.seconds]);
  });

  step("once the conflicting DNS record is deleted, the next apply brings up the cluster", async () => {
    await zone.set(more(), []);
    const ended = await applied(run.first);
    expect(ended).toMatchObject({ code: 0 });
    client = run.first.client(own());
    const nodes = await client.nodes();
    expect([...nodes].map(([name, node]) => [name, isReady(node)])).toEqual([[CONTROL_PLANE, true]]);
    rows.push(["`dns.kind: command` with `names` and `wildcard`", "Ready", ended.seconds]);
  });

  check("the zone has the API name, the extra name and the wildcard, with the configured TTL", async () => {
    const { own: records, ...others } = await readOutput();
    expect(records).toEqual([expect.stringMatching(new RegExp(`^${TTL} [\\d.]+$`))]);
    address = records[0]?.split(" ")[1] ?? "";
    expect(others).toEqual({ more: records, wildcard: records });
  });

  check("both APIs are reachable under a name from dns.names, with valid certificates", async () => {
    expect(await client.kubectl("--server", `https://${more()}:6443`, "get", "nodes", "-o", "name")).toContain(
      CONTROL_PLANE,
    );
    expect(await client.talosctl("--endpoints", more(), "version", "--short")).toContain("NODE:");
  });

  step("a plan of a cluster with dns.kind command shows no changes", () => run.first.expectNoDiff());

  step("removing DNS names from the file deletes the wildcard, but keeps a record that points elsewhere", async () => {
    const before = (await listServers(run.project.cloud)).get(CONTROL_PLANE)?.id;
    await zone.set(more(), [FOREIGN]);
    file = { ...file, dns: program() };
    await run.first.prepare(file);
    const ended = await applied(run.first);
    expect(ended).toMatchObject({ code: 0 });
    expect(await readOutput()).toEqual({ own: [`${TTL} ${address}`], more: [`60 ${FOREIGN}`], wildcard: [] });
    expect((await listServers(run.project.cloud)).get(CONTROL_PLANE)?.id).toBe(before);
    rows.push(["`names` and `wildcard` taken out", "the cluster's records go, no server does", ended.seconds]);
  });

  step("a destroy from a fresh runner also deletes the cluster's DNS record", async () => {
    // The synth needs the script.
    addProgram(new Checkout(run.project, "other"));
    const other = await createFreshRunner(run, "other", file);
    const ended = await applied(other, ["-destroy"]);
    expect(ended).toMatchObject({ code: 0 });
    expect(await readOutput()).toEqual({ own: [], more: [`60 ${FOREIGN}`], wildcard: [] });
    await zone.delete();
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
  });

  scenario.record(() => {
    report(
      "names",
      file,
      "One control plane, whose records a program of the operator's writes into a zone of BIND, where somebody else has records too.",
      { head: ["step", "what became of it", "apply, in seconds"], rows },
    );
  });
});
