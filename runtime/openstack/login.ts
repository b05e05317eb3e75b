import { isDeepStrictEqual } from "node:util";
import { Failure } from "../result";
import { type Auth, AUTH_KEYS, type AuthKey, type Entry } from "./entry";

/** A login that would fail in OpenTofu too, with a remedy. */
export class LoginError extends Failure {
  public readonly text: string;
  public readonly remedy: string;
  /** HTTP status of Keystone's refusal; undefined if it was not asked, or has not answered. */
  public readonly status: number | undefined;
  /** True if Keystone has not answered, or has failed, so that the same login may work later. */
  public readonly isTransient: boolean;

  public constructor(text: string, remedy: string, status?: number, isTransient = (status ?? 0) >= 500) {
    super(`${text}: ${remedy}`);
    this.text = text;
    this.remedy = remedy;
    this.status = status;
    this.isTransient = isTransient;
  }
}

/** Source of a token: the body of a login request, or an existing token. */
export type Login = { readonly isToken: boolean } & ({ readonly body: object } | { readonly token: string });

/** Variables of each key. */
const VARIABLES: Readonly<Record<AuthKey, readonly string[]>> = {
  ...(Object.fromEntries(AUTH_KEYS.map((key) => [key, [`OS_${key.toUpperCase()}`]])) as Record<AuthKey, string[]>),
  token: ["OS_TOKEN", "OS_AUTH_TOKEN"],
  project_id: ["OS_TENANT_ID", "OS_PROJECT_ID"],
  project_name: ["OS_TENANT_NAME", "OS_PROJECT_NAME"],
};

/** Login in the environment. If several variables of a key are set, `index` selects one of them. */
function readVariables(variables: NodeJS.ProcessEnv, index: 0 | -1): Auth {
  const listValues = (key: AuthKey) => VARIABLES[key].map((name) => variables[name]).filter(Boolean);
  return omitUndefined(Object.fromEntries(AUTH_KEYS.map((key) => [key, listValues(key).at(index)])));
}

/** Login of the environment alone; of two variables, the provider uses the first. */
export const readEnvAuth = (variables: NodeJS.ProcessEnv): Auth => ({
  default_domain: "default",
  ...readVariables(variables, 0),
});

/** Login of an entry, completed from the environment; of two variables, the provider uses the last. */
const completeAuth = ({ auth }: Entry, variables: NodeJS.ProcessEnv): Auth => ({
  ...readVariables(variables, -1),
  ...auth,
});

/**
 * Determines how the provider gets its token, from an entry of clouds.yaml and the environment.
 *
 * The steps and their order are those of AuthOptions and v3auth, and of ToTokenV3CreateMap and ToTokenV3ScopeMap:
 * https://github.com/gophercloud/utils/blob/8f6f0255f600/openstack/clientconfig/requests.go
 * https://github.com/gophercloud/gophercloud/blob/v2.8.0/auth_options.go
 *
 * @throws {LoginError} for missing or conflicting keys; it names the keys, but never their values
 */
export function buildLogin(entry: Entry, variables: NodeJS.ProcessEnv): Login {
  refuseOtherVersions(entry, variables);
  const auth = completeAuth(entry, variables);
  const isCredential = [auth.application_credential_id, auth.application_credential_name]
    .concat(auth.application_credential_secret)
    .some(Boolean);
  const isProjectScoped = (auth.project_id ?? auth.project_name) !== undefined;
  const user = isCredential || isProjectScoped ? fillDomains(auth) : auth;
  const scope = isCredential ? undefined : buildScope(user, isProjectScoped);
  const isToken = user.token !== undefined || entry.auth_type?.includes("token") === true;
  if (user.token !== undefined && scope === undefined) {
    // The provider uses such a token only if its renewal is turned off.
    if (isFalse(variables["OS_ALLOW_REAUTH"])) return { isToken: true, token: user.token };
    throw new LoginError(
      "the credentials have a token and no project, and OpenTofu cannot renew a token",
      "export OS_ALLOW_REAUTH=false to use it until it expires, or remove the token",
    );
  }
  const identity = isToken ? buildIdentity({ ...user, ...NO_USER }) : buildIdentity(user);
  return { isToken, body: { auth: { identity, ...(scope === undefined ? {} : { scope }) } } };
}

/** Types of logins that only the plugins of the openstack command can do. */
const OTHER_TYPE = /^\w*(oidc|openid|saml|adfs|sso|kerb|oauth|totp|multifactor|tokenless)\w*/i;

/**
 * Refuses a federated login and the like. The provider ignores the type, and would send the identity provider's password to Keystone.
 *
 * @throws {LoginError} unless there is a token or an application credential, which the provider would use
 */
