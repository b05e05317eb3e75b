import { Resolver } from "node:dns/promises";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { loadBalancer } from "../../support/clusters";
import { matchAttention, useTestbed, matchPassed } from "./support";

const testbed = useTestbed();

const BOTH = ["198.51.100.0/24", "2001:db8:1::/48"];
const IPV6: Partial<ClusterFile> = {
  network: { name: "nodes" },
  loadBalancer: loadBalancer({ ipv6: true }),
  access: { kubernetesApi: BOTH, talosApi: BOTH },
};
const check = (name: string, changes: Partial<ClusterFile> = {}) => testbed.check(name, { ...IPV6, ...changes });

/** Gives the network an IPv4 subnet, and IPv6 ones of these modes. */
function stubSubnets(...modes: readonly string[]): void {
  const subnets = [
    { id: "s4", name: "lan", network_id: "n2", ip_version: 4 },
    ...modes.map((mode) => ({ id: mode, network_id: "n2", ip_version: 6, ipv6_address_mode: mode })),
  ];
  testbed.cloud.answers.set("/network/v2.0/subnets", { subnets });
}

test("a load balancer with IPv6 needs an IPv6 subnet in its network", async () => {
  stubSubnets();
  expect(await check("networks")).toEqual(
    matchAttention("network nodes has no IPv6 subnet", "remove loadBalancer.ipv6"),
  );
  stubSubnets("dhcpv6-stateful");
  expect(await check("networks")).toEqual(matchPassed("nodes"));
});

test("with network.subnet set, an IPv6 load balancer needs SLAAC or loadBalancer.network", async () => {
  const network = { name: "nodes", subnet: "lan" };
  stubSubnets("dhcpv6-stateful");
  expect(await check("networks", { network })).toEqual(
    matchAttention("no subnet with SLAAC", "set loadBalancer.network to nodes"),
  );
  const advised = loadBalancer({ ipv6: true, network: "nodes" });
  expect(await check("networks", { network, loadBalancer: advised })).toEqual(matchPassed("nodes"));
  stubSubnets("slaac");
  expect(await check("networks", { network })).toEqual(matchPassed("nodes"));
});

test("an existing Designate record conflicts only with a new record of the same type", async () => {
  const record = (type: string, address: string) => ({
    id: `id-${type}`,
    name: "demo.k8s.example.org.",
    type,
    records: [address],
  });
  const access = { kubernetesApi: ["2001:db8:1::/48"], talosApi: ["2001:db8:1::/48"] };
  const path = "/dns/v2/zones/z1/recordsets";
  testbed.cloud.answers.set(path, { recordsets: [record("A", "192.0.2.9")] });
  expect(await check("DNS", { access })).toEqual(matchPassed("zone k8s.example.org"));
  testbed.cloud.answers.set(path, { recordsets: [record("A", "192.0.2.9"), record("AAAA", "2001:db8::9")] });
  expect(await check("DNS", { access })).toEqual(
    matchAttention("is taken: AAAA 2001:db8::9", "delete k8s.example.org. id-AAAA"),
  );
});

test("an existing AAAA record on an RFC 2136 server conflicts with a new IPv6 cluster", async () => {
  const soa = { nsname: "ns", hostmaster: "ops", serial: 1, refresh: 1, retry: 1, expire: 1, minttl: 1 };
  jest.spyOn(Resolver.prototype, "resolveSoa").mockResolvedValue(soa);
  jest.spyOn(Resolver.prototype, "resolve4").mockResolvedValue([]);
  jest.spyOn(Resolver.prototype, "resolve6").mockResolvedValue(["2001:db8::9"]);
  expect(await check("DNS", { dns: { kind: "rfc2136", server: "127.0.0.1" } })).toEqual(
    matchAttention("is taken: AAAA 2001:db8::9"),
  );
});
