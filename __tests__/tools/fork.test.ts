import packageJson from "../../package.json";
import { migrateManifest, PEERS, renamePackages } from "../../tools/fork/rename";

test.each([
  ['import { App } from "cdktf";', 'import { App } from "cdktn";'],
  ['import "@cdktf/provider-null/lib/resource";', 'import "@cdktn/provider-null/lib/resource";'],
  ["/^@cdktf\\/provider-null\\/./", "/^@cdktn\\/provider-null\\/./"],
  ["const CDKTF = /^(node:path|cdktf|constructs)$/;", "const CDKTF = /^(node:path|cdktn|constructs)$/;"],
  ["npx cdktf synth", "npx cdktn synth"],
])("the migration to the cdktn fork renames the package in %s", (text, moved) => {
  expect(renamePackages(text)).toBe(moved);
});

test.each(["cdktf.json", '"cdktf.out"', 'process.env["CDKTF_OUTDIR"]', '"@cdktf/warn"', "cdktf ignores it"])(
  "the migration to the cdktn fork leaves %s unchanged",
  (text) => {
    expect(renamePackages(text)).toBe(text);
  },
);

test("the migrated package.json depends on the cdktn fork, and on no cdktf package", () => {
  const moved = migrateManifest(JSON.parse(renamePackages(JSON.stringify(packageJson))) as typeof packageJson);
  expect(moved.peerDependencies).toEqual(PEERS);
  const names = [moved.dependencies, moved.devDependencies].flatMap((versions) => Object.keys(versions ?? {}));
  expect(names.filter((name) => name.includes("cdktf"))).toEqual([]);
});
