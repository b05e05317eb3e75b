import { setTimeout as sleep } from "node:timers/promises";
import { type HttpResponse, send } from "../http";
import { Failure } from "../result";
import { getRetryDelay, ignoreStatus, OpenStackApiError, parseJsonResponse } from "./api-error";
import type { Credentials } from "./clouds";
import { adviseLogin, requestToken, type SendRequest } from "./keystone";
import { LoginError } from "./login";

/** A service of Keystone's catalogue. */
export interface Service {
  readonly type: string;
  readonly endpoints: readonly Endpoint[];
}

interface Endpoint {
  readonly interface: string;
  readonly region?: string;
  readonly region_id: string;
  readonly url: string;
}

/** Types of a service in catalogues, in order of preference. */
const getTypes = (service: string): readonly string[] =>
  service === "volumev3" ? ["volumev3", "block-storage", "block-store", "volume", "volumev2"] : [service];

/** Body and headers of a request. */
export interface RequestOptions {
  /** @default - no body */
  readonly body?: string;
  /** @default - only those of every request */
  readonly headers?: Readonly<Record<string, string>>;
}

interface Named {
  readonly id: string;
  readonly name: string;
}

interface Token {
  /** Missing in an unscoped login, and in one for a domain. */
  readonly project?: Named;
  readonly user: Named;
  readonly roles?: readonly Named[];
  /** Only in a login with an application credential. */
  readonly application_credential?: { readonly restricted: boolean };
  readonly issued_at: string;
  readonly expires_at: string;
  readonly catalog?: readonly Service[];
}

/** Total time in seconds to wait for a cloud that limits requests. */
const REQUEST_TIMEOUT = 60;

/** Client for the APIs of a cloud, logged in to one project. */
export class OpenStack {
  public readonly project: Named;
  public readonly user: Named;
  /** Roles of the user in the project. */
  public readonly roles: readonly Named[];
  /** False for an application credential that must not create others. */
  public readonly canCreateCredentials: boolean;
  /** Expiry of the token. */
  public readonly expires: Date;
  /** True if OpenTofu can log in again after that, which a token alone does not allow. */
  public readonly isRenewable: boolean;
  /** Seconds by which this machine's clock is ahead of the cloud's; may be negative. */
  public readonly clockAhead: number;
  /** Credentials of the login. */
  public readonly credentials: Credentials;
  private readonly catalogue: readonly Service[];
  private readonly token: string;
  private readonly sendRequest: SendRequest;

  private constructor(credentials: Credentials, token: Token, { headers }: HttpResponse, sendRequest: SendRequest) {
    const { project, user, roles = [], issued_at, expires_at, catalog = [] } = token;
    if (project === undefined) {
      throw new LoginError(
        "OpenTofu would log in without a project, so it could not create anything",
        credentials.overruling.length > 0
          ? adviseLogin(credentials)
          : "add project_name to clouds.yaml, or export OS_PROJECT_NAME",
      );
    }
    this.credentials = credentials;
    this.project = project;
    this.user = user;
    this.roles = roles;
    this.canCreateCredentials = token.application_credential?.restricted !== true;
    this.expires = new Date(expires_at);
    this.isRenewable = !credentials.login.isToken;
    this.catalogue = catalog;
    this.token = String(headers["x-subject-token"]);
    this.clockAhead = Math.round((Date.now() - Date.parse(issued_at)) / 1000);
    this.sendRequest = sendRequest;
  }

  /** Logs in like OpenTofu; `timeoutSeconds` is the time limit of every request. */
  public static async login(credentials: Credentials, timeoutSeconds = REQUEST_TIMEOUT): Promise<OpenStack> {
    const sendRequest: SendRequest = (method, url, headers, body) =>
      followRedirects(url, headers === undefined, (to) =>
        retryWhenThrottled(() => send(method, to, headers, body, credentials, timeoutSeconds), timeoutSeconds),
      );
    const response = await requestToken(credentials, sendRequest);
    const { token } = parseJsonResponse("the login at Keystone", response.text) as { token?: Token };
    if (token === undefined)
      throw new LoginError("the answer to the login has no token", "correct auth_url or OS_AUTH_URL");
    return new OpenStack(credentials, token, response, sendRequest);
  }

  /** Selected region; undefined to use the first one in the catalogue. */
  public get region(): string | undefined {
    return this.credentials.region;
  }

  /** All regions of the catalogue. */
  public get regions(): readonly string[] {
    return [...new Set(this.catalogue.flatMap(({ type }) => this.listRegions(type)))].sort();
  }

  /** Regions with a service. */
  public listRegions(service: string): readonly string[] {
    const services = this.catalogue.filter(({ type }) => getTypes(service).includes(type));
    return [...new Set(this.listEndpoints(services).map(({ region_id: id }) => id))];
  }

  /** Types that the catalogue has for a service, which may have several. */
  public listServiceTypes(service: string): readonly string[] {
    return [...new Set(this.catalogue.map(({ type }) => type).filter((type) => getTypes(service).includes(type)))];
  }

  /** True if the catalogue has a service of this type. */
  public has(service: string, region = this.region): boolean {
    return this.resolveUrl(service, "", region) !== undefined;
  }

  /** URL of a service's path; undefined if the catalogue lacks the service. */
  public resolveUrl(service: string, path: string, region = this.region): string | undefined {
    const own = this.credentials.endpoints[service];
    if (own === undefined) return this.findInCatalogue(service, path, region);
    // An endpoint in the cluster file already contains the version.
    return `${own.replace(/\/$/, "")}${path.replace(/^\/v\d[^/]*(?=\/)/, "")}`;
  }

