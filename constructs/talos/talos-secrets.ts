import { Annotations, type ITerraformDependable } from "cdktf";
import { Construct, type IConstruct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { getStateAddress, toOperand } from "../core/expression";
import { step } from "../core/step";

/** The long-lived secrets of a cluster: a local file, which is in no state and no plan. */
export interface ITalosSecrets {
  /** Path of secrets.yaml. */
  readonly file: string;
  /** Done when the file is there. */
  readonly done: ITerraformDependable;
}

export interface TalosSecretsProps {
  /** Name of the cluster; another name is another cluster. */
  readonly cluster: string;
  /** Directory of secrets.yaml, relative to the stack or absolute; may be a token. */
  readonly directory: string;
  /** Version contract, for example v1.13. */
  readonly contract: string;
}

/**
 * Creates secrets.yaml with `talosctl gen secrets` and mode 0600, if the file does not exist.
 *
 * It is never created again while the cluster is in the state, since other secrets would mean another cluster.
 */
export class TalosSecrets extends Construct implements ITalosSecrets {
  public readonly file: string;
  /** Done when the file is there. */
  public readonly done: Resource;
  /** SHA-256 of the certificate of the cluster's OS CA, or empty on a machine without the file. Expressions. */
  public readonly caFingerprint: { readonly now: string; readonly late: string };

  public constructor(scope: Construct, id: string, props: TalosSecretsProps) {
    super(scope, id);
    this.file = `${props.directory}/secrets.yaml`;
    this.done = new Resource(this, "Resource", {
      triggers: { cluster: props.cluster },
      // No change replaces the resource, since other secrets would mean another cluster.
      lifecycle: { ignoreChanges: ["triggers"] },
      provisioners: [step(this, "make-secrets", { cluster: props.cluster, file: this.file, contract: props.contract })],
    });
    // Unknown until the file has been created, so that no plan uses the result for a missing file; `late` is unknown in
    // every plan.
    const emptyOnceCreated = `substr(${getStateAddress("null_resource", this.done)}.id, 0, 0)`;
    this.caFingerprint = {
      now: buildFingerprintExpression(props.directory, emptyOnceCreated),
      late: buildFingerprintExpression(props.directory, `"\${${emptyOnceCreated}}\${substr(timestamp(), 0, 0)}"`),
    };
  }
}

/** Expression for the hash of a certificate only, which is public. */
function buildFingerprintExpression(directory: string, emptySuffix: string): string {
  const file = `file(format("%s/secrets.yaml%s", ${toOperand(directory)}, ${emptySuffix}))`;
  return `\${try(sha256(base64decode(yamldecode(${file}).certs.os.crt)), "")}`;
}

/** Clusters of each program, by the directory of their secrets.yaml. */
const CLUSTERS = new WeakMap<IConstruct, Map<string, IConstruct>>();

/** Warns if another cluster of the program has the same directory: both would have the same keys. */
export function warnOfSharedSecrets(cluster: IConstruct, directory: string): void {
  const { root } = cluster.node;
  const clusters = CLUSTERS.get(root) ?? new Map<string, IConstruct>();
  CLUSTERS.set(root, clusters);
  const other = clusters.get(directory);
  if (other === undefined) clusters.set(directory, cluster);
  else {
    Annotations.of(cluster).addWarning(
      `this cluster has the same directory of secrets.yaml as ${other.node.path}, so both have the same keys: set talosconfigDir, or directories.talosconfig`,
    );
  }
}
