import { setTimeout as sleep } from "node:timers/promises";
import { type Answer, send } from "../http";
import { Failure } from "../result";
import { endpointOf, overridden, regionsOf, type Service, typesOf } from "./catalogue";
import type { Credentials } from "./clouds";
import { type Ask, remedyOf, tokenOf } from "./keystone";
import { LoginError } from "./login";
import { jsonOf, meaningOf, pauseOf } from "./refusal";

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
const PATIENCE = 60;

/** Client for the APIs of a cloud, logged in to one project. */
export class OpenStack {
  public readonly project: Named;
  public readonly user: Named;
  /** Roles of the user in the project. */
  public readonly roles: readonly Named[];
  /** False for an application credential that must not create others. */
  public readonly makesCredentials: boolean;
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
  private readonly ask: Ask;

  private constructor(credentials: Credentials, token: Token, { headers }: Answer, ask: Ask) {
    const { project, user, roles = [], issued_at, expires_at, catalog = [] } = token;
    if (project === undefined) {
      throw new LoginError(
        "OpenTofu would log in without a project, so it could not create anything",
        credentials.overruling.length > 0
          ? remedyOf(credentials)
          : "add project_name to clouds.yaml, or export OS_PROJECT_NAME",
      );
    }
    this.credentials = credentials;
    this.project = project;
    this.user = user;
    this.roles = roles;
    this.makesCredentials = token.application_credential?.restricted !== true;
    this.expires = new Date(expires_at);
    this.isRenewable = !credentials.login.isToken;
    this.catalogue = catalog;
    this.token = String(headers["x-subject-token"]);
    this.clockAhead = Math.round((Date.now() - Date.parse(issued_at)) / 1000);
    this.ask = ask;
  }

  /** Logs in like OpenTofu; `seconds` is the time limit of every request. */
  public static async login(credentials: Credentials, seconds = PATIENCE): Promise<OpenStack> {
    const ask: Ask = (method, url, headers, body) =>
      followed(url, headers === undefined, (to) =>
        patiently(() => send(method, to, headers, body, credentials, seconds), seconds),
      );
    const answer = await tokenOf(credentials, ask);
    const { token } = jsonOf("the login at Keystone", answer.text) as { token?: Token };
    if (token === undefined)
      throw new LoginError("the answer to the login has no token", "correct auth_url or OS_AUTH_URL");
    return new OpenStack(credentials, token, answer, ask);
  }

  /** Selected region; undefined to use the first one in the catalogue. */
  public get region(): string | undefined {
    return this.credentials.region;
  }

  /** All regions of the catalogue. */
  public get regions(): readonly string[] {
    return [...new Set(this.catalogue.flatMap(({ type }) => this.regionsOf(type)))].sort();
  }

  /** Regions with a service. */
  public regionsOf(service: string): readonly string[] {
    return regionsOf(this.catalogue, service, this.credentials.interface);
  }

  /** Types that the catalogue has for a service, which may have several. */
  public typesOf(service: string): readonly string[] {
    return typesOf(this.catalogue, service);
  }

  /** True if the catalogue has a service of this type. */
  public has(service: string, region = this.region): boolean {
    return this.addressOf(service, "", region) !== undefined;
  }

  /** URL of a service's path; undefined if the catalogue lacks the service. */
  public addressOf(service: string, path: string, region = this.region): string | undefined {
    const { endpoints, interface: by } = this.credentials;
    const own = endpoints[service];
    if (own !== undefined) return overridden(own, path);
    const endpoint = endpointOf(this.catalogue, service, by, region);
    return endpoint === undefined ? undefined : `${endpoint}${path}`;
  }

  /** Text of a response. */
  public async request(method: string, service: string, path: string, options?: RequestOptions): Promise<string> {
    return meaningOf(`${method} ${service}${path}`, await this.send(method, service, path, options), false) ?? "";
  }

  /** Parsed JSON of a path. */
  public async get<T>(service: string, path: string): Promise<T> {
    return jsonOf(`GET ${service}${path}`, await this.request("GET", service, path)) as T;
  }

