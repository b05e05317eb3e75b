import { shellQuote } from "../../../runtime/common/text";
import { COMMANDS, PACKAGE } from "./commands";

const commands = Object.entries(COMMANDS);

/** Options are read from the command's help, so that they are declared only once. */
const bash = `_talos_openstack() {
  local word=\${COMP_WORDS[COMP_CWORD]} words=
  if [ "$COMP_CWORD" -eq 1 ]; then
    words=${shellQuote(commands.map(([name]) => name).join(" "))}
  elif [[ $word == -* ]]; then
    words=$("\${COMP_WORDS[0]}" "\${COMP_WORDS[1]}" --help 2>/dev/null | sed -n 's/^  \\(--[a-z-]*\\) .*/\\1/p')
  fi
  COMPREPLY=($(compgen -W "$words" -- "$word"))
}
complete -o default -F _talos_openstack ${PACKAGE}`;

const zsh = `_talos_openstack() {
  local -a found
  if ((CURRENT == 2)); then
    found=(
${commands.map((pair) => `      ${shellQuote(pair.join(":"))}`).join("\n")}
    )
    _describe command found
  elif [[ $words[CURRENT] == -* ]]; then
    found=(\${(f)"$($words[1] $words[2] --help 2>/dev/null | sed -n 's/^  \\(--[a-z-]*\\)  *\\(.*\\)/\\1:\\2/p')"})
    _describe option found
  else
    _files
  fi
}
compdef _talos_openstack ${PACKAGE}`;

const fish = `function __talos_openstack_options
  set -l words (commandline -opc)
  $words[1] $words[2] --help 2>/dev/null | string replace -rf '^  (--[a-z-]+) +(.*)' '$1'\\t'$2'
end
${commands.map(([name, does]) => `complete -c ${PACKAGE} -n __fish_use_subcommand -f -a ${name} -d ${shellQuote(does)}`).join("\n")}
complete -c ${PACKAGE} -n 'not __fish_use_subcommand; and string match -q -- "-*" (commandline -ct)' -f -a '(__talos_openstack_options)'`;

/** Completion scripts, by shell. */
export const COMPLETIONS: Readonly<Record<string, string>> = { bash, zsh, fish };
