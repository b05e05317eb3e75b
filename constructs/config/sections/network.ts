/** Network of the nodes, either existing or new. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { findReservedNetworks } from "../ip";
import { cidr, ipv4, listDefinedKeys } from "../primitives";
import { section, type SectionRule } from "../section";
import { openStackName, uuid } from "../texts";

const schema = z
  .strictObject({
    name: openStackName.optional().meta({ description: "Existing network, by name." }),
    id: uuid.optional().meta({ description: "Existing network, by ID." }),
    cidr: cidr.optional().meta({
      description: "Addresses of an existing network, so that a synth reports overlaps with pods and services.",
    }),
    subnet: openStackName.optional().meta({
      description: "Subnet of an existing network for new ports, by name or ID. Default: Neutron's choice.",
    }),
    create: z
      .strictObject({
        cidr: cidr.default("10.0.0.0/24").meta({ description: "Network of the subnet." }),
        externalNetwork: openStackName.meta({
          description: "External network for the router and the floating IPs, by name or ID.",
        }),
        router: openStackName.optional().meta({
          description: "Existing router, by name or ID; its gateway must be in externalNetwork. Default: a new one.",
        }),
        dnsServers: z.array(ipv4).default([]).meta({ description: "Name servers of the subnet. Default: Neutron's." }),
        mtu: z.int().min(1280).max(9216).optional().meta({ description: "MTU of the network. Default: the cloud's." }),
        portSecurity: z.boolean().default(false).meta({
          description:
            "Enable port security, which security groups need, on clouds that create networks without it, such as OVH and Selectel; false leaves it to the cloud.",
        }),
      })
      .optional()
      .meta({ description: "New network with a subnet and a router." }),
  })
  .meta({ id: "Network", description: "Network of the nodes: one of name, id and create." });
type Written = z.output<typeof schema>;

function resolve({ name, id, cidr: addresses, subnet, create }: Written) {
  if (create !== undefined) return { kind: "create" as const, ...create };
  if (id !== undefined) return { kind: "id" as const, id, cidr: addresses, subnet };
  // Without a source, the construct must get a network; in a cluster file, this is an error.
  return name === undefined
    ? { kind: "given" as const, cidr: addresses }
    : { kind: "name" as const, name, cidr: addresses, subnet };
}

/** The network of the nodes, by `kind`. */
export type ResolvedNetwork = Immutable<ReturnType<typeof resolve>>;

/** Keys that select the network. */
export const NETWORK_SOURCES = ["name", "id", "create"] as const;

const networkSource: SectionRule<Written, unknown> = {
  id: "network-source",
  *check(_, written) {
    const sources = listDefinedKeys(written, NETWORK_SOURCES);
    if (sources.length > 1) {
      yield {
        path: [],
        message: `must have exactly one of ${NETWORK_SOURCES.join(", ")}; got ${sources.join(" and ")}`,
      };
    }
    if (written.create !== undefined && written.cidr !== undefined) {
      yield {
        path: ["cidr"],
        message: "is for an existing network; use network.create.cidr for a new one",
      };
    }
    if (written.subnet !== undefined && written.name === undefined && written.id === undefined) {
      yield {
        path: ["subnet"],
        message: "is for an existing network; set network.name or network.id, or remove this",
      };
    }
  },
};

/** Neutron's default of max_dns_nameservers. */
const MAX_DNS_SERVERS = 5;

const dnsServers: SectionRule<Written, unknown> = {
  id: "dns-servers",
  *check(_, { create }) {
    const servers = create?.dnsServers ?? [];
    for (const [i, server] of servers.entries()) {
      const path = ["create", "dnsServers", i];
      if (findReservedNetworks(`${server}/32`).length > 0) {
        yield { path, message: `nodes cannot reach ${server}; use another DNS server` };
      } else if (servers.indexOf(server) < i) {
        yield { path, message: `${server} is given twice; Neutron refuses that; remove one` };
      } else if (i === MAX_DNS_SERVERS) {
        yield {
          path,
          message: `Neutron accepts at most ${MAX_DNS_SERVERS} DNS servers; got ${servers.length}; remove the others`,
        };
      }
    }
  },
};

/** The network of the nodes. */
export const network = section({ schema, resolve, rules: [networkSource, dnsServers] });
