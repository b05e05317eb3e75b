/**
 * How long a rebooted worker takes to report back, with a floating IP that drops its connections and with one that admits them.
 * Nodes use the private address, so it should not matter. Ends with 1 if KubePrism has lost the API during a boot.
 */
import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { apply } from "../full/support/apply";
import { Checkout } from "../lab/checkout";
import { buildClusterFile } from "../lab/cluster";
import { startImageServer } from "../lab/image-server";
import { createProject, type LabProject, OPERATOR } from "../lab/project";
import { type ClusterClient, getInternalAddress } from "../support/kubernetes";
import { waitUntil } from "../support/wait";
import { formatTable, formatTime } from "./report";

const ROUNDS = 4;
const RENEW_TIME = "jsonpath={.spec.renewTime}";
/** KubePrism's dial timeout, and the interval at which Talos records its health. */
const STATUS_DELAY_MS = 20_000;
/** Talos may record "unhealthy" before KubePrism has its endpoints, and corrects that five seconds later. Times are whole seconds. */
const FIRST_UPDATE_SECONDS = 6;
const BROKEN_REQUEST = /127\.0\.0\.1:7445.*(EOF|connection reset|TLS handshake timeout)/g;
/** The router's address is in the lab's external network. */
const ACCESS = { drops: [`${OPERATOR}/32`], admits: [`${OPERATOR}/32`, "198.51.100.0/24"] };

interface Boot {
  readonly seconds: number;
  readonly hasLostApi: boolean;
}

interface KubePrismStatus {
  readonly metadata: { readonly created: string; readonly updated: string };
  readonly spec: { readonly healthy: boolean };
}

/** A worker is back when Talos answers, and the kubelet has renewed its lease since the boot. */
async function reboot(client: ClusterClient, name: string, address: string): Promise<Boot> {
  const readStatus = async () =>
    JSON.parse(await client.talosctl("-n", address, "get", "kubeprismstatuses", "-o", "json")) as KubePrismStatus;
  const start = Date.now();
  await client.talosctl("-n", address, "reboot", "--wait=false");
  await waitUntil(`${name} is back`, 300, async () => {
    const booted = Date.parse((await readStatus()).metadata.created);
    const renewed = await client.kubectl("-n", "kube-node-lease", "get", "lease", name, "-o", RENEW_TIME);
    return booted > start && Date.parse(renewed) > booted ? true : undefined;
  });
  const seconds = (Date.now() - start) / 1000;
  await sleep(STATUS_DELAY_MS);
  const { metadata, spec } = await readStatus();
  const healthySince = (Date.parse(metadata.updated) - Date.parse(metadata.created)) / 1000;
  const broken = (await client.talosctl("-n", address, "logs", "kubelet")).match(BROKEN_REQUEST)?.length ?? 0;
  const hasLostApi = broken > 0 || !spec.healthy || healthySince > FIRST_UPDATE_SECONDS;
  const health = `${spec.healthy ? "healthy" : "unhealthy"} since second ${healthySince}`;
  console.log(`${name}: back after ${seconds.toFixed(0)} s, with ${broken} broken requests; KubePrism is ${health}`);
  return { seconds, hasLostApi };
}

async function rebootWorkers(client: ClusterClient): Promise<Boot[]> {
  const workers = [...(await client.nodes())].filter(([name]) => name.includes("-general-"));
  assert(workers.length > 0, "the cluster has no workers");
  const boots: Boot[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const pending = workers.map(([name, node]) => reboot(client, name, getInternalAddress(node) ?? ""));
    boots.push(...(await Promise.all(pending)));
  }
  return boots;
}

/** Prints the times, and returns the number of boots in which KubePrism lost the API. */
async function compare(project: LabProject, factoryUrl: string): Promise<number> {
  const file = buildClusterFile(project, factoryUrl);
  const checkout = new Checkout(project, "reboots");
  const rows: [string, string, string, number, number][] = [];
  for (const [title, kubernetesApi] of Object.entries(ACCESS)) {
    const controlPlane = { ...file.controlPlane, count: 1 };
    await checkout.prepare({ ...file, controlPlane, access: { ...file.access, kubernetesApi } });
    const { code, text } = await apply(project, checkout, []);
    assert.equal(code, 0, `the apply has failed:\n${text}`);
    const boots = await rebootWorkers(checkout.client());
    const times = boots.map(({ seconds }) => seconds);
    const lost = boots.filter(({ hasLostApi }) => hasLostApi).length;
    rows.push([title, formatTime(times), `${Math.max(...times).toFixed(1)} s`, boots.length, lost]);
  }
  console.log(`\n${formatTable(["floating IP", "fastest (median)", "slowest", "boots", "lost the API"], rows)}\n`);
  return rows.reduce((sum, [, , , , lost]) => sum + lost, 0);
}

async function main(): Promise<void> {
  const project = await createProject();
  const images = await startImageServer();
  let lost: number | undefined;
  try {
    lost = await compare(project, images.url);
  } finally {
    images.close();
    project.delete(lost === undefined);
  }
  assert(lost === 0, `KubePrism has lost the API in ${lost} boots`);
}

main().catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
});
