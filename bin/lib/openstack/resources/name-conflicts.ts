import { findMissingResources } from "../../tofu/resources";
import type { Stack, State } from "../../tofu/stack";
import type { Cloud } from "./cloud";
import { filterByName, getId, getString, toObjects } from "./kind";
import { listNeutron } from "./networking";
import { listAddresses } from "./servers";

/** A server with the name of one of the cluster's, but without its port: this program has not created it. */
export interface NameConflict {
  readonly name: string;
  readonly id: string;
}

/** Consequence of a name conflict, and its remedy. */
export const NAME_CONFLICT_ADVICE =
  "an apply would create a second cluster beside them, and take none of them over; choose another name, and do not give it their secrets.yaml";

/** Existing servers with the name of one that the next apply would create. */
export async function findNameConflicts(
  stack: Stack,
  state: State | undefined,
  cloud: () => Promise<Cloud>,
): Promise<readonly NameConflict[]> {
  const desired = findMissingResources(stack, state).filter(
    ({ type, body }) =>
      type === "openstack_compute_instance_v2" && toObjects(body["network"])[0]?.["port"] !== undefined,
  );
  if (desired.length === 0) return [];
  const client = await cloud();
  const all = await client.list("compute", "/servers/detail", "servers");
  // A server without an address may still get the port.
  const servers = desired
    .flatMap(({ body }) => filterByName(all, body, client))
    .filter((row) => listAddresses(row).length > 0);
  if (servers.length === 0) return [];
  const names = new Set(Object.values(stack.resource?.["openstack_networking_port_v2"] ?? {}).map(({ name }) => name));
  const ports = (await listNeutron(client, "ports", { project_id: client.project })).filter(({ name }) =>
    names.has(name),
  );
  return servers
    .filter((row) => !ports.some((port) => port["device_id"] === getId(row)))
    .map((row) => ({ name: getString(row, "name") ?? "", id: getId(row) }));
}
