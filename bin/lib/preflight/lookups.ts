import type { OpenStack } from "../../../runtime/openstack/client";
import type { Trouble } from "../cluster/trouble";
import { lookUp } from "../openstack/lookups";
import { idOf } from "../openstack/resources/kind";
import type { Json, JsonObject, Stack } from "../tofu/stack";
import { literal } from "./wanted";

/** Data sources beside networks, each with its name in messages and its argument for an ID. */
const TYPES = [
  ["openstack_networking_router_v2", "router", "router_id"],
  ["openstack_networking_subnet_v2", "subnet", "subnet_id"],
  ["openstack_networking_secgroup_v2", "security group", "secgroup_id"],
] as const;

const NETWORK = "openstack_networking_network_v2";

/** Routers, subnets and security groups of the cluster file that a plan would not find, or find twice. */
export async function lookupTroubles({ data = {} }: Stack, cloud: OpenStack): Promise<readonly Trouble[]> {
  const networkOf = async (id: Json): Promise<string | undefined> => {
    const [, body] =
      Object.entries(data[NETWORK] ?? {}).find(([name]) => id === `\${data.${NETWORK}.${name}.id}`) ?? [];
    const [network, other] = body === undefined ? [] : await lookUp(NETWORK, body, cloud);
    return literal(id) ?? (network !== undefined && other === undefined ? idOf(network) : undefined);
  };
  const troubleOf = async ([type, what, id]: (typeof TYPES)[number], body: JsonObject): Promise<readonly Trouble[]> => {
    const called = literal(body["name"] ?? body[id]);
    const network = body["network_id"] === undefined ? null : await networkOf(body["network_id"]);
    // A network that is not found has its own message.
    if (called === undefined || network === undefined) return [];
    const ids = (await lookUp(type, { ...body, network_id: network }, cloud)).map(idOf);
    if (ids.length === 1) return [];
    const where = network === null ? "" : ` in network ${network}`;
    return [
      ids.length === 0
        ? {
            text: `the project cannot see any ${what} ${called}${where}`,
            remedy: `use one of these: openstack ${what} list`,
          }
        : {
            text: `${ids.length} ${what}s have the name ${called}: ${ids.join(", ")}`,
            remedy: "use the ID of one of them",
          },
    ];
  };
  const all = TYPES.flatMap((one) => Object.values(data[one[0]] ?? {}).map((body) => troubleOf(one, body)));
  // Several pools may name the same group.
  return [...new Map((await Promise.all(all)).flat().map((trouble) => [trouble.text, trouble])).values()];
}
