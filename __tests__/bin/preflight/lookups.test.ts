import { synthesizeStack } from "../../../bin/lib/tofu/synthesized";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { buildFile } from "../../support/synth";
import { matchAttention, useTestbed } from "./support";

const testbed = useTestbed();
const { check } = testbed;
const withPool = (changes: object): Partial<ClusterFile> => ({
  workers: { db: { count: 1, flavor: "m1.large", ...changes } },
});

/** Stores the state of a cluster that was applied with this file. */
function storeAppliedState(changes: Partial<ClusterFile>, status?: string): void {
  const resources = Object.entries(synthesizeStack(buildFile(testbed.file(changes))).resource ?? {}).flatMap(
    ([type, all]) =>
      Object.entries(all).map(([name, attributes]) => ({
        mode: "managed",
        type,
        name,
        instances: [{ attributes, status }],
      })),
  );
  testbed.cloud.objects.set("/s3/states/demo/terraform.tfstate", JSON.stringify({ version: 4, resources }));
}

describe("flavors", () => {
  const UUID = "3d6a0000-0000-4000-8000-000000000000";
  const stubOffer = (...more: readonly (readonly [id: string, name: string])[]) => {
    const all = [["1", "m1.small"] as const, ["77", "m1.large"] as const, ...more];
    const flavors = all.map(([id, name]) => ({ id, name, vcpus: 4, ram: 8192, disk: 40 }));
    testbed.cloud.answers.set("/compute/flavors/detail", { flavors });
  };

  test("preflight proposes a flavor's name in place of an ID that is not a UUID", async () => {
    stubOffer();
    const found = await check("flavors", withPool({ flavor: "77" }));
    expect(found).toEqual(
      matchAttention("77 is the ID of a flavor, not its name", "set workers.db.flavor to m1.large"),
    );
    expect(found?.troubles[0]?.changes).toEqual([{ path: ["workers", "db", "flavor"], value: "m1.large" }]);
  });

  test("a flavor's name wins over an identical ID of another flavor", async () => {
    stubOffer(["78", "77"]);
    expect(await check("flavors", withPool({ flavor: "77" }))).toMatchObject({ status: "well" });
  });

  test("preflight refuses a name shared by two flavors, and accepts the UUID of one", async () => {
    stubOffer([UUID, "big"], ["9", "big"]);
    expect(await check("flavors", withPool({ flavor: "big" }))).toEqual(
      matchAttention("2 flavors have the name big", "UUID"),
    );
    expect(await check("flavors", withPool({ flavor: UUID }))).toMatchObject({ status: "well" });
  });

  test.each(["big", "77"])(
    "the unresolvable flavor %s is a problem only for a pool that gets a new server",
    async (flavor) => {
      stubOffer([UUID, "big"], ["9", "big"]);
      const status = async (changes: object) => (await check("flavors", withPool({ flavor, ...changes })))?.status;
      const replace = { all: 1 };
      storeAppliedState(withPool({ flavor, replace }));
      expect([await status({ replace }), await status({})]).toEqual(["well", "well"]);
      expect([await status({ count: 2 }), await status({ replace: { all: 2 } })]).toEqual(["attention", "attention"]);
    },
  );
});

