import type { ClusterFile } from "../../../constructs/config/cluster";
import { buildFirewallInputs, buildOwnRules } from "../../../constructs/openstack/firewall/inputs";
import {
  type GroupName,
  GROUPS,
  type FirewallRule,
  type FirewallInputs,
  buildFirewallRules,
} from "../../../constructs/openstack/firewall/rules";
import { good } from "../../config/good";
import { buildPool } from "../../support/clusters";
import { resolveTestConfig } from "../../support/synth";

const ACCESS = {
  kubernetesApi: ["192.0.2.0/24"],
  talosApi: ["198.51.100.0/24"],
  ssh: ["203.0.113.0/24"],
  ingress: ["192.0.2.128/25"],
};
const INGRESS = { httpNodePort: 30080, httpsNodePort: 30443 };
const listRules = (changes: Partial<FirewallInputs> = {}) =>
  buildFirewallRules({ access: ACCESS, cni: "cilium", loadBalancer: "security-group", ...changes });
const listIngressRules = (changes: Partial<FirewallInputs> = {}) =>
  listRules(changes).filter((rule) => rule.direction === "ingress");

/** A rule as a firewall's table would have it. */
const formatRule = ({ group, protocol, ports, remote }: FirewallRule) =>
  `${group} ${protocol ?? "any"}${ports === undefined ? "" : ` ${[...new Set(ports)].join("-")}`} from ${"cidr" in remote ? remote.cidr : remote.group}`;

const listGroupRules = (group: GroupName, changes: Partial<FirewallInputs> = {}) =>
  listIngressRules(changes)
    .filter((rule) => rule.group === group)
    .map(formatRule);

const WORLD = /^0\.0\.0\.0\/0$|^::\/0$/;
const EXTERNAL = { cidrs: ["10.9.0.0/24"] };
const VARIANTS: readonly (readonly [string, FirewallInputs])[] = (["cilium", "flannel", "none"] as const).flatMap(
  (cni) => {
    const own = { access: ACCESS, cni, loadBalancer: "security-group" } as const;
    const external = { ...own, loadBalancer: EXTERNAL };
    return [
      [cni, own] as const,
      [`${cni} with ingress`, { ...own, ingress: INGRESS }] as const,
      [`${cni} behind an external load balancer`, external] as const,
      [`${cni} with ingress behind an external load balancer`, { ...external, ingress: INGRESS }] as const,
    ];
  },
);

test.each(VARIANTS)("every firewall rule for %s has a remote network or a known remote group", (_name, inputs) => {
  for (const { remote } of buildFirewallRules(inputs)) {
    const [kind, value] = "cidr" in remote ? ["network", remote.cidr] : ["group", remote.group];
    expect([kind, value === ""]).toEqual([kind, false]);
    if (kind === "group") expect(Object.keys(GROUPS)).toContain(value);
  }
});

test.each(VARIANTS)("no ingress rule is open to the whole internet for %s", (_name, inputs) => {
  const open = buildFirewallRules(inputs).filter(
    ({ direction, remote }) => direction === "ingress" && "cidr" in remote && WORLD.test(remote.cidr),
  );
  expect(open).toEqual([]);
});

test("0.0.0.0/0 in an access list opens only that list's port", () => {
  const open = listIngressRules({ access: { ...ACCESS, kubernetesApi: ["0.0.0.0/0"] } }).filter(
    ({ remote }) => "cidr" in remote && WORLD.test(remote.cidr),
  );
  expect(open.map(formatRule)).toEqual(["load-balancer tcp 6443 from 0.0.0.0/0"]);
});

test.each(VARIANTS.filter(([, { loadBalancer }]) => loadBalancer === "security-group"))(
  "only the load balancer admits traffic from CIDRs for %s",
  (_name, inputs) => {
    const direct = buildFirewallRules(inputs).filter(
      ({ group, direction, remote }) => direction === "ingress" && "cidr" in remote && group !== "load-balancer",
    );
    expect(direct).toEqual([]);
  },
);

