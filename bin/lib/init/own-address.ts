import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { isPrivate, reservedIn } from "../../../constructs/config/ip";

/**
 * Address of this machine from the cloud's point of view, in CIDR notation; undefined behind NAT, where only an outside server could
 * tell it.
 */
export async function ownAddress(url: string): Promise<string | undefined> {
  const { address: cloud } = await lookup(new URL(url).hostname, 4);
  const own = await addressTowards(cloud);
  const isKnown = reservedIn(`${own}/32`).length === 0 && (!isPrivate(own) || isPrivate(cloud));
  return isKnown ? `${own}/32` : undefined;
}

/** Source address of packets to another address; no packet is sent. */
async function addressTowards(address: string): Promise<string> {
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