describe("images", () => {
  const DEBIAN = { id: "i1", name: "debian-12", status: "active" };
  const talos = { image: { name: "talos" } };
  const stubOffer = (listImages: (query: URLSearchParams) => readonly object[]) =>
    testbed.cloud.answers.set("/image/v2/images", (url: string) => {
      const query = new URLSearchParams(url.split("?")[1]);
      return { images: query.get("name") === DEBIAN.name ? [DEBIAN] : listImages(query) };
    });

  test.each([
    ["a community image", "visibility", "community"],
    ["a hidden image", "os_hidden", "true"],
    ["shared, but not accepted", "member_status", "pending"],
  ])("preflight finds an image that is %s, and asks for its ID", async (what, filter, value) => {
    stubOffer((query) =>
      query.get(filter) === value ? [{ id: "i2", name: "talos", status: "active", owner: "p9" }] : [],
    );
    const found = await check("images", talos);
    expect(found).toEqual(matchAttention(`image talos is ${what}`, "i2 of project p9"));
    expect(found?.troubles[0]?.changes ?? []).toEqual([]);
  });

  test("a queued image with the same name makes a server's image ambiguous", async () => {
    testbed.cloud.answers.set("/image/v2/images", { images: [DEBIAN, { ...DEBIAN, id: "i2", status: "queued" }] });
    expect(await check("images")).toEqual(
      matchAttention("2 images have the name debian-12: i1, i2 (queued)", "use the ID"),
    );
  });

  test("an ambiguous image name is no problem for an existing server unless it is tainted", async () => {
    testbed.cloud.answers.set("/image/v2/images", { images: [DEBIAN, { ...DEBIAN, id: "i2", status: "deactivated" }] });
    storeAppliedState({});
    expect(await check("images")).toMatchObject({ status: "well" });
    storeAppliedState({}, "tainted");
    expect(await check("images")).toEqual(matchAttention("2 images have the name debian-12"));
  });

  test("image.name selects the newest active image with that name", async () => {
    stubOffer(() => [
      { id: "a", name: "talos", status: "active", created_at: "2025-01-01T00:00:00Z", min_disk: 500 },
      { id: "b", name: "talos", status: "active", created_at: "2026-01-01T00:00:00Z" },
      { id: "c", name: "talos", status: "queued", created_at: "2026-02-01T00:00:00Z", min_disk: 500 },
    ]);
    expect(await check("images", talos)).toMatchObject({ status: "well" });
  });
});

describe.each<[string, string, Partial<ClusterFile>]>([
  ["router", "routers", { network: { create: { externalNetwork: "public", router: "main" } } }],
  ["subnet", "subnets", { network: { name: "nodes", cidr: "10.0.7.0/24", subnet: "main" } }],
  ["security group", "security_groups", withPool({ securityGroups: ["main"] })],
])("a %s by name", (what, list, file) => {
  const stubOffer = (...ids: readonly string[]) => {
    const rows = [{ id: "other", name: "other" }, ...ids.map((id) => ({ id, name: "main" }))];
    const all = rows.map((row) => ({ ...row, network_id: "n2", ip_version: 4 }));
    testbed.cloud.answers.set(`/network/v2.0/${list.replace("_", "-")}`, { [list]: all });
  };

  test("a router, subnet or security group given by name must exist exactly once", async () => {
    stubOffer();
    expect(await check("networks", file)).toEqual(
      matchAttention(`cannot see any ${what} main`, `openstack ${what} list`),
    );
    stubOffer("a", "b");
    expect(await check("networks", file)).toEqual(matchAttention(`2 ${what}s have the name main: a, b`, "use the ID"));
    stubOffer("a");
    expect(await check("networks", file)).toMatchObject({ status: "well" });
  });
});

test("preflight lets Neutron decide whether a network's name is case-sensitive", async () => {
  const file = { network: { create: { externalNetwork: "Public" } } };
  expect(await check("networks", file)).toMatchObject({ status: "well" });
  expect(testbed.cloud.requests).toContain("GET /network/v2.0/networks?name=Public&router%3Aexternal=true");
  const networks = [{ id: "n1", name: "public", "router:external": true }];
  testbed.cloud.answers.set("/network/v2.0/networks", (url: string) => ({
    networks: url.includes("Public") ? [] : networks,
  }));
  expect(await check("networks", file)).toEqual(matchAttention("cannot see any external network Public", "public"));
});

test("an external network is found where a policy hides the field router:external", async () => {
  // As Neutron 21 answers a member under enforce_new_defaults.
  const [outside, inside] = [
    { id: "n1", name: "public", project_id: "admin" },
    { id: "n2", name: "nodes", project_id: "p1" },
  ];
  testbed.cloud.answers.set("/network/v2.0/networks", (url: string) => ({
    networks: url.includes("external=true") ? [outside] : [outside, inside],
  }));
  const file = (externalNetwork: string) => ({ network: { create: { externalNetwork } } });
  expect(await check("networks", file("public"))).toMatchObject({ status: "well" });
  expect(await check("networks", file("nodes"))).toEqual(
    matchAttention("any external network nodes", "use one of public"),
  );
});
