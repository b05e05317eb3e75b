import { isIP } from "node:net";
import { dns, type Family, listParents } from "../runtime/dns";
import { log } from "../runtime/log";
import { checkAll, err, OK, type Status, unwrap } from "../runtime/result";
import { clock, waitFor } from "../runtime/wait";

export interface NamesInput {
  readonly names: readonly string[];
  /** Addresses that every name must resolve to. */
  readonly addresses: readonly string[];
  /** Instruction for records made by hand; the addresses are appended. Empty if the apply makes them. */
  readonly hint: string;
  /** Total time limit. */
  readonly timeoutSeconds: number;
}

/**
 * Waits until each name resolves to the addresses. The zone's own name servers are asked first, because a resolver that is asked
 * too early caches the missing record.
 */
export async function awaitNames({ names, addresses, hint, timeoutSeconds }: NamesInput): Promise<void> {
  const desired = formatAddresses(addresses);
  // Records of the other address family may belong to another service.
  const families = ([4, 6] as const).filter((family) => addresses.some((address) => isIP(address) === family));
  const compare: Compare = async (source, query) => {
    const found = formatAddresses((await Promise.all(families.map(query))).flat());
    return found === desired ? OK : err(`${source} returns ${found || "no address"}`);
  };
  if (hint !== "") log.info(`${hint} ${desired}`);
  const end = clock.now() + timeoutSeconds;
  const getRemainingSeconds = () => Math.max(0, Math.floor(end - clock.now()));
  for (const name of names) {
    await waitForNameServers(name, getRemainingSeconds() / 2, desired, compare);
    unwrap(
      await waitFor(getRemainingSeconds(), `${name} to resolve to ${desired}`, () =>
        compare("this machine's resolver", (family) => dns.resolve(name, family)),
      ),
      (reason) =>
        `${name} does not resolve to ${desired} after ${timeoutSeconds}s: ${reason}. Correct the record if it is wrong. If a resolver still caches an older answer, apply again later; timeouts.dns sets the timeout`,
    );
    // Nothing removes a record that was made by hand when the load balancer gives up its family.
    if (hint === "" || families.length !== 1) continue;
    const others = formatAddresses(await dns.resolve(name, families.includes(4) ? 6 : 4));
    if (others !== "")
      log.info(`warning: ${name} also resolves to ${others}; remove that record unless clients are served there`);
  }
}

type Compare = (source: string, query: (family: Family) => Promise<readonly string[]>) => Promise<Status>;

/** Agreement of the zone's name servers, which is not required: the resolver may use a different, internal zone. */
async function waitForNameServers(
  name: string,
  timeoutSeconds: number,
  desired: string,
  compare: Compare,
): Promise<void> {
  const servers = Object.entries(await findParentNameServers(name));
  if (servers.length === 0) {
    log.info(`the name servers of ${name} cannot be reached from here; only this machine's resolver is checked`);
    return;
  }
  const checks = servers.map(
    ([server, address]) =>
      () =>
        compare(`the zone's name server ${server}`, (family) => dns.query(address, name, family)),
  );
  const what = `the zone's name servers to give ${name} as ${desired}`;
  const agreed = await waitFor(Math.floor(timeoutSeconds), what, () => checkAll(...checks));
  if (!agreed.ok) log.info(`${agreed.reason}; from now on only this machine's resolver is checked`);
}

const formatAddresses = (addresses: readonly string[]): string => [...new Set(addresses)].sort().join(",");

/** Name servers of the closest parent zone. */
async function findParentNameServers(name: string): Promise<Readonly<Record<string, string>>> {
  for (const parent of listParents(name)) {
    const servers = await dns.findServers(parent);
    if (Object.keys(servers).length > 0) return servers;
  }
  return {};
}
