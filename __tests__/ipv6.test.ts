import { isDeepStrictEqual } from "node:util";
import { LoadBalancer } from "../constructs";
import type { ClusterFile } from "../constructs/config/cluster";
import { resolveFamilies } from "../constructs/config/families";
import { isPrivate, PRIVATE_ADDRESS } from "../constructs/config/ip";
import { configWarnings } from "../constructs/config/warnings";
import { reviewPlan } from "../constructs/review/review";
import { loadBalancer, buildPool } from "./support/clusters";
import { buildPlan } from "./support/plan";
import {
  findAll,
  resolveTestConfig,
  buildFile,
  getStepInput,
  findOnly,
  type StackJson,
  synth,
  synthCluster,
  decodeStepInput,
} from "./support/synth";

type File = Partial<ClusterFile>;

const [FOUR, SIX, INSIDE] = ["198.51.100.0/24", "2001:db8:1::/48", "10.9.0.0/24"];
const NAME = "demo.k8s.example.org";
const RULE = "openstack_networking_secgroup_rule_v2";
const HAPROXY = loadBalancer({ network: "default", ingress: { pool: "general" } });

const buildAccess = (...networks: string[]) => ({
  kubernetesApi: networks,
  talosApi: networks,
  ingress: ["0.0.0.0/0"],
});
const WITHOUT = {
  network: { name: "default" },
  loadBalancer: HAPROXY,
  access: buildAccess(FOUR),
  dns: { kind: "designate", wildcard: "apps" },
  workers: { general: buildPool({ count: 1 }) },
} satisfies File;
const WITH = {
  ...WITHOUT,
  loadBalancer: { ...HAPROXY, ipv6: true },
  access: { ...buildAccess(FOUR, SIX), ingress: ["0.0.0.0/0", "::/0"] },
} satisfies File;

const synthStack = (changes: File = {}) => synthCluster(buildFile({ ...WITH, ...changes }));
const [before, after] = [synthStack(WITHOUT), synthStack()];

const listIpv6Rules = (json: StackJson) =>
  Object.values(findAll(json, RULE))
    .filter((rule) => rule["ethertype"] === "IPv6" && rule["direction"] === "ingress")
    .map((rule) => {
      const group = /groups_([a-z-]+)_/.exec(String(rule["security_group_id"]))?.[1];
      return [group, rule["port_range_min"], rule["remote_ip_prefix"]].join(" ");
    })
    .sort();

const listRecords = (json: StackJson) =>
  Object.values(findAll(json, "openstack_dns_recordset_v2"))
    .map(({ name, type }) => [type, name].join(" "))
    .sort();

/** Resources of a stack that the second one lacks or changes, except for their order.  */
const listChangedResources = (a: StackJson, b: StackJson) =>
  Object.entries(a.resource ?? {}).flatMap(([type, bodies]) =>
    Object.entries(bodies).flatMap(([name, body]) =>
      isDeepStrictEqual({ ...body, depends_on: [] }, { ...findAll(b, type)[name], depends_on: [] })
        ? []
        : [type === "null_resource" ? name : type],
    ),
  );

describe("a cluster without loadBalancer.ipv6", () => {
  test("without loadBalancer.ipv6, the resolved config does not mention IPv6, so its hash is stable", () => {
    expect(JSON.stringify([resolveTestConfig(WITHOUT).loadBalancer, resolveTestConfig(WITHOUT).access])).not.toMatch(
      /ipv6/i,
    );
  });

  test("omitting loadBalancer.ipv6 gives the same stack as ipv6: false, with no IPv6 ingress or records", () => {
    const off = synthStack({ ...WITHOUT, loadBalancer: { ...HAPROXY, ipv6: false } });
    expect({ ...off, variable: {} }).toEqual({ ...before, variable: {} });
    expect(listIpv6Rules(before)).toEqual([]);
    expect(JSON.stringify(before)).not.toMatch(/v6only|AAAA |"AAAA"|ipv6Address|ipv6_addresses|has no IPv6/);
  });
});

