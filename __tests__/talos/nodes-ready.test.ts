import { ref, Token } from "cdktf";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { NodesReady, type NodesReadyProps } from "../../constructs/talos/nodes-ready";
import { createClusterApi, createTestNode } from "../support/api";
import { buildFile, getBlockName, getStepInput, findOnly, synth, synthCluster } from "../support/synth";

const synthStack = (changes: Partial<NodesReadyProps> = {}) =>
  synth((stack) => {
    new NodesReady(stack, "ready", {
      api: createClusterApi(stack, [
        createTestNode("control-plane"),
        createTestNode("general", 0),
        createTestNode("general", 1),
      ]),
      servers: "a b c",
      talosconfigPath: "talos/talosconfig",
      cni: "cilium",
      timeoutSeconds: 5,
      dependsOn: [new Resource(stack, "bootstrap")],
      ...changes,
    });
  });
const synthNodesReady = (changes?: Partial<NodesReadyProps>) => findOnly(synthStack(changes), "null_resource", "ready");

test("the nodes-ready step gets the node table, the CNI and its timeout", () => {
  expect(getStepInput(synthNodesReady(), "nodes-ready")).toMatchObject({
    nodes: expect.stringContaining("local.nodes_") as string,
    podNetwork: true,
    cni: "cilium",
    timeoutSeconds: 5,
  });
});

test("the nodes-ready step runs again only when the nodes or their servers change", () => {
  expect(synthNodesReady()["triggers"]).toEqual({
    nodes: "demo-control-plane-0 demo-general-0 demo-general-1",
    servers: "a b c",
  });
  expect(synthNodesReady({ timeoutSeconds: 9 })["triggers"]).toEqual(synthNodesReady()["triggers"]);
});

test("the nodes-ready step gets the nodes' zones, with a trigger that labels existing nodes once", () => {
  const nodeZones = [{ name: "demo-general-0", zone: "az1" }];
  const made = synthStack({ nodeZones });
  expect(Object.values(made.locals ?? {})).toContainEqual(nodeZones);
  expect(findOnly(made, "null_resource", "ready")["triggers"]).toMatchObject({ labels: "zone" });
  expect(getStepInput(findOnly(made, "null_resource", "ready"), "nodes-ready").zones).toContain("local.ready_zones");
  expect(getStepInput(synthNodesReady(), "nodes-ready").zones).toEqual([]);
});

test("zones in the released form, as text, reach the step as objects", () => {
  const { zones } = getStepInput(synthNodesReady({ zones: ["demo-general-0 Rack 7"] }), "nodes-ready");
  expect(zones).toEqual([{ name: "demo-general-0", zone: "Rack 7" }]);
});

test("the nodes-ready step runs after the bootstrap", () => {
  expect(synthNodesReady()["depends_on"]).toEqual([
    `null_resource.${getBlockName(synthStack(), "null_resource", "bootstrap")}`,
  ]);
});

test("rolloutFollows is false for a standalone NodesReady and true in a full cluster", () => {
  expect(getStepInput(synthNodesReady(), "nodes-ready").rolloutFollows).toBe(false);
  const ofCluster = findOnly(synthCluster(buildFile()), "null_resource", "nodes_ready");
  expect(getStepInput(ofCluster, "nodes-ready").rolloutFollows).toBe(true);
});

test("zones that are given as a list token reach the step", () => {
  const zones = Token.asList(ref("var.zones"));
  expect(getStepInput(synthNodesReady({ zones }), "nodes-ready").zones).toMatch(/regexall\(.*join\(.*var\.zones/s);
});

test.each([
  [
    "repeats",
    false,
    { load_balancer: expect.stringMatching(/^\$\{openstack_lb_loadbalancer_v2\.\S+\.id\}$/) as unknown },
  ],
  ["does not repeat", true, {}],
])(
  "a switch between HAProxy and Octavia %s the wait for Ready nodes with talos.discovery: %s",
  (_, discovery, added) => {
    const talos = { version: buildFile().config.talos.version, discovery };
    const getTriggers = (changes: Parameters<typeof buildFile>[0]) => {
      const network = { name: "nodes", cidr: "10.0.0.0/24" };
      const file = buildFile({ talos, network, workers: { general: { count: 1, flavor: "small" } }, ...changes });
      return findOnly(synthCluster(file), "null_resource", "nodes_ready")["triggers"] as object;
    };
    expect(getTriggers({ loadBalancer: { kind: "octavia" } })).toEqual({ ...getTriggers({}), ...added });
  },
);

describe("a new server of the load balancer", () => {
  const getLifecycle = (changes: Parameters<typeof buildFile>[0]) =>
    findOnly(
      synthCluster(buildFile({ workers: { general: { count: 1, flavor: "small" } }, ...changes })),
      "null_resource",
      "nodes_ready",
    )["lifecycle"];
  const { version } = buildFile().config.talos;

  test.each([
    ["talos.discovery", { talos: { version, discovery: false } }],
    ["a patch", { patches: { worker: [{ cluster: { discovery: { enabled: false } } }] } }],
  ])("a new load balancer server repeats the wait for Ready nodes if %s turns discovery off", (_, changes) => {
    expect(getLifecycle(changes)).toEqual({
      replace_triggered_by: ['null_resource.apply_haproxy_config.triggers["server"]'],
    });
  });

  test("a new load balancer server does not repeat the wait for Ready nodes that have discovery", () => {
    expect(getLifecycle({})).toBeUndefined();
  });
});
