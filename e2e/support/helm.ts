import { gunzipSync } from "node:zlib";
import type { ClusterClient } from "./kubernetes";

/** The deployed revision of a Helm release. */
export interface Release {
  readonly revision: number;
  /** Version of its chart. */
  readonly chart: string;
  /** The values that it was given. */
  readonly values: Readonly<Record<string, unknown>>;
}

/** Helm's release of Cilium, as its Secret in the cluster says it; undefined if there is none. */
export async function readCiliumRelease(client: ClusterClient): Promise<Release | undefined> {
  const releases = await client.kubectl(
    "-n",
    "kube-system",
    "get",
    "secrets",
    "-l",
    "owner=helm,name=cilium,status=deployed",
    "-o",
    "json",
  );
  const [release] = (JSON.parse(releases) as { items: { data: { release: string } }[] }).items;
  if (release === undefined) return undefined;
  // Base64 by Kubernetes, around base64 and gzip by Helm.
  const packed = Buffer.from(Buffer.from(release.data.release, "base64").toString(), "base64");
  const { version, chart, config } = JSON.parse(gunzipSync(packed).toString()) as {
    version: number;
    chart: { metadata: { version: string } };
    config?: Record<string, unknown>;
  };
  return { revision: version, chart: chart.metadata.version, values: config ?? {} };
}
