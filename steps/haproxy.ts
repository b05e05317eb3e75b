import { accessSync, constants } from "node:fs";
import { isIPv6 } from "node:net";
import { join } from "node:path";
import { exec } from "../runtime/exec";
import { ensureWorkDir } from "../runtime/files";
import { log } from "../runtime/log";
import { err, Failure, OK, type Result, type Status, unwrap } from "../runtime/result";
import { prepareSshOptions, toOptions } from "../runtime/ssh";
import { clock, waitFor } from "../runtime/wait";

export interface HaproxyInput {
  readonly host: string;
  /** IPv6 address of its port, if clients use it. */
  readonly ipv6Address?: string;
  /** ID of the server, since a new server at the same address has another host key. */
  readonly server: string;
  /** Its address in OpenTofu's state. */
  readonly resource: string;
  readonly user: string;
  /** Path of the private key; empty to use the SSH agent. */
  readonly keyFile: string;
  /** Jump host; its name is empty if there is none. */
  readonly bastion: { readonly host: string; readonly user: string; readonly port: string };
  /** Address of a load balancer of the same cluster that forwards SSH to the server; empty for a direct connection. */
  readonly entrance: string;
  /** Directory of the known_hosts file. */
  readonly knownHosts: string;
  /** Configuration to load, and the script that loads it on the server as root. */
  readonly haproxy: ServiceConfig;
  /** Virtual address shared with other load balancers, and its configuration; undefined if there is none. */
  readonly keepalived?: ServiceConfig & { readonly address: string };
  readonly timeoutSeconds: number;
}

interface ServiceConfig {
  readonly configuration: string;
  readonly script: string;
}

/**
 * Quotes text for a shell, here or on the server. Uses backslashes, since ssh parses quotes in its options in its own way:
 * https://man.openbsd.org/ssh_config
 */
const quote = (arg: string): string =>
  arg.replace(/^$|[^\w@%+=:,./\u0080-\u{10ffff}-]/gu, (char) => (/^\n?$/.test(char) ? `'${char}'` : `\\${char}`));
const toCommand = (args: readonly string[]): string => args.map(quote).join(" ");

const buildTimeoutArgs = (timeoutSeconds: number): readonly string[] => ["-o", `ConnectTimeout=${timeoutSeconds}`];

/**
 * Options for a connection through another host. -J would ignore these options on the first hop. ssh expands percent signs in the
 * command, and a shell runs it: https://man.openbsd.org/ssh_config#ProxyCommand
 */
function buildProxyArgs(host: string, options: readonly string[]): readonly string[] {
  const escapeCommand = (...args: readonly string[]) => toCommand(args).replaceAll("%", "%%");
  return ["-o", `ProxyCommand=${escapeCommand("ssh", ...options)} -W '[%h]:%p' -- ${escapeCommand(host)}`];
}

/** Runs a command on a server. */
type Ssh = (remote: string, input?: string, timeoutSeconds?: number) => Promise<Result<string>>;

function prepareSsh({ host, server, user, keyFile, bastion, entrance, knownHosts }: HaproxyInput): Ssh {
  const knownHostsFile = join(knownHosts, "known_hosts");
  const directory = ensureWorkDir(knownHostsFile);
  const options = prepareSshOptions(directory, knownHostsFile, keyFile);
  const jump = [...options, ...buildTimeoutArgs(10), "-p", bastion.port, "-l", bastion.user];
  // ConnectTimeout includes the login at the jump host.
  const direct = [
    ...options,
    ...(bastion.host === "" ? buildTimeoutArgs(5) : [...buildTimeoutArgs(30), ...buildProxyArgs(bastion.host, jump)]),
  ];
  // Any load balancer may hold the shared address, so its host key is not checked. It only forwards the connection; the host
  // key of the target is checked. ssh uses the first value of a repeated option.
  const anyHost = toOptions("StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null");
  const entranceArgs =
    entrance === "" ? [] : [...buildTimeoutArgs(60), ...buildProxyArgs(entrance, [...anyHost, ...direct, "-l", user])];
  const args = [...entranceArgs, ...direct, "-o", `HostKeyAlias=${server}`, "-l", user, "--", host];
  return (remote, input = "", timeoutSeconds = 60) =>
    exec({ program: "ssh", args: [...args, remote], directory, input, timeoutSeconds, hasFullReason: true });
}

