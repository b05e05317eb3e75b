import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { runInThisContext } from "node:vm";
import { build } from "esbuild";
import type { programs } from "../../runtime/exec";
import { ROOT } from "../support/root";
import { RELEASED_ENTRIES, RELEASED_IMPORTS, toReleasedInput } from "./released";

/** The steps and commands that the simulation runs: their files and functions. */
const ENTRIES = {
  leave: ["steps/leave", "leave"],
  bootstrap: ["steps/bootstrap", "bootstrap"],
  "nodes-ready": ["steps/nodes-ready", "awaitNodesReady"],
  rollout: ["steps/rollout/rollout", "rollOut"],
  rotate: ["bin/lib/rotate/rotate", "rotateCas"],
  "note-destroying": ["steps/destroy-marker", "markDestroying"],
  "made-by-kubernetes": ["steps/made-by-kubernetes/made-by-kubernetes", "removeMadeByKubernetes"],
} as const;

const IMPORTS = `import { runSupervised as supervise } from "./runtime/supervisor";
  import { programs } from "./runtime/exec";
  import { removeWorkDir as removeWork } from "./runtime/files";`;

export type StepName = keyof typeof ENTRIES;

/** What a simulated process has in place of Node's own. */
export const GLOBALS = [
  "require",
  "process",
  "performance",
  "Date",
  "setTimeout",
  "clearTimeout",
  "AbortSignal",
  "JSON",
] as const;

/** A step with module variables of its own, as in a process. */
export interface LoadedStep {
  readonly step: (input: unknown) => void | Promise<void>;
  readonly guarded: (work: () => Promise<void>) => Promise<void>;
  readonly programs: typeof programs;
  readonly removeWork: () => void;
}

export type Steps = Readonly<Record<StepName, (globals: Record<(typeof GLOBALS)[number], unknown>) => LoadedStep>>;

/** A fault that is planted in the steps, to see whether the simulation finds it. */
export interface Mutation {
  readonly file: string;
  readonly from: string | RegExp;
  readonly to: string;
}

/** Compiles the steps of this checkout, or of a commit. Only Node's modules are replaced, so that any commit can be simulated. */
export async function loadSteps(commit?: string, mutations: readonly Mutation[] = []): Promise<Steps> {
  const root = commit === undefined ? ROOT : mkdtempSync(join(tmpdir(), "simulation-"));
  try {
    if (commit !== undefined) {
      const input = execFileSync("git", ["archive", commit], { cwd: ROOT, maxBuffer: 2 ** 28 });
      execFileSync("tar", ["-x", "-C", root], { input });
    }
    const isReleased = !existsSync(join(root, "runtime"));
    const mutated = new Map<string, string>();
    for (const { file, from, to } of mutations) {
      const text = mutated.get(file) ?? readFileSync(join(root, file), "utf8");
      if (text.replace(from, to) === text) throw new Error(`${file} does not have ${String(from)}`);
      mutated.set(file, text.replace(from, to));
    }
    const compiled = Object.entries(isReleased ? RELEASED_ENTRIES : ENTRIES).map(async ([name, [file, step]]) => {
      const contents = `import { ${step} as run } from "./${file}";
        ${isReleased ? RELEASED_IMPORTS : IMPORTS}
        loaded = { step: (input) => run(convert(input)), guarded: supervise, programs, removeWork };`;
      const { outputFiles } = await build({
        stdin: { contents, resolveDir: root },
        bundle: true,
        packages: "external",
        platform: "node",
        format: "cjs",
        write: false,
        logLevel: "error",
        plugins: [
          {
            name: "mutations",
            setup: (plugin) => {
              plugin.onLoad({ filter: /\.ts$/ }, ({ path }) => {
                const text = mutated.get(relative(root, path));
                return text === undefined ? undefined : { contents: text, loader: "ts" };
              });
            },
          },
        ],
      });
      const code = `(convert) => ({ ${GLOBALS.join(", ")} }) => { let loaded; ${outputFiles[0]?.text ?? ""}; return loaded; }`;
      const load = runInThisContext(code, { filename: `${name}.js` }) as (
        convert: typeof toReleasedInput,
      ) => Steps[StepName];
      return [name, load(isReleased ? toReleasedInput : (input) => input)] as const;
    });
    return Object.fromEntries(await Promise.all(compiled)) as Steps;
  } finally {
    if (commit !== undefined) rmSync(root, { recursive: true });
  }
}
