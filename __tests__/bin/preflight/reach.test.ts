import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { thisMachine } from "../../../bin/lib/cluster/this-machine";
import { dns } from "../../../runtime/dns";
import { type Command, type ExecResult, programs } from "../../../runtime/exec";
import { matchAttention, matchNote, matchPassed, RUNNING_STATE, useTestbed } from "./support";

const testbed = useTestbed();
const { check } = testbed;

const HAPROXY = { flavor: "m1.small", image: "debian-12", keyPair: "demo" };
const createDnsError = (code: string) => Object.assign(new Error(`getaddrinfo ${code}`), { code });

describe("access", () => {
  const checkAccess = (network: string) =>
    check("access", { access: { kubernetesApi: [network], talosApi: [network], allowWorld: true } });

  test("preflight reports the example network of access before the first apply", async () => {
    expect(await checkAccess("192.0.2.0/24")).toEqual(matchAttention("the example 192.0.2.0/24 admits no client"));
  });

  test("preflight does not refuse the example network if this machine is in it", async () => {
    jest.mocked(thisMachine.listAddresses).mockReturnValue(["192.0.2.7"]);
    expect(await checkAccess("192.0.2.0/24")).toEqual(matchNote("not checked"));
  });

  test("preflight only warns about other documentation networks, which test clouds use", async () => {
    expect(await checkAccess("203.0.113.7/32")).toEqual(matchNote("only documentation networks are admitted"));
  });

  test("preflight passes access that has the address from which this machine reaches the cloud", async () => {
    jest.spyOn(thisMachine, "detectAddress").mockResolvedValue("10.1.2.3/32");
    expect(await checkAccess("10.0.0.0/8")).toEqual(
      matchPassed("admits 10.1.2.3/32, from which this machine reaches the cloud"),
    );
  });

  test("preflight warns about the list of access that lacks the address of this machine", async () => {
    jest.spyOn(thisMachine, "detectAddress").mockResolvedValue("10.1.2.3/32");
    const access = { kubernetesApi: ["10.0.0.0/8"], talosApi: ["10.0.0.0/8"], ssh: ["10.9.0.0/16"] };
    expect(await check("access", { access })).toEqual(matchNote("10.1.2.3/32, which is not in access.ssh;"));
  });

  test("preflight passes access for the world without knowing the address of this machine", async () => {
    expect(await checkAccess("0.0.0.0/0")).toEqual(matchPassed("admits every IPv4 address"));
  });

  test("preflight warns if access admits only IPv6, which this machine lacks", async () => {
    jest.mocked(thisMachine.listAddresses).mockReturnValue(["192.168.1.7", "fe80::1"]);
    const access = { kubernetesApi: ["fd00:1::/48"], talosApi: ["fd00:1::/48"] };
    const changes = { access, network: { name: "nodes" }, loadBalancer: { ...HAPROXY, ipv6: true } };
    expect(await check("access", changes)).toEqual(matchNote("this machine has no IPv6 address"));
  });
});

test("preflight says that APIs without a floating IP need a route, unless this machine is in their network", async () => {
  const network = { name: "nodes", cidr: "10.0.7.0/24" };
  expect(await check("route", { network })).toEqual(
    matchNote("not checked: whether this machine has a route to 10.0.7.0/24"),
  );
  jest.mocked(thisMachine.listAddresses).mockReturnValue(["10.0.7.9"]);
  expect(await check("route", { network })).toBeUndefined();
});

test("preflight passes a route to the nodes' network only if it is not the default route", async () => {
  const network = { name: "nodes", cidr: "10.0.7.0/24" };
  const routeByVpn = (address: string) => Promise.resolve(address.startsWith("10.0.7.") ? "10.8.0.3" : "192.168.1.7");
  jest.mocked(thisMachine.findSourceAddress).mockImplementation(routeByVpn);
  expect(await check("route", { network })).toEqual(
    matchPassed("this machine has a route to 10.0.7.0/24, from 10.8.0.3"),
  );
  expect(await check("route", { network: { ...network, cidr: "10.0.70.0/24" } })).toEqual(matchNote("not checked"));
  jest.mocked(thisMachine.findSourceAddress).mockRejectedValue(new Error("connect ENETUNREACH"));
  expect(await check("route", { network })).toEqual(matchNote("not checked"));
});

