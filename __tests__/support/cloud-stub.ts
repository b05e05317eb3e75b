import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import { DEFAULT_VERSIONS } from "../../constructs/config/releases";
import { LoopbackServer } from "./loopback";

const PROJECT = { id: "p1", name: "prod" };
const unlimited = { limit: -1, used: 0, reserved: 0 };

/** What the stub answers to a GET, by path: a cloud in which an apply of `FILE` can work. */
const DEFAULT_RESPONSES: Readonly<Record<string, unknown>> = {
  "/compute/limits": {
    limits: {
      absolute: {
        maxTotalInstances: 10,
        totalInstancesUsed: 2,
        maxTotalCores: 20,
        totalCoresUsed: 4,
        maxTotalRAMSize: -1,
      },
    },
  },
  "/compute/flavors/detail": {
    flavors: [
      { name: "m1.small", vcpus: 1, ram: 1024, disk: 10 },
      { id: "3d6a0000-0000-4000-8000-000000000000", name: "m1.large", vcpus: 4, ram: 8192, disk: 40 },
      { name: "m1.diskless", vcpus: 4, ram: 8192, disk: 0 },
    ],
  },
  "/compute/os-availability-zone": {
    availabilityZoneInfo: [
      { zoneName: "az1", zoneState: { available: true } },
      { zoneName: "az2", zoneState: { available: false } },
    ],
  },
  "/compute/os-keypairs": { keypairs: [{ keypair: { name: "demo" } }] },
  "/compute/os-keypairs/demo": { keypair: { name: "demo" } },
  "/compute/servers/detail": { servers: [] },
  "/compute/os-server-groups": { server_groups: [] },
  "/volume/volumes/detail": { volumes: [] },
  "/volume/snapshots/detail": { snapshots: [] },
  "/volume/os-quota-sets/p1": {
    quota_set: { volumes: { limit: 10, in_use: 0, reserved: 0 }, gigabytes: { limit: 100, in_use: 50, reserved: 0 } },
  },
  "/volume/os-availability-zone": { availabilityZoneInfo: [{ zoneName: "nova", zoneState: { available: true } }] },
  "/volume/types": { volume_types: [{ id: "t1", name: "fast" }] },
  "/network/v2.0/quotas/p1/details": {
    quota: { port: unlimited, security_group: { limit: 10, used: 1, reserved: 0 }, floatingip: unlimited },
  },
  "/network/v2.0/networks": {
    networks: [
      { id: "n1", name: "public", project_id: "admin", "router:external": true },
      { id: "n2", name: "nodes", project_id: "p1", "router:external": false, port_security_enabled: true },
    ],
  },
  "/network/v2.0/subnets": { subnets: [{ id: "s2", network_id: "n2", ip_version: 4, cidr: "10.0.7.0/24" }] },
  "/network/v2.0/extensions": { extensions: [{ alias: "standard-attr-tag" }] },
  "/network/v2.0/floatingips": { floatingips: [] },
  "/network/v2.0/security-groups": { security_groups: [] },
  "/network/v2.0/ports": { ports: [{ device_id: "r1" }] },
  "/network/v2.0/routers": { routers: [{ id: "r1", external_gateway_info: { network_id: "n1" } }] },
  "/lb/v2.0/lbaas/quotas/p1": {
    quota: { load_balancer: 2, loadbalancer: 2, listener: -1, pool: null, member: 50, healthmonitor: 10 },
  },
  "/lb/v2.0/lbaas/loadbalancers": { loadbalancers: [{ id: "l1", name: "web" }] },
  "/lb/v2.0/lbaas/listeners": { listeners: [] },
  "/lb/v2.0/lbaas/pools": { pools: [{ id: "p1", members: [{ id: "m1" }, { id: "m2" }] }] },
  "/lb/v2.0/lbaas/healthmonitors": { healthmonitors: [] },
  "/lb/v2.0/lbaas/providers": { providers: [{ name: "amphora" }, { name: "octavia" }] },
  "/image/v2/images": { images: [{ id: "i1", name: "debian-12", status: "active" }] },
  "/image/v2/schemas/image": { properties: { disk_format: { enum: [null, "raw", "qcow2"] } } },
  "/dns/v2/zones": { zones: [{ id: "z1", name: "k8s.example.org.", status: "ACTIVE" }] },
  "/dns/v2/zones/z1/recordsets": { recordsets: [] },
  "/factory/versions": ["v1.12.0", DEFAULT_VERSIONS.talos],
  [`/factory/version/${DEFAULT_VERSIONS.talos}/extensions/official`]: [{ name: "siderolabs/gvisor" }],
};

