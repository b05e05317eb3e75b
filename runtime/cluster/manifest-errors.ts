import { getHostAndPath } from "../common/text";
import { ok, type Result } from "../result";
import type { Cluster } from "./cluster";
import type { ClusterNode } from "./nodes";

/**
 * What is shown of a refusal of Kubernetes: the groups of the first of these patterns that matches, which hold names of objects and
 * fields. Any other text may quote a value, and Talos does not say whether an object is from a secret manifest.
 */
const SAFE_PATTERNS = [
  /^(namespaces "[^"]*" not found|no matches for kind "\w*" in version "[^"]*")/,
  /^(admission webhook "[^"]*" denied the request|\S+ "[^"]*" is forbidden)/,
  /^(The \S+ "[^"]*" is invalid: [\w./[\]-]+: )Invalid value: .*: (field is immutable)$/,
  /^(?:The )?\S+ "[^"]*" is invalid: (?:\[|\* )?([\w./[\]-]+: (?:\w+ value|Forbidden|Not found|Too \w+))/,
  /^(?:failed to create typed patch object \(.*?\): )?(\.[\w./[\]-]+: (?:expected \w+|field not declared))/,
  /^\w+ in version "\w+" cannot be handled as a \w+: json: (cannot unmarshal \w+ ).*?(into Go struct field \S+ of type \S+)$/,
];

/**
 * An error of the Kubernetes API without the values that it may quote.
 *
 * @param prefix - what the client has put before it, without the colon
 * @param source - a command that prints the whole error
 */
export function redactValues(prefix: string, error: string, source: string): string {
  // Paths name the items of a list by their values.
  const message = error.replace(/\[\w+=[^\]]*\]/g, "[]");
  const match = SAFE_PATTERNS.map((pattern) => pattern.exec(message)).find((one) => one !== null);
  const shown = match?.slice(1).join("") ?? "";
  const isComplete = shown === message || shown.endsWith("immutable");
  return `${[prefix, shown].filter(Boolean).join(": ") || "it is refused"}${isComplete ? "" : ` (${source} says more)`}`;
}

/** Why Talos has last failed to fetch, read or create a manifest. */
export interface ManifestError {
  /** Talos' reason, without what it quotes of a manifest that may be secret. */
  readonly reason: string;
  /** Host and path of the manifest, if its download has failed. Talos does not name a manifest that it cannot read. */
  readonly place?: string;
  /** True if the manifest was read, and Kubernetes has refused an object. */
  readonly isObjectError: boolean;
  /** False if Talos has begun another try since. */
  readonly isCurrent: boolean;
}

/**
 * Errors of a control plane's manifests, which only its log has. A controller that has failed starts again within 90 seconds.
 * https://github.com/siderolabs/talos/blob/v1.14.1/internal/app/machined/pkg/controllers/k8s/extra_manifest.go
 */
export async function readManifestErrors(
  { talos }: Cluster,
  { address }: ClusterNode,
): Promise<Result<readonly ManifestError[]>> {
  const controllerLog = await talos.call(address, ["logs", "controller-runtime"]);
  if (!controllerLog.ok) return controllerLog;
  const runs = controllerLog.value.match(/controller (starting|failed) .*/g) ?? [];
  return ok(
    ["k8s.ExtraManifestController", "k8s.ManifestApplyController"].flatMap((controller) => {
      const own = runs.filter((line) => line.includes(`"controller": "${controller}"`));
      const failed = own.filter((line) => line.startsWith("controller failed")).at(-1);
      const [, error = '""'] = /"error": ("(?:[^"\\]|\\.)*")/.exec(failed ?? "") ?? [];
      const items = (JSON.parse(error) as string).split("\n\t* ");
      return items.flatMap((item) => parseError(item.split("\n")[0] ?? "", failed === own.at(-1)));
    }),
  );
}

/** An object waits for its CRD or its webhook, which may come later; a group without a dot has no CRDs. */
const PENDING_DEPENDENCY = /^error creating mapping for object [^/]*\.|failed calling webhook/;

function parseError(text: string, isCurrent: boolean): readonly ManifestError[] {
  const [, url, why = ""] = /^error downloading "(.*?)": (.*)/.exec(text) ?? [];
  if (url !== undefined) {
    const reason = why.replace(/\w+:\/\/[^\s"']+/g, getHostAndPath);
    return [{ reason, place: getHostAndPath(url), isObjectError: false, isCurrent }];
  }
  // Up to the first quotation that is more than a character or the name of a key.
  const [, unread] = /^error updating manifests: ((?:(?!, key: )[^'"`{[]|'(?:.|Kind|apiVersion)')*)/.exec(text) ?? [];
  if (unread !== undefined) return [{ reason: unread.replace(/( in|:)? *$/, ""), isObjectError: false, isCurrent }];
  if (!text.startsWith("error creating ") || PENDING_DEPENDENCY.test(text)) return [];
  const [object = "", ...rest] = text.split(": ");
  const reason = redactValues(object, rest.join(": "), "'talosctl logs controller-runtime'");
  return [{ reason, isObjectError: true, isCurrent }];
}

/** Why a control plane lacks a manifest, and what to do. */
export function explainMissingManifest(name: string, errors: readonly ManifestError[]): string {
  const download = errors.filter(({ place }) => place === getHostAndPath(name));
  const found = download.length > 0 ? download : errors.filter((one) => one.place === undefined && !one.isObjectError);
  const isUrl = URL.canParse(name);
  const verb = isUrl && (download.length > 0 || found.length === 0) ? "fetch" : "read";
  const reasons = [...new Set(found.map(({ reason }) => reason))].join("; ");
  const why = reasons === "" ? "; 'talosctl logs controller-runtime' says why" : `: ${reasons}`;
  return `control planes cannot ${verb} it${why}. Correct ${isUrl ? "manifests.extra" : "it"}, then apply again`;
}

/**
 * Errors that leave no manifest missing: Talos keeps the old objects of a manifest that it can no longer read, and lists those that it
 * cannot create.
 */
export const filterHiddenErrors = (
  errors: readonly ManifestError[],
  missing: readonly string[],
): readonly ManifestError[] =>
  errors.filter(({ place, isObjectError }) => isObjectError || (place === undefined && missing.length === 0));

/** Describes the errors of `filterHiddenErrors`. */
export const formatInstallFailure = (reason: string): string =>
  `control planes cannot install a manifest: ${reason}. Correct it, then apply again`;
