import { log } from "../log";
import { Failure } from "../result";
import { isDenied } from "./api-error";
import {
  type AccessRule,
  type Consumer,
  createApplicationCredential,
  deleteApplicationCredential,
  type NewApplicationCredential,
} from "./application-credentials";
import { OpenStack } from "./client";
import type { Credentials } from "./clouds";
import { LoginError } from "./login";
import type { Port } from "./made-by-kubernetes";

/** ID and secret of an application credential. */
export type CredentialKey = Pick<NewApplicationCredential, "id" | "secret">;

interface Requirements {
  /** Roles by their usual names; the login may lack some of them. */
  readonly roles: readonly string[];
  /** Those of them that it needs with the default policies of OpenStack. */
  readonly required: readonly string[];
  /** Requests by service: methods and path, as patterns of Keystone. */
  readonly requests: Readonly<Record<string, readonly (readonly [methods: string, path: string])[]>>;
  /** Lists that test a credential, one of each service that must be there. */
  readonly tests: readonly (readonly [service: string, path: string])[];
  /** Object of a node that it reads. Only one that exists tests a policy: Nova looks it up first, and Neutron filters lists. */
  readonly getNodeResource: (port: NodePort) => readonly [service: string, kind: string, id: string | undefined];
}

type NodePort = Partial<Pick<Port, "id" | "device_id">>;

/** The credential that is tested has to see what the operator's login sees of this node. */
export interface ProbeTarget {
  readonly cloud: OpenStack;
  readonly port: NodePort;
}

const EVERYTHING = [["GET POST PUT DELETE", "/**"]] as const;

/**
 * What the programs ask of the cloud, in their source:
 * https://github.com/kubernetes/cloud-provider-openstack/tree/v1.36.0/pkg/openstack (loadbalancer.go, loadbalancer_sg.go)
 * https://github.com/kubernetes/cloud-provider-openstack/tree/v1.36.0/pkg/csi/cinder/openstack
 *
 * Before 2024.2, Keystone gives a credential no implied roles, so `member` comes without `reader`: https://launchpad.net/bugs/2030061
 */
const REQUIREMENTS: Readonly<Record<Consumer, Requirements>> = {
  "cloud-controller": {
    roles: ["member", "_member_", "reader", "load-balancer_member"],
    required: ["member", "reader", "load-balancer_member"],
    requests: {
      "load-balancer": EVERYTHING,
      network: [
        ["GET", "/**"],
        ["POST", "/**/floatingips"],
        ["PUT DELETE", "/**/floatingips/*"],
      ],
    },
    tests: [
      ["load-balancer", "/v2.0/lbaas/loadbalancers?limit=1"],
      ["network", "/v2.0/floatingips?limit=1"],
    ],
    getNodeResource: ({ id }) => ["network", "/v2.0/ports", id],
  },
  "cinder-csi": {
    // Cinder and Nova ask Barbican for the keys of encrypted volumes, with the rights of the caller.
    roles: ["member", "_member_", "reader", "creator"],
    required: ["member", "reader"],
    requests: {
      volumev3: EVERYTHING,
      compute: [
        ["GET", "/**/servers/*"],
        ["GET POST", "/**/servers/*/os-volume_attachments"],
        ["GET DELETE", "/**/servers/*/os-volume_attachments/*"],
      ],
      // To show a server, Nova asks Neutron for its security groups, with the token of the caller.
      network: [
        ["GET", "/**/ports"],
        ["GET", "/**/security-groups"],
      ],
      "key-manager": EVERYTHING,
    },
    tests: [
      ["volumev3", "/volumes?limit=1"],
      ["compute", "/servers/detail?limit=1"],
    ],
    getNodeResource: ({ device_id: server }) => ["compute", "/servers", server],
  },
};

/** A credential that a program cannot get, or must not get. */
export class UnusableCredentialError extends Failure {
  public readonly text: string;
  public readonly remedy: string;

  public constructor(text: string, remedy: string) {
    super(`${text}: ${remedy}; then apply again`);
    this.text = text;
    this.remedy = remedy;
  }
}

type Roles = readonly { readonly name: string }[];

/** Roles that count in every project by the default policies, which ignore the case. */
const isAdmin = ({ name }: Roles[number]): boolean =>
  ["admin", "load-balancer_admin", "service"].includes(name.toLowerCase());

/** Name of a role that never goes into a cluster; undefined if there is none. */
export const findAdminRole = (roles: Roles): string | undefined => roles.find(isAdmin)?.name;

/** False for roles that pass every test, since these only read, and can do nothing else. */
export const mayWrite = (roles: Roles): boolean => roles.some(({ name }) => name.toLowerCase() !== "reader");

/** Roles that a program needs with the default policies of OpenStack. */
export const getRequiredRoles = (consumer: Consumer): readonly string[] => REQUIREMENTS[consumer].required;

const formatRoles = (roles: Roles): string => roles.map(({ name }) => name).join(", ");

/** True if one of the roles has this name. */
export const hasRole = (roles: Roles, role: string): boolean => roles.some(({ name }) => name.toLowerCase() === role);

/** Remedy for a login whose roles are not enough for a program. */
export function adviseRoles({ roles, project }: OpenStack, consumer: Consumer): string {
  // A user who gets member gets reader with it.
  const isImplied = (role: string) => role === "reader" && !hasRole(roles, "member");
  const missing = getRequiredRoles(consumer).filter((role) => !hasRole(roles, role) && !isImplied(role));
  const needed = missing.length === 0 ? "a role that may do this" : `the role ${missing.join(" and the role ")}`;
  return `ask the cloud's operator for ${needed} in project ${project.name}`;
}