export function refuseOtherTypes(entry: Entry, variables: NodeJS.ProcessEnv): void {
  const { password, token, application_credential_secret: secret } = completeAuth(entry, variables);
  if (token !== undefined || (password === undefined && secret !== undefined)) return;
  // The variable says nothing about a password in clouds.yaml, and without an identity provider it is left from another login.
  const isFederated = Boolean(variables["OS_IDENTITY_PROVIDER"] || variables["OS_PROTOCOL"]);
  const variableApplies = password === undefined || (password === variables["OS_PASSWORD"] && isFederated);
  const [type] =
    OTHER_TYPE.exec(entry.auth_type ?? (variableApplies ? variables["OS_AUTH_TYPE"] : undefined) ?? "") ?? [];
  if (type === undefined) return;
  const [key, drop, separate] =
    entry.auth_type === undefined
      ? ["OS_AUTH_TYPE", "unset", "unset OS_AUTH_TYPE OS_PASSWORD"]
      : ["auth_type", "remove", "give it its own entry of clouds.yaml"];
  const ifOwn = password === undefined ? "" : `if the password is Keystone's own, ${drop} ${key}; otherwise `;
  throw new LoginError(
    `${key} is ${type}, and OpenTofu cannot log in that way`,
    `${ifOwn}run 'openstack application credential create NAME', log in with that credential, and ${separate}: docs/clouds.md#logins`,
  );
}

/** Keys that are ignored if there is a token. */
const NO_USER = Object.fromEntries(
  (["username", "user_id", "password", "user_domain_id", "user_domain_name"] as const).map((key) => [key, undefined]),
);

/** Parses a boolean variable like Go. */
const isFalse = (text = ""): boolean => /^(0|f|F|false|FALSE|False)$/.test(text);

function refuseOtherVersions({ auth, auth_type, identity_api_version }: Entry, variables: NodeJS.ProcessEnv): void {
  const url = auth?.auth_url ?? "";
  const version =
    (variables["OS_IDENTITY_API_VERSION"] || identity_api_version) ??
    (url.includes("v3") ? "3" : url.includes("v2.0") || auth_type?.startsWith("v2") === true ? "2" : "3");
  if (version === "3") return;
  throw new LoginError(
    `OpenTofu would use version ${version} of Keystone's API, but only version 3 exists`,
    "set OS_IDENTITY_API_VERSION, or identity_api_version in clouds.yaml, to 3, and end auth_url with /v3",
  );
}

/** Sets the domains of the user and the project from `domain_*` or `default_domain` if they are missing. */
function fillDomains(auth: Auth): Auth {
  const resolveDomain = (owner: "user" | "project") => {
    const id = auth[`${owner}_domain_id`] ?? auth.domain_id;
    const name = auth[`${owner}_domain_name`] ?? auth.domain_name;
    return { id: (id ?? name) === undefined ? auth.default_domain : id, name };
  };
  const [user, project] = [resolveDomain("user"), resolveDomain("project")];
  return omitUndefined({
    ...auth,
    user_domain_id: user.id,
    user_domain_name: user.name,
    project_domain_id: project.id,
    project_domain_name: project.name,
  });
}

const omitUndefined = (auth: Readonly<Record<string, string | undefined>>): Auth =>
  Object.fromEntries(Object.entries(auth).filter(([, value]) => value !== undefined));

function buildScope(auth: Auth, isProjectScoped: boolean): object | undefined {
  if (!isProjectScoped) {
    if (auth.system_scope !== undefined) return { system: { all: true } };
    const domain =
      auth.domain_id === undefined ? auth.domain_name && { name: auth.domain_name } : { id: auth.domain_id };
    return domain ? { domain } : undefined;
  }
  if (auth.project_id !== undefined) return { project: { id: auth.project_id } };
  const { project_domain_id: id, project_domain_name: name } = auth;
  if ((id ?? name) === undefined) {
    // If one domain is missing, the other one often is too.
    const lacksUserDomain = auth.username !== undefined && (auth.user_domain_id ?? auth.user_domain_name) === undefined;
    const [key, variable] = lacksUserDomain
      ? ["user_domain_name and project_domain_name", "OS_USER_DOMAIN_NAME and OS_PROJECT_DOMAIN_NAME"]
      : ["project_domain_name", "OS_PROJECT_DOMAIN_NAME"];
    throw new LoginError(
      `the credentials name project ${auth.project_name ?? ""}, but not its domain`,
      `add ${key} to clouds.yaml, or export ${variable}; ${suggestDomain(auth, "user")}`,
    );
  }
  return { project: { name: auth.project_name, domain: id === undefined ? { name } : { id } } };
}

