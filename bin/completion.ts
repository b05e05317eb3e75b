import { Failure } from "../runtime/result";
import { command } from "./lib/cli/command";
import { PACKAGE } from "./lib/cli/commands";
import { COMPLETIONS } from "./lib/cli/completion";

void command(
  {
    usage: `${PACKAGE} completion SHELL`,
    does: `Prints the script that completes commands and options in SHELL: ${Object.keys(COMPLETIONS).join(", ")}.
It needs ${PACKAGE} in the PATH, for example by npm install --global.`,
    example: `source <(${PACKAGE} completion bash)   # in ~/.bashrc; fish: ${PACKAGE} completion fish | source`,
    takes: [1, 1],
  },
  ([shell = ""]) => {
    if (!Object.hasOwn(COMPLETIONS, shell)) {
      throw new Failure(`SHELL must be one of ${Object.keys(COMPLETIONS).join(", ")}; got ${shell}`);
    }
    console.log(COMPLETIONS[shell]);
  },
);
