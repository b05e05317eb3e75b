import { NodeImage } from "../../constructs/openstack/image";
import type { ClusterFile } from "../../constructs/config/cluster";
import {
  listAddresses,
  findAll,
  resolveTestConfig,
  getStepInput,
  findOnly,
  resolve,
  type StackJson,
  synth,
} from "../support/synth";

const EMPTY = "376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba";
const GUEST_AGENT = "ce4c980550dd2ab1b17bbf2b08801c7eb59418eafe8f279833297925d67c7515";
const schematic = { extensions: ["siderolabs/qemu-guest-agent"] };

function synthImage(kind: ClusterFile["image"]): { json: StackJson; id: string } {
  let id = "";
  const json = synth((stack) => {
    const { image: resolved, talos } = resolveTestConfig({ image: kind });
    id = String(
      resolve(stack, new NodeImage(stack, "image", { source: resolved, talosVersion: talos.version }).imageId),
    );
  });
  return { json, id };
}

const synthImageResource = (kind: ClusterFile["image"]) => findOnly(synthImage(kind).json, "openstack_images_image_v2");

test("an image given by ID is used without a lookup or an upload", () => {
  const { json, id } = synthImage({ id: "5f1c0000-0000-4000-8000-000000000000" });
  expect(id).toBe("5f1c0000-0000-4000-8000-000000000000");
  expect(listAddresses(json)).toEqual([]);
});

test("an image given by name is looked up, and the newest match is used", () => {
  const { json, id } = synthImage({ name: "talos" });
  expect(findOnly(json, "data.openstack_images_image_v2")).toEqual({ name: "talos", most_recent: true });
  expect(id).toMatch(/^\$\{data\.openstack_images_image_v2\.image_\w+\.id\}$/);
});

test("an image from a file is uploaded as a raw disk with its properties", () => {
  expect(synthImageResource({ file: "talos.raw", properties: { hw_qemu_guest_agent: "yes" } })).toMatchObject({
    name: "demo-talos-v1.13.9-amd64",
    container_format: "bare",
    disk_format: "raw",
    properties: { os_distro: "talos", os_version: "v1.13.9", hw_qemu_guest_agent: "yes" },
  });
});

test.each([
  [undefined, { create_before_destroy: true, destroy: false }],
  [false, { create_before_destroy: true }],
])("a replaced image stays in Glance unless image.keep is false: keep is %s", (keep, lifecycle) => {
  expect(synthImageResource({ ...(keep === undefined ? {} : { keep }) })["lifecycle"]).toEqual({
    ...lifecycle,
    ignore_changes: ["image_cache_path"],
  });
});

test("an image's visibility, hidden flag and minimum disk are set only if the cluster file has them", () => {
  expect(synthImageResource({ visibility: "shared", hidden: true, minDiskGiB: 20 })).toMatchObject({
    visibility: "shared",
    hidden: true,
    min_disk_gb: 20,
  });
  for (const key of ["visibility", "hidden", "min_disk_gb", "verify_checksum"]) {
    expect(synthImageResource({})).not.toHaveProperty(key);
  }
});

test("verifyChecksum: false skips the image's checksum and ignores changes of its disk format", () => {
  const { verify_checksum: verify, lifecycle } = synthImageResource({ verifyChecksum: false });
  expect([verify, lifecycle]).toEqual([
    false,
    expect.objectContaining({ ignore_changes: ["image_cache_path", "disk_format"] }),
  ]);
});

test("the path of an image file is relative to the stack's directory", () => {
  expect(synthImageResource({ file: "talos.raw" })["local_file_path"]).toBe("../../../talos.raw");
});

describe("changes that an existing image cannot take", () => {
  const lifecycle = (kind: ClusterFile["image"]) =>
    synthImageResource(kind)["lifecycle"] as {
      readonly ignore_changes: readonly string[];
      readonly postcondition?: readonly { readonly condition: string; readonly error_message: string }[];
    };

  // The provider would rename the old image, and upload nothing.
  test("a plan fails when the Talos version changes but image.file keeps its path", () => {
    const { ignore_changes, postcondition } = lifecycle({ file: "talos.raw" });
    expect(ignore_changes).toContain('properties["os_version"]');
    expect(postcondition).toEqual([
      {
        condition: '${lookup(self.properties, "os_version", "") == "v1.13.9"}',
        error_message: expect.stringContaining("use another path for the disk of another version") as string,
      },
    ]);
  });

  // The provider sends none that begins with os_, and every plan would change it again.
  test("a plan fails when an os_ property of an existing image changes", () => {
    const { ignore_changes, postcondition } = lifecycle({ properties: { os_secure_boot: "required", hw_x: "y" } });
    expect(ignore_changes).toEqual(["image_cache_path", 'properties["os_secure_boot"]']);
    expect(postcondition?.map(({ condition }) => condition)).toEqual([
      '${lookup(self.properties, "os_secure_boot", "") == "required"}',
    ]);
  });

  test("a default factory image has no postcondition, since each version has its own URL", () => {
    expect(lifecycle({})).not.toHaveProperty("postcondition");
  });
});

