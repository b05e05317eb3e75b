import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as tls from "node:tls";

/** CA bundles of the distributions; the first one that exists is used. */
const FILES = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/pki/tls/cacert.pem",
  "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
  "/etc/ssl/cert.pem",
];
const DIRECTORIES = ["/etc/ssl/certs", "/etc/pki/tls/certs"];

/** `getCACertificates` is missing in the oldest supported Node. */
type NewerTls = typeof tls & { readonly getCACertificates?: (type: "system") => readonly string[] };

/**
 * CA certificates that OpenTofu trusts on this machine; undefined if Node cannot read the system's store.
 *
 * Node ships its own list. On Linux, Go programs read these files:
 * https://github.com/golang/go/blob/go1.25.0/src/crypto/x509/root_unix.go
 */
export function readSystemCaCertificates(variables: NodeJS.ProcessEnv): readonly string[] | undefined {
  if (process.platform !== "linux") {
    const found = (tls as NewerTls).getCACertificates?.("system");
    return found && [...found, ...tls.rootCertificates];
  }
  const file = variables["SSL_CERT_FILE"] || FILES.find((one) => existsSync(one));
  const directories = variables["SSL_CERT_DIR"] ? variables["SSL_CERT_DIR"].split(":") : DIRECTORIES;
  const files = directories.flatMap((directory) => listDirectory(directory).map((name) => join(directory, name)));
  return readCertificates([...(file === undefined ? [] : [file]), ...files]);
}

const listDirectory = (directory: string): readonly string[] => (existsSync(directory) ? readdirSync(directory) : []);

const readCertificates = (files: readonly string[]): readonly string[] => [
  ...new Set(
    files.flatMap((file) => readText(file).match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []),
  ),
];

/** Text of a file; empty for a directory or a broken link. */
function readText(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
