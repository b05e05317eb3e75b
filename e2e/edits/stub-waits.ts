import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import type { StepName } from "../../steps";

/** Steps that wait for no machine. */
const REAL: readonly StepName[] = ["make-secrets", "render-machine-config", "register-schematic"];

/** Stand-ins for the programs that run steps, by name: this program's, and that of earlier commits. */
const STUBS = {
  node: `#!/bin/sh
case "$1 $2" in
${REAL.map((name) => `"talos-openstack.cjs ${name}"`).join(" | ")}) ;;
"talos-openstack.cjs "*) exit 0 ;;
esac
exec '${process.execPath}' "$@"
`,
  bash: `#!/bin/bash
case "$1 $2" in
${REAL.map((name) => `'-c eval "$${name.replaceAll("-", "_").toUpperCase()}"'`).join(" | ")}) ;;
'-c eval "$'*) exit 0 ;;
esac
exec /bin/bash "$@"
`,
};

/**
 * Lets every step of an apply that waits for machines end well at once, for tests that look at plans alone.
 *
 * Everything is in the state then, as after an apply of a cluster that became Ready. Returns how to undo it.
 */
export function stubWaitingSteps(): () => void {
  const directory = mkdtempSync(join(tmpdir(), "at-once-"));
  for (const [name, text] of Object.entries(STUBS)) {
    writeFileSync(join(directory, name), text);
    chmodSync(join(directory, name), 0o755);
  }
  const before = process.env["PATH"] ?? "";
  process.env["PATH"] = `${directory}${delimiter}${before}`;
  return () => {
    process.env["PATH"] = before;
    rmSync(directory, { recursive: true });
  };
}
