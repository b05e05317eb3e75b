import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { findRootVolume, type MadeServer, readServerSettings } from "../../../constructs/review/server-settings";
import type { MachineConfigInput } from "../../../runtime/node/spec";
import { getResourceAddress, type JsonObject, type State } from "../tofu/stack";

/** A server as recorded by the last apply or refresh. */
export interface StoredServer extends MadeServer {
  readonly id: string;
  /** Name of the image that it booted from; for a root volume, the ID of the image. */
  readonly image: string;
}

/** Address of the resource that updates running nodes. */
export const ROLLOUT = "null_resource.rollout";

const toText = (value: unknown): string => (typeof value === "string" ? value : "");

/** Reads a cluster from the state. */
export class StoredCluster {
  private readonly config: ResolvedClusterConfig;
  private readonly state: State;

  public constructor(config: ResolvedClusterConfig, state: State) {
    this.config = config;
    this.state = state;
  }

  /** Host of the APIs: the cluster's DNS name, or the address of its load balancer; empty if that is unknown. */
  public get host(): string {
    return this.config.dns.hasName ? this.config.fqdn : toText(this.getOutput("load_balancer_address"));
  }

  /** Addresses of the nodes, by name. */
  public get addresses(): Readonly<Record<string, string>> {
    return (this.getOutput("nodes") ?? {}) as Readonly<Record<string, string>>;
  }

  /** Values of machine configs that exist only in the state: see `addNodeConfig`. */
  public get endpoint(): Pick<MachineConfigInput, "sans" | "endpoint" | "endpointAddresses"> {
    const { dns, fqdn } = this.config;
    const address = this.nodeAddress;
    return {
      sans: toText(this.configTriggers["sans"]).split(","),
      endpoint: dns.hasName ? fqdn : address,
      endpointAddresses: dns.hasName ? address.split(" ").filter(Boolean) : [],
    };
  }

  /** Address of the APIs within the nodes' network; empty if it is unknown. */
  public get nodeAddress(): string {
    const { loadBalancer } = this.config;
    return (
      toText(this.configTriggers["endpoint"]) || (loadBalancer.kind === "external" ? loadBalancer.nodeAddress : "")
    );
  }

  /** Server of a node; undefined if there is none. */
  public findServer(node: string): StoredServer | undefined {
    const found = this.listAttributes("openstack_compute_instance_v2").find(({ name }) => name === node);
    if (found === undefined) return undefined;
    const disk = findRootVolume(found);
    return {
      id: toText(found["id"]),
      image: toText(disk === undefined ? found["image_name"] : disk["uuid"]),
      ...readServerSettings(found),
    };
  }

  /** ID of a data volume, by its name in Cinder; empty if there is none. */
  public getVolumeId(name: string): string {
    const volumes = this.listAttributes("openstack_blockstorage_volume_v3");
    return toText(volumes.find((volume) => volume["name"] === name)?.["id"]);
  }

  /** MAC address of a port, by its name in Neutron; empty if there is none. */
  public getMacAddress(name: string): string {
    const ports = this.listAttributes("openstack_networking_port_v2");
    return toText(ports.find((port) => port["name"] === name)?.["mac_address"]);
  }

  /** True if an apply has rolled out machine configs. */
  public get isRolledOut(): boolean {
    return this.state.resources.some((resource) => getResourceAddress(resource) === ROLLOUT);
  }

  /** Triggers of one of the machine configs. */
  private get configTriggers(): JsonObject {
    const configs = this.listAttributes("null_resource").map(({ triggers }) => triggers as JsonObject | null);
    return configs.find((triggers) => typeof triggers?.["sans"] === "string") ?? {};
  }

  private getOutput(name: string): unknown {
    return this.state.outputs?.[name]?.value;
  }

  private listAttributes(type: string): readonly JsonObject[] {
    return this.state.resources
      .filter((resource) => resource.mode === "managed" && resource.type === type)
      .flatMap(({ instances }) => instances.map(({ attributes }) => attributes));
  }
}
