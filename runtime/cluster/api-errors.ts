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
