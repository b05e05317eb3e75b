import { randomBytes } from "node:crypto";
import { ignoreStatus } from "./api-error";
import type { OpenStack } from "./client";

/** Program in a cluster that logs in to the cloud. */
export type Consumer = "cloud-controller" | "cinder-csi";

/** Application credential that an apply made for a program in a cluster. */
export interface ApplicationCredential {
  readonly id: string;
  readonly name: string;
  /** Only in a list. */
  readonly roles?: readonly { readonly name: string }[] | undefined;
  /** Only in a list, and only if it has some. */
  readonly access_rules?: readonly AccessRule[] | undefined;
}

/** New application credential. Keystone never shows its secret again. */
export interface NewApplicationCredential extends ApplicationCredential {
  readonly secret: string;
}

/** Request that an application credential allows: https://docs.openstack.org/api-ref/identity/v3/#application-credentials */
export interface AccessRule {
  /** Type of the service in the catalogue. */
  readonly service: string;
  readonly method: string;
  readonly path: string;
}

/** Rights of an application credential. */
export interface Rights {
  /** IDs of roles; Keystone takes an empty list for all roles of the login. */
  readonly roles: readonly string[];
  /** @default - every request that the roles allow */
  readonly rules?: readonly AccessRule[];
}

const getCredentialsPath = (cloud: OpenStack): string => `/v3/users/${cloud.user.id}/application_credentials`;

/**
 * Prefix of the names of a cluster's credentials. A user has one list for all projects and regions, and names are unique in it.
 */
const getNamePrefix = (cloud: OpenStack, cluster: string, consumer: Consumer): string =>
  `${cluster}/${consumer}-${cloud.region ?? cloud.listRegions("compute")[0] ?? "any"}-`;

/**
 * Application credentials that applies made for a cluster in this project and region.
 *
 * Keystone lists those of the user who is logged in, so another user's are not among them.
 */
export async function listApplicationCredentials(
  cloud: OpenStack,
  cluster: string,
  consumers: readonly Consumer[] = ["cloud-controller", "cinder-csi"],
): Promise<readonly ApplicationCredential[]> {
  type Listed = ApplicationCredential & { readonly project_id: string };
  const listing = cloud.list<Listed>("identity", getCredentialsPath(cloud), "application_credentials");
  // A Keystone without application credentials has none.
  const all = (await ignoreStatus(listing, 404)) ?? [];
  const prefixes = consumers.map((consumer) => getNamePrefix(cloud, cluster, consumer));
  return all
    .filter(({ project_id: project }) => project === cloud.project.id)
    .filter(({ name }) =>
      prefixes.some((prefix) => name.startsWith(prefix) && /^[0-9a-f]{8}$/.test(name.slice(prefix.length))),
    )
    .map(({ id, name, roles, access_rules }) => ({ id, name, roles, access_rules }));
}

/** Creates an application credential, which cannot create or delete others. */
export async function createApplicationCredential(
  cloud: OpenStack,
  cluster: string,
  consumer: Consumer,
  { roles, rules }: Rights,
): Promise<NewApplicationCredential> {
  const desired = {
    name: `${getNamePrefix(cloud, cluster, consumer)}${randomBytes(4).toString("hex")}`,
    description: `Made by the apply of the Kubernetes cluster ${cluster}, and deleted with it`,
    unrestricted: false,
    roles: roles.map((id) => ({ id })),
    access_rules: rules,
  };
  const body = JSON.stringify({ application_credential: desired });
  const response = await cloud.request("POST", "identity", getCredentialsPath(cloud), { body });
  const { application_credential: created } = JSON.parse(response) as {
    readonly application_credential: NewApplicationCredential;
  };
  return { id: created.id, name: created.name, secret: created.secret };
}

/** Deletes an application credential; one that is gone counts as deleted. */
export async function deleteApplicationCredential(cloud: OpenStack, id: string): Promise<void> {
  await ignoreStatus(cloud.request("DELETE", "identity", `${getCredentialsPath(cloud)}/${id}`), 404);
}
