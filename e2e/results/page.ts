import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { getStatuses } from "./record";

/** The page that tells users what is tested, from the root of the repository. */
export const PAGE = "docs/tested.md";

const CODE = /(?<=has passed with the code `)\w+/;
const ROW = /^\| (?:yes|no) (\| .* \| (.*) \|)$/gm;

const parseNames = (cell: string): string[] => Array.from(cell.matchAll(/`(\S+)`/g), ([, name = ""]) => name);

/** The hash of the program that the page speaks of. */
export const getPageCode = (page: string): string => CODE.exec(page)?.[0] ?? "";

/** Names of the scenarios in the page's table. */
export const listPageScenarios = (page: string): string[] =>
  Array.from(page.matchAll(ROW)).flatMap(([, , cell = ""]) => parseNames(cell));

/** The page, with "yes" in the rows whose scenarios have all passed with this code, and "no" in the others. */
export function renderPage(root: string, code: string): string {
  const page = readFileSync(join(root, PAGE), "utf8");
  const passed = [...getStatuses(root, code)].filter(([, status]) => status === "passed");
  const names = new Set(passed.map(([scenario]) => basename(scenario, ".test.ts")));
  return page.replace(CODE, code).replace(ROW, (_, rest: string, cell: string) => {
    return `| ${parseNames(cell).every((name) => names.has(name)) ? "yes" : "no"} ${rest}`;
  });
}

/** Brings the page up to date with the results. */
export function writePage(root: string, code: string): void {
  writeFileSync(join(root, PAGE), renderPage(root, code));
}
