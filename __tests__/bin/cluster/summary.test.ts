import { formatSummary } from "../../../bin/lib/cluster/summary";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { parseFile } from "../../../constructs/load";
import { good } from "../../config/good";

test("the cluster summary has one line for each main property of the cluster", () => {
  expect(formatSummary(parseFile(good))).toMatchInlineSnapshot(`
    "  cluster        demo
      API            https://demo.k8s.example.org:6443
      versions       Talos v1.13.9, Kubernetes v1.36.3, CNI cilium
      control-plane  3 x m1.large
      load balancer  HAProxy on m1.small, without a floating IP
      network        existing, nodes
      DNS            external records, demo.k8s.example.org
      open           Kubernetes API to 10.0.0.0/8
                     Talos API to 10.0.0.0/8
                     SSH of the load balancer to 10.0.0.0/8
      state          terraform.demo.tfstate"
  `);
});

test("the cluster summary shows root volumes, zones, the CIDR and an S3 state if they are set", () => {
  const text = formatSummary(
    parseFile({
      ...good,
      controlPlane: { ...good.controlPlane, rootVolume: { sizeGiB: 20 }, zones: ["a", "b", "c"] },
      network: { name: "lan", cidr: "10.9.0.0/16" },
      state: { kind: "s3", bucket: "states" },
    }),
  );
  expect(text).toMatch(/control-plane +3 x \S+, root volume of 20 GiB, in a b c$/m);
  expect(text).toMatch(/network +existing, lan, 10\.9\.0\.0\/16$/m);
  expect(text).toMatch(/state +s3:\/\/states\/\S+$/m);
});

const summarize = (changes: Partial<ClusterFile>) => formatSummary(parseFile({ ...good, ...changes }));

test("the cluster summary shows node ports that are open to the world", () => {
  expect(summarize({ access: { ...good.access, allowWorld: true, nodePorts: ["0.0.0.0/0"] } })).toMatch(
    /^ +node ports to 0\.0\.0\.0\/0$/m,
  );
});

test("the cluster summary shows the file's own rules for other networks, but not those between nodes", () => {
  const from = ["198.18.0.0/15"];
  const rules = [
    { protocol: "tcp" as const, port: 179, to: "workers" as const, from },
    { protocol: 4, from },
    { protocol: "udp" as const, port: 7946 },
  ];
  const text = summarize({ access: { ...good.access, rules } });
  expect(text).toMatch(
    /^ +179\/tcp of workers to 198.18.0.0\/15\n +protocol 4 of all nodes to 198.18.0.0\/15\n +state/m,
  );
});

test("the cluster summary shows the clients of an ingress behind Octavia, which no security group has", () => {
  const text = summarize({
    network: { create: { externalNetwork: "public" } },
    loadBalancer: { kind: "octavia", ingress: { pool: "web" } },
    workers: { web: { count: 1, flavor: "m1.large" } },
    access: { ...good.access, ingress: ["0.0.0.0/0"] },
  });
  expect(text).toMatch(/Talos API to 10.0.0.0\/8\n +ports 80 and 443 to 0.0.0.0\/0\n +state/);
});

test("the cluster summary names other security groups of the nodes", () => {
  expect(summarize({ controlPlane: { ...good.controlPlane, securityGroups: ["ops"] } })).toContain(
    "whatever the security group ops admits",
  );
});

test("the cluster summary says that cloudProvider puts a credential into the cluster", () => {
  expect(summarize({ cloudProvider: { volumes: {} } })).toMatch(
    /^ +cloudProvider +volumes of Cinder CSI, with an application credential in the cluster$/m,
  );
});
