/** Rules about fixed addresses of nodes: valid in their network, free, and unique. */
import { formatPath, type KeyPath } from "../../../runtime/common/json";
import { getRouterAddress, isHostIn } from "../ip";
import { getPoolPath, listPools, type Pools } from "../nodes";
import type { Rule } from "./rule";

interface FixedAddress {
  readonly path: KeyPath;
  readonly address: string;
}

const findFixedAddresses = (pools: Pools): readonly FixedAddress[] =>
  listPools(pools).flatMap((pool) =>
    pool.nodes.flatMap(({ name, address }) =>
      address === undefined ? [] : [{ path: [...getPoolPath(pool), "addresses", name], address }],
    ),
  );

const addressesNetwork: Rule = {
  id: "addresses-network",
  *check({ network, ...pools }) {
    const { cidr } = network;
    // Only Neutron knows the addresses of this network.
    if (cidr === undefined) return;
    for (const { path, address } of findFixedAddresses(pools)) {
      if (!isHostIn(address, cidr)) {
        yield {
          path,
          message: `must be a host address in the nodes' network ${cidr}; got ${address}`,
        };
      } else if (network.kind === "create" && address === getRouterAddress(cidr)) {
        yield { path, message: `${address} is the router's address; use one near the end of ${cidr}` };
      }
    }
  },
};

const addressesSubnet: Rule = {
  id: "addresses-subnet",
  *check({ network, ...pools }) {
    if (!("subnet" in network) || network.subnet !== undefined) return;
    for (const { path } of findFixedAddresses(pools).slice(0, 1)) {
      yield { path, message: "needs the subnet of the address; set network.subnet" };
    }
  },
};

const duplicateAddresses: Rule = {
  id: "addresses-twice",
  *check({ loadBalancer, ...pools }) {
    const taken = new Map<string, KeyPath>();
    if (loadBalancer.kind === "external") {
      taken.set(loadBalancer.nodeAddress, ["loadBalancer", "nodeAddress"]);
      for (const [i, address] of loadBalancer.addresses.entries()) taken.set(address, ["loadBalancer", "addresses", i]);
    }
    for (const { path, address } of findFixedAddresses(pools)) {
      const other = taken.get(address);
      if (other !== undefined) {
        yield { path, message: `${address} is already the address of ${formatPath(other)}; use another one` };
      }
      taken.set(address, path);
    }
  },
};

/** Rules about fixed addresses of nodes. */
export const ADDRESS_RULES: readonly Rule[] = [addressesNetwork, addressesSubnet, duplicateAddresses];
