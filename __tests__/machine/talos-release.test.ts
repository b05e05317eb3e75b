import type { ClusterFile } from "../../constructs/config/cluster";
import { resolveTalosRelease } from "../../constructs/machine/talos-release";
import { resolveTestConfig } from "../support/synth";

function buildRelease(changes: Partial<ClusterFile>) {
  const cluster = resolveTestConfig(changes);
  return resolveTalosRelease(cluster, cluster.image);
}
/** Known to everybody: https://github.com/siderolabs/image-factory */
const EMPTY_SCHEMATIC = "376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba";

test("no node is upgraded when the cluster file sets no Talos version or schematic", () => {
  expect(buildRelease({})).toEqual({
    version: "",
    oldestKubernetes: 0,
    schematic: "",
    installer: "factory.talos.dev/openstack-installer",
    imageSchematic: EMPTY_SCHEMATIC,
  });
});

test("the Talos version and schematic in the cluster file become the upgrade target", () => {
  expect(buildRelease({ talos: { version: "1.13.8" }, image: { schematic: {} } })).toMatchObject({
    version: "v1.13.8",
    oldestKubernetes: 31,
    schematic: EMPTY_SCHEMATIC,
  });
});

test("the installer comes from image.factoryUrl unless talos.installer is set", () => {
  const image = { factoryUrl: "https://factory.example.org:8443/" };
  expect(buildRelease({ image }).installer).toBe("factory.example.org:8443/openstack-installer");
  const installer = "registry.example.org/installers";
  expect(buildRelease({ image, talos: { installer } }).installer).toBe(installer);
});

test("with an image that is not from a factory, nodes are upgraded only if talos.installer is set", () => {
  const image = { name: "talos" };
  expect(buildRelease({ image, talos: { version: "v1.13.8" } })).toMatchObject({ version: "", imageSchematic: "" });
  const installer = "registry.example.org/installer";
  expect(buildRelease({ image, talos: { version: "v1.13.8", installer } })).toMatchObject({
    version: "v1.13.8",
    installer,
  });
});
