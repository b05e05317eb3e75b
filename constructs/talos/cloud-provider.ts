import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { fingerprint } from "../../runtime/common/text";
import type { StepInput } from "../../steps";
import type { ResolvedClusterConfig } from "../config/cluster";
import { listNodes, listPoolZones } from "../config/nodes";
import type { ICloud, INode, ProviderSettings } from "../contracts";
import { escapeJson, escapeTemplate } from "../core/escape";
import { getStateAddress } from "../core/expression";
import { toStackPath } from "../core/paths";
import { step } from "../core/step";
import { buildCinderCsi, buildCloudController, buildVolumeClasses } from "../machine/cloud-provider";
import { bundleCertificates } from "../machine/system-patches";
import { getClusterInput, type IClusterApi } from "./cluster-api";

/** Version of the rights in `runtime/openstack/consumers.ts`: with a higher one, every cluster tests its credentials again. */
const RIGHTS_VERSION = 2;

export interface CloudProviderProps {
  readonly api: IClusterApi;
  readonly config: Pick<ResolvedClusterConfig, "cloudProvider" | "talos" | "timeouts" | "controlPlane" | "workers">;
  readonly cloud: Pick<ICloud, "projectId" | "region">;
  /** Settings of the stack's provider, which may be created after the cluster. */
  readonly provider: () => ProviderSettings;
  /** A node, whose subnet load balancers use. */
  readonly node: Pick<INode, "portId">;
  /** After a restore, the cluster has the programs and the credentials of the snapshot, or none. */
  readonly bootstrap: Resource;
  /** The nodes, when they are Ready. */
  readonly dependsOn: readonly ITerraformDependable[];
}

/**
 * Installs what creates load balancers and volumes for Kubernetes. Create it only if the cluster file has one of them: without the
 * resource, what is installed goes on working, and belongs to the operator.
 */
export class CloudProvider extends Construct {
  /** Done when the programs run. */
  public readonly done: Resource;

  public constructor(scope: Construct, id: string, props: CloudProviderProps) {
    super(scope, id);
    const { config, cloud, provider } = props;
    const { loadBalancers, volumes, renewal } = config.cloudProvider;
    const toEscapedPath = (file = "") => (file === "" ? "" : escapeTemplate(toStackPath(this, file)));
    type DesiredKeys = "loadBalancers" | "volumes" | "rights" | "renewal" | "trustedCAs";
    const desired: Pick<StepInput<"cloud-provider">, DesiredKeys> = {
      rights: RIGHTS_VERSION,
      renewal,
      trustedCAs: escapeTemplate(bundleCertificates(config.talos.trustedCAs)),
      ...(loadBalancers && {
        loadBalancers: {
          objects: buildCloudController(config).map(escapeJson),
          credentialsFile: toEscapedPath(loadBalancers.credentialsFile),
          floatingIpPool: loadBalancers.floatingIpPool ?? "",
          floatingSubnet: loadBalancers.floatingSubnet ?? "",
          provider: loadBalancers.provider,
          flavor: loadBalancers.flavor ?? "",
          zone: loadBalancers.zone ?? "",
        },
      }),
      ...(volumes && {
        volumes: {
          objects: buildCinderCsi(config).map(escapeJson),
          credentialsFile: toEscapedPath(volumes.credentialsFile),
          classes: buildVolumeClasses(config).map(escapeJson),
          isPaired: volumes.classes.some(({ nodeZones }) => nodeZones !== undefined),
        },
      }),
    };
    // The step compares them with the zones of Cinder.
    const zones = volumes && [...new Set(listNodes(config).flatMap(({ zone }) => zone ?? []))].sort();
    // The hash in states is of a text that has these lists as JSON inside JSON.
    const text = JSON.stringify({ ...desired, zones }, (key, value: unknown) =>
      ["objects", "classes"].includes(key) ? JSON.stringify(value) : value,
    );
    this.done = new Resource(this, "Resource", {
      triggers: { wanted: fingerprint(text) },
      lifecycle: { replaceTriggeredBy: [getStateAddress("null_resource", props.bootstrap)] },
      provisioners: [
        step(this, "cloud-provider", {
          ...getClusterInput(props.api),
          ...desired,
          get cloud() {
            return provider().cloud;
          },
          get endpoints() {
            return provider().endpoints;
          },
          region: cloud.region,
          project: cloud.projectId,
          port: props.node.portId,
          poolZones: listPoolZones(config).map(escapeTemplate),
          timeoutSeconds: config.timeouts.nodesReady,
        }),
      ],
      dependsOn: [...props.dependsOn],
    });
  }
}
