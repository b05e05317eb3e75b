const { createRequire } = require("node:module");
const { Script } = require("node:vm");
const { default: Runtime } = require("jest-runtime");

// Packages of cdktf replace `process.chdir`, so they come before a test file gets its copy of `process`.
require("cdktf");
const { TokenMap } = require("cdktf/lib/tokens/private/token-map");
// As startup.ts has it: a trace for every token and every warning is a third of a synth's time.
for (const trace of ["cdktf/lib/tokens/private/stack-trace", "constructs/lib/private/stack-trace"]) {
  require(trace).captureStackTrace = () => [];
}

/**
 * Packages that all test files share, since loading them takes longer than most files' tests. Others read the environment
 * of the process, which each file has for itself; and `isDeepStrictEqual` tells objects of a shared yaml from a file's own.
 */
const SHARED = /^(@cdktf|cdktf|constructs|ip-address|semver|typescript|zod)(\/|$)/;

/** Compiled modules by path. Each test file runs them anew, but the worker compiles them once. */
const scripts = new Map();

function compiled(source, filename, parameters) {
  const known = scripts.get(filename);
  if (known?.source === source) return known.script;
  const head = `(function (${parameters.join(", ")}) {`;
  const script = new Script(`${head}${source}\n})`, { filename, columnOffset: -head.length });
  scripts.set(filename, { source, script });
  return script;
}

module.exports = class extends Runtime {
  constructor(config, environment, ...others) {
    super(config, environment, ...others);
    const { executor } = this;
    executor.compile = (source, filename) =>
      compiled(source, filename, executor.injectedModuleParameters).runInContext(environment.getVmContext());
  }

  // cdktf keeps every token, and through it the stacks and modules of the test file that made it.
  teardown() {
    super.teardown();
    TokenMap.instance().stringTokenMap.clear();
    TokenMap.instance().numberTokenMap.clear();
  }

  requireModuleOrMock(from, name) {
    return SHARED.test(name) ? createRequire(from)(name) : super.requireModuleOrMock(from, name);
  }
};
