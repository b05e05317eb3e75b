import { Construct } from "constructs";
import { NetworkingSecgroupRuleV2 } from "@cdktf/provider-openstack/networking-secgroup-rule-v2";
import { NetworkingSecgroupV2 } from "@cdktf/provider-openstack/networking-secgroup-v2";
import { adoptStack } from "../../core/adopt-stack";
import { stripBraces } from "../../core/expression";
import {
  buildFirewallRules,
  type FirewallInputs,
  type FirewallRule,
  type GroupName,
  GROUPS,
  hasWorkerRules,
  listGroups,
} from "./rules";

export interface SecurityGroupsProps extends FirewallInputs {
  /** Name of the cluster; the groups are called `<name>-<group>`. */
  readonly name: string;
  /**
   * ID of the project in which the groups must be created; may be a token.
   *
   * @default - any
   */
  readonly projectId?: string;
  /**
   * False if the servers of the load balancer share no address.
   *
   * @default true
   */
  readonly virtualAddress?: boolean;
}

/** The security groups of a cluster and their rules, from one table. */
export class SecurityGroups extends Construct {
  /** IDs of the groups of a load balancer's port; empty for a load balancer outside this program. Tokens. */
  public readonly loadBalancer: readonly string[];
  /** IDs of the groups of a control plane's port. Tokens. */
  public readonly controlPlane: readonly string[];
  /** ID of the group that only ports of control planes have. A token. */
  public readonly controlPlaneGroupId: string;
  /** IDs of the groups of a worker's port. Tokens. */
  public readonly worker: readonly string[];
  /** IDs of the groups that are added to ports of workers, if there is a rule for workers only. Tokens. */
  public readonly workersOnly: readonly string[];
  private readonly groups = new Map<GroupName, NetworkingSecgroupV2>();

  public constructor(scope: Construct, id: string, props: SecurityGroupsProps) {
    super(scope, id);
    adoptStack(this);
    for (const group of listGroups(props)) this.addGroup(group, props);
    for (const rule of buildFirewallRules({ ...props, virtualAddress: props.virtualAddress ?? true }))
      this.addRule(rule);
    this.loadBalancer = this.groups.has("load-balancer") ? [this.group("load-balancer").id] : [];
    this.controlPlaneGroupId = this.group("control-plane").id;
    this.controlPlane = [this.group("nodes").id, this.controlPlaneGroupId];
    this.worker = [this.group("nodes").id];
    this.workersOnly = hasWorkerRules(props) ? [this.group("workers").id] : [];
  }

  private addGroup(group: GroupName, { name: cluster, projectId }: SecurityGroupsProps): void {
    const added = new NetworkingSecgroupV2(this, group, {
      name: `${cluster}-${group}`,
      description: GROUPS[group],
      // Neutron adds two rules to each group that allow all outgoing traffic; the table has its own rules for it.
      deleteDefaultRules: true,
      ...(projectId === undefined ? {} : { lifecycle: { postcondition: [buildProjectCheck(projectId)] } }),
    });
    this.groups.set(group, added);
  }

  private group(name: GroupName): NetworkingSecgroupV2 {
    const found = this.groups.get(name);
    if (found === undefined)
      throw new Error(`a rule is about the security group ${name}, which this cluster does not have`);
    return found;
  }

  private addRule(rule: FirewallRule): void {
    // The id consists of parts of the rule, so that the removal of a rule does not rename others.
    const source = "cidr" in rule.remote ? rule.remote.key : rule.remote.group;
    const group = this.group(rule.group);
    new NetworkingSecgroupRuleV2(group, `${rule.direction}-${rule.name}-${source}`, {
      securityGroupId: group.id,
      direction: rule.direction,
      ethertype: rule.ethertype,
      description: rule.description,
      protocol: rule.protocol,
      ...toPortRange(rule),
      ...("cidr" in rule.remote
        ? { remoteIpPrefix: rule.remote.cidr }
        : { remoteGroupId: this.group(rule.remote.group).id }),
    });
  }
}

/** Neutron stores a rule for all ports without a range; with a range here, each plan would replace it. */
const toPortRange = ({ ports }: FirewallRule) =>
  ports === undefined || (ports[0] === 1 && ports[1] === 65535)
    ? {}
    : { portRangeMin: ports[0], portRangeMax: ports[1] };

/**
 * The apply of a saved plan does not check the project again, so the groups do: all ports, and so all servers, wait for
 * them.
 */
const buildProjectCheck = (projectId: string) => ({
  condition: `\${self.tenant_id == null || self.tenant_id == ${stripBraces(projectId)}}`,
  errorMessage: `security group \${self.name} is in project \${self.tenant_id}, but the plan was made with credentials for project ${projectId}: use the same credentials for plan and apply`,
});