describe("an external load balancer", () => {
  const loadBalancer = { kind: "external" as const, addresses: ["10.2.0.5", "10.2.0.50"], sources: ["10.2.0.0/24"] };

  test("preflight passes an external load balancer whose addresses accept connections to both APIs", async () => {
    jest.mocked(thisMachine.accepts).mockResolvedValue(true);
    expect(await check("access", { loadBalancer })).toEqual(
      matchPassed("your load balancer accepts connections from this machine on ports 6443 and 50000"),
    );
  });

  test("preflight names a closed port of an external load balancer, and does not refuse it", async () => {
    jest
      .mocked(thisMachine.accepts)
      .mockImplementation((host, port) => Promise.resolve(host === "10.2.0.5" || port === 6443));
    expect(await check("access", { loadBalancer })).toEqual(
      matchNote("port 50000 of 10.2.0.50 accepts no connection yet"),
    );
  });

  test("preflight does not connect to an external load balancer that the apply reaches through a proxy", async () => {
    process.env["HTTPS_PROXY"] = "http://127.0.0.1:1";
    expect(await check("access", { loadBalancer })).toEqual(matchNote("not checked"));
    expect(thisMachine.accepts).not.toHaveBeenCalled();
  });
});

describe("the login at a bastion", () => {
  const loadBalancer = { ...HAPROXY, bastion: { host: "jump", user: "ops", port: 2222 } };
  const access = { kubernetesApi: ["10.0.0.0/8"], talosApi: ["10.0.0.0/8"], ssh: ["10.1.0.9/32"] };
  /** What OpenSSH 9.2 answers. */
  const FORWARDED = { status: 0, stdout: "SSH-2.0-OpenSSH_9.2p1 Debian-2+deb12u10\r\n" };
  const PROHIBITED = { status: 255, stderr: "stdio forwarding failed\r\n" };
  const DENIED = { status: 255, stderr: "ops@jump: Permission denied (publickey).\r\n" };

  const answerLogin = (answer: (call: Command) => Partial<ExecResult>) =>
    jest
      .mocked(programs.run)
      .mockImplementation((call) =>
        Promise.resolve({ status: 0, stdout: "", stderr: "", ...(call.args.includes("-W") ? answer(call) : {}) }),
      );

  test("preflight passes a bastion that forwards a connection, and whose address is in access.ssh", async () => {
    answerLogin(({ args }) =>
      args.join(" ").endsWith("-p 2222 -l ops -W 127.0.0.1:2222 -- jump") ? FORWARDED : DENIED,
    );
    expect(await check("bastion", { loadBalancer, access })).toEqual(
      matchPassed("the login as ops@jump works, and access.ssh admits 10.1.0.9"),
    );
  });

  test.each([
    ["refuses the key", DENIED, "warning: the login as ops@jump fails: ops@jump: Permission denied (publickey);"],
    ["does not answer", { status: "late" as const }, "warning: the login as ops@jump fails: ssh took longer"],
    ["ends the connection without forwarding anything", { status: 0 }, "warning: the login as ops@jump fails"],
    ["does not forward to itself", PROHIBITED, "not checked: whether jump forwards SSH to the load balancer"],
  ])("preflight does not pass a bastion that %s", async (_, answer, note) => {
    answerLogin(() => answer);
    expect(await check("bastion", { loadBalancer, access })).toEqual(matchNote(note));
  });

  test("preflight does not pass a bastion whose address is not in access.ssh", async () => {
    answerLogin(() => FORWARDED);
    expect(await check("bastion", { loadBalancer, access: { ...access, ssh: ["10.1.0.90/32"] } })).toEqual(
      matchNote("not checked: whether access.ssh admits the bastion, which has the address 10.1.0.9"),
    );
  });

  test("preflight logs in at a bastion with the apply's host keys, and stores no new one", async () => {
    const talosconfig = mkdtempSync(join(tmpdir(), "bastion-"));
    const knownHosts = join(talosconfig, "known_hosts");
    writeFileSync(knownHosts, "stored\n");
    let [seen, scratch] = ["", ""];
    answerLogin(({ directory = "" }) => {
      scratch = directory;
      seen = readFileSync(join(directory, "known_hosts"), "utf8");
      writeFileSync(join(directory, "known_hosts"), "new\n");
      return FORWARDED;
    });
    await check("bastion", { loadBalancer, access, directories: { talosconfig } });
    expect([seen, readFileSync(knownHosts, "utf8"), existsSync(scratch)]).toEqual(["stored\n", "stored\n", false]);
    rmSync(talosconfig, { recursive: true });
  });
});

