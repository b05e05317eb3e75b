import type { Preflight } from "../../../bin/lib/preflight/preflight";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { Checkout } from "../../lab/checkout";
import { buildLabPart } from "../../lab/directory";
import { hasCilium, type Run } from "../../lab/run";
import { takeInventory } from "../../support/inventory";
import { isReady } from "../../support/kubernetes";
import { expectApply, type Watcher } from "./apply";
import { setRecord } from "./records";

/** Message of an apply that waits for records outside this program. */
const RECORDS = /create these DNS records yourself: (.+) must resolve to (.+)/;

/** Whom a cluster has around it. */
interface LifecycleOptions {
  /** Does what a line of the apply asks for; records are made without it. */
  readonly onLine?: (line: string) => void;
  /** Variables that the apply and the destroy get. */
  readonly env?: NodeJS.ProcessEnv;
}

/** The whole life of a cluster: found possible, applied, Ready, no difference, destroyed without a trace. */
export async function runLifecycle(
  { project }: Run,
  file: ClusterFile,
  { onLine = () => undefined, env }: LifecycleOptions = {},
): Promise<void> {
  if (hasCilium(file)) await buildLabPart("cilium");
  if (file.cloudProvider !== undefined) await buildLabPart("cloud-provider");
  const before = await takeInventory(project.cloud);
  const checkout = new Checkout(project, "first", file.name);
  await checkout.prepare(file);
  const { checks } = JSON.parse((await checkout.preflight("--json")).text) as Preflight;

  const records = new Set<string>();
  let recording = Promise.resolve();
  const record = (name: string, addresses: readonly string[]) => {
    records.add(name);
    recording = recording.then(() => setRecord(project, name, addresses));
  };
  const watcher: Watcher = ({ text }) => {
    onLine(text);
    const [, names, addresses = ""] = RECORDS.exec(text) ?? [];
    for (const name of names?.split(" and ") ?? []) record(name, addresses.split(","));
  };
  await expectApply(project, checkout, [], watcher, env);
  const nodes = await checkout.client(getApiName(file)).nodes();
  expect(Object.fromEntries([...nodes].map(([name, node]) => [name, isReady(node)]))).toEqual(
    Object.fromEntries(listNodeNames(file).map((name) => [name, true])),
  );
  await checkout.expectNoDiff();

  await expectApply(project, checkout, ["-destroy"], undefined, env);
  for (const name of records) record(name, []);
  await recording;
  expect(await takeInventory(project.cloud)).toEqual(before);
  // Last, so that a note of the preflight does not hide what the apply and the destroy do.
  expect(checks.filter(({ status }) => status !== "well")).toEqual([]);
}

/** Name of a cluster's APIs, after which its credentials are called. */
const getApiName = ({ name, domain }: ClusterFile): string => (domain === undefined ? name : `${name}.${domain}`);

/** Names of the nodes that a file asks for. */
const listNodeNames = ({ name, controlPlane, workers = {} }: ClusterFile): string[] =>
  Object.entries({ "control-plane": controlPlane, ...workers }).flatMap(([pool, { count = 3 }]) =>
    Array.from({ length: count }, (_, index) => `${name}-${pool}-${index}`),
  );
