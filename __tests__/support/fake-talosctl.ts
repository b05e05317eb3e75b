import type { ExecResult } from "../../runtime/exec";
import type { AnyCluster, FakeNode } from "./fake-cluster";
import { buildControlPlanePods, memoizeText } from "./fake-kubectl";
import { refusal } from "./refusal";
import type { FakeService } from "./talosctl";

const MISSING = "rpc error: code = NotFound desc = resource doesn't exist";
const UNREACHABLE = 'rpc error: code = Unavailable desc = "no route to host"';
const NO_LEADER = "rpc error: code = Unavailable desc = etcdserver: no leader";

/** Answers a call of talosctl, as 1.13.9 does. Paths in comments are below internal/ of Talos v1.13.9. */
export function runTalosctl(cluster: AnyCluster, args: readonly string[]): string | Partial<ExecResult> {
  const { operator } = cluster;
  const of = (option: string) => args[args.indexOf(option) + 1] ?? "";
  if (args[0] === "gen") {
    const kind = args[1] ?? "";
    if (["key", "csr", "crt"].includes(kind)) {
      operator.write(`${(args.includes("--name") ? of("--name") : of("--key")).replace(/\.key$/, "")}.${kind}`, kind);
    }
    if (kind !== "config" || of("--output-types") === "talosconfig") return "";
    cluster.patches = args.flatMap((word) => (word.startsWith("@") ? [operator.read(word.slice(1))] : [])).join("\n");
    return cluster.rendered;
  }
  if (args[0] !== "--talosconfig") return "";
  // The load balancer takes control planes in turn. Each answers for itself at 127.0.0.1, and passes other calls on (app/apid).
  const endpoints = cluster.nodes.filter(({ machineType, isDown }) => machineType === "controlplane" && !isDown);
  const endpoint = endpoints[args[5] === "127.0.0.1" ? cluster.connections++ % endpoints.length : 0];
  const isTarget = ({ address }: FakeNode) => address === args[5];
  const node = args[5] === "127.0.0.1" ? endpoint : (cluster.nodes.find(isTarget) ?? cluster.elsewhere.find(isTarget));
  if (endpoint === undefined || node === undefined || node.isDown || node.isForeign) return refusal(UNREACHABLE);
  return runOnNode(cluster, node, args.slice(6), of);
}

function runOnNode(
  cluster: AnyCluster,
  node: FakeNode,
  args: readonly string[],
  of: (option: string) => string,
): string | Partial<ExecResult> {
  const [verb, what = "", more = ""] = args;
  switch (verb) {
    case "get":
      return getResource(cluster, node, what, more);
    case "service": {
      if (what === "") return cluster.output.services(node.address, node.services);
      const service = getService(cluster, node, what);
      return memoizeText(`service ${cluster.output.version} ${node.address} ${what} ${service.join()}`, () =>
        cluster.output.service(node.address, what, service),
      );
    }
    case "list": {
      const names = node.files[what];
      if (names === undefined) return refusal(`lstat ${what}: no such file or directory`);
      return cluster.output.list(node.address, ".", ...names);
    }
    case "read":
      return `boot-${node.boots}\n`;
    case "logs":
      return node.log.map((line) => `${node.address}: ${line}\n`).join("");
    case "kubeconfig":
      cluster.operator.write(what, `clusters:\n- cluster:\n    server: https://${node.address}:6443\n`);
      return "";
    case "etcd":
      return runEtcdCommand(cluster, node, what, more);
    case "upgrade": {
      const image = of("--image");
      const [, schematic = "", version = ""] = /([^/]*):([^:]*)$/.exec(image) ?? [];
      node.installed = [version, schematic];
      // app/lifecycle/lifecycle.go
      node.log = [
        ...node.log,
        `starting upgrade: installer_image=${image}, disk=/dev/vda`,
        "upgrade completed successfully: exit_code=0",
      ];
      // Before 1.13 it reboots by itself.
      if (/^v1\.(\d|1[0-2])\./.test(node.release[0])) cluster.reboot(node);
      return "";
    }
    case "reboot":
      cluster.reboot(node);
      return "";
    case "upgrade-k8s":
      for (const one of cluster.nodes) if (!one.isForeign) one.kubelet = one.apiServer = `v${of("--to")}`;
      return "";
    case "shutdown":
      cluster.shutDown(node);
      return "";
    case "apply-config": {
      if (args.includes("--dry-run")) return { stderr: cluster.dryRun };
      const config = cluster.operator.read(of("--file"));
      if (of("--mode") === "staged") node.staged = config;
      else {
        node.config = config;
        node.staged = undefined;
        node.settings += 1;
        if (!node.isBusy) node.started = node.settings;
        cluster.after(node);
      }
      return "";
    }
    default:
      return "";
  }
}

/** The health check of etcd needs a majority: `HealthFunc` of app/machined/pkg/system/services/etcd.go. */
function getService(cluster: AnyCluster, node: FakeNode, name: string): FakeService {
  const service = node.services[name] ?? ["Preparing", "?", "Creating service runner"];
  const isCutOff = name === "etcd" && service[1] === "OK" && cluster.members.length > 0 && !cluster.hasQuorum;
  return isCutOff ? ["Running", "Fail", "Health check failed", "context deadline exceeded"] : service;
}

/**
 * A boot ends when each service has been up once, so not before etcd is bootstrapped or joined; a service that fails or ends later
 * does not change the stage: `StartAllServices` in app/machined/pkg/runtime/v1alpha1/v1alpha1_sequencer_tasks.go.
 */
