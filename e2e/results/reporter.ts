import { relative } from "node:path";
import { hashProgram, hashScenario } from "./hashes";
import { writePage } from "./page";
import { type Result, writeResult } from "./record";

/** What Jest says of a file that has run. */
export interface FileResult {
  readonly numPassingTests: number;
  readonly numFailingTests: number;
  readonly numPendingTests: number;
  /** An error outside of the tests, such as in `afterAll`. */
  readonly testExecError?: unknown;
}

/** A reporter for Jest that records each scenario as soon as it has ended or failed, so a long run can be stopped and continued. */
export class ResultReporter {
  private readonly root: string;
  /** A part of a scenario, chosen by -t, may fail for lack of the rest. */
  private readonly isFiltered: boolean;
  private readonly started = new Map<string, { time: number; code: string; test: string }>();
  /** Title of the first test that failed, by the scenario's path. */
  private readonly failed = new Map<string, string>();

  public constructor({ rootDir, testNamePattern }: { readonly rootDir: string; readonly testNamePattern?: string }) {
    this.root = rootDir;
    this.isFiltered = testNamePattern !== undefined;
  }

  public onTestFileStart({ path }: { readonly path: string }): void {
    this.started.set(path, { time: performance.now(), ...this.hash(path) });
  }

  /** People stop a run when they see it fail, and that must not leave an earlier pass in the record. */
  public onTestCaseResult(
    { path }: { readonly path: string },
    { status, title }: { readonly status: string; readonly title: string },
  ): void {
    if (status !== "failed" || this.isFiltered || this.failed.has(path)) return;
    this.failed.set(path, title);
    this.record(path, "failed");
  }

  public onTestFileResult({ path }: { readonly path: string }, result: FileResult): void {
    const hasPassed = result.numPassingTests > 0 && result.numFailingTests === 0 && result.testExecError === undefined;
    // A part that passes proves nothing of the whole.
    if (result.numPendingTests > 0 && (hasPassed || this.isFiltered)) return;
    this.record(path, hasPassed ? "passed" : "failed");
  }

  private record(path: string, outcome: Result["outcome"]): void {
    const [start, end] = [this.started.get(path), this.hash(path)];
    // After an edit during the run, nobody knows which code has run.
    if (start?.code !== end.code || start.test !== end.test) return;
    const minutes = (performance.now() - start.time) / 60_000;
    writeResult(this.root, relative(this.root, path), { outcome, failedTest: this.failed.get(path), minutes, ...end });
    writePage(this.root, end.code);
  }

  private hash(path: string) {
    return { code: hashProgram(this.root), test: hashScenario(this.root, relative(this.root, path)) };
  }
}
