import type { ClusterFile } from "../../constructs/config/cluster";
import type { IApiEndpoint } from "../../constructs/contracts";
import { ClusterDns } from "../../constructs/dns";
import { parseConfig } from "../../constructs/load";
import { good } from "../config/good";
import {
  listAddresses,
  findAll,
  type Body,
  resolveTestConfig,
  getBlockName,
  getStepInput,
  findOnly,
  type StackJson,
  synth,
} from "../support/synth";

const RECORD = "openstack_dns_recordset_v2";
const DATA = "terraform_data";
const NSUPDATE = { kind: "rfc2136", zone: "example.org", server: "192.0.2.53:5353", keyFile: "keys/tsig.key" } as const;
const COMMAND = { kind: "command", zone: "example.org", script: "examples/dns/powerdns.sh" } as const;

const synthRecords = (dns: ClusterFile["dns"], addresses = ["192.0.2.10"]): StackJson =>
  synth((stack) => {
    new ClusterDns(stack, "dns", {
      dns: resolveTestConfig({ dns }).dns,
      name: "demo.k8s.example.org",
      endpoint: { addresses, nodeAddress: "10.0.0.10" },
      timeoutSeconds: 60,
    });
  });

/** The null_resource of that id below `dns`; the gate has no id of its own. */
const getBlock = (json: StackJson, id: string): Body => findOnly(json, "null_resource", `dns_${id}_`);
const getGateName = (json: StackJson) =>
  Object.keys(findAll(json, "null_resource")).find((name) => /^dns_[0-9A-F]{8}$/.test(name)) ?? "";
const getGate = (json: StackJson): Body => findAll(json, "null_resource")[getGateName(json)] ?? {};

describe.each([
  ["in Designate", { kind: "designate", zone: "example.org", ttl: 300 }],
  ["created by nsupdate", { ...NSUPDATE, ttl: 300 }],
  ["created by a script", { ...COMMAND, ttl: 300 }],
  ["external", { kind: "external" }],
] as const)("when the record is %s", (_name, dns) => {
  test("the DNS gate waits, with a timeout, until the name resolves to the address", () => {
    expect(getStepInput(getGate(synthRecords(dns)), "await-names")).toMatchObject({
      names: ["demo.k8s.example.org"],
      addresses: ["192.0.2.10"],
      timeoutSeconds: 60,
    });
  });

  test("the DNS gate runs again when the name or the address changes", () => {
    expect(getGate(synthRecords(dns))["triggers"]).toMatchObject({
      name: "demo.k8s.example.org",
      address: "192.0.2.10",
    });
  });

  test("the DNS gate waits for all addresses of the endpoint", () => {
    const addresses = ["192.0.2.10", "192.0.2.11"];
    expect(getStepInput(getGate(synthRecords(dns, addresses)), "await-names").addresses).toEqual(addresses);
  });

  test("the DNS gate also waits for dns.names, and runs again when they change", () => {
    const names = ["api.example.org", "k8s.example.net"];
    const more = getGate(synthRecords({ ...dns, names }));
    expect(getStepInput(more, "await-names").names).toEqual(["demo.k8s.example.org", ...names]);
    expect(more["triggers"]).toMatchObject({ names: "api.example.org k8s.example.net" });
    // What a cluster has that exists already.
    expect(getGate(synthRecords(dns))["triggers"]).not.toHaveProperty("names");
  });
});

