import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { shellQuote } from "../../../runtime/common/text";
import type { State } from "../tofu/stack";

/** What to do after an apply, from the outputs of its state. Paths are absolute, so that the lines can be pasted anywhere. */
export function formatNextSteps(state: State | undefined, directory: string, isFirst: boolean): readonly string[] {
  const [kubeconfig, talosconfig] = ["kubeconfig", "talosconfig"].map((name) => {
    const value = state?.outputs?.[name]?.value;
    return typeof value === "string" ? resolve(directory, value) : undefined;
  });
  // An apply with -target may leave a new cluster without them.
  if (kubeconfig === undefined || talosconfig === undefined) return [];
  const secrets = join(dirname(talosconfig), "secrets.yaml");
  const variables = `export KUBECONFIG=${shellQuote(kubeconfig)} TALOSCONFIG=${shellQuote(talosconfig)}`;
  return [
    ...(isFirst ? ["Copy this file to a safe place. It holds every key of the cluster:", `  ${secrets}`] : []),
    "To use the cluster:",
    ...(existsSync(kubeconfig) && existsSync(talosconfig) ? [] : ["  npm run access"]),
    `  ${variables}`,
    "  kubectl get nodes",
  ];
}
