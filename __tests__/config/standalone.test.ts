import { dns } from "../../constructs/config/sections/dns";
import { createStandaloneContext, parseSection } from "../../constructs/config/standalone";

const parse = (raw: object) => parseSection("dns", dns, raw, createStandaloneContext("api.example.org"));

test("a dns section parsed without a cluster derives its defaults from the DNS name", () => {
  expect(parse({ kind: "designate" })).toMatchObject({ zone: "example.org", ttl: 60, made: ["api.example.org"] });
});

test.each([
  [{ kind: "designate", ttl: 0 }, "api.example.org  dns.ttl: must be at least 1"],
  [{ kind: "rfc2136", server: "ns1:0" }, "api.example.org  dns.server: must be host or host:port"],
  [{ kind: "designate", zone: "${var.zone}" }, 'api.example.org  dns.zone: must not contain "${"'],
] as const)("a dns section parsed without a cluster is refused with %j", (raw, message) => {
  expect(() => parse(raw)).toThrow(message);
});
