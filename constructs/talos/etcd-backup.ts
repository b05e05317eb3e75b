import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { fingerprint } from "../../runtime/common/text";
import type { ResolvedClusterConfig } from "../config/cluster";
import { escapeJson, escapeTemplate } from "../core/escape";
import { getStateAddress } from "../core/expression";
import { toStackPath } from "../core/paths";
import { step } from "../core/step";
import { buildEtcdBackup } from "../machine/etcd-backup";
import { getClusterInput, type IClusterApi } from "./cluster-api";

export interface EtcdBackupProps {
  readonly api: IClusterApi;
  readonly config: Pick<ResolvedClusterConfig, "backup" | "talos" | "timeouts">;
  /** After a restore, the cluster has the backup of the snapshot, or none. */
  readonly bootstrap: Resource;
  /** The nodes, when they are Ready. */
  readonly dependsOn: readonly ITerraformDependable[];
}

/**
 * Installs the backup of `backup.etcd` in the cluster, and runs the first one; without `backup.etcd`, removes it.
 *
 * The resource always exists, so that it can remove the backup of an earlier file. Its step waits until the control
 * planes have the machine configs that allow a pod to read etcd, which running nodes get at the same time.
 */
export class EtcdBackup extends Construct {
  /** Done when a backup was stored and read back. */
  public readonly done: Resource;

  public constructor(scope: Construct, id: string, props: EtcdBackupProps) {
    super(scope, id);
    const { etcd } = props.config.backup;
    const objects = buildEtcdBackup(props.config).map(escapeJson);
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items: objects });
    const toEscapedPath = (file: string | undefined) =>
      file === undefined ? "" : escapeTemplate(toStackPath(this, file));
    const credentials = toEscapedPath(etcd?.s3.credentialsFile);
    const encryptionKey = toEscapedPath(etcd?.encryptionKeyFile);
    this.done = new Resource(this, "Resource", {
      // Only the names of the files: a password could be found by its hash, and not every machine has the files.
      triggers: { wanted: objects.length === 0 ? "none" : fingerprint([list, credentials, encryptionKey].join("\n")) },
      lifecycle: { replaceTriggeredBy: [getStateAddress("null_resource", props.bootstrap)] },
      provisioners: [
        step(this, "etcd-backup", {
          ...getClusterInput(props.api),
          objects,
          credentials,
          encryptionKey,
          timeoutSeconds: props.config.timeouts.nodesReady,
        }),
      ],
      dependsOn: [...props.dependsOn],
    });
  }
}
