import type { Cloud, Row } from "../../../../bin/lib/openstack/resources/cloud";
import { findLeftovers } from "../../../../bin/lib/openstack/resources/leftovers";
import type { JsonObject, Stack, State } from "../../../../bin/lib/tofu/stack";

const tags = ["cluster=demo", "team-a"];
const STACK: Stack = {
  resource: {
    openstack_networking_network_v2: { net: { name: "demo", tags } },
    openstack_networking_router_v2: { router: { name: "demo", tags } },
    openstack_networking_port_v2: { port: { name: "demo-lb", tags } },
    openstack_networking_floatingip_v2: { ip: { description: "demo-lb", tags } },
    openstack_compute_instance_v2: { node: { name: "demo-node-0", metadata: { cluster: "demo", pool: "node" } } },
    openstack_compute_servergroup_v2: { group: { name: "demo-node" } },
    openstack_blockstorage_volume_v3: { volume: { name: "demo-node-0-data" } },
  },
};

const ours = { project_id: "ours", tags };

/** Lists by their names in an answer; all others are empty. */
const stubCloud = (lists: Readonly<Record<string, readonly Row[]>>): Cloud => ({
  project: "ours",
  list: (_, __, key) => Promise.resolve(lists[key] ?? []),
});

const buildState = (...ids: readonly string[]): State => ({
  version: 4,
  serial: 1,
  lineage: "line",
  resources: ids.map((id) => ({ mode: "managed", type: "t", name: id, instances: [{ attributes: { id } }] })),
});

const searchLeftovers = async (lists: Readonly<Record<string, readonly JsonObject[]>>, ...ids: readonly string[]) =>
  findLeftovers(STACK, buildState(...ids), () => Promise.resolve(stubCloud(lists)));

test("duplicates that are not in the state are listed as leftovers, in deletion order", async () => {
  const duplicate = (row: JsonObject) => [
    { ...row, id: "old" },
    { ...row, id: "kept" },
  ];
  const list = await searchLeftovers(
    {
      networks: duplicate({ ...ours, name: "demo" }),
      routers: duplicate({ ...ours, name: "demo" }),
      ports: [
        ...duplicate({ ...ours, name: "demo-lb" }),
        { id: "interface", device_id: "old", device_owner: "network:router_interface" },
      ],
      floatingips: duplicate({ ...ours, description: "demo-lb" }),
      servers: duplicate({ name: "demo-node-0", metadata: { cluster: "demo" } }),
      server_groups: duplicate({ name: "demo-node" }),
      volumes: duplicate({ name: "demo-node-0-data" }),
    },
    "kept",
  );
  expect(list.flatMap(({ removal }) => removal)).toEqual([
    "openstack floating ip delete old",
    "openstack server delete old",
    "openstack port delete old",
    "openstack router remove port old interface",
    "openstack router delete old",
    "openstack network delete old",
    "openstack server group delete old",
    "openstack volume delete old",
  ]);
  expect(list.filter(({ proven }) => !proven).map(({ what }) => what)).toEqual(["server group", "volume"]);
});

test("resources of another project or cluster, or with another name, are not leftovers", async () => {
  const networks = [
    { id: "a", name: "demo", project_id: "theirs", tags },
    { id: "b", name: "demo", project_id: "ours", tags: ["cluster=blue"] },
    { id: "c", name: "team", project_id: "ours", tags: [] },
  ];
  expect(await searchLeftovers({ networks })).toEqual([]);
});

test("a leftover port is marked as used if a server in the state is attached to it", async () => {
  const ports = [{ ...ours, id: "old", name: "demo-lb", device_id: "server" }];
  expect(await searchLeftovers({ ports }, "server")).toMatchObject([{ id: "old", used: true }]);
  expect(await searchLeftovers({ ports })).toMatchObject([{ id: "old", used: false }]);
});

describe("an image of the cluster that the state lacks", () => {
  const IMAGE = "openstack_images_image_v2";
  const state: State = {
    ...buildState(),
    resources: [
      { mode: "managed", type: IMAGE, name: "image", instances: [{ attributes: { id: "current", checksum: "new" } }] },
      {
        mode: "managed",
        type: "openstack_compute_instance_v2",
        name: "node",
        instances: [{ attributes: { id: "server", image_id: "booted", block_device: [{ uuid: "cloned" }] } }],
      },
    ],
  };

  test.each([
    ["is a leftover if the stack keeps no images", false, { checksum: "old" }, true],
    ["is a leftover if it is a copy of the image in the state", true, { checksum: "new" }, true],
    ["is a leftover if its upload was interrupted", true, { status: "queued", checksum: null }, true],
    ["is no leftover if it may be an earlier image that is kept", true, { checksum: "old" }, false],
    ["is no leftover if it is the kept image of another version", true, { name: "demo-old", tags }, false],
    ["is no leftover if a server has booted from it", false, { id: "booted", checksum: "new" }, false],
    ["is no leftover if a root volume was created from it", false, { id: "cloned", checksum: "new" }, false],
    ["is no leftover if it has the tag of another cluster", false, { tags: ["cluster=blue"] }, false],
  ])("%s", async (_, keep, differences, isLeftover) => {
    const stack: Stack = {
      resource: { [IMAGE]: { image: { name: "demo-talos", tags, lifecycle: keep ? { destroy: false } : {} } } },
    };
    const images = [{ id: "lost", name: "demo-talos", status: "active", owner: "ours", ...differences }];
    const found = await findLeftovers(stack, state, () => Promise.resolve(stubCloud({ images })));
    expect(found.flatMap(({ removal }) => removal)).toEqual(isLeftover ? ["openstack image delete lost"] : []);
  });
});
