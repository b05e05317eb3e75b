import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { AccessInput } from "../../../runtime/cluster/access";
import { Cluster } from "../../../runtime/cluster/cluster";
import { Lock } from "../../../runtime/cluster/lock";
import { writeTalosconfig } from "../../../runtime/cluster/secrets";
import { Talos } from "../../../runtime/cluster/talos";
import { exec, getLastLine, programs } from "../../../runtime/exec";
import { copyPrivate, writePrivate } from "../../../runtime/files";
import { log } from "../../../runtime/log";
import { checkAll, Failure, ok, unwrap } from "../../../runtime/result";
import { parseSecretYaml } from "../../../runtime/secret-yaml";
import { waitFor } from "../../../runtime/wait";
import { awaitTracked, lockRotation, runTracked } from "./processes";
import { type Addon, restartInstalled } from "./restart";

/** Input of a rotation. */
export interface RotationInput extends AccessInput {
  /** Add-ons that the cluster file does not install, and that are not restarted. */
  readonly without?: readonly Addon[];
}

const RESUME_HINT = "Run this again to continue";

/**
 * Replaces the CAs of the Talos API and the Kubernetes API, in the cluster and in secrets.yaml. Certificates of the old CAs are
 * refused afterwards. An interrupted rotation resumes when run again.
 */
export async function rotateCas(input: RotationInput): Promise<void> {
  const cluster = await Cluster.open(input);
  const directory = dirname(input.secrets);
  const unlock = lockRotation(directory, cluster.workDir);
  try {
    await awaitTracked(directory, computeTimeout(cluster));
    await rotateCluster(cluster, input);
  } finally {
    unlock();
  }
}

/** Time limit of talosctl, which changes one node after the other, three times, and waits until each kubelet has started again. */
const computeTimeout = ({ nodes }: Cluster): number => 3600 + 3 * 60 * nodes.length;

async function rotateCluster(cluster: Cluster, input: RotationInput): Promise<void> {
  const { secrets } = input;
  const directory = dirname(secrets);
  const before = `${secrets}.before-rotation`;
  const rotated = join(directory, "talosconfig.rotated");
  const kubernetesMarker = `${rotated}.kubernetes`;
  // talosctl prints the new keys, so its output goes into a file; only its progress is printed.
  const logFile = join(directory, "rotate-ca.log");
  writeFileSync(logFile, "", { mode: 0o600, flag: "a" });
  const [first] = cluster.controlPlanes;
  if (first === undefined) throw new Failure("the cluster has no control plane");
  const own = join(cluster.workDir, "talosconfig");
  const lock = new Lock(cluster, computeTimeout(cluster));
  const printed = findPrintedTalosconfig(logFile);
  if (!existsSync(rotated) && printed !== undefined) {
    // talosctl writes this file after a complete success only.
    const candidate = join(cluster.workDir, "printed");
    writeFileSync(candidate, printed, { mode: 0o600 });
    const talos = new Talos(candidate, cluster.talosEndpoints);
    const checks = cluster.nodes.map((node) => () => talos.ping(node.address));
    if ((await checkAll(...checks)).ok) writePrivate(rotated, printed);
  }
  if (!existsSync(rotated)) {
    for (const { address } of cluster.nodes) {
      unwrap(await waitFor(10, `the Talos API of ${address}`, () => cluster.talos.ping(address)), (reason) =>
        printed === undefined
          ? `nothing is rotated: ${address} does not answer and would keep the old CA: ${reason}. Repair the node, or remove it from the cluster, then run this again`
          : `an interrupted rotation cannot continue: ${address} does not answer: ${reason}. Some nodes may have the new CA of the Talos API already; keep ${logFile}, and see docs/secrets.md`,
      );
    }
    await cluster.requireKubeconfig(60);
    // The lock outlives a failure from here on: an apply would give nodes the old CAs again.
    unwrap(await lock.acquireIfIdle({ name: "all nodes" }, "rotation"), (reason) => `nothing is rotated: ${reason}`);
    copyPrivate(before, secrets);
    log.info("rotating the CA of the Talos API; do not interrupt this");
    await runRotateCa(cluster, logFile, own, "--kubernetes=false", "--output", rotated);
  }
  // The cluster's own talosconfig comes from secrets.yaml, which may still have the old CA.
  const talos = new Talos(rotated, cluster.talosEndpoints);
  const old = readCaCertificates(before);
  if (!existsSync(kubernetesMarker) && !(await hasRotatedKubernetes(cluster, talos, logFile, old))) {
    log.info("rotating the CA of the Kubernetes API; do not interrupt this");
    await runRotateCa(cluster, logFile, rotated, "--talos=false");
  }
  writeFileSync(kubernetesMarker, "");
  await regenerateSecrets(cluster, await readMachineConfig(talos, first.address));
  // These configs hold the old CAs, so a server made from them could not join the cluster.
  const configs = join(directory, "nodes");
  for (const name of existsSync(configs) ? readdirSync(configs) : []) rmSync(join(configs, name));
  rmSync(join(cluster.workDir, "kubeconfig"), { force: true });
  await writeTalosconfig(cluster.secrets, 24, own);
  await cluster.saveTalosconfig(input.talosconfig);
  writePrivate(input.kubeconfig, readFileSync(await cluster.requireKubeconfig(120), "utf8"));
  const unlock = () => waitFor(120, "the lock to be released", () => lock.endRotation());
  try {
    await requireOldCasRefused(cluster, first.address, before);
    log.info(`${secrets} has the new CAs: replace every stored copy of it`);
    const ca = { old: decodePem(old.k8s.crt), now: decodePem(readCaCertificates(secrets).k8s.crt) };
    await restartInstalled(cluster, ca, input.without ?? []);
  } catch (error) {
    // An apply is safe with the new secrets.yaml, and may be the remedy.
    await unlock();
    throw error;
  }
  unwrap(await unlock(), (reason) => `the lock of the rotation cannot be released: ${reason}. ${RESUME_HINT}`);
  // In this order, since the next rotation would skip what is left here as done.
  for (const left of [kubernetesMarker, rotated, logFile]) rmSync(left, { force: true });
  log.info(
    `done: what the old CAs have signed is refused, and the cluster works with the new ones. Replace every stored copy of ${secrets}, apply once with -replace=terraform_data.facts, restart your own pods that use the Kubernetes API, then delete ${before}`,
  );
}

