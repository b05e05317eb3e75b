import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import type { ClusterFile } from "../constructs/config/cluster";
import { configWarnings, stackWarnings } from "../constructs/config/warnings";
import { readSchema, SCHEMAS_DIRECTORY } from "../tools/bindings/schema";
import { buildClusterJsonSchema } from "../tools/schema/json-schema";
import { extractLinks } from "./support/markdown";
import { findSchemaProblems } from "./support/provider-schema";
import { ROOT } from "./support/root";
import { loadFileAt, synthCluster } from "./support/synth";

const read = (...path: readonly string[]) => readFileSync(join(ROOT, ...path), "utf8");

/** The example cluster files, by what their clusters are called. */
const EXAMPLES = readdirSync(join(ROOT, "examples"))
  .filter((file) => file.endsWith(".yaml"))
  .map((file) => [file.replace(/\.yaml$/, ""), read("examples", file)] as const);

/** Expected warnings: the examples use documentation networks, and some have a single control plane. */
const EXPECTED_WARNINGS = [
  /^access: only documentation networks may use the APIs/,
  /^controlPlane\.count: one control plane/,
];

const schemas = readdirSync(SCHEMAS_DIRECTORY).map((file) => readSchema(join(SCHEMAS_DIRECTORY, file)));

describe.each(EXAMPLES)("examples/%s.yaml", (name, text) => {
  test("an example's header names its cloud and a manual page that links back to it", () => {
    const [, cloud, more = ""] = text.split("\n");
    expect(cloud).toMatch(/^# Cloud: .+\.$/);
    expect(more).toMatch(/^# More: docs\/[\w-]+\.md$/);
    expect(extractLinks(read(more.replace("# More: ", "")))).toContain(`../examples/${name}.yaml`);
    expect(extractLinks(read("examples", "README.md"))).toContain(`${name}.yaml`);
  });

  test("every section of an example has a comment, except names, versions and nodes", () => {
    const sections = text.split(/^(?=\w+:)/m).slice(1);
    const uncommented = sections.filter((section) => !/ # /.test(section)).map((section) => section.split(":")[0]);
    const plain = ["name", "domain", "talos", "kubernetes", "controlPlane", "workers"];
    expect(uncommented.filter((key) => !plain.includes(key ?? ""))).toEqual([]);
  });

  test("an example synthesizes without unexpected warnings and fits every provider schema", () => {
    const file = loadFileAt(`examples/${name}.yaml`);
    expect(file.config.name).toBe(name);
    const warnings = [...configWarnings(file.config), ...stackWarnings(file.settings)];
    expect(warnings.filter((warning) => !EXPECTED_WARNINGS.some((pattern) => pattern.test(warning)))).toEqual([]);
    const stack = synthCluster(file);
    expect(schemas.flatMap((schema) => findSchemaProblems(stack, schema))).toEqual([]);
  });
});

test.each(["loadBalancer", "dns"] as const)("the examples together cover every kind of %s", (section) => {
  const kinds =
    buildClusterJsonSchema().properties?.[section]?.oneOf?.map(({ properties }) => properties?.["kind"]?.const) ?? [];
  expect(kinds.length).toBeGreaterThan(2);
  const shown = EXAMPLES.map(([, text]) => (parse(text) as ClusterFile)[section].kind ?? "haproxy");
  expect(new Set(shown)).toEqual(new Set(kinds));
});
