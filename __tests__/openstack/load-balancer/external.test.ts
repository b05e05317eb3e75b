import { Token } from "cdktf";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { INode } from "../../../constructs/contracts";
import { createLoadBalancer, getLoadBalancerSource } from "../../../constructs/openstack/load-balancer";
import { createTestNode as nodeOf } from "../../support/api";
import { listAddresses, resolveTestConfig, getStepInput, findOnly, synth } from "../../support/synth";

const settings = resolveTestConfig({
  loadBalancer: {
    kind: "external",
    addresses: ["192.0.2.20", "192.0.2.21"],
    nodeAddress: "10.9.0.20",
    sources: ["10.9.0.0/24"],
  },
}).loadBalancer;

const createNode = (name: string, address: string): INode => ({ ...nodeOf("control-plane"), name, address });
const controlPlanes = [createNode("one", "10.0.0.11"), createNode("two", "10.0.0.12")];

const build = (ingress = {}) =>
  synth((stack) => {
    const balancer = createLoadBalancer(stack, settings, {
      network: { networkId: "net", subnets: [], ready: [] },
      securityGroupIds: [],
      access: resolveTestConfig().access,
      knownHostsDir: "talosconfig",
      timeoutSeconds: 60,
    });
    balancer.serve({ controlPlanes, ...ingress, servers: [new Resource(stack, "servers")] });
  });
const synthWait = (ingress = {}) => findOnly(build(ingress), "null_resource", "load-balancer");

test("an external load balancer creates only a wait step, which depends on the servers", () => {
  const made = listAddresses(build()).filter((address) => !address.startsWith("local."));
  expect(made).toEqual(["null_resource.load-balancer", "null_resource.servers"]);
  expect(synthWait()["depends_on"]).toEqual(["null_resource.servers"]);
});

test("an external load balancer's addresses and nodeAddress become the endpoint", () => {
  synth((stack) => {
    const { endpoint } = createLoadBalancer(stack, settings, {
      network: { networkId: "net", subnets: [], ready: [] },
      securityGroupIds: [],
      access: resolveTestConfig().access,
      knownHostsDir: "talosconfig",
      timeoutSeconds: 60,
    });
    expect(endpoint).toEqual({ addresses: ["192.0.2.20", "192.0.2.21"], nodeAddress: "10.9.0.20" });
    expect(Token.isUnresolved(endpoint.nodeAddress)).toBe(false);
  });
});

test("nodes admit the source networks of an external load balancer", () => {
  expect(getLoadBalancerSource(settings)).toEqual({ cidrs: ["10.9.0.0/24"] });
});

test("the wait for an external load balancer gets its backends, and runs again when they change", () => {
  const backends = ["6443 10.0.0.11:6443 10.0.0.12:6443", "50000 10.0.0.11:50000 10.0.0.12:50000"];
  expect(synthWait()["triggers"]).toEqual({ addresses: "192.0.2.20 192.0.2.21", backends: backends.join("\n") });
  const routes = [6443, 50000].map((port) => ({ port, to: [`10.0.0.11:${port}`, `10.0.0.12:${port}`] }));
  expect(getStepInput(synthWait(), "await-load-balancer")).toMatchObject({ backends: routes, timeoutSeconds: 60 });
});

test("with an ingress, an external load balancer's backends include ports 80 and 443", () => {
  const ingress = { nodes: [createNode("three", "10.0.0.21")], httpNodePort: 30080, httpsNodePort: 30443 };
  expect(getStepInput(synthWait({ ingress }), "await-load-balancer").backends.slice(-2)).toEqual([
    { port: 80, to: ["10.0.0.21:30080"] },
    { port: 443, to: ["10.0.0.21:30443"] },
  ]);
});
