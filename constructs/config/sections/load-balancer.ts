/** Load balancer of the Kubernetes API and the Talos API, by its kind. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { canonicalize, getPrefixLength, isIpv4, toNetworkCidr } from "../ip";
import { combineKinds, createDefaultKindSchema, defineKind } from "../kinds";
import { formatLoadBalancerName } from "../names";
import { cidr, dnsLabel, ipAddress, ipv4, NODE_PORT_RANGE } from "../primitives";
import { type Context, section, type SectionRule } from "../section";
import { host, openStackName, path as pathText, user, UUID } from "../texts";
import type { ResolvedNetwork } from "./network";
import { loadBalancerVolume, serverGroupPolicy } from "./pool";

/** Context with the network: a new one has an external network for floating IPs. */
export interface LoadBalancerContext extends Context {
  readonly network: ResolvedNetwork;
}

const nodePort = z.int().min(NODE_PORT_RANGE[0]).max(NODE_PORT_RANGE[1]);

/** Defaults for the connections on ports 80 and 443. */
export const INGRESS_LIMITS = { maxConnections: 4000, idleSeconds: 300 };
const connections = z.int().min(1).max(100_000).meta({
  description:
    "Connections at a time on each of the two ports; others wait. HAProxy needs up to 33 kB of memory for each. Not with ovn.",
});
const idle = z.int().min(10).max(86_400).meta({
  description: "Seconds after which an idle connection is closed. Not with ovn.",
});
const proxyProtocol = z.boolean().default(false).meta({
  description:
    "Send client addresses by the PROXY protocol, version 2, which the ingress controller must expect. Not with ovn, which keeps them.",
});

const INGRESS_DESCRIPTION = "Forward ports 80 and 443 to an ingress controller by TCP.";

const ingress = z.strictObject({
  pool: dnsLabel.meta({ description: "Pool of workers with the ingress controller." }),
  httpNodePort: nodePort.default(30080).meta({ description: "Node port behind port 80." }),
  httpsNodePort: nodePort.default(30443).meta({ description: "Node port behind port 443." }),
});

const floatingIpKeys = {
  floatingIpPool: openStackName.optional().meta({
    description:
      "External network for its floating IP, by name or ID. Default: that of network.create; otherwise no floating IP.",
  }),
  floatingIp: ipv4.optional().meta({
    description:
      "Existing floating IP, which also stays when the cluster is destroyed. Default: a new one from floatingIpPool.",
  }),
};

interface WrittenFloatingIp {
  readonly floatingIpPool?: string | undefined;
  readonly floatingIp?: string | undefined;
}

/** Existing floating IP, or the external network for a new one, or neither. */
function resolveFloatingIp({ floatingIp, floatingIpPool }: WrittenFloatingIp, network?: ResolvedNetwork) {
  const pool = floatingIpPool ?? (network?.kind === "create" ? network.externalNetwork : undefined);
  return { floatingIp, floatingIpPool: floatingIp === undefined ? pool : undefined };
}

/** Text about the floating IP of the APIs. The state has it, so it must not change: see constructs/guard/facts.ts. */
export const describeFloatingIp = ({ floatingIp, floatingIpPool }: WrittenFloatingIp): string => {
  if (floatingIp !== undefined) return `floating IP ${floatingIp}`;
  return floatingIpPool === undefined ? "without a floating IP" : `floating IP of ${floatingIpPool}`;
};

const haproxyIngress = ingress.extend({
  proxyProtocol,
  maxConnections: connections.default(INGRESS_LIMITS.maxConnections),
  idleSeconds: idle.default(INGRESS_LIMITS.idleSeconds),
});