describe("enabling loadBalancer.ipv6 on a running cluster", () => {
  const review = (from: File, to: File) => reviewPlan(buildPlan(buildFile(from), buildFile(to)), buildFile(to));
  const planned = (from: File, to: File) =>
    (buildPlan(buildFile(from), buildFile(to)).resource_changes ?? [])
      .filter(({ change }) => change.actions.join() !== "no-op")
      .map(({ type, address }) => (type === "null_resource" ? address : type));

  test.each([
    ["enabled", WITHOUT, WITH],
    ["disabled again", WITH, WITHOUT],
  ])("only rules, DNS records and the HAProxy configuration change when IPv6 is %s", (_, from, to) => {
    expect([...new Set(planned(from, to))].sort()).toEqual([
      "null_resource.a_records",
      "null_resource.apply_haproxy_config",
      "openstack_dns_recordset_v2",
      RULE,
    ]);
  });

  test("enabling IPv6 edits only the DNS gate, HAProxy, the bootstrap and a condition on the API port", () => {
    expect(listChangedResources(before, after).sort()).toEqual([
      "a_records",
      "apply_haproxy_config",
      "openstack_networking_port_v2",
      "talos_bootstrap",
    ]);
    const port = (json: StackJson) => findOnly(json, "openstack_networking_port_v2", "api_port");
    expect({ ...port(after), lifecycle: {} }).toEqual({ ...port(before), lifecycle: {} });
    expect(JSON.stringify(port(after)["lifecycle"])).toContain("has no IPv6 address");
    const locals = Object.keys(after.locals ?? {}).filter(
      (name) => !isDeepStrictEqual(after.locals?.[name], before.locals?.[name]),
    );
    expect(locals.map((name) => /haproxy-[a-z]+/.exec(name)?.[0])).toEqual(["haproxy-cfg", "haproxy-routes"]);
  });

  test("the review lists each port that IPv6 opens, and requires review.allow.apis for the new network", () => {
    const { access, refused } = review(WITHOUT, WITH);
    const opened = access.map(({ port, before, after }) => [port, ...after.filter((one) => !before.includes(one))]);
    expect(opened.map((row) => row.join(" ")).sort()).toEqual([
      `tcp 22 ${SIX}`,
      "tcp 443 ::/0",
      `tcp 50000 ${SIX}`,
      `tcp 6443 ${SIX}`,
      "tcp 80 ::/0",
    ]);
    expect(refused.map(({ word }) => word)).toEqual([`review.allow.apis: ["${SIX}"]`]);
    expect(review(WITHOUT, { ...WITH, review: { allow: { apis: ["2001:DB8:1:0::/48"] } } }).refused).toEqual([]);
  });

  test("the review refuses a new IPv6 network even if the APIs were open to all of IPv4", () => {
    const open = (file: typeof WITHOUT, ...more: string[]) => ({
      ...file,
      access: { ...buildAccess("0.0.0.0/0", ...more), allowWorld: true },
    });
    expect(review(open(WITHOUT), open(WITH, SIX)).refused.map(({ about }) => about)).toEqual([SIX]);
  });

  test("the review lists the AAAA records that disabling IPv6 removes", () => {
    expect(review(WITH, WITHOUT).refused.map(({ about, text }) => `${about}: ${text}`)).toEqual([
      `${NAME}: its AAAA record is removed`,
      `*.apps.${NAME}: its AAAA record is removed`,
    ]);
  });
});

describe("the firewall", () => {
  test("IPv6 rules open ports on the load balancer only, not on nodes", () => {
    expect(listIpv6Rules(after)).toEqual([
      `load-balancer 22 ${SIX}`,
      "load-balancer 443 ::/0",
      `load-balancer 50000 ${SIX}`,
      `load-balancer 6443 ${SIX}`,
      "load-balancer 80 ::/0",
    ]);
  });

  test("addresses for Services add no IPv6 rule for workers", () => {
    const json = synthStack({ cloudProvider: { loadBalancers: { kind: "cilium", addresses: 1 } } });
    expect(listIpv6Rules(json)).toEqual(listIpv6Rules(after));
  });

  test("IPv6 networks that differ only in letters get separate rules, in Neutron's notation", () => {
    const json = synthStack({ access: { ...buildAccess(FOUR), ssh: ["2001:DB8:000A:0::/48", "2001:db8:b::/48"] } });
    expect(listIpv6Rules(json)).toEqual(["load-balancer 22 2001:db8:a::/48", "load-balancer 22 2001:db8:b::/48"]);
  });
});

