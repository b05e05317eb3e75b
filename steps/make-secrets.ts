import { chmodSync, existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  adviseRestoreSecrets,
  formatGenSecretsCommand,
  requireSecrets,
  type Secrets,
} from "../runtime/cluster/secrets";
import { shellQuote } from "../runtime/common/text";
import { exec } from "../runtime/exec";
import { ensureWorkDir, listDirectory, readIfExists, warnIfExposed, writePrivate } from "../runtime/files";
import { log } from "../runtime/log";
import { Failure, unwrap } from "../runtime/result";
import { parseSecretYaml } from "../runtime/secret-yaml";
import { markFirstApply } from "./next-steps";

export interface MakeSecretsInput extends Secrets {
  /** Version contract, for example v1.13. */
  readonly contract: string;
}

/** Creates secrets.yaml if it does not exist. */
export async function createSecrets({ contract, ...secrets }: MakeSecretsInput): Promise<void> {
  const { file } = secrets;
  markFirstApply(secrets.cluster);
  if (existsSync(file)) {
    await requireSecrets(secrets);
    refuseSharing(secrets);
    chmodSync(file, 0o600);
    warnIfExposed(file);
    log.info(`${file} exists and is used`);
    return;
  }
  const nodes = join(dirname(file), "nodes");
  if (listDirectory(nodes).some((name) => name.endsWith(".yaml"))) {
    throw new Failure(
      `${file} is missing, but ${nodes} has machine configs made from it: ${adviseRestoreSecrets(secrets, `${shellQuote(nodes)}/CONTROL_PLANE.yaml`)}. For a new cluster, remove ${nodes}`,
    );
  }
  const { CI = "" } = process.env;
  if (!["", "0", "false"].includes(CI)) {
    throw new Failure(
      `${file} is missing, and this is a pipeline (CI is ${CI}), whose files are lost when it ends. For a new cluster, create the file once and store it with the pipeline's secrets: ${formatGenSecretsCommand(secrets, `--talos-version ${contract}`)}; for an existing cluster, ${adviseRestoreSecrets(secrets)}`,
    );
  }
  const tempFile = join(ensureWorkDir(file), "secrets.yaml");
  const args = ["gen", "secrets", "--force", "--talos-version", contract, "--output-file", tempFile];
  unwrap(
    await exec({ program: "talosctl", args, timeoutSeconds: 30 }),
    (reason) => `talosctl cannot make the cluster's secrets: ${reason}`,
  );
  writePrivate(file, readFileSync(tempFile, "utf8"));
  log.info(`created ${file}: keep a copy in a safe place, it holds every key of the cluster`);
}

/** The talosconfig that an apply writes beside the file has the name of its cluster. */
function refuseSharing({ cluster, file }: Secrets): void {
  const talosconfig = join(dirname(file), "talosconfig");
  const text = readIfExists(talosconfig);
  if (text === undefined) return;
  let content: unknown;
  try {
    content = parseSecretYaml(text, talosconfig);
  } catch {
    // A file that cannot be parsed names no cluster, and the apply replaces it.
    return;
  }
  const names = Object.keys((content as { readonly contexts?: object } | null)?.contexts ?? {});
  if (names.length === 0 || names.includes(cluster)) return;
  throw new Failure(
    `${file} belongs to ${names.join(", ")}, as the talosconfig beside it says, and ${cluster} would have the same keys. Give this cluster its own directory, by directories.talosconfig or talosconfigDir; to share the keys all the same, move that talosconfig away`,
  );
}
