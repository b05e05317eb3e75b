import { TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import { DataOpenstackIdentityAuthScopeV3 } from "@cdktf/provider-openstack/data-openstack-identity-auth-scope-v3";
import { DataOpenstackNetworkingSubnetIdsV2 } from "@cdktf/provider-openstack/data-openstack-networking-subnet-ids-v2";
import type { ICloud } from "../contracts";
import { escapeTemplate } from "../core/escape";

export interface CloudProps {
  /**
   * Project that the credentials must belong to, by name or ID.
   *
   * @default - any
   */
  readonly project?: string | undefined;
  /**
   * Region of Keystone, if the service catalogue lists it in another region than the other services.
   *
   * @default - that of the provider
   */
  readonly keystoneRegion?: string | undefined;
}

/** Cloud of the credentials, as described by Keystone. */
export class Cloud extends Construct implements ICloud {
  public readonly projectId: string;
  public readonly projectName: string;
  public readonly region: string;

  public constructor(scope: Construct, id: string, { project, keystoneRegion }: CloudProps) {
    super(scope, id);
    const credentials = new DataOpenstackIdentityAuthScopeV3(this, "Resource", {
      name: "credentials",
      region: keystoneRegion,
      ...(project === undefined ? {} : { lifecycle: { postcondition: [buildProjectCheck(project)] } }),
    });
    this.projectId = credentials.projectId;
    this.projectName = credentials.projectName;
    const regionSource = keystoneRegion === undefined ? credentials.fqn : this.addLookup();
    this.region = new TerraformLocal(this, "region", buildRegionExpression(regionSource, credentials.fqn)).asString;
  }

  /** Data sources have the region that they sent their request to, even if they found nothing. */
  private addLookup(): string {
    return new DataOpenstackNetworkingSubnetIdsV2(this, "asked-region", { name: "asked-region" }).fqn;
  }
}

function buildProjectCheck(project: string) {
  const expected = escapeTemplate(project);
  return {
    condition: `\${contains([self.project_id, self.project_name], ${escapeTemplate(JSON.stringify(project))})}`,
    errorMessage: `openstack.project is ${expected}, but the credentials are for project \${self.project_name} (\${self.project_id}): use credentials for ${expected}, or correct openstack.project`,
  };
}

/** Region of the requests; if there is none, the region of Nova in the service catalogue. */
const buildRegionExpression = (regionSource: string, credentials: string): string =>
  `\${${regionSource}.region != "" ? ${regionSource}.region : join(" ", sort(distinct(flatten([for service in ${credentials}.service_catalog : service.endpoints[*].region_id if service.type == "compute"]))))}`;