test("HAProxy binds a separate IPv6 socket on each port", () => {
  const [, text = ""] = Object.entries(after.locals ?? {}).find(([name]) => name.includes("haproxy-cfg")) ?? [];
  expect(text.match(/bind .*/g)).toEqual(
    [6443, 50000, 80, 443].flatMap((port) => [`bind :${port}`, `bind :::${port} v6only`]),
  );
});

describe("address families of DNS records", () => {
  const PRIVATE = { network: { name: "default", cidr: "10.68.0.0/22" } };
  const elsewhere = (keys: object) => ({ ...PRIVATE, loadBalancer: { ...WITH.loadBalancer, ...keys } });

  test.each<readonly [string, File, string, string]>([
    ["IPv4 and IPv6 clients", {}, "A AAAA", "A AAAA"],
    ["an IPv4-only ingress", { access: buildAccess(FOUR, SIX) }, "A AAAA", "A"],
    ["IPv4-only APIs", { access: { ...buildAccess(FOUR), ingress: ["::/0"] } }, "A", "AAAA"],
    ["IPv6-only APIs", { access: buildAccess(SIX) }, "AAAA", "A"],
    ["one API without IPv6", { access: { ...buildAccess(FOUR, SIX), talosApi: [FOUR] } }, "A", "A"],
    ["an API for each family", { access: { ...buildAccess(SIX), talosApi: [FOUR] } }, "A AAAA", "A"],
    ["a private address and public clients", PRIVATE, "AAAA", "AAAA"],
    ["a private address and private clients", { ...PRIVATE, access: buildAccess(INSIDE, SIX) }, "A AAAA", "A"],
    ["a floating IP in front of a private address", elsewhere({ floatingIpPool: "public" }), "A AAAA", "A AAAA"],
    ["a load balancer outside the private network", elsewhere({ network: "public" }), "A AAAA", "A AAAA"],
  ])("the API and wildcard names get the right record types with %s", (_, changes, ...expected) => {
    const { api, wildcard } = resolveFamilies(resolveTestConfig({ ...WITH, ...changes }));
    const types = [api, wildcard].map(({ ipv4, ipv6 }) => [ipv4 && "A", ipv6 && "AAAA"].filter(Boolean).join(" "));
    expect(types).toEqual(expected);
  });

  test("Designate records have each name's address family, and the DNS gate waits for that family", () => {
    const json = synthStack({ access: buildAccess(SIX) });
    expect(listRecords(json)).toEqual([`A *.apps.${NAME}.`, `AAAA ${NAME}.`]);
    const steps = findOnly(json, "null_resource", "a_records")["provisioner"] as readonly {
      readonly "local-exec": { readonly environment: { readonly STEP_INPUT: string } };
    }[];
    expect(steps.map((step) => decodeStepInput(step["local-exec"].environment.STEP_INPUT))).toMatchObject([
      { names: [NAME], addresses: [expect.stringContaining("> 0")] },
      { names: [`any.apps.${NAME}`], addresses: [expect.stringContaining("== 0")] },
    ]);
  });

  test.each<ClusterFile["dns"]>([
    { kind: "rfc2136", server: "192.0.2.53" },
    { kind: "command", script: "examples/dns/powerdns.sh" },
  ])("DNS of kind $kind gets separate resource instances for the A and the AAAA record", (dns) => {
    const each = findOnly(synthStack({ dns }), "terraform_data", "dns_records")["for_each"] as object;
    expect(Object.keys(each)).toEqual([`${NAME} A in k8s.example.org`, `${NAME} AAAA in k8s.example.org`]);
  });

  test("with external DNS, the gate waits for the IPv4 and IPv6 addresses of all load balancers", () => {
    const json = synthStack({
      dns: { kind: "external" },
      loadBalancer: { ...WITH.loadBalancer, count: 2, virtualAddress: false },
    });
    const { addresses, hint } = getStepInput(findOnly(json, "null_resource", "a_records"), "await-names");
    expect(addresses.map((address) => (address.includes("> 0") ? 6 : 4))).toEqual([4, 4, 6, 6]);
    expect(hint).toContain(NAME);
  });

  test("a warning appears when the APIs get no AAAA record, unless IPv6 is only for the ingress", () => {
    const warnings = (access: ClusterFile["access"]) =>
      configWarnings(resolveTestConfig({ ...WITH, access })).filter((text) => text.includes("AAAA"));
    expect(warnings({ ...WITH.access, talosApi: [FOUR] })).toEqual([
      expect.stringMatching(/^loadBalancer\.ipv6: .* add an IPv6 network to access\.talosApi$/),
    ]);
    expect([...warnings(WITH.access), ...warnings({ ...buildAccess(FOUR), ingress: ["::/0"] })]).toEqual([]);
  });
});

