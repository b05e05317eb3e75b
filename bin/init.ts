import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { configWarnings, stackWarnings } from "../constructs/config/warnings";
import { loadText } from "../constructs/load";
import { shellQuote } from "../runtime/common/text";
import { Failure } from "../runtime/result";
import { getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { PACKAGE } from "./lib/cli/commands";
import { INTERRUPTED } from "./lib/cli/exit-status";
import { findFileProblems } from "./lib/cluster/edited-file";
import { formatSummary } from "./lib/cluster/summary";
import { discoverCloud, selectCloud } from "./lib/init/cloud";
import { renderClusterFile } from "./lib/init/cluster-text";
import { interview } from "./lib/init/interview";
import {
  isNew,
  listProjectWarnings,
  prepareProject,
  resolvePackagePath,
  resolveProjectDirectory,
} from "./lib/init/project";
import { askForPipeline, parsePipeline, type Pipeline } from "./lib/init/project-pipeline";
import { type Answers, complete, NAMES, QUESTIONS, validateAnswersAgainstOffer } from "./lib/init/questions";
import { Terminal } from "./lib/init/terminal";
import { buildTofuExports } from "./lib/openstack/exports";

const isYaml = (path: string): boolean => /\.ya?ml$/i.test(path);

/** File to write: the given one, or cluster.yaml in the given directory. */
const resolveFile = (provided: string | undefined): string =>
  provided === undefined ? getClusterFile() : isYaml(provided) ? provided : join(provided, "cluster.yaml");

/** Default name of the cluster: that of its file, or of its directory for a cluster.yaml; undefined if it is not a valid name. */
function deriveClusterName(file: string, provided: string | undefined): string | undefined {
  const own = basename(file).replace(/\.ya?ml$/i, "");
  const name = provided === undefined || own === "cluster" ? basename(dirname(resolve(file))) : own;
  return /^[a-z][a-z0-9-]{0,20}[a-z0-9]$/.test(name) ? name : undefined;
}

async function main([target]: readonly string[], option: (name: string) => readonly string[]): Promise<void> {
  const file = resolveFile(target);
  const project = resolveProjectDirectory(file);
  const requested = option("pipeline").at(-1);
  const pipeline = requested === undefined ? undefined : parsePipeline(requested, project);
  const provided: Partial<Answers> = Object.fromEntries(NAMES.map((name) => [name, option(name).at(-1)] as const));
  if (existsSync(file)) {
    // Answers are meant for a new cluster, and must not be dropped silently.
    if (pipeline !== undefined && NAMES.every((name) => provided[name] === undefined)) {
      completeProject(file, deriveClusterName(file, target) ?? "cluster", pipeline);
      return;
    }
    throw new Failure(`${file} exists already and stays unchanged; for another cluster: npx ${PACKAGE} init DIRECTORY`);
  }
  // Signals are handled after the current synchronous code, so that either all files are written or none.
  process.once("SIGINT", () => process.exit(INTERRUPTED));
  const terminal = option("yes").length > 0 ? undefined : new Terminal();
  try {
    const cloud = await selectCloud(option("cloud").at(-1), terminal);
    const choice = { cloud, region: option("region").at(-1) };
    const { offer: found, region } = await discoverCloud(choice, option("offline").length > 0, terminal);
    const offer = { name: deriveClusterName(file, target), ...found };
    const renderFile = (answers: Answers) =>
      renderClusterFile(answers, offer, { root: resolvePackagePath(file), cloud, region });
    const validateAnswers = (answers: Answers) =>
      findFileProblems(renderFile(answers), file).map(({ path, message }) => `${path}: ${message}`);
    const refuse = (problems: readonly string[]) => {
      if (problems.length > 0)
        throw new Failure(`nothing is written, since these answers are not valid:\n${problems.join("\n")}`);
    };
    refuse(validateAnswersAgainstOffer(provided, offer));
    const answers =
      terminal === undefined ? complete(provided, offer) : await interview(terminal, offer, provided, validateAnswers);
    refuse(validateAnswers(answers));
    const { "control-planes": count = "1" } = provided;
    if (answers["load-balancer"] === "none" && count !== "1")
      console.error(`The cluster gets one control plane, not ${count}: several need a load balancer.`);
    // A script that feeds the answers to stdin has none for this question.
    const isAsked = pipeline === undefined && terminal !== undefined && process.stdin.isTTY;
    write(file, renderFile(answers), cloud, isAsked ? await askForPipeline(terminal, project) : (pipeline ?? "none"));
  } finally {
    terminal?.close();
  }
}

/** Adds the missing files to the project of an existing cluster file. */
function completeProject(file: string, name: string, pipeline: Pipeline): void {
  console.log([...prepareProject(file, name, pipeline), `${file} exists already and stays unchanged`].join("\n"));
  for (const warning of listProjectWarnings(file, pipeline)) console.error(`warning: ${warning}`);
}

function write(file: string, text: string, cloud: string | undefined, pipeline: Pipeline): void {
  const resolved = loadText(text, file);
  const project = resolveProjectDirectory(file);
  const path = relative(project, file);
  const steps = [
    ...buildTofuExports({ cloud }),
    ...(project === "." ? [] : [`cd ${shellQuote(project)}`]),
    ...(isNew() ? ["npm install"] : []),
    `npx ${PACKAGE} apply${path === getClusterFile() ? "" : ` ${shellQuote(path)}`}`,
  ];
  mkdirSync(dirname(file), { recursive: true });
  const others = prepareProject(file, resolved.config.name, pipeline);
  writeFileSync(file, text, { flag: "wx" });
  console.log(`${[...others, `${file} is written`].join("\n")}:\n\n${formatSummary(resolved)}\n`);
  const { remarks = [], config, settings } = resolved;
  const warnings = [...remarks, ...configWarnings(config), ...stackWarnings(settings)];
  for (const warning of [...warnings, ...listProjectWarnings(file, pipeline)]) {
    console.error(`warning: ${warning}\n`);
  }
  console.log(`Next: ${steps.join(" && ")}`);
}

void command(
  {
    usage: `npx ${PACKAGE} init [DIRECTORY | FILE.yaml]`,
    does: `Writes a cluster file and the project around it: a Git repository, a .gitignore for secrets, npm scripts and cdktf.json.
Reads from the cloud what it offers, then asks you. Enter accepts the default; options answer questions in advance.
No file is overwritten; .gitignore and package.json only get missing entries.`,
    example: `OS_CLOUD=mycloud npx ${PACKAGE} init prod`,
    flags: {
      yes: "accepts all defaults without asking you",
      offline: "does not ask the cloud, and writes examples of names",
    },
    options: {
      cloud: "Entry of clouds.yaml (default: the cloud of OS_CLOUD or OS_AUTH_URL)",
      region: "Region of the cloud (default: that of the credentials)",
      pipeline: "Pipeline to add, also to an existing project: github, gitlab or none (default: none)",
      ...Object.fromEntries(
        Object.entries(QUESTIONS).map(([name, { text, takes }]) => [
          name,
          takes === undefined ? text : `${text}: ${takes}`,
        ]),
      ),
    },
    environment: {
      CLUSTER_FILE: "the file to write, if none is given (default: cluster.yaml)",
      OS_CLOUD: "the cloud, or other OS_* variables, as for tofu",
    },
    takes: [0, 1],
  },
  main,
);
