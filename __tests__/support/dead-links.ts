import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { extractLinks } from "./markdown";

/** Links and images in the pages among `files` that lead to none of these files or their directories, as "page: target". */
export function findDeadLinks(root: string, files: readonly string[]): string[] {
  const exists = (path: string) => files.some((file) => `${file}/`.startsWith(join(path, "/")));
  return files
    .filter((file) => file.endsWith(".md") && !file.startsWith("node_modules/"))
    .flatMap((page) => {
      const prose = readFileSync(join(root, page), "utf8").replace(/^ *```[^]*?^ *```$/gm, "");
      const images = [...prose.matchAll(/<img src="([^"]+)"/g)].map(([, source = ""]) => source);
      return [...extractLinks(prose), ...images]
        .filter((target) => !/^(https?:|mailto:|#)/.test(target))
        .filter((target) => !exists(join(dirname(page), target.replace(/#.*/, ""))))
        .map((target) => `${page}: ${target}`);
    });
}