/** The newest talosconfig that talosctl has printed into the log; nodes accept it once they have the new CA. */
const findPrintedTalosconfig = (logFile: string): string | undefined =>
  readFileSync(logFile, "utf8")
    .match(/^context: .*\ncontexts:\n(?: .+\n)+/gm)
    ?.at(-1);

/** True if the talosctl of an interrupted run has already replaced the CA of the Kubernetes API on every node. */
async function hasRotatedKubernetes(
  { nodes }: Cluster,
  talos: Talos,
  logFile: string,
  old: CaCertificates,
): Promise<boolean> {
  const printed = [...readFileSync(logFile, "utf8").matchAll(/^> New Kubernetes CA:\n +crt: (\S+)$/gm)].at(-1)?.[1];
  if (printed === undefined) return false;
  for (const { address } of nodes) {
    const config = await readMachineConfig(talos, address);
    if (!containsCertificate(config, printed) || containsCertificate(config, old.k8s.crt)) return false;
  }
  return true;
}

const decodePem = (crt: string): string => Buffer.from(crt, "base64").toString();

/** Whether a machine config has a certificate: in base64, or as indented PEM in the documents of Talos 1.14. */
const containsCertificate = (config: string, crt: string): boolean =>
  [crt, decodePem(crt)].some((form) => config.replace(/\s/g, "").includes(form.replace(/\s/g, "")));

const readMachineConfig = async (talos: Talos, address: string): Promise<string> =>
  unwrap(
    await waitFor(60, `the machine config of ${address}`, () =>
      talos.get<string>(address, "machineconfig", "v1alpha1"),
    ),
    (reason) => `the machine config of ${address} cannot be read: ${reason}. ${RESUME_HINT}`,
  );