/** Identity of a login: a password if there is one, otherwise a token or an application credential. */
function buildIdentity(auth: Auth): object {
  const { password, token, application_credential_secret: secret } = auth;
  if (password !== undefined) return { methods: ["password"], password: { user: { ...buildUser(auth), password } } };
  if (token !== undefined) return { methods: ["token"], token: { id: token } };
  const { application_credential_id: id, application_credential_name: name } = auth;
  if ((id ?? name) === undefined) {
    throw new LoginError(
      "the credentials have no password, application credential or token",
      "add one to clouds.yaml, or export OS_PASSWORD",
    );
  }
  if (secret === undefined) {
    throw new LoginError(
      "the credentials have an application credential without its secret",
      "add application_credential_secret to clouds.yaml, or export OS_APPLICATION_CREDENTIAL_SECRET",
    );
  }
  const credential = id === undefined ? { name, user: buildOwner(auth) } : { id };
  return { methods: ["application_credential"], application_credential: { ...credential, secret } };
}

function buildUser(auth: Auth): object {
  const { username, user_id: id, user_domain_id: domainId, user_domain_name: domainName } = auth;
  if ((username === undefined) === (id === undefined)) {
    throw new LoginError(
      `the credentials have ${id === undefined ? "neither" : "both"} username ${id === undefined ? "nor" : "and"} user_id`,
      "set one of them, in clouds.yaml or as OS_USERNAME or OS_USER_ID",
    );
  }
  const hasDomain = (domainId ?? domainName) !== undefined;
  if (id !== undefined && !hasDomain) return { id };
  if (id !== undefined || (domainId !== undefined && domainName !== undefined)) {
    throw new LoginError(
      `the credentials have ${id === undefined ? "user_domain_id" : "user_id"} and ${id === undefined ? "user_domain_name" : "a domain of the user"}, but OpenTofu accepts only one of them`,
      id === undefined ? "remove one, from clouds.yaml or the OS_* variables" : "log in by username",
    );
  }
  return { name: username, domain: buildUserDomain(auth) };
}

/** Owner of an application credential, which is required if it is given by name. */
function buildOwner(auth: Auth): object {
  if (auth.user_id !== undefined) return { id: auth.user_id };
  if (auth.username !== undefined) return { name: auth.username, domain: buildUserDomain(auth) };
  throw new LoginError(
    "the credentials have the name of an application credential, but not its user",
    "add application_credential_id, or username, to clouds.yaml",
  );
}

/** Hint at a missing domain: a user and a project are usually in the same one. */
function suggestDomain(auth: Auth, other: "user" | "project"): string {
  const [name, id] = [auth[`${other}_domain_name`], auth[`${other}_domain_id`]];
  if (name !== undefined) return `it is probably that of the ${other}, ${name}`;
  if (id === undefined) return "most clouds have the domain Default";
  return `for the domain of the ${other}, set ${other === "user" ? "project" : "user"}_domain_id to ${id} instead`;
}

function buildUserDomain(auth: Auth): object {
  const { user_domain_id: id, user_domain_name: name } = auth;
  if (id !== undefined) return { id };
  if (name !== undefined) return { name };
  throw new LoginError(
    "the credentials lack the domain of the user",
    `add user_domain_name to clouds.yaml, or export OS_USER_DOMAIN_NAME; ${suggestDomain(auth, "project")}`,
  );
}

/** Groups of variables that may conflict with an entry. */
const CONFLICTING_VARIABLES: readonly (readonly string[])[] = [
  VARIABLES.token,
  [
    ...VARIABLES.application_credential_id,
    ...VARIABLES.application_credential_name,
    ...VARIABLES.application_credential_secret,
  ],
  ...AUTH_KEYS.filter((key) => !/^(auth_url$|token$|application_)/.test(key)).map((key) => VARIABLES[key]),
  ["OS_IDENTITY_API_VERSION"],
];

/**
 * Variables that override other settings: without them, the login would be complete, but different.
 *
 * @param isEnvOnly - true without an entry, so that variables can only conflict with each other
 */
export function findOverridingVariables(
  entry: Entry,
  variables: NodeJS.ProcessEnv,
  isEnvOnly: boolean,
): readonly string[] {
  const used = tryBuildLogin(entry, variables);
  return CONFLICTING_VARIABLES.slice(0, isEnvOnly ? 2 : undefined)
    .map((names) => names.filter((name) => variables[name]))
    .filter((names) => {
      if (names.length === 0) return false;
      const others = Object.fromEntries(Object.entries(variables).filter(([name]) => !names.includes(name)));
      const without = tryBuildLogin(isEnvOnly ? { auth: readEnvAuth(others) } : entry, others);
      return without !== undefined && !isDeepStrictEqual(without, used);
    })
    .flat();
}

function tryBuildLogin(entry: Entry, variables: NodeJS.ProcessEnv): Login | undefined {
  try {
    return buildLogin(entry, variables);
  } catch {
    return undefined;
  }
}
