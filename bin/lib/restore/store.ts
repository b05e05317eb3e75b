import { resolve } from "node:path";
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import type { Store } from "../cluster/snapshots";

/** Store of a cluster's snapshots; undefined if there is none. */
export function storeOf({ backup: { etcd } }: ResolvedClusterConfig): Store | undefined {
  if (etcd === undefined) return undefined;
  const { endpoint = "", region, bucket, prefix, credentialsFile } = etcd.s3;
  return {
    ...{ endpoint, region, bucket, prefix },
    credentials: resolve(credentialsFile),
    encryptionKey: etcd.encryptionKeyFile === undefined ? "" : resolve(etcd.encryptionKeyFile),
  };
}
