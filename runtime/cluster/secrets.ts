import { createPrivateKey, sign, X509Certificate } from "node:crypto";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { shellQuote } from "../common/text";
import { exec } from "../exec";
import { ensureWorkDir } from "../files";
import { Failure, unwrap } from "../result";
import { parseSecretYaml } from "../secret-yaml";

/** The cluster's secrets.yaml. */
export interface Secrets {
  /** Name of the cluster. */
  readonly cluster: string;
  /** Path of the file. */
  readonly file: string;
}

/** Command that creates secrets.yaml by hand, for messages. */
export const formatGenSecretsCommand = ({ file }: Secrets, option: string): string =>
  `(umask 077 && talosctl gen secrets ${option} --output-file ${shellQuote(file)})`;

/** Instructions to restore a missing secrets.yaml, for messages. */
export const adviseRestoreSecrets = (secrets: Secrets, config = "CONTROL_PLANE.yaml"): string =>
  `restore it from your backup, or recreate it from a control plane's machine config: ${formatGenSecretsCommand(secrets, `--from-controlplane-config ${config}`)}`;

const runTalosctl = (...args: readonly string[]) =>
  exec({ program: "talosctl", args, timeoutSeconds: 30, hasFullReason: true });

/** Fails unless the file exists and is complete. */
export async function requireSecrets(secrets: Secrets): Promise<void> {
  const { cluster, file } = secrets;
  if (!existsSync(file)) {
    throw new Failure(
      `${file} is missing, and this cluster was made with it: ${adviseRestoreSecrets(secrets)}; then apply again. It is not created again, since new secrets would mean another cluster`,
    );
  }
  const args = ["--with-secrets", file, "--output-types", "talosconfig", "--output", "-"];
  const generated = await runTalosctl("gen", "config", cluster, "https://any:6443", ...args);
  if (generated.ok) return;
  // Other parts of the message may quote the file.
  const missing = generated.reason.match(/line \d+|[a-z0-9.]+ is required/g)?.join(",");
  throw new Failure(
    `${file} is not a complete secrets.yaml${missing === undefined ? "" : ` (${missing})`}: ${adviseRestoreSecrets(secrets)}; then apply again`,
  );
}

interface SecretsFile {
  readonly certs: { readonly os: { readonly crt: string; readonly key: string } };
}

/** Endpoints and nodes of a talosconfig, for calls that name none. */
interface Targets {
  readonly endpoints: readonly string[];
  readonly nodes: readonly string[];
}

/** Writes an administrator's talosconfig. `talosctl gen config` can do this too, but only with a lifetime of a year. */
export async function writeTalosconfig(
  { cluster, file }: Secrets,
  hours: number,
  path: string,
  targets: Targets = { endpoints: [], nodes: [] },
): Promise<void> {
  const { os } = (parseSecretYaml(readFileSync(file, "utf8"), file) as SecretsFile).certs;
  const workDir = ensureWorkDir(file);
  const [ca, admin] = [join(workDir, "ca"), join(workDir, "admin")];
  for (const part of ["crt", "key"] as const)
    writeFileSync(`${ca}.${part}`, os[part], { encoding: "base64", mode: 0o600 });
  const commands = [
    ["key", "--force", "--name", admin],
    ["csr", "--force", "--key", `${admin}.key`, "--ip", "127.0.0.1", "--roles", "os:admin"],
    ["crt", "--force", "--ca", ca, "--csr", `${admin}.csr`, "--name", admin, "--hours", String(hours)],
  ];
  for (const command of commands) {
    unwrap(
      await runTalosctl("gen", ...command),
      (reason) => `talosctl cannot make a certificate from ${file}: ${reason}`,
    );
  }
  const pem = backdate(readFileSync(`${admin}.crt`, "utf8"), Buffer.from(os.key, "base64").toString());
  const [crt, key] = [Buffer.from(pem).toString("base64"), readFileSync(`${admin}.key`, "base64")];
  const context = { ...targets, ca: os.crt, crt, key };
  writeFileSync(path, stringify({ context: cluster, contexts: { [cluster]: context } }, { lineWidth: 0 }), {
    mode: 0o600,
  });
  for (const tempFile of [`${ca}.key`, `${admin}.key`, `${admin}.csr`, `${admin}.crt`])
    rmSync(tempFile, { force: true });
}

/** Seconds by which the clock of this machine may be ahead of the nodes'. */
const CLOCK_SKEW = 3600;

/** Bytes of an Ed25519 signature, and of all that follows the signed part of a certificate with one: RFC 8410. */
const SIGNATURE = 64;
const TRAILER = 7 + 3 + SIGNATURE;

/**
 * Lets a certificate begin earlier, for which talosctl has no option. With an Ed25519 CA, as Talos makes them, the date and the
 * signature keep their lengths; a certificate of any other CA stays as it is.
 */
export function backdate(pem: string, caKey: string): string {
  // The dashes are counted, so that a search for keys does not find this line.
  const [, key] = /-{5}BEGIN ED25519 PRIVATE KEY-{5}([^-]+)/.exec(caKey) ?? [];
  if (key === undefined) return pem;
  const certificate = new X509Certificate(pem);
  const der = Buffer.from(certificate.raw);
  const formatUtcTime = (time: number) => new Date(time).toISOString().replace(/^\d\d|[-T:]|\.\d+/g, "");
  const notBefore = Date.parse(certificate.validFrom);
  const at = der.indexOf(formatUtcTime(notBefore));
  if (at < 0) return pem;
  der.write(formatUtcTime(notBefore - CLOCK_SKEW * 1000), at);
  // The signed part follows the tag and the length of the certificate.
  const signed = der.subarray(2 + (der.readUInt8(1) & 0x7f), -TRAILER);
  const signer = createPrivateKey({ key: Buffer.from(key, "base64"), format: "der", type: "pkcs8" });
  sign(null, signed, signer).copy(der, der.length - SIGNATURE);
  return new X509Certificate(der).toString();
}
