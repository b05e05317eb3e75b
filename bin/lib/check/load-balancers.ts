import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { isWithin } from "../../../constructs/config/ip";
import { listPools } from "../../../constructs/config/nodes";
import { type AddressPool, findFloatingIp, POOLS } from "../../../runtime/cluster/address-pools";
import type { KubernetesObject } from "../../../runtime/cluster/kubernetes";
import { send } from "../../../runtime/http";
import { err, getMessage, ok, type Result } from "../../../runtime/result";
import { clock, pollUntil } from "../../../runtime/wait";
import { formatList } from "../cli/format";
import { listAllowedNetworks } from "../cluster/admitted";
import { type CheckResult, createAttentionResult, createResult } from "../cluster/checks";
import type { TestNamespace } from "./namespace";
import { LABELS, PORT } from "./pods";

/** Seconds until a controller has begun to work on a Service, and until an address answers. */
const [CONTROLLER_TIMEOUT, RESPONSE_TIMEOUT] = [30, 60];

/** Reason of Cilium: https://github.com/cilium/cilium/blob/v1.20.5/operator/pkg/lbipam/lbipam.go */
const ALL_IN_USE = "out_of_ips";

/**
 * Annotations of the cloud controller. If a Service shows an address, nodes answer their pods for it, without the load balancer. So it
 * shows a name, and has the address here: https://github.com/kubernetes/cloud-provider-openstack/blob/v1.36.0/pkg/openstack/loadbalancer.go
 */
const [HOSTNAME, ADDRESS] = ["loadbalancer.openstack.org/hostname", "loadbalancer.openstack.org/load-balancer-address"];
const NO_NAME = "check.invalid";

interface Service extends KubernetesObject {
  readonly metadata: KubernetesObject["metadata"] & { readonly finalizers?: readonly string[] };
  readonly spec?: { readonly ports?: readonly { readonly nodePort?: number }[] };
  readonly status: {
    readonly conditions?: readonly { readonly reason?: string; readonly message?: string }[];
    readonly loadBalancer: { readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[] };
  };
}

/** Creates a Service of type LoadBalancer, and calls it from this machine; one of Octavia without a floating IP first from a pod. */
export async function checkLoadBalancers(
  namespace: TestNamespace,
  config: ResolvedClusterConfig,
): Promise<CheckResult> {
  const report = (status: "well" | "note" | "unknown", text: string) => createResult("load balancers", status, text);
  const reportProblem = (text: string, remedy: string) => createAttentionResult("load balancers", [{ text, remedy }]);
  const spec = { type: "LoadBalancer", selector: LABELS, ports: [{ port: 80, targetPort: PORT }] };
  const { loadBalancers } = config.cloudProvider;
  const isInternal = loadBalancers !== undefined && loadBalancers.floatingIpPool === undefined;
  const named = { name: "public", ...(isInternal ? { annotations: { [HOSTNAME]: NO_NAME } } : {}) };
  const created = await namespace.add([{ apiVersion: "v1", kind: "Service", metadata: named, spec }]);
  if (!created.ok) return report("unknown", created.reason);
  const logCommand = getControllerLogCommand(config);
  const controllerDeadline = clock.now() + CONTROLLER_TIMEOUT;
  let nodePort: number | undefined;
  const assigned = await pollUntil(namespace.end, async () => {
    const found = await namespace.find<Service>("service", "public");
    if (!found.ok || found.value === undefined) return found.ok ? err("the Service was deleted") : found;
    const { metadata, status } = found.value;
    const [address] = status.loadBalancer.ingress ?? [];
    nodePort = found.value.spec?.ports?.[0]?.nodePort;
    const shown = address?.hostname === NO_NAME ? metadata.annotations?.[ADDRESS] : (address?.ip ?? address?.hostname);
    if (shown !== undefined) return ok(shown);
    const isFull = status.conditions?.some(({ reason }) => reason === ALL_IN_USE) === true;
    if (isFull && loadBalancers === undefined) return ok(ALL_IN_USE);
    const events = await namespace.listEvents("service/public");
    if (!events.ok) return events;
    // Each kind of controller leaves at least one of these.
    const isSeen = [...events.value, ...(status.conditions ?? []), ...(metadata.finalizers ?? [])].length > 0;
    if (isSeen) return err(status.conditions?.[0]?.message ?? "");
    if (logCommand !== undefined) return err("no controller has begun to work on it");
    return clock.now() >= controllerDeadline ? ok(undefined) : err("");
  });
  if (!assigned.ok) {
    const reason = (await namespace.findLastWarning("service/public")) ?? assigned.reason;
    if (reason === "") {
      const more = logCommand === undefined ? "" : `, and ${logCommand} shows what that does`;
      return report("unknown", `a Service has no address yet; --timeout gives its controller more time${more}`);
    }
    return reportProblem(
      `a Service gets no address: ${reason}`,
      logCommand === undefined
        ? "read the log of its controller, for example OpenStack's cloud controller"
        : `apply cloudProvider.loadBalancers if it is new, or read the log of its controller: ${logCommand}`,
    );
  }
  if (assigned.value === ALL_IN_USE) {
    return report(
      "note",
      "Services have every address, so none is left to try; raise cloudProvider.loadBalancers.addresses for more",
    );
  }
  if (assigned.value === undefined) {
    return report(
      "note",
      "nothing gives Services an address; cloudProvider.loadBalancers does: docs/cloud-provider.md",
    );
  }
  const pools = reservesAddresses(config)
    ? await pollUntil(namespace.end, () => namespace.list<AddressPool>(POOLS))
    : ok([]);
  if (!pools.ok) return report("unknown", pools.reason);
  const address = findFloatingIp(pools.value, assigned.value) ?? assigned.value;
  const response = await pollUntil(clock.now() + RESPONSE_TIMEOUT, async () => {
    if (!isInternal) return probeFromHere(namespace, address);
    const podResponse = await probeFromPod(namespace, address);
    const localResponse = podResponse.ok ? podResponse : await probeFromHere(namespace, address);
    return localResponse.ok ? localResponse : podResponse;
  });
  if (response.ok) return report("well", `${address} answers ${response.value}`);
  const unreachable = `${address} does not answer ${isInternal ? "a pod" : "this machine"}`;
  const keys = reservesAddresses(config)
    ? "access.ingress admits callers of ports 80 and 443, access.rules those of others"
    : "access.nodePorts admits load balancers such as Octavia's, access.rules callers of the nodes themselves";
  // The nodes see these callers in their own network.
  const isLocal = loadBalancers?.provider === "amphora" || isInternal;
  const admitted = listAllowedCallers(config, nodePort, isLocal);
  const sources = admitted.length === 0 ? "nobody" : formatList(admitted);
  const remedy =
    isLocal && admitted.length > 0
      ? `the firewall admits ${sources}; if that has the nodes' network, see 'openstack loadbalancer status show' for it, and ${logCommand ?? ""}`
      : `see whether the cluster file, which admits ${sources}, lets it in: ${keys}`;
  // Groups of the operator's own may admit anybody.
  if (isLocal || admitted.length > 0 || listPools(config).some(({ securityGroups }) => securityGroups.length > 0)) {
    return reportProblem(`${unreachable}: ${response.reason}`, remedy);
  }
  return report("note", `${unreachable}, as the cluster file allows no source: ${keys}`);
}

