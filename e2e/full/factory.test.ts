import { listActiveImages, matchCompleteImage, readImageTarget } from "../image/glance";
import type { DownloadFault } from "../lab/factory/faults";
import { type ImageServer, startImageServer } from "../lab/image-server";
import { useRun } from "../lab/run";
import { createScenario } from "../support/scenario";
import { apply, expectApply, listErrors } from "./support/apply";
import { report } from "./support/report";

/** What the provider says of each trouble. */
const PROVIDER_ERRORS: readonly (readonly [DownloadFault, string])[] = [
  ["missing", 'Error downloading image from "URL", statusCode is 404'],
  ["broken", 'Error downloading image from "URL", statusCode is 500'],
  ["other type", "Error decompressing image, format application/x-tar is not supported"],
  // As a file server does that does not know the end of the name.
  ["no type", 'Error decompressing image, detected ["application/octet-stream" ""] formats are not supported'],
  ["page", "Error decompressing image, format text/html; charset=utf-8 is not supported"],
];

describe("an apply handles failures of Image Factory", () => {
  const scenario = createScenario();
  const { step, passed } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let own: ImageServer | undefined;

  afterAll(() => {
    own?.close();
    if (!passed()) return;
    const intro =
      "What an apply says when a factory, or what stands before it, does not send the image. URL is the address of it. Sentences are the provider's or a script's; nothing was uploaded that a server boots from.";
    report("factory", run.file, intro, { head: ["What happens", "The apply says", "s"], rows });
  });

  /** Makes the image anew, and says in one line what came of it. */
  const applies = async () => {
    const applied = await apply(run.project, run.first, readImageTarget(run).again);
    return { ...applied, output: applied.text.replace(/[\s│╷╵]+/g, " ") };
  };
  const expectCompleteImage = async () => {
    const applied = await expectApply(run.project, run.first, readImageTarget(run).again);
    expect(await listActiveImages(run)).toContainEqual(matchCompleteImage(run));
    return applied;
  };
  const synth = (image: object) => run.first.synth({ ...run.file, image: { ...run.file.image, ...image } });

  step("a slow image download succeeds", async () => {
    await run.first.prepare(run.file);
    run.images.problem = "slow";
    const { seconds } = await expectCompleteImage();
    run.images.problem = "none";
    rows.push(["the image comes slowly", "nothing, it ends well", seconds]);
  });

  for (const [problem, message] of PROVIDER_ERRORS) {
    step(`an image download with the fault "${problem}" fails with a clear error, and uploads nothing`, async () => {
      run.images.problem = problem;
      const before = await listActiveImages(run);
      const { code, output, seconds } = await applies();
      run.images.problem = "none";
      expect(code).toBe(1);
      expect(output).toContain(`Error opening file for Image: ${message.replace("URL", readImageTarget(run).url)}`);
      expect(await listActiveImages(run)).toEqual(before);
      rows.push([`the image is "${problem}"`, message, seconds]);
    });
  }

  step('an HTML page served in place of a raw image fails the apply with "is not a raw disk"', async () => {
    await synth({ format: "raw" });
    run.images.problem = "page";
    const { code, output, seconds } = await applies();
    run.images.problem = "none";
    expect(code).toBe(1);
    const message = 'is not a raw disk: the download from URL begins with "<!DOCTYPE html> <html><head><title>Sign in';
    expect(output).toContain(message.replace("URL", readImageTarget(run).url));
    rows.push(['the image is "page", of `format: raw`', message, seconds]);
    await synth({});
    await expectCompleteImage();
  });

  for (const [schematics, name, message] of [
    ["refuse", "the schematic is refused", "refuses the schematic: unknown extension; correct image.schematic"],
    ["none", "a mirror has no schematics API", "is not there (HTTP 404); set image.registerSchematic: false"],
  ] as const) {
    step(`when ${name}, the apply fails with one error before it downloads an image`, async () => {
      const fetched = run.images.fetched.length;
      run.images.schematics = schematics;
      await synth({ schematic: { extensions: [], kernelArgs: [`console=${schematics}`] } });
      const applied = await apply(run.project, run.first, [readImageTarget(run).option]);
      run.images.schematics = "take";
      expect(applied.code).toBe(1);
      expect(listErrors(applied)).toEqual([
        expect.stringContaining(`${run.file.image.factoryUrl}/schematics ${message}`),
      ]);
      expect(run.images.fetched).toHaveLength(fetched);
      rows.push([name, message, applied.seconds]);
    });
  }

  step("a self-hosted factory serves the empty schematic's image only after that schematic is posted", async () => {
    own = await startImageServer({ known: [] });
    await synth({ factoryUrl: own.url, schematic: { extensions: [], kernelArgs: [] } });
    const { code, output, seconds } = await applies();
    expect(code).toBe(1);
    const message = PROVIDER_ERRORS[0]?.[1] ?? "";
    expect(output).toContain(message.replace("URL", readImageTarget(run).url));
    rows.push(["a factory to which nobody posted the empty schematic", message, seconds]);
    await fetch(`${own.url}/schematics`, { method: "POST", body: "customization: {}" });
    await expectApply(run.project, run.first, [readImageTarget(run).option]);
    expect(own.fetched).toEqual([readImageTarget(run).url.replace(own.url, "")]);
    expect(await listActiveImages(run)).toContainEqual(matchCompleteImage(run));
  });
});