test("the load balancer opens each port to its access list, and the Kubernetes API to the nodes", () => {
  expect(listGroupRules("load-balancer").sort()).toEqual([
    "load-balancer tcp 22 from 203.0.113.0/24",
    "load-balancer tcp 50000 from 198.51.100.0/24",
    "load-balancer tcp 6443 from 192.0.2.0/24",
    "load-balancer tcp 6443 from nodes",
  ]);
});

describe("behind an external load balancer", () => {
  const cidrs = ["10.9.0.0/24", "198.51.100.0/24"];

  test("behind an external load balancer, control planes admit both its networks and the clients", () => {
    expect(listGroupRules("control-plane", { loadBalancer: { cidrs } }).sort()).toEqual([
      "control-plane tcp 2379-2380 from control-plane",
      "control-plane tcp 50000 from 10.9.0.0/24",
      "control-plane tcp 50000 from 198.51.100.0/24",
      "control-plane tcp 50001 from nodes",
      "control-plane tcp 6443 from 10.9.0.0/24",
      "control-plane tcp 6443 from 192.0.2.0/24",
      "control-plane tcp 6443 from 198.51.100.0/24",
      "control-plane tcp 6443 from nodes",
    ]);
  });

  test("an external load balancer gets no rules of its own, not even for SSH", () => {
    const all = listRules({ loadBalancer: { cidrs }, ingress: INGRESS });
    expect(all.filter(({ group, name }) => group === "load-balancer" || name === "ssh")).toEqual([]);
  });

  test("the ingress node ports are open to an external load balancer and its clients", () => {
    expect(listGroupRules("nodes", { loadBalancer: EXTERNAL, ingress: INGRESS })).toEqual(
      expect.arrayContaining(["nodes tcp 30080 from 10.9.0.0/24", "nodes tcp 30443 from 192.0.2.128/25"]),
    );
  });
});

// A client that reached a node port itself could forge the header of the PROXY protocol.
test("the ingress node ports are closed to clients when the load balancer hides their addresses", () => {
  const octavia = (provider: "amphora" | "ovn") =>
    buildFirewallInputs(
      resolveTestConfig({
        network: { name: "nodes", cidr: "10.7.0.0/24" },
        loadBalancer: { kind: "octavia", provider, ingress: { pool: "general" } },
        workers: { general: buildPool() },
        access: { ...good.access, ingress: ["0.0.0.0/0"] },
      }),
    );
  const toNodePorts = (provider: "amphora" | "ovn") =>
    buildFirewallRules(octavia(provider))
      .map(formatRule)
      .filter((rule) => /^nodes tcp 30(080|443) /.test(rule));
  expect(toNodePorts("amphora")).toEqual(["nodes tcp 30080 from 10.7.0.0/24", "nodes tcp 30443 from 10.7.0.0/24"]);
  expect(toNodePorts("ovn")).toEqual([
    "nodes tcp 30080 from 10.7.0.0/24",
    "nodes tcp 30080 from 0.0.0.0/0",
    "nodes tcp 30443 from 10.7.0.0/24",
    "nodes tcp 30443 from 0.0.0.0/0",
  ]);
});

// With a second group of that name, no later plan could look it up.
test("the workers group is not kept if a pool uses an existing security group of the same name", () => {
  const keeps = (securityGroups: readonly string[], controlPlane: readonly string[] = []) =>
    buildFirewallInputs(
      resolveTestConfig({
        controlPlane: { ...good.controlPlane, securityGroups: controlPlane },
        workers: { general: buildPool({ securityGroups }) },
      }),
    ).keepsWorkersGroup;
  expect(keeps(["storage"])).toBe(true);
  expect(keeps(["demo-workers"])).toBe(false);
  expect(keeps(["storage"], ["demo-workers"])).toBe(false);
});

