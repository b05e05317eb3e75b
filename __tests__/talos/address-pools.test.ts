import { Resource } from "@cdktf/provider-null/lib/resource";
import type { IServiceAddress } from "../../constructs/contracts";
import { AddressPools } from "../../constructs/talos/address-pools";
import { createClusterApi, createTestNode } from "../support/api";
import { getStepInput, getBlockName, findOnly, synth } from "../support/synth";

const A = { name: "demo-service-a", address: "10.0.0.5", floatingIp: "203.0.113.5" };
const B = { name: "demo-service-b", address: "10.0.0.6" };

const synthStack = (...addresses: readonly IServiceAddress[]) =>
  synth((stack) => {
    new AddressPools(stack, "pools", {
      api: createClusterApi(stack, [createTestNode("control-plane")]),
      addresses,
      timeoutSeconds: 60,
      bootstrap: new Resource(stack, "bootstrap"),
      dependsOn: [new Resource(stack, "rollout")],
    });
  });
const synthResource = (...addresses: readonly IServiceAddress[]) =>
  findOnly(synthStack(...addresses), "null_resource", "pools");

test("the triggers of AddressPools show each address with its floating IP", () => {
  expect(synthResource(A, B)["triggers"]).toEqual({
    "demo-service-a": "10.0.0.5 203.0.113.5",
    "demo-service-b": "10.0.0.6",
  });
});

test("the address-pools step gets every address, with an empty string for a missing floating IP", () => {
  expect(getStepInput(synthResource(A, B), "address-pools")).toMatchObject({
    addresses: [A, { ...B, floatingIp: "" }],
  });
});

test("the address-pools step runs again after a restore", () => {
  const json = synthStack(A);
  expect(findOnly(json, "null_resource", "pools")["lifecycle"]).toEqual({
    replace_triggered_by: [`null_resource.${getBlockName(json, "null_resource", "bootstrap")}`],
  });
});
