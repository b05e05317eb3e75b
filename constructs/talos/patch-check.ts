import { Aspects, TerraformResource } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { fingerprint } from "../../runtime/common/text";
import type { PlacedPatches, Samples } from "../../runtime/node/spec";
import type { ResolvedClusterConfig } from "../config/cluster";
import { step } from "../core/step";
import { buildSamples, hasPatches } from "../machine/samples";
import { createEncoding } from "./machine-configs";
import { formatTable } from "./tables";
import type { TalosSecrets } from "./talos-secrets";

/**
 * Lets talosctl validate the patches of a cluster: before the first apply creates anything in OpenStack, and whenever they change.
 *
 * Nothing may wait for a check that runs again, even under a new address. OpenTofu would first destroy all that the same apply replaces,
 * so every old server would have to go before the first new one. Only the secrets, which are created once, block other resources.
 */
export function addPatchCheck(cluster: Construct, id: string, config: ResolvedClusterConfig, { done }: TalosSecrets) {
  if (!hasPatches(config)) return;
  const scope = new Construct(cluster, id);
  const samples = buildSamples(config, createEncoding(scope));
  const check = step(scope, "check-patches", samples, { isLong: true });
  const patches = hashSamples(config, samples);
  // After the secrets, so that a first apply reports an error once.
  new Resource(scope, "Resource", { triggers: { patches }, provisioners: [check], dependsOn: [done] });
  done.provisioners = [...(done.provisioners ?? []), check];
  Aspects.of(cluster).add({
    visit(node) {
      if (!TerraformResource.isTerraformResource(node) || !node.terraformResourceType.startsWith("openstack_")) return;
      node.dependsOn = [...new Set([...(node.dependsOn ?? []), `null_resource.${done.friendlyUniqueId}`])];
    },
  });
}

/** Trigger of the check, in the form that states have. It lacks the places: a patch that moves in its file is the same patch. */
function hashSamples({ name, kubernetes }: ResolvedClusterConfig, { contract, secretPatches, ...samples }: Samples) {
  const join = ({ documents }: PlacedPatches) => ({ lines: documents.join("\n") });
  const roles = { controlplane: join(samples.roles.controlplane), worker: join(samples.roles.worker) };
  const nodes = samples.nodes.map((sample) => ({
    node: sample.node,
    machineType: sample.machineType,
    endpoint: sample.endpoint,
    endpointAddresses: sample.endpointAddresses.join(" "),
    blocksMetadata: sample.blocksMetadata,
    ownAddress: formatTable("ownAddresses", sample.ownAddresses),
    interfaces: formatTable("interfaces", sample.interfaces),
    encryptsDisks: sample.encryptsDisks,
    etcdVolume: String(sample.etcdVolumeGiB ?? ""),
    volumes: formatTable("volumes", sample.volumes),
    images: formatTable("images", sample.images),
    pinnedManifests: sample.pinnedManifests.map(({ sha256 }) => sha256).join("\n"),
    patches: join(sample.patches),
  }));
  const kubernetesVersion = kubernetes.version;
  return fingerprint(JSON.stringify({ cluster: name, contract, kubernetesVersion, secretPatches, roles, nodes }));
}
