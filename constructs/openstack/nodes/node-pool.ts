import { basename, dirname } from "node:path";
import { dependable, type ITerraformDependable, Lazy, type Postcondition } from "cdktf";
import { Construct, type IConstruct } from "constructs";
import { ComputeInstanceV2 } from "@cdktf/provider-openstack/compute-instance-v2";
import type { NetworkingPortV2 } from "@cdktf/provider-openstack/networking-port-v2";
import { formatServerGroupName } from "../../config/names";
import type { MachineType } from "../../config/sections/pool";
import type { INode, INodeImage, INodePool } from "../../contracts";
import { adoptStack } from "../../core/adopt-stack";
import { readFileAtApply, stripBraces } from "../../core/expression";
import { toStackPath } from "../../core/paths";
import { buildIpv4Expression } from "../port";
import {
  buildRootDisk,
  buildServerArguments,
  createServerGroup,
  type Deletion,
  listIgnoredAttributes,
  type RootVolume,
} from "../server";
import { createDataVolumes, type DataVolume } from "./data-volumes";
import { type AddPorts, type NodePortsProps, prepareNodePorts } from "./node-ports";

/** Settings of a node in a pool. */
export interface PoolNode {
  /** Name of the server, the port, the machine config and the Kubernetes node. */
  readonly name: string;
  /** Index of the node in its pool, from 0; the ids of its resources contain it. */
  readonly index: number;
  /**
   * Availability zone.
   *
   * @default - Nova's choice
   */
  readonly zone?: string | undefined;
  /**
   * Fixed IPv4 address, which must be free.
   *
   * @default - Neutron's choice
   */
  readonly address?: string | undefined;
  /**
   * Index of its server group in the pool, from 0.
   *
   * @default 0
   */
  readonly group?: number;
}

/** User data of a server. */
export interface NodeUserData {
  /** Value of `user_data`: an expression that only the apply evaluates. */
  readonly userData: string;
  /**
   * Resources that create the file for the expression.
   *
   * @default - the file exists
   */
  readonly dependsOn?: readonly ITerraformDependable[];
  /**
   * References, without braces, to values whose change replaces the server.
   *
   * @default - none
   */
  readonly replacedBy?: readonly string[];
}

/**
 * User data from your own file, for `userData` of a `NodePool`.
 *
 * Only the apply reads it, so that no plan contains its secrets. The path is absolute, or relative to the working
 * directory.
 */
export function userDataFile(scope: IConstruct, path: string): NodeUserData {
  return { userData: readFileAtApply(toStackPath(scope, dirname(path)), basename(path), "create it, and apply again") };
}

export interface NodePoolProps extends NodePortsProps, Deletion {
  /** Name of the cluster. */
  readonly cluster: string;
  /** Name of the pool. */
  readonly name: string;
  readonly machineType: MachineType;
  readonly nodes: readonly PoolNode[];
  /** Flavor, by name or ID. */
  readonly flavor: string;
  /**
   * Root disks as Cinder volumes.
   *
   * @default - the flavor's local disk
   */
  readonly rootVolume?: RootVolume | undefined;
  /**
   * Separate volume for etcd, which is created and deleted with the server.
   *
   * @default - etcd is on the root disk
   */
  readonly etcdVolume?: RootVolume | undefined;
  /**
   * Policy of the server groups, or "none" for no groups.
   *
   * @default "anti-affinity"
   */
  readonly serverGroupPolicy?: string;
  /**
   * Data volumes of each node.
   *
   * @default - none
   */
  readonly volumes?: readonly DataVolume[];
  /**
   * Metadata of the servers, in addition to the names of cluster and pool.
   *
   * @default - none
   */
  readonly metadata?: Readonly<Record<string, string>>;
  readonly image: INodeImage;
  /**
   * True if servers get a config drive in addition to the metadata service.
   *
   * @default true
   */
  readonly configDrive?: boolean;
  /** User data of each node, by name. */
  readonly userData: (node: string) => NodeUserData;
}

/**
 * Attributes that running nodes keep when the file changes. For another image, Nova would rebuild the server and wipe
 * its disk; for the others, the provider would replace it. Upgrades and changes of the configuration go through Talos
 * instead. Another network would need another port, and so another server.
 * https://github.com/terraform-provider-openstack/terraform-provider-openstack/issues/1562
 */
const FIRST_BOOT_ONLY = [
  "image_id",
  "user_data",
  "flavor_name",
  "block_device",
  "scheduler_hints",
  "availability_zone",
  "config_drive",
  "network",
];

