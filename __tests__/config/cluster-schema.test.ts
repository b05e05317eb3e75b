import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import Ajv from "ajv";
import { parse } from "yaml";
import { buildClusterJsonSchema } from "../../tools/schema/json-schema";
import { renderClusterReference } from "../../tools/schema/reference";

const ROOT = join(__dirname, "..", "..");
const FIXTURES = join(ROOT, "__tests__", "fixtures");
const read = (...path: string[]): string => readFileSync(join(...path), "utf8");

const validate = new Ajv({ allErrors: true, validateFormats: false, keywords: ["patternErrorMessage"] }).compile(
  buildClusterJsonSchema(),
);
const findSchemaErrors = (text: string) => (validate(parse(text, { merge: true })) ? [] : validate.errors);

test.each([
  ["cluster.schema.json", `${JSON.stringify(buildClusterJsonSchema(), null, 2)}\n`],
  ["docs/cluster-file.md", renderClusterReference()],
])("%s is what npm run schema writes", (file, content) => {
  expect(read(ROOT, file)).toBe(content);
});

test("the JSON schema gives editors a readable error message for a pattern", () => {
  const { access } = buildClusterJsonSchema().properties ?? {};
  expect(access?.properties?.["talosApi"]?.items).toMatchObject({
    patternErrorMessage: "must be an IPv4 network in CIDR notation, for example 192.0.2.0/24",
  });
});

test("the JSON schema has no $ref, so editors see every description and default", () => {
  expect(JSON.stringify(buildClusterJsonSchema())).not.toContain("$ref");
});

test.each([
  [ROOT, "cluster.yaml"],
  [FIXTURES, "minimal.yaml"],
  [FIXTURES, "full.yaml"],
])("%s/%s is valid against the JSON schema", (directory, file) => {
  expect(findSchemaErrors(read(directory, file))).toEqual([]);
});

// URLs are a format, which editors check and this test does not.
const schemaFixtures = readdirSync(join(FIXTURES, "invalid")).filter((file) => /^schema-(?!url)/.test(file));

test.each(schemaFixtures)("the JSON schema refuses the invalid fixture %s", (file) => {
  expect(findSchemaErrors(read(FIXTURES, "invalid", file))).not.toEqual([]);
});
