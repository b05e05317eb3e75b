import { execFileSync, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { connect } from "node:net";

/** An address of this machine that no list of admin networks names; answers find their way back to it. */
export const UNLISTED_ADDRESS = "100.64.77.1";

/** IPv6 addresses of this machine, by lab/machines/ipv6.py: the one that it sends from, with its network, and another. */
export const IPV6 = { operator: "2001:db8:1::1", network: "2001:db8:1::/48", stranger: "2001:db8:2::1" } as const;

/** Gives this machine the stranger's address, if it has not got it yet. */
export function addUnlistedAddress(): void {
  execFileSync("ip", ["address", "replace", `${UNLISTED_ADDRESS}/32`, "dev", "lo"]);
}

/** Whether a TCP connection can be made, from one of this machine's addresses. */
export function reaches(address: string, port: number, from?: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: address, port, ...(from === undefined ? {} : { localAddress: from }) });
    const done = (open: boolean) => () => {
      socket.destroy();
      resolve(open);
    };
    socket.setTimeout(1500, done(false));
    socket.on("connect", done(true));
    socket.on("error", done(false));
  });
}

/** Name of the network namespace of a server's machine. */
export const getNamespace = (serverId: string): string => `lab-${serverId.slice(0, 8)}`;

/** Whether a server of the cloud can make a TCP connection; as a program of its own, since Cilium looks at its cgroup. */
export const serverReaches = (serverId: string, address: string, port: number): boolean =>
  namespaceReaches(getNamespace(serverId), address, port, `/sys/fs/cgroup/unified/lab-hv/${serverId}`);

/** Whether somebody behind a router, who is in no group and no list, can make a TCP connection into its network. */
export const routerReaches = (routerId: string, address: string, port: number): boolean =>
  namespaceReaches(`lab-r-${routerId.slice(0, 8)}`, address, port);

/** Whether the machine of a server is there; Nova says that a server is off, or gone, before it is. */
export const isMachineRunning = (serverId: string): boolean => existsSync(`/run/netns/${getNamespace(serverId)}`);

/** Whether the machine of a server has an address at one of its interfaces now. */
export const hasAddress = (serverId: string, address: string): boolean =>
  isMachineRunning(serverId) &&
  spawnSync("ip", ["-n", getNamespace(serverId), "-o", "address", "show", "to", address]).stdout.length > 0;

/** From a network namespace of the lab, where nothing is installed. */
function namespaceReaches(namespace: string, address: string, port: number, cgroup = ""): boolean {
  // Without it, "closed" would be all that can be seen.
  if (!existsSync(`/run/netns/${namespace}`)) throw new Error(`the lab has no network namespace ${namespace}`);
  const connection = `: </dev/tcp/${address}/${port}`;
  const command = ["ip", "netns", "exec", namespace, "timeout", "1.5", "bash", "-c", connection];
  // Joined first, since in the namespace there is another /sys; of a Debian it does not matter whether it can be.
  const join = 'if [ -n "$0" ]; then echo $$ >"$0/cgroup.procs"; fi; exec "$@"';
  return spawnSync("bash", ["-c", join, cgroup, ...command], { stdio: "ignore" }).status === 0;
}
