/** Valid labels, annotations and taints, and the labels that a kubelet may set. */
import { DNS_NAME } from "./primitives";

const NAME = /^[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$/;

/** True for a valid value of a label or taint. */
export const isLabelValue = (value: string): boolean => value === "" || NAME.test(value);

/** True for a qualified name: at most 63 characters, after an optional DNS name and a slash. */
export function isQualifiedName(key: string): boolean {
  const [first = "", second, ...rest] = key.split("/");
  if (rest.length > 0) return false;
  return second === undefined ? NAME.test(first) : first.length <= 253 && DNS_NAME.test(first) && NAME.test(second);
}

/**
 * Labels of kubernetes.io and k8s.io that a kubelet may set on its own node, in addition to two prefixes.
 *
 * https://github.com/kubernetes/kubernetes/blob/master/staging/src/k8s.io/kubelet/pkg/apis/well_known_labels.go
 */
const KUBELET_LABELS: ReadonlySet<string> = new Set([
  "kubernetes.io/hostname",
  "kubernetes.io/arch",
  "kubernetes.io/os",
  "beta.kubernetes.io/arch",
  "beta.kubernetes.io/os",
  "beta.kubernetes.io/instance-type",
  "node.kubernetes.io/instance-type",
  "failure-domain.beta.kubernetes.io/zone",
  "failure-domain.beta.kubernetes.io/region",
  "topology.kubernetes.io/zone",
  "topology.kubernetes.io/region",
]);
const KUBELET_PREFIXES = ["kubelet.kubernetes.io", "node.kubernetes.io"];
const isInDomain = (prefix: string, domain: string): boolean => prefix === domain || prefix.endsWith(`.${domain}`);

/**
 * Reason why a worker's kubelet may not set a label on its own node (admission plugin NodeRestriction), with a remedy.
 *
 * Talos sends all labels, annotations and taints of a node in one update, so one refused label loses all of them.
 * https://github.com/siderolabs/talos/issues/6750
 */
export function checkNodeRestriction(key: string): string | undefined {
  const [prefix = "", name] = key.split("/");
  if (name === undefined || KUBELET_LABELS.has(key)) return undefined;
  if (!["kubernetes.io", "k8s.io"].some((domain) => isInDomain(prefix, domain))) return undefined;
  if (KUBELET_PREFIXES.some((allowed) => isInDomain(prefix, allowed))) return undefined;
  const remedy =
    key === "node-role.kubernetes.io/worker"
      ? "remove it: the role label of workers is set after the bootstrap"
      : "use node.kubernetes.io/… or your own domain, or run kubectl label after the bootstrap";
  return `Kubernetes refuses ${key} from the node itself (NodeRestriction), and every other label with it; ${remedy}`;
}
