import {
  Annotations,
  type IResolvable,
  LocalBackend,
  S3Backend,
  TerraformLocal,
  TerraformOutput,
  TerraformStack,
  TerraformVariable,
} from "cdktf";
import { Construct } from "constructs";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { OpenstackProvider } from "@cdktf/provider-openstack/provider";
import type { ResolvedFile, StackSettings } from "./config/cluster";
import type { ResolvedState } from "./config/sections/state";
import { stackWarnings } from "./config/warnings";
import { toStackPath } from "./core/paths";
import { buildStateEncryption } from "./core/state-encryption";
import { formatUsage } from "./core/usage";
import { FILE_VARIABLE, hashClusterFile } from "./review/origin";
import { TalosCluster } from "./talos-cluster";

/** A cluster file, from `loadConfig` or `parseFile`. */
export type ClusterStackProps = ResolvedFile;

/** Stack of one cluster file, with one cluster and one state: backend, providers, variables and outputs. */
export class ClusterStack extends TerraformStack {
  public readonly cluster: TalosCluster;

  public constructor(scope: Construct, id: string, props: ClusterStackProps) {
    super(scope, id);
    const { config, settings, remarks = [] } = props;
    // For `lifecycle.destroy`, and for an expression in `prevent_destroy`.
    this.addOverride("terraform.required_version", ">= 1.12.0");
    this.addBackend(settings.state);
    new TerraformVariable(this, FILE_VARIABLE, {
      type: "string",
      default: hashClusterFile(props),
      description: "Hash of the cluster file, which npm run review compares",
    });
    this.addProviders(settings);
    const { talosconfig, kubeconfigs } = config.directories;
    const talosconfigDir = this.addDirectory(
      "talosconfig_dir",
      talosconfig,
      "Directory of secrets.yaml, talosconfig and the machine configs",
    );
    const kubeconfigsDir = this.addDirectory("kubeconfigs_dir", kubeconfigs, "Directory of the kubeconfigs");
    this.cluster = new TalosCluster(this, "cluster", {
      config,
      talosconfigDir: talosconfigDir.stringValue,
      kubeconfigsDir: kubeconfigsDir.stringValue,
      protect: this.addProtect(config),
    });
    // Short names in the state. In your own stack, resources keep the names made from their paths.
    for (const [name, resource] of Object.entries(this.cluster.known)) resource.overrideLogicalId(name);
    this.addLocalsAndOutputs(formatUsage(config.fqdn, kubeconfigsDir, talosconfigDir));
    for (const warning of [...remarks, ...stackWarnings(settings)]) Annotations.of(this).addWarning(warning);
  }

  private addBackend(state: ResolvedState): void {
    const encryption = buildStateEncryption(state.encryption);
    if (encryption !== undefined) this.addOverride("terraform.encryption", encryption);
    if (state.kind === "local") {
      new LocalBackend(this, { path: toStackPath(this, state.path) });
      return;
    }
    new S3Backend(this, {
      bucket: state.bucket,
      key: state.key,
      region: state.region,
      usePathStyle: state.pathStyle,
      ...(state.encrypt ? { encrypt: true } : {}),
      ...(state.kmsKeyId === undefined ? {} : { kmsKeyId: state.kmsKeyId }),
      ...(state.acl === undefined ? {} : { acl: state.acl }),
      ...(state.endpoint !== undefined && {
        endpoints: { s3: state.endpoint },
        // Other S3 stores have neither the regions and accounts of AWS nor its newer checksums.
        skipRegionValidation: true,
        skipCredentialsValidation: true,
        skipRequestingAccountId: true,
        skipMetadataApiCheck: true,
        skipS3Checksum: true,
      }),
    });
    // cdktf 0.21 has no property for it.
    if (state.lockFile) this.addOverride("terraform.backend.s3.use_lockfile", true);
  }

  private addProviders({ cloud, region, maxRetries, endpoints, providers }: StackSettings): void {
    // Credentials come from the environment of the apply, never from here.
    new OpenstackProvider(this, "openstack", {
      cloud,
      region,
      maxRetries,
      ...(Object.keys(endpoints).length === 0 ? {} : { endpointOverrides: { ...endpoints } }),
    });
    new NullProvider(this, "null");
    // The bindings pin the version that they were generated from; the file decides instead.
    this.addOverride("terraform.required_providers.openstack.version", providers.openstack);
    this.addOverride("terraform.required_providers.null.version", providers.null);
  }

  private addDirectory(name: string, path: string, description: string): TerraformVariable {
    return new TerraformVariable(this, name, { type: "string", default: toStackPath(this, path), description });
  }

  private addProtect({ protect, protectIfSeveral }: ResolvedFile["config"]): IResolvable {
    const variable = new TerraformVariable(this, "protect", {
      type: "bool",
      default: protect,
      nullable: protectIfSeveral,
      description: "Refuse to destroy control planes and data volumes",
    });
    // cdktf takes no null as default.
    if (protectIfSeveral) variable.addOverride("default", null);
    return variable.booleanValue;
  }

  private addLocalsAndOutputs(usage: string): void {
    const { cluster } = this;
    const fqdn = new TerraformLocal(this, "cluster_fqdn", cluster.host);
    const endpoint = new TerraformLocal(this, "api_endpoint", fqdn.asString);
    const address = new TerraformLocal(this, "lb_ip", cluster.endpoint.addresses[0]);
    // A separate scope: outputs may have the names of variables and locals, but siblings must have different ids.
    const outputs = new Construct(this, "outputs");
    const addOutput = (id: string, value: unknown, description: string) => {
      new TerraformOutput(outputs, id, { value, description }).overrideLogicalId(id);
    };
    addOutput("api_endpoint", `https://${endpoint.asString}:6443`, "Address of the Kubernetes API");
    addOutput("load_balancer_address", address.asString, "Address of the load balancer");
    const { ipv6Addresses } = cluster.endpoint;
    if (ipv6Addresses) addOutput("load_balancer_ipv6_addresses", ipv6Addresses, "IPv6 addresses of the load balancer");
    const nodes = Object.fromEntries(cluster.nodes.map((node) => [node.name, node.address]));
    addOutput("nodes", nodes, "Addresses of the nodes by name");
    addOutput("talosconfig", cluster.talosconfigPath, "Path of the talosconfig");
    addOutput("kubeconfig", cluster.kubeconfigPath, "Path of the kubeconfig");
    if (cluster.serviceAddresses !== undefined) {
      addOutput(
        "service_addresses",
        Object.fromEntries(
          cluster.serviceAddresses.map(({ name, address, floatingIp }) => [
            name,
            { address, ...(floatingIp === undefined ? {} : { floating_ip: floatingIp }) },
          ]),
        ),
        "Addresses for Services, and the floating IPs with which clients reach them",
      );
    }
    // A plan ends with these lines: the nodes that change, and what changes on each; what changes in Kubernetes.
    addOutput("rollout", cluster.rollout, "Versions and configuration that the last apply set on each node");
    addOutput("manifests", cluster.manifests, "Versions of what the last apply installed in Kubernetes");
    // OpenTofu sorts outputs by name, so an apply ends with this one.
    addOutput("usage", usage, "How to reach the cluster, and what to back up");
  }
}
