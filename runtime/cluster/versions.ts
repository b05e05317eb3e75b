import { Failure } from "../result";

/** Minor version. Talos, Kubernetes and Cilium are upgraded one minor at a time. */
export const getMinor = (version: string): number => Number(version.split(".")[1] ?? 0);

/** Advice to give a node a new server. */
export const adviseReplace = (node: string): string =>
  `give ${node} a new server with replace: { ${node}: 1 } in its pool (a higher number if it has one)`;

/** An upgrade: current versions and the one of the cluster file. */
export interface UpgradeStep {
  /** Name of a node, or "the cluster". */
  readonly subject: string;
  readonly product: "Talos" | "Kubernetes";
  /** Key in the cluster file. */
  readonly key: string;
  readonly lowest: string;
  readonly highest: string;
  readonly desired: string;
}

/** Fails for an upgrade that skips a minor version, and for a downgrade. */
export function checkUpgradeStep({ subject, product, key, lowest, highest, desired }: UpgradeStep): void {
  const next = getMinor(lowest) + 1;
  // The version in between would be a downgrade for the other nodes.
  if (getMinor(desired) > next && getMinor(highest) > next) {
    const replace =
      product === "Talos"
        ? `To repair it, ${adviseReplace(subject)}`
        : `Write ${highest}, and give the nodes with ${lowest} new servers with replace in their pools; 'kubectl get nodes' shows them`;
    throw new Failure(
      `${subject} runs ${product} ${lowest}, and other nodes run ${highest}: ${product} is upgraded one minor at a time, and cannot be downgraded. ${replace}. Nothing is touched`,
    );
  }
  if (getMinor(desired) > next) {
    throw new Failure(
      `${subject} runs ${product} ${lowest}, and ${key} is ${desired}: ${product} is upgraded one minor at a time. Write the newest v1.${next} first and apply, then ${desired}. Nothing is touched`,
    );
  }
  if (getMinor(desired) < getMinor(highest)) {
    throw new Failure(
      `${subject} runs ${product} ${highest}, and ${key} is ${desired}, an older minor: ${product} cannot be downgraded. Write ${highest} or newer. Nothing is touched`,
    );
  }
}