describe("when the record is in Designate", () => {
  const json = () => synthRecords({ kind: "designate", zone: "example.org", ttl: 300 });

  test("the Designate record is created in the zone, with a trailing dot in its name", () => {
    expect(findOnly(json(), "data.openstack_dns_zone_v2")).toEqual({ name: "example.org." });
    expect(findOnly(json(), RECORD)).toMatchObject({
      zone_id: `\${data.openstack_dns_zone_v2.${getBlockName(json(), "data.openstack_dns_zone_v2")}.id}`,
      name: "demo.k8s.example.org.",
      type: "A",
      ttl: 300,
      records: ["192.0.2.10"],
    });
  });

  test("the provider does not wait for the Designate record, which it would forget if interrupted", () => {
    expect(findOnly(json(), RECORD)["disable_status_check"]).toBe(true);
  });

  test("the DNS gate depends on the Designate record", () => {
    expect(getGate(json())["depends_on"]).toEqual([`${RECORD}.${getBlockName(json(), RECORD)}`]);
  });

  test("a wildcard gets a separate Designate record", () => {
    const both = synthRecords({ kind: "designate", zone: "example.org", wildcard: "apps" });
    expect(Object.values(findAll(both, RECORD)).map(({ name }) => name)).toEqual([
      "demo.k8s.example.org.",
      "*.apps.demo.k8s.example.org.",
    ]);
    expect(getGate(both)["depends_on"]).toHaveLength(2);
  });

  test("the Designate record of an extra name keeps its resource address when other names are added", () => {
    const address = (names: string[]) =>
      getBlockName(synthRecords({ kind: "designate", zone: "example.org", names }), RECORD, "api");
    expect(address(["api.example.org"])).toBe(address(["b.example.org", "api.example.org", "api.example.net"]));
  });

  test("IPv6 addresses get a separate AAAA record in Designate", () => {
    const both = synthRecords({ kind: "designate", zone: "example.org" }, ["192.0.2.10", "2001:db8::1", "192.0.2.11"]);
    const made = Object.values(findAll(both, RECORD)).map(({ type, records }) => [type, records]);
    expect(Object.fromEntries(made)).toEqual({ A: ["192.0.2.10", "192.0.2.11"], AAAA: ["2001:db8::1"] });
  });
});

describe.each([
  [
    "created by nsupdate",
    NSUPDATE,
    { SERVER: "192.0.2.53:5353", KEY_FILE: "../../../keys/tsig.key" },
    { server: "192.0.2.53:5353", keyFile: "../../../keys/tsig.key", program: "" },
  ],
  [
    "created by a script",
    COMMAND,
    { DIRECTORY: "../../..", PROGRAM: "examples/dns/powerdns.sh", CALL_SECONDS: "60" },
    { server: "", directory: "../../..", program: "examples/dns/powerdns.sh", callSeconds: "60" },
  ],
] as const)("when the record is %s", (_name, dns, kindValues, service) => {
  const common = { ZONE: "example.org", TTL: "60", ...kindValues };

  test("the state keeps what is needed to remove a DNS record: file paths, but no file contents", () => {
    expect(findOnly(synthRecords(dns), DATA)).toMatchObject({
      for_each: {
        "demo.k8s.example.org A in example.org": {
          NAME: "demo.k8s.example.org",
          TYPE: "A",
          ADDRESSES: "192.0.2.10",
          ...common,
        },
      },
      input: "${each.value}",
    });
  });

  test("each DNS name gets one resource instance per record type", () => {
    const json = synthRecords({ ...dns, wildcard: "apps", names: ["api.example.org", "k8s.example.net"] }, [
      "192.0.2.10",
      "2001:db8::1",
    ]);
    expect(Object.keys(findOnly(json, DATA)["for_each"] as object)).toEqual(
      ["*.apps.demo.k8s.example.org", "api.example.org", "demo.k8s.example.org"].flatMap((name) => [
        `${name} A in example.org`,
        `${name} AAAA in example.org`,
      ]),
    );
  });

  test("the steps that create and remove a DNS record both read their input from the state", () => {
    const body = findOnly(synthRecords(dns), DATA);
    const provisioners = body["provisioner"] as readonly { readonly "local-exec": object }[];
    expect(provisioners.map((one) => one["local-exec"])).toEqual([
      expect.not.objectContaining({ when: expect.anything() as unknown }),
      expect.objectContaining({ command: "remove-dns-record", when: "destroy" }),
    ]);
    const stored = getStepInput(body, "create-dns-record");
    expect(getStepInput(body, "remove-dns-record")).toEqual(stored);
    const fromState = (key: string) => `\${try(self.input.${key}, self.triggers_replace.${key}, "")}`;
    expect(stored.record).toEqual({
      name: fromState("NAME"),
      type: fromState("TYPE"),
      addresses: `\${compact(split(" ", ${fromState("ADDRESSES").slice(2, -1)}))}`,
    });
    const serviceValues = Object.values(stored.service).filter((value) => value !== "");
    expect(serviceValues.sort()).toEqual(Object.keys(common).map(fromState).sort());
  });

  test("a separate resource updates DNS records in place when any of their values changes", () => {
    const update = getBlock(synthRecords({ ...dns, wildcard: "apps" }, ["192.0.2.10", "192.0.2.11"]), "update");
    expect(update["triggers"]).toEqual({
      RECORDS: "demo.k8s.example.org A 192.0.2.10 192.0.2.11\n*.apps.demo.k8s.example.org A 192.0.2.10 192.0.2.11",
      ...common,
    });
    const names = ["demo.k8s.example.org", "*.apps.demo.k8s.example.org"];
    expect(getStepInput(update, "update-dns-records")).toMatchObject({
      records: names.map((name) => ({ name, type: "A", addresses: ["192.0.2.10", "192.0.2.11"] })),
      service: { zone: "example.org", ttl: "60", ...service },
    });
  });

  test("the DNS gate and the update depend on the records, so a destroy removes the records last", () => {
    const json = synthRecords(dns);
    const made = `${DATA}.${getBlockName(json, DATA)}`;
    const update = `null_resource.${getBlockName(json, "null_resource", "dns_update_")}`;
    expect(getGate(json)["depends_on"]).toEqual([made, update]);
    expect(getBlock(json, "update")["depends_on"]).toEqual([made]);
  });
});

