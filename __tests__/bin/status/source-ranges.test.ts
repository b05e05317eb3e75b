import { askCluster } from "../../../bin/lib/status/query";
import { type RangedService, sourceRangeFindings } from "../../../bin/lib/status/source-ranges";
import { known, unknown } from "../../../runtime/result";
import { good } from "../../config/good";
import { FakeCluster } from "../../support/fake-cluster";
import { config } from "../../support/synth";

const fileWith = (provider: "ovn" | "amphora", ...nodePorts: string[]) =>
  config({
    network: { name: "nodes", cidr: "10.0.0.0/24" },
    access: { ...good.access, nodePorts, allowWorld: nodePorts.includes("0.0.0.0/0") },
    cloudProvider: { loadBalancers: { provider } },
  });
const PUBLIC = fileWith("ovn", "0.0.0.0/0");
const service = (spec: object, annotations = {}): RangedService => ({
  metadata: { name: "admin", namespace: "shop", annotations },
  spec: { type: "LoadBalancer", ports: [{ protocol: "TCP", nodePort: 31000 }], ...spec },
});
const RANGES = { loadBalancerSourceRanges: ["192.0.2.0/24"] };

test.each([
  ["field", service(RANGES)],
  [
    "annotation",
    service({}, { "service.beta.kubernetes.io/load-balancer-source-ranges": "192.0.2.0/24, 10.9.0.0/16" }),
  ],
])("with OVN, a Service whose %s names fewer networks than the firewall admits needs attention", (_, one) => {
  expect(sourceRangeFindings(PUBLIC, known([one]))).toEqual([
    { level: "attention", about: "demo", text: expect.stringContaining("shop/admin is open to 0.0.0.0/0") as unknown },
  ]);
});

test.each([
  ["the firewall admits no more than its ranges", fileWith("ovn", "192.0.2.0/25"), service(RANGES)],
  ["amphorae enforce them", fileWith("amphora", "0.0.0.0/0"), service(RANGES)],
  ["it has no ranges", PUBLIC, service({})],
  ["another controller serves it", PUBLIC, service({ ...RANGES, loadBalancerClass: "metallb" })],
])("status does not report a Service's source ranges if %s", (_, file, one) => {
  expect(sourceRangeFindings(file, known([one]))).toEqual([]);
});

test("the source range check is unknown if Services cannot be listed", () => {
  expect(sourceRangeFindings(PUBLIC, unknown("timed out"))).toMatchObject([{ level: "unknown" }]);
});

test("status lists the Services of all namespaces if listsServices is set", async () => {
  const cluster = new FakeCluster();
  cluster.answers.push(["get services --all-namespaces", JSON.stringify({ items: [service(RANGES)] })]);
  const { services } = await askCluster({ ...cluster.input, wanted: [], listsServices: true });
  cluster.operator.leave();
  expect(services).toEqual(known([service(RANGES)]));
});
