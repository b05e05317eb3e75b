import { Resource } from "@cdktf/provider-null/lib/resource";
import { Token } from "cdktf";
import type { INode } from "../../../constructs/contracts";
import { loadBalancer, loadBalancerSource } from "../../../constructs/openstack/load-balancer";
import { node as nodeOf } from "../../support/api";
import { addresses, config, inputOf, only, synth } from "../../support/synth";

const settings = config({
  loadBalancer: {
    kind: "external",
    addresses: ["192.0.2.20", "192.0.2.21"],
    nodeAddress: "10.9.0.20",
    sources: ["10.9.0.0/24"],
  },
}).loadBalancer;

const node = (name: string, address: string): INode => ({ ...nodeOf("control-plane"), name, address });
const controlPlanes = [node("one", "10.0.0.11"), node("two", "10.0.0.12")];

const build = (ingress = {}) =>
  synth((stack) => {
    const balancer = loadBalancer(stack, settings, {
      network: { networkId: "net", subnets: [], ready: [] },
      securityGroupIds: [],
      access: config().access,
      knownHostsDir: "talosconfig",
      timeoutSeconds: 60,
    });
    balancer.serve({ controlPlanes, ...ingress, servers: [new Resource(stack, "servers")] });
  });
const wait = (ingress = {}) => only(build(ingress), "null_resource", "load-balancer");

test("an external load balancer creates only a wait step, which depends on the servers", () => {
  const made = addresses(build()).filter((address) => !address.startsWith("local."));
  expect(made).toEqual(["null_resource.load-balancer", "null_resource.servers"]);
  expect(wait()["depends_on"]).toEqual(["null_resource.servers"]);
});

test("an external load balancer's addresses and nodeAddress become the endpoint", () => {
  synth((stack) => {
    const { endpoint } = loadBalancer(stack, settings, {
      network: { networkId: "net", subnets: [], ready: [] },
      securityGroupIds: [],
      access: config().access,
      knownHostsDir: "talosconfig",
      timeoutSeconds: 60,
    });
    expect(endpoint).toEqual({ addresses: ["192.0.2.20", "192.0.2.21"], nodeAddress: "10.9.0.20" });
    expect(Token.isUnresolved(endpoint.nodeAddress)).toBe(false);
  });
});

test("nodes admit the source networks of an external load balancer", () => {
  expect(loadBalancerSource(settings)).toEqual({ cidrs: ["10.9.0.0/24"] });
});

test("the wait for an external load balancer gets its backends, and runs again when they change", () => {
  const backends = ["6443 10.0.0.11:6443 10.0.0.12:6443", "50000 10.0.0.11:50000 10.0.0.12:50000"];
  expect(wait()["triggers"]).toEqual({ addresses: "192.0.2.20 192.0.2.21", backends: backends.join("\n") });
  expect(inputOf(wait(), "await-load-balancer")).toMatchObject({ backends, seconds: 60 });
});

test("with an ingress, an external load balancer's backends include ports 80 and 443", () => {
  const ingress = { nodes: [node("three", "10.0.0.21")], httpNodePort: 30080, httpsNodePort: 30443 };
  expect(inputOf(wait({ ingress }), "await-load-balancer").backends.slice(-2)).toEqual([
    "80 10.0.0.21:30080",
    "443 10.0.0.21:30443",
  ]);
});
