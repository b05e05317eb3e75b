import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PICTURES, renderPictures } from "../../tools/docs/pictures";

test("docs/pictures has exactly the diagrams that npm run pictures writes", () => {
  const kept = readdirSync(PICTURES).map((name) => [name, readFileSync(join(PICTURES, name), "utf8")] as const);
  expect(new Map(kept)).toEqual(renderPictures());
});

test("examples/README.md shows every diagram of a cluster", () => {
  const page = readFileSync("examples/README.md", "utf8");
  const diagrams = [...renderPictures().keys()].filter((name) => name !== "apply.svg");
  expect(diagrams.filter((name) => !page.includes(`="../docs/pictures/${name}"`))).toEqual([]);
});