const REFUSED = /Permission denied|Too many authentication failures/;

/** Seconds for which a refused key is retried: SSH may answer before cloud-init has installed the key. */
const KEY_INSTALL_TIMEOUT = 60;

/** Sends a configuration to a load balancer, which checks it and reloads, or rolls back. */
export async function configureHaproxy(input: HaproxyInput): Promise<void> {
  const { host, ipv6Address, resource, user, keyFile, knownHosts, timeoutSeconds, haproxy, keepalived } = input;
  if (keyFile !== "" && !isReadable(keyFile)) {
    throw new Failure(
      `the private key ${keyFile} cannot be read; loadBalancer.sshPrivateKeyFile names it. Put the key there, or remove that setting to use the SSH agent`,
    );
  }
  const ssh = prepareSsh(input);
  const keyRefusedMessage = `the load balancer refuses the SSH key of ${user}: put the key of loadBalancer.keyPair into the SSH agent, or name its file in loadBalancer.sshPrivateKeyFile; if its image has another user, set loadBalancer.sshUser; then apply again`;
  let refusedSince: number | undefined;
  const isReachable = async (): Promise<Status> => {
    const result = await ssh("true");
    if (result.ok) return OK;
    if (REFUSED.test(result.reason)) {
      refusedSince ??= clock.now();
      if (clock.now() - refusedSince >= KEY_INSTALL_TIMEOUT) throw new Failure(keyRefusedMessage);
    }
    if (/host key/i.test(result.reason)) {
      throw new Failure(
        `the load balancer ${host} has another host key than before: ${result.reason}. If it was rebuilt, remove its line from ${knownHosts}/known_hosts`,
      );
    }
    return result;
  };
  unwrap(await waitFor(timeoutSeconds, `SSH of the load balancer ${host}`, isReachable), (reason) =>
    REFUSED.test(reason)
      ? keyRefusedMessage
      : `the load balancer ${host} cannot be reached by SSH after ${timeoutSeconds}s: ${reason}. Check access.ssh, ${isIPv6(host) ? "that this machine has IPv6," : "the floating IP"} and the server's console, then apply again; timeouts.loadBalancer sets the timeout`,
  );
  unwrap(
    await waitFor(timeoutSeconds, "cloud-init of the load balancer", () => isInitialised(ssh)),
    (reason) =>
      `the load balancer has no haproxy after ${timeoutSeconds}s: ${reason}. See /var/log/cloud-init-output.log there. It is installed only at the first boot, so correct the cause, and apply again with -replace=${resource}`,
  );
  await load(ssh, host, haproxy);
  if (keepalived !== undefined) await load(ssh, host, keepalived, "keepalived", keepalived.address);
  if (ipv6Address === undefined) return;
  // HAProxy binds all addresses, so it starts without this one too.
  unwrap(
    await waitFor(timeoutSeconds, `the load balancer to have ${ipv6Address}`, () => hasAddress(ssh, ipv6Address)),
    (reason) =>
      `the load balancer ${host} does not serve ${ipv6Address} after ${timeoutSeconds}s: ${reason}. A server that is older than the address learns it from router advertisements only. Configure it there, or apply again with -replace=${resource}`,
  );
}

async function hasAddress(ssh: Ssh, address: string): Promise<Status> {
  const result = await ssh(toCommand(["ip", "-o", "-6", "address", "show", "to", address]));
  if (!result.ok) return result;
  return result.value.includes(address) ? OK : err("none of its interfaces has the address");
}

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

/** The exit status of cloud-init is ignored, since modules of the image may fail; haproxy must be installed. */
async function isInitialised(ssh: Ssh): Promise<Status> {
  const script = "cloud-init status 2>&1 | head -n 1; command -v haproxy || test -x /usr/sbin/haproxy";
  const result = await ssh(script);
  if (!result.ok) return result;
  // cloud-init before 24.1 prints "not run".
  return /running|not run|not started/.test(result.value) ? err(result.value.trim()) : OK;
}

async function load(ssh: Ssh, host: string, { configuration, script }: ServiceConfig, ...args: string[]) {
  const output = unwrap(
    await ssh(`sudo timeout 120 bash -c ${toCommand([script, ...args])} 2>&1`, configuration, 180),
    (reason) =>
      `the load balancer did not take its configuration: ${reason}. Correct that on ${host}, then apply again`,
  );
  log.info(output);
}
