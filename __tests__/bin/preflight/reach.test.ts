import { thisMachine } from "../../../bin/lib/cluster/this-machine";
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
    jest.mocked(thisMachine.resolveZone).mockRejectedValue(createDnsError("ENOTFOUND"));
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
