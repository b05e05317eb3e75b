import { NetworkingPortV2 } from "@cdktf/provider-openstack/networking-port-v2";
import { KnownAttributes } from "../../../bin/lib/adopt/known-attributes";
import { buildIpv4Expression, buildIpv6Expression } from "../../../constructs/openstack/port";
import { getBlockName, resolve, synth } from "../../support/synth";

/** The address of a port as the constructs write it, and the port's own address in the stack. */
function synthPortAddress(of = buildIpv4Expression): { expression: string; address: string } {
  let expression = "";
  const json = synth((stack) => {
    expression = String(resolve(stack, of(new NetworkingPortV2(stack, "port", { networkId: "net" }))));
  });
  return { expression, address: `openstack_networking_port_v2.${getBlockName(json, "openstack_networking_port_v2")}` };
}

test("KnownAttributes resolves a port's IPv4 address wherever it is in the list", () => {
  const { expression, address } = synthPortAddress();
  const known = new KnownAttributes(undefined);
  expect(known.resolve(expression)).toBeUndefined();
  known.add(address, "openstack_networking_port_v2", { id: "port", all_fixed_ips: ["2001:db8::9", "10.0.0.9"] });
  expect(known.resolve(`${expression}/32`)).toBe("10.0.0.9/32");
});

test("KnownAttributes resolves a port's IPv6 address, and prefers the global one", () => {
  const { expression, address } = synthPortAddress(buildIpv6Expression);
  const known = new KnownAttributes(undefined);
  known.add(address, "openstack_networking_port_v2", { id: "port", all_fixed_ips: ["10.0.0.9"] });
  expect(known.resolve(expression)).toBeUndefined();
  known.add(address, "openstack_networking_port_v2", {
    id: "port",
    all_fixed_ips: ["fd00::9", "10.0.0.9", "2001:db8::9"],
  });
  expect(known.resolve(expression)).toBe("2001:db8::9");
});
