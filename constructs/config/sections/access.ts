/** Networks with access to the APIs; access for the world must be confirmed by a second key. */
import { z } from "zod";
import type { Immutable, KeyPath } from "../../../runtime/common/json";
import { canonicalize, getFamily, getPrefixLength, isDocumentation, isWithin } from "../ip";
import { cidr, ipNetwork } from "../primitives";
import { section, type SectionRule } from "../section";

/** Shorter prefixes count as the world, by family. */
const WORLD_PREFIX = { 4: 8, 6: 32 };

const port = z.int().min(1).max(65535);

const ownRule = z
  .strictObject({
    to: z
      .enum(["nodes", "controlPlanes", "workers"])
      .default("nodes")
      .meta({ description: "Nodes that accept the traffic." }),
    protocol: z
      .union(
        [z.enum(["tcp", "udp", "icmp"]), z.int().min(0).max(255)],
        "must be tcp, udp, icmp, or the number of another protocol, up to 255",
      )
      .meta({ description: "Protocol, by name or number: 4 is IP in IP, 112 is VRRP." }),
    port: port.optional().meta({ description: "Port of tcp or udp, or the first of a range." }),
    endPort: port.optional().meta({ description: "Last port of a range. Default: port." }),
    from: z.array(cidr).min(1).optional().meta({
      description: "Networks that the traffic comes from. Default: the nodes of the cluster.",
    }),
  })
  .meta({ id: "AccessRule", description: "Additional traffic that the nodes accept." });

const schema = z
  .strictObject({
    kubernetesApi: z.array(ipNetwork).meta({ description: "Networks that may use the Kubernetes API (6443)." }),
    talosApi: z.array(ipNetwork).meta({ description: "Networks that may use the Talos API (50000)." }),
    ssh: z.array(ipNetwork).optional().meta({
      description: "Networks that may connect to the load balancer by SSH. Default: those of talosApi.",
    }),
    ingress: z.array(ipNetwork).optional().meta({
      description:
        "Networks that may use ports 80 and 443 of loadBalancer.ingress, and of the addresses that Cilium gives to Services; 0.0.0.0/0 for all.",
    }),
    nodes: z
      .array(
        z.strictObject({
          port: port.meta({ description: "Port, or the first of a range." }),
          endPort: port.optional().meta({ description: "Last port of a range. Default: port." }),
          protocol: z.enum(["tcp", "udp"]).default("tcp").meta({ description: "Protocol." }),
        }),
      )
      .default([])
      .meta({
        description:
          "Additional ports between the nodes, for example of a storage system; those of Talos, Kubernetes and the pod network are always open.",
      }),
    nodePorts: z.array(cidr).default([]).meta({
      description:
        "Networks that may use the node ports of Services (30000-32767), for example those of Octavia load balancers.",
    }),
    rules: z.array(ownRule).default([]).meta({
      description: "Additional traffic that the nodes accept, for example BGP, or IP in IP between them.",
    }),
    monitoring: z.boolean().default(false).meta({
      description:
        "Let every node and pod read the metrics of etcd, kube-controller-manager, kube-scheduler, kube-proxy and node-exporter: see docs/monitoring.md. Those of etcd and node-exporter need no login.",
    }),
    allowWorld: z
      .boolean()
      .default(false)
      .meta({
        description: `Accept networks larger than /${WORLD_PREFIX[4]} (IPv6: /${WORLD_PREFIX[6]}), such as 0.0.0.0/0, for the APIs, SSH, node ports and rules.`,
      }),
  })
  .meta({ id: "Access", description: "Networks that may use the APIs and the nodes." });
type Written = z.output<typeof schema>;

/** The section as written, with its literal defaults. */
export type WrittenAccess = Immutable<Written>;

const resolve = (written: Written) => ({
  ...written,
  kubernetesApi: written.kubernetesApi.map(canonicalize),
  talosApi: written.talosApi.map(canonicalize),
  ssh: (written.ssh ?? written.talosApi).map(canonicalize),
  ingress: (written.ingress ?? []).map(canonicalize),
});

/** Networks with access to the APIs, with every default applied. */
export type ResolvedAccess = Immutable<ReturnType<typeof resolve>>;

const LISTS = ["kubernetesApi", "talosApi", "ssh"] as const;

/** Allowed networks, each with its path below `access`. */
export const listAccessNetworks = (
  access: WrittenAccess,
): readonly { readonly path: KeyPath; readonly network: string }[] => [
  ...([...LISTS, "nodePorts", "ingress"] as const).flatMap((list) =>
    (access[list] ?? []).map((network, i) => ({ path: [list, i], network })),
  ),
  ...access.rules.flatMap(({ from = [] }, rule) =>
    from.map((network, i) => ({ path: ["rules", rule, "from", i], network })),
  ),
];

