import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { IServiceAddress } from "../contracts";
import { getStateAddress } from "../core/expression";
import { step } from "../core/step";
import { getClusterInput, type IClusterApi } from "./cluster-api";

export interface AddressPoolsProps {
  readonly api: IClusterApi;
  /** Addresses for Services; with an empty list, Cilium loses those that it had. */
  readonly addresses: readonly IServiceAddress[];
  /** How long to wait until Cilium knows address pools, in seconds. */
  readonly timeoutSeconds: number;
  /** After a restore, Cilium has the addresses of the snapshot, or none. */
  readonly bootstrap: Resource;
  /** Done when Cilium is installed with the values for it. */
  readonly dependsOn: readonly ITerraformDependable[];
}

/** Tells Cilium which addresses Services may have, and that workers answer for them. */
export class AddressPools extends Construct {
  /** Done when Cilium has the addresses. */
  public readonly done: Resource;

  public constructor(scope: Construct, id: string, props: AddressPoolsProps) {
    super(scope, id);
    const { api, addresses } = props;
    this.done = new Resource(this, "Resource", {
      triggers: Object.fromEntries(
        addresses.map(({ name, address, floatingIp }) => [name, floatingIp ? `${address} ${floatingIp}` : address]),
      ),
      lifecycle: { replaceTriggeredBy: [getStateAddress("null_resource", props.bootstrap)] },
      provisioners: [
        step(this, "address-pools", {
          ...getClusterInput(api),
          addresses: addresses.map(({ floatingIp = "", ...one }) => ({ ...one, floatingIp })),
          timeoutSeconds: props.timeoutSeconds,
        }),
      ],
      dependsOn: [...props.dependsOn],
    });
  }
}
