import type { ClusterFile } from "../../constructs/config/cluster";
import { reviewPlan } from "../../constructs/review/review";
import { good } from "../config/good";
import { buildPlan } from "../support/plan";
import { buildFile } from "../support/synth";

const octavia: Partial<ClusterFile> = {
  network: { name: "nodes", cidr: "10.0.0.0/24" },
  loadBalancer: { kind: "octavia", floatingIpPool: "public" },
};
const buildAccess = (kubernetesApi: readonly string[]): Partial<ClusterFile> => ({
  access: { ...good.access, kubernetesApi: [...kubernetesApi] },
});

/** Who may use which port, where that changes. */
function reviewPorts(before: Partial<ClusterFile> | undefined, after: Partial<ClusterFile>): string[] {
  const file = buildFile(after);
  const review = reviewPlan(buildPlan(before && buildFile(before), file), file);
  return review.access.map(
    ({ of, service, port, before: was, after: is }) =>
      `${service} (${port}) of ${of}: ${was.join(" ")} -> ${is.join(" ")}`,
  );
}

test("the review reports no access change for an unchanged cluster file", () => {
  expect(reviewPorts({}, {})).toEqual([]);
});

test("the review shows a port's sources before and after a network is added", () => {
  expect(reviewPorts({}, buildAccess(["10.0.0.0/8", "203.0.113.0/24"]))).toEqual([
    "kubernetes-api (tcp 6443) of the load balancer: 10.0.0.0/8 the nodes -> 10.0.0.0/8 203.0.113.0/24 the nodes",
  ]);
});

test("the review shows a closed port with its former sources and no new ones", () => {
  const opened = { access: { ...good.access, nodePorts: ["192.0.2.0/24"] } };
  expect(reviewPorts(opened, {})).toEqual([
    "node-ports-tcp (tcp 30000-32767) of the nodes: 192.0.2.0/24 -> ",
    "node-ports-udp (udp 30000-32767) of the nodes: 192.0.2.0/24 -> ",
  ]);
});

// Their groups have no IDs yet, so the rules name them by their blocks.
test("the review of a first apply names security groups that do not exist yet", () => {
  expect(reviewPorts(undefined, {})).toContain("etcd (tcp 2379-2380) of the control planes:  -> the control planes");
});

test("the review shows changes to the allowed networks of Octavia listeners", () => {
  expect(reviewPorts(octavia, { ...octavia, ...buildAccess(["10.0.0.0/8", "203.0.113.0/24"]) })).toContainEqual(
    expect.stringMatching(
      /^kubernetes-api \(tcp 6443\) of the load balancer: .*10\.0\.0\.0\/8.* -> .*203\.0\.113\.0\/24/,
    ),
  );
});
