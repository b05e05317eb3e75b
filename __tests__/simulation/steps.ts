import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { runInThisContext } from "node:vm";
import { build } from "esbuild";
import type { programs } from "../../runtime/exec";
import { ROOT } from "../support/root";

/** The steps and commands that the simulation runs: their files and functions. */
const ENTRIES = {
  leave: ["leave", "leave"],
  bootstrap: ["bootstrap", "bootstrap"],
  "nodes-ready": ["nodes-ready", "nodesReady"],
  rollout: ["rollout/rollout", "rollOut"],
  rotate: ["rotate", "rotateAuthorities"],
  "note-destroying": ["destroying", "noteDestroying"],
  "made-by-kubernetes": ["made-by-kubernetes", "removeMadeByKubernetes"],
} as const;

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
      const input = execFileSync("git", ["archive", commit, "steps", "constructs"], { cwd: ROOT, maxBuffer: 2 ** 28 });
      execFileSync("tar", ["-x", "-C", root], { input });
    }
    const mutated = new Map<string, string>();
    for (const { file, from, to } of mutations) {
      const text = mutated.get(file) ?? readFileSync(join(root, file), "utf8");
      if (text.replace(from, to) === text) throw new Error(`${file} does not have ${String(from)}`);
      mutated.set(file, text.replace(from, to));
    }
    const compiled = Object.entries(ENTRIES).map(async ([name, [file, step]]) => {
      const contents = `import { ${step} } from "./steps/${file}";
        import { guarded } from "./steps/guard";
        import { programs } from "./steps/program";
        import { removeWork } from "./steps/files";
        loaded = { step: ${step}, guarded, programs, removeWork };`;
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
      const code = `({ ${GLOBALS.join(", ")} }) => { let loaded; ${outputFiles[0]?.text ?? ""}; return loaded; }`;
      return [name, runInThisContext(code, { filename: `${name}.js` }) as Steps[StepName]] as const;
    });
    return Object.fromEntries(await Promise.all(compiled)) as Steps;
  } finally {
    if (commit !== undefined) rmSync(root, { recursive: true });
  }
}
