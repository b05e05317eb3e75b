import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { JsonSchema } from "../../tools/schema/json-schema";
import { ROOT } from "../support/root";
import { isPathSchema, listSchemaKeys } from "../support/schema-keys";

const page = readFileSync(join(ROOT, "SECURITY.md"), "utf8");
const table = /^### Cluster files from others\n[^]*?\n((?:\|.*\n)+)/m.exec(page)?.[1] ?? "";
const listed = Array.from(table.matchAll(/\| (`.*`) +\|$/gm)).flatMap(([, cell = ""]) =>
  cell.replaceAll("`", "").split(", "),
);

/** True for URLs, and for texts whose error message or description asks for a host, a chart or an image. */
const isHostSchema = ({ type, format, description, ...rest }: JsonSchema): boolean =>
  type === "string" &&
  (format === "uri" ||
    /must be (a host name|an OCI address|a container image)/.test(JSON.stringify(rest)) ||
    /\bhost\b/.test(description ?? ""));

test("SECURITY.md lists every key of the cluster file that names a file or a host", () => {
  const keys = listSchemaKeys((schema) => isPathSchema(schema) || isHostSchema(schema));
  expect(keys).toEqual(expect.arrayContaining(["patches.secret", "dns.server", "openstack.provider.endpoints.dns"]));
  expect(keys.filter((key) => !listed.some((one) => `${key}.`.startsWith(`${one}.`)))).toEqual([]);
});

test("every key that SECURITY.md lists is in the schema", () => {
  expect(listSchemaKeys(() => true)).toEqual(expect.arrayContaining(listed));
});