test("ports 80 and 443 stay closed without an ingress, even if access.ingress is set", () => {
  expect(listGroupRules("load-balancer").filter((rule) => /tcp (80|443) /.test(rule))).toEqual([]);
});

test("an ingress opens ports 80 and 443 to access.ingress, and the node ports to the load balancer", () => {
  const before = listIngressRules().map(formatRule);
  const more = listIngressRules({ ingress: INGRESS })
    .map(formatRule)
    .filter((rule) => !before.includes(rule));
  expect(more).toEqual([
    "load-balancer tcp 80 from 192.0.2.128/25",
    "load-balancer tcp 443 from 192.0.2.128/25",
    "nodes tcp 30080 from load-balancer",
    "nodes tcp 30443 from load-balancer",
  ]);
});

test("load balancers that share an address admit VRRP and SSH from each other", () => {
  const before = listIngressRules().map(formatRule);
  const more = listIngressRules({ virtualAddress: true }).map(formatRule);
  expect(more.filter((rule) => !before.includes(rule))).toEqual([
    "load-balancer vrrp from load-balancer",
    "load-balancer tcp 22 from load-balancer",
  ]);
});

test("control planes open their APIs to the load balancer and the nodes, and etcd only to each other", () => {
  expect(listGroupRules("control-plane").sort()).toEqual([
    "control-plane tcp 2379-2380 from control-plane",
    "control-plane tcp 50000 from load-balancer",
    "control-plane tcp 50001 from nodes",
    "control-plane tcp 6443 from load-balancer",
    "control-plane tcp 6443 from nodes",
  ]);
});

test.each(VARIANTS)("the etcd rule admits only control planes for %s", (_name, inputs) => {
  const covers = ({ ports, protocol }: FirewallRule) =>
    protocol === "tcp" && ports !== undefined && ports[0] <= 2380 && ports[1] >= 2379;
  const etcd = buildFirewallRules(inputs).filter((rule) => rule.direction === "ingress" && covers(rule));
  // Without a known pod network everything is open between the cluster's own machines.
  const between = inputs.cni === "none" ? ["nodes tcp 1-65535 from nodes"] : [];
  expect(etcd.map(formatRule)).toEqual(["control-plane tcp 2379-2380 from control-plane", ...between]);
});

test.each([
  [
    "cilium",
    ["nodes icmp from nodes", "nodes tcp 4240 from nodes", "nodes tcp 4244 from nodes", "nodes udp 8472 from nodes"],
  ],
  ["flannel", ["nodes udp 4789 from nodes"]],
  ["none", ["nodes icmp from nodes", "nodes tcp 1-65535 from nodes", "nodes udp 1-65535 from nodes"]],
] as const)("with CNI %s, nodes open its ports, the kubelet and the Talos API within the cluster", (cni, own) => {
  expect(listGroupRules("nodes", { cni }).sort()).toEqual(
    [...own, "nodes tcp 10250 from nodes", "nodes tcp 50000 from control-plane"].sort(),
  );
});

test("every security group allows all IPv4 and IPv6 egress", () => {
  const own = [{ group: "workers", name: "own-4", protocol: "4" }] as const;
  const egress = listRules({ own }).filter(({ direction }) => direction === "egress");
  expect(egress.map(({ group, ethertype }) => `${group} ${ethertype}`)).toEqual(
    Object.keys(GROUPS).flatMap((group) => [`${group} IPv4`, `${group} IPv6`]),
  );
});