describe("SSH and the bootstrap", () => {
  const [IPV4, IPV6] = [/^\$\{\[for .* == 0\]\[0\]\}$/, /^\$\{concat\(sort/];

  test.each([
    ["IPv4 if the access lists have only IPv4", buildAccess(FOUR), IPV4],
    ["IPv6 if the access lists have only IPv6", buildAccess(SIX), IPV6],
    ["IPv4 if clients are in a private network", buildAccess(INSIDE, SIX), IPV4],
    [
      "IPv6 instead of a private address if clients are public",
      buildAccess(FOUR, SIX),
      /^\$\{length\(regexall.* \? concat\(sort/,
    ],
  ])("SSH and the bootstrap use %s", (_, access, expected) => {
    const json = synthStack({ access });
    const { host, ipv6Address } = getStepInput(
      findOnly(json, "null_resource", "apply_haproxy"),
      "configure-load-balancer",
    );
    expect(host).toMatch(expected);
    expect(ipv6Address).toMatch(IPV6);
    expect(getStepInput(findOnly(json, "null_resource", "talos_bootstrap"), "bootstrap").loadBalancer).toBe(host);
  });

  test("the PRIVATE_ADDRESS pattern and isPrivate agree on which addresses are private", () => {
    const addresses = [9, 10, 100, 101, 172, 192].flatMap((a) =>
      Array.from({ length: 256 }, (_, b) => `${a}.${b}.0.1`),
    );
    expect(addresses.filter((address) => new RegExp(PRIVATE_ADDRESS).test(address))).toEqual(
      addresses.filter(isPrivate),
    );
  });
});

describe("an external load balancer", () => {
  const external = (...addresses: string[]): File => ({
    loadBalancer: { kind: "external", addresses, sources: [INSIDE], ingress: { pool: "general" } },
  });

  test("an external load balancer's IPv6 address gets AAAA records, but no rules or certificate names", () => {
    const [was, json] = [
      synthStack({ ...WITHOUT, ...external("192.0.2.20") }),
      synthStack(external("2001:DB8::20", "192.0.2.20")),
    ];
    expect(listRecords(json)).toEqual([`A *.apps.${NAME}.`, `A ${NAME}.`, `AAAA *.apps.${NAME}.`, `AAAA ${NAME}.`]);
    expect(getStepInput(findOnly(json, "null_resource", "load_balancer"), "await-load-balancer").addresses).toEqual([
      "2001:db8::20",
      "192.0.2.20",
    ]);
    expect(listIpv6Rules(json)).toEqual([]);
    expect(json.locals).toEqual(was.locals);
    expect(listChangedResources(was, json).sort()).toEqual(["a_records", "load_balancer", "talos_bootstrap"]);
  });
});

test("the LoadBalancer construct refuses IPv6 access networks when it has no IPv6 address", () => {
  const props = { name: "demo", network: { networkId: "net", subnets: [], ready: [] }, securityGroupIds: [] };
  expect(() =>
    synth(
      (stack) =>
        new LoadBalancer(stack, "lb", { ...props, loadBalancer: { kind: "octavia" }, access: buildAccess(SIX) }),
    ),
  ).toThrow(`access.kubernetesApi[0]: ${SIX} is an IPv6 network, but the load balancer has no IPv6 address`);
});
