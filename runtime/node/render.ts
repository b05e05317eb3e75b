import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Json } from "../common/json";
import { type Command, exec } from "../exec";
import { ensureWorkDir } from "../files";
import { Failure, unwrap } from "../result";
import { buildOwnPatches, encryptEtcdVolume, restoreDiskSelectors } from "./own-patches";
import { fetchPinnedManifest } from "./pinned-manifest";
import type { MachineConfigInput } from "./spec";

/** Options for configs that are compared instead of given to a new server. */
export interface RenderOptions {
  /**
   * Source of the manifests of `manifests.pinned`.
   *
   * @default - they are fetched, and compared with their SHA-256
   */
  readonly pin?: (sha256: string, url: string) => Promise<Json>;
  /**
   * Patches applied after all others except the secret ones.
   *
   * @default - none
   */
  readonly patches?: readonly Json[];
}

/** Renders a node's machine config with talosctl, from the cluster's secrets and patches. */
export async function render(input: MachineConfigInput, options: RenderOptions = {}): Promise<string> {
  const { node, secrets, secretPatches } = input;
  const texts = await serializePatches(input, options);
  for (const path of secretPatches) {
    if (existsSync(path)) continue;
    throw new Failure(
      `${path} cannot be read on this machine; patches.secret names it, and the machine config of ${node} needs it`,
    );
  }
  const directory = join(ensureWorkDir(secrets), `patches-${node}`);
  const generated = await exec(buildGenConfigCall(input, texts, secretPatches, directory));
  rmSync(directory, { recursive: true });
  const config = unwrap(generated, (reason) => {
    const failure = `talosctl cannot render the machine config of ${node}`;
    if (reason.includes("BlackholeRouteConfig")) {
      return `${failure}: it is older than 1.13; install the version in talos.version`;
    }
    // The message of talosctl may quote the secret files.
    return secretPatches.length > 0 || input.registryCredentials.length > 0
      ? `${failure}; check the patches of this node, and the files of patches.secret: each must be a valid patch by itself`
      : `${failure}: ${reason}; check the patches of this node`;
  });
  return encryptEtcdVolume(restoreDiskSelectors(config, input), input);
}

/** All patches of a node but the secret ones, in order, as JSON. */
export async function serializePatches(
  input: MachineConfigInput,
  { pin = fetchPinnedManifest, patches = [] }: RenderOptions,
): Promise<readonly string[]> {
  const pinned: Json[] = [];
  for (const { sha256, url } of input.pinnedManifests) pinned.push(await pin(sha256, url));
  return [
    ...[...buildOwnPatches(input, input.kubernetesVersion), ...readRegistryPasswords(input), ...pinned].map((patch) =>
      JSON.stringify(patch),
    ),
    ...input.rolePatches,
    ...input.nodePatches,
    ...patches.map((patch) => JSON.stringify(patch)),
  ];
}

/** Call of talosctl that prints a config. Patches go into files in the directory, since every user can read command lines. */
export function buildGenConfigCall(
  input: MachineConfigInput,
  texts: readonly string[],
  secretFiles: readonly string[],
  directory: string,
): Command {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const files = texts.map((text, i) => {
    const path = join(directory, `${i}.yaml`);
    writeFileSync(path, text, { mode: 0o600 });
    return path;
  });
  // talosctl applies --config-patch to both roles, so it could not delete what only one of them has.
  const option = input.machineType === "worker" ? "--config-patch-worker" : "--config-patch-control-plane";
  const args = [
    "gen",
    "config",
    input.cluster,
    `https://${input.endpoint}:6443`,
    "--with-secrets",
    input.secrets,
    // Without it, the certificate of the Talos API has the node's names and addresses, and not the endpoint.
    "--additional-sans",
    input.sans.join(","),
    "--kubernetes-version",
    input.kubernetesVersion.replace(/^v/, ""),
    "--talos-version",
    input.contract,
    "--with-docs=false",
    "--with-examples=false",
    "--output-types",
    input.machineType,
    "--output",
    "-",
    ...[...files, ...secretFiles].flatMap((path) => [option, `@${path}`]),
  ];
  return { program: "talosctl", args, timeoutSeconds: 60, hasFullReason: true };
}

/** Call of talosctl that validates a config, which is written to the directory. */
export function buildValidateCall(config: string, directory: string): Command {
  const path = join(directory, "config.yaml");
  writeFileSync(path, config, { mode: 0o600 });
  return {
    program: "talosctl",
    args: ["validate", "--mode", "cloud", "--config", path],
    timeoutSeconds: 30,
    hasFullReason: true,
  };
}

/** Documents with the passwords of registries, read only during an apply. */
const readRegistryPasswords = ({ registryCredentials, node }: MachineConfigInput): readonly Json[] =>
  registryCredentials.map(({ host: name, file }) => {
    if (!existsSync(file)) {
      throw new Failure(
        `${file} cannot be read on this machine; registries names it, and the machine config of ${node} needs it`,
      );
    }
    const [line = ""] = readFileSync(file, "utf8").split(/\r?\n/);
    if (!/^.+:.+$/.test(line)) throw new Failure(`${file} must have one line, user:password; registries names it`);
    const auth = Buffer.from(line).toString("base64");
    return { apiVersion: "v1alpha1", kind: "RegistryAuthConfig", name, auth };
  });
