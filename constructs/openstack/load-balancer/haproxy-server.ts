import { readFileSync } from "node:fs";
import { Fn, type ITerraformDependable, TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import { stringify } from "yaml";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { ComputeInstanceV2 } from "@cdktf/provider-openstack/compute-instance-v2";
import { DataOpenstackImagesImageV2 } from "@cdktf/provider-openstack/data-openstack-images-image-v2";
import { getAssetPath } from "../../assets";
import { isUuid } from "../../config/texts";
import type { Backend, Backends, KnownResources, ServedEndpoint } from "../../contracts";
import { escapeTemplate } from "../../core/escape";
import { getStateAddress } from "../../core/expression";
import { step } from "../../core/step";
import { buildRootDisk, buildServerArguments, type Deletion, listIgnoredAttributes, type RootVolume } from "../server";
import type { IPortEndpoint } from "./endpoint";
import { renderHaproxyConfig, renderHaproxyRoutes } from "./haproxy-config";
import type { IngressLimits } from "./ingress";
import { HEALTH_FRONTEND, renderFailoverRules, renderKeepalivedConfig, type VirtualAddress } from "./keepalived-config";

export interface HaproxyServerProps extends Deletion {
  /** Name of the server. */
  readonly name: string;
  /** Flavor, by name or ID. */
  readonly flavor: string;
  /** Image with cloud-init and apt, by name or ID. */
  readonly image: string;
  /** Name of the key pair of `sshUser`. */
  readonly keyPair: string;
  /** SSH user, with sudo without a password. */
  readonly sshUser: string;
  /**
   * Address of the server for SSH; may be a token.
   *
   * @default - the first IPv4 address of `endpoint`
   */
  readonly sshHost?: string;
  /**
   * Private key, relative to the stack or absolute.
   *
   * @default - the SSH agent and its keys
   */
  readonly sshPrivateKeyFile?: string | undefined;
  /**
   * Jump host for SSH to the server.
   *
   * @default - none
   */
  readonly bastion?: { readonly host: string; readonly user: string; readonly port: number } | undefined;
  /**
   * Root disk as a Cinder volume.
   *
   * @default - the flavor's local disk
   */
  readonly rootVolume?: RootVolume | undefined;
  /**
   * Availability zone.
   *
   * @default - Nova's choice
   */
  readonly zone?: string | undefined;
  /**
   * Let cloud-init install HAProxy with apt.
   *
   * @default true
   */
  readonly packages?: boolean;
  /**
   * Install security updates every day.
   *
   * @default true
   */
  readonly securityUpdates?: boolean;
  /**
   * Server group, by ID; may be a token.
   *
   * @default - none
   */
  readonly serverGroupId?: string | undefined;
  /** Port of the server. HAProxy listens on IPv6 too if it has `ipv6Addresses`. */
  readonly endpoint: IPortEndpoint;
  /**
   * Address that the server shares with others. It must be an allowed address pair of the server's port.
   *
   * @default - none; clients use the port's own address
   */
  readonly virtualAddress?: VirtualAddress | undefined;
  /**
   * Address with which clients outside the network reach the virtual address. SSH to this server goes through
   * the server that has it.
   *
   * @default - SSH uses the port's own address
   */
  readonly entrance?: string | undefined;
  /**
   * Resources that must be done before this server gets its configuration, so that servers change one after the other.
   *
   * @default - nothing
   */
  readonly after?: readonly ITerraformDependable[];
  readonly backends: Backends<Backend>;
  /**
   * Limits of connections on ports 80 and 443.
   *
   * @default - 4000 connections on each, closed after five idle minutes, without the PROXY protocol
   */
  readonly ingressLimits?: IngressLimits;
  /** Local directory for the SSH host key; relative to the stack, or absolute. */
  readonly knownHostsDir: string;
  /** How long to wait for SSH and cloud-init, in seconds. */
  readonly timeoutSeconds: number;
}

/** Server with HAProxy: cloud-init sets it up, and later configurations are pushed by SSH and reloaded. */
export class HaproxyServer extends Construct implements ServedEndpoint {
  public readonly resources: readonly ITerraformDependable[];
  /** The null_resource that pushes the configuration. */
  public readonly done: Resource;
  public readonly newServers: readonly string[];
  public readonly known: KnownResources;

  public constructor(scope: Construct, id: string, props: HaproxyServerProps) {
    super(scope, id);
    const { backends, ingressLimits, virtualAddress } = props;
    const alive = virtualAddress === undefined ? "" : HEALTH_FRONTEND;
    const text = renderHaproxyConfig(backends, ingressLimits, getIpv6Address(props) !== undefined) + alive;
    const config = new TerraformLocal(this, "haproxy-cfg", text).asString;
    const keepalived = virtualAddress && {
      address: new TerraformLocal(this, "virtual-address", virtualAddress.address).asString,
      config: new TerraformLocal(this, "keepalived-conf", renderKeepalivedConfig(virtualAddress)).asString,
      rules: new TerraformLocal(this, "failover-rules", renderFailoverRules(virtualAddress.address)).asString,
    };
    const server = this.addServer(props, renderCloudInit(props, config, keepalived));
    this.resources = [server];
    this.done = push(this, props, server, config, keepalived);
    // Not the server itself: one that was deleted in OpenStack is created, which triggers nothing.
    this.newServers = [`${getStateAddress("null_resource", this.done)}.triggers["server"]`];
    this.known = { apply_haproxy_config: this.done };
  }

  private addServer(props: HaproxyServerProps, userData: string): ComputeInstanceV2 {
    return new ComputeInstanceV2(this, "Resource", {
      name: props.name,
      keyPair: props.keyPair,
      network: [{ port: props.endpoint.portId }],
      userData,
      configDrive: true,
      ...this.resolveBootSource(props),
      ...buildServerArguments(props),
      availabilityZone: props.zone,
      ...(props.serverGroupId === undefined ? {} : { schedulerHints: [{ group: props.serverGroupId }] }),
      // Only the first boot uses these; a newer image or other nodes must not replace the server.
      lifecycle: {
        ignoreChanges: [
          "image_id",
          "image_name",
          "user_data",
          "config_drive",
          "flavor_name",
          "block_device",
          "availability_zone",
          "scheduler_hints",
          "key_pair",
          "network",
          ...listIgnoredAttributes(props),
        ],
      },
      // The server downloads packages while it boots.
      dependsOn: [...props.endpoint.ready],
    });
  }

  /**
   * Uses the name of the image without a look-up if possible: public images come and go, and a plan or a destroy years
   * later must not fail because this one no longer exists.
   */
  private resolveBootSource({ image, rootVolume }: HaproxyServerProps) {
    if (isUuid(image)) return buildRootDisk(image, rootVolume);
    if (rootVolume === undefined) return { imageName: image };
    const found = new DataOpenstackImagesImageV2(this, "image", { name: image, mostRecent: true });
    return buildRootDisk(found.id, rootVolume);
  }
}

const getIpv6Address = ({ endpoint }: HaproxyServerProps): string | undefined => endpoint.ipv6Addresses?.[0];

/** Virtual address of a server, the configuration of its keepalived, and its rules for nftables. Tokens. */
interface Keepalived {
  readonly address: string;
  readonly config: string;
  readonly rules: string;
}

/**
 * Daily updates with apt. Debian's default for unattended-upgrades includes point releases, which restart HAProxy
 * without a security reason; Ubuntu has another list, with security updates only. Reboots would interrupt the API, so
 * users must do them.
 * https://wiki.debian.org/UnattendedUpgrades
 */
const DAILY_UPDATES = `APT::Periodic::Update-Package-Lists "1";
APT::Periodic::Unattended-Upgrade "1";
Unattended-Upgrade::Automatic-Reboot "false";
#clear Unattended-Upgrade::Origins-Pattern;
Unattended-Upgrade::Origins-Pattern { "origin=Debian,label=Debian-Security"; };
`;

const CONFIG = "/etc/haproxy/haproxy.cfg";
const KEEPALIVED = "/etc/keepalived";

const FAILOVER_RULES = `${KEEPALIVED}/failover.nft`;

/**
 * Debian's unit does not restart keepalived, and a killed keepalived leaves the address on its server. With the minus sign, it also
 * starts on an image without nftables.
 */
const KEEPALIVED_UNIT = {
  path: "/etc/systemd/system/keepalived.service.d/failover.conf",
  content: `[Service]\nRestart=always\nExecStartPre=-/usr/sbin/nft --file ${FAILOVER_RULES}\n`,
};

/**
 * User data for cloud-init: the configuration is written after the installation of the package, whose file it replaces.
 */
function renderCloudInit(
  { packages = true, securityUpdates: updates = true }: HaproxyServerProps,
  config: string,
  keepalived: Keepalived | undefined,
): string {
  const packageNames = [
    "haproxy",
    ...(keepalived === undefined ? [] : ["keepalived", "nftables"]),
    ...(updates ? ["unattended-upgrades"] : []),
  ];
  return `#cloud-config\n${stringify(
    {
      ...(packages ? { package_update: true, packages: packageNames } : {}),
      write_files: [
        { path: CONFIG, encoding: "b64", content: Fn.base64encode(config), defer: true },
        // The name makes apt read it last. It is also written without an installation of packages, since the image may
        // have them.
        ...(updates ? [{ path: "/etc/apt/apt.conf.d/99security-updates", content: DAILY_UPDATES }] : []),
        ...(keepalived === undefined
          ? []
          : [
              KEEPALIVED_UNIT,
              ...[
                { path: `${KEEPALIVED}/keepalived.conf`, content: Fn.base64encode(keepalived.config) },
                { path: `${KEEPALIVED}/join.sh`, content: JOIN },
                { path: FAILOVER_RULES, content: Fn.base64encode(keepalived.rules) },
              ].map((file) => ({ ...file, encoding: "b64", defer: true })),
            ]),
      ],
      runcmd: [
        ["systemctl", "enable", "haproxy"],
        ["systemctl", "restart", "haproxy"],
        // on-server/install-haproxy.sh compares with it.
        ["cp", CONFIG, `${CONFIG}.loaded`],
        // In parallel to cloud-init, since the apply waits for the end of cloud-init.
        ...(keepalived === undefined
          ? []
          : [["systemd-run", "--unit=join-virtual-address", "bash", `${KEEPALIVED}/join.sh`, keepalived.address]]),
      ],
    },
    { lineWidth: 0 },
  )}`;
}

const JOIN = readFileSync(
  getAssetPath("constructs/openstack/load-balancer/on-server/join-virtual-address.sh"),
).toString("base64");

/** The null_resource that pushes a server's configuration by SSH, where the server checks and loads it. */
function push(
  scope: Construct,
  props: HaproxyServerProps,
  server: ComputeInstanceV2,
  config: string,
  keepalived: Keepalived | undefined,
): Resource {
  const { bastion, after = [] } = props;
  const ipv6Address = getIpv6Address(props);
  const text = renderHaproxyRoutes(props.backends, props.ingressLimits, ipv6Address !== undefined);
  const routes = new TerraformLocal(scope, "haproxy-routes", text);
  return new Resource(scope, "configuration", {
    // The text itself, so that a plan shows what changes in it.
    triggers: {
      configuration: routes.asString,
      server: server.id,
      ...(keepalived === undefined ? {} : { keepalived: keepalived.config }),
      ...(ipv6Address === undefined ? {} : { ipv6: ipv6Address }),
    },
    provisioners: [
      step(scope, "configure-load-balancer", {
        host: props.sshHost ?? props.endpoint.addresses[0] ?? "",
        ipv6Address,
        server: server.id,
        resource: getStateAddress("openstack_compute_instance_v2", server),
        user: props.sshUser,
        keyFile: props.sshPrivateKeyFile ?? "",
        bastion: { host: bastion?.host ?? "", user: bastion?.user ?? "", port: String(bastion?.port ?? "") },
        entrance: props.entrance ?? "",
        knownHosts: props.knownHostsDir,
        haproxy: { configuration: config, script: readRemoteScript("install-haproxy") },
        keepalived: keepalived && {
          address: keepalived.address,
          configuration: keepalived.config,
          script: readRemoteScript("install-keepalived"),
        },
        timeoutSeconds: props.timeoutSeconds,
      }),
    ],
    ...(after.length > 0 ? { dependsOn: [...after] } : {}),
  });
}

/** A script that runs on the server. */
const readRemoteScript = (name: string): string =>
  escapeTemplate(readFileSync(getAssetPath(`constructs/openstack/load-balancer/on-server/${name}.sh`), "utf8"));