const haproxy = defineKind(
  z.strictObject({
    kind: createDefaultKindSchema("haproxy").meta({ description: "Servers that run HAProxy." }),
    count: z
      .literal([1, 2, 3])
      .default(1)
      .meta({ description: "Number of servers; with two or three, the APIs survive the loss of one." }),
    virtualAddress: z.boolean().optional().meta({
      description:
        "Share one address, which moves to a working server. false gives each server its own address, and the cluster's name all of them, for networks where an address cannot move. Default: true with more than one server.",
    }),
    flavor: openStackName.meta({ description: "Flavor, by name or ID." }),
    image: openStackName.meta({ description: "Image with cloud-init and apt, by name or ID, for example debian-12." }),
    keyPair: openStackName.meta({ description: "Existing key pair for the SSH user." }),
    sshUser: user.default("debian").meta({ description: "SSH user that may use sudo without a password." }),
    sshPrivateKeyFile: pathText.optional().meta({
      description: "Private key for SSH. Default: the SSH agent and ssh's default keys.",
    }),
    bastion: z
      .strictObject({
        host: host.meta({ description: "Name or address." }),
        user: user.optional().meta({ description: "SSH user. Default: sshUser." }),
        port: z.int().min(1).max(65535).default(22).meta({ description: "SSH port." }),
      })
      .optional()
      .meta({ description: "Jump host for SSH to the load balancer." }),
    rootVolume: loadBalancerVolume.optional(),
    zone: openStackName.optional().meta({ description: "Availability zone. Default: Nova's choice." }),
    zones: z.array(openStackName).default([]).meta({
      description: "Availability zones, over which several servers are distributed in turn, instead of zone.",
    }),
    serverGroupPolicy: serverGroupPolicy.meta({
      description: "Policy of the server group of several servers; none for no group.",
    }),
    network: openStackName
      .optional()
      .meta({ description: "Network of the load balancer, by name or ID. Default: the nodes'." }),
    ipv6: z.boolean().optional().meta({
      description:
        "Serve the IPv6 networks of access too, with AAAA records. Its network must have both families; nodes keep to IPv4. Default: false.",
    }),
    ...floatingIpKeys,
    ingress: haproxyIngress.optional().meta({ id: "HaproxyIngress", description: INGRESS_DESCRIPTION }),
    securityUpdates: z.boolean().default(true).meta({
      description: "Install security updates every day with unattended-upgrades, without reboots.",
    }),
    packages: z.boolean().default(true).meta({
      description: "Install HAProxy with apt; false for an image that contains it.",
    }),
  }),
  ({ sshPrivateKeyFile, bastion, count, zone, zones, ...rest }, context: LoadBalancerContext) => {
    const address = resolveFloatingIp(rest, rest.network === undefined ? context.network : undefined);
    // Only an address that moves keeps the APIs available to clients when a server fails.
    const virtualAddress = rest.virtualAddress ?? count > 1;
    const serverZones = zone === undefined ? zones : [zone];
    return {
      ...rest,
      ...address,
      virtualAddress,
      /** Name of the port with the address of the APIs; the servers have this name with their suffixes. */
      name: formatLoadBalancerName(context.name),
      servers: Array.from({ length: count }, (_, index) => ({
        /**
         * Suffix of the server's name. It is a letter, since a number would make the name that of a node in a pool `lb`. The
         * first server with an address of its own has none, so that it stays when others are added.
         */
        suffix: virtualAddress || index > 0 ? `-${"abc".charAt(index)}` : "",
        /** Availability zone; undefined leaves the choice to Nova. */
        zone: serverZones[index % serverZones.length],
      })),
      /** Path relative to the working directory of the synth; undefined uses the agent. */
      sshPrivateKeyFile: sshPrivateKeyFile && context.path(sshPrivateKeyFile),
      bastion: bastion && { ...bastion, user: bastion.user ?? rest.sshUser },
      /** Number of addresses that it uses in the network of the nodes. */
      machines: rest.network === undefined ? count + (virtualAddress ? 1 : 0) : 0,
      summary: [
        `${count === 1 ? "" : `${count} × `}HAProxy on ${rest.flavor}`,
        ...(virtualAddress ? ["behind a virtual address"] : count === 1 ? [] : ["an address each"]),
        ...(rest.network === undefined ? [] : [`in network ${rest.network}`]),
        ...(rest.ipv6 === true ? ["with IPv6"] : []),
        describeFloatingIp(address),
      ].join(", "),
    };
  },
);

/** Ingress of Octavia; its limits have no literal default, because the provider ovn has no limits. */
const octaviaIngress = ingress.extend({
  proxyProtocol,
  maxConnections: connections.optional().meta({ default: INGRESS_LIMITS.maxConnections }),
  idleSeconds: idle.optional().meta({ default: INGRESS_LIMITS.idleSeconds }),
});

const flavorId = z.string().regex(UUID, "must be an ID from openstack loadbalancer flavor list");

/** Number of addresses that it uses in the network of the nodes: its own, and those of two amphorae or of ovn's health checks. */
const ADDRESSES = { amphora: 3, ovn: 2 };