async function probeFromHere({ name }: TestNamespace, address: string): Promise<Result<string>> {
  try {
    const { status, text } = await send("GET", `http://${address}/`, {}, undefined, {}, 5);
    return text.includes(name) ? ok("this machine") : err(`another server answers, with HTTP ${status}`);
  } catch (error) {
    return err(getMessage(error));
  }
}

async function probeFromPod(namespace: TestNamespace, address: string): Promise<Result<string>> {
  const script = 'busybox timeout 5 busybox wget -q -O - "http://$1/" 2>&1 | busybox tail -n 1';
  const output = await namespace.call(["exec", "daemonset/check", "--", "busybox", "sh", "-c", script, "sh", address]);
  if (!output.ok) return output;
  return output.value.includes(namespace.name) ? ok("a pod") : err(output.value.trim() || "no answer in 5 seconds");
}

/** Networks that the firewall admits where the connections of the Service arrive; that of the nodes counts only if callers are there. */
function listAllowedCallers(
  config: ResolvedClusterConfig,
  nodePort: number | undefined,
  isLocal: boolean,
): readonly string[] {
  const { loadBalancers } = config.cloudProvider;
  // A controller of the operator's own may use either port.
  const ports = reservesAddresses(config) ? [80] : loadBalancers === undefined ? [nodePort, 80] : [nodePort];
  const inside = isLocal ? [] : (loadBalancers?.sources ?? []);
  const admitted = new Set(ports.flatMap((port) => listAllowedNetworks(config, port)));
  return [...admitted].filter((cidr) => !inside.some((own) => isWithin(cidr, own)));
}

/** True if Services have addresses of the cluster file, which workers answer for. */
const reservesAddresses = ({ cloudProvider }: ResolvedClusterConfig): boolean =>
  cloudProvider.serviceAddresses !== undefined;

/** Command that prints the log of the controller; undefined if the cluster file gives Services no addresses. */
function getControllerLogCommand({ cloudProvider }: ResolvedClusterConfig): string | undefined {
  if (cloudProvider.loadBalancers !== undefined) return "kubectl -n cloud-controller logs -l app=cloud-controller";
  const hasAddresses = (cloudProvider.serviceAddresses?.names.length ?? 0) > 0;
  return hasAddresses ? "kubectl -n kube-system logs -l io.cilium/app=operator" : undefined;
}
