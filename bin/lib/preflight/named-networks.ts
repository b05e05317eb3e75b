import { isUuid } from "../../../constructs/config/texts";
import type { Network } from "../openstack/lists";
import type { JsonObject } from "../tofu/stack";
import type { CheckContext } from "./check";
import { filterByType, getLiteral, sortUnique } from "./desired";

/** An existing network, by name or ID. */
export interface NamedNetwork {
  readonly name?: string | undefined;
  readonly id?: string | undefined;
  /** True if it must be an external network. */
  readonly external: boolean;
  /** The cluster's ports in this network. */
  readonly ports: readonly JsonObject[];
}

/** Networks that must exist: those that the stack looks up, and those of its ports and floating IPs. */
export function listNamedNetworks({ stack, desired }: CheckContext): readonly NamedNetwork[] {
  const all = filterByType(desired, "openstack_networking_port_v2");
  const findPorts = (id: string) => all.filter((port) => port["network_id"] === id);
  const type = "openstack_networking_network_v2";
  const lookedUp = Object.entries(stack.data?.[type] ?? {}).map(([address, body]) => ({
    name: getLiteral(body["name"]),
    id: getLiteral(body["network_id"]),
    external: body["external"] === true,
    ports: findPorts(`\${data.${type}.${address}.id}`),
  }));
  const findById = sortUnique(all.flatMap((port) => getLiteral(port["network_id"]) ?? [])).map((id) => ({
    id,
    external: false,
    ports: findPorts(id),
  }));
  // Networks that are looked up are in the list already.
  const pools = filterByType(desired, "openstack_networking_floatingip_v2")
    .flatMap(({ pool }) => getLiteral(pool) ?? [])
    .map((name) => ({ name, external: true, ports: [] }))
    .filter(({ name }) => !lookedUp.some((one) => one.external && one.name === name));
  return mergeDuplicates([...lookedUp, ...findById, ...pools]);
}

/** Merges equal networks, since several parts of a stack may look up the same one. */
function mergeDuplicates(networks: readonly NamedNetwork[]): readonly NamedNetwork[] {
  const found = new Map<string, NamedNetwork>();
  for (const one of networks) {
    const key = JSON.stringify([one.name, one.id, one.external]);
    found.set(key, { ...one, ports: [...(found.get(key)?.ports ?? []), ...one.ports] });
  }
  return [...found.values()];
}

/** A network of the cluster file is an ID if it is a UUID, otherwise a name. */
export const parseNameOrId = (text: string): Pick<NamedNetwork, "name" | "id"> =>
  isUuid(text) ? { id: text } : { name: text };

/** Networks that a name or an ID matches: normally exactly one. */
export const matchNetworks = (
  { name, id, external }: Omit<NamedNetwork, "ports">,
  networks: readonly Network[],
): readonly Network[] =>
  networks
    .filter((network) => (id === undefined ? network.name === name : network.id === id))
    .filter((network) => !external || network["router:external"] === true);
