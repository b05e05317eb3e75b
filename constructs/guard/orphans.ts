import { Aspects, dependable, type IAspect, Lazy, type Postcondition, TerraformLocal, TerraformResource } from "cdktf";
import { Construct, type IConstruct } from "constructs";
import { BlockstorageVolumeV3 } from "@cdktf/provider-openstack/blockstorage-volume-v3";
import { ComputeInstanceV2 } from "@cdktf/provider-openstack/compute-instance-v2";
import { ComputeServergroupV2 } from "@cdktf/provider-openstack/compute-servergroup-v2";
import { DataOpenstackNetworkingPortIdsV2 } from "@cdktf/provider-openstack/data-openstack-networking-port-ids-v2";
import { DataOpenstackNetworkingSubnetIdsV2 } from "@cdktf/provider-openstack/data-openstack-networking-subnet-ids-v2";
import { NetworkingPortV2 } from "@cdktf/provider-openstack/networking-port-v2";
import { NetworkingRouterV2 } from "@cdktf/provider-openstack/networking-router-v2";
import { NetworkingSecgroupV2 } from "@cdktf/provider-openstack/networking-secgroup-v2";
import { NetworkingSubnetV2 } from "@cdktf/provider-openstack/networking-subnet-v2";
import type { ResolvedLoadBalancer } from "../config/sections/load-balancer";
import { getStateAddress, resolveText, stripBraces } from "../core/expression";
import { Imports } from "../core/refactoring";
import type { ClusterGuardProps } from "./props";

/**
 * Finds resources in OpenStack that an apply created but did not store in the state, since it was killed.
 *
 * A plan that would create a subnet or a port a second time fails. Only these can be listed by OpenTofu without an
 * error if there are none, and most other resources are created after one of them. A server on a port that is in the
 * state is imported.
 *
 * Only resources that a plan would create are looked up, so a plan without changes sends no requests.
 */
export class Orphans extends Construct implements IAspect {
  /** Condition for a resource that every plan has. */
  public readonly check: Postcondition;
  private readonly subnets = new Set<ListableResource>();
  private readonly ports = new Set<ListableResource>();
  private readonly servers = new Set<ComputeInstanceV2>();
  private readonly imports = new Imports(this, "servers");
  private readonly wrongPortMessage = new TerraformLocal(this, "elsewhere", WRONG_PORT_MESSAGE);
  private readonly first: readonly string[];

  /** Visits all resources in `resourceScope`, including those of other constructs. */
  public constructor(scope: Construct, id: string, props: ClusterGuardProps, resourceScope: IConstruct) {
    super(scope, id);
    const { name: cluster, openstack, loadBalancer } = props.config;
    this.first = props.subnets.map(dependable);
    Aspects.of(resourceScope).add(this);
    const tags = openstack.tags === false ? undefined : [`cluster=${cluster}`];
    const query = { name: "${each.key}", tenantId: props.cloud.projectId, tags };
    const lists = [
      new DataOpenstackNetworkingSubnetIdsV2(this, "subnets", query),
      new DataOpenstackNetworkingPortIdsV2(this, "ports", query),
    ];
    for (const [i, resources] of [this.subnets, this.ports].entries()) {
      const expression = buildNewNamesExpression(resources, listReusedNames(loadBalancer));
      // In a local, since a data source that refers to a new resource is read only in the apply.
      const newNames = new TerraformLocal(this, i === 0 ? "new-subnets" : "new-ports", expression);
      lists[i]?.addOverride("for_each", `\${toset(${newNames.fqn})}`);
    }
    const found = lists.map(({ fqn }) => `[for name, all in ${stripBraces(fqn)} : name if length(all.ids) > 0]`);
    const names = `distinct(concat(${found.join(", ")}))`;
    this.check = {
      condition: `\${length(${names}) == 0}`,
      errorMessage:
        `OpenStack has ports or subnets of cluster ${cluster} that the state does not have, and this plan would create them again: \${join(", ", ${names})}. ` +
        "If this project has another cluster with this name, choose a new name. Otherwise an apply was killed before it could store them, or this is not the state of the cluster: " +
        'add them with "npm run adopt" (installed: "npx talos-openstack adopt"). To delete them, do the same, and then destroy the cluster',
    };
  }

  public visit(node: IConstruct): void {
    if (!TerraformResource.isTerraformResource(node)) return;
    if (isResourceType(node, NetworkingSubnetV2)) this.addListable(this.subnets, node);
    if (isResourceType(node, NetworkingPortV2)) this.addListable(this.ports, node);
    if (isResourceType(node, ComputeInstanceV2)) this.addServer(node);
    if (UNLISTABLE_TYPES.includes(node.terraformResourceType))
      node.dependsOn = [...new Set([...(node.dependsOn ?? []), ...this.first])];
  }

