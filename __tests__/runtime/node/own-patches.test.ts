import { parseAllDocuments, stringify } from "yaml";
import { buildOwnPatches, restoreDiskSelectors } from "../../../runtime/node/own-patches";
import type { NodeFacts } from "../../../runtime/node/spec";

const FACTS: NodeFacts = {
  node: "demo-general-0",
  pinnedManifests: [],
  machineType: "worker",
  endpoint: "demo.example.org",
  endpointAddresses: [],
  blocksMetadata: false,
  ownAddresses: [],
  interfaces: [],
  encryptsDisks: false,
  volumes: [],
  images: [],
};
const buildPatches = (changes: Partial<NodeFacts>) => buildOwnPatches({ ...FACTS, ...changes }, "v1.36.3");

const buildKubeletPatch = (address: string) => ({
  machine: { kubelet: { nodeIP: { validSubnets: [`${address}/32`] } } },
});
const buildEtcdPatch = (address: string) => ({ cluster: { etcd: { advertisedSubnets: [`${address}/32`] } } });

test("a node with default settings gets no built-in patches", () => {
  expect(buildPatches({})).toEqual([]);
});

test("a node gets a static host entry for the API's name with each load balancer address", () => {
  expect(buildPatches({ endpointAddresses: ["10.0.0.10", "10.0.0.11"] })).toEqual(
    ["10.0.0.10", "10.0.0.11"].map((name) => ({
      apiVersion: "v1alpha1",
      kind: "StaticHostConfig",
      name,
      hostnames: ["demo.example.org"],
    })),
  );
});

test("blocking the metadata service adds a blackhole route for its address", () => {
  expect(buildPatches({ blocksMetadata: true })).toEqual([
    { apiVersion: "v1alpha1", kind: "BlackholeRouteConfig", name: "169.254.169.254/32", metric: 1 },
  ]);
});

test("a data volume's disk is selected by the serial number from Nova, on every bus", () => {
  const volumes = [
    { name: "data", filesystem: "xfs", id: "6f0f4b3e-5d0c-4a51-9d0e-2b8b6b9a7c11" },
    { name: "cache", filesystem: "ext4", id: "0e9c1f52-aaaa-4bbb-8ccc-123456789abc" },
  ];
  const [data, cache] = buildPatches({ volumes });
  expect(data).toEqual({
    apiVersion: "v1alpha1",
    kind: "UserVolumeConfig",
    name: "data",
    filesystem: { type: "xfs" },
    provisioning: {
      diskSelector: {
        match:
          "disk.serial.contains('6f0f4b3e-5d0c-4a51-9') || disk.symlinks.exists(link, link.contains('6f0f4b3e-5d0c-4a51-9') || link.contains('6f0f4b3e5d0c4a519d0e2b8b6b9a7c11'))",
      },
      minSize: "100MiB",
      grow: true,
    },
  });
  expect(cache).toMatchObject({ name: "cache", filesystem: { type: "ext4" } });
});

test("kubelet and etcd are pinned to the node's own address, so that they never use kube-vip's", () => {
  const ownAddresses = [
    { component: "kubelet", address: "10.0.0.10" },
    { component: "etcd", address: "10.0.0.10" },
  ] as const;
  expect(buildPatches({ ownAddresses, interfaces: [{ kind: "address", address: "10.0.0.10" }] })).toEqual([
    buildKubeletPatch("10.0.0.10"),
    buildEtcdPatch("10.0.0.10"),
  ]);
});