describe("an image from Image Factory", () => {
  test("a factory image's URL contains the schematic ID, computed during the synth", () => {
    expect(synthImageResource({ schematic })["image_source_url"]).toBe(
      `https://factory.talos.dev/image/${GUEST_AGENT}/v1.13.9/openstack-amd64.raw.xz`,
    );
  });

  test("a factory image uses the empty schematic by default", () => {
    expect(synthImageResource({})["image_source_url"]).toBe(
      `https://factory.talos.dev/image/${EMPTY}/v1.13.9/openstack-amd64.raw.xz`,
    );
  });

  test("a factory image's URL follows factoryUrl, architecture and format", () => {
    expect(
      synthImageResource({ factoryUrl: "https://mirror.example.org/talos/", architecture: "arm64", format: "raw.zst" }),
    ).toMatchObject({
      name: "demo-talos-v1.13.9-arm64",
      image_source_url: `https://mirror.example.org/talos/image/${EMPTY}/v1.13.9/openstack-arm64.raw.zst`,
    });
  });

  test.each([
    ["raw.xz", "raw", true],
    ["raw.zst", "raw", true],
    ["raw.gz", "raw", true],
    ["raw", "raw", false],
    ["qcow2", "qcow2", false],
  ] as const)(
    "a factory image in the format %s is stored as %s, with decompress %s",
    (format, diskFormat, decompress) => {
      expect(synthImageResource({ format })).toMatchObject({ disk_format: diskFormat, decompress });
    },
  );

  test("a factory image depends on the registration of its schematic", () => {
    const { json } = synthImage({ schematic });
    expect(getStepInput(findOnly(json, "null_resource"), "register-schematic")).toMatchObject({
      factory: "https://factory.talos.dev",
      id: GUEST_AGENT,
      schematic: expect.stringMatching(/^customization:\n {4}systemExtensions:\n/) as string,
    });
    expect(findOnly(json, "openstack_images_image_v2")["depends_on"]).toEqual([
      expect.stringMatching(/^null_resource\.image_schematic_/),
    ]);
  });

  test("a changed schematic is registered again", () => {
    const triggers = (desired: ClusterFile["image"]) => findOnly(synthImage(desired).json, "null_resource")["triggers"];
    expect(triggers({ schematic })).toEqual({ url: "https://factory.talos.dev", schematic: GUEST_AGENT });
    expect(triggers({ schematic: { kernelArgs: ["-quiet"] } })).not.toEqual(triggers({ schematic }));
  });

  test("template sequences in a schematic's kernel arguments are escaped", () => {
    const { json } = synthImage({ schematic: { kernelArgs: ["a=${b}"] } });
    expect(getStepInput(findOnly(json, "null_resource"), "register-schematic").schematic).toContain("a=$${b}");
  });

  test.each([
    ["the schematic is empty", {}],
    ["registerSchematic is false", { schematic, registerSchematic: false }],
  ])("no schematic is registered when %s", (_name, kind) => {
    const { json } = synthImage(kind);
    expect(findAll(json, "null_resource")).toEqual({});
    expect(findOnly(json, "openstack_images_image_v2")).not.toHaveProperty("depends_on");
  });
});

describe("verification of uploaded images", () => {
  const sha256 = "ab".repeat(32);
  const synthImageResource = (kind: ClusterFile["image"]) =>
    findOnly(synthImage(kind).json, "openstack_images_image_v2");

  test("each image download gets a fresh cache directory, so the provider reuses no stale file", () => {
    expect(synthImageResource({})["image_cache_path"]).toBe(
      'images/demo-talos-v1.13.9-amd64/${formatdate("YYYYMMDDhhmmss", timestamp())}',
    );
  });

  // It is another one in every plan, and another one on every machine where the provider chooses it.
  test("a different cache directory does not change the image", () => {
    expect(synthImageResource({})["lifecycle"]).toMatchObject({
      ignore_changes: expect.arrayContaining(["image_cache_path"]) as string[],
    });
  });

  test("an uploaded image is checked by its own provisioner, without an extra resource", () => {
    expect(getStepInput(synthImageResource({ sha256 }), "check-image")).toMatchObject({
      image: "${self.id}",
      format: "raw",
      source: `https://factory.talos.dev/image/${EMPTY}/v1.13.9/openstack-amd64.raw.xz`,
      file: "",
      cache: "${self.image_cache_path}",
      sha256,
    });
    expect(findAll(synthImage({ sha256 }).json, "null_resource")).toEqual({});
  });

  test("the image check gets the disk format that the image has in Glance", () => {
    expect(getStepInput(synthImageResource({ format: "qcow2" }), "check-image").format).toBe("qcow2");
  });

  test("an image file is checked only when image.sha256 is set", () => {
    expect(getStepInput(synthImageResource({ file: "talos.raw", sha256 }), "check-image")).toMatchObject({
      file: "../../../talos.raw",
      cache: "",
      sha256,
    });
    expect(synthImageResource({ file: "talos.raw" })).not.toHaveProperty("provisioner");
  });
});

test("an image with the guest agent extension gets the hw_qemu_guest_agent property", () => {
  const uploaded = synthImageResource({ schematic });
  expect(uploaded["properties"]).toMatchObject({ hw_qemu_guest_agent: "yes" });
  expect(uploaded).toMatchObject({
    name: "demo-talos-v1.13.9-amd64",
    image_source_url: expect.stringContaining(GUEST_AGENT) as string,
  });
  expect(synthImageResource({})["properties"]).not.toHaveProperty("hw_qemu_guest_agent");
});