  /** Parsed JSON of a path; undefined for HTTP 404. */
  public async find<T>(service: string, path: string): Promise<T | undefined> {
    const text = meaningOf(`GET ${service}${path}`, await this.send("GET", service, path), true);
    return text === undefined ? undefined : (jsonOf(`GET ${service}${path}`, text) as T);
  }

  /** All entries of a list, from all pages; `key` is its name in the response. */
  public async list<T>(service: string, path: string, key: string): Promise<readonly T[]> {
    const lines: T[] = [];
    const asked = new Set<string>();
    let next: string | undefined = path;
    while (next !== undefined && !asked.has(next)) {
      asked.add(next);
      const page: Page = await this.get<Page>(service, next);
      // A wrong address may lead to the root of the service, which lists its versions.
      if (["versions", "version", "choices"].some((root) => root in page))
        throw new Failure(`GET ${service}${next}: the answer has no list ${key}; check the address of the service`);
      lines.push(...((page[key] ?? []) as readonly T[]));
      next = nextOf(page, path);
    }
    return lines;
  }

  /** URL of Keystone, which catalogues may list in another region than the other services. */
  private keystoneAt(path: string): string | undefined {
    const endpoint = endpointOf(this.catalogue, "identity", this.credentials.interface, undefined);
    return endpoint === undefined ? undefined : `${endpoint}${path}`;
  }

  private send(method: string, service: string, path: string, { body, headers }: RequestOptions = {}): Promise<Answer> {
    const address = this.addressOf(service, path) ?? (service === "identity" ? this.keystoneAt(path) : undefined);
    if (address === undefined) {
      const where = this.region === undefined ? "" : ` of region ${this.region}`;
      return Promise.reject(new Error(`the cloud has no ${service} service in its catalogue${where}`));
    }
    const all = {
      "x-auth-token": this.token,
      "content-type": "application/json",
      ...(body === undefined ? {} : { "content-length": String(Buffer.byteLength(body)) }),
      ...headers,
    };
    return this.ask(method, address, all, body);
  }
}

/**
 * Follows the redirects that work for OpenTofu: 307 and 308, since the others turn each POST into a GET. A token or a password goes
 * only to the same host, and never from HTTPS to HTTP.
 *
 * @param isPublic - true for a GET without credentials, which follows every redirect
 */
async function followed(
  url: string,
  isPublic: boolean,
  ask: (url: string) => Promise<Answer>,
  left = 5,
): Promise<Answer> {
  const answer = await ask(url);
  const { status, headers } = answer;
  if (left === 0 || status <= 300 || status >= 400 || !URL.canParse(headers.location ?? "//", url)) return answer;
  const [from, to] = [new URL(url), new URL(headers.location ?? "", url)];
  const isSafe = to.hostname === from.hostname && [from.protocol, "https:"].includes(to.protocol);
  return isPublic || (status >= 307 && isSafe) ? followed(to.href, isPublic, ask, left - 1) : answer;
}

/** Repeats a request that the cloud has throttled, within the time limit. */
async function patiently(ask: () => Promise<Answer>, seconds: number): Promise<Answer> {
  const end = Date.now() + seconds * 1000;
  for (;;) {
    const answer = await ask();
    const pause = pauseOf(answer);
    if (pause === undefined || Date.now() + pause * 1000 > end) return answer;
    await sleep(pause * 1000);
  }
}

type Page = Readonly<Record<string, unknown>>;

/**
 * Path of a list's next page. Services use different names for the link, and different base URLs; Octavia's links lack the filters of
 * the request.
 */
function nextOf(page: Page, path: string): string | undefined {
  const links = Object.entries(page).flatMap(([key, value]) =>
    key.endsWith("_links") ? (value as readonly { readonly rel: string; readonly href: string }[]) : [],
  );
  const next =
    links.find(({ rel }) => rel === "next")?.href ??
    (page["links"] as { readonly next?: string } | undefined)?.next ??
    (page["next"] as string | undefined);
  if (next === undefined) return undefined;
  const [place = "", before = ""] = path.split("?");
  const query = new URLSearchParams(/(?<=\?).*/.exec(next)?.[0]);
  const kept = [...new URLSearchParams(before)].filter(([key]) => !query.has(key));
  for (const [key, value] of kept) query.append(key, value);
  return `${place}?${query.toString()}`;
}