describe("a node with non-default interfaces", () => {
  const interfaces = [
    { kind: "address", address: "10.0.0.5" },
    { kind: "further", macAddress: "fa:16:3e:00:00:01" },
  ] as const;
  const extraInterface = {
    deviceSelector: { hardwareAddr: "fa:16:3e:00:00:01" },
    dhcp: true,
    dhcpOptions: { routeMetric: 2048 },
  };
  const buildInterfacePatch = (settings: object) => ({ machine: { network: { interfaces: [settings] } } });

  test("a node with an extra interface uses the cluster network for its nodeIP and its default route", () => {
    expect(buildPatches({ interfaces })).toEqual([buildKubeletPatch("10.0.0.5"), buildInterfacePatch(extraInterface)]);
  });

  test("a control plane with an extra interface also advertises etcd on the cluster network", () => {
    expect(buildPatches({ interfaces, machineType: "controlplane" })).toEqual([
      buildKubeletPatch("10.0.0.5"),
      buildEtcdPatch("10.0.0.5"),
      buildInterfacePatch(extraInterface),
    ]);
  });

  test("an address shared by control planes becomes a Talos VIP on the interface", () => {
    const shared = { deviceSelector: { hardwareAddr: "fa:16:3e:00:00:02" }, vip: { ip: "10.0.0.9" } };
    expect(
      buildPatches({ interfaces: [{ kind: "shared", macAddress: "fa:16:3e:00:00:02", address: "10.0.0.9" }] }),
    ).toEqual([buildInterfacePatch(shared)]);
  });
});

test("root disks are encrypted with a key derived from the node ID", () => {
  const disk = { provider: "luks2", keys: [{ slot: 0, nodeID: {} }] };
  expect(buildPatches({ encryptsDisks: true })).toEqual([
    { machine: { systemDiskEncryption: { state: disk, ephemeral: disk } } },
  ]);
});

test("the disk for etcd is selected by its size, with a margin for encryption", () => {
  expect(buildPatches({ etcdVolumeGiB: 20 })).toEqual([
    {
      apiVersion: "v1alpha1",
      kind: "VolumeConfig",
      name: "ETCD",
      provisioning: {
        diskSelector: { match: "!system_disk && disk.size <= 20u * GiB && disk.size >= 20u * GiB - 64u * MiB" },
        minSize: "100MiB",
        grow: true,
      },
    },
  ]);
});

test("Kubernetes images from a custom registry are tagged with the rendered version", () => {
  const images = [
    { component: "kubelet", image: "registry.example.org:5000/kubelet" },
    { component: "apiServer", image: "registry.example.org/kube-apiserver" },
  ];
  expect(buildPatches({ images })).toEqual([
    { machine: { kubelet: { image: "registry.example.org:5000/kubelet:v1.36.3" } } },
    { cluster: { apiServer: { image: "registry.example.org/kube-apiserver:v1.36.3" } } },
  ]);
});

describe("a data volume that a patch has changed", () => {
  const facts = { ...FACTS, volumes: [{ name: "data", filesystem: "xfs", id: "0123" }] };
  const renderVolume = (more: object) =>
    `version: v1alpha1\n---\n${stringify({ kind: "UserVolumeConfig", name: "data", ...more })}`;

  test("a patched data volume gets back the disk selector and minimum size that Talos' merge dropped", () => {
    const config = restoreDiskSelectors(renderVolume({ provisioning: { maxSize: "1GiB" } }), facts);
    expect(parseAllDocuments(config).map((document) => document.toJS() as unknown)).toMatchObject([
      { version: "v1alpha1" },
      {
        provisioning: {
          diskSelector: { match: expect.stringContaining("0123") as unknown },
          minSize: "100MiB",
          maxSize: "1GiB",
        },
      },
    ]);
  });

  test("a data volume that a patch has deleted is not added back", () => {
    expect(restoreDiskSelectors("version: v1alpha1\n", facts)).toBe("version: v1alpha1\n");
  });

  test.each([{ provisioning: { diskSelector: { match: "true" } } }, { name: "other" }, { kind: "RawVolumeConfig" }])(
    "withOwnDisks leaves a volume document with %j unchanged",
    (more) => {
      expect(restoreDiskSelectors(renderVolume(more), facts)).toBe(renderVolume(more));
    },
  );
});
