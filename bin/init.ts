import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { configWarnings, stackWarnings } from "../constructs/config/warnings";
import { loadText } from "../constructs/load";
import { Failure } from "../runtime/result";
import { getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { PACKAGE } from "./lib/cli/commands";
import { INTERRUPTED } from "./lib/cli/exit-status";
import { shellQuote } from "./lib/cli/format";
import { findFileProblems } from "./lib/cluster/edited-file";
import { formatSummary } from "./lib/cluster/summary";
import { discoverCloud, selectCloud } from "./lib/init/cloud";
import { renderClusterFile } from "./lib/init/cluster-text";
import { interview } from "./lib/init/interview";
import { isNew, prepareProject, resolvePackagePath, resolveProjectDirectory } from "./lib/init/project";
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
  if (existsSync(file)) {
    throw new Failure(`${file} exists already and stays unchanged; for another cluster: npx ${PACKAGE} init DIRECTORY`);
  }
  const provided: Partial<Answers> = Object.fromEntries(NAMES.map((name) => [name, option(name).at(-1)] as const));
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
    write(file, renderFile(answers), cloud);
  } finally {
    terminal?.close();
  }
}

function write(file: string, text: string, cloud: string | undefined): void {
  const resolved = loadText(text, file);
  const project = resolveProjectDirectory(file);
  const path = relative(project, file);
  const steps = [
    ...buildTofuExports({ cloud }),
    ...(project === "." ? [] : [`cd ${shellQuote(project)}`]),
    ...(isNew() ? ["npm install"] : []),
    ...(path === (process.env["CLUSTER_FILE"] ?? "cluster.yaml") ? [] : [`export CLUSTER_FILE=${shellQuote(path)}`]),
    `npx ${PACKAGE} preflight`,
  ];
  mkdirSync(dirname(file), { recursive: true });
  const others = prepareProject(file, resolved.config.name);
  writeFileSync(file, text, { flag: "wx" });
  console.log(`${[...others, `${file} is written`].join("\n")}:\n\n${formatSummary(resolved)}\n`);
  const { remarks = [], config, settings } = resolved;
  for (const warning of [...remarks, ...configWarnings(config), ...stackWarnings(settings)]) {
    console.error(`warning: ${warning}\n`);
  }
  console.log(`Next: ${steps.join(" && ")}`);
}

void command(
  {
    usage: `npx ${PACKAGE} init [DIRECTORY | FILE.yaml]`,
    does: `Writes a cluster file, and a .gitignore that keeps secrets out of git; also a package.json outside of a clone.
Reads from the cloud what it offers, then asks you. Enter accepts the default; options answer questions in advance.
An existing cluster file is never changed; .gitignore and package.json only get missing entries.`,
    example: `OS_CLOUD=mycloud npx ${PACKAGE} init prod`,
    flags: {
      yes: "accepts all defaults without asking you",
      offline: "does not ask the cloud, and writes examples of names",
    },
    options: {
      cloud: "Entry of clouds.yaml (default: the cloud of OS_CLOUD or OS_AUTH_URL)",
      region: "Region of the cloud (default: that of the credentials)",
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
