import { formatSuggestion } from "../runtime/common/nearest";
import { ignoreBrokenPipe } from "./lib/cli/command";
import { COMMANDS, PACKAGE, readVersion } from "./lib/cli/commands";
import { EXIT_MEANINGS } from "./lib/cli/exit-status";
import { formatHelpTable } from "./lib/cli/help";

/** Modules of the commands, which run when they are imported. */
const PROGRAMS: Readonly<Record<string, () => Promise<unknown>>> = {
  init: () => import("./init"),
  plan: () => import("./plan"),
  apply: () => import("./apply"),
  destroy: () => import("./destroy"),
  bucket: () => import("./bucket"),
  preflight: () => import("./preflight"),
  synth: () => import("./synth"),
  review: () => import("./review"),
  diagram: () => import("./diagram"),
  status: () => import("./status"),
  check: () => import("./check"),
  access: () => import("./access"),
  backup: () => import("./backup"),
  defragment: () => import("./defragment"),
  restore: () => import("./restore"),
  rotate: () => import("./rotate"),
  adopt: () => import("./adopt"),
  completion: () => import("./completion"),
};

/** Help text, built without loading any command. */
const HELP = [
  `usage: npx ${PACKAGE} COMMAND [ARGUMENTS]`,
  "",
  "Talos Kubernetes on OpenStack from one cluster file: init writes it, and apply creates the cluster with OpenTofu.",
  ...formatHelpTable("Commands", COMMANDS),
  ...formatHelpTable("Exit status", EXIT_MEANINGS),
  "",
  `npx ${PACKAGE} COMMAND --help shows its options and variables.`,
].join("\n");

ignoreBrokenPipe();
// "help synth" is the same as "synth --help".
if (process.argv[2] === "help" && process.argv.length > 3) process.argv.splice(2, 2, process.argv[3] ?? "", "--help");
const [name] = process.argv.slice(2);
if (name === undefined) {
  console.error(HELP);
  process.exitCode = 2;
} else if (["--help", "-h", "help"].includes(name)) console.log(HELP);
else if (name === "--version") console.log(readVersion());
else if (Object.hasOwn(PROGRAMS, name)) {
  process.argv.splice(2, 1);
  void PROGRAMS[name]?.();
} else {
  const suggestion = formatSuggestion(name, Object.keys(COMMANDS));
  console.error(`error: there is no command ${name}${suggestion}\nnpx ${PACKAGE} --help lists them`);
  process.exitCode = 2;
}
