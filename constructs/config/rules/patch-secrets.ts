/** Secrets in patches, which would be readable in the JSON and in saved plans. */
import { formatPath, type KeyPath } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { findPaths, listPatchDocuments } from "./patches";

/**
 * Keys of Talos' machine config whose values are secrets.
 *
 * https://github.com/siderolabs/talos/tree/v1.13.0/pkg/machinery/config/types
 */
const SECRET_KEYS: ReadonlySet<string> = new Set([
  "aescbcEncryptionSecret",
  "apiToken",
  "auth",
  "identityToken",
  "passphrase",
  "password",
  "presharedKey",
  "privateKey",
  "secret",
  "secretboxEncryptionSecret",
  "token",
  "uniqueToken",
]);

/** Texts with secrets: a PEM private key, plain or in base64; user and password in a URL; a variable named like a secret. */
const SECRET_TEXT =
  /PRIVATE KEY-----|^LS0tLS1CRUdJTiB(?!DRVJU)|:\/\/[^/\s:@]+:[^/\s@]+@|^[A-Z0-9_]*(PASSWORD|TOKEN|SECRET|AUTHKEY|API_KEY)[A-Z0-9_]*=./;

/** Patches with secrets, each with the path of its first secret. */
export function findPatchSecrets(config: ResolvedClusterConfig): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const { patch, content } of listPatchDocuments(config)) {
    const [path] = findPaths(content, isSecret);
    if (path !== undefined && !found.has(patch.source)) found.set(patch.source, formatPath(path));
  }
  return found;
}

/** Warnings about secrets in patches. */
export const listSecretWarnings = (config: ResolvedClusterConfig): string[] =>
  Array.from(
    findPatchSecrets(config),
    ([source, path]) =>
      `${source}: ${path} looks like a secret, which would be readable in cdktf.out and in saved plans; move it to a file in patches.secret, which only the apply reads`,
  );

const isSecret = (value: unknown, path: KeyPath): boolean =>
  typeof value === "string" && value !== "" && (SECRET_KEYS.has(String(path.at(-1))) || SECRET_TEXT.test(value));
