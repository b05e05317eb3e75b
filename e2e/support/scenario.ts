/** Registers a test of a scenario. */
export type Register = (name: string, body: () => void | Promise<void>) => void;

/** Tests that share what earlier ones made. */
export interface Scenario {
  /** After a failed step, the rest says so at once instead of failing in many ways. */
  readonly step: Register;
  /** Only looks: it needs the steps before it, and nothing depends on it. */
  readonly check: Register;
  /** Writes what was measured, at the end, if every test has run and passed. It is no test. */
  readonly record: (write: () => void) => void;
  /** Whether everything passed so far. */
  readonly passed: () => boolean;
}

/** Begins a scenario; its tests run in the order in which they are registered. */
export function createScenario(): Scenario {
  let failedStep: string | undefined;
  let passed = true;
  let left = 0;
  const register = (name: string, isStep: boolean, body: () => void | Promise<void>) => {
    left += 1;
    test(name, async () => {
      left -= 1;
      if (failedStep !== undefined) throw createSkipError(failedStep);
      const passedBefore = passed;
      // Set first: jest ends what takes too long without coming back here.
      passed = false;
      if (isStep) failedStep = name;
      await runAndLog(name, body);
      passed = passedBefore;
      failedStep = undefined;
    });
  };
  return {
    step: (name, body) => {
      register(name, true, body);
    },
    check: (name, body) => {
      register(name, false, body);
    },
    record: (write) => {
      afterAll(() => {
        if (passed && left === 0) write();
      });
    },
    passed: () => passed,
  };
}

/** Jest prints its verdicts at the end of a file, which may be an hour later, and not at all if the run is stopped. */
async function runAndLog(name: string, body: () => void | Promise<void>): Promise<void> {
  const start = Date.now();
  const log = (outcome: string, details = "") =>
    process.stderr.write(`${outcome} after ${Math.round((Date.now() - start) / 1000)}s: ${name}\n${details}`);
  try {
    await body();
  } catch (error) {
    log("failed", `${String(error)}\n`);
    throw error;
  }
  log("passed");
}

/** Without a stack trace: fifty of them would hide the one of the step. */
function createSkipError(step: string): Error {
  const error = new Error(`not run, because this step failed: ${step}`);
  error.stack = error.message;
  return error;
}