const CATALOGUE = {
  identity: "identity",
  compute: "compute",
  volumev3: "volume",
  network: "network",
  image: "image",
  "load-balancer": "lb/v2.0",
  dns: "dns",
};

interface StoreBehavior {
  locks: boolean;
  versions: boolean;
  deletes: boolean;
  refuses: (asked: {
    readonly method: string;
    readonly path: string;
    readonly headers: IncomingHttpHeaders;
  }) => boolean;
}

/** Response of the stub. */
export interface StubResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
}

interface WithCredential {
  readonly application_credential?: { readonly id?: string; readonly roles?: readonly { readonly id: string }[] };
}

type Responder = (url: string, method: string, headers: IncomingHttpHeaders) => unknown;

const reply = (status: number, text = "", headers: StubResponse["headers"] = {}): StubResponse => ({
  status,
  headers,
  text,
});

const filterExternal = (result: unknown) => ({
  networks: (result as { networks: Record<string, unknown>[] }).networks.filter((one) => one["router:external"]),
});

/** A cloud, an S3 store and an Image Factory: on one port of loopback once it is started, and through `respond` at any time. */
export class CloudStub extends LoopbackServer {
  /** Until it is started, an address of loopback at which nothing can listen. */
  public override url = "http://127.0.0.1:0";
  /** Overrides of the default responses: a body, a status code, or a function of URL, method and headers. */
  public readonly answers = new Map<string, unknown>();
  /** Every request, as `METHOD path?query`. */
  public readonly requests: string[] = [];
  /** The body of every request. */
  public readonly bodies: string[] = [];
  /** The bodies of logins. */
  public readonly logins: unknown[] = [];
  /** How the store is: whether it looks at conditions, keeps versions, lets anybody delete, and what its policy refuses. */
  public readonly store: StoreBehavior = { locks: true, versions: true, deletes: true, refuses: () => false };
  /** Objects of the store, by path. */
  public readonly objects = new Map<string, string>();
  /** Headers of answers that are a status alone. */
  public headers: Readonly<Record<string, string>> = {};
  /** What the catalogue has; by default every service, in region north. */
  public catalogue: readonly object[] | undefined;
  /** Roles of the user who logs in. */
  public roles = [
    { id: "r0", name: "admin" },
    { id: "r1", name: "member" },
  ];
  /** Project and roles of application credentials, by ID, where they are not those of every login. New ones enter themselves. */
  public readonly grants = new Map<string, { readonly project?: object; readonly roles?: readonly object[] }>();
  /** Whether the login is an application credential that must not create others. */
  public isRestricted = false;
  /** By how many seconds the cloud's clock is ahead. */
  public clock = 0;
  /** The time in milliseconds since 1970. */
  public now = (): number => Date.now();

  /** What makes a program use it. */
  public get environment(): Readonly<Record<string, string>> {
    return {
      OS_AUTH_URL: `${this.url}/identity/v3`,
      OS_USERNAME: "ops",
      OS_PASSWORD: "a secret",
      OS_PROJECT_NAME: PROJECT.name,
      OS_REGION_NAME: "north",
      AWS_ACCESS_KEY_ID: "access",
      AWS_SECRET_ACCESS_KEY: "another secret",
    };
  }

