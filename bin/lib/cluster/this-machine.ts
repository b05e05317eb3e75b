/** How this machine is connected. Only `accepts` sends packets to another host than its resolver. */
import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { connect } from "node:net";
import { networkInterfaces } from "node:os";
import { findReservedNetworks, isPrivate } from "../../../constructs/config/ip";

/** The documentation network in cluster files that are examples; it admits no client. */
export const PLACEHOLDER_CIDR = "192.0.2.0/24";

/** Replaced in tests. */
export const thisMachine = {
  detectAddress,
  findSourceAddress,
  accepts,
  /** Addresses of its interfaces, without those of loopback. */
  listAddresses: (): readonly string[] =>
    Object.values(networkInterfaces()).flatMap((all = []) => all.flatMap((one) => (one.internal ? [] : one.address))),
  /** Asks the system's resolver, as ssh, talosctl and kubectl do. */
  resolveName: (name: string): Promise<{ readonly address: string }> => lookup(name),
};

/**
 * Address of this machine from the cloud's point of view, in CIDR notation; undefined behind NAT, where only an outside server could
 * tell it.
 */
async function detectAddress(url: string): Promise<string | undefined> {
  const { address: cloud } = await lookup(new URL(url).hostname, 4);
  const own = await findSourceAddress(cloud);
  const isKnown = findReservedNetworks(`${own}/32`).length === 0 && (!isPrivate(own) || isPrivate(cloud));
  return isKnown ? `${own}/32` : undefined;
}

/** Source address of packets to another address; no packet is sent. */
async function findSourceAddress(address: string): Promise<string> {
  const socket = createSocket("udp4");
  try {
    await new Promise<void>((resolve, reject) => {
      socket.on("error", reject);
      socket.connect(443, address, resolve);
    });
    return socket.address().address;
  } finally {
    socket.close();
  }
}

/** True if a host accepts a TCP connection from this machine within five seconds. */
function accepts(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port, timeout: 5000 });
  return new Promise<boolean>((resolve) => {
    for (const event of ["connect", "error", "timeout"]) {
      socket.on(event, () => {
        resolve(event === "connect");
      });
    }
  }).finally(() => socket.destroy());
}
