import type { IncomingHttpHeaders } from "node:http";
import { CloudStub, type StubResponse } from "../../__tests__/support/cloud-stub";

/** Attributes of the one resource of each kind that a lookup finds, by the last part of its path. */
const FOUND: Readonly<Record<string, object>> = {
  networks: { subnets: ["subnets-id"], port_security_enabled: true, mtu: 1500 },
  subnets: { network_id: "networks-id", ip_version: 4, cidr: "10.20.0.0/24", gateway_ip: "10.20.0.1" },
  routers: { external_gateway_info: { network_id: "networks-id" } },
  floatingips: { floating_ip_address: "198.51.100.7" },
  "security-groups": {},
  images: { status: "active", created_at: "2026-01-01T00:00:00Z", updated_at: "2026-01-01T00:00:00Z" },
  zones: {},
};

/** A cloud on loopback that has whatever a stack looks up, and no cluster. So the examples plan as they are shipped. */
export class AnyCloud extends CloudStub {
  /** Name of the project of every login. */
  public set project(name: string) {
    this.grants.set("", { project: { id: "p1", name, domain: { id: "default" } } });
  }

  public override respond(method: string, url: string, headers: IncomingHttpHeaders = {}, body = ""): StubResponse {
    const { pathname, searchParams } = new URL(url, this.url);
    const kind = pathname.split("/").at(-1) ?? "";
    const reply = (content: object) => ({ status: 200, headers: JSON_TYPE, text: JSON.stringify(content) });
    // The guard looks for the ports and subnets of a cluster, in its project.
    if (kind === "ports" || (kind === "subnets" && searchParams.has("tenant_id"))) return reply({ [kind]: [] });
    if (Object.hasOwn(FOUND, kind)) {
      const found = { id: `${kind}-id`, name: searchParams.get("name") ?? kind, ...FOUND[kind] };
      return reply({ [kind.replace("-", "_")]: [found] });
    }
    const response = super.respond(method, url, headers, body || "{}");
    if (pathname.startsWith("/s3/")) return response;
    // The stub knows only logins; the provider also reads its token back.
    const status = method === "GET" && kind === "tokens" ? 200 : response.status;
    return { ...response, status, headers: { ...response.headers, ...JSON_TYPE } };
  }
}

const JSON_TYPE = { "content-type": "application/json" };