describe("node ports between nodes", () => {
  const listNodePortRules = (file: Partial<ClusterFile>) =>
    buildFirewallRules(buildFirewallInputs(resolveTestConfig(file))).filter(({ ports }) => ports?.[0] === 30000);

  test.each<[string, ClusterFile["cni"]]>([
    ["Flannel", { kind: "flannel" }],
    ["Cilium beside kube-proxy", { cilium: { values: { kubeProxyReplacement: false } } }],
    [
      "a Cilium that leaves the sockets of pods alone",
      { cilium: { values: { socketLB: { hostNamespaceOnly: true } } } },
    ],
  ])("with %s, the nodes reach each other's node ports", (_name, cni) => {
    expect(listNodePortRules({ cni }).map(formatRule)).toEqual([
      "nodes tcp 30000-32767 from nodes",
      "nodes udp 30000-32767 from nodes",
    ]);
  });

  test.each(["cilium", "none"] as const)("with CNI %s, node ports get no rule of their own", (kind) => {
    expect(listNodePortRules({ cni: { kind } })).toEqual([]);
  });

  // Neutron would refuse the new rule while the old one is there.
  test.each(["rules", "nodes"])("a cluster that has opened the node ports in access.%s keeps that rule", (key) => {
    const access = { ...good.access, [key]: [{ protocol: "tcp", port: 30000, endPort: 32767 }] };
    expect(listNodePortRules({ cni: { kind: "flannel" }, access }).map(({ name }) => name)).toEqual([
      "own-tcp-30000-32767",
      "node-ports-udp",
    ]);
  });
});

describe("access.monitoring", () => {
  const more = (own: FirewallInputs["own"] = []) => {
    const before = listIngressRules({ own }).map(formatRule);
    return listIngressRules({ own, monitoring: true })
      .map(formatRule)
      .filter((rule) => !before.includes(rule));
  };

  test("access.monitoring opens the metrics ports to the nodes only", () => {
    expect(more()).toEqual([
      "control-plane tcp 2381 from nodes",
      "control-plane tcp 10257 from nodes",
      "control-plane tcp 10259 from nodes",
      "nodes tcp 9100 from nodes",
      "nodes tcp 10249 from nodes",
    ]);
  });

  // Neutron would refuse the new rule while the old one is there.
  test("access.monitoring keeps an existing custom rule for the same port instead of adding one", () => {
    const own = [{ group: "nodes", name: "own-tcp-9100", protocol: "tcp", ports: [9100, 9100] }] as const;
    expect(more(own)).not.toContain("nodes tcp 9100 from nodes");
    expect(listRules({ own, monitoring: true }).filter(({ ports }) => ports?.[0] === 9100)).toMatchObject([
      { name: "own-tcp-9100" },
    ]);
  });
});

test.each(VARIANTS)("firewall rules and their IDs are unique for %s", (_name, inputs) => {
  const all = buildFirewallRules(inputs);
  const ids = all.map(({ group, direction, name, remote }) =>
    [group, direction, name, "cidr" in remote ? remote.key : remote.group].join(" "),
  );
  expect(new Set(ids).size).toBe(all.length);
  expect(new Set(all.map((rule) => `${rule.direction} ${rule.ethertype} ${formatRule(rule)}`)).size).toBe(all.length);
});

test("networks with the same digits in a different grouping get different rule IDs", () => {
  const keys = listIngressRules({ access: { ...ACCESS, ssh: ["10.1.11.0/24", "10.11.1.0/24"] } })
    .filter(({ name }) => name === "ssh")
    .map(({ remote }) => ("cidr" in remote ? remote.key : ""));
  expect(keys).toEqual(["10-1-11-0-24", "10-11-1-0-24"]);
});

