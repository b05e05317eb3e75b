import type { OpenStack } from "../../../runtime/openstack/client";
import { getMessage } from "../../../runtime/result";

/** Status of the project's servers by ID, or the reason why it is unknown. */
export type Servers = { readonly findById: ReadonlyMap<string, string> } | { readonly reason: string };

interface Server {
  readonly id: string;
  readonly status: string;
}

/** Asks Nova for the project's servers. */
export async function queryServers(login: Promise<OpenStack>): Promise<Servers> {
  try {
    const cloud = await login;
    const servers = await cloud.list<Server>("compute", "/servers/detail", "servers");
    return { findById: new Map(servers.map(({ id, status }) => [id, status])) };
  } catch (error) {
    return { reason: getMessage(error) };
  }
}