/** Fails if a node still accepts what the old CAs have signed. */
async function requireOldCasRefused(cluster: Cluster, address: string, file: string): Promise<void> {
  const old = readCaCertificates(file);
  const now = readCaCertificates(cluster.secrets.file);
  const again = "Then run this again";
  for (const node of cluster.nodes) {
    const config = unwrap(
      await waitFor(60, `the machine config of ${node.name}`, () =>
        cluster.talos.get<string>(node.address, "machineconfig", "v1alpha1"),
      ),
      (reason) =>
        `${node.name} does not answer, and may still accept the old CAs: ${reason}. Repair it, or remove it from the cluster. ${again}`,
    );
    if (![old.os, old.k8s].some(({ crt }) => containsCertificate(config, crt))) continue;
    throw new Failure(
      `${node.name} still accepts an old CA, which an interrupted rotation has left there. Give all nodes their machine configs again, which have only the new CAs: npm run apply -- -replace=terraform_data.facts -replace=null_resource.rollout. ${again}`,
    );
  }
  const talosconfig = join(cluster.workDir, "before");
  await writeTalosconfig({ ...cluster.secrets, file }, 24, talosconfig);
  // If it trusted only the old CA, the client itself would refuse the nodes, whatever they accept.
  writeFileSync(talosconfig, readFileSync(talosconfig, "utf8").replace(old.os.crt, now.os.crt));
  const call = new Talos(talosconfig, cluster.talosEndpoints).buildCall(address, ["version", "--short"], 30);
  const isAccepted = unwrap(
    await waitFor(60, `${address} to refuse the old CA`, async () => {
      const result = await exec({ ...call, hasFullReason: true });
      // Only an alert of the node is a refusal.
      return result.ok || result.reason.includes("remote error: tls:") ? ok(result.ok) : result;
    }),
    (reason) => `${address} does not answer, and may still accept the old CA: ${reason}. ${RESUME_HINT}`,
  );
  if (isAccepted) throw new Failure(`${address} still accepts a talosconfig of the old CA. Run this again in a minute`);
}

type CaCertificates = Readonly<Record<"os" | "k8s", { readonly crt: string }>>;

/** CAs of the Talos API and of the Kubernetes API in a secrets.yaml. */
const readCaCertificates = (file: string): CaCertificates =>
  (parseSecretYaml(readFileSync(file, "utf8"), file) as { readonly certs: CaCertificates }).certs;

/** Writes secrets.yaml from the machine config of a control plane. */
async function regenerateSecrets({ workDir, secrets }: Cluster, config: string): Promise<void> {
  const [from, generated] = [join(workDir, "cp.yaml"), join(workDir, "secrets.yaml")];
  writeFileSync(from, config, { mode: 0o600 });
  const args = ["gen", "secrets", "--force", "--from-controlplane-config", from, "--output-file", generated];
  const { status, stderr } = await programs.run({ program: "talosctl", args, timeoutSeconds: 30 });
  if (status !== 0) throw new Failure(`the new secrets.yaml cannot be made: ${getLastLine(stderr)}. ${RESUME_HINT}`);
  copyPrivate(secrets.file, generated);
}

/** Output goes into a log so that the rotation continues if this program ends: a partial rotation is worse than none. */
async function runRotateCa(cluster: Cluster, logFile: string, talosconfig: string, ...options: readonly string[]) {
  const { endpoint, talosEndpoints, controlPlanes, workers } = cluster;
  const joinAddresses = (nodes: Cluster["nodes"]) => nodes.map(({ address }) => address).join(",");
  const before = readFileSync(logFile, "utf8").length;
  const { status } = await runTracked(dirname(logFile), {
    program: "talosctl",
    args: [
      "--talosconfig",
      talosconfig,
      "--endpoints",
      talosEndpoints.join(","),
      "--nodes",
      controlPlanes[0]?.address ?? "",
      "rotate-ca",
      ...options,
      "--control-plane-nodes",
      joinAddresses(controlPlanes),
      "--worker-nodes",
      joinAddresses(workers),
      "--k8s-endpoint",
      `https://${endpoint}:6443`,
      "--with-docs=false",
      "--with-examples=false",
      "--dry-run=false",
    ],
    timeoutSeconds: computeTimeout(cluster),
    logFile,
  });
  const output = readFileSync(logFile, "utf8").slice(before);
  for (const line of output.split("\n").filter((one) => /^(> | {2}- )/.test(one))) log.info(line);
  if (status !== 0) throw new Failure(`the rotation has failed: ${getLastLine(output)}. ${RESUME_HINT}`);
}