describe("extra rules from the cluster file", () => {
  const own = (access: Partial<ClusterFile["access"]>) => {
    const before = listIngressRules().map(formatRule);
    const { access: resolved } = resolveTestConfig({ access: { ...good.access, ...access } });
    return listIngressRules({ own: buildOwnRules(resolved) })
      .map(formatRule)
      .filter((rule) => !before.includes(rule));
  };

  test("access.nodePorts opens the node port range for TCP and UDP", () => {
    expect(own({ nodePorts: ["192.0.2.0/24"] })).toEqual([
      "nodes tcp 30000-32767 from 192.0.2.0/24",
      "nodes udp 30000-32767 from 192.0.2.0/24",
    ]);
  });

  test("load balancers for Services open the node port range to the nodes' network", () => {
    const cluster = resolveTestConfig({
      network: { create: { externalNetwork: "public" } },
      cloudProvider: { loadBalancers: {} },
    });
    const rules = buildFirewallRules(buildFirewallInputs(cluster)).map(formatRule);
    expect(rules).toContain("nodes tcp 30000-32767 from 10.0.0.0/24");
  });

  test("Cilium's addresses for Services open ports 80 and 443 on workers only", () => {
    const cluster = resolveTestConfig({
      access: { ...good.access, ingress: ["192.0.2.0/24"] },
      cloudProvider: { loadBalancers: { kind: "cilium" } },
    });
    const rules = buildFirewallRules(buildFirewallInputs(cluster)).map(formatRule);
    expect(rules.filter((rule) => rule.endsWith("from 192.0.2.0/24"))).toEqual([
      "workers tcp 80 from 192.0.2.0/24",
      "workers tcp 443 from 192.0.2.0/24",
    ]);
  });

  test("access.rules opens ports on all nodes, control planes or workers, to networks or to the nodes", () => {
    const from = ["192.0.2.0/25", "192.0.2.128/25"];
    expect(
      own({
        rules: [
          { protocol: 4 },
          { to: "workers", protocol: 112 },
          { to: "controlPlanes", protocol: "tcp", port: 179, from },
          { protocol: "udp", port: 7000, endPort: 7010 },
        ],
      }),
    ).toEqual([
      "nodes 4 from nodes",
      "workers 112 from nodes",
      "control-plane tcp 179 from 192.0.2.0/25",
      "control-plane tcp 179 from 192.0.2.128/25",
      "nodes udp 7000-7010 from nodes",
    ]);
  });

  test("access.rules adds no duplicate of a built-in rule or of another entry", () => {
    const etcd = { to: "controlPlanes", protocol: "tcp", port: 6443 } as const;
    expect(own({ rules: [etcd, { protocol: "icmp" }, { protocol: 4 }, { protocol: 4 }] })).toEqual([
      "nodes 4 from nodes",
    ]);
    const { access } = resolveTestConfig({ access: { ...good.access, rules: [{ protocol: 50 }] } });
    const services = [{ name: "cilium-ipsec", protocol: "esp" }] as const;
    expect(listIngressRules({ services, own: buildOwnRules(access) })).toEqual(listIngressRules({ services }));
  });
});

describe("extra services between nodes", () => {
  const listAddedRules = (services: FirewallInputs["services"]) =>
    listGroupRules("nodes", { services: services ?? [] }).filter((rule) => !listGroupRules("nodes").includes(rule));

  test("an extra node service is opened between nodes, as a port range or as a protocol", () => {
    expect(
      listAddedRules([
        { name: "own-udp-7000-7010", protocol: "udp", ports: [7000, 7010] },
        { name: "cilium-ipsec", protocol: "esp" },
      ]),
    ).toEqual(["nodes udp 7000-7010 from nodes", "nodes esp from nodes"]);
  });

  // Neutron refuses a rule that it has.
  test("extra node services add no duplicate rule, even under a different name", () => {
    const port = { protocol: "tcp", ports: [9100, 9100] } as const;
    const hubble = { name: "own-tcp-4244", protocol: "tcp", ports: [4244, 4244] } as const;
    const kubelet = { name: "own-tcp-10250", protocol: "tcp", ports: [10250, 10250] } as const;
    expect(listAddedRules([{ name: "one", ...port }, { name: "two", ...port }, hubble, kubelet])).toEqual([
      "nodes tcp 9100 from nodes",
    ]);
    expect(listGroupRules("nodes", { services: [hubble, kubelet] })).toEqual(listGroupRules("nodes"));
  });
});
