import type { Json } from "../common/json";
import { type Status, unwrap } from "../result";
import { waitFor } from "../wait";
import type { Cluster } from "./cluster";

/** Applies an object or a List, in JSON. Overwrites what others have changed of it. */
export const applyJson = ({ kubernetes }: Cluster, text: string, ...options: readonly string[]): Promise<Status> =>
  kubernetes.do(["apply", "--server-side", "--force-conflicts", ...options, "-f", "-"], text);

/** Applies Kubernetes objects, which may take a while until the API knows their kinds. */
export async function applyObjects(cluster: Cluster, what: string, items: readonly Json[]): Promise<void> {
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  unwrap(
    await waitFor(120, what, () => applyJson(cluster, list)),
    (reason) => `${what} cannot be applied: ${reason}. Apply again`,
  );
}
