import { missing } from "../../tofu/resources";
import type { Stack, State } from "../../tofu/stack";
import type { Cloud } from "./cloud";
import { idOf, named, objects, text } from "./kind";
import { neutron } from "./networking";
import { addressesOf } from "./servers";

/** A server with the name of one of the cluster's, but without its port: this program has not created it. */
export interface Namesake {
  readonly name: string;
  readonly id: string;
}

/** Consequence of a name conflict, and its remedy. */
export const NAMESAKE_ADVICE =
  "an apply would create a second cluster beside them, and take none of them over; choose another name, and do not give it their secrets.yaml";

/** Existing servers with the name of one that the next apply would create. */
export async function namesakes(
  stack: Stack,
  state: State | undefined,
  cloud: () => Promise<Cloud>,
): Promise<readonly Namesake[]> {
  const wanted = missing(stack, state).filter(
    ({ type, body }) => type === "openstack_compute_instance_v2" && objects(body["network"])[0]?.["port"] !== undefined,
  );
  if (wanted.length === 0) return [];
  const to = await cloud();
  const all = await to.list("compute", "/servers/detail", "servers");
  // A server without an address may still get the port.
  const servers = wanted.flatMap(({ body }) => named(all, body, to)).filter((row) => addressesOf(row).length > 0);
  if (servers.length === 0) return [];
  const names = new Set(Object.values(stack.resource?.["openstack_networking_port_v2"] ?? {}).map(({ name }) => name));
  const ports = (await neutron(to, "ports", { project_id: to.project })).filter(({ name }) => names.has(name));
  return servers
    .filter((row) => !ports.some((port) => port["device_id"] === idOf(row)))
    .map((row) => ({ name: text(row, "name") ?? "", id: idOf(row) }));
}
