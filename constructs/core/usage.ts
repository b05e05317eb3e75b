import { isAbsolute, relative, resolve } from "node:path";
import { App, type TerraformVariable, TerraformStack } from "cdktf";
import { shellQuote } from "../../runtime/common/text";
import { escapeTemplate } from "./escape";
import { stripBraces } from "./expression";
import { toNativeValue } from "./native";

/** Literal text in an expression. */
const toLiteral = (text: string): string => toNativeValue(escapeTemplate(text));

/**
 * Template for the directory in a variable, as one word for a shell in the directory of the synth.
 *
 * The shell makes it absolute. If OpenTofu did, a plan on another machine would change the output.
 */
function toShellWord(variable: TerraformVariable): string {
  const { node } = TerraformStack.of(variable);
  const stack = resolve(App.of(variable).outdir, "stacks", node.id);
  const toWord = (path: string) =>
    isAbsolute(path) ? shellQuote(path) : `"$PWD"/${shellQuote(relative("", resolve(stack, path)) || ".")}`;
  const [value, fallback] = [stripBraces(variable.stringValue), String(variable.default)];
  // A value from -var is relative to the stack too.
  const base = `startswith(${value}, "/") ? "" : ${toLiteral(`${toWord(".")}/`)}`;
  const other = `format("%s'%s'", ${base}, replace(${value}, "'", ${toLiteral("'\\''")}))`;
  return `\${${value} == ${toLiteral(fallback)} ? ${toLiteral(toWord(fallback))} : ${other}}`;
}

/** Text that ends every apply. It has several lines, since OpenTofu prints a single one in quotes and with escapes. */
export function formatUsage(fqdn: string, kubeconfigs: TerraformVariable, talosconfig: TerraformVariable): string {
  const directory = toShellWord(talosconfig);
  return [
    "In the directory where you ran the synth:",
    `Back up ${directory} now if you have no copy: no apply can manage the cluster without it.`,
    `export KUBECONFIG=${toShellWord(kubeconfigs)}/kubeconfig-${fqdn} TALOSCONFIG=${directory}/talosconfig`,
  ].join("\n");
}
