import { sha256 } from "../../runtime/common/text";
import type { ResolvedFile } from "../config/cluster";

/** Name of the variable whose default is the hash of the cluster file: plans contain it, states do not. */
export const FILE_VARIABLE = "cluster_file_sha256";

/** Hash of a resolved cluster file, including defaults and patches, without the settings of the review. */
export const hashClusterFile = ({ config, settings }: ResolvedFile): string =>
  sha256(JSON.stringify({ config: { ...config, review: undefined }, settings }));
