/** Rules about address ranges: valid, separate, and large enough. */
import { formatPath, type KeyPath } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { countAddresses, findReservedNetworks, getFamily, getPrefixLength, overlaps, toNetworkCidr } from "../ip";
import { countNodes } from "../nodes";
import { listAccessNetworks } from "../sections/access";
import { NETWORK_SOURCES } from "../sections/network";
import type { Rule } from "./rule";

interface Range {
  readonly path: KeyPath;
  readonly cidr: string;
}

/** Address range of the nodes, if the file has it. */
function listNodeRanges({ network }: ResolvedClusterConfig): readonly Range[] {
  if (network.kind === "create") return [{ path: ["network", "create", "cidr"], cidr: network.cidr }];
  return network.cidr === undefined ? [] : [{ path: ["network", "cidr"], cidr: network.cidr }];
}

/** The nodes' range is last: an overlap is reported at the later one, and this one is most often in the file. */
const listClusterRanges = (config: ResolvedClusterConfig): readonly Range[] => [
  { path: ["kubernetes", "podCidr"], cidr: config.kubernetes.podCidr },
  { path: ["kubernetes", "serviceCidr"], cidr: config.kubernetes.serviceCidr },
  ...listNodeRanges(config),
];

const cidrHostBits: Rule = {
  id: "cidr-host-bits",
  *check(config, file) {
    // Without access.ssh, its networks are those of talosApi, which are reported there.
    const written = listAccessNetworks(config.access)
      .filter(({ path }) => path[0] !== "ssh" || file.access.ssh !== undefined)
      .map(({ path, network }) => ({ path: ["access", ...path], cidr: network }));
    for (const { path, cidr } of [...listClusterRanges(config), ...written]) {
      if (toNetworkCidr(cidr) !== cidr) {
        const single = path[0] === "access" ? `, or /${getFamily(cidr) === 4 ? 32 : 128} for one address` : "";
        yield {
          path,
          message: `must not have host bits set; got ${cidr}; use ${toNetworkCidr(cidr)}${single}`,
        };
      }
    }
  },
};

const cidrOverlap: Rule = {
  id: "cidr-overlap",
  *check(config) {
    const ranges = listClusterRanges(config);
    for (const [i, a] of ranges.entries()) {
      for (const b of ranges.slice(i + 1)) {
        if (overlaps(a.cidr, b.cidr)) {
          yield {
            path: b.path,
            message: `must not overlap ${formatPath(a.path)} (${a.cidr}); got ${b.cidr}; change one of them`,
          };
        }
      }
    }
  },
};

const cidrReserved: Rule = {
  id: "cidr-reserved",
  *check(config) {
    for (const { path, cidr } of listClusterRanges(config)) {
      for (const { network, purpose } of findReservedNetworks(cidr)) {
        yield {
          path,
          message: `must not overlap ${network} (${purpose}); got ${cidr}; use a private network, for example of 10.0.0.0/8`,
        };
      }
    }
  },
};

/** Network, broadcast, router, and two DHCP ports. */
const RESERVED_ADDRESSES = 5;

const networkSize: Rule = {
  id: "network-size",
  *check(config) {
    const serviceAddressCount = config.cloudProvider.serviceAddresses?.names.length ?? 0;
    const machines = countNodes(config) + config.loadBalancer.machines + serviceAddressCount;
    for (const { path, cidr } of listNodeRanges(config)) {
      const free = countAddresses(cidr) - RESERVED_ADDRESSES;
      if (machines > free) {
        yield {
          path,
          message: `must have an address for each of ${machines} machines; ${cidr} has only ${Math.max(free, 0)}; use a shorter prefix`,
        };
      }
    }
  },
};

/** Prefix of each node's part of the pod network, whose own prefix may be at most 16 bits shorter. */
const NODE_PREFIX = 24;

const podCidrSize: Rule = {
  id: "pod-cidr-size",
  *check(config) {
    const { podCidr } = config.kubernetes;
    const nodes = countNodes(config);
    const capacity = Math.floor(2 ** (NODE_PREFIX - getPrefixLength(podCidr)));
    if (getPrefixLength(podCidr) < NODE_PREFIX - 16) {
      yield { path: ["kubernetes", "podCidr"], message: `must be /8 or smaller; got ${podCidr}; use a longer prefix` };
    } else if (capacity < nodes) {
      yield {
        path: ["kubernetes", "podCidr"],
        message: `must have a /${NODE_PREFIX} for each of ${nodes} nodes; ${podCidr} has only ${capacity}; use a shorter prefix, at most /${NODE_PREFIX - Math.ceil(Math.log2(nodes))}`,
      };
    }
  },
};

/** A cluster file needs a network; a cluster composed in TypeScript may get one as a construct. */
export const networkSource: Rule = {
  id: "network-source",
  *check({ network }) {
    if (network.kind !== "given") return;
    yield { path: ["network"], message: `must have exactly one of ${NETWORK_SOURCES.join(", ")}; got none` };
  },
};

/** Rules about address ranges. */
export const NETWORK_RULES: readonly Rule[] = [cidrHostBits, cidrOverlap, cidrReserved, networkSize, podCidrSize];