const octavia = defineKind(
  z.strictObject({
    kind: z.literal("octavia").meta({ description: "OpenStack's load balancer service." }),
    provider: z.enum(["amphora", "ovn"]).default("amphora").meta({
      description: "Driver of Octavia: amphora runs load balancers as machines, ovn as flows of the network.",
    }),
    flavor: flavorId.optional().meta({
      description:
        "ID of an Octavia flavor, not one of Nova. It decides whether there are one or two amphorae. Default: the cloud's.",
    }),
    zone: openStackName.optional().meta({ description: "Availability zone of Octavia. Default: the cloud's." }),
    ...floatingIpKeys,
    ingress: octaviaIngress.optional().meta({ id: "OctaviaIngress", description: INGRESS_DESCRIPTION }),
  }),
  (written, { name, network }: LoadBalancerContext) => {
    const address = resolveFloatingIp(written, network);
    const { ingress: web } = written;
    return {
      ...written,
      ...address,
      ingress: web && {
        ...web,
        maxConnections: web.maxConnections ?? INGRESS_LIMITS.maxConnections,
        idleSeconds: web.idleSeconds ?? INGRESS_LIMITS.idleSeconds,
      },
      /** Name of the load balancer and its port. */
      name: formatLoadBalancerName(name),
      /** Networks from which it connects to the nodes: their own, or none if the file has no address range for it. */
      sources: network.cidr === undefined ? [] : [network.cidr],
      /** Number of its machines in the network of the nodes. */
      machines: ADDRESSES[written.provider],
      summary: [
        `Octavia (${written.provider})`,
        // A single machine is unexpected for a load balancer.
        ...(written.provider === "amphora" && written.flavor === undefined
          ? ["a single machine, unless your cloud uses two"]
          : []),
        describeFloatingIp(address),
      ].join(", "),
    };
  },
);

const external = defineKind(
  z.strictObject({
    kind: z.literal("external").meta({
      description:
        "Your own load balancer, which forwards the ports by TCP. The apply prints the backends and waits for it.",
    }),
    addresses: z.array(ipAddress).min(1).meta({ description: "Addresses for clients, at least one of them IPv4." }),
    nodeAddress: ipv4.optional().meta({
      description: "Address for the nodes. Default: the first IPv4 address in addresses.",
    }),
    sources: z.array(cidr).min(1).meta({
      description: "Networks from which the load balancer connects to the nodes.",
    }),
    ingress: ingress.optional().meta({ id: "Ingress", description: INGRESS_DESCRIPTION }),
  }),
  ({ nodeAddress, ...rest }) => ({
    ...rest,
    addresses: rest.addresses.map(canonicalize),
    nodeAddress: nodeAddress ?? rest.addresses.find(isIpv4) ?? "",
    machines: 0,
    summary: `external at ${rest.addresses.join(" and ")}`,
  }),
);

const none = defineKind(
  z.strictObject({
    kind: z.literal("none").meta({
      description: "No load balancer: clients use the address of the only control plane, or one that several share.",
    }),
    virtualAddress: z.boolean().default(false).meta({
      description:
        "Let control planes share an address, which Talos moves to a working one. The network must allow that, and the machine that applies must reach each control plane.",
    }),
    ...floatingIpKeys,
  }),
  (written, { name, network }: LoadBalancerContext) => {
    const address = resolveFloatingIp(written, network);
    return {
      ...written,
      ...address,
      /** Name of the floating IP, and of the port with the shared address of the control planes. */
      name: formatLoadBalancerName(name),
      ingress: undefined,
      /** Number of additional addresses in the network of the nodes. */
      machines: written.virtualAddress ? 1 : 0,
      summary: `none, ${written.virtualAddress ? "shared address of the control planes" : "address of the control plane"}, ${describeFloatingIp(address)}`,
    };
  },
);

const kinds = combineKinds({ haproxy, octavia, external, none });

type WrittenLoadBalancer = z.output<typeof kinds.schema>;

/** True if the APIs use a Talos virtual IP of the control planes, which exists only while etcd runs. */
export const isShared = (settings: ResolvedLoadBalancer): boolean =>
  settings.kind === "none" && settings.virtualAddress;

/** Load balancer of the APIs, by `kind`; `summary` is for the synth's output. */
export type ResolvedLoadBalancer = Immutable<ReturnType<typeof kinds.resolve>>;

