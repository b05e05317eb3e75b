import { NodeImage } from "../../constructs/openstack/image";
import type { ClusterFile } from "../../constructs/config/cluster";
import { addresses, all, config, inputOf, only, resolve, type StackJson, synth } from "../support/synth";

const EMPTY = "376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba";
const GUEST_AGENT = "ce4c980550dd2ab1b17bbf2b08801c7eb59418eafe8f279833297925d67c7515";
const schematic = { extensions: ["siderolabs/qemu-guest-agent"] };

function image(kind: ClusterFile["image"]): { json: StackJson; id: string } {
  let id = "";
  const json = synth((stack) => {
    const { image: resolved, talos } = config({ image: kind });
    id = String(
      resolve(stack, new NodeImage(stack, "image", { source: resolved, talosVersion: talos.version }).imageId),
    );
  });
  return { json, id };
}

const made = (kind: ClusterFile["image"]) => only(image(kind).json, "openstack_images_image_v2");

test("an image by id is taken as it is", () => {
  const { json, id } = image({ id: "5f1c0000-0000-4000-8000-000000000000" });
  expect(id).toBe("5f1c0000-0000-4000-8000-000000000000");
  expect(addresses(json)).toEqual([]);
});

test("an image by name is looked up, the newest if there are several", () => {
  const { json, id } = image({ name: "talos" });
  expect(only(json, "data.openstack_images_image_v2")).toEqual({ name: "talos", most_recent: true });
  expect(id).toMatch(/^\$\{data\.openstack_images_image_v2\.image_\w+\.id\}$/);
});

test("an image from a file is uploaded raw, by its path", () => {
  expect(made({ file: "talos.raw", properties: { hw_qemu_guest_agent: "yes" } })).toMatchObject({
    name: "demo-talos-v1.13.9-amd64",
    container_format: "bare",
    disk_format: "raw",
    properties: { os_distro: "talos", os_version: "v1.13.9", hw_qemu_guest_agent: "yes" },
  });
});

test.each([
  [undefined, { create_before_destroy: true, destroy: false }],
  [false, { create_before_destroy: true }],
])("the image before it stays in Glance unless the file lets it go: keep is %s", (keep, lifecycle) => {
  expect(made({ ...(keep === undefined ? {} : { keep }) })["lifecycle"]).toEqual({
    ...lifecycle,
    ignore_changes: ["image_cache_path"],
  });
});

test("who sees an image, and what boots from it, is the file's choice", () => {
  expect(made({ visibility: "shared", hidden: true, minDiskGiB: 20 })).toMatchObject({
    visibility: "shared",
    hidden: true,
    min_disk_gb: 20,
  });
  for (const key of ["visibility", "hidden", "min_disk_gb", "verify_checksum"]) {
    expect(made({})).not.toHaveProperty(key);
  }
});

test("what a cloud makes of an upload is neither compared nor another image, if the file says so", () => {
  const { verify_checksum: verify, lifecycle } = made({ verifyChecksum: false });
  expect([verify, lifecycle]).toEqual([
    false,
    expect.objectContaining({ ignore_changes: ["image_cache_path", "disk_format"] }),
  ]);
});

test("the path of a file is the one that OpenTofu sees", () => {
  expect(made({ file: "talos.raw" })["local_file_path"]).toBe("../../../talos.raw");
});