  /** Answers a request without a socket; `url` is a path with its query, or a whole address. */
  public respond(method: string, url: string, headers: IncomingHttpHeaders = {}, body = ""): StubResponse {
    const target = url.replace(/^https?:\/\/[^/]*/, "");
    this.requests.push(`${method} ${target}`);
    this.bodies.push(body);
    const [path = ""] = target.split("?");
    const result = this.answers.get(path);
    const given: unknown = typeof result === "function" ? (result as Responder)(target, method, headers) : result;
    if (typeof given === "number") return reply(given, '{"error": {"message": "stubbed error"}}', this.headers);
    if (path === "/identity/v3/auth/tokens") return this.login(body);
    if (path.startsWith("/s3/")) return this.keep(method, target, headers, body);
    const all = given ?? DEFAULT_RESPONSES[path];
    const found =
      typeof result !== "function" && /router(:|%3A)external=true/i.test(target) ? filterExternal(all) : all;
    if (method === "POST" && path.endsWith("/application_credentials")) this.grant(body, found);
    return reply(found === undefined ? 404 : 200, JSON.stringify(found ?? { message: "nothing is here" }));
  }

  protected override answer(request: IncomingMessage, body: string, response: ServerResponse): void {
    const { status, headers, text } = this.respond(request.method ?? "", request.url ?? "", request.headers, body);
    response.writeHead(status, headers).end(text);
  }

  /** Keystone gives a new application credential the roles that are asked for, or all if none are. */
  private grant(request: string, response: unknown): void {
    const id = (response as WithCredential | undefined)?.application_credential?.id;
    const asked = (JSON.parse(request) as WithCredential).application_credential?.roles ?? [];
    const roles = this.roles.filter((role) => asked.length === 0 || asked.some((one) => one.id === role.id));
    if (id !== undefined) this.grants.set(id, { roles });
  }

  private login(body: string): StubResponse {
    const asked = JSON.parse(body) as { readonly auth?: { readonly identity?: WithCredential } };
    this.logins.push(asked);
    const token = {
      project: PROJECT,
      user: { id: "u1", name: "ops" },
      roles: this.roles,
      ...this.grants.get(asked.auth?.identity?.application_credential?.id ?? ""),
      ...(this.isRestricted ? { application_credential: { id: "a1", name: "ci", restricted: true } } : {}),
      issued_at: new Date(this.now() + this.clock * 1000).toISOString(),
      expires_at: new Date(this.now() + (this.clock + 600) * 1000).toISOString(),
      catalog:
        this.catalogue ??
        Object.entries(CATALOGUE).map(([type, path]) => ({
          type,
          endpoints: [{ interface: "public", region_id: "north", url: `${this.url}/${path}` }],
        })),
    };
    return reply(201, JSON.stringify({ token }), { "x-subject-token": "token" });
  }

  private keep(method: string, url: string, headers: IncomingHttpHeaders, body: string): StubResponse {
    const [path = ""] = url.split("?");
    if (!String(headers.authorization).includes("Credential=access/")) return reply(403);
    if (this.store.refuses({ method, path, headers })) return reply(403, "<Code>AccessDenied</Code>");
    if (url.includes("?versioning")) {
      const status = this.store.versions ? "<Status>Enabled</Status>" : "";
      return reply(200, `<VersioningConfiguration>${status}</VersioningConfiguration>`);
    }
    if (method === "GET" && path.split("/").length === 3) return reply(200, "<ListBucketResult/>");
    if (method === "GET" || method === "HEAD") {
      const object = this.objects.get(path);
      return reply(object === undefined ? 404 : 200, method === "GET" ? object : undefined);
    }
    if (method === "DELETE") {
      if (this.store.deletes) this.objects.delete(path);
      return reply(this.store.deletes ? 204 : 403);
    }
    if (this.store.locks && headers["if-none-match"] === "*" && this.objects.has(path)) {
      return reply(412, "<Error><Code>PreconditionFailed</Code></Error>");
    }
    this.objects.set(path, body);
    return reply(200, "", this.store.versions ? { "x-amz-version-id": `v${this.requests.length}` } : {});
  }
}