type LoadBalancerRule = SectionRule<WrittenLoadBalancer, ResolvedLoadBalancer>;

/** Shorter prefixes would open the nodes to the world. */
const SHORTEST_PREFIX = 8;

const sources: LoadBalancerRule = {
  id: "load-balancer-sources",
  *check(resolved) {
    if (resolved.kind !== "external") return;
    for (const [i, source] of resolved.sources.entries()) {
      const path = ["sources", i];
      if (toNetworkCidr(source) !== source) {
        yield {
          path,
          message: `must not have host bits set; got ${source}; use ${toNetworkCidr(source)}, or /32 for one address`,
        };
      } else if (getPrefixLength(source) < SHORTEST_PREFIX) {
        yield {
          path,
          message: `opens the control planes to the world; got ${source}; list the networks of the load balancer`,
        };
      } else if (resolved.sources.indexOf(source) < i) {
        yield { path, message: `${source} is given twice; Neutron refuses equal rules; remove one` };
      }
    }
  },
};

const nodePorts: LoadBalancerRule = {
  id: "ingress-node-ports",
  *check({ ingress }) {
    if (ingress === undefined || ingress.httpNodePort !== ingress.httpsNodePort) return;
    yield {
      path: ["ingress", "httpsNodePort"],
      message: `must differ from httpNodePort, since a node port belongs to one service; got ${ingress.httpsNodePort} twice`,
    };
  },
};

const oneFloatingIp: LoadBalancerRule = {
  id: "floating-ip",
  *check(_, written) {
    if (written.kind === "external" || written.floatingIp === undefined || written.floatingIpPool === undefined) return;
    yield {
      path: ["floatingIpPool"],
      message: `creates a floating IP, but floatingIp is an existing one (${written.floatingIp}); remove one of them`,
    };
  },
};

const floatingIpOfSeveral: LoadBalancerRule = {
  id: "floating-ip-of-several",
  *check(_, written) {
    if (written.kind !== "haproxy" || written.floatingIp === undefined) return;
    if (written.count === 1 || written.virtualAddress !== false) return;
    yield {
      path: ["floatingIp"],
      message: `is one address, and each of ${written.count} servers needs one; got ${written.floatingIp}; use virtualAddress: true, or floatingIpPool`,
    };
  },
};

const zoneOrZones: LoadBalancerRule = {
  id: "load-balancer-zones",
  *check(_, written) {
    if (written.kind !== "haproxy" || written.zone === undefined || written.zones.length === 0) return;
    yield {
      path: ["zone"],
      message: `conflicts with zones; got ${JSON.stringify(written.zone)} and ${JSON.stringify(written.zones)}; remove one of them`,
    };
  },
};

const octaviaProvider: LoadBalancerRule = {
  id: "octavia-provider",
  *check(_, written) {
    if (written.kind !== "octavia" || written.provider !== "ovn") return;
    for (const [path, value, why] of listOvnUnsupportedKeys(written)) {
      if (value === undefined || value === false) continue;
      yield {
        path,
        message: `the provider ovn ${why}; got ${JSON.stringify(value)}; remove it, or use provider: amphora`,
      };
    }
  },
};

/** Keys that the provider ovn does not support, with the reason: https://docs.openstack.org/ovn-octavia-provider/latest/admin/driver.html */
const listOvnUnsupportedKeys = ({ flavor, zone, ingress }: Extract<WrittenLoadBalancer, { kind: "octavia" }>) =>
  [
    [["flavor"], flavor, "has no flavors, since it uses no machines"],
    [["zone"], zone, "has no availability zones, since it uses no machines"],
    [["ingress", "proxyProtocol"], ingress?.proxyProtocol, "does not need it: nodes see the addresses of clients"],
    [["ingress", "maxConnections"], ingress?.maxConnections, "does not limit connections"],
    [["ingress", "idleSeconds"], ingress?.idleSeconds, "does not close idle connections"],
  ] as const;

const rules: readonly LoadBalancerRule[] = [
  sources,
  nodePorts,
  oneFloatingIp,
  floatingIpOfSeveral,
  zoneOrZones,
  octaviaProvider,
];

/** Load balancer of the APIs. */
export const loadBalancer = section({
  schema: kinds.schema.meta({
    id: "LoadBalancer",
    description: "Load balancer of the Kubernetes API and the Talos API.",
  }),
  resolve: kinds.resolve,
  rules,
});
