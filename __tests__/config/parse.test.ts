import { fileSchema } from "../../constructs/config/cluster";
import { parseWritten, buildSample } from "../../constructs/config/parse";
import { good } from "./good";

test.each(["least", "most"] as const)("the schema accepts its own sample cluster file in the variant %s", (variant) => {
  const { success, error } = fileSchema.safeParse(buildSample(fileSchema, variant));
  expect(error?.issues ?? []).toEqual([]);
  expect(success).toBe(true);
});

test("the least sample file omits optional sections, and the most sample file includes them", () => {
  expect(buildSample(fileSchema, "least")).not.toHaveProperty("talos");
  expect(buildSample(fileSchema, "most")).toMatchObject({
    talos: { version: expect.any(String) as string },
    workers: { x: {} },
  });
});

test("error recovery substitutes sample values only for invalid ones", () => {
  const controlPlane = { flavor: "m1.large", count: "three", zones: ["az1", 2], lables: { disk: "fast" } };
  const [least, most] = parseWritten({ ...good, controlPlane }).readings.map(({ written }) => written.controlPlane);
  expect(least).toMatchObject({ flavor: "m1.large", count: 3, zones: ["az1", "x"], labels: {} });
  expect(most).toMatchObject({ flavor: "m1.large", count: 3, labels: { disk: "fast" } });
  expect(most?.zones).toEqual(["az1", expect.not.stringMatching(/^x$/)]);
});

test("a section of an unknown kind is validated as both the first and the last known kind", () => {
  const { readings } = parseWritten({ ...good, state: { kind: "s4", encryption: "maybe", bucket: 1 } });
  const output = readings.map(({ findings }) => findings.map(({ path }) => path.join(".")));
  expect(output).toEqual([["state.encryption", "state.bucket"], expect.arrayContaining(["state.encryption"])]);
});

test("a list with too many errors to show is reported as a single problem", () => {
  const volumes = Array.from({ length: 80_000 }, () => ({}));
  const { findings } = parseWritten({ ...good, workers: { general: { count: 1, flavor: "m1.large", volumes } } });
  expect(findings).toEqual([{ path: [], message: "has too many errors to list; is it the right file?" }]);
});
