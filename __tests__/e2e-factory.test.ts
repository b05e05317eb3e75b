import { readSchematic } from "../e2e/lab/factory/schematics";
import { startImageServer } from "../e2e/lab/image-server";

/** IDs that the public Image Factory gives. */
const EMPTY = "376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba";
const GUEST_AGENT = "ce4c980550dd2ab1b17bbf2b08801c7eb59418eafe8f279833297925d67c7515";

describe("schematics in the e2e image factory", () => {
  test.each([
    ["an empty schematic", "customization: {}\n", EMPTY],
    ["an empty schematic in JSON", "{}", EMPTY],
    ["a schematic with empty lists", "customization: { extraKernelArgs: [], systemExtensions: {} }", EMPTY],
    [
      "a schematic with an extension and different indentation",
      "customization:\n  systemExtensions:\n    officialExtensions: [siderolabs/qemu-guest-agent]\n",
      GUEST_AGENT,
    ],
  ])("the e2e image factory computes the public factory's ID for %s", (_name, text, id) => {
    expect(readSchematic(text).id).toBe(id);
  });

  test("the e2e image factory refuses a schematic with an unknown field", () => {
    expect(() => readSchematic("customization: { extensions: [] }")).toThrow('Unrecognized key: "extensions"');
  });
});

describe("requests to the e2e image factory", () => {
  const sendRequest = async (path: string, init: RequestInit = {}) => {
    const server = await startImageServer();
    try {
      const result = await fetch(`${server.url}${path}`, init);
      return { status: result.status, text: (await result.text()).trim() };
    } finally {
      server.close();
    }
  };

  test.each([
    ["a schematic that was never posted", `/image/${GUEST_AGENT}/v1.13.9/openstack-amd64.raw.xz`, {}, 404],
    ["an unsupported format", `/image/${EMPTY}/v1.13.9/openstack-amd64.vmdk`, {}, 400],
    ["an invalid version", `/image/${EMPTY}/latest/openstack-amd64.raw.xz`, {}, 400],
    ["an unknown path", "/images", {}, 404],
    ["to delete an image", `/image/${EMPTY}/v1.13.9/openstack-amd64.raw.xz`, { method: "DELETE" }, 405],
    ["a schematic with unknown fields", "/schematics", { method: "POST", body: "extensions: []" }, 400],
  ])("the e2e image factory refuses %s", async (_name, path, init, status) => {
    expect(await sendRequest(path, init)).toMatchObject({ status, text: expect.stringMatching(/./) as string });
  });

  test("the e2e image factory accepts a valid schematic and responds with its ID", async () => {
    const body = "customization: { extraKernelArgs: [quiet] }";
    expect(await sendRequest("/schematics", { method: "POST", body })).toEqual({
      status: 201,
      text: JSON.stringify(readSchematic(body)),
    });
  });
});