describe("what would not reach an image that is there is refused in the plan", () => {
  const lifecycle = (kind: ClusterFile["image"]) =>
    made(kind)["lifecycle"] as {
      readonly ignore_changes: readonly string[];
      readonly postcondition?: readonly { readonly condition: string; readonly error_message: string }[];
    };

  // The provider would rename the old image, and upload nothing.
  test("a newer disk under the old path", () => {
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
  test("a property of Glance's own names", () => {
    const { ignore_changes, postcondition } = lifecycle({ properties: { os_secure_boot: "required", hw_x: "y" } });
    expect(ignore_changes).toEqual(["image_cache_path", 'properties["os_secure_boot"]']);
    expect(postcondition?.map(({ condition }) => condition)).toEqual([
      '${lookup(self.properties, "os_secure_boot", "") == "required"}',
    ]);
  });

  test("and nothing else: another version of Image Factory has another address", () => {
    expect(lifecycle({})).not.toHaveProperty("postcondition");
  });
});

describe("an image from Image Factory", () => {
  test("has the address of its schematic, computed while synthesizing", () => {
    expect(made({ schematic })["image_source_url"]).toBe(
      `https://factory.talos.dev/image/${GUEST_AGENT}/v1.13.9/openstack-amd64.raw.xz`,
    );
  });

  test("is the empty schematic's when nothing is asked for", () => {
    expect(made({})["image_source_url"]).toBe(
      `https://factory.talos.dev/image/${EMPTY}/v1.13.9/openstack-amd64.raw.xz`,
    );
  });

  test("comes from a mirror, for another architecture, in another format", () => {
    expect(
      made({ factoryUrl: "https://mirror.example.org/talos/", architecture: "arm64", format: "raw.zst" }),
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
  ] as const)("of the format %s is %s in Glance; unpacked by the provider: %s", (format, diskFormat, decompress) => {
    expect(made({ format })).toMatchObject({ disk_format: diskFormat, decompress });
  });

  test("waits until its schematic is registered", () => {
    const { json } = image({ schematic });
    expect(inputOf(only(json, "null_resource"), "register-schematic")).toMatchObject({
      factory: "https://factory.talos.dev",
      id: GUEST_AGENT,
      schematic: expect.stringMatching(/^customization:\n {4}systemExtensions:\n/) as string,
    });
    expect(only(json, "openstack_images_image_v2")["depends_on"]).toEqual([
      expect.stringMatching(/^null_resource\.image_schematic_/),
    ]);
  });

  test("registers another schematic again", () => {
    const triggers = (wanted: ClusterFile["image"]) => only(image(wanted).json, "null_resource")["triggers"];
    expect(triggers({ schematic })).toEqual({ url: "https://factory.talos.dev", schematic: GUEST_AGENT });
    expect(triggers({ schematic: { kernelArgs: ["-quiet"] } })).not.toEqual(triggers({ schematic }));
  });

  test("registers kernel arguments literally, whatever is in them", () => {
    const { json } = image({ schematic: { kernelArgs: ["a=${b}"] } });
    expect(inputOf(only(json, "null_resource"), "register-schematic").schematic).toContain("a=$${b}");
  });

  test.each([
    ["the factory knows the empty schematic", {}],
    ["the file says that it is a plain mirror", { schematic, registerSchematic: false }],
  ])("registers nothing when %s", (_name, kind) => {
    const { json } = image(kind);
    expect(all(json, "null_resource")).toEqual({});
    expect(only(json, "openstack_images_image_v2")).not.toHaveProperty("depends_on");
  });
});

describe("what is uploaded is what was meant", () => {
  const sha256 = "ab".repeat(32);
  const made = (kind: ClusterFile["image"]) => only(image(kind).json, "openstack_images_image_v2");

  test("each download has a directory of its own, where no file is that the provider could take for the image", () => {
    expect(made({})["image_cache_path"]).toBe(
      'images/demo-talos-v1.13.9-amd64/${formatdate("YYYYMMDDhhmmss", timestamp())}',
    );
  });

  // It is another one in every plan, and another one on every machine where the provider chooses it.
  test("and where that lies changes no image", () => {
    expect(made({})["lifecycle"]).toMatchObject({
      ignore_changes: expect.arrayContaining(["image_cache_path"]) as string[],
    });
  });

  test("the image is looked at where it is made, by its own provisioner, so no other resource changes", () => {
    expect(inputOf(made({ sha256 }), "check-image")).toMatchObject({
      image: "${self.id}",
      format: "raw",
      source: `https://factory.talos.dev/image/${EMPTY}/v1.13.9/openstack-amd64.raw.xz`,
      file: "",
      cache: "${self.image_cache_path}",
      sha256,
    });
    expect(all(image({ sha256 }).json, "null_resource")).toEqual({});
  });

  test("it is looked at as what Glance takes it for", () => {
    expect(inputOf(made({ format: "qcow2" }), "check-image").format).toBe("qcow2");
  });

  test("a file is compared where the cluster file says with what", () => {
    expect(inputOf(made({ file: "talos.raw", sha256 }), "check-image")).toMatchObject({
      file: "../../../talos.raw",
      cache: "",
      sha256,
    });
    expect(made({ file: "talos.raw" })).not.toHaveProperty("provisioner");
  });
});

test("an image with the guest agent gets the property for its channel, and nothing else changes with that", () => {
  const uploaded = made({ schematic });
  expect(uploaded["properties"]).toMatchObject({ hw_qemu_guest_agent: "yes" });
  expect(uploaded).toMatchObject({
    name: "demo-talos-v1.13.9-amd64",
    image_source_url: expect.stringContaining(GUEST_AGENT) as string,
  });
  expect(made({})["properties"]).not.toHaveProperty("hw_qemu_guest_agent");
});
