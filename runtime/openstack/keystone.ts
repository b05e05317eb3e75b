import { type Answer, NoAnswerError, UntrustedError, withoutSecrets } from "../http";
import { Failure, messageOf } from "../result";
import type { Credentials } from "./clouds";
import { type Login, LoginError } from "./login";
import { jsonOf, reasonOf, redirectOf } from "./refusal";

/** Sends a request to the cloud, with the caller's TLS settings and time limit. */
export type Ask = (
  method: string,
  url: string,
  headers?: Readonly<Record<string, string>>,
  body?: string,
) => Promise<Answer>;

interface Versions {
  readonly versions?: {
    readonly values?: readonly {
      readonly id: string;
      readonly status: string;
      readonly links?: readonly { readonly rel: string; readonly href: string }[];
    }[];
  };
}

/**
 * URL of version 3 of Keystone's API, with a trailing slash: `auth_url` itself, or the one that Keystone returns there.
 *
 * https://github.com/gophercloud/gophercloud/blob/v2.8.0/openstack/utils/choose_version.go
 */
export async function keystoneOf(url: string, ask: Ask): Promise<string> {
  const address = url.endsWith("/") ? url : `${url}/`;
  if (address.endsWith("/v3/")) return address;
  const { origin, pathname } = new URL(address);
  const base = `${origin}${pathname.replace(/v[0-9.]+.*$/, "")}`;
  const answer = await ask("GET", base);
  const { status, text } = answer;
  if (status !== 200 && status !== 300) {
    const said = `GET ${base}: ${status} ${redirectOf(answer) ?? reasonOf(text)}`;
    throw status >= 500 ? new NoAnswerError(said) : new Error(said);
  }
  const versions = (jsonOf(`GET ${base}`, text) as Versions).versions?.values ?? [];
  const found = versions.find(
    ({ id, status: state }) => id.includes("v3") && /^(current|supported|stable)$/i.test(state),
  );
  const href = found?.links?.find(({ rel }) => rel === "self")?.href;
  if (href === undefined) throw new Failure(`${base} does not offer version 3 of Keystone's API`);
  return href.endsWith("/") ? href : `${href}/`;
}

/** Requests a token like the provider. */
export async function tokenOf(credentials: Credentials, ask: Ask): Promise<Answer> {
  const { url, login } = credentials;
  const remedy = remedyOf(credentials);
  try {
    const address = `${await keystoneOf(url, ask)}auth/tokens`;
    const answer =
      "token" in login
        ? await ask("GET", address, { "x-auth-token": login.token, "x-subject-token": login.token })
        : await ask("POST", address, { "content-type": "application/json" }, JSON.stringify(login.body));
    if (answer.status < 300) return answer;
    const redirect = redirectOf(answer);
    const reason = redirect ?? (quotes(answer.text, login) ? "(the reason quotes the secret)" : reasonOf(answer.text));
    throw new LoginError(
      `no token from ${withoutSecrets(address)}: ${answer.status} ${reason}`,
      redirect === undefined ? remedy : "set auth_url or OS_AUTH_URL to Keystone's own address, which ends with /v3",
      answer.status,
    );
  } catch (error) {
    if (error instanceof LoginError) throw error;
    const text = messageOf(error);
    if (error instanceof UntrustedError) throw new LoginError(text, TRUST);
    throw new LoginError(text, remedy, undefined, error instanceof NoAnswerError);
  }
}

/** True if a text has the secret of a login: Keystone and proxies may quote a request that they refuse. */
function quotes(text: string, login: Login): boolean {
  const secrets = JSON.stringify(login).matchAll(/"(?:password|secret|token|token":\{"id)":("(?:[^"\\]|\\.)+")/g);
  // Quoting changes special characters, so the parts between them count too.
  const parts = Array.from(secrets, ([, json = ""]) => JSON.parse(json) as string).flatMap((secret) => [
    secret,
    ...(secret.match(/[a-z\d]{8,}/gi) ?? []),
  ]);
  return parts.some((part) => text.includes(part));
}

const TRUST =
  "set cacert in clouds.yaml or OS_CACERT to the file with the certificate of its CA, install that on this machine, or set verify: false in clouds.yaml; OpenTofu does not read OS_INSECURE";

/** True if a login has failed because the server's certificate is signed by an unknown CA. */
export const isUntrusted = ({ remedy }: LoginError): boolean => remedy === TRUST;

/** Remedy for a failed login: remove overriding variables, if there are any. */
export const remedyOf = ({ overruling, entry }: Credentials): string =>
  overruling.length === 0
    ? "check OS_CLOUD or the OS_* variables, clouds.yaml and the password"
    : `unset ${overruling.join(" ")}, which override${overruling.length === 1 ? "s" : ""} ${entry === undefined ? "the other OS_* variables" : `the entry ${entry.name} of clouds.yaml`}`;
