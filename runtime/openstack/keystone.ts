import { type HttpResponse, redactUrl, UnreachableError, UntrustedError } from "../http";
import { Failure, getMessage } from "../result";
import { describeRedirect, parseErrorReason, parseJsonResponse } from "./api-error";
import type { Credentials } from "./clouds";
import { type Login, LoginError } from "./login";

/** Sends a request to the cloud, with the caller's TLS settings and time limit. */
export type SendRequest = (
  method: string,
  url: string,
  headers?: Readonly<Record<string, string>>,
  body?: string,
) => Promise<HttpResponse>;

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
export async function discoverKeystoneUrl(url: string, sendRequest: SendRequest): Promise<string> {
  const address = url.endsWith("/") ? url : `${url}/`;
  if (address.endsWith("/v3/")) return address;
  const { origin, pathname } = new URL(address);
  const base = `${origin}${pathname.replace(/v[0-9.]+.*$/, "")}`;
  const response = await sendRequest("GET", base);
  const { status, text } = response;
  if (status !== 200 && status !== 300) {
    const message = `GET ${base}: ${status} ${describeRedirect(response) ?? parseErrorReason(text)}`;
    throw status >= 500 ? new UnreachableError(message) : new Error(message);
  }
  const versions = (parseJsonResponse(`GET ${base}`, text) as Versions).versions?.values ?? [];
  const found = versions.find(
    ({ id, status: state }) => id.includes("v3") && /^(current|supported|stable)$/i.test(state),
  );
  const href = found?.links?.find(({ rel }) => rel === "self")?.href;
  if (href === undefined) throw new Failure(`${base} does not offer version 3 of Keystone's API`);
  return href.endsWith("/") ? href : `${href}/`;
}

/** Requests a token like the provider. */
export async function requestToken(credentials: Credentials, sendRequest: SendRequest): Promise<HttpResponse> {
  const { url, login } = credentials;
  const remedy = adviseLogin(credentials);
  try {
    const address = `${await discoverKeystoneUrl(url, sendRequest)}auth/tokens`;
    const response =
      "token" in login
        ? await sendRequest("GET", address, { "x-auth-token": login.token, "x-subject-token": login.token })
        : await sendRequest("POST", address, { "content-type": "application/json" }, JSON.stringify(login.body));
    if (response.status < 300) return response;
    const redirect = describeRedirect(response);
    const reason =
      redirect ??
      (containsSecret(response.text, login) ? "(the reason quotes the secret)" : parseErrorReason(response.text));
    throw new LoginError(
      `no token from ${redactUrl(address)}: ${response.status} ${reason}`,
      redirect === undefined ? remedy : "set auth_url or OS_AUTH_URL to Keystone's own address, which ends with /v3",
      response.status,
    );
  } catch (error) {
    if (error instanceof LoginError) throw error;
    const text = getMessage(error);
    if (error instanceof UntrustedError) throw new LoginError(text, UNTRUSTED_REMEDY);
    throw new LoginError(text, remedy, undefined, error instanceof UnreachableError);
  }
}

/** True if a text has the secret of a login: Keystone and proxies may quote a request that they refuse. */
function containsSecret(text: string, login: Login): boolean {
  const secrets = JSON.stringify(login).matchAll(/"(?:password|secret|token|token":\{"id)":("(?:[^"\\]|\\.)+")/g);
  // Quoting changes special characters, so the parts between them count too.
  const parts = Array.from(secrets, ([, json = ""]) => JSON.parse(json) as string).flatMap((secret) => [
    secret,
    ...(secret.match(/[a-z\d]{8,}/gi) ?? []),
  ]);
  return parts.some((part) => text.includes(part));
}

const UNTRUSTED_REMEDY =
  "set cacert in clouds.yaml or OS_CACERT to the file with the certificate of its CA, install that on this machine, or set verify: false in clouds.yaml; OpenTofu does not read OS_INSECURE";

/** True if a login has failed because the server's certificate is signed by an unknown CA. */
export const isUntrusted = ({ remedy }: LoginError): boolean => remedy === UNTRUSTED_REMEDY;

/** Remedy for a failed login: remove overriding variables, if there are any. */
export const adviseLogin = ({ overruling, entry }: Credentials): string =>
  overruling.length === 0
    ? "check OS_CLOUD or the OS_* variables, clouds.yaml and the password"
    : `unset ${overruling.join(" ")}, which override${overruling.length === 1 ? "s" : ""} ${entry === undefined ? "the other OS_* variables" : `the entry ${entry.name} of clouds.yaml`}`;
