import { gzipSync } from "node:zlib";
import { requireSecrets } from "../runtime/cluster/secrets";
import { exec } from "../runtime/exec";
import { ensureWorkDir, writePrivate } from "../runtime/files";
import { log } from "../runtime/log";
import { buildValidateCall, render } from "../runtime/node/render";
import type { MachineConfigInput } from "../runtime/node/spec";
import { Failure, unwrap } from "../runtime/result";

export interface RenderInput extends MachineConfigInput {
  /** Output path; the config becomes the node's user data. */
  readonly output: string;
}

/** Writes a node's machine config, which becomes its user data. Fails for one that Talos refuses or that is too large. */
export async function renderMachineConfig(input: RenderInput): Promise<void> {
  const { cluster, node, secrets, secretPatches, maxBytes } = input;
  await requireSecrets({ cluster, file: secrets });
  const config = await render(input);
  unwrap(await exec(buildValidateCall(config, ensureWorkDir(secrets))), (reason) => {
    if (reason.includes("VolumeConfig/ETCD: only")) {
      return "talosctl does not support a separate etcd volume: it is older than 1.14; install the version in talos.version";
    }
    return secretPatches.length === 0
      ? `the machine config of ${node} is not valid: ${reason}`
      : `the machine config of ${node} is not valid, for a reason that may quote patches.secret; npm run preflight names the patch`;
  });
  const bytes = gzipSync(config, { level: 9 }).toString("base64").length;
  // Margin for OpenTofu's compression, which may be slightly worse.
  if (bytes * 1.02 > maxBytes) {
    throw new Failure(
      `the machine config of ${node} takes ${bytes} bytes of user data, and the limit is ${maxBytes}: make its patches smaller, or move manifests out of them`,
    );
  }
  log.info(`rendered the machine config of ${node}: ${bytes} bytes of user data`);
  writePrivate(input.output, config);
}
