import { dns, isEmptyAnswer, listParents } from "../../../runtime/dns";
import { getMessage } from "../../../runtime/result";
import { thisMachine } from "../cluster/this-machine";
import { type Check, isFirstApply, markUnchecked, type Outcome, warn } from "./check";

/** Names that are left from an example. Public DNS has these domains, so an answer would say nothing. */
const EXAMPLE_NAME = /(^|\.)example\.(com|net|org)$/i;

const isMissing = (error: unknown): boolean =>
  (error as NodeJS.ErrnoException).code === "ENOTFOUND" || isEmptyAnswer(error);

/** Result of a lookup; `onMissing` is for the answer that there is no such name. */
export async function tryLookup(
  name: string,
  lookUp: (name: string) => Promise<unknown>,
  onMissing: Outcome,
): Promise<Outcome> {
  if (EXAMPLE_NAME.test(name))
    return markUnchecked(`whether this machine resolves ${name}, a name for examples and tests`);
  try {
    await lookUp(name);
    return `this machine resolves ${name}`;
  } catch (error) {
    return isMissing(error) ? onMissing : markUnchecked(`whether this machine resolves ${name}: ${getMessage(error)}`);
  }
}

/** A domain need not be a zone, and may have nothing but names below it. */
const resolveDomain = (domain: string): Promise<unknown> =>
  dns.resolveZone(domain).catch((error: unknown) => {
    if (!isEmptyAnswer(error)) throw error;
  });

/**
 * Checks the domain of a name whose zone the cluster file does not name. A resolver that caches a missing domain may deny the names
 * below it too (RFC 8020). So within a zone that it knows, it is asked only for a domain that the zone's own name servers have.
 */
async function checkDomain(fqdn: string): Promise<Outcome> {
  const unchecked = markUnchecked(`whether this machine will resolve ${fqdn}, which the apply waits for`);
  const parents = listParents(fqdn);
  const [domain] = parents;
  if (domain === undefined || EXAMPLE_NAME.test(domain)) return unchecked;
  const unknown = warn(
    `this machine's resolver does not know ${domain}, and the apply waits until it has ${fqdn}; correct domain, or use a resolver that knows it`,
  );
  for (const zone of [...parents].reverse()) {
    const outcome = await tryLookup(zone, zone === domain ? resolveDomain : dns.resolveZone, unknown);
    if (outcome === unknown) continue;
    if (zone === domain || typeof outcome !== "string") return outcome;
    const [server] = Object.values(await dns.findServers(zone));
    const exists = server !== undefined && (await dns.hasName(server, domain));
    return exists ? await tryLookup(domain, resolveDomain, unknown) : unchecked;
  }
  return unknown;
}

/** Checks that this machine resolves the cluster's name, or before the first apply its zone: a resolver would cache a missing name. */
export const resolverCheck: Check = {
  name: "resolver",
  isNeeded: ({ config }) => config.dns.hasName,
  run: async (context) => {
    const { dns: records, fqdn } = context.config;
    if (!isFirstApply(context)) {
      const text = `this machine cannot resolve ${fqdn}; check its record, and the resolver of this machine`;
      return await tryLookup(fqdn, thisMachine.resolveName, warn(text));
    }
    if (records.kind !== "designate" && records.kind !== "rfc2136") return await checkDomain(fqdn);
    // /etc/hosts, or a resolver for single domains, may still know the name.
    const text = `this machine's resolver does not know the zone ${records.zone}, and the apply waits until it has ${fqdn}; delegate the zone, or use a resolver that knows it`;
    return await tryLookup(records.zone, dns.resolveZone, warn(text));
  },
};
