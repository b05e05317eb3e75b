import type { ClusterFile } from "../../../constructs/config/cluster";
import { parseFile } from "../../../constructs/load";
import { good } from "../good";

type AccessRule = NonNullable<ClusterFile["access"]["rules"]>[number];

const from = ["198.51.100.0/24"];

describe.each(["amphora", "ovn"] as const)("load balancers of Services with the provider %s", (provider) => {
  const parse =
    (rule: AccessRule, securityGroups: readonly string[] = []) =>
    () =>
      parseFile({
        ...good,
        access: { ...good.access, rules: [rule] },
        workers: { general: { count: 1, flavor: "m1.large", securityGroups } },
        cloudProvider: { loadBalancers: { provider } },
      });

  test.each<AccessRule>([
    { protocol: "tcp", port: 30000, from },
    { protocol: "udp", port: 32767, from },
    { protocol: "tcp", port: 1, endPort: 65535, from },
    { protocol: 0, from },
  ])("are admitted by the rule %j", (rule) => {
    expect(parse(rule)).not.toThrow();
  });

  test.each<AccessRule>([
    { protocol: "tcp", port: 179, endPort: 29999, from },
    { protocol: "tcp", port: 32768, from },
    { protocol: "tcp", port: 30000 },
    { protocol: "icmp", from },
  ])("are refused with only the rule %j, unless a pool has security groups of its own", (rule) => {
    expect(parse(rule)).toThrow("access.nodePorts");
    expect(parse(rule, ["clients"])).not.toThrow();
  });
});
