import { Failure } from "../result";

/** Minor version. Talos, Kubernetes and Cilium are upgraded one minor at a time. */
export const minor = (version: string): number => Number(version.split(".")[1] ?? 0);

/** Advice to give a node a new server. */
export const adviseReplace = (node: string): string =>
  `give ${node} a new server with replace: { ${node}: 1 } in its pool (a higher number if it has one)`;

/** An upgrade: current versions and the one of the cluster file. */
export interface Step {
  /** Name of a node, or "the cluster". */
  readonly who: string;
  readonly what: "Talos" | "Kubernetes";
  /** Key in the cluster file. */
  readonly key: string;
  readonly lowest: string;
  readonly highest: string;
  readonly wanted: string;
}

/** Fails for an upgrade that skips a minor version, and for a downgrade. */
export function checkStep({ who, what, key, lowest, highest, wanted }: Step): void {
  const next = minor(lowest) + 1;
  // The version in between would be a downgrade for the other nodes.
  if (minor(wanted) > next && minor(highest) > next) {
    const replace =
      what === "Talos"
        ? `To repair it, ${adviseReplace(who)}`
        : `Write ${highest}, and give the nodes with ${lowest} new servers with replace in their pools; 'kubectl get nodes' shows them`;
    throw new Failure(
      `${who} runs ${what} ${lowest}, and other nodes run ${highest}: ${what} is upgraded one minor at a time, and cannot be downgraded. ${replace}. Nothing is touched`,
    );
  }
  if (minor(wanted) > next) {
    throw new Failure(
      `${who} runs ${what} ${lowest}, and ${key} is ${wanted}: ${what} is upgraded one minor at a time. Write the newest v1.${next} first and apply, then ${wanted}. Nothing is touched`,
    );
  }
  if (minor(wanted) < minor(highest)) {
    throw new Failure(
      `${who} runs ${what} ${highest}, and ${key} is ${wanted}, an older minor: ${what} cannot be downgraded. Write ${highest} or newer. Nothing is touched`,
    );
  }
}
