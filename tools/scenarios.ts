import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { command } from "../bin/lib/cli/command";
import { hashProgram } from "../e2e/results/hashes";
import { PAGE, writePage } from "../e2e/results/page";
import { getStatuses, listScenarios, RECORD } from "../e2e/results/record";
import { Failure } from "../runtime/result";

const ROOT = join(__dirname, "..");

const listOpen = () => [...getStatuses(ROOT)].filter(([, status]) => status !== "passed");

/** Each in a process of its own, one after the other: the lab has room for one cluster. */
function runOpen(): void {
  const open = listOpen();
  // Those that have failed come last, so that a continued run gets further.
  const ordered = [
    ...open.filter(([, status]) => status !== "failed"),
    ...open.filter(([, status]) => status === "failed"),
  ];
  for (const [scenario] of ordered) {
    const script = scenario.startsWith("e2e/full/") ? "e2e/full/run.sh" : "e2e/run.sh";
    const { signal } = spawnSync(join(ROOT, script), ["--runTestsByPath", scenario], { cwd: ROOT, stdio: "inherit" });
    if (signal !== null)
      throw new Failure(`${scenario} was stopped by ${signal}; to continue: npm run scenarios -- --run`);
  }
}

void command(
  {
    usage: "npm run scenarios [-- --run] [--write]",
    does: `Lists the scenarios on the lab that have not passed with the code as it is, according to ${RECORD}.`,
    example: "npm run scenarios -- --run",
    flags: {
      run: "runs them first, one at a time; after an interruption, it continues with those that are left",
      write: `brings the table of ${PAGE} up to date`,
    },
  },
  (_, option) => {
    if (option("run").length > 0) runOpen();
    if (option("write").length > 0) writePage(ROOT, hashProgram(ROOT));
    const [open, total] = [listOpen(), listScenarios(ROOT).length];
    for (const [scenario, status] of open) console.log(`${status.padEnd(8)} ${scenario}`);
    console.log(`${total - open.length} of ${total} scenarios have passed with the code ${hashProgram(ROOT)}`);
    if (open.length > 0) process.exitCode = 2;
  },
);
