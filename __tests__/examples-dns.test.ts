import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { ROOT } from "./support/root";

const NAME = "demo.k8s.example.org";
const KEY = "key-of-the-service";

/** What a service keeps: addresses by name and type. */
type Records = Map<string, readonly string[]>;

/** A service's API, as far as the example speaks it: the answer to a request, or undefined for one that it refuses. */
type Api = (records: Records, method: string, url: URL, body: unknown) => unknown;

const powerDns: Api = (records, method, { pathname, searchParams }, body) => {
  if (pathname !== "/zones/example.org.") return undefined;
  if (method === "GET") {
    const name = `${searchParams.get("rrset_name") ?? ""} ${searchParams.get("rrset_type") ?? ""}`;
    return { rrsets: [{ records: records.get(name)?.map((content) => ({ content, disabled: false })) ?? [] }] };
  }
  const { rrsets } = body as {
    rrsets: { name: string; type: string; changetype: string; records: { content: string }[] }[];
  };
  for (const { name, type, changetype, records: desired } of rrsets) {
    if (changetype === "DELETE") records.delete(`${name} ${type}`);
    else
      records.set(
        `${name} ${type}`,
        desired.map(({ content }) => content),
      );
  }
  return {};
};

const cloudflare: Api = (records, method, { pathname, searchParams }, body) => {
  if (pathname === "/zones") return searchParams.get("name") === "example.org" ? [{ id: "z" }] : [];
  if (method === "GET") {
    return [...records].flatMap(([key, addresses]) => {
      const [name, type] = key.split(" ");
      return addresses.map((content) => ({ id: `${key} ${content}`, name: name?.replace(/\.$/, ""), type, content }));
    });
  }
  const { deletes, posts } = body as {
    deletes: { id: string }[];
    posts: { name: string; type: string; content: string }[];
  };
  for (const { id } of deletes) records.delete(id.split(" ").slice(0, 2).join(" "));
  for (const { name, type, content } of posts) {
    const key = `${name}. ${type}`;
    records.set(key, [...(records.get(key) ?? []), content]);
  }
  return {};
};

/** Does what curl does with the options of the example, on machines that have none. */
const CURL = `#!/usr/bin/env node
const [options, rest] = [{}, process.argv.slice(2)];
while (rest.length > 1) {
  const key = rest.shift();
  if (!["--fail", "--silent", "--show-error"].includes(key)) options[key] = rest.shift();
}
const [, name, value] = /^header = "([^:]+): (.*)"/.exec(require("node:fs").readFileSync(0, "utf8"));
const { request } = require("node:http");
request(rest[0], { method: options["--request"], headers: { [name]: value } }, (answer) => {
  if (answer.statusCode < 400) return answer.pipe(process.stdout);
  console.error("curl: (22) The requested URL returned error: " + answer.statusCode);
  process.exitCode = 22;
}).end(options["--data"]);
`;

describe.each([
  ["powerdns.sh", powerDns, "PDNS_API_URL", "PDNS_API_KEY"],
  ["cloudflare.mjs", cloudflare, "CLOUDFLARE_API_URL", "CLOUDFLARE_API_TOKEN"],
])("examples/dns/%s", (script, api, url, key) => {
  const records: Records = new Map();
  let server: Server;
  let bin: string;

  beforeAll(async () => {
    bin = mkdtempSync(join(tmpdir(), "curl-"));
    writeFileSync(join(bin, "curl"), CURL, { mode: 0o755 });
    server = createServer((request, response) => {
      const chunks: Buffer[] = [];
      request.on("data", (chunk: Buffer) => chunks.push(chunk));
      request.on("end", () => {
        const text = Buffer.concat(chunks).toString();
        const { method = "", headers } = request;
        const isKnown = [headers["x-api-key"], headers.authorization].some((given) => String(given).endsWith(KEY));
        const at = new URL(request.url ?? "", "http://stub");
        const result = isKnown ? api(records, method, at, text === "" ? undefined : JSON.parse(text)) : undefined;
        response.statusCode = result === undefined ? 403 : 200;
        const errors = result === undefined ? [{ code: 9109, message: "Invalid access token" }] : [];
        response.end(JSON.stringify(api === powerDns ? result : { success: result !== undefined, errors, result }));
      });
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  });
  beforeEach(() => {
    records.clear();
  });
  afterAll(() => {
    server.close();
    rmSync(bin, { recursive: true });
  });

  const call = (action: string, addresses: string, secret = KEY) =>
    new Promise<readonly [ok: boolean, last: string]>((resolve) => {
      const env = {
        PATH: [bin, dirname(process.execPath), process.env["PATH"]].join(delimiter),
        DNS_ACTION: action,
        DNS_NAME: NAME,
        DNS_TYPE: "A",
        DNS_ADDRESSES: addresses,
        DNS_TTL: "60",
        DNS_ZONE: "example.org",
        [url]: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
        [key]: secret,
      };
      execFile(join(ROOT, "examples", "dns", script), { env }, (error, stdout, stderr) => {
        resolve([error === null, (stdout + stderr).trimEnd().split("\n").at(-1) ?? ""]);
      });
    });
  const getAddresses = () => [...(records.get(`${NAME}. A`) ?? [])].sort();

  test("the example DNS script creates, updates and deletes a record, and create and delete are idempotent", async () => {
    for (const [action, addresses, expected] of [
      ["create", "192.0.2.11 192.0.2.10", ["192.0.2.10", "192.0.2.11"]],
      ["create", "192.0.2.11 192.0.2.10", ["192.0.2.10", "192.0.2.11"]],
      ["update", "192.0.2.12", ["192.0.2.12"]],
      ["delete", "192.0.2.12", []],
      ["delete", "192.0.2.12", []],
    ] as const) {
      const [ok, last] = await call(action, addresses);
      expect([action, ok, last, getAddresses()]).toEqual([action, true, expect.any(String), expected]);
    }
  });

  test("the example DNS script reports a record with other addresses and leaves it unchanged", async () => {
    records.set(`${NAME}. A`, ["203.0.113.9"]);
    expect(await call("create", "192.0.2.10")).toEqual([false, expect.stringContaining("203.0.113.9 already")]);
    expect(await call("delete", "192.0.2.10")).toEqual([true, "unchanged, since it has 203.0.113.9 now"]);
    expect(getAddresses()).toEqual(["203.0.113.9"]);
  });

  test("the example DNS script fails with the reason when the service rejects its key", async () => {
    expect(await call("create", "192.0.2.10", "wrong")).toEqual([
      false,
      expect.stringMatching(/returned error: 403$|^Invalid access token \(9109\)$/),
    ]);
  });
});
