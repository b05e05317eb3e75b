/** Compatible versions of Talos and Kubernetes. */
import type { ResolvedClusterConfig } from "../cluster";
import { checkKubernetesSupport, isUnknownKubernetes, NEWEST_KUBERNETES, toMinorVersion } from "../releases";
import type { Rule } from "./rule";

/** Refuses a Kubernetes version that the Talos version does not run. */
export const kubernetesVersion: Rule = {
  id: "kubernetes-version",
  *check({ talos, kubernetes }) {
    // An unknown Talos version is reported by its own section.
    const supportedRange = checkKubernetesSupport(talos.version, kubernetes.version);
    if (supportedRange !== undefined) {
      yield {
        path: ["kubernetes", "version"],
        message:
          `Talos ${toMinorVersion(talos.version)} runs Kubernetes 1.${supportedRange.first} to 1.${supportedRange.last}; ` +
          `got ${kubernetes.version}; change it, or talos.version`,
      };
    }
  },
};

/** Warning about an unknown, newer Kubernetes version; no error, so that a new release can be tried. */
export const listVersionWarnings = ({ talos, kubernetes }: ResolvedClusterConfig): readonly string[] =>
  isUnknownKubernetes(talos.version, kubernetes.version)
    ? [
        `kubernetes.version: ${kubernetes.version} is newer than 1.${NEWEST_KUBERNETES}, the newest that this program knows; check Talos' support matrix`,
      ]
    : [];
