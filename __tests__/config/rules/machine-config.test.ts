import { readFileSync } from "node:fs";
import { join } from "node:path";
import { RULES } from "../../../constructs/config/rules";
import { MACHINE_CONFIG, MACHINE_CONFIG_KINDS, listKeyOwners } from "../../../constructs/config/rules/machine-config";
import { manifestNames } from "../../../constructs/machine/manifest-names";
import { patchSchema } from "../../../constructs/machine/patch-schema";
import { ROOT } from "../../support/root";

interface Shape {
  readonly $ref?: string;
  readonly properties?: Readonly<Record<string, Shape>>;
}

const { documents, $defs } = JSON.parse(
  readFileSync(join(ROOT, "constructs", "machine", "talos-schema.json"), "utf8"),
) as Record<"documents" | "$defs", Readonly<Record<string, Shape>>>;

const listSchemaKeys = (path: readonly (string | number)[]): readonly string[] => {
  let shape: Shape | undefined = documents[""];
  for (const key of [...path, undefined]) {
    shape = $defs[shape?.$ref?.replace("#/$defs/", "") ?? ""] ?? shape;
    if (key !== undefined) shape = shape?.properties?.[key];
  }
  return Object.keys(shape?.properties ?? {}).sort();
};

/** Mappings of the table, by where they stand. */
const mappings = [...new Set(listKeyOwners().flatMap(([path]) => path.map((_, i) => path.slice(0, i).join("."))))];

test.each(mappings)('the ownership table covers every key of the Talos machine config at "%s"', (place) => {
  const path = place === "" ? [] : place.split(".");
  const named = path.reduce<unknown>((table, key) => (table as Readonly<Record<string, unknown>>)[key], MACHINE_CONFIG);
  expect(Object.keys(named as object).sort()).toEqual(listSchemaKeys(path));
});

test("the ownership table covers every Talos document kind", () => {
  expect(["", ...Object.keys(MACHINE_CONFIG_KINDS)].sort()).toEqual(Object.keys(documents).sort());
});

test("every restriction in the machine config ownership table names an existing rule", () => {
  const ids = [...RULES, manifestNames, patchSchema].map(({ id }) => id);
  const named = [...listKeyOwners().map(([, owner]) => owner), ...Object.values(MACHINE_CONFIG_KINDS)];
  expect(named.filter((owner) => typeof owner === "string" && owner !== "patch" && !ids.includes(owner))).toEqual([]);
});