/** Pool of nodes, each with a port and a server, in server groups of at most the size that the cloud allows. */
export class NodePool extends Construct implements INodePool {
  public readonly name: string;
  public readonly machineType: MachineType;
  public readonly nodes: readonly INode[];
  public readonly servers: readonly ITerraformDependable[];

  public constructor(scope: Construct, id: string, props: NodePoolProps) {
    super(scope, id);
    adoptStack(this);
    this.name = props.name;
    this.machineType = props.machineType;
    const groups = this.addServerGroups(props);
    const addPorts = prepareNodePorts(this, "ports", props);
    const nodes = props.nodes.map((node) => this.addNode(node, groups[node.group ?? 0], addPorts, props));
    this.nodes = nodes.map(({ node }) => node);
    this.servers = nodes.map(({ server }) => server);
  }

  private addServerGroups(props: NodePoolProps): string[] {
    const { cluster, name, nodes, serverGroupPolicy: policy = "anti-affinity" } = props;
    if (policy === "none") return [];
    // From the highest index, since all nodes of a group may have been removed.
    const count = Math.max(-1, ...nodes.map(({ group = 0 }) => group)) + 1;
    const scope = new Construct(this, "groups");
    return Array.from({ length: count }, (_, group) =>
      createServerGroup(scope, String(group), formatServerGroupName(cluster, name, group), policy),
    );
  }

  private addNode(node: PoolNode, groupId: string | undefined, addPorts: AddPorts, props: NodePoolProps) {
    const scope = new Construct(this, String(node.index));
    const { port, further } = addPorts(scope, node);
    const { userData, dependsOn = [], replacedBy = [] } = props.userData(node.name);
    const server = new ComputeInstanceV2(scope, "Resource", {
      name: node.name,
      network: [port, ...Object.values(further)].map(({ id }) => ({ port: id })),
      userData: buildUserDataExpression(port, userData),
      configDrive: props.configDrive ?? true,
      metadata: { ...props.metadata, cluster: props.cluster, pool: props.name },
      ...buildRootDisk(props.image.imageId, props.rootVolume, props.etcdVolume),
      ...buildServerArguments(props),
      availabilityZone: node.zone,
      ...(groupId === undefined ? {} : { schedulerHints: [{ group: groupId }] }),
      lifecycle: {
        ignoreChanges: [...FIRST_BOOT_ONLY, ...listIgnoredAttributes(props)],
        ...(replacedBy.length === 0 ? {} : { replaceTriggeredBy: [...replacedBy] }),
        postcondition: [buildUserDataCheck(dependsOn)],
      },
      dependsOn: [...dependsOn, ...props.network.ready],
    });
    const created: INode = {
      name: node.name,
      pool: props.name,
      index: node.index,
      machineType: props.machineType,
      address: buildIpv4Expression(port),
      portId: port.id,
      macAddress: port.macAddress,
      furtherMacAddresses: Object.fromEntries(Object.entries(further).map(([name, one]) => [name, one.macAddress])),
      serverId: server.id,
      ...(node.zone === undefined ? {} : { zone: server.availabilityZone }),
      ...createDataVolumes(scope, node, server.id, props.volumes),
    };
    return { node: created, server };
  }
}

/** Placeholder for the user data of an existing server, which no longer needs it. */
const NONE = "no user data on this machine";

/**
 * OpenTofu evaluates user data for each update of a server, even if its changes are ignored, but not every machine has
 * the file. If the port has a server, the placeholder is used; if not, both expressions fail, and the error of the
 * first explains why.
 */
const buildUserDataExpression = (port: NetworkingPortV2, userData: string): string =>
  Lazy.stringValue({
    produce: (context) => {
      const text = String(context.resolve(userData));
      const [, expression] = /^\$\{([^]*)\}$/.exec(text) ?? [];
      const server = `${String(context.resolve(stripBraces(port.fqn)))}.device_id`;
      return expression === undefined
        ? text
        : `\${try(${expression}, [for server in [${server}] : "${NONE}" if server != ""][0])}`;
    },
  });

/** A server gets the placeholder only if it is replaced on a machine without the file. */
const buildUserDataCheck = (producers: readonly ITerraformDependable[]): Postcondition => ({
  condition: `\${self.user_data != sha1("${NONE}")}`,
  errorMessage: `server \${self.name} was created without its user data, which this machine does not have, so it cannot become a node. Apply again with -replace for it${producers.map((one) => ` and with -replace=${dependable(one)}`).join("")}`,
});
