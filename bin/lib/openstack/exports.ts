import { isAbsolute } from "node:path";
import { type CloudChoice, cloudsFile, fileIn, seenDirectories } from "../../../runtime/openstack/clouds";
import { quoted } from "../cli/quoted";

/** Exports that OpenTofu needs to find the same clouds.yaml, since it runs in the stack's directory and may use another home. */
export function exportsForTofu({ cloud }: CloudChoice, variables: NodeJS.ProcessEnv = process.env): readonly string[] {
  if ((cloud ?? (variables["OS_CLOUD"] || undefined)) === undefined) return [];
  const file = cloudsFile(variables);
  if (file === undefined) return [];
  const isSeen =
    isAbsolute(file) &&
    (file === variables["OS_CLIENT_CONFIG_FILE"] || file === fileIn(seenDirectories(variables), "clouds"));
  if (isSeen) return [];
  return [`export OS_CLIENT_CONFIG_FILE=${isAbsolute(file) ? quoted(file) : `"$PWD"/${quoted(file)}`}`];
}
