import { type ChildProcess, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { CLUSTER, CONTROL_PLANES, NODES } from "../../lab/cluster";
import { getLabDirectory } from "../../lab/directory";
import type { LabProject } from "../../lab/project";
import { getNamespace } from "../../lab/reach";
import * as neutron from "../../support/neutron";
import { listServers } from "../../support/nova";

/** Which control planes do not answer on the port of their Talos API, a line for each look at all of them. */
const PROBE_SCRIPT = `while :; do
  down=
  for address; do timeout 1 bash -c ": </dev/tcp/$address/50000" 2>/dev/null || down="$down $address"; done
  echo "$down"
  sleep 0.5
done`;

/** Counts how often nodes boot, and how many control planes are away at once. */
export class BootWatch {
  private readonly ids: ReadonlyMap<string, string>;
  private readonly before: Readonly<Record<string, number>>;
  private readonly prober: ChildProcess;
  private away = 0;

  private constructor(ids: ReadonlyMap<string, string>, addresses: readonly string[]) {
    this.ids = ids;
    this.before = this.boots();
    // From the load balancer, which may ask them.
    const namespace = getNamespace(ids.get(`${CLUSTER}-lb`) ?? "");
    this.prober = spawn("ip", ["netns", "exec", namespace, "bash", "-c", PROBE_SCRIPT, "look", ...addresses], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    this.prober.stdout?.on("data", (chunk: Buffer) => {
      for (const line of chunk.toString().split("\n")) {
        this.away = Math.max(this.away, line.split(" ").filter(Boolean).length);
      }
    });
  }

  /** Begins to look. */
  public static async start({ cloud }: LabProject): Promise<BootWatch> {
    const ids = Array.from(await listServers(cloud), ([name, { id }]) => [name, id] as const);
    return new BootWatch(new Map(ids), Object.values(await neutron.getNodeAddresses(cloud, CONTROL_PLANES)));
  }

  /** Ends it: how often each node has booted meanwhile, by name, and the most control planes that were away at once. */
  public end(): { boots: Readonly<Record<string, number>>; away: number } {
    this.prober.kill("SIGKILL");
    const now = this.boots();
    return {
      boots: Object.fromEntries(NODES.map((name) => [name, (now[name] ?? 0) - (this.before[name] ?? 0)])),
      away: this.away,
    };
  }

  /** The lab writes a line to a machine's console at each start. */
  private boots(): Record<string, number> {
    const console = (name: string) =>
      join(getLabDirectory(), "state", "log", "hv", `machine-${name}-${(this.ids.get(name) ?? "").slice(0, 8)}.log`);
    const starts = (name: string) => readFileSync(console(name), "utf8").match(/ bytes of user data$/gm)?.length ?? 0;
    return Object.fromEntries(NODES.map((name) => [name, starts(name)]));
  }
}
