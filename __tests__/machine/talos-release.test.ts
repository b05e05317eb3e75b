import type { ClusterFile } from "../../constructs/config/cluster";
import { talosRelease } from "../../constructs/machine/talos-release";
import { config } from "../support/synth";

function release(changes: Partial<ClusterFile>) {
  const cluster = config(changes);
  return talosRelease(cluster, cluster.image);
}
/** Known to everybody: https://github.com/siderolabs/image-factory */
const EMPTY_SCHEMATIC = "376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba";

test("a file that says nothing of Talos upgrades nobody", () => {
  expect(release({})).toEqual({
    version: "",
    oldestKubernetes: 0,
    schematic: "",
    installer: "factory.talos.dev/openstack-installer",
    imageSchematic: EMPTY_SCHEMATIC,
  });
});

test("what the file says is what running nodes are to have", () => {
  expect(release({ talos: { version: "1.13.8" }, image: { schematic: {} } })).toMatchObject({
    version: "v1.13.8",
    oldestKubernetes: 31,
    schematic: EMPTY_SCHEMATIC,
  });
});

test("a factory of one's own has its installers too, unless the file says where they are", () => {
  const image = { factoryUrl: "https://factory.example.org:8443/" };
  expect(release({ image }).installer).toBe("factory.example.org:8443/openstack-installer");
  const installer = "registry.example.org/installers";
  expect(release({ image, talos: { installer } }).installer).toBe(installer);
});

test("with an image of no factory, nodes are upgraded once the file names an installer", () => {
  const image = { name: "talos" };
  expect(release({ image, talos: { version: "v1.13.8" } })).toMatchObject({ version: "", imageSchematic: "" });
  const installer = "registry.example.org/installer";
  expect(release({ image, talos: { version: "v1.13.8", installer } })).toMatchObject({ version: "v1.13.8", installer });
});
