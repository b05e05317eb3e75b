import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Token } from "cdktf";
import { selectByNameOrId, lookupBy } from "../../constructs/openstack/by-name-or-id";
import { ROOT } from "../support/root";

const ID = "5f1c2d3e-0000-4000-8000-0123456789ab";

test.each([
  [ID, { flavorId: ID }],
  [ID.toUpperCase(), { flavorId: ID.toUpperCase() }],
  ["m1.small", { flavorName: "m1.small" }],
  [`${ID}-copy`, { flavorName: `${ID}-copy` }],
])("byNameOrId maps %s to %j", (text, expected) => {
  expect(selectByNameOrId(text, "flavorId", "flavorName")).toEqual(expected);
});

test("lookupBy treats a token as an ID and plain text as a name", () => {
  const token = Token.asString({ resolve: () => ID, creationStack: [] });
  expect(lookupBy(token, "networkId")).toEqual({ networkId: token });
  expect(lookupBy("public", "networkId")).toEqual({ name: "public" });
});

test("the UUID pattern is not duplicated outside the config module", () => {
  const files = readdirSync(join(ROOT, "constructs"), { recursive: true, encoding: "utf8" });
  const own = files.filter((file) => file.endsWith(".ts") && !/^config\/(texts|cluster-file)\.ts$/.test(file));
  expect(own.filter((file) => readFileSync(join(ROOT, "constructs", file), "utf8").includes("{8}(-"))).toEqual([]);
});
