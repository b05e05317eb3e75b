import { resolve } from "node:path";
import { Cluster, type ClusterInput } from "../runtime/cluster/cluster";
import { isForced } from "../runtime/cluster/drain";
import { Lock } from "../runtime/cluster/lock";
import type { ClusterNode } from "../runtime/cluster/nodes";
import { log } from "../runtime/log";
import { parseConfigDocuments } from "../runtime/node/differences";
import { buildUnmountSpec } from "../runtime/node/without-volumes";
import { Failure, no, OK, ok, type Result, unwrap } from "../runtime/result";
import { type Instance, listStateInstances } from "../runtime/tofu";
import { clock, pollUntil, waitFor } from "../runtime/wait";
import { isBeingDestroyed } from "./destroy-marker";
import type { RolloutSettings } from "./rollout/context";
import { changeNode } from "./rollout/node";
import { Pool } from "./rollout/pool";

/** Only values of the file: a step in a destroy cannot refer to other resources, so it reads them from the state. */
export interface UnmountInput extends Pick<ClusterInput, "cluster" | "podNetwork" | "sharedAddress">, RolloutSettings {
  /** Pools of the nodes in the file, by the name of the node. */
  readonly pools: Readonly<Record<string, string>>;
  /** Addresses of the attachments in the file. */
  readonly attachments: readonly string[];
  /** Numbers of `replace`, as triggers of machine configs: another value in the state means a new server. */
  readonly numbers: readonly Readonly<Record<"node" | "machineConfig" | "trigger" | "value", string>>[];
  /** Address of the resource that is missing only if the complete cluster is destroyed. */
  readonly clusterMarker: string;
  /** Address of the resource that runs this step. */
  readonly carrier: string;
  /** `maxUnavailable` by pool; 1 by default. */
  readonly maxUnavailable?: Readonly<Record<string, number>>;
}

/**
 * Unmounts the volumes that this apply detaches from servers that stay. A node is drained and rebooted for it, since pods of DaemonSets
 * keep a filesystem open after Talos has unmounted it.
 */
export async function unmountVolumes(input: UnmountInput): Promise<void> {
  const { timeoutSeconds, allowReboots } = input;
  const state = unwrap(
    await waitFor(60, "the state", async () => ((await isDestroy(input, 0)) ? ok([]) : listStateInstances())),
    (reason) => `the volumes that this apply detaches are unknown: ${reason}. Apply again`,
  );
  const members = state.filter(({ key, attributes }) => key !== undefined && attributes.input?.value?.address);
  const detached = findDetachedVolumes(input, state);
  const [first] = members.filter(({ key = "" }) => detached.has(key));
  if (first === undefined || (await isDestroy(input, DESTROY_MARKER_TIMEOUT))) return;
  const { endpoint = "", secrets = "" } = first.attributes.input?.value ?? {};
  // With the nodes that leave in this apply: they are still members of etcd.
  const nodes = members.flatMap(({ key: name = "", attributes }): ClusterNode[] => {
    const { machine_type: type, address = "", ...member } = attributes.input?.value ?? {};
    const machineType = type === "controlplane" ? type : "worker";
    return member.endpoint === endpoint ? [{ name, machineType, pool: input.pools[name] ?? "leaving", address }] : [];
  });
  const cluster = await Cluster.open({ ...input, endpoint, secrets: resolve(secrets), nodes });
  const work: (readonly [ClusterNode, readonly string[]])[] = [];
  for (const node of cluster.nodes) {
    const volumes = await listMountedVolumes(cluster, node, detached.get(node.name) ?? [], timeoutSeconds);
    if (volumes.length === 0) continue;
    if (!allowReboots) {
      throw new Failure(
        `${node.name} has ${volumes.join(", ")} mounted, which this apply detaches, and must be drained and rebooted first: set talos.allowReboots: true, then apply again. To keep the volume instead, restore it in the file and run npm run adopt before the next apply. No volume is detached`,
      );
    }
    work.push([node, volumes]);
  }
  const rollout = { ...input, cluster, lock: new Lock(cluster, timeoutSeconds) };
  for (const [node, volumes] of work) {
    log.info(`${node.name} unmounts ${volumes.join(", ")}, which this apply detaches`);
    await changeNode(rollout, node, buildUnmountSpec(node, volumes), {
      pool: new Pool(cluster, node.pool, input.maxUnavailable?.[node.pool] ?? 1),
      isCanary: false,
      reboots: true,
    });
    const left = await listMountedVolumes(cluster, node, detached.get(node.name) ?? [], timeoutSeconds);
    if (left.length > 0) throw new Failure(`${node.name} still has ${left.join(", ")} mounted. Apply again`);
  }
}

