import { X509Certificate } from "node:crypto";
import { parseSecretYaml } from "../../../runtime/secret-yaml";

/** Expiry of a certificate. */
export const parseExpiry = (certificate: string | Buffer): Date => new Date(new X509Certificate(certificate).validTo);

/** Expiry of a certificate in base64, as in a talosconfig, a kubeconfig or a secrets.yaml. */
export const parseEncodedExpiry = (certificate: string): Date => parseExpiry(Buffer.from(certificate, "base64"));

/** Number of complete days from now. */
export const countDaysUntil = (end: Date): number => Math.floor((end.getTime() - Date.now()) / 86_400_000);

interface Talosconfig {
  readonly context: string;
  readonly contexts: Readonly<Record<string, { readonly crt: string }>>;
}

interface Kubeconfig {
  readonly users: readonly { readonly user: { readonly "client-certificate-data": string } }[];
}

/** Expiry of the client certificate in a talosconfig. */
export function parseTalosconfigExpiry(text: string): Date {
  const { context, contexts } = parseSecretYaml(text, "talosconfig") as Talosconfig;
  return parseEncodedExpiry(contexts[context]?.crt ?? "");
}

/** Expiry of the client certificate in a kubeconfig. */
export const parseKubeconfigExpiry = (text: string): Date =>
  parseEncodedExpiry(
    (parseSecretYaml(text, "kubeconfig") as Kubeconfig).users[0]?.user["client-certificate-data"] ?? "",
  );
