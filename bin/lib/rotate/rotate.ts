import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { AccessInput } from "../../../runtime/cluster/access";
import { Cluster } from "../../../runtime/cluster/cluster";
import { Lock } from "../../../runtime/cluster/lock";
import { writeTalosconfig } from "../../../runtime/cluster/secrets";
import { Talos } from "../../../runtime/cluster/talos";
import { ask, lastLine, programs } from "../../../runtime/exec";
import { keep, keepCopy } from "../../../runtime/files";
import { say } from "../../../runtime/log";
import { all, type Answer, Failure, known, orFail, unknown } from "../../../runtime/result";
import { parseSecretYaml } from "../../../runtime/secret-yaml";
import { waitFor } from "../../../runtime/wait";
import { awaitNoted, lockRotation, runNoted } from "./processes";
import { type Addon, restartInstalled } from "./restart";

export interface RotationInput extends AccessInput {
  /** Add-ons that the cluster file does not install, and that are not restarted. */
  readonly without?: readonly Addon[];
}

const AGAIN = "Run this again to continue";

/**
 * Replaces the CAs of the Talos API and the Kubernetes API, in the cluster and in secrets.yaml. Certificates of the old CAs are
 * refused afterwards. An interrupted rotation resumes when run again.
 */
export async function rotateAuthorities(input: RotationInput): Promise<void> {
  const cluster = await Cluster.open(input);
  const directory = dirname(input.secrets);
  const unlock = lockRotation(directory, cluster.work);
  try {
    await awaitNoted(directory, secondsOf(cluster));
    await rotateCluster(cluster, input);
  } finally {
    unlock();
  }
}

/** Time limit of talosctl, which changes one node after the other, three times, and waits until each kubelet has started again. */
const secondsOf = ({ nodes }: Cluster): number => 3600 + 3 * 60 * nodes.length;

async function rotateCluster(cluster: Cluster, input: RotationInput): Promise<void> {
  const { secrets } = input;
  const directory = dirname(secrets);
  const before = `${secrets}.before-rotation`;
  const rotated = join(directory, "talosconfig.rotated");
  const rotatedToo = `${rotated}.kubernetes`;
  // talosctl prints the new keys, so its output goes into a file; only its progress is printed.
  const log = join(directory, "rotate-ca.log");
  writeFileSync(log, "", { mode: 0o600, flag: "a" });
  const [first] = cluster.controlPlanes;
  if (first === undefined) throw new Failure("the cluster has no control plane");
  const own = join(cluster.work, "talosconfig");
  const rotate = async (talosconfig: string, ...options: readonly string[]) =>
    orFail(
      await rotateBy(cluster, log, talosconfig, options),
      (reason) => `the rotation has failed: ${reason}. ${AGAIN}`,
    );
  const lock = new Lock(cluster, secondsOf(cluster));
  const printed = printedIn(log);
  if (!existsSync(rotated) && printed !== undefined) {
    // talosctl writes this file after a complete success only.
    const candidate = join(cluster.work, "printed");
    writeFileSync(candidate, printed, { mode: 0o600 });
    const talos = new Talos(candidate, cluster.talosEndpoints);
    const checks = cluster.nodes.map((node) => () => talos.answers(node.address));
    if ((await all(...checks)).known) keep(rotated, printed);
  }
  if (!existsSync(rotated)) {
    for (const { address } of cluster.nodes) {
      orFail(await waitFor(10, `the Talos API of ${address}`, () => cluster.talos.answers(address)), (reason) =>
        printed === undefined
          ? `nothing is rotated: ${address} does not answer and would keep the old CA: ${reason}. Repair the node, or remove it from the cluster, then run this again`
          : `an interrupted rotation cannot continue: ${address} does not answer: ${reason}. Some nodes may have the new CA of the Talos API already; keep ${log}, and see docs/secrets.md`,
      );
    }
    await cluster.needKubeconfig(60);
    // The lock outlives a failure from here on: an apply would give nodes the old CAs again.
    orFail(await lock.takeIdle({ name: "all nodes" }, "rotation"), (reason) => `nothing is rotated: ${reason}`);
    keepCopy(before, secrets);
    say("rotating the CA of the Talos API; do not interrupt this");
    await rotate(own, "--kubernetes=false", "--output", rotated);
  }
  // The cluster's own talosconfig comes from secrets.yaml, which may still have the old CA.
  const talos = new Talos(rotated, cluster.talosEndpoints);
  const old = authoritiesIn(before);
  if (!existsSync(rotatedToo) && !(await hasRotatedKubernetes(cluster, talos, log, old))) {
    say("rotating the CA of the Kubernetes API; do not interrupt this");
    await rotate(rotated, "--talos=false");
  }
  writeFileSync(rotatedToo, "");
  await takeSecretsFrom(cluster, await configOf(talos, first.address));
  // These configs hold the old CAs, so a server made from them could not join the cluster.
  const configs = join(directory, "nodes");
  for (const name of existsSync(configs) ? readdirSync(configs) : []) rmSync(join(configs, name));
  rmSync(join(cluster.work, "kubeconfig"), { force: true });
  await writeTalosconfig(cluster.secrets, 24, own);
  await cluster.keepTalosconfig(input.talosconfig);
  keep(input.kubeconfig, readFileSync(await cluster.needKubeconfig(120), "utf8"));
  const unlock = () => waitFor(120, "the lock to be released", () => lock.endRotation());
  try {
    await needRefusal(cluster, first.address, before);
    say(`${secrets} has the new CAs: replace every stored copy of it`);
    const ca = { old: pemOf(old.k8s.crt), now: pemOf(authoritiesIn(secrets).k8s.crt) };
    await restartInstalled(cluster, ca, input.without ?? []);
  } catch (error) {
    // An apply is safe with the new secrets.yaml, and may be the remedy.
    await unlock();
    throw error;
  }
  orFail(await unlock(), (reason) => `the lock of the rotation cannot be released: ${reason}. ${AGAIN}`);
  // In this order, since the next rotation would skip what is left here as done.
  for (const left of [rotatedToo, rotated, log]) rmSync(left, { force: true });
  say(
    `done: what the old CAs have signed is refused, and the cluster works with the new ones. Replace every stored copy of ${secrets}, apply once with -replace=terraform_data.facts, restart your own pods that use the Kubernetes API, then delete ${before}`,
  );
}