  /** Text of a response. */
  public async request(method: string, service: string, path: string, options: RequestOptions = {}): Promise<string> {
    // Catalogues may list Keystone in another region than the other services.
    const address =
      this.resolveUrl(service, path) ?? (service === "identity" ? this.findInCatalogue(service, path) : undefined);
    if (address === undefined) {
      const where = this.region === undefined ? "" : ` of region ${this.region}`;
      throw new Failure(`the cloud has no ${service} service in its catalogue${where}`);
    }
    const { body } = options;
    const headers = {
      "x-auth-token": this.token,
      "content-type": "application/json",
      ...(body === undefined ? {} : { "content-length": String(Buffer.byteLength(body)) }),
      ...options.headers,
    };
    const response = await this.sendRequest(method, address, headers, body);
    if (response.status < 300) return response.text;
    throw new OpenStackApiError(`${method} ${service}${path}`, response);
  }

  /** Parsed JSON of a path. */
  public async get<T>(service: string, path: string): Promise<T> {
    return parseJsonResponse(`GET ${service}${path}`, await this.request("GET", service, path)) as T;
  }

  /** Parsed JSON of a path; undefined for HTTP 404. */
  public find<T>(service: string, path: string): Promise<T | undefined> {
    return ignoreStatus(this.get<T>(service, path), 404);
  }

  /** All entries of a list, from all pages; `key` is its name in the response. */
  public async list<T>(service: string, path: string, key: string): Promise<readonly T[]> {
    const items: T[] = [];
    const visited = new Set<string>();
    let next: string | undefined = path;
    while (next !== undefined && !visited.has(next)) {
      visited.add(next);
      const page: Page = await this.get<Page>(service, next);
      // A wrong address may lead to the root of the service, which lists its versions.
      if (["versions", "version", "choices"].some((root) => root in page))
        throw new Failure(`GET ${service}${next}: the answer has no list ${key}; check the address of the service`);
      items.push(...((page[key] ?? []) as readonly T[]));
      next = getNextPagePath(page, path);
    }
    return items;
  }

  /**
   * The provider uses the first match, and appends a version to it. Only the URLs of Octavia and Keystone may already contain one:
   * https://github.com/terraform-provider-openstack/utils/blob/6ca14d74255d/auth/config.go (v3EndpointURL)
   * https://github.com/gophercloud/gophercloud/blob/v2.8.0/openstack/client.go (NewLoadBalancerV2, NewIdentityV3)
   */
  private findInCatalogue(service: string, path: string, region?: string): string | undefined {
    const services = getTypes(service).flatMap((type) => this.catalogue.filter((one) => one.type === type));
    const isInRegion = (one: Endpoint) => region === undefined || [one.region, one.region_id].includes(region);
    const url = this.listEndpoints(services).find(isInRegion)?.url.replace(/\/$/, "");
    if (url === undefined) return undefined;
    return `${["load-balancer", "identity"].includes(service) ? url.replace(/\/v(2\.0|3)$/, "") : url}${path}`;
  }

  private listEndpoints(services: readonly Service[]): readonly Endpoint[] {
    return services.flatMap(({ endpoints }) => endpoints).filter((one) => one.interface === this.credentials.interface);
  }
}

/**
 * Follows the redirects that work for OpenTofu: 307 and 308, since the others turn each POST into a GET. A token or a password goes
 * only to the same host, and never from HTTPS to HTTP.
 *
 * @param isPublic - true for a GET without credentials, which follows every redirect
 */
async function followRedirects(
  url: string,
  isPublic: boolean,
  sendRequest: (url: string) => Promise<HttpResponse>,
  redirectsLeft = 5,
): Promise<HttpResponse> {
  const response = await sendRequest(url);
  const { status, headers } = response;
  if (redirectsLeft === 0 || status <= 300 || status >= 400 || !URL.canParse(headers.location ?? "//", url))
    return response;
  const [from, to] = [new URL(url), new URL(headers.location ?? "", url)];
  const isSafe = to.hostname === from.hostname && [from.protocol, "https:"].includes(to.protocol);
  return isPublic || (status >= 307 && isSafe)
    ? followRedirects(to.href, isPublic, sendRequest, redirectsLeft - 1)
    : response;
}

/** Repeats a request that the cloud has throttled, within the time limit. */
async function retryWhenThrottled(
  sendRequest: () => Promise<HttpResponse>,
  timeoutSeconds: number,
): Promise<HttpResponse> {
  const end = Date.now() + timeoutSeconds * 1000;
  for (;;) {
    const response = await sendRequest();
    const pause = getRetryDelay(response);
    if (pause === undefined || Date.now() + pause * 1000 > end) return response;
    await sleep(pause * 1000);
  }
}

type Page = Readonly<Record<string, unknown>>;

/**
 * Path of a list's next page. Services use different names for the link, and different base URLs; Octavia's links lack the filters of
 * the request.
 */
function getNextPagePath(page: Page, path: string): string | undefined {
  const links = Object.entries(page).flatMap(([key, value]) =>
    key.endsWith("_links") ? (value as readonly { readonly rel: string; readonly href: string }[]) : [],
  );
  const next =
    links.find(({ rel }) => rel === "next")?.href ??
    (page["links"] as { readonly next?: string } | undefined)?.next ??
    (page["next"] as string | undefined);
  if (next === undefined) return undefined;
  const [basePath = "", before = ""] = path.split("?");
  const query = new URLSearchParams(/(?<=\?).*/.exec(next)?.[0]);
  const kept = [...new URLSearchParams(before)].filter(([key]) => !query.has(key));
  for (const [key, value] of kept) query.append(key, value);
  return `${basePath}?${query.toString()}`;
}