export const isBooting = ({ services }: FakeNode): boolean =>
  Object.values(services).some(([state]) => state === "Waiting" || state === "Preparing");

/** Lists and changes of members need a leader: `WithRequireLeader` in app/machined/internal/server/v1alpha1/v1alpha1_server.go. */
function runEtcdCommand(cluster: AnyCluster, node: FakeNode, what: string, more: string): string | Partial<ExecResult> {
  const { address: nodeAddress } = node;
  if (what === "leave" || what === "remove-member") {
    if (!cluster.hasQuorum) return refusal(NO_LEADER);
    const id = what === "leave" ? `id-${nodeAddress}` : more;
    if (!cluster.members.some(([address]) => `id-${address}` === id)) return refusal("etcdserver: member not found");
    cluster.removeMember(id.slice("id-".length));
    return "";
  }
  const database = (cluster.databases[nodeAddress] ??= { size: "20 MB", inUse: "19 MB" });
  if (what === "status") {
    return cluster.output.status(nodeAddress, {
      member: `id-${nodeAddress}`,
      leader: `id-${cluster.leader}`,
      ...database,
    });
  }
  if (what === "defrag") database.size = database.inUse;
  if (more === "disarm") cluster.alarm = "";
  if (what === "alarm") return cluster.output.alarms(nodeAddress, ...cluster.alarm.split(" ").filter(Boolean));
  if (what !== "members") return "";
  if (cluster.members.length > 0 && !cluster.hasQuorum) return refusal(NO_LEADER);
  // talosctl asks the node's own member.
  if (node.services["etcd"]?.[0] === "Finished") return refusal("dial tcp 127.0.0.1:2379: connect: connection refused");
  const members = cluster.members.map(([address, isLearner = false]) => {
    const name = isLearner ? "" : (cluster.nodes.find((one) => one.address === address)?.name ?? "");
    return { id: `id-${address}`, name, peerUrls: [`https://${address}:2380`], isLearner };
  });
  const key = members.map(({ id, name, isLearner }) => `${id} ${name} ${isLearner}`).join();
  return memoizeText(`members ${cluster.output.version} ${nodeAddress} ${key}`, () =>
    cluster.output.members(nodeAddress, ...members),
  );
}

/** Names of the manifests that machine configs add, fetched or not. */
function listAddedManifests({ manifests, urls }: AnyCluster): readonly string[] {
  const fetched = Object.keys(manifests).flatMap((id) => (id.startsWith("99-") ? [id.slice(3)] : []));
  return [...new Set([...fetched, ...urls])];
}

const buildVolumeStatus = ({ unmounted }: FakeNode, volume: string) =>
  volume in unmounted
    ? { phase: "failed", errorMessage: unmounted[volume] }
    : { phase: "ready", location: "/dev/vdb1", parentLocation: "/dev/vdb" };

function getResource(cluster: AnyCluster, node: FakeNode, type: string, id: string): string | Partial<ExecResult> {
  const one = (spec: unknown, name = id) =>
    `{"metadata":{"id":"${name}"},"node":"${node.address}","spec":${JSON.stringify(spec)}}\n`;
  const volume = id.replace(/^u-/, "");
  switch (type) {
    case "machineconfig":
      return one(node.config);
    case "kubeletspec":
      return one({ image: `ghcr.io/siderolabs/kubelet:${node.kubelet}@sha256:abc` });
    case "apiserverconfig":
      return one({ image: `registry.k8s.io/kube-apiserver:${node.apiServer}` });
    case "machinestatus":
      return one({ stage: isBooting(node) ? "booting" : "running" });
    case "machinetype":
      return one(node.machineType);
    case "nodelabelspecs":
      return node.configuredLabels.includes(id) ? one({ key: id }) : refusal(MISSING);
    case "platformmetadata":
      return one({ platform: "openstack", hostname: node.name, zone: node.zone });
    case "versions":
      return one({ name: "Talos", version: node.release[0] });
    case "extensions":
      return node.release[1] === "" ? "" : one({ metadata: { name: "schematic", version: node.release[1] } }, "0");
    case "mountstatus":
      return volume in node.unmounted
        ? refusal(`1 error occurred:\n\t* ${MISSING}\n\n`)
        : one({ target: `/var/mnt/${volume}` });
    case "volumestatus":
      return id === "ETCD" ? one({ type: "directory" }) : one(buildVolumeStatus(node, volume));
    case "staticpodstatus": {
      const conditions = [{ type: "Ready", status: cluster.isApiDown || node.isApiBroken ? "False" : "True" }];
      return one({ conditions }, `kube-system/kube-apiserver-${node.name}`);
    }
    case "systemdisk":
      return one({ devPath: "/dev/vda" });
    case "manifests":
      return Object.entries(cluster.manifests)
        .map(([name, objects]) => one(objects, name))
        .join("");
    case "staticpods":
      return memoizeText(`staticpods ${node.address} ${node.settings}`, () =>
        buildControlPlanePods(node)
          .map(({ metadata: { labels } }) => {
            const name = labels["k8s-app"];
            const annotations = { "talos.dev/config-version": String(node.settings) };
            return one({ apiVersion: "v1", kind: "Pod", metadata: { name, labels, annotations } }, name);
          })
          .join(""),
      );
    case "extramanifestsconfig":
      return one({ extraManifests: listAddedManifests(cluster).map((name) => ({ name, priority: "99" })) });
    default:
      return refusal(MISSING);
  }
}
