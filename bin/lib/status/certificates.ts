import { join } from "node:path";
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { readIfExists } from "../../../runtime/files";
import { parseSecretYaml } from "../../../runtime/secret-yaml";
import { parseEncodedExpiry, parseKubeconfigExpiry, parseTalosconfigExpiry } from "../cluster/certificate";

/** A certificate that expires unless it is renewed. */
export interface ExpiringCertificate {
  readonly name: string;
  readonly ends: Date;
  /** How to renew it, as part of a sentence. */
  readonly renew: string;
}

interface Secrets {
  readonly certs: Readonly<Record<string, { readonly crt?: string }>>;
}

const CAS = { os: "Talos API", k8s: "Kubernetes API", k8saggregator: "aggregation layer", etcd: "etcd" };
/** The two that `npm run rotate` renews. */
const ROTATED: readonly string[] = ["os", "k8s"];

/** CA of the Kubernetes API in PEM; undefined if this machine lacks secrets.yaml. */
export function readKubernetesCa({ directories }: ResolvedClusterConfig): string | undefined {
  const [ca] = read(join(directories.talosconfig, "secrets.yaml"), (text) => [
    (parseSecretYaml(text, "secrets.yaml") as Secrets).certs["k8s"]?.crt,
  ]);
  return ca === undefined ? undefined : Buffer.from(ca, "base64").toString();
}

/** Certificates in files of this machine: the administrator's, and those of the CAs. */
export function listCertificates({ name, fqdn, directories }: ResolvedClusterConfig): readonly ExpiringCertificate[] {
  const { talosconfig, kubeconfigs } = directories;
  const readClient = (what: string, file: string, parse: (text: string) => Date) =>
    read(file, (text) => [{ name: what, ends: parse(text), renew: "npm run access makes a new one" }]);
  return [
    ...readClient("talosconfig", join(talosconfig, "talosconfig"), parseTalosconfigExpiry),
    ...readClient("kubeconfig", join(kubeconfigs, `kubeconfig-${fqdn}`), parseKubeconfigExpiry),
    ...read(join(talosconfig, "secrets.yaml"), (text) => {
      const { certs } = parseSecretYaml(text, "secrets.yaml") as Secrets;
      return Object.entries(CAS).flatMap(([ca, what]) => {
        const certificate = certs[ca]?.crt;
        const renew = ROTATED.includes(ca)
          ? `npm run rotate -- ${name} makes a new one`
          : "only a new cluster replaces it";
        return certificate === undefined
          ? []
          : [{ name: `CA of ${what}`, ends: parseEncodedExpiry(certificate), renew }];
      });
    }),
  ];
}

/** Entries of a file; none if it is missing or malformed, which other commands report. */
function read<T>(file: string, find: (text: string) => readonly T[]): readonly T[] {
  try {
    const text = readIfExists(file);
    return text === undefined ? [] : find(text);
  } catch {
    return [];
  }
}
