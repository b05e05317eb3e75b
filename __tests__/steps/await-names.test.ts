import { dns } from "../../runtime/dns";
import { awaitNames, type NamesInput } from "../../steps/await-names";
import { Operator } from "../support/operator";

const NAME = "demo.k8s.example.org";
const WILDCARD = `any.apps.${NAME}`;

let operator: Operator;
/** Answers of the resolver, and of name servers by their addresses. */
let resolver: Record<string, readonly string[]>;
let servers: Record<string, readonly string[]>;
/** Name servers by zone, and every query with the server that got it. */
let zones: Record<string, Readonly<Record<string, string>>>;
let queries: string[];

beforeEach(() => {
  operator = new Operator();
  [resolver, servers, zones, queries] = [{ [NAME]: ["192.0.2.10"] }, {}, {}, []];
  const filterByFamily = (family: number, addresses: readonly string[] = []) =>
    addresses.filter((address) => address.includes(":") === (family === 6));
  jest.spyOn(dns, "resolve").mockImplementation((name, family) => {
    queries.push(`resolver ${name}`);
    return Promise.resolve(filterByFamily(family, resolver[name]));
  });
  jest.spyOn(dns, "query").mockImplementation((server, name, family) => {
    queries.push(`${server} ${name}`);
    return Promise.resolve(filterByFamily(family, servers[server]));
  });
  jest.spyOn(dns, "findServers").mockImplementation((zone) => Promise.resolve(zones[zone] ?? {}));
});
afterEach(() => {
  operator.leave();
});

const wait = (changes: Partial<NamesInput> = {}) =>
  operator.run(() =>
    awaitNames({ names: [NAME], addresses: ["192.0.2.10"], hint: "", timeoutSeconds: 60, ...changes }),
  );

test("the DNS wait ends when the name resolves to the expected address", async () => {
  setImmediate(() => (resolver[NAME] = ["192.0.2.10"]));
  resolver[NAME] = [];
  expect(await wait()).toEqual({
    failure: undefined,
    output: expect.stringMatching(/demo\S+ to resolve to 192\.0\.2\.10: done after \d+s\n$/) as string,
  });
});

test.each([
  ["another address", ["192.0.2.99"], "192.0.2.99"],
  ["nothing", [], "no address"],
  ["the address and another one", ["192.0.2.10", "192.0.2.9"], "192.0.2.10,192.0.2.9"],
])("the DNS wait times out with a one-line error if the name resolves to %s", async (_name, result, seen) => {
  resolver[NAME] = result;
  expect((await wait()).failure).toBe(
    `${NAME} does not resolve to 192.0.2.10 after 60s: this machine's resolver returns ${seen}. Correct the record if it is wrong. If a resolver still caches an older answer, apply again later; timeouts.dns sets the timeout`,
  );
  expect(operator.seconds).toBe(60);
});

test("the DNS wait also requires the wildcard name to resolve", async () => {
  expect((await wait({ names: [NAME, WILDCARD] })).failure).toMatch(/^any\.apps\.demo\S* does not resolve to/);
  resolver[WILDCARD] = ["192.0.2.10"];
  expect(await wait({ names: [NAME, WILDCARD] })).toMatchObject({ failure: undefined });
});

describe("the zone's authoritative name servers", () => {
  test("authoritative name servers are queried before the resolver, which caches negative answers", async () => {
    zones["example.org"] = { "ns1.example.org": "192.0.2.53" };
    setImmediate(() => (servers["192.0.2.53"] = ["192.0.2.10"]));
    expect(await wait()).toMatchObject({ failure: undefined });
    expect(queries.lastIndexOf(`192.0.2.53 ${NAME}`)).toBeLessThan(queries.indexOf(`resolver ${NAME}`));
  });

  test("authoritative name servers are queried for at most half the timeout, to allow split-horizon DNS", async () => {
    zones["example.org"] = { "ns1.example.org": "192.0.2.53" };
    servers["192.0.2.53"] = ["192.0.2.99"];
    const { output, failure } = await wait();
    expect(output).toContain("the zone's name server ns1.example.org returns 192.0.2.99; from now on only");
    expect([failure, operator.seconds]).toEqual([undefined, 30]);
  });

  test("the DNS wait reports an authoritative name server that lacks the address, even if another has it", async () => {
    zones["example.org"] = { "ns1.example.org": "192.0.2.53", "ns2.example.org": "192.0.2.54" };
    servers["192.0.2.53"] = ["192.0.2.10"];
    expect((await wait()).output).toContain(
      "the zone's name server ns2.example.org returns no address; from now on only",
    );
  });

  test("the DNS wait does not use the name servers of a top-level domain", async () => {
    zones["org"] = { "a0.org": "192.0.2.53" };
    expect((await wait()).output).toContain("cannot be reached from here; only this machine's resolver is checked");
  });

  test("each name is checked on the name servers of its closest zone", async () => {
    zones["k8s.example.org"] = { "ns1.k8s.example.org": "192.0.2.52" };
    zones["example.org"] = { "ns1.example.org": "192.0.2.53" };
    zones["example.net"] = { "ns1.example.net": "192.0.2.54" };
    resolver["k8s.example.net"] = servers["192.0.2.52"] = servers["192.0.2.54"] = ["192.0.2.10"];
    expect(await wait({ names: [NAME, "k8s.example.net"] })).toMatchObject({ failure: undefined });
    expect(queries.filter((query) => !query.startsWith("resolver"))).toEqual([
      `192.0.2.52 ${NAME}`,
      "192.0.2.54 k8s.example.net",
    ]);
  });
});

test("a name with several addresses must resolve to all of them, in whatever order", async () => {
  resolver[NAME] = ["192.0.2.9", "192.0.2.10"];
  expect(await wait({ addresses: ["192.0.2.9"] })).toMatchObject({ failure: expect.any(String) as string });
  expect(await wait({ addresses: ["192.0.2.10", "192.0.2.9"] })).toMatchObject({ failure: undefined });
});

test("the DNS wait ignores records of an IP family that it does not expect", async () => {
  resolver[NAME] = ["192.0.2.10", "2001:db8::1"];
  for (const addresses of [["192.0.2.10"], ["192.0.2.10", "2001:db8::1"], ["2001:db8::1"]]) {
    expect(await wait({ addresses })).toMatchObject({ failure: undefined });
  }
  resolver[NAME] = ["192.0.2.10"];
  expect((await wait({ addresses: ["192.0.2.10", "2001:db8::1"] })).failure).toContain("resolver returns 192.0.2.10.");
});

test("the DNS wait first prints the records to create by hand", async () => {
  expect((await wait({ hint: "records must have" })).output).toMatch(/^records must have 192\.0\.2\.10\n/);
});

test("with manual DNS records, a leftover record of the other IP family causes a warning", async () => {
  resolver[NAME] = ["192.0.2.10", "2001:db8::1"];
  expect((await wait()).output).not.toContain("warning");
  expect(await wait({ hint: "create it" })).toEqual({
    failure: undefined,
    output: expect.stringContaining(`warning: ${NAME} also resolves to 2001:db8::1; remove that record`) as string,
  });
});
