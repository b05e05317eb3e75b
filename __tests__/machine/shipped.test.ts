import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PREPARSED_FILE } from "../../constructs/machine/shipped";
import { ROOT } from "../support/root";

test("the pre-parsed copy of the shipped files is up to date (if not, run npm run shipped)", () => {
  const directory = mkdtempSync(join(tmpdir(), "shipped-"));
  try {
    const target = join(directory, "shipped.json");
    const { status } = spawnSync(process.execPath, ["--import", "tsx", "tools/shipped.ts", target], { cwd: ROOT });
    expect(status).toBe(0);
    expect(readFileSync(PREPARSED_FILE, "utf8")).toBe(readFileSync(target, "utf8"));
  } finally {
    rmSync(directory, { recursive: true });
  }
});
