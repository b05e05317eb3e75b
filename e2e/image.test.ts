import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { schematicYaml } from "../constructs/machine/schematic";
import { deleteLeftovers } from "./full/support/adopt";
import { apply, expectApply } from "./full/support/apply";
import { killApply, unlock } from "./full/support/kill";
import { registerFormatSteps } from "./image/formats";
import { type GlanceImage, hash, listActiveImages, matchCompleteImage, readImageTarget } from "./image/glance";
import { TALOS_IMAGE } from "./lab/cluster";
import { useRun } from "./lab/run";
import { createScenario } from "./support/scenario";
import { waitUntil } from "./support/wait";

describe("the uploaded image is complete, and is the requested one", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);

  step("a file planted in the provider's image cache is not uploaded to Glance", async () => {
    await run.first.prepare(run.file);
    const { option, url, address } = readImageTarget(run);
    // Its name in provider 1.x, and in 3.x.
    for (const name of [hash("md5", url), hash("md5", `${url}true`)]) {
      const cache = join(run.project.directory, ".terraform", "image_cache");
      mkdirSync(cache, { recursive: true });
      writeFileSync(join(cache, `${name}.img`), "PLANTED");
    }
    const { text } = await expectApply(run.project, run.first, [option]);
    expect(await listActiveImages(run)).toEqual([matchCompleteImage(run)]);
    expect(text).toContain(`has the SHA-256 ${hash("sha256", run.images.getContent(address))}; image.sha256 pins it`);
    expect(existsSync(join(run.first.stack, "images", TALOS_IMAGE))).toBe(false);
  });

  step("a plan after the image upload shows no changes, although the download path differs each time", () =>
    run.first.expectNoDiff(readImageTarget(run).option),
  );

  step("a truncated image download fails the apply, and the next apply uploads the complete image", async () => {
    run.images.problem = "cut";
    const { option, again } = readImageTarget(run);
    const { code, text } = await apply(run.project, run.first, again);
    expect(code).toBe(1);
    expect(text).toContain("unexpected EOF");
    run.images.problem = "none";
    await expectApply(run.project, run.first, [option]);
    expect(await listActiveImages(run)).toContainEqual(matchCompleteImage(run));
  });

  step("a partial download from a killed apply is not uploaded by the next apply", async () => {
    run.images.problem = "silent";
    const { option, again } = readImageTarget(run);
    await killApply(run.project, run.first, /images_image_v2\..*: Still creating/, "all", again);
    await waitUntil("the lock to be removed", 30, async () =>
      (await unlock(run.project, run.first)) ? true : undefined,
    );
    run.images.problem = "none";
    await expectApply(run.project, run.first, [option]);
    expect(await listActiveImages(run)).toContainEqual(matchCompleteImage(run));
  });

  step("npm run adopt lists the empty image that the killed download has left in Glance", async () => {
    const { images } = await run.project.cloud.get<{ images: GlanceImage[] }>("image", "/v2/images?status=queued");
    expect(images).toHaveLength(1);
    expect(await deleteLeftovers(run.project, run.first)).toEqual(images.map(({ id }) => `image delete ${id}`));
  });

  step("an image that does not match image.sha256 fails the apply, and the correct checksum passes", async () => {
    const { option, again, address } = readImageTarget(run);
    const sum = hash("sha256", run.images.getContent(address));
    await run.first.synth({ ...run.file, image: { ...run.file.image, sha256: "ab".repeat(32) } });
    await run.first.expectNoDiff(option);
    const { code, text } = await apply(run.project, run.first, again);
    expect(code).toBe(1);
    expect(text.replace(/\s+/g, " ")).toContain(
      `it has the SHA-256 ${sum} instead of ${"ab".repeat(32)}. No server uses it.`,
    );
    await run.first.synth({ ...run.file, image: { ...run.file.image, sha256: sum } });
    const right = await expectApply(run.project, run.first, [option]);
    expect(right.text).toContain("has the SHA-256 that image.sha256 names");
    await run.first.expectNoDiff(option);
  });

  step("with registerSchematic: false, the image is downloaded from a plain file mirror", async () => {
    const schematic = { extensions: [], kernelArgs: ["console=ttyS1"] };
    const file = { ...run.file, image: { ...run.file.image, schematic, registerSchematic: false } };
    await fetch(`${run.images.url}/schematics`, { method: "POST", body: schematicYaml(schematic) });
    run.images.schematics = "none";
    await run.first.synth(file);
    await expectApply(run.project, run.first, readImageTarget(run).again);
    run.images.schematics = "take";
    expect(await listActiveImages(run)).toEqual([matchCompleteImage(run)]);
  });

  registerFormatSteps(scenario, run);

  // Without keep, any unknown image of this name is a leftover; with it, only a copy of the one in the state is.
  for (const keep of [false, true]) {
    step(`with keep: ${keep}, npm run adopt lists the image that a killed apply has uploaded`, async () => {
      const listIds = async () => (await listActiveImages(run)).map(({ id }) => id);
      await run.first.synth({ ...run.file, image: { ...run.file.image, keep } });
      const { option, again } = readImageTarget(run);
      await expectApply(run.project, run.first, [option]);
      const before = await listIds();
      // Its check runs after the upload, and before OpenTofu stores the state.
      await killApply(run.project, run.first, /has the SHA-256/, "all", again);
      await unlock(run.project, run.first);
      const lost = (await listIds()).filter((id) => !before.includes(id));
      expect(lost).toHaveLength(1);
      await expectApply(run.project, run.first, [option]);
      expect(await deleteLeftovers(run.project, run.first)).toEqual(lost.map((id) => `image delete ${id}`));
      expect((await listIds()).sort()).toEqual(before.sort());
      await run.first.expectNoDiff(option);
    });
  }
});
