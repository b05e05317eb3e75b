import { NEW_CLUSTERS } from "../../constructs/config/releases";
import { readDocuments } from "../support/markdown";

/** The pages of the manual that are not generated. */
const pages = readDocuments().filter(({ path }) => /^docs\/[^/]+\.md$/.test(path) && path !== "docs/cluster-file.md");

/** What matches in the pages, each with its page. */
const findAll = (pattern: RegExp, except = ""): readonly string[] =>
  pages
    .filter(({ path }) => path !== except)
    .flatMap(({ path, text }) => (text.match(pattern) ?? []).map((found) => `${path}: ${found}`));

test("only docs/upgrade.md names a released commit", () => {
  expect(pages.map(({ path }) => path)).toEqual(expect.arrayContaining(["docs/upgrade.md", "docs/changes.md"]));
  expect(findAll(/\b(?:d72603a|60e8eaa|c3bdb107)\b/g, "docs/upgrade.md")).toEqual([]);
});

test("the manual gives facts in place, without a link to an issue or a pull request on GitHub", () => {
  expect(findAll(/github\.com\/[\w.-]+\/[\w.-]+\/(?:issues|pull)\/\d+/g)).toEqual([]);
});

test("the manual's links to Talos' documentation all name the version of new clusters", () => {
  const minor = NEW_CLUSTERS.talos.replace(/\.\d+$/, "");
  const links = findAll(/(?:docs\.siderolabs\.com\/talos|talos\.dev)\/v\d+\.\d+/g);
  expect(links).not.toEqual([]);
  expect(links.filter((link) => !link.endsWith(`/${minor}`))).toEqual([]);
});
