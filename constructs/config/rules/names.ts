/** Rules about names in OpenStack, Kubernetes and DNS that depend on several sections. */
import { formatNodeName, isInZone } from "../names";
import { getPoolPath, listPools } from "../nodes";
import type { Rule } from "./rule";

/** Longest host name and DNS label; a server's name becomes the name of its Kubernetes node. */
const MAX_LABEL = 63;
const MAX_FQDN = 253;

// The control planes' names are longer than the load balancer's, so this rule covers both.
const serverNameLength: Rule = {
  id: "server-name-length",
  *check(config) {
    for (const pool of listPools(config)) {
      const longest = pool.nodes.at(-1)?.name ?? formatNodeName(config.name, pool.name, 0);
      const excess = longest.length - MAX_LABEL;
      if (excess > 0) {
        yield {
          path: pool.machineType === "worker" ? getPoolPath(pool) : ["name"],
          message:
            `servers of pool "${pool.name}" get names such as ${longest}: ${longest.length} characters, ` +
            `${excess} more than the ${MAX_LABEL} that a node name can have; shorten the name of the cluster or of the pool`,
        };
      }
    }
  },
};

const domainRequired: Rule = {
  id: "domain-required",
  *check({ domain, dns }) {
    if (domain === undefined && dns.hasName) {
      yield { path: ["domain"], message: `is required: the API is called <name>.<domain> with dns.kind: ${dns.kind}` };
    }
  },
};

const fqdnLength: Rule = {
  id: "fqdn-length",
  *check({ domain = "", fqdn }) {
    const label = domain.split(".").find((part) => part.length > MAX_LABEL);
    if (label !== undefined) {
      yield {
        path: ["domain"],
        message: `each part must have at most ${MAX_LABEL} characters; got "${label}" (${label.length})`,
      };
    }
    if (fqdn.length > MAX_FQDN) {
      yield {
        path: ["domain"],
        message: `<name>.<domain> has ${fqdn.length} characters, ${fqdn.length - MAX_FQDN} more than DNS allows; shorten it`,
      };
    }
  },
};

const dnsZone: Rule = {
  id: "dns-zone",
  *check({ dns, domain, fqdn }) {
    if (domain === undefined) return;
    // Kinds without a zone create no records.
    if (!("zone" in dns) || isInZone(fqdn, dns.zone)) return;
    yield {
      path: ["dns", "zone"],
      message: `must contain ${fqdn}; got "${dns.zone}"; use ${domain} or a parent of it`,
    };
  },
};

const dnsNames: Rule = {
  id: "dns-names",
  *check({ dns: { names }, fqdn }) {
    for (const [i, name] of names.entries()) {
      const twice = name === fqdn ? "is the cluster's own name" : "is given twice";
      if (name === fqdn || names.indexOf(name) < i) {
        yield { path: ["dns", "names", i], message: `${name} ${twice}; remove it` };
      }
    }
  },
};

/** Rules about names. */
export const NAME_RULES: readonly Rule[] = [serverNameLength, domainRequired, fqdnLength, dnsZone, dnsNames];
