import { queryCluster } from "../../../bin/lib/status/query";
import { type RangedService, checkSourceRanges } from "../../../bin/lib/status/source-ranges";
import { ok, err } from "../../../runtime/result";
import { good } from "../../config/good";
import { FakeCluster } from "../../support/fake-cluster";
import { resolveTestConfig } from "../../support/synth";

const buildConfig = (provider: "ovn" | "amphora", ...nodePorts: string[]) =>
  resolveTestConfig({
    network: { name: "nodes", cidr: "10.0.0.0/24" },
    access: { ...good.access, nodePorts, allowWorld: nodePorts.includes("0.0.0.0/0") },
    cloudProvider: { loadBalancers: { provider } },
  });
const PUBLIC = buildConfig("ovn", "0.0.0.0/0");
const buildService = (spec: object, annotations = {}): RangedService => ({
  metadata: { name: "admin", namespace: "shop", annotations },
  spec: { type: "LoadBalancer", ports: [{ protocol: "TCP", nodePort: 31000 }], ...spec },
});
const RANGES = { loadBalancerSourceRanges: ["192.0.2.0/24"] };

test.each([
  ["field", buildService(RANGES)],
  [
    "annotation",
    buildService({}, { "service.beta.kubernetes.io/load-balancer-source-ranges": "192.0.2.0/24, 10.9.0.0/16" }),
  ],
])("with OVN, a Service whose %s names fewer networks than the firewall admits needs attention", (_, one) => {
  expect(checkSourceRanges(PUBLIC, ok([one]))).toEqual([
    { level: "attention", about: "demo", text: expect.stringContaining("shop/admin is open to 0.0.0.0/0") as unknown },
  ]);
});

test.each([
  ["the firewall admits no more than its ranges", buildConfig("ovn", "192.0.2.0/25"), buildService(RANGES)],
  ["amphorae enforce them", buildConfig("amphora", "0.0.0.0/0"), buildService(RANGES)],
  ["it has no ranges", PUBLIC, buildService({})],
  ["another controller serves it", PUBLIC, buildService({ ...RANGES, loadBalancerClass: "metallb" })],
])("status does not report a Service's source ranges if %s", (_, file, one) => {
  expect(checkSourceRanges(file, ok([one]))).toEqual([]);
});

test("the source range check is unknown if Services cannot be listed", () => {
  expect(checkSourceRanges(PUBLIC, err("timed out"))).toMatchObject([{ level: "unknown" }]);
});

test("status lists the Services of all namespaces if listsServices is set", async () => {
  const cluster = new FakeCluster();
  cluster.answers.push(["get services --all-namespaces", JSON.stringify({ items: [buildService(RANGES)] })]);
  const { services } = await queryCluster({ ...cluster.input, desired: [], listsServices: true });
  cluster.operator.leave();
  expect(services).toEqual(ok([buildService(RANGES)]));
});