  private addListable(known: Set<ListableResource>, one: ListableResource): void {
    if (known.has(one)) return;
    known.add(one);
    const { ignoreChanges = [] } = one.lifecycle ?? {};
    one.description = CREATION_MARKER;
    if (ignoreChanges !== "all") one.lifecycle = { ...one.lifecycle, ignoreChanges: [...ignoreChanges, "description"] };
  }

  /** Ignores servers whose port is created elsewhere. */
  private addServer(server: ComputeInstanceV2): void {
    const [first] = Array.isArray(server.networkInput) ? server.networkInput : [];
    const [, port] = PORT.exec(resolveText(server, first?.port ?? "")) ?? [];
    if (port === undefined || this.servers.has(server)) return;
    this.servers.add(server);
    this.imports.add({
      to: resolveText(server, getStateAddress(ComputeInstanceV2.tfResourceType, server)),
      // A new port has no server, which OpenTofu must know before the port exists.
      ids: `\${[for port in [${port}] : port.device_id if port.description != "${CREATION_MARKER}" && startswith(port.device_owner, "compute:")]}`,
    });
    const { postcondition = [] } = server.lifecycle ?? {};
    server.lifecycle = {
      ...server.lifecycle,
      postcondition: [...postcondition, buildPortCheck(port, server, stripBraces(this.wrongPortMessage.fqn))],
    };
  }
}

/**
 * Names that an edit of the file gives to a new port while the old one still exists; they are not checked. Servers of a
 * load balancer have different ports with and without a virtual address, but with the same names.
 */
const listReusedNames = (loadBalancer: ResolvedLoadBalancer): readonly string[] =>
  loadBalancer.kind === "haproxy"
    ? loadBalancer.servers.flatMap(({ suffix }) => (suffix === "" ? [] : loadBalancer.name + suffix))
    : [];

/** Description of a port or subnet, which keeps the time of its creation: only a new one has the time of this plan. */
const CREATION_MARKER = "planned at ${plantimestamp()}";

type ListableResource = NetworkingPortV2 | NetworkingSubnetV2;

/** Expression for the names of resources that a plan would create. */
const buildNewNamesExpression = (resources: ReadonlySet<ListableResource>, reusedNames: readonly string[]): string =>
  Lazy.stringValue({
    produce: () => {
      const candidates = [...resources].filter(({ nameInput }) => !reusedNames.includes(nameInput ?? ""));
      return `\${[for one in [${candidates.map(({ fqn }) => stripBraces(fqn)).join(", ")}] : one.name if one.description == "${CREATION_MARKER}"]}`;
    },
  });

/**
 * Types that OpenTofu cannot list and that depend on nothing. They are created after the subnet, so that an unknown
 * subnet reveals them.
 */
const UNLISTABLE_TYPES: readonly string[] = [
  NetworkingRouterV2,
  NetworkingSecgroupV2,
  ComputeServergroupV2,
  BlockstorageVolumeV3,
].map(({ tfResourceType }) => tfResourceType);

/** Types that no plan can find outside the state, and that OpenStack refuses to create twice; not those that each node has. */
const CONFLICTING_TYPE = /^openstack_(networking_(floatingip|router_interface|secgroup_rule)|dns_recordset|lb_\w+)_v2$/;

/** State addresses of the resources in a scope that make the next apply fail if a killed one has not stored them. */
export const listConflictingResources = (scope: IConstruct): readonly string[] =>
  scope.node
    .findAll()
    .filter((node) => TerraformResource.isTerraformResource(node))
    .filter(({ terraformResourceType }) => CONFLICTING_TYPE.test(terraformResourceType))
    .sort((a, b) => (a.node.path < b.node.path ? -1 : 1))
    .map((resource) => getStateAddress(resource.terraformResourceType, resource));

/** Compares the type, since a program may have another copy of the class. */
const isResourceType = <R extends TerraformResource>(
  node: TerraformResource,
  { tfResourceType }: { readonly tfResourceType: string; readonly prototype: R },
): node is R => node.terraformResourceType === tfResourceType;

const PORT = /^\$\{(openstack_networking_port_v2\.[\w-]+)\.id\}$/;

/** In a local, since OpenTofu parses the message of each server several times in every plan. */
const WRONG_PORT_MESSAGE =
  "server %s is on port %s, but the state has port %s (%s) for it, so it cannot be reached: a killed apply created one of them. " +
  "To get a server on the right port, replace all servers that are named here in one apply: add -replace=%s";

/**
 * Nothing else detects this, since running servers ignore changes of their networks. An imported server has no port in
 * its attributes.
 */
const buildPortCheck = (port: string, server: ComputeInstanceV2, message: string): Postcondition => ({
  condition: `\${contains(["", ${port}.id], try(coalesce(self.network[0].port), ""))}`,
  errorMessage: `\${format(${message}, self.name, self.network[0].port, ${port}.id, join(", ", ${port}.all_fixed_ips), "${getStateAddress(ComputeInstanceV2.tfResourceType, server)}")}`,
});
