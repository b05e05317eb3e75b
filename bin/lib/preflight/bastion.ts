import { rmSync, writeFileSync } from "node:fs";
import { isIP } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { isWithin } from "../../../constructs/config/ip";
import { type ExecResult, explainFailure, programs } from "../../../runtime/exec";
import { createScratchDir, readIfExists } from "../../../runtime/files";
import { prepareSshOptions, toOptions } from "../../../runtime/ssh";
import { thisMachine } from "../cluster/this-machine";
import { type Check, failOrWarn, markUnchecked, type Outcome, warn } from "./check";
import { tryLookup } from "./resolver";

interface Bastion {
  readonly host: string;
  readonly user: string;
  readonly port: number;
  /** Empty to use the SSH agent. */
  readonly keyFile: string;
}

const getBastion = ({ loadBalancer }: ResolvedClusterConfig): Bastion | undefined =>
  loadBalancer.kind === "haproxy" && loadBalancer.bastion !== undefined
    ? { ...loadBalancer.bastion, keyFile: loadBalancer.sshPrivateKeyFile ?? "" }
    : undefined;

const SSH = { program: "ssh", timeoutSeconds: 20 };

/** Logs in as the apply does, which runs no command there. The load balancer may not exist yet, so the target is the bastion itself. */
async function forwardToItself({ host, user, port, keyFile }: Bastion, knownHosts: string): Promise<ExecResult> {
  const directory = createScratchDir(tmpdir(), "talos-bastion");
  try {
    // A copy, since ssh adds a new host key to it.
    const copy = join(directory, "copy");
    writeFileSync(copy, readIfExists(join(knownHosts, "known_hosts")) ?? "");
    const options = [...prepareSshOptions(directory, copy, keyFile), ...toOptions("ConnectTimeout=10")];
    const args = [...options, "-p", String(port), "-l", user, "-W", `127.0.0.1:${port}`, "--", host];
    return await programs.run({ ...SSH, args, directory });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Only warns, since the job that plans may lack the key or the network of the one that applies. */
async function checkLogin(bastion: Bastion, address: string, config: ResolvedClusterConfig): Promise<Outcome> {
  const login = `${bastion.user}@${bastion.host}`;
  const result = await forwardToItself(bastion, config.directories.talosconfig);
  // A bastion may allow only some targets.
  if (result.stderr.includes("stdio forwarding failed"))
    return markUnchecked(`whether ${bastion.host} forwards SSH to the load balancer; the login as ${login} works`);
  if (!result.stdout.startsWith("SSH-")) {
    const reason = explainFailure(SSH, result).replace(/\.$/, "");
    return warn(`the login as ${login} fails: ${reason}; check loadBalancer.bastion and the SSH key of this machine`);
  }
  return config.access.ssh.some((network) => isWithin(address, network))
    ? `the login as ${login} works, and access.ssh admits ${address}`
    : markUnchecked(
        `whether access.ssh admits the bastion, which has the address ${address} from here; its login works`,
      );
}

/** Checks that this machine resolves the name of the bastion, and can connect through it. */
export const bastionCheck: Check = {
  name: "bastion",
  isNeeded: ({ config }) => getBastion(config) !== undefined,
  run: async (context) => {
    const bastion = getBastion(context.config);
    if (bastion === undefined) return "";
    const { host } = bastion;
    const missing = failOrWarn(context, {
      text: `this machine cannot resolve ${host}`,
      remedy: "set loadBalancer.bastion.host to its DNS name or address: the apply ignores aliases of ~/.ssh/config",
    });
    let address = host;
    const resolve = async () => ({ address } = await thisMachine.resolveName(host));
    const outcome = isIP(host) === 0 ? await tryLookup(host, resolve, missing) : "";
    return typeof outcome === "string" ? await checkLogin(bastion, address, context.config) : outcome;
  },
};
