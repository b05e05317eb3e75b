import type { ResolvedState } from "../config/sections/state";

/** Name of the encryption method and of its key provider, which `TF_ENCRYPTION` declares. */
const NAME = "state";

/**
 * OpenTofu's encryption of the state and of saved plans, without the key: `TF_ENCRYPTION` adds it as
 * `key_provider.pbkdf2.state` when OpenTofu runs. Undefined without encryption.
 *
 * The key provider is not declared here, since `TF_ENCRYPTION` could then neither set another
 * `encrypted_metadata_alias` nor change the key. https://opentofu.org/docs/language/state/encryption/
 */
export function buildStateEncryption(encryption: ResolvedState["encryption"]): object | undefined {
  if (encryption === "none") return undefined;
  const method = `method.aes_gcm.${NAME}`;
  const isMigration = encryption === "migrate";
  return {
    method: {
      aes_gcm: { [NAME]: { keys: `\${key_provider.pbkdf2.${NAME}}` } },
      ...(isMigration ? { unencrypted: { before: {} } } : {}),
    },
    state: { method, ...(isMigration ? { fallback: { method: "method.unencrypted.before" } } : { enforced: true }) },
    plan: { method, enforced: true },
  };
}
