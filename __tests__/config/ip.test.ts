import {
  getFamily,
  isDocumentation,
  isHostIn,
  isWithin,
  toNetworkCidr,
  overlaps,
  getPrefixLength,
  listFreeRanges,
  findReservedNetworks,
  getRouterAddress,
  countAddresses,
} from "../../constructs/config/ip";

test.each([
  ["192.0.2.7", 4],
  ["192.0.2.0/24", 4],
  ["2001:db8::7", 6],
  ["::/0", 6],
])("%s is recognized as IPv%i", (address, family) => {
  expect(getFamily(address)).toBe(family);
});

test.each([
  ["10.0.0.7/24", "10.0.0.0/24", 24, 256],
  ["10.0.0.0/9", "10.0.0.0/9", 9, 2 ** 23],
  ["192.0.2.1/32", "192.0.2.1/32", 32, 1],
  ["2001:db8::7/64", "2001:db8::/64", 64, 2 ** 64],
])("the network of %s is %s", (cidr, network, prefix, size) => {
  expect([toNetworkCidr(cidr), getPrefixLength(cidr), countAddresses(cidr)]).toEqual([network, prefix, size]);
});

test.each([
  ["10.0.0.0/24", "10.0.0.0/8", true],
  ["10.0.0.0/8", "10.0.0.0/24", true],
  ["10.0.0.0/24", "10.0.1.0/24", false],
  ["0.0.0.0/0", "::/0", false],
  ["2001:db8::/48", "2001:db8::/32", true],
])("the overlap test for %s and %s returns %s", (a, b, expected) => {
  expect(overlaps(a, b)).toBe(expected);
});

test("a subnet is within its supernet, but not the reverse", () => {
  expect(isWithin("10.0.0.0/24", "10.0.0.0/8")).toBe(true);
  expect(isWithin("10.0.0.0/8", "10.0.0.0/24")).toBe(false);
});

test("documentation networks and their subnets are recognized", () => {
  expect(["192.0.2.0/24", "203.0.113.128/25", "2001:db8:1::/48"].map(isDocumentation)).toEqual([true, true, true]);
  expect(["192.0.0.0/16", "10.0.0.0/8"].map(isDocumentation)).toEqual([false, false]);
});

test("a reserved range inside a network is found, with its purpose", () => {
  expect(findReservedNetworks("169.0.0.0/8")).toEqual([
    { network: "169.254.0.0/16", purpose: "link-local, metadata service" },
  ]);
  expect(findReservedNetworks("10.0.0.0/8")).toEqual([]);
});

test("host addresses exclude a network's first and last, and the router gets the second", () => {
  const addresses = ["10.0.0.0", "10.0.0.1", "10.0.0.254", "10.0.0.255", "10.0.1.1"];
  expect(addresses.filter((address) => isHostIn(address, "10.0.0.0/24"))).toEqual(["10.0.0.1", "10.0.0.254"]);
  expect(getRouterAddress("10.0.0.0/24")).toBe("10.0.0.1");
});

test.each([
  [["10.0.0.21"], ["10.0.0.2-10.0.0.20", "10.0.0.22-10.0.0.254"]],
  [
    ["10.0.0.9", "10.0.0.10", "10.0.0.3"],
    ["10.0.0.2-10.0.0.2", "10.0.0.4-10.0.0.8", "10.0.0.11-10.0.0.254"],
  ],
  [["10.0.0.254", "10.0.0.2"], ["10.0.0.3-10.0.0.253"]],
])("excluding %j from a subnet leaves the ranges around those addresses", (addresses, ranges) => {
  expect(listFreeRanges("10.0.0.0/24", addresses).map(({ start, end }) => `${start}-${end}`)).toEqual(ranges);
});