test("parseConfig refuses a dns.script that does not exist", () => {
  const dns = { ...COMMAND, script: "dns/records.sh" };
  expect(() => parseConfig({ ...good, dns })).toThrow("dns.script: file dns/records.sh does not exist");
});

test("nsupdate gets no key when dns.keyFile is not set", () => {
  const { kind, zone, server } = NSUPDATE;
  expect(getBlock(synthRecords({ kind, zone, server }), "update")["triggers"]).toMatchObject({ KEY_FILE: "" });
});

// Replaced, they would remove the records in between.
test("the nsupdate records of earlier releases are moved to their new addresses, not replaced", () => {
  const json = synthRecords({ ...NSUPDATE, wildcard: "apps", names: ["api.example.org"] });
  const made = `${DATA}.${getBlockName(json, DATA)}`;
  expect(json.moved).toEqual([
    { from: "null_resource.dns_record_1B7E4516", to: `${made}["demo.k8s.example.org A in example.org"]` },
    {
      from: "null_resource.dns_wildcard-record_C492D19F",
      to: `${made}["*.apps.demo.k8s.example.org A in example.org"]`,
    },
  ]);
  expect(synthRecords(COMMAND).moved).toBeUndefined();
});

test("external DNS creates no resource except the DNS gate", () => {
  expect(listAddresses(synthRecords({ kind: "external" })).filter((address) => !address.startsWith("local."))).toEqual([
    `null_resource.${getGateName(synthRecords({ kind: "external" }))}`,
  ]);
});

test("the DNS gate's hint lists the records that the user must create", () => {
  const hint = (dns: ClusterFile["dns"]) => getStepInput(getGate(synthRecords(dns)), "await-names").hint;
  expect(hint({ kind: "external", wildcard: "apps" })).toMatch(
    /: demo\.k8s\.example\.org and \*\.apps\.demo\.k8s\.example\.org must resolve to$/,
  );
  expect(hint({ kind: "designate" })).toBe("");
  // Of more names, those that the zone does not hold.
  const names = ["api.example.org", "badexample.org", "k8s.example.net"];
  expect(hint({ kind: "designate", zone: "example.org", names })).toMatch(
    /: badexample\.org and k8s\.example\.net must resolve to$/,
  );
});

describe("when the cluster has no name", () => {
  const build = (endpoint: IApiEndpoint) => {
    let hosts: unknown;
    const json = synth((stack) => {
      const { host, nodeHost, nodeAddresses, certificateNames, done } = new ClusterDns(stack, "dns", {
        dns: resolveTestConfig({ dns: { kind: "none" } }).dns,
        name: "demo",
        endpoint,
        timeoutSeconds: 60,
      });
      hosts = { host, nodeHost, nodeAddresses, certificateNames, done };
    });
    return { json, hosts };
  };

  test("with dns.kind none, addresses replace the name, and nothing is created or awaited", () => {
    const { json, hosts } = build({ addresses: ["192.0.2.10"], nodeAddress: "10.0.0.10" });
    expect(hosts).toEqual({
      host: "192.0.2.10",
      nodeHost: "10.0.0.10",
      nodeAddresses: [],
      certificateNames: ["192.0.2.10", "10.0.0.10"],
      done: [],
    });
    expect(listAddresses(json)).toEqual([]);
  });
});
