import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { getAssetPath } from "../../../constructs/assets";
import { Failure, UsageError } from "../../../runtime/result";
import { isClone, PACKAGE } from "../cli/commands";
import { validateChoice } from "./choices";
import { promptUntilValid } from "./interview";
import { createFile, findRepository } from "./project-files";
import type { Terminal } from "./terminal";

/** Where each forge looks for its workflow file. */
const WORKFLOWS = { github: ".github/workflows/cluster.yaml", gitlab: ".gitlab-ci.yml" } as const;

/** The forge whose pipeline a project gets. */
export type Pipeline = keyof typeof WORKFLOWS | "none";

const CHOICES: readonly { readonly value: Pipeline; readonly about: string }[] = [
  { value: "none", about: "you apply from this machine; init can add one later" },
  { value: "github", about: "GitHub Actions" },
  { value: "gitlab", about: "GitLab CI" },
];

/** Directories of the scripts: in the package, and in a project. */
const EXAMPLES = "examples/pipelines";
const SCRIPTS = "pipelines";

/** The repository that contains a project in a subdirectory, where no forge looks for a workflow file. */
function findOuterRepository(project: string): string | undefined {
  const repository = findRepository(project);
  return repository === resolve(project) ? undefined : repository;
}

/**
 * Checks the value of `--pipeline`.
 *
 * @throws if it is not a choice, or if no pipeline can run in this project
 */
export function parsePipeline(value: string, project: string): Pipeline {
  const pipeline = CHOICES.find((choice) => choice.value === value)?.value;
  if (pipeline === undefined) throw new UsageError(`--pipeline takes github, gitlab or none; got ${value}`);
  const outer = findOuterRepository(project);
  if (pipeline === "none" || outer === undefined) return pipeline;
  throw new Failure(
    `nothing is written, since a pipeline runs at the top of its repository, which is ${relative("", outer) || "."}: install ${PACKAGE} and run init there, or leave out --pipeline`,
  );
}

/** Asks for the pipeline, unless the project has one or cannot have one. */
export async function askForPipeline(terminal: Pick<Terminal, "prompt" | "print">, project: string): Promise<Pipeline> {
  const hasPipeline = existsSync(join(project, SCRIPTS, "plan.sh"));
  if (isClone() || hasPipeline || findOuterRepository(project) !== undefined) return "none";
  const text = "Pipeline that plans each change and applies it after the merge";
  const reply = await promptUntilValid(terminal, text, CHOICES, (value) => validateChoice(CHOICES, value));
  return parsePipeline(reply, project);
}

/** Copies the workflow file and the scripts that a project lacks; returns messages. */
export function writePipeline(project: string, pipeline: Pipeline): readonly string[] {
  if (pipeline === "none") return [];
  const manual = `${isClone() ? "" : `node_modules/${PACKAGE}/`}docs/pipelines.md`;
  const copy = (name: string, target: string) => {
    const text = readFileSync(getAssetPath(join(EXAMPLES, name)), "utf8")
      .replace(`SCRIPTS: ${EXAMPLES}`, `SCRIPTS: ${SCRIPTS}`)
      .replaceAll("docs/pipelines.md", manual);
    const file = join(project, target);
    if (createFile(file, text, text.startsWith("#!") ? 0o777 : 0o666)) return [`${file} is written`];
    const source = relative("", getAssetPath(join(EXAMPLES, name)));
    return readFileSync(file, "utf8") === text ? [] : [`${file} stays unchanged, though it differs from ${source}`];
  };
  const scripts = readdirSync(getAssetPath(EXAMPLES)).filter((name) => name.endsWith(".sh"));
  return [
    ...scripts.flatMap((name) => copy(name, join(SCRIPTS, name))),
    ...copy(`${pipeline}.yaml`, WORKFLOWS[pipeline]),
    `the pipeline needs variables, a runner and a state in S3: see ${join(project, manual)}`,
  ];
}
