import { lookup, Resolver } from "node:dns/promises";
import { isIP } from "node:net";
import { say } from "../runtime/log";
import { type Answer, known, orFail, unknown, YES, type Yes } from "../runtime/result";
import { clock, waitFor } from "../runtime/wait";

export interface NamesInput {
  readonly names: readonly string[];
  /** Addresses that every name must resolve to. */
  readonly addresses: readonly string[];
  /** Instruction for records made by hand; the addresses are appended. Empty if the apply makes them. */
  readonly hint: string;
  /** Total time limit. */
  readonly seconds: number;
}

type Family = 4 | 6;

/** DNS lookups, replaced in tests. */
export const dns = {
  /** Answer of the system resolver, which talosctl and kubectl use too. */
  resolve: async (name: string, family: Family): Promise<readonly string[]> =>
    (await orNone(lookup(name, { all: true, family }))).map(({ address }) => address),

  ask: async (server: string, name: string, family: Family): Promise<readonly string[]> => {
    const resolver = resolverOf(server);
    return await orNone(family === 4 ? resolver.resolve4(name) : resolver.resolve6(name));
  },

  /** Addresses of a zone's reachable name servers, by name. */
  serversOf: async (zone: string): Promise<Readonly<Record<string, string>>> => {
    const names = await orNone(new Resolver({ timeout: 3000, tries: 1 }).resolveNs(zone));
    const found = names.map(async (name) => {
      const [address] = [...(await dns.resolve(name, 4)), ...(await dns.resolve(name, 6))];
      // Some networks block DNS queries to outside name servers.
      const answers =
        address === undefined
          ? []
          : await orNone(
              resolverOf(address)
                .resolveSoa(zone)
                .then(() => [name]),
            );
      return answers.map((answering) => [answering, address ?? ""] as const);
    });
    return Object.fromEntries((await Promise.all(found)).flat());
  },
};

function resolverOf(server: string): Resolver {
  const resolver = new Resolver({ timeout: 2000, tries: 1 });
  resolver.setServers([server]);
  return resolver;
}

/** An empty list for a missing record, and for a server that does not answer. */
const orNone = <T>(answer: Promise<readonly T[]>): Promise<readonly T[]> => answer.catch(() => []);

/**
 * Waits until each name resolves to the addresses. The zone's own name servers are asked first, because a resolver that is asked
 * too early caches the missing record.
 */
export async function awaitNames({ names, addresses, hint, seconds }: NamesInput): Promise<void> {
  const wanted = listed(addresses);
  // Records of the other address family may belong to another service.
  const families = ([4, 6] as const).filter((family) => addresses.some((address) => isIP(address) === family));
  const compare = async (who: string, ask: (family: Family) => Promise<readonly string[]>): Promise<Yes> => {
    const answer = listed((await Promise.all(families.map(ask))).flat());
    return answer === wanted ? YES : unknown(`${who} returns ${answer || "no address"}`);
  };
  if (hint !== "") say(`${hint} ${wanted}`);
  const end = clock.now() + seconds;
  const left = () => Math.max(0, Math.floor(end - clock.now()));
  for (const name of names) {
    await askZone(name, left() / 2, wanted, compare);
    orFail(
      await waitFor(left(), `${name} to resolve to ${wanted}`, () =>
        compare("this machine's resolver", (family) => dns.resolve(name, family)),
      ),
      (reason) =>
        `${name} does not resolve to ${wanted} after ${seconds}s: ${reason}. Correct the record if it is wrong. If a resolver still caches an older answer, apply again later; timeouts.dns sets the timeout`,
    );
    // Nothing removes a record that was made by hand when the load balancer gives up its family.
    if (hint === "" || families.length !== 1) continue;
    const others = listed(await dns.resolve(name, families.includes(4) ? 6 : 4));
    if (others !== "")
      say(`warning: ${name} also resolves to ${others}; remove that record unless clients are served there`);
  }
}

type Compare = (who: string, ask: (family: Family) => Promise<readonly string[]>) => Promise<Yes>;

/** Agreement of the zone's name servers, which is not required: the resolver may use a different, internal zone. */
async function askZone(name: string, seconds: number, wanted: string, compare: Compare): Promise<void> {
  const servers = Object.entries(await serversAbove(name));
  if (servers.length === 0) {
    say(`the name servers of ${name} cannot be reached from here; only this machine's resolver is checked`);
    return;
  }
  const agreed = await waitFor(
    Math.floor(seconds),
    `the zone's name servers to give ${name} as ${wanted}`,
    async () => {
      let answer: Answer<true> = known(true);
      for (const [server, address] of servers) {
        answer = await compare(`the zone's name server ${server}`, (family) => dns.ask(address, name, family));
        if (!answer.known) break;
      }
      return answer;
    },
  );
  if (!agreed.known) say(`${agreed.reason}; from now on only this machine's resolver is checked`);
}

const listed = (addresses: readonly string[]): string => [...new Set(addresses)].sort().join(",");

/** Name servers of the closest parent zone. Top-level domains are skipped, since they only delegate. */
async function serversAbove(name: string): Promise<Readonly<Record<string, string>>> {
  const labels = name.split(".");
  for (let first = 1; first < labels.length - 1; first++) {
    const servers = await dns.serversOf(labels.slice(first).join("."));
    if (Object.keys(servers).length > 0) return servers;
  }
  return {};
}
