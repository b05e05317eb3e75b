import { isAbsolute } from "node:path";
import { shellQuote } from "../../../runtime/common/text";
import {
  type CloudChoice,
  findCloudsFile,
  findYamlFile,
  listSearchDirectories,
} from "../../../runtime/openstack/clouds";

/** Exports that OpenTofu needs to find the same clouds.yaml, since it runs in the stack's directory and may use another home. */
export function buildTofuExports(
  { cloud }: CloudChoice,
  variables: NodeJS.ProcessEnv = process.env,
): readonly string[] {
  if ((cloud ?? (variables["OS_CLOUD"] || undefined)) === undefined) return [];
  const file = findCloudsFile(variables);
  if (file === undefined) return [];
  const isSeen =
    isAbsolute(file) &&
    (file === variables["OS_CLIENT_CONFIG_FILE"] || file === findYamlFile(listSearchDirectories(variables), "clouds"));
  if (isSeen) return [];
  return [`export OS_CLIENT_CONFIG_FILE=${isAbsolute(file) ? shellQuote(file) : `"$PWD"/${shellQuote(file)}`}`];
}