/** The newest talosconfig that talosctl has printed into the log; nodes accept it once they have the new CA. */
const printedIn = (log: string): string | undefined =>
  readFileSync(log, "utf8")
    .match(/^context: .*\ncontexts:\n(?: .+\n)+/gm)
    ?.at(-1);

/** True if the talosctl of an interrupted run has already replaced the CA of the Kubernetes API on every node. */
async function hasRotatedKubernetes({ nodes }: Cluster, talos: Talos, log: string, old: Authorities): Promise<boolean> {
  const printed = [...readFileSync(log, "utf8").matchAll(/^> New Kubernetes CA:\n +crt: (\S+)$/gm)].at(-1)?.[1];
  if (printed === undefined) return false;
  for (const { address } of nodes) {
    const config = await configOf(talos, address);
    if (!holds(config, printed) || holds(config, old.k8s.crt)) return false;
  }
  return true;
}

const pemOf = (crt: string): string => Buffer.from(crt, "base64").toString();

/** Whether a machine config has a certificate: in base64, or as indented PEM in the documents of Talos 1.14. */
const holds = (config: string, crt: string): boolean =>
  [crt, pemOf(crt)].some((form) => config.replace(/\s/g, "").includes(form.replace(/\s/g, "")));

const configOf = async (talos: Talos, address: string): Promise<string> =>
  orFail(
    await waitFor(60, `the machine config of ${address}`, () =>
      talos.get<string>(address, "machineconfig", "v1alpha1"),
    ),
    (reason) => `the machine config of ${address} cannot be read: ${reason}. ${AGAIN}`,
  );

