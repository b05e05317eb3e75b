import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { findPage } from "../../tools/api/reference";
import { ROOT } from "../support/root";

const read = (file: string) => readFileSync(join(ROOT, file), "utf8");
const pages = readdirSync(join(ROOT, "docs", "reference")).map((page) => read(join("docs", "reference", page)));
const described = pages.flatMap((page) => [...page.matchAll(/^## (\w+)$/gm)].map(([, name = ""]) => name));

/** Names that the package exports from its own modules, each with the comment before it. */
const exported = [...read("constructs/index.ts").matchAll(/^export (?:type )?\{([^}]*)\} from "\.\//gm)].flatMap(
  ([, names = ""]) =>
    [...names.matchAll(/(?:\/\*\*(.*?)\*\/\s*)?(?:type )?(\w+)(?:,|\s*$)/g)].map(([, comment = "", name = ""]) => ({
      name,
      comment,
    })),
);

test("the API reference describes exactly the exports that are not deprecated", () => {
  const meant = exported.filter(({ comment }) => comment === "").map(({ name }) => name);
  expect(meant).toContain("TalosCluster");
  expect([...described].sort()).toEqual([...meant].sort());
});

test("every deprecated export says what to use instead", () => {
  const deprecated = exported.filter(({ comment }) => comment !== "");
  expect(deprecated.length).toBeGreaterThan(0);
  expect(deprecated.filter(({ comment }) => !/^ @deprecated .*`.+`/.test(comment))).toEqual([]);
});

test("the API reference generator fails on a module that is assigned to no page", () => {
  expect(() => findPage("./moon/moon")).toThrow("./moon/moon is on no page");
});
