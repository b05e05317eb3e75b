import { lookup, Resolver } from "node:dns/promises";

/** Version of IP. */
export type Family = 4 | 6;

/** DNS lookups, replaced in tests. */
export const dns = {
  /** Answer of the system resolver, which talosctl and kubectl use too. */
  resolve: async (name: string, family: Family): Promise<readonly string[]> =>
    (await ignoreFailure(lookup(name, { all: true, family }))).map(({ address }) => address),

  query: async (server: string, name: string, family: Family): Promise<readonly string[]> => {
    const resolver = createResolver(server);
    return await ignoreFailure(family === 4 ? resolver.resolve4(name) : resolver.resolve6(name));
  },

  /** True if a name server says that a name exists, with records or only with names below it. */
  hasName: (server: string, name: string): Promise<boolean> =>
    createResolver(server)
      .resolveSoa(name)
      .then(() => true, isEmptyAnswer),

  /** Asks this machine's name servers for a zone. Fails with their answer if they lack it. */
  resolveZone: (zone: string): Promise<unknown> => new Resolver({ timeout: 3000, tries: 2 }).resolveSoa(zone),

  /** Addresses of a zone's reachable name servers, by name. */
  findServers: async (zone: string): Promise<Readonly<Record<string, string>>> => {
    const names = await ignoreFailure(new Resolver({ timeout: 3000, tries: 1 }).resolveNs(zone));
    const found = names.map(async (name) => {
      const [address] = [...(await dns.resolve(name, 4)), ...(await dns.resolve(name, 6))];
      if (address === undefined) return [];
      // Some networks block DNS queries to outside name servers.
      const answer = createResolver(address).resolveSoa(zone);
      return await ignoreFailure(answer.then(() => [[name, address] as const]));
    });
    return Object.fromEntries((await Promise.all(found)).flat());
  },
};

function createResolver(server: string): Resolver {
  const resolver = new Resolver({ timeout: 2000, tries: 1 });
  resolver.setServers([server]);
  return resolver;
}

/** An empty list for a missing record, and for a server that does not answer. */
const ignoreFailure = <T>(query: Promise<readonly T[]>): Promise<readonly T[]> => query.catch(() => []);

/** True for the answer that a name exists, but has no record of the type in question. */
export const isEmptyAnswer = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === "ENODATA";

/** Names above a name, the closest first. Top-level domains are left out, since they only delegate. */
export function listParents(name: string): readonly string[] {
  const labels = name.split(".");
  return labels.slice(1, -1).map((_, index) => labels.slice(index + 1).join("."));
}
