import { expectApply } from "../full/support/apply";
import type { Format } from "../lab/factory/images";
import type { Run } from "../lab/run";
import type { Scenario } from "../support/scenario";
import { listActiveImages, matchCompleteImage, readImageTarget } from "./glance";

/** Every format that a cluster file may ask for, and whether a store sends it or the factory itself; the scenario began with a store. */
const CASES: readonly (readonly [Format, boolean])[] = [
  ["raw.xz", false],
  ["raw.zst", true],
  ["raw.gz", false],
  ["raw", true],
  ["qcow2", false],
];

/** Fetches the image in every format. */
export function registerFormatSteps({ step }: Scenario, run: Run): void {
  for (const [format, store] of CASES) {
    step(`a ${format} image from ${store ? "a store" : "the factory itself"} reaches Glance intact`, async () => {
      run.images.store = store;
      await run.first.synth({ ...run.file, image: { ...run.file.image, format } });
      const { again, address } = readImageTarget(run);
      await expectApply(run.project, run.first, again);
      expect(run.images.fetched.at(-1)).toBe(address);
      const images = await listActiveImages(run);
      // The one before it is gone, which nobody keeps.
      expect(images).toEqual([matchCompleteImage(run)]);
      expect(images).toMatchObject([{ disk_format: format === "qcow2" ? "qcow2" : "raw" }]);
    });
  }
}