/** Time for the step that notes a destroy, which runs beside this one. */
const DESTROY_MARKER_TIMEOUT = 20;

async function isDestroy({ cluster, clusterMarker }: UnmountInput, timeoutSeconds: number): Promise<boolean> {
  const noted = await pollUntil(clock.now() + timeoutSeconds, async () => {
    const result = await isBeingDestroyed(cluster, clusterMarker);
    return result.ok && result.value ? OK : no("no destroy is noted");
  });
  return noted.ok;
}

/** IDs of the volumes that are detached from servers that stay, by node. Other nodes leave the cluster first. */
function findDetachedVolumes(
  { pools, attachments, numbers, carrier }: UnmountInput,
  state: readonly Instance[],
): ReadonlyMap<string, readonly string[]> {
  const byId = new Map(state.map((instance) => [instance.attributes.id, instance]));
  const byAddress = new Map(state.map((instance) => [instance.address, instance]));
  const replaced = numbers.flatMap(({ node, machineConfig, trigger, value }) => {
    const stored = byAddress.get(machineConfig);
    return stored !== undefined && stored.attributes.triggers?.[trigger] !== value ? [node] : [];
  });
  const detached = new Map<string, readonly string[]>();
  // Not the attachments that a program has added itself.
  for (const address of byAddress.get(carrier)?.dependencies ?? []) {
    const attributes = byAddress.get(address)?.attributes;
    if (!address.startsWith("openstack_compute_volume_attach_v2.") || attributes === undefined) continue;
    // An attachment is replaced if the state has lost its volume.
    const stays = attachments.includes(address) && byId.has(attributes.volume_id);
    const node = byId.get(attributes.instance_id)?.attributes.name ?? "";
    if (stays || !(node in pools) || replaced.includes(node)) continue;
    detached.set(node, [...(detached.get(node) ?? []), attributes.volume_id ?? ""]);
  }
  return detached;
}

/** Names under which a node mounts volumes of Cinder. */
async function listMountedVolumes(
  { talos }: Cluster,
  node: ClusterNode,
  ids: readonly string[],
  timeoutSeconds: number,
): Promise<readonly string[]> {
  if (ids.length === 0) return [];
  const { name, address } = node;
  const query = async (): Promise<Result<readonly string[]>> => {
    const config = await talos.get<string>(address, "machineconfig", "v1alpha1");
    if (!config.ok) return config;
    // The selector has the disk's serial number, which is the beginning of the ID.
    const selects = (document: unknown) => ids.some((id) => JSON.stringify(document).includes(id.slice(0, 20)));
    const documents = Object.values(parseConfigDocuments(config.value)).filter(
      ({ kind }) => kind === "UserVolumeConfig",
    );
    const names: string[] = [];
    for (const volume of documents.filter(selects).map((document) => String(document["name"]))) {
      const mount = await talos.find(address, "mountstatus", `u-${volume}`);
      if (!mount.ok) return mount;
      if (mount.value !== undefined) names.push(volume);
    }
    return ok(names);
  };
  const mounted = await waitFor(isForced(node) ? 60 : timeoutSeconds, `the Talos API of ${name}`, query);
  if (!mounted.ok && isForced(node)) {
    log.info(`${name} does not answer; FORCE_NODES names it, so its volumes are detached as they are`);
    return [];
  }
  return unwrap(
    mounted,
    (reason) =>
      `${name} does not say whether it has mounted the volumes that this apply detaches: ${reason}. Repair it, then apply again. If it is down: FORCE_NODES=${name} tofu apply`,
  );
}