/**
 * Roles of the login that a program may get.
 *
 * @throws {UnusableCredentialError} if they are of no use to it
 */
export function getGrantableRoles(cloud: OpenStack, consumer: Consumer): OpenStack["roles"] {
  const roles = cloud.roles.filter((role) => !isAdmin(role));
  if (mayWrite(roles)) return roles;
  throw new UnusableCredentialError(
    `this login has only the roles ${formatRoles(cloud.roles)}, and ${consumer} needs one that may write and is not an administrator's`,
    adviseRoles(cloud, consumer),
  );
}

/** The first test request of a program that the cloud denies to a login; undefined if it denies none. */
export async function findDeniedRequest(
  login: OpenStack,
  consumer: Consumer,
  probeTarget?: ProbeTarget,
): Promise<string | undefined> {
  const { tests, getNodeResource } = REQUIREMENTS[consumer];
  try {
    for (const [service, path] of tests) await login.find(service, path);
    const [service, kind, id = ""] = getNodeResource(probeTarget?.port ?? {});
    const path = `${kind}/${id}`;
    if (id === "" || (await login.find(service, path)) !== undefined) return undefined;
    const exists = (await probeTarget?.cloud.find(service, path)) !== undefined;
    return exists ? `GET ${service}${path}: 404, although it exists` : undefined;
  } catch (error) {
    if (isDenied(error)) return error.message;
    throw error;
  }
}

/**
 * Creates an application credential with the least rights that the cloud can grant, and warns if these are more than the usual ones.
 *
 * A cloud may lack the usual roles, and its services may refuse every credential with access rules: they have to know their own
 * type in the catalogue. https://docs.openstack.org/keystone/latest/user/application_credentials.html#access-rules
 *
 * @param port - port of a node, with which the credential is tested
 * @throws {UnusableCredentialError} if only an administrator could use the services
 */
export async function createMinimalCredential(
  cloud: OpenStack,
  cluster: string,
  consumer: Consumer,
  port: NodePort = {},
): Promise<NewApplicationCredential> {
  const all = getGrantableRoles(cloud, consumer);
  const usual = all.filter(({ name }) => REQUIREMENTS[consumer].roles.includes(name.toLowerCase()));
  let denial = usual.length === 0 ? "the login has none of the usual ones" : "the login lacks the role member";
  // The tests only read, so they would pass with reader alone.
  const isMember = hasRole(usual, "member") || hasRole(usual, "_member_");
  for (const roles of isMember && usual.length < all.length ? [usual, all] : [all]) {
    const roleDenial = denial;
    for (const rules of [buildAccessRules(cloud, consumer), undefined]) {
      const rights = { roles: roles.map(({ id }) => id), rules };
      const created = await createApplicationCredential(cloud, cluster, consumer, rights);
      const denied = await testNewCredential({ cloud, port }, consumer, created);
      if (denied === undefined) {
        if (roles.length > usual.length)
          log.info(`warning: ${created.name} has the roles ${formatRoles(roles)}: ${roleDenial}`);
        if (rules === undefined)
          log.info(`${formatNoRulesWarning(created.name)}. With them, it was refused: ${denial}`);
        return created;
      }
      denial = denied;
    }
  }
  const admin = findAdminRole(cloud.roles);
  throw new UnusableCredentialError(
    `with the roles ${formatRoles(all)}, ${consumer} is refused (${denial})${admin === undefined ? "" : `, and the role ${admin} never goes into a cluster`}`,
    adviseRoles(cloud, consumer),
  );
}

/** Warning about a credential without access rules. */
export const formatNoRulesWarning = (name: string): string =>
  `warning: ${name} has no access rules, so it may do all that its roles allow, such as deleting servers`;

/** Why a new credential cannot be used; undefined if it can. It is deleted unless it can. */
async function testNewCredential(
  probeTarget: ProbeTarget,
  consumer: Consumer,
  created: CredentialKey,
): Promise<string | undefined> {
  const { cloud } = probeTarget;
  let isUsable = false;
  try {
    const login = await loginWith(cloud.credentials, created);
    const admin = findAdminRole(login.roles);
    const denial =
      admin === undefined
        ? await findDeniedRequest(login, consumer, probeTarget)
        : `one of them implies the role ${admin}`;
    isUsable = denial === undefined;
    return denial;
  } finally {
    if (!isUsable) await deleteApplicationCredential(cloud, created.id);
  }
}

const buildAccessRules = (cloud: OpenStack, consumer: Consumer): readonly AccessRule[] =>
  Object.entries(REQUIREMENTS[consumer].requests).flatMap(([name, requests]) =>
    cloud
      .listServiceTypes(name)
      .flatMap((service) =>
        requests.flatMap(([methods, path]) => methods.split(" ").map((method) => ({ service, method, path }))),
      ),
  );

/** Logs in with an application credential, to the same cloud and region. */
export const loginWith = (credentials: Credentials, { id, secret }: CredentialKey): Promise<OpenStack> => {
  const identity = { methods: ["application_credential"], application_credential: { id, secret } };
  return OpenStack.login({ ...credentials, login: { isToken: false, body: { auth: { identity } } }, overruling: [] });
};

/** True if Keystone has refused a credential. Any other failure says nothing about it. */
export const isRejected = (error: unknown): error is LoginError =>
  error instanceof LoginError && [401, 403, 404].includes(error.status ?? 0);

/** True if an application credential still logs in to the project of `cloud`. */
export async function isStillValid(cloud: OpenStack, key: CredentialKey): Promise<boolean> {
  try {
    return (await loginWith(cloud.credentials, key)).project.id === cloud.project.id;
  } catch (error) {
    if (isRejected(error)) return false;
    throw error;
  }
}