describe("a record that is created outside OpenStack", () => {
  const changes = { domain: "k8s.corp.internal", dns: { kind: "external" as const } };
  /** Lets the resolver know these zones, and these other names. */
  const serve = (zones: readonly string[], others: readonly string[] = []) =>
    jest
      .mocked(dns.resolveZone)
      .mockImplementation((name) =>
        zones.includes(name)
          ? Promise.resolve({})
          : Promise.reject(createDnsError(others.includes(name) ? "ENODATA" : "ENOTFOUND")),
      );
  const publish = (exists: boolean) => {
    jest.mocked(dns.findServers).mockResolvedValue({ "ns.corp.internal": "10.3.0.53" });
    jest.spyOn(dns, "hasName").mockResolvedValue(exists);
  };

  test("preflight passes a domain that is a zone of its own for this machine's resolver", async () => {
    serve(["k8s.corp.internal"]);
    expect(await check("resolver", changes)).toEqual(matchPassed("this machine resolves k8s.corp.internal"));
  });

  test("preflight passes a domain that has other records in the zone above it", async () => {
    serve(["corp.internal"], ["k8s.corp.internal"]);
    publish(true);
    expect(await check("resolver", changes)).toEqual(matchPassed("this machine resolves k8s.corp.internal"));
  });

  test.each([
    [
      "lack the domain",
      () => {
        publish(false);
      },
    ],
    ["cannot be reached", () => undefined],
  ])("preflight lets no resolver cache a missing domain if the zone's name servers %s", async (_, setUp) => {
    serve(["corp.internal"]);
    setUp();
    expect(await check("resolver", changes)).toEqual(matchNote("not checked: whether this machine will resolve"));
    expect(jest.mocked(dns.resolveZone).mock.calls).toEqual([["corp.internal"]]);
  });

  test("preflight warns if this machine's resolver knows neither the domain nor a zone above it", async () => {
    serve([]);
    expect(await check("resolver", changes)).toEqual(
      matchNote("warning: this machine's resolver does not know k8s.corp.internal"),
    );
  });

  test("preflight does not take a resolver's timeout for a missing domain", async () => {
    jest.mocked(dns.resolveZone).mockRejectedValue(createDnsError("ETIMEOUT"));
    expect(await check("resolver", changes)).toEqual(
      matchNote("not checked: whether this machine resolves corp.internal"),
    );
  });
});

test("preflight warns about a proxy without printing it, until NO_PROXY has the cluster's name", async () => {
  process.env["HTTPS_PROXY"] = "http://ops:hunter2@127.0.0.1:1";
  const result = await check("proxy");
  expect(result).toEqual(matchNote("add demo.k8s.example.org and the load balancer's address to NO_PROXY"));
  expect(result?.text).not.toContain("hunter2");
  process.env["NO_PROXY"] = "demo.k8s.example.org";
  expect(await check("proxy")).toBeUndefined();
});

describe("names", () => {
  const loadBalancer = { ...HAPROXY, bastion: { host: "jump" } };
  const domain = "k8s.internal";

  test("preflight reports a bastion whose name does not exist, such as an alias of ssh's config", async () => {
    jest.mocked(thisMachine.resolveName).mockRejectedValue(createDnsError("ENOTFOUND"));
    expect(await check("bastion", { loadBalancer })).toEqual(matchAttention("cannot resolve jump", "~/.ssh/config"));
  });

  test("preflight does not take a resolver's silence for a missing name", async () => {
    jest.mocked(thisMachine.resolveName).mockRejectedValue(createDnsError("EAI_AGAIN"));
    expect(await check("bastion", { loadBalancer })).toEqual(
      matchNote("not checked: whether this machine resolves jump"),
    );
  });

  test("preflight warns about a zone that this machine's resolver does not know", async () => {
    jest.mocked(dns.resolveZone).mockRejectedValue(createDnsError("ENOTFOUND"));
    expect(await check("resolver", { domain })).toEqual(matchNote("resolver does not know the zone k8s.internal"));
  });

  test("preflight does not look up the name of a new cluster, whose absence a resolver would cache", async () => {
    expect(await check("resolver", { domain })).toEqual(matchPassed("this machine resolves k8s.internal"));
    expect(thisMachine.resolveName).not.toHaveBeenCalled();
  });

  test("preflight warns if this machine cannot resolve the name of a running cluster", async () => {
    testbed.cloud.objects.set(...RUNNING_STATE);
    jest.mocked(thisMachine.resolveName).mockRejectedValue(createDnsError("ENOTFOUND"));
    expect(await check("resolver", { domain })).toEqual(
      matchNote("warning: this machine cannot resolve demo.k8s.internal"),
    );
  });
});
