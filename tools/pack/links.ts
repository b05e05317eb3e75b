import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** Files that npm packs although `files` does not name them. */
const ALWAYS_PACKED = ["README.md", "LICENSE", "package.json"];

const LINK = /(?<!!)\[((?:[^[\]]|\[[^[\]]*\])*)\]\(([^)\s]+)\)/g;
const DISABLED_LINK = /<span title="In the repository: ([^"]+)">([^]*?)<\/span>/g;

/** Entries of `files` in package.json. Patterns among them match nothing here, so a link to such a file is disabled too. */
function readEntries(root: string): readonly string[] {
  const { files } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { files: readonly string[] };
  return [...ALWAYS_PACKED, ...files];
}

function isPacked(path: string, entries: readonly string[]): boolean {
  const isListed = (prefix: string) => entries.some((entry) => `${prefix}${path}/`.startsWith(`${entry}/`));
  return isListed("") && !isListed("!");
}

/** Changes the text of every page that the package holds. */
function editPages(root: string, edit: (text: string, page: string) => string): void {
  const entries = readEntries(root);
  const pages = entries
    .flatMap((entry) =>
      statSync(join(root, entry), { throwIfNoEntry: false })?.isDirectory() === true
        ? readdirSync(join(root, entry), { recursive: true, encoding: "utf8" }).map((file) => join(entry, file))
        : [entry],
    )
    .filter((path) => path.endsWith(".md") && isPacked(path, entries) && existsSync(join(root, path)));
  for (const page of pages) {
    const text = readFileSync(join(root, page), "utf8");
    const edited = edit(text, page);
    if (edited !== text) writeFileSync(join(root, page), edited);
  }
}

/**
 * Turns links to files that the package lacks into text. It edits the pages in place, since npm packs the README from nowhere else;
 * the target stays in the page, so `restoreLinks` needs no backup.
 */
export function disableLinks(root: string): void {
  const entries = readEntries(root);
  editPages(root, (text, page) =>
    text.replace(LINK, (link: string, label: string, target: string) => {
      const [file = ""] = target.split("#");
      const path = join(dirname(page), file);
      const isMissing = file !== "" && existsSync(join(root, path)) && !isPacked(path, entries);
      return isMissing ? `<span title="In the repository: ${target}">${label}</span>` : link;
    }),
  );
}

/** Undoes `disableLinks`. */
export function restoreLinks(root: string): void {
  editPages(root, (text) => text.replace(DISABLED_LINK, "[$2]($1)"));
}
