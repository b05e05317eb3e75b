import { basename, relative } from "node:path";
import { getAssetPath } from "../../../constructs/assets";
import { shellQuote } from "../../../runtime/common/text";
import { getChosenClusterFile } from "./cluster-file";
import { COMMANDS, isClone, PACKAGE } from "./commands";

/** True if this program was started as `npx talos-openstack`, whose name is in `argv[1]` then. */
const isInstalledCommand = basename(process.argv[1] ?? "").startsWith(PACKAGE);

/**
 * Adapts the commands and the paths of pages in a text to this installation, for the screen.
 *
 * Texts name npm scripts, and `--json` prints them unchanged. On the screen, commands get the cluster file of this call, and the
 * name of the package's command if that was used.
 */
export function adaptCommands(original: string): string {
  const file = getChosenClusterFile();
  const text = isClone()
    ? original
    : original.replace(/(?<![\w/])docs\/(?=[\w/-]+\.md)/g, `${relative("", getAssetPath("docs"))}/`);
  if (!isInstalledCommand && file === undefined) return text;
  const option = file === undefined ? "" : ` -f ${shellQuote(file)}`;
  return text.replace(/npm run ([a-z]+)(?![\w:-])( \[?)?(?:-- )?/g, (match: string, name: string, gap = "") => {
    if (!Object.hasOwn(COMMANDS, name)) return match;
    return `${isInstalledCommand ? `npx ${PACKAGE} ${name}` : `npm run ${name} --`}${option}${gap}`;
  });
}
