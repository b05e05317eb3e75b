import { type ChildProcess, execFile, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { waitUntil } from "../../support/wait";

/** Namespace that has the gateways of provider networks. */
const FABRIC = "lab-fabric";

/** A router and its peers. */
export interface Peering {
  /** The gateway of a provider network. */
  readonly address: string;
  readonly asn: number;
  /** Network of the peers. */
  readonly peers: string;
  readonly peerAsn: number;
  /** Network in which the peers may announce addresses. */
  readonly announced: string;
}

/** BIRD on the gateway of a provider network. It connects to nobody, and its routes are the only way to what peers announce. */
export class BgpRouter {
  private constructor(private readonly bird: ChildProcess) {}

  /** Starts it, with its files and its log in a directory. */
  public static async start(directory: string, peering: Peering): Promise<BgpRouter> {
    const [config, socket] = [join(directory, "bird.conf"), join(directory, "bird.ctl")];
    writeFileSync(config, renderBirdConfig(peering, join(directory, "bird.log")));
    await waitUntil(`the gateway ${peering.address}`, 30, async () => {
      return (await runInNamespace(FABRIC, "ip", "-o", "address", "show", "to", peering.address)) || undefined;
    });
    // It ends with a run that is killed.
    const command = ["setpriv", "--pdeathsig", "TERM", "bird", "-f", "-c", config, "-s", socket];
    const router = new BgpRouter(spawn("ip", ["netns", "exec", FABRIC, ...command], { stdio: "inherit" }));
    await waitUntil("BIRD to answer", 30, () => runInNamespace(FABRIC, "birdc", "-s", socket, "show", "status"));
    return router;
  }

  /** Peers to which the router's kernel sends packets for an address. */
  public async nextHops(address: string): Promise<string[]> {
    const routes = await runInNamespace(FABRIC, "ip", "route", "show", "proto", "bird", "exact", address);
    return Array.from(routes.matchAll(/via (\S+)/g), ([, hop = ""]) => hop).sort();
  }

  /** Ends it; its routes go with it. */
  public stop(): void {
    this.bird.kill();
  }
}

const renderBirdConfig = ({ address, asn, peers, peerAsn, announced }: Peering, log: string): string => `
log "${log}" all;
router id ${address};
protocol device {}
protocol kernel { merge paths; ipv4 { import none; export all; }; }
protocol static { ipv4; route ${announced} unreachable; }
protocol bgp {
  debug { states, routes };
  local ${address} as ${asn};
  neighbor range ${peers} as ${peerAsn};
  ipv4 { import where net ~ [ ${announced}+ ]; export none; };
}
`;

/** What a server says to somebody behind a router of Neutron who sends it 64 zeros, without white space; empty if nothing. */
export async function requestFromRouter(routerId: string, address: string, port: number): Promise<string> {
  const talk = `exec 3<>/dev/tcp/${address}/${port} && printf %064d 0 >&3 && cat <&3`;
  const output = await runInNamespace(
    `lab-r-${routerId.slice(0, 8)}`,
    "bash",
    "-c",
    'timeout 3 bash -c "$0" || :',
    talk,
  );
  return output.replace(/\s/g, "");
}

const runInNamespace = async (namespace: string, ...command: string[]): Promise<string> =>
  (await promisify(execFile)("ip", ["netns", "exec", namespace, ...command])).stdout;