/** Fails if a node still accepts what the old CAs have signed. */
async function needRefusal(cluster: Cluster, address: string, file: string): Promise<void> {
  const [old, now] = [file, cluster.secrets.file].map((path) => authoritiesIn(path)) as [Authorities, Authorities];
  const again = "Then run this again";
  for (const node of cluster.nodes) {
    const config = orFail(
      await waitFor(60, `the machine config of ${node.name}`, () =>
        cluster.talos.get<string>(node.address, "machineconfig", "v1alpha1"),
      ),
      (reason) =>
        `${node.name} does not answer, and may still accept the old CAs: ${reason}. Repair it, or remove it from the cluster. ${again}`,
    );
    if (![old.os, old.k8s].some(({ crt }) => holds(config, crt))) continue;
    throw new Failure(
      `${node.name} still accepts an old CA, which an interrupted rotation has left there. Give all nodes their machine configs again, which have only the new CAs: tofu apply -replace=terraform_data.facts -replace=null_resource.rollout. ${again}`,
    );
  }
  const talosconfig = join(cluster.work, "before");
  await writeTalosconfig({ ...cluster.secrets, file }, 24, talosconfig);
  // If it trusted only the old CA, the client itself would refuse the nodes, whatever they accept.
  writeFileSync(talosconfig, readFileSync(talosconfig, "utf8").replace(old.os.crt, now.os.crt));
  const call = new Talos(talosconfig, cluster.talosEndpoints).callOf(address, ["version", "--short"], 30);
  const isAccepted = orFail(
    await waitFor(60, `${address} to refuse the old CA`, async () => {
      const answer = await ask({ ...call, wholeReason: true });
      // Only an alert of the node is a refusal.
      return answer.known || answer.reason.includes("remote error: tls:") ? known(answer.known) : answer;
    }),
    (reason) => `${address} does not answer, and may still accept the old CA: ${reason}. ${AGAIN}`,
  );
  if (isAccepted) throw new Failure(`${address} still accepts a talosconfig of the old CA. Run this again in a minute`);
}

type Authorities = Readonly<Record<"os" | "k8s", { readonly crt: string }>>;

/** CAs of the Talos API and of the Kubernetes API in a secrets.yaml. */
const authoritiesIn = (file: string): Authorities =>
  (parseSecretYaml(readFileSync(file, "utf8"), file) as { readonly certs: Authorities }).certs;

/** Writes secrets.yaml from the machine config of a control plane. */
async function takeSecretsFrom({ work, secrets }: Cluster, config: string): Promise<void> {
  const [from, made] = [join(work, "cp.yaml"), join(work, "secrets.yaml")];
  writeFileSync(from, config, { mode: 0o600 });
  const args = ["gen", "secrets", "--force", "--from-controlplane-config", from, "--output-file", made];
  const { status, stderr } = await programs.run({ program: "talosctl", args, seconds: 30 });
  if (status !== 0) throw new Failure(`the new secrets.yaml cannot be made: ${lastLine(stderr)}. ${AGAIN}`);
  keepCopy(secrets.file, made);
}

/** Output goes into a log so that the rotation continues if this program ends: a partial rotation is worse than none. */
async function rotateBy(
  cluster: Cluster,
  log: string,
  talosconfig: string,
  options: readonly string[],
): Promise<Answer<true>> {
  const { endpoint, talosEndpoints, controlPlanes, workers } = cluster;
  const addresses = (nodes: Cluster["nodes"]) => nodes.map(({ address }) => address).join(",");
  const before = readFileSync(log, "utf8").length;
  const { status } = await runNoted(dirname(log), {
    program: "talosctl",
    args: [
      ...["--talosconfig", talosconfig, "--endpoints", talosEndpoints.join(",")],
      ...["--nodes", controlPlanes[0]?.address ?? "", "rotate-ca", ...options],
      ...["--control-plane-nodes", addresses(controlPlanes), "--worker-nodes", addresses(workers)],
      ...[
        "--k8s-endpoint",
        `https://${endpoint}:6443`,
        "--with-docs=false",
        "--with-examples=false",
        "--dry-run=false",
      ],
    ],
    seconds: secondsOf(cluster),
    log,
  });
  const said = readFileSync(log, "utf8").slice(before);
  for (const line of said.split("\n").filter((one) => /^(> | {2}- )/.test(one))) say(line);
  return status === 0 ? known(true) : unknown(lastLine(said));
}
