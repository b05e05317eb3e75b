import { readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { LoopbackServer } from "../loopback";
import { ROOT } from "../root";

/** An untrusted CA, and a certificate that it has issued for 127.0.0.1, with its key. */
export const PKI = Object.fromEntries(
  ["authority", "certificate", "key"].map((name) => {
    const path = join(ROOT, "__tests__", "fixtures", "cloud", `${name}.pem`);
    return [name, { path, text: readFileSync(path, "utf8") }];
  }),
) as Record<"authority" | "certificate" | "key", { path: string; text: string }>;

/** Endpoints by service: interface, region, and path. */
export type Catalogue = Readonly<Record<string, readonly (readonly [by: string, region: string, path: string])[]>>;

const buildCatalogue = (path: (service: string) => string): Catalogue =>
  Object.fromEntries(
    ["identity", "compute", "network", "image", "volumev3", "load-balancer", "dns"].map((service) => [
      service,
      [["public", "north", path(service)]],
    ]),
  );

/** A cloud with one region, as most are. */
export const CATALOGUE: Catalogue = buildCatalogue((service) => `/${service}`);

/** What was asked of a cloud. */
export interface Seen {
  /** The last login: its path and body. */
  login?: { path: string; body: unknown };
  /** The name in the client's certificate, if it had one. */
  client?: string;
  /** Where each service was asked first; lists of zones are those of Nova or Cinder. */
  readonly asked: string[];
}

/** Lists by the end of their paths. */
const LISTS: Readonly<Record<string, object>> = {
  "os-availability-zone": { availabilityZoneInfo: [] },
  networks: { networks: [{ id: "n1", name: "public" }] },
  images: { images: [] },
  flavors: { flavors: [{ id: "f1", name: "small" }] },
  zones: { zones: [{ id: "z1", name: "example.org." }] },
};

/** Keystone, and services that have next to nothing: enough for a login, and to see which address is asked. */
export class LoginCloud extends LoopbackServer {
  public seen: Seen = { asked: [] };
  private readonly catalogue: Catalogue;

  public constructor(catalogue: Catalogue = CATALOGUE, isSecure = false) {
    super(
      isSecure
        ? { cert: PKI.certificate.text, key: PKI.key.text, requestCert: true, rejectUnauthorized: false }
        : undefined,
    );
    this.catalogue = catalogue;
  }

  protected override answer(request: IncomingMessage, body: string, response: ServerResponse): void {
    const { method = "", url = "", socket } = request;
    const [path = ""] = url.split("?");
    const client = "getPeerCertificate" in socket ? (socket as TLSSocket).getPeerCertificate().subject : undefined;
    if (client !== undefined) this.seen.client = String(client.CN);
    const json = (status: number, content: unknown, headers = {}) =>
      response.writeHead(status, { "content-type": "application/json", ...headers }).end(JSON.stringify(content));
    if (path === "/keystone/") {
      const links = [{ rel: "self", href: `${this.url}/keystone/v3/` }];
      json(300, { versions: { values: [{ id: "v3.14", status: "stable", links }] } });
    } else if (path.includes("/keystone/v2.0/")) {
      json(404, { message: "version 2 is gone" });
    } else if (path.endsWith("/auth/tokens") && (method === "POST" || !this.hasToken(request))) {
      this.seen.login = { path: `${method} ${path}`, body: body === "" ? undefined : JSON.parse(body) };
      const token = this.tokenFor(body);
      if (token === undefined)
        json(401, { error: { code: 401, message: "The request you have made requires authentication." } });
      else json(method === "POST" ? 201 : 200, { token }, { "x-subject-token": "made-here" });
    } else {
      this.seen.asked.push(path);
      if (path.endsWith("/auth/tokens")) json(200, { token: this.tokenFor("") });
      else json(200, LISTS[path.split("/").at(-1) ?? ""] ?? {});
    }
  }

  /** Whether a request carries the token that this server has issued. */
  private readonly hasToken = ({ headers }: IncomingMessage): boolean => headers["x-auth-token"] === "made-here";

  private tokenFor(body: string): object | undefined {
    const { identity, scope } = (body === "" ? {} : (JSON.parse(body) as { auth: Login }).auth) as Partial<Login>;
    const isRefused = identity?.password?.user.password === "wrong" || identity?.token?.id === "ended";
    if (isRefused) return undefined;
    const domain = { id: "default", name: "Default" };
    const isOfProject = identity?.methods[0] !== "password" || scope?.project !== undefined;
    const catalog = Object.entries(this.catalogue).map(([type, endpoints]) => ({
      type,
      name: type,
      id: type,
      endpoints: endpoints.map(([by, region, path]) => ({
        interface: by,
        region: `the ${region}`,
        region_id: region,
        url: `${this.url}${path}`,
        id: path,
      })),
    }));
    return {
      user: { id: "u1", name: "ops", domain },
      methods: identity?.methods ?? ["token"],
      ...(isOfProject ? { project: { id: "p1", name: "prod", domain }, catalog } : {}),
      roles: [{ id: "r1", name: "member" }],
      issued_at: new Date().toISOString(),
      expires_at: new Date(Date.now() + 3_600_000).toISOString(),
    };
  }
}

interface Login {
  readonly identity: {
    readonly methods: readonly string[];
    readonly password?: { readonly user: { readonly password: string } };
    readonly token?: { readonly id: string };
  };
  readonly scope?: { readonly project?: object };
}
