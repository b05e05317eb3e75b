import { createHash } from "node:crypto";
import { checkImage, type ImageInput } from "../../steps/image";
import { Operator } from "../support/operator";

let operator: Operator;
beforeEach(() => {
  operator = new Operator();
});
afterEach(() => {
  operator.leave();
});

const IMAGE = "\0talos\n";
const SHA256 = "d19b92ca8db2eec3a014bcc2099a6cbd984443ccc6b7db6bea351178856bb11d";

/** The beginning of a raw disk: the sector that holds its partition table, and more. */
const DISK = Buffer.concat([Buffer.alloc(510), Buffer.from([0x55, 0xaa]), Buffer.from("EFI PART")]);
const QCOW2 = Buffer.from([0x51, 0x46, 0x49, 0xfb, 0, 0, 0, 3]);

const check = (changes: Partial<ImageInput>) =>
  operator.run(() =>
    checkImage({
      image: "5f1c",
      format: "raw",
      source: "https://factory.example.org/image",
      file: "",
      cache: "",
      sha256: "",
      ...changes,
    }),
  );

describe("a downloaded image", () => {
  const cache = "images/demo/20260102030405";
  const download = (content: string | Buffer) => operator.write(`${cache}/0123.img`, content);
  beforeEach(() => {
    download(IMAGE);
    operator.write("images/demo/20260101000000/0123.img", "half of");
  });

  test("a downloaded image with the expected SHA-256 is accepted, and all cached downloads are removed", async () => {
    expect(await check({ cache, sha256: SHA256 })).toEqual({
      failure: undefined,
      output: "the image 5f1c has the SHA-256 that image.sha256 names\n",
    });
    expect([operator.exists("images/demo"), operator.exists("images")]).toEqual([false, true]);
  });

  test("a downloaded image with the wrong SHA-256 is refused, and its file is removed", async () => {
    expect((await check({ cache, sha256: "ab".repeat(32) })).failure).toBe(
      `the image 5f1c is not the one that image.sha256 names: it has the SHA-256 ${SHA256} instead of ${"ab".repeat(32)}. No server uses it. Delete it with "openstack image delete 5f1c"; correct image.sha256 if this is the image that you want, otherwise its URL; then apply again`,
    );
    expect(operator.exists("images/demo")).toBe(false);
  });

  test.each([
    ["raw", DISK],
    ["qcow2", QCOW2],
  ])("without image.sha256, the SHA-256 of a downloaded %s image is printed for pinning", async (format, content) => {
    download(content);
    const sum = createHash("sha256").update(content).digest("hex");
    expect(await check({ cache, format })).toEqual({
      failure: undefined,
      output: `the image 5f1c has the SHA-256 ${sum}; image.sha256 pins it\n`,
    });
  });

  test.each([
    ["an HTML page", "raw", "<!DOCTYPE html>\n<title>Sign in</title>", "<!DOCTYPE html> <title>Sign in</title>"],
    ["a compressed disk", "raw", Buffer.from([0xfd, 0x37, 0x7a, 0x58, 0x5a, 0]), " 7zXZ "],
    ["a disk of another format", "raw", QCOW2, "QFI "],
    ["a raw disk instead of qcow2", "qcow2", DISK, " "],
  ])("a downloaded image is refused if it is %s", async (_name, format, content, prefix) => {
    download(content);
    expect((await check({ cache, format })).failure).toBe(
      `the image 5f1c is not a ${format} disk: the download from https://factory.example.org/image begins with "${prefix}". No server uses it. Delete it with "openstack image delete 5f1c"; correct image.factoryUrl or image.format; then apply again`,
    );
    expect(operator.exists("images/demo")).toBe(false);
  });

  test("the image check fails if the downloaded file is gone", async () => {
    expect((await check({ cache: "images/demo/nowhere" })).failure).toContain("but the file is gone");
  });
});

test("an image from a local file is checked against its SHA-256, and the file is kept", async () => {
  operator.write("talos.raw", IMAGE);
  expect(await check({ file: "talos.raw", sha256: SHA256 })).toMatchObject({ failure: undefined });
  expect(operator.read("talos.raw")).toBe(IMAGE);
});
