import { existsSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { extractAnchors, readDocuments, extractLinks } from "../support/markdown";
import { ROOT } from "../support/root";

const pages = new Map(readDocuments().map((page) => [page.path, page]));

/** What is wrong with a link of a page, if anything is. Addresses of other sites are not looked up. */
function findLinkProblem(from: string, target: string): string | undefined {
  if (/^(https?|mailto):/.test(target)) return undefined;
  const [file = "", anchor] = target.split("#");
  const path = file === "" ? from : relative(ROOT, join(ROOT, dirname(from), file));
  if (path.startsWith("..")) return `${target} leads out of the repository`;
  if (!existsSync(join(ROOT, path))) return `${target} does not exist`;
  if (anchor === undefined) return undefined;
  const page = pages.get(path);
  return page !== undefined && extractAnchors(page.prose).includes(anchor)
    ? undefined
    : `${target} has no such heading`;
}

test.each([...pages.keys()])("every local link in %s points to an existing file or heading", (path) => {
  const links = extractLinks(pages.get(path)?.prose ?? "");
  expect(links.flatMap((target) => findLinkProblem(path, target) ?? [])).toEqual([]);
});

test("the README links to every top-level docs page and to the reference index", () => {
  const named = extractLinks(pages.get("README.md")?.prose ?? "").map((target) => target.split("#")[0]);
  const listed = [...pages.keys()].filter((path) => /^docs\/([^/]+|reference\/README)\.md$/.test(path));
  expect(listed.filter((path) => !named.includes(path))).toEqual([]);
});
