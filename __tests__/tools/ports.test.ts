import { readFileSync } from "node:fs";
import { renderPortsTable } from "../../tools/docs/ports";

test("docs/network.md has the table of open ports that npm run ports writes", () => {
  expect(readFileSync("docs/network.md", "utf8")).toContain(`<!-- ports -->\n\n${renderPortsTable()}\n<!-- /ports -->`);
});