const accessEmpty: SectionRule<unknown, ResolvedAccess> = {
  id: "access-empty",
  *check(resolved) {
    for (const list of LISTS) {
      if (resolved[list].length === 0 && (list !== "ssh" || resolved.talosApi.length > 0)) {
        yield {
          path: [list],
          message: "must not be empty: not even this machine would have access; list the allowed networks",
        };
      }
    }
  },
};

const accessWorld: SectionRule<Written, unknown> = {
  id: "access-world",
  *check(_, written) {
    if (written.allowWorld) return;
    for (const { path, network } of listAccessNetworks(written)) {
      // Websites are usually public.
      if (path[0] === "ingress" || getPrefixLength(network) >= WORLD_PREFIX[getFamily(network)]) continue;
      const what = path[0] === "rules" || path[0] === "nodePorts" ? "nodes" : "API";
      yield {
        path,
        message: `opens the ${what} to the world; got ${network}; list your networks, or confirm with access.allowWorld: true`,
      };
    }
  },
};

const accessNodes: SectionRule<Written, unknown> = {
  id: "access-nodes",
  *check(_, { nodes }) {
    const text = nodes.map(({ port, endPort = port, protocol }) => `${port}-${endPort}/${protocol}`);
    for (const [i, { port, endPort = port }] of nodes.entries()) {
      if (endPort < port) {
        yield { path: ["nodes", i, "endPort"], message: `must not be smaller than port; got ${port} to ${endPort}` };
      } else if (text.indexOf(text[i] ?? "") < i) {
        yield { path: ["nodes", i], message: "is given twice; Neutron refuses equal rules; remove one" };
      }
    }
  },
};

const accessRules: SectionRule<Written, unknown> = {
  id: "access-rules",
  *check(_, { rules }) {
    for (const [i, { protocol, port, endPort = port }] of rules.entries()) {
      const path = ["rules", i];
      const hasPorts = protocol === "tcp" || protocol === "udp";
      const name = NAMED[String(protocol)];
      if (name !== undefined) {
        yield { path: [...path, "protocol"], message: `must be written as ${name}; got ${protocol}` };
      } else if (IPV6_ONLY.includes(Number(protocol))) {
        yield {
          path: [...path, "protocol"],
          message: `is a protocol of IPv6, which Neutron refuses in a rule for IPv4; got ${protocol}; remove the rule`,
        };
      } else if (hasPorts && port === undefined) {
        yield {
          path: [...path, "port"],
          message: `is required with ${protocol}; use port: 1 and endPort: 65535 for all`,
        };
      } else if (!hasPorts && endPort !== undefined) {
        const key = port === undefined ? "endPort" : "port";
        yield { path: [...path, key], message: `is for tcp and udp; got protocol ${protocol}; remove it` };
      } else if (port !== undefined && endPort !== undefined && endPort < port) {
        yield { path: [...path, "endPort"], message: `must not be smaller than port; got ${port} to ${endPort}` };
      }
    }
  },
};

/** Protocols with a name here, which Neutron treats like their numbers. */
const NAMED: Readonly<Record<string, string>> = { 1: "icmp", 6: "tcp", 17: "udp" };

/** https://www.iana.org/assignments/protocol-numbers */
const IPV6_ONLY: readonly number[] = [41, 43, 44, 58, 59, 60];

const accessDuplicate: SectionRule<Written, unknown> = {
  id: "access-duplicate",
  *check(_, written) {
    const seen = new Set<string>();
    for (const { path, network } of listAccessNetworks(written)) {
      const canonical = canonicalize(network);
      const inList = [...path.slice(0, -1), canonical].join();
      if (seen.has(inList))
        yield { path, message: `${canonical} is given twice; Neutron refuses equal rules; remove one` };
      seen.add(inList);
    }
  },
};

/** Addresses that stand for IPv4 ones within a machine. No packet has them, and Neutron writes them in another form. */
const EMBEDDED = "::/80";

const accessEmbedded: SectionRule<Written, unknown> = {
  id: "access-embedded",
  *check(_, written) {
    for (const { path, network } of listAccessNetworks(written)) {
      if (!isWithin(network, EMBEDDED)) continue;
      yield {
        path,
        message: `no client has an address of ${network}; write an IPv4 network as such, for example 192.0.2.0/24`,
      };
    }
  },
};

/** Networks with access to the APIs. */
export const access = section({
  schema,
  resolve,
  rules: [accessEmpty, accessWorld, accessNodes, accessRules, accessDuplicate, accessEmbedded],
  *warnings({ kubernetesApi, talosApi }) {
    if ([...kubernetesApi, ...talosApi].every(isDocumentation)) {
      yield {
        path: [],
        message:
          "only documentation networks may use the APIs, so the apply will time out; replace them with your own networks",
      };
    }
  },
});
