import { Construct } from "constructs";
import type { ICloud, INodeNetwork } from "../contracts";
import { step } from "../core/step";
import { TerraformData } from "../core/terraform-data";
import { getProviderSettings } from "./provider";

export interface MadeByKubernetesProps {
  /** Name of the cluster. */
  readonly cluster: string;
  readonly cloud: ICloud;
  /** Network of the nodes. */
  readonly network: INodeNetwork;
  /** Whether the network is destroyed with the cluster. */
  readonly ownsNetwork: boolean;
  /**
   * ID of a security group of the cluster; may be a token. Resources older than the group belong to another cluster.
   *
   * @default - the age of the cluster is that of its own network; in an existing network, nothing is deleted
   */
  readonly groupId?: string;
  /** Keep the volumes of claims, and their snapshots. */
  readonly keepVolumes: boolean;
  /** Timeout for the load balancers, in seconds. */
  readonly timeoutSeconds: number;
  /** Address in the state of a resource that is missing only if the complete cluster is destroyed, see `Members`. */
  readonly clusterMarker: string;
}

/**
 * Deletes the cloud resources that Kubernetes created when the cluster is destroyed: load balancers would block the network's deletion.
 *
 * Everything in the network depends on this resource. So OpenTofu destroys it after the servers, when nothing creates new load
 * balancers, and before the network.
 */
export class MadeByKubernetes extends Construct {
  /** The network of the nodes, for everything that is created in it. */
  public readonly network: INodeNetwork;
  public readonly resource: TerraformData;

  public constructor(scope: Construct, id: string, props: MadeByKubernetesProps) {
    super(scope, id);
    const { cluster, cloud, network, clusterMarker } = props;
    const input: Parameters<typeof step<"remove-made-by-kubernetes">>[2] = {
      cluster,
      clusterMarker,
      // The provider may be created after the cluster.
      get cloud() {
        return getProviderSettings(scope).cloud;
      },
      get endpoints() {
        return getProviderSettings(scope).endpoints;
      },
      region: "${self.input.region}",
      project: "${self.input.project}",
      network: "${self.input.network}",
      // States of older releases lack these.
      existingNetwork: '${try(self.input.existing_network, "")}',
      group: '${try(self.input.group, "")}',
      keepVolumes: props.keepVolumes,
      timeoutSeconds: props.timeoutSeconds,
    };
    this.resource = new TerraformData(this, "Resource", {
      input: {
        region: cloud.region,
        project: cloud.projectId,
        network: props.ownsNetwork ? network.networkId : "",
        existing_network: props.ownsNetwork ? "" : network.networkId,
        group: props.groupId ?? "",
      },
      provisioners: [step(this, "remove-made-by-kubernetes", input, { when: "destroy" })],
      dependsOn: [...network.subnets, ...network.ready],
    });
    this.network = {
      networkId: network.networkId,
      subnetId: network.subnetId,
      fixedSubnetId: network.fixedSubnetId,
      cidr: network.cidr,
      subnets: [...network.subnets, this.resource],
      ready: [...network.ready, this.resource],
    };
  }
}
