import { relative } from "node:path";
import { hashProgram, hashScenario } from "./hashes";
import { writePage } from "./page";
import { writeResult } from "./record";

/** What Jest says of a file that has run. */
export interface FileResult {
  readonly numPassingTests: number;
  readonly numFailingTests: number;
  readonly numPendingTests: number;
  /** An error outside of the tests, such as in `afterAll`. */
  readonly testExecError?: unknown;
}

/** A reporter for Jest that records each scenario as soon as it has ended, so a long run can be stopped and continued. */
export class ResultReporter {
  private readonly root: string;
  private readonly started = new Map<string, { time: number; code: string; test: string }>();

  public constructor({ rootDir }: { readonly rootDir: string }) {
    this.root = rootDir;
  }

  public onTestFileStart({ path }: { readonly path: string }): void {
    this.started.set(path, { time: performance.now(), ...this.hash(path) });
  }

  public onTestFileResult({ path }: { readonly path: string }, result: FileResult): void {
    const [start, end] = [this.started.get(path), this.hash(path)];
    // After an edit during the run, nobody knows which code has run.
    if (start?.code !== end.code || start.test !== end.test) return;
    // A part of a scenario, chosen by -t, proves nothing of the whole, and may fail for lack of the rest.
    if (result.numPendingTests > 0) return;
    const hasPassed = result.numPassingTests > 0 && result.numFailingTests === 0 && result.testExecError === undefined;
    const minutes = (performance.now() - start.time) / 60_000;
    writeResult(this.root, relative(this.root, path), { outcome: hasPassed ? "passed" : "failed", minutes, ...end });
    writePage(this.root, end.code);
  }

  private hash(path: string) {
    return { code: hashProgram(this.root), test: hashScenario(this.root, relative(this.root, path)) };
  }
}
